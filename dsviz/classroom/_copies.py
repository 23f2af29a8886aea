"""Recognizes our own notebooks among a student's, as in a zipped clone of the course."""

from __future__ import annotations

from functools import cache

from dsviz.content._installation import notebooks_of
from dsviz.grading.submission import Submission, read_submission

REVIEW_NOTE = "this is an unchanged copy of the reference solution"


def is_reference(submission: Submission) -> bool:
    """Whether every answer is that of the lab's reference solution, character for character."""
    return _answers(submission) == _ours("solutions", submission.lab.slug)


def is_blank(submission: Submission) -> bool:
    """Whether every answer is still as it was handed out."""
    return _answers(submission) == _ours("labs", submission.lab.slug)


def _answers(submission: Submission) -> list[str]:
    # The given code is left out, because it differs between releases.
    cells = (source for name, source in submission.cells.items() if name != "given")
    return ["\n".join(source.strip().splitlines()) for source in cells]


@cache
def _ours(folder: str, slug: str) -> list[str] | None:
    path = notebooks_of(folder) / slug / f"{slug}.ipynb"
    return _answers(read_submission(path)) if path.is_file() else None
