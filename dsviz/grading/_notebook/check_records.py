"""The record that a passing check leaves in its output, which says which cells it ran.

A student can forge a record. That gains nothing, because it only chooses among the cells of the
notebook, and those are then graded like any others.
"""

from __future__ import annotations

import hashlib
import linecache
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from types import FunctionType
from typing import Any, NamedTuple

from dsviz._cells.magics import python_of
from dsviz._cells.side_effects import with_side_effects
from dsviz._cells.statements import needed, statements
from dsviz.grading._notebook.cell import Cell
from dsviz.grading._notebook.rebinding import always_binds


class Entry(NamedTuple):
    """A cell that had run before a check, and the checked names that it had defined or modified."""

    id: str
    fingerprint: str
    defines: list[str]
    modifies: list[str]


class Record(NamedTuple):
    """A passing check. `time` is in ms since 1970, and the cells are in the order of their runs."""

    time: int
    cells: list[Entry]


def _fingerprint(source: str) -> str:
    text = "\n".join(line.rstrip() for line in source.strip().splitlines())
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:16]


def output_metadata(
    history: Sequence[Mapping[str, Any]], classes: Iterable[type], names: Iterable[str]
) -> dict[str, Any]:
    """Return the record of a check of these `names`, from the cells that a kernel has run."""
    history = sorted(history, key=lambda cell: cell["execution_count"])
    sources = [python_of(cell["source"]) for cell in history]
    parts = [statements(source) for source in sources]
    numbers = [number for number, own in enumerate(parts) for _ in own]
    ran = with_side_effects([one for own in parts for one in own])
    wanted = needed(names, ran)[1]
    entries = [
        Entry(cell["id"], _fingerprint(source), [], [])
        for cell, source in zip(history, sources, strict=True)
    ]
    in_use = _in_use(classes, entries)
    for number, one in zip(numbers, ran, strict=True):
        if number > in_use.get(one.defines, number):  # it raised an exception
            continue
        for name in sorted(one.binds & wanted):
            entries[number].defines.append(name)
            if always_binds(one, name) and name not in one.uses:  # earlier changes are lost
                for entry in entries:
                    entry.modifies[:] = (other for other in entry.modifies if other != name)
        entries[number].modifies.extend(sorted(one.changes & wanted))
    cells = [entry._asdict() for entry in entries if entry.defines or entry.modifies]
    return {"dsviz": {"version": 1, "time": int(time.time() * 1000), "cells": cells}}


def _in_use(classes: Iterable[type], entries: Sequence[Entry]) -> dict[str, int]:
    """Return the cell that each class really comes from, where its methods show that."""
    numbers = {entry.fingerprint: number for number, entry in enumerate(entries)}
    found: dict[str, int] = {}
    for cls in (base for one in classes for base in one.__mro__):
        for method in vars(cls).values():
            # A method that was added from outside says nothing about the class.
            if isinstance(method, FunctionType) and method.__qualname__.startswith(
                f"{cls.__name__}."
            ):
                source = "".join(linecache.getlines(method.__code__.co_filename))
                found.setdefault(cls.__name__, numbers.get(_fingerprint(source), len(entries)))
    return found


def _records_in(outputs: Any) -> Iterator[Record]:
    """Yield the records in the outputs of a cell, and skip any that are damaged."""
    for output in outputs if isinstance(outputs, list) else ():
        match output:
            case {"metadata": {"dsviz": {"version": 1, "time": int(at), "cells": list(cells)}}}:
                entries = [entry for entry in map(_entry, cells) if entry is not None]
                if len(entries) == len(cells):
                    yield Record(at, entries)


def _entry(data: Any) -> Entry | None:
    match data:
        case {"id": str(id), "fingerprint": str(text), "defines": [*new], "modifies": [*changed]}:
            if all(isinstance(name, str) for name in (*new, *changed)):
                return Entry(id, text, new, changed)
    return None


def chosen_cells(cells: Iterable[Mapping[str, Any]]) -> dict[str, str]:
    """Return the id of the cell that defines each name, according to the latest record of it."""
    records = (one for cell in cells for one in _records_in(cell.get("outputs")))
    entries = (entry for one in sorted(records, key=lambda one: one.time) for entry in one.cells)
    return {name: entry.id for entry in entries for name in entry.defines}


def checked_cells(cells: Sequence[Cell]) -> dict[str, list[int]]:
    """Return the positions of the cells that made each name, in the order in which they ran.

    The latest record of a name decides. A cell is found by its text or, if no cell has that text
    any more, by its id. A name is left out if the cell that defined it is gone.
    """
    latest: dict[str, list[Entry]] = {}
    records = (one for cell in cells for one in _records_in(cell._outputs))
    for record in sorted(records, key=lambda one: one.time):
        by_name: dict[str, list[Entry]] = {}
        for entry in record.cells:
            for name in {*entry.defines, *entry.modifies}:
                by_name.setdefault(name, []).append(entry)
        latest |= by_name
    texts = [_fingerprint(cell.source) for cell in cells]
    by_text = {text: place for place, text in enumerate(texts)}
    answers = {text: place for place, text in enumerate(texts) if cells[place].grade_id}
    by_id = {cell._id: place for place, cell in enumerate(cells)}

    def locate(entry: Entry) -> int | None:
        same = by_id.get(entry.id)
        if same is None or texts[same] != entry.fingerprint:
            same = by_text.get(entry.fingerprint, same)
        return answers.get(entry.fingerprint, same)

    bound = [{name for one in cell.parts for name in one.binds} for cell in cells]
    found = {}
    for name, entries in latest.items():
        places = [locate(one) for one in entries]
        defining = [n for n, one in zip(places, entries, strict=True) if name in one.defines]
        if defining and defining[-1] is not None and name in bound[defining[-1]]:
            found[name] = [place for place in places if place is not None]
    return found
