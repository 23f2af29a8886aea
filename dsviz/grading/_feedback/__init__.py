"""Puts a failure and its diagnosis into words for the student."""
