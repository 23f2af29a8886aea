"""What an instructor can decide. Each kind is stored with the name of its `action`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import ClassVar

from dsviz.classroom.record.values import Value, shown
from dsviz.grading.lab import rounded

#: Where a decision or an extension was made. Only earlier releases made decisions from a roster.
COMMAND, ROSTER, NBGRADER, MOODLE_WORKSHEET = "decide", "roster", "nbgrader", "worksheet"
_WHERE = {COMMAND: "with decide", NBGRADER: "in nbgrader", ROSTER: "in a roster"}


def short(id: str) -> str:
    """Return as much of an id as an instructor has to type."""
    return id[:8]


@dataclass(frozen=True)
class Decision:
    """A decision `replaces` those that its author knew of, so concurrent ones can be told apart."""

    action: ClassVar[str]
    time: float
    who: str = ""
    lab: str = ""
    source: str = COMMAND
    replaces: tuple[str, ...] = ()
    note: str = ""

    def _what(self) -> str:
        raise NotImplementedError

    def __str__(self) -> str:
        text = f"{self._what()} {_WHERE[self.source]}"
        return f"{text} ({self.note})" if self.note else text


@dataclass(frozen=True)
class SetPoints(Decision):
    """These points beat every attempt, and no penalty applies."""

    action = "points"
    points: float = 0
    out_of: float = 0
    origin: str = ""  # the heading of a roster's column

    def _what(self) -> str:
        return f"{rounded(self.points)} of {rounded(self.out_of)} points were set"


@dataclass(frozen=True)
class AdjustPoints(Decision):
    """nbgrader's manual scores, which replace some `parts` of an attempt's points."""

    action = "adjust"
    points: float = 0
    out_of: float = 0
    parts: tuple[str, ...] = ()
    origin: str = ""  # which copy of nbgrader's gradebook
    target: str = ""  # the work that the formgrader showed

    def _what(self) -> str:
        return f"manual scores of {rounded(self.points)} points were set"


@dataclass(frozen=True)
class Withdraw(Decision):
    """Only replaces others. One from nbgrader also says which manual scores its gradebook has."""

    action = "withdraw"
    points: float = 0
    out_of: float = 0
    parts: tuple[str, ...] = ()
    origin: str = ""


@dataclass(frozen=True)
class Accept(Decision):
    """The `target` work counts, although it needed a review."""

    action = "accept"
    target: str = ""

    def _what(self) -> str:
        return f"{short(self.target)} was accepted"


@dataclass(frozen=True)
class Void(Decision):
    """The `target` work or extension never counts."""

    action = "void"
    target: str = ""

    def _what(self) -> str:
        return f"{short(self.target)} was voided"


@dataclass(frozen=True)
class Join(Decision):
    """These two are one student."""

    action = "join"
    names: tuple[str, ...] = ()

    def _what(self) -> str:
        return "two students were joined"


@dataclass(frozen=True)
class Separate(Decision):
    """These two are different students."""

    action = "separate"
    names: tuple[str, ...] = ()

    def _what(self) -> str:
        return "two students were separated"


@dataclass(frozen=True)
class Erase(Decision):
    """The student whom these hashes recognize is left out."""

    action = "erase"
    names: tuple[str, ...] = ()


@dataclass(frozen=True)
class KeepRecord(Decision):
    """The record's grade replaces these `values` on the platform, and no others."""

    action = "keep record"
    values: tuple[Value, ...] = ()

    def _what(self) -> str:
        return "the record's grade was chosen over the platform's"


@dataclass(frozen=True)
class KeepPlatform(Decision):
    """The `value` in a `sheet`'s column is the grade. The other fields are as in an `Export`."""

    action = "keep platform"
    sheet: str = ""
    value: Value = ""
    share: float | None = None
    open: tuple[str, ...] = ()

    def _what(self) -> str:
        return f"the platform's {shown(self.value)} was kept"


@dataclass(frozen=True)
class AcceptLoss(Decision):
    """The grades go on without the facts that have these ids, which are missing or damaged."""

    action = "accept loss"
    ids: tuple[str, ...] = ()

    def _what(self) -> str:
        return "the loss of a decision was accepted"


BY_ACTION = {kind.action: kind for kind in Decision.__subclasses__()}


def in_force(decisions: Mapping[str, Decision]) -> dict[str, Decision]:
    """Return the decisions that no other one replaces, the oldest first."""
    replaced = replaced_by(decisions)
    ordered = sorted(decisions.items(), key=lambda item: (item[1].time, item[0]))
    return {id: one for id, one in ordered if id not in replaced and not isinstance(one, Withdraw)}


def replaced_by(decisions: Mapping[str, Decision]) -> set[str]:
    """Return the ids of the decisions and extensions that have been replaced or taken back."""
    return {id for decision in decisions.values() for id in decision.replaces}


def accepted_losses(decisions: Mapping[str, Decision]) -> set[str]:
    """Return the ids of the facts that nobody waits for any more."""
    return {id for one in decisions.values() if isinstance(one, AcceptLoss) for id in one.ids}
