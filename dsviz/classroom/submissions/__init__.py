"""Finds the notebooks in a download, and turns them into attempts."""
