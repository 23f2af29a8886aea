"""The folder ``graded/``: opens it, merges copies, and puts a finished term away."""
