"""Finds out why a run failed: the event that caused it, and the code that is at fault."""
