"""Grades stored notebooks in other processes, each with its page of feedback."""
