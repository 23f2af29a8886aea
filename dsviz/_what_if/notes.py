"""Reads ``what_if.toml``, in which a lesson says what the traces cannot."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from importlib import import_module
from pathlib import Path
from typing import Any

from dsviz.content import _wording
from dsviz.errors import DsvizError
from dsviz.sim.faults import FAULTS, Fault
from dsviz.sim.scenario import Scenario

FILE = "what_if.toml"
_COMMON = Path(__file__).with_name(FILE)  # the limits that all lessons share


@dataclass(frozen=True, eq=False)
class Note:
    """A text, and the conditions under which it applies. An empty condition always holds."""

    text: str
    checks: Sequence[str] = ()
    faults: Sequence[str] = ()  # names of classes, such as "Partition"
    nodes: Sequence[str] = ()
    messages: Sequence[str] = ()  # kinds, of which the fault has to hit one
    scenarios: Sequence[str] = ()  # beginnings of names
    classes: Sequence[str] = ()  # some node is an instance of one of these
    without: Sequence[str] = ()  # no node is

    def is_for(self, scenario: Scenario) -> bool:
        """Return whether the note is about this scenario and the classes that run in it."""
        classes = {cls.__name__ for node in scenario.nodes.values() for cls in type(node).__mro__}
        return (
            scenario.name.startswith(tuple(self.scenarios) or "")
            and _allows(self.classes, classes)
            and classes.isdisjoint(self.without)
        )

    def is_about(self, kind: type[Fault]) -> bool:
        """Return whether the note lists a kind of fault."""
        return any(issubclass(kind, FAULTS[name]) for name in self.faults)

    def covers(self, fault: Fault, messages: Iterable[str]) -> bool:
        """Return whether the note is about a fault that hit these kinds of message."""
        return (
            (not self.faults or self.is_about(type(fault)))
            and _allows(self.nodes, fault.nodes)
            and _allows(self.messages, messages)
        )


@dataclass(frozen=True, eq=False)
class Limit(Note):
    """What the model leaves out, and what the real system would do."""

    explains_stalls: bool = False
    excuses: bool = True  # false if a real system can fail in the same way
    permanent: bool = False  # it also holds for a cut that never ends
    stays_down: bool = False  # it also explains a stall while one of its nodes is down
    needs_one_of: Sequence[str] = ()  # nodes, of which the real system needs one too


@dataclass(frozen=True, eq=False)
class Repair(Note):
    """Where the course deals with a failure. The `promise` is for what the sweep replays there."""

    promise: str = ""
    players: Mapping[str, str] = field(default_factory=dict)  # the repaired cell, by scenario
    withstands: Sequence[str] = ()  # kinds of fault, one at a time


def _allows(wanted: Sequence[str], found: Iterable[str]) -> bool:
    return not wanted or not set(wanted).isdisjoint(found)


@dataclass(frozen=True)
class Work:
    """What counts as progress where no client waits for it, and where a trace shows it."""

    one: str
    many: str
    done: str
    message: str = ""
    fields: Sequence[str] = ()
    shows: str = ""
    node: str = ""
    function: str = ""


@dataclass(frozen=True)
class Notes:
    """What a lesson says about one scenario. A learner's own scenario has only the defaults."""

    folder: str = ""
    settle_ms: float = 0.0
    extend: Sequence[str] = ()
    progress: Sequence[str] = ()
    work: Work | None = None
    requests: Mapping[str, str] = field(default_factory=dict)
    results: Mapping[str, str] = field(default_factory=dict)
    messages: Mapping[str, str] = field(default_factory=dict)
    limits: Sequence[Limit] = ()
    repairs: Sequence[Repair] = ()
    audits: Sequence[str] = ()

    def function(self, name: str) -> Any:
        """Return a function of the lesson, such as ``demos._billed``."""
        module, _, name = name.rpartition(".")
        return getattr(
            import_module(".".join(("dsviz", *Path(self.folder).parts[-2:], module))), name
        )


def notes_of(scenario: Scenario) -> Notes:
    """Return the notes of the lesson that a scenario belongs to."""
    path = Path(scenario._lesson, FILE)
    if not scenario._lesson or not path.is_file():
        return Notes()
    data = dict(_wording.read(path))
    for name, own in data.pop("scenario", {}).items():
        data |= own if scenario.name.startswith(name) else {}
    try:
        limits = [
            Limit(**one) for one in (*data.pop("limit", ()), *_wording.read(_COMMON)["limit"])
        ]
        repairs = [Repair(**one) for one in data.pop("repair", ())]
        work = data.pop("work", None)
        return Notes(
            scenario._lesson,
            work=Work(**work) if work else None,
            limits=[note for note in limits if note.is_for(scenario)],
            repairs=[note for note in repairs if note.is_for(scenario)],
            **data,
        )
    except TypeError as error:
        raise DsvizError(f"{path}: {error}; docs/what-ifs.md lists the entries") from None
