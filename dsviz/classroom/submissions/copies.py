"""Recognizes our own notebooks among a student's, as in a zipped clone of the course."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from dsviz.content._installation import notebooks_of
from dsviz.grading.lab import Lab
from dsviz.grading.submission import Submission, read_submission

REVIEW_NOTE = "this is an unchanged copy of the reference solution"


def is_reference(submission: Submission) -> bool:
    """Whether every answer is that of the lab's reference solution, character for character."""
    lab = submission.lab
    return _is_same(submission.cells, lab._custom.solution or _ours("solutions", lab.slug))


def is_blank(submission: Submission) -> bool:
    """Whether every answer is still as it was handed out."""
    return _is_same(submission.cells, blank_cells(submission.lab))


def blank_cells(lab: Lab) -> Mapping[str, str]:
    """Return the answers of a lab as it is handed out."""
    return lab._custom.blank or _ours("labs", lab.slug)


def _is_same(cells: Mapping[str, str], ours: Mapping[str, str]) -> bool:
    # The given code is left out, because it differs between releases.
    own, other = (
        [source.strip().splitlines() for name, source in one.items() if name != "given"]
        for one in (cells, ours)
    )
    return bool(ours) and own == other


@cache
def _ours(folder: str, slug: str) -> Mapping[str, str]:
    path = notebooks_of(folder) / slug / f"{slug}.ipynb"
    return read_submission(path).cells if path.is_file() else {}
