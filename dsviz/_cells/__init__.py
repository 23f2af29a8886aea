"""Reads the code of notebook cells without running it: what each makes, uses and changes."""
