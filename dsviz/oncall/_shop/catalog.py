"""Reads the systems and their incidents. docs/on-call.md describes the files."""

from __future__ import annotations

import functools
import random
import re
import tomllib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from importlib import import_module
from pathlib import Path
from typing import Any

from dsviz.engines._hub import hub_problem
from dsviz.errors import DsvizError, listed

FOLDER = Path(__file__).parent
SYSTEMS = ("postgres", "kafka", "etcd", "valkey")
OTHER_NAMES = {"postgresql": "postgres", "pg": "postgres", "redis": "valkey"}

Table = Mapping[str, Any]


@dataclass(frozen=True)
class System:
    """What all incidents on one product share, so that none of it can give a cause away."""

    name: str
    title: str
    tools: str
    readme: str
    files: Table
    setup: Sequence[str | Table]
    requests: Table
    pages: Table
    costs: Sequence[Table]
    gauges: Table = field(default_factory=dict)
    harms: Sequence[Table] = ()

    @property
    def code(self) -> Any:
        """The module of the same name."""
        return import_module(f"{__package__}.systems.{self.name}")


@dataclass(frozen=True)
class Incident:
    """One cause of one of a system's pages."""

    id: str
    system: System
    page: Table
    cause: str
    steps: Sequence[str | Table]
    hints: Sequence[str]
    story: str
    repair: Sequence[Table]
    lasting_fix: str
    source: Table
    lesson: str
    variants: Sequence[Table] = ({},)
    shortcut: Table = field(default_factory=dict)
    costs: Sequence[Table] = ()
    harms: Sequence[Table] = ()

    @property
    def key(self) -> str:
        """The name under which the learner's progress is saved."""
        return f"on-call/real/{self.id}"


def _read(path: Path) -> dict[str, Any]:
    return tomllib.loads(path.read_text(encoding="utf-8"))


@functools.cache
def incidents() -> dict[str, Incident]:
    """Return all incidents by their ids."""
    found = {}
    for name in SYSTEMS:
        table = _read(FOLDER / "systems" / f"{name}.toml")
        entries = table.pop("incidents")
        system = System(name, **table)
        for number, entry in entries.items():
            id = f"{name}-{number}"
            found[id] = Incident(id, system, system.pages[entry.pop("page")], **entry)
    return found


def is_offered(incident: Incident) -> bool:
    """On a shared hub, anyone could connect to Kafka, or to the bus of a Valkey cluster."""
    return incident.system.name in ("postgres", "etcd") or not hub_problem(incident.system.title)


def choose(wanted: str, solved: Collection[str] = ()) -> tuple[Incident, int]:
    """Return an incident and its variant, for an id, a system, or "" for any that can run here."""
    name = wanted.strip().lower()
    if name in incidents():  # a whole room gets the same variant
        return incidents()[name], 0
    name = OTHER_NAMES.get(name, name)
    if name and name not in SYSTEMS:
        raise DsvizError(
            f"there is no incident or system {wanted!r}: choose {listed(SYSTEMS)}, or an incident "
            "from dsviz oncall --list"
        )
    among = [one for one in incidents().values() if name in ("", one.system.name)]
    among = list(filter(is_offered, among)) or among
    systems = {one.system.name: one.system for one in among}
    ready = [name for name, system in systems.items() if system.code.problem() is None]
    among = [one for one in among if one.system.name in ready] or among[:1]
    incident = random.choice([one for one in among if one.key not in solved] or among)
    return incident, random.randrange(len(incident.variants))


def filled(template: str, values: Table) -> str:
    """Replace each ``{name}`` that has a value. Shell and SQL keep all their other braces."""
    return re.sub(r"\{(\w+)\}", lambda found: str(values.get(found[1], found[0])), template)


@functools.cache
def _texts() -> dict[str, str]:
    return _read(FOLDER / "texts.toml")


def text(name: str, /, **values: object) -> str:
    """Return a message from texts.toml."""
    return filled(_texts()[name], values).rstrip()
