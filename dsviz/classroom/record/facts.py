"""The facts of a term. Each is immutable, and its id is a hash of its content.

A time of our own is in seconds since 1970. A time that a download states is ISO 8601 text, which
may lack a zone, because the course's zone can still change.
"""

from __future__ import annotations

import json
from dataclasses import MISSING, dataclass, field, fields
from enum import StrEnum
from hashlib import sha256
from typing import Any

from dsviz.classroom.record.decisions import BY_ACTION, Decision


class Source(StrEnum):
    """Where an attempt's time comes from."""

    NONE = ""
    DOWNLOAD = "download"  # a file's name, or Gradescope's metadata
    WORKSHEET = "worksheet"
    TIMESTAMP = "timestamp.txt"
    EXCHANGE = "exchange"  # the name of a folder that the student's account has made
    SUPPLIED = "[submitted]"
    EARLIER_RELEASE = "earlier release"  # which has kept only its penalty


@dataclass(frozen=True, slots=True)
class Identity:
    """What one row of a roster, or one download, says about a person."""

    name: str = ""
    ids: tuple[str, ...] = ()  # student numbers, logins and email addresses, as they are written
    keys: tuple[tuple[str, str], ...] = ()  # each issuer with its own id
    section: str = ""
    is_listed: bool = False  # in a roster
    label: str = ""  # what a download calls them
    folder: str = ""  # the download, if only a folder's name in it identifies them
    row: str = ""  # the identity of the roster's row that this submitter was matched to


@dataclass(frozen=True, slots=True)
class Attempt:
    """A notebook in a download. The same work may be in several downloads."""

    who: tuple[str, ...]  # an identity for each member
    label: str
    lab: str
    work: str  # the blob with the notebook; without one, another hash
    file: str
    folder: str
    seen: float  # when it arrived on the grader's disk
    checksum: str = ""  # of the whole file
    batch: str = ""  # a hash of all that was handed in together with it
    name: str = ""  # of the student or the group, as the download has it
    platform: str = ""
    key: str = ""
    section: str = ""
    assignment: str = ""  # the lab that most of its download is for
    time: str = ""
    source: str = Source.NONE
    why_untimed: str = ""
    is_marked_late: bool = False  # by Canvas
    is_group: bool = False
    is_matched: bool = False  # a roster came with it, and has its students
    is_blank: bool = False
    is_reference: bool = False
    problem: str = ""  # why it cannot be graded
    is_zero: bool = False  # the problem is the student's, and costs all points
    is_ignored: bool = False  # it is no lab, and came with one
    feedback_as: tuple[str, ...] = ()  # the names under which the platform takes its feedback
    penalty: float | None = 0  # with Source.EARLIER_RELEASE; None if no rule applied
    late_by: float | None = None  # the seconds that Moodle's status states, or 0 if it states none

    @property
    def is_migrated(self) -> bool:
        """Whether it is from an earlier release, which has not stored its notebook."""
        return not self.batch


@dataclass(frozen=True, slots=True)
class Result:
    """What some work is worth before any penalty, or the `failure` that kept it from a grade."""

    work: str
    lab: str
    basis: str  # a hash of the lab as the course defines it
    secret: str = ""  # a tag that does not reveal it
    grader: str = ""  # a hash of the package
    generation: int = 0  # --regrade raises it
    points: float = 0
    max: float = 0
    parts: tuple[tuple[str, float], ...] = ()  # by group of questions, and "" for the code
    margin: float = 0  # points above the pass mark
    summary: str = ""
    review: str = ""  # why an instructor has to look at it
    is_incomplete: bool = False
    failure: str = ""
    isolation: str = ""
    details: str = ""  # a blob with its checks and notes
    page: tuple[str, ...] = ()  # the feedback, in several blobs, so that pages share the player
    evidence: str = ""  # a blob with its code and its failing runs

    @property
    def blobs(self) -> list[str]:
        """The ids of all its blobs."""
        return [id for id in (self.details, *self.page, self.evidence) if id]


@dataclass(frozen=True, slots=True)
class Extension:
    """An extension from outside ``course.toml``: `until` a time, or by a number of `seconds`."""

    who: str
    lab: str
    source: str
    until: str = ""
    seconds: float = 0
    unreadable: str = ""  # the text, if its date cannot be read
    origin: str = ""
    time: float = 0
    note: str = ""


@dataclass(frozen=True, slots=True)
class SuppliedTime:
    """A value that ``[submitted]`` has had, so that an attempt keeps it after the next arrives."""

    who: str
    lab: str
    value: str
    time: float


@dataclass(frozen=True, slots=True)
class Sheet:
    """A roster's column for a lab, and the layout of the file that its platform imports."""

    platform: str
    section: str
    lab: str
    heading: str
    maximum: float
    head: tuple[tuple[str, ...], ...]
    column: int
    decimal: str
    separator: str
    quote_all: bool
    has_bom: bool


@dataclass(frozen=True, slots=True)
class Cell:
    """What a roster had for a student in a sheet's column, when the roster arrived.

    The fields from `turn` on say what this copy of the record knew. Version 4 lacks them.
    """

    who: str
    sheet: str
    name: str
    row: tuple[str, ...]  # their line of the file to import
    text: str
    seen: float
    is_locked: bool = False
    turn: float = 0  # orders the cells and the exports, whatever the clocks said
    before: str = ""  # the text in the previous roster
    share: float | None = None  # our own grade, as a share of the lab's points
    open: tuple[str, ...] = ()  # the work that still needed a grade or a review
    is_ours_new: bool = False  # those two have changed since the last export or roster
    earlier_share: float | None = None  # our own grade at that time
    is_outdated: bool = False  # its roster repeats or predates an earlier one


@dataclass(frozen=True, slots=True)
class Snapshot:
    """A roster's file, by which the same one or an older one is recognized."""

    content: str  # a hash of its rows
    seen: float  # when it arrived on the grader's disk
    dated: float  # when it was written
    sheets: tuple[str, ...]
    students: tuple[str, ...]  # their identities


@dataclass(frozen=True, slots=True)
class Export:
    """A grade that went into a file to import. Without a `file`, the platform already had it.

    `turn`, `share` and `open` are as in a `Cell`. Version 4 lacks the fields from `turn` on.
    """

    who: str
    lab: str
    grade: float
    out_of: float
    time: float = 0
    sheet: str = ""
    file: str = ""
    before: str = ""  # the roster's cell at that time
    is_by_hand: bool = False
    turn: float = 0
    share: float | None = None
    open: tuple[str, ...] = ()
    used: tuple[str, ...] = ()  # the student's decisions and extensions, whose loss is then noticed
    work: str = ""  # the attempt that counted
    penalty: float = 0
    extended_until: str = ""  # its deadline, if that came from [extensions]


@dataclass(frozen=True, slots=True)
class Delivery:
    """A page of feedback that went into a zip for a platform, under a `name`."""

    who: str
    lab: str
    work: str
    version: str  # a hash of what the page says
    file: str
    name: str
    time: float


@dataclass(frozen=True, slots=True)
class Migration:
    """Says that the grades of an earlier release have been taken from a gradebook of nbgrader."""

    origin: str


@dataclass(frozen=True, slots=True)
class TermId:
    """Says which term a record belongs to. A later one with the same `id` moves its dates."""

    id: str
    time: float
    first_due: str = ""  # a date
    is_renewed: bool = False  # the previous term was put away at this `time`
    earlier_work: tuple[str, ...] = ()  # a hash for each file that was handed in before that


Fact = (
    Identity
    | Attempt
    | Result
    | Decision
    | Extension
    | SuppliedTime
    | Sheet
    | Cell
    | Export
    | Delivery
    | Migration
    | Snapshot
    | TermId
)

#: The name of each kind's folder, and of its attribute in `Facts`. A kind refers only to those
#: above it, so writing them in this order leaves no reference dangling after a crash.
KINDS: dict[type[Any], str] = {
    TermId: "terms",
    Identity: "identities",
    Sheet: "sheets",
    Attempt: "attempts",
    Result: "results",
    Decision: "decisions",
    Extension: "extensions",
    Export: "exports",
    SuppliedTime: "supplied",
    Cell: "cells",
    Snapshot: "snapshots",
    Delivery: "deliveries",
    Migration: "migrations",
}


@dataclass
class Facts:
    """A set of facts, each kind by id."""

    identities: dict[str, Identity] = field(default_factory=dict)
    sheets: dict[str, Sheet] = field(default_factory=dict)
    attempts: dict[str, Attempt] = field(default_factory=dict)
    results: dict[str, Result] = field(default_factory=dict)
    exports: dict[str, Export] = field(default_factory=dict)
    decisions: dict[str, Decision] = field(default_factory=dict)
    extensions: dict[str, Extension] = field(default_factory=dict)
    supplied: dict[str, SuppliedTime] = field(default_factory=dict)
    cells: dict[str, Cell] = field(default_factory=dict)
    deliveries: dict[str, Delivery] = field(default_factory=dict)
    migrations: dict[str, Migration] = field(default_factory=dict)
    snapshots: dict[str, Snapshot] = field(default_factory=dict)
    terms: dict[str, TermId] = field(default_factory=dict)

    def of_kind(self, kind: type[Any]) -> dict[str, Any]:
        """Return the facts of one class."""
        return getattr(self, KINDS[kind])

    def add(self, fact: Fact) -> str:
        """Add a fact, and return its id."""
        id = id_of(fact)
        self.of_kind(kind_of(fact))[id] = fact
        return id

    def __or__(self, other: Facts) -> Facts:
        return Facts(**{name: self.of_kind(k) | other.of_kind(k) for k, name in KINDS.items()})


def kind_of(fact: Fact) -> type[Any]:
    """Return a fact's entry in `KINDS`."""
    return Decision if isinstance(fact, Decision) else type(fact)


def encoded(fact: Fact) -> bytes:
    """Return a fact as JSON. Defaults are left out, so that a new field changes no id."""
    values = {"action": fact.action} if isinstance(fact, Decision) else {}
    for one in fields(fact):
        if one.default is MISSING or getattr(fact, one.name) != one.default:
            values[one.name] = getattr(fact, one.name)
    return json.dumps(values, sort_keys=True).encode()


def decoded(kind: type[Any], content: bytes) -> Any:
    """Return the fact that `encoded` has made this from.

    Raises TypeError or KeyError if it has a field or an action that this release does not know.
    """
    values = {name: _frozen(value) for name, value in json.loads(content).items()}
    return (BY_ACTION[values.pop("action")] if kind is Decision else kind)(**values)


def _frozen(value: Any) -> Any:
    return tuple(map(_frozen, value)) if type(value) is list else value


def hash_of(content: bytes) -> str:
    """Return the name under which this content is stored."""
    return sha256(content).hexdigest()[:24]


def id_of(fact: Fact) -> str:
    """Return a fact's id."""
    return hash_of(encoded(fact))


def digest(*values: object) -> str:
    """Return a hash of values that JSON can hold."""
    return hash_of(json.dumps(values, sort_keys=True).encode())
