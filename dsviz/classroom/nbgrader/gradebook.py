"""Reads as facts what an instructor has entered into nbgrader's gradebook.

The gradebook keeps only its current state. So each change is recorded when a command first sees it,
by comparing the gradebook with what was last read in the same copy of it.
"""

from __future__ import annotations

import json
import time
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

from nbgrader.api import Grade, Gradebook, MissingEntry, SubmittedAssignment

from dsviz.classroom.course.edits import graded_cells
from dsviz.classroom.nbgrader.last_read import last_read, note_read
from dsviz.classroom.output.folder import Record
from dsviz.classroom.platforms.identities import account_of
from dsviz.classroom.record.decisions import (
    NBGRADER,
    Accept,
    AdjustPoints,
    Decision,
    Withdraw,
    in_force,
)
from dsviz.classroom.record.facts import Extension, Fact, Identity, digest, id_of
from dsviz.grading.lab import Lab, rounded

# In the metadata of a graded copy:
STAMP = "dsviz_graded"  # a hash of all that it shows
ATTEMPT = "dsviz_attempt"  # the work that it shows
NEEDS_REVIEW = "dsviz_needs_review"

_NO_SCORES = (0, ())


class Places(NamedTuple):
    """Where nbgrader keeps its files."""

    url: str
    submitted: Path
    autograded: Path

    @classmethod
    def in_course(cls, root: Path) -> Places:
        """Return the places that `configure` chooses."""
        return cls(f"sqlite:///{root / 'gradebook.db'}", root / "submitted", root / "autograded")

    def graded_copy(self, student: str, lab: str) -> dict[str, Any]:
        """Return a submission's graded notebook, which has no metadata if it cannot be read."""
        try:
            notebook = json.loads((self.autograded / student / lab / f"{lab}.ipynb").read_bytes())
            return {"cells": list(notebook["cells"]), "metadata": dict(notebook["metadata"])}
        except (OSError, ValueError, KeyError):  # missing or cut off
            return {"cells": [], "metadata": {}}

    @property
    def origin(self) -> str:
        """What tells this gradebook from a copy of it, or from itself in a renamed folder."""
        path = Path(self.url.removeprefix("sqlite:///"))
        return (
            digest(str(path.resolve()), path.stat().st_ino) if path.is_file() else digest(self.url)
        )


def read_gradebook(record: Record, places: Places) -> None:
    """Add its students, extensions, manual scores and cleared flags to an open record."""
    with Gradebook(places.url) as book:
        for student in book.students:
            record.add(account_of(student.id), _identity(student))
        noted = last_read(book)
        # Version 4 has told the copies apart only by their origin.
        known: dict[str, Any] = {**record.facts.extensions, **record.facts.decisions}
        own = noted | {id for id in known if getattr(known[id], "origin", "") == places.origin}
        new: list[Fact] = [
            *_extensions(book, record, places, own),
            *_manual_scores(book, record, places, own),
        ]
        record.add(*new)
        note_read(book, {*own, *map(id_of, new)} - noted)
        record.add(*_cleared_flags(book, record, places))


def _identity(student: Any) -> Identity:
    name = " ".join(filter(None, (student.first_name, student.last_name)))
    account = account_of(student.id)
    if not (name or student.email):
        return account
    ids = tuple(filter(None, (student.id, student.email)))
    return replace(account, name=name or student.id, ids=ids, is_listed=True)


def _who(record: Record, student: str) -> str:
    record.add(account := account_of(student))
    return id_of(account)


def _extensions(book: Gradebook, record: Record, places: Places, read: set[str]) -> list[Extension]:
    own = (one for id, one in record.facts.extensions.items() if id in read)
    known = {(one.who, one.lab): one.seconds for one in sorted(own, key=lambda one: one.time)}
    current: dict[tuple[str, str], float] = dict.fromkeys(known, 0)
    for one in book.db.query(SubmittedAssignment).filter(SubmittedAssignment.extension.isnot(None)):
        current[_who(record, one.student.id), one.name] = one.extension.total_seconds()
    return [
        Extension(*pair, NBGRADER, seconds=seconds, origin=places.origin, time=time.time())
        for pair, seconds in current.items()
        if seconds != known.get(pair, 0)
    ]


def _manual_scores(
    book: Gradebook, record: Record, places: Places, read: set[str]
) -> list[Decision]:
    earlier: dict[tuple[str, str], dict[str, AdjustPoints | Withdraw]] = defaultdict(dict)
    for id, decision in sorted(record.facts.decisions.items(), key=lambda item: item[1].time):
        if decision.source == NBGRADER and isinstance(decision, AdjustPoints | Withdraw):
            earlier[decision.who, decision.lab][id] = decision
    current: dict[tuple[str, str], tuple[float, tuple[str, ...]]] = dict.fromkeys(
        earlier, _NO_SCORES
    )
    by_hand = book.db.query(Grade).filter(
        Grade.manual_score.isnot(None) | (Grade.extra_credit != 0)
    )
    accounts: dict[tuple[str, str], str] = {}
    for notebook in {grade.notebook for grade in by_hand}:
        if lab := record.lab(notebook.assignment.name):
            pair = _who(record, notebook.student.id), lab.slug
            current[pair] = _scores(notebook, lab)
            accounts[pair] = notebook.student.id

    active, new = in_force(record.facts.decisions), list[Decision]()
    for (who, slug), scores in current.items():
        decisions = earlier[who, slug]
        own = [(one.points, one.parts) for id, one in decisions.items() if id in read]
        lab = record.lab(slug)
        if lab is None or scores == (own[-1] if own else _NO_SCORES):
            continue
        # The first look at a copy finds the scores that the original had.
        before = own[-1] if own else scores
        same = [id for id, one in decisions.items() if (one.points, one.parts) == before]
        was_withdrawn = not own and bool(same) and active.keys().isdisjoint(same)
        about = time.time(), who, slug, NBGRADER, tuple(same), "", scores[0], lab.worth, scores[1]
        if scores == _NO_SCORES or was_withdrawn:
            new.append(Withdraw(*about, places.origin))
        else:
            work = places.graded_copy(accounts[who, slug], slug)["metadata"].get(ATTEMPT, "")
            new.append(AdjustPoints(*about, places.origin, work))
    return new


def _scores(notebook: Any, lab: Lab) -> tuple[float, tuple[str, ...]]:
    """Return the sum of the entered points, and the parts of a result that they replace."""
    manual = {one.name: one.manual_score for one in notebook.grades if one.manual_score is not None}
    extra = sum(one.extra_credit or 0 for one in notebook.grades)
    cells = cells_of(notebook, lab)
    parts = tuple(sorted(name for name, cell in cells.items() if cell in manual))
    return rounded(sum(manual.values()) + extra), parts


def cells_of(notebook: Any, lab: Lab) -> dict[str, str]:
    """Return the graded cell of each part of a result, for a notebook in the gradebook."""
    return graded_cells({one.name: one.max_score for one in notebook.grades}, lab)[0]


def _cleared_flags(book: Gradebook, record: Record, places: Places) -> list[Decision]:
    """Clearing the flag that a review has set accepts the attempt that the formgrader shows."""
    return [
        Accept(time.time(), _who(record, student), lab, NBGRADER, target=work)
        for student, lab, work in _flagged_by_us(book, record, places)
        if not is_flagged(book, student, lab)
    ]


def _flagged_by_us(
    book: Gradebook, record: Record, places: Places
) -> Iterator[tuple[str, str, str]]:
    standings = record.standings()
    accounts = {standings.students.of(id_of(_identity(one))): one.id for one in book.students}
    for standing in standings.by_pair.values():
        if standing.under_review and (student := accounts.get(standing.student)):
            about = places.graded_copy(student, standing.lab)["metadata"]
            works = {one.work for one in standing.under_review}
            if about.get(NEEDS_REVIEW) and about.get(ATTEMPT) in works:
                yield student, standing.lab, about[ATTEMPT]


def is_flagged(book: Gradebook, student: str, lab: str) -> bool:
    """Whether a submission has its flag. One that is not in the gradebook was never cleared."""
    try:
        return bool(book.find_submission_notebook(lab, lab, student).flagged)
    except MissingEntry:
        return True
