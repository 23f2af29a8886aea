"""nbgrader's commands, with our grader. Every course's configuration calls `configure`."""

from dsviz.classroom.nbgrader.autograding import configure

__all__ = ["configure"]
