"""Grading one submission somewhere else: what goes to a worker is small, plain and has no secret.

A worker runs the judge, never a learner's code: that has processes of its own below the judge.
"""

from __future__ import annotations

import dataclasses
from dataclasses import dataclass, field
from typing import Any

from dsviz.classroom.workers.evidence import evidence
from dsviz.classroom.workers.feedback import page
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import customized
from dsviz.grading._lab_data.custom import Custom
from dsviz.grading._notebook.python_version import Written
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import Mark, Result
from dsviz.grading.sandbox.isolation import require_full_sandbox
from dsviz.grading.sandbox.nursery import InfrastructureError
from dsviz.grading.submission import Submission
from dsviz.grading.variant import variant


@dataclass(frozen=True)
class Task:
    """One notebook to grade: its graded cells, and the seeds of the class."""

    lab: str
    cells: dict[str, str]
    notes: tuple[str, ...]
    seeds: tuple[int, ...] | None = None
    written: Written = field(default_factory=Written)
    thorough: bool = False
    sandboxed: bool = False  # a worker that has joined a cluster late is checked only now
    custom: Custom = field(default_factory=Custom)

    def submission(self) -> Submission:
        """Return what the judge gets."""
        lab = customized(self.lab, self.custom)
        if self.seeds is not None:
            lab = dataclasses.replace(lab, hidden_seeds=self.seeds)
        lab = thorough_lab(lab) if self.thorough else lab
        return Submission(lab, dict(self.cells), self.notes, written=self.written)


def task_of(submission: Submission, secret: str | None, thorough: bool, sandboxed: bool) -> Task:
    """Return what a worker needs of a submission. It gets the seeds, and never the secret."""
    lab = submission.lab
    seeds = variant(lab, secret).hidden_seeds if secret else None
    return Task(
        lab.slug,
        submission.cells,
        submission.notes,
        seeds,
        submission.written,
        thorough,
        sandboxed,
        lab._custom,
    )


def graded(task: Task, cores: int | None = 1) -> dict[str, Any]:
    """Return a result's JSON form, and with it the page of feedback as ``html``, and what the
    class report needs as ``evidence``.

    Never raises for anything that a submission does.
    """
    submission = task.submission()
    try:
        if task.sandboxed:
            require_full_sandbox()
        result = grade(submission, cores=cores)
    except InfrastructureError as error:
        return not_graded(f"{error}; grade it again")
    except DsvizError as error:
        return not_graded(str(error))
    return marked(result) | {
        "incomplete": result._is_incomplete,
        "html": page(result, submission.lab.title, "", ""),
        "evidence": evidence(submission, result),
    }


def marked(result: Result) -> dict[str, Any]:
    """Return a result as the part of a row that says what it is worth."""
    return {"status": "marked", "reason": "", **result.to_dict()}


def unreadable(lab: str, worth: float, problem: str, file: str) -> Result:
    """Return the result of a file that is named like a lab, but is no notebook of it."""
    said = problem.replace(file, "the file") + "."
    return Result(lab, (Mark("the notebook can be read", 0, worth, said),))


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
