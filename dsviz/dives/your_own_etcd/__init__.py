"""The capstone of the course. It has a lab, but no deep dive."""
