"""Generated exams, with their keys and pools of questions."""
