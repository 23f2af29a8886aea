"""What the judge would make of a notebook, found out while its learner still sits before it.

In the notebook a class may be at home where the judge is not: with a library that is installed
there, a file beside it, a helper whose cell is gone. So what its checks accept is tried once more
as the judge will have it: from the text of the cells, in processes of its own.
"""

from __future__ import annotations

import ast
import re
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Any

from dsviz._cells.statements import Statement, statements
from dsviz.errors import DsvizError, listed
from dsviz.grading._in_kernel.step_classes import _namespace
from dsviz.grading.grade import Bench
from dsviz.grading.lab import Case, Check, Classes, Lab
from dsviz.grading.sandbox.nursery import InfrastructureError
from dsviz.grading.submission import Submission, answers, submitted

RUNS = 2  # of each check: what it is for was found out already
_SUSPECTS = 3  # statements that are named
LIBRARY = (
    "cell {cell} uses {what}, which is not available to the grader: rewrite that part in this "
    "notebook, using only Python's standard library"
)
NAME = (
    "your answer uses {names}, which is no longer defined in any cell of this notebook: add the "
    "definition back, ideally in the cell that uses it"
)
ANSWERS = (
    "{variable} is graded exactly as it is written in its cell: use literal values, arithmetic "
    "and numbers that are named in that cell, and do not modify it in another cell"
)
ALONE = (
    "{sentence}. Your code works in this notebook but fails when the grader runs it separately: "
    "move everything it needs into your answer cells and rerun them"
)


def objection(
    cells: Sequence[Mapping[str, Any]],
    lab: Lab,
    classes: Mapping[str, type],
    checks: Iterable[Check],
    given: Iterable[Mapping[Any, Any]],
) -> str | None:
    """Return why the judge would not take what is right in the notebook, and the way out, or None.

    `cells` is what the notebook holds, `checks` are those that `classes` have passed there, and
    `given` are the answers to the lab's questions.
    """
    submission = submitted({"cells": [dict(cell) for cell in cells]}, lab)
    found = _read(submission, classes) if classes else None
    if found is None:
        found = next(_misread(submission, given), None)
    return found or _tried(submission, checks)


def missing_library(submission: Submission) -> str | None:
    """Return a sentence about a library that the answers use and the grader lacks, if any."""
    for cell, what in submission.absent:
        library = what.split(".")[0]
        imports = (text for _, one, text in _statements(submission) if _imports(one, library))
        where = next((f". The statement is `{text}`" for text in imports), "")
        return LIBRARY.format(cell=cell, what=what) + where
    return None


def _read(submission: Submission, classes: Mapping[str, type]) -> str | None:
    """Return what the text of the answers alone gives away."""
    if said := missing_library(submission):
        return said
    here = {name for one in classes.values() for name in _namespace(one)}
    gone = (
        submission.undefined & here
    )  # others are never looked up, or the checks would have failed
    return NAME.format(names=listed(gone)) if gone else None


def _misread(submission: Submission, given: Iterable[Mapping[Any, Any]]) -> Iterator[str]:
    """Yield a sentence for answers that do not stand in their cell as they are in the notebook."""
    for here in given:
        for questions in submission.lab.asked(here):
            try:
                same = answers(submission, questions) == here
            except DsvizError:
                same = False
            if not same:
                yield ANSWERS.format(variable=questions.variable)


def _tried(submission: Submission, checks: Iterable[Check]) -> str | None:
    """Return what went wrong when the judge ran the first cases of these checks."""
    if sys.platform == "emscripten":  # a browser has no processes
        return None
    with Bench(submission) as bench:
        for check in checks:
            try:
                mark = bench.mark(_beginning(check))
            except InfrastructureError:
                return None  # no marks are made on this machine
            if mark.points < mark.max:
                sentence = mark.sentence.removeprefix("not yet: ").rstrip(".")
                return ALONE.format(sentence=sentence) + _suspects(submission, sentence)
    return None


def _holds_in_the_grader(
    cells: Sequence[Mapping[str, Any]] | None, lab: Lab, checks: Iterable[Check]
) -> bool:
    """Whether all runs of these checks are known to pass with a process for each node."""
    if not cells or sys.platform == "emscripten":
        return False
    with Bench(submitted({"cells": [dict(cell) for cell in cells]}, lab), explain=False) as bench:
        try:
            return all(bench.mark(replace(one, fixed_seeds=True)).holds for one in checks)
        except InfrastructureError:
            return False


def _suspects(submission: Submission, sentence: str) -> str:
    """Name the statements that may explain why the grader failed with this sentence."""
    if missing := re.search(r"name '(\w+)' is not defined", sentence):
        for cell, one, text in _statements(submission):
            if missing[1] in one.binds:
                return f". The statement `{text}` in cell {cell} fails in the grader"
    skipped = [f"`{_first_line(one)}` in cell {cell}" for cell, one in submission._left_out]
    if skipped:
        return f". The grader does not run {' or '.join(skipped[-_SUSPECTS:])}"
    return ""


def _statements(submission: Submission) -> Iterator[tuple[str, Statement, str]]:
    """Yield the student's statements that the grader runs, each with its cell and first line."""
    for cell, source in submission.cells.items():
        yield from ((cell, one, _first_line(one)) for one in statements(source))


def _first_line(one: Statement) -> str:
    return ast.unparse(one.node).splitlines()[0]


def _imports(one: Statement, library: str) -> bool:
    plain = isinstance(one.node, ast.Import | ast.ImportFrom)
    return plain and library in re.split(r"[ ,.]", _first_line(one))


def _beginning(check: Check) -> Check:
    """Return a check of the first cases only, with the seeds of the notebook."""

    def cases(classes: Classes, seeds: Sequence[int]) -> Iterable[Case]:
        return islice(check.cases(classes, seeds), RUNS)

    return replace(check, points=1, cases=cases, repeats=(), fixed_seeds=True)
