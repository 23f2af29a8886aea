"""Labs that an instructor declares in one notebook. See docs/own-course.md."""
