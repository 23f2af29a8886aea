"""Version 1 of each lab: its names and steps, and an archive of its cells."""
