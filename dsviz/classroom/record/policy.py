"""The rules that turn facts into grades. They are read afresh by every command."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.term import Term
from dsviz.grading.lab import Lab

#: nbgrader's late plugin: from a student's id, the points and the seconds of delay to a penalty.
Plugin = Callable[[str, float, float], float | None]


class Definition(NamedTuple):
    """A lab as the course has it now."""

    basis: str
    worth: float
    title: str = ""


@dataclass(frozen=True)
class Policy:
    """`labs` lacks a lab that was removed or cannot be read, whose results then stay as they are.

    `other_due` has the dates of nbgrader's gradebook, which only a `plugin` uses.
    """

    labs: Mapping[str, Definition]
    term: Term | None = None
    plugin: Plugin | None = None
    other_due: Mapping[str, datetime] = field(default_factory=dict)

    def due(self, lab: str) -> datetime | None:
        """Return when a lab is due, without any extension."""
        if self.term and lab in self.term.due:
            return self.term.due[lab]
        return self.other_due.get(lab)


def definition_of(lab: Lab) -> Definition:
    """Hash what an instructor has written that a grade depends on.

    What was measured with the solution is left out, because an upgrade may change it.
    """
    custom = lab._custom
    weights = {name: float(weight) for name, weight in custom.weights.items()}
    parts = (custom.program, custom.solution, custom.hidden)
    code = [source.strip() for cells in parts for source in cells.values()]
    return Definition(digest(lab.slug, weights, code), lab.worth, lab.title)
