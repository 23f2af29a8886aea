"""Reads a notebook as data, and decides which of its code counts. Nothing here runs that code."""
