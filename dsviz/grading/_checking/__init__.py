"""Helps to make and shrink a check's runs, and turns the results into points."""
