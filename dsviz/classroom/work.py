"""Grading one submission somewhere else: what goes to a worker is small, plain and has no secret.

A worker runs the judge, never a learner's code: that has processes of its own below the judge.
"""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from dsviz.classroom.evidence import evidence
from dsviz.classroom.feedback import page
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import customized
from dsviz.grading._lab_data.custom import Custom
from dsviz.grading._notebook.python_version import Written
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import Result, rounded
from dsviz.grading.sandbox.isolation import require_full_sandbox
from dsviz.grading.sandbox.nursery import InfrastructureError
from dsviz.grading.submission import Submission


class Late(NamedTuple):
    """A late attempt. It costs a `share` of the lab's points; with None, the instructor decides."""

    note: str
    share: float | None

    def applied_to(self, result: Result) -> Result:
        """Return a result with the penalty, which its first note explains."""
        penalty = min(result.points, rounded((self.share or 0) * result.max))
        note = self.note + f", which costs {penalty} of its {result.points} points" * (penalty > 0)
        return dataclasses.replace(result, notes=(note, *result.notes), _penalty=penalty)


@dataclass(frozen=True)
class Task:
    """One notebook to grade: whose it is, its graded cells, and the seeds of this student."""

    student: str
    file: str
    lab: str
    cells: dict[str, str]
    notes: tuple[str, ...]
    seeds: tuple[int, ...] | None = None
    written: Written = field(default_factory=Written)
    thorough: bool = False
    sandboxed: bool = False  # a worker that has joined a cluster late is checked only now
    custom: Custom = field(default_factory=Custom)
    late: Late | None = None

    def submission(self) -> Submission:
        """Return what the judge gets."""
        lab = customized(self.lab, self.custom)
        if self.seeds is not None:
            lab = dataclasses.replace(lab, hidden_seeds=self.seeds)
        lab = thorough_lab(lab) if self.thorough else lab
        return Submission(lab, dict(self.cells), self.notes, written=self.written)


def graded(task: Task) -> dict[str, Any]:
    """Return a row of the table, and with it the page of feedback as ``html``, and what the class
    report needs as ``evidence``.

    Never raises for anything that a submission does.
    """
    submission = task.submission()
    about = {"student": task.student, "file": task.file, "lab": task.lab}
    try:
        if task.sandboxed:
            require_full_sandbox()
        result = grade(submission, cores=1)
    except InfrastructureError as error:
        return about | not_graded(f"{error}; grade it again")
    except DsvizError as error:
        return about | not_graded(str(error))
    if task.late:
        result = task.late.applied_to(result)
        about |= {"late": "late", "penalty": None if task.late.share is None else result._penalty}
    html = page(result, submission.lab.title, task.student, task.file)
    return (
        about
        | marked(result)
        | {"html": html, "evidence": evidence(submission, result, task.student)}
    )


def marked(result: Result) -> dict[str, Any]:
    """Return a result as the part of a row that says what it is worth."""
    return {"status": "marked", "reason": "", **result.to_dict()}


def not_graded(reason: str) -> dict[str, Any]:
    """Return the same where there is no mark."""
    return {
        "status": "not graded",
        "reason": reason,
        "points": None,
        "max": None,
        "checks": [],
        "notes": [],
        "isolation": "",
    }
