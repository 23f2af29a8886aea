"""The data views of lesson 07: values with their timestamps or vectors, carts and counters."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from dsviz._prose import joined
from dsviz.views import Entry, Log, Table


def value_cell(value: Any) -> Entry:
    """Return a value as a cell whose color shows which replicas agree."""
    text = joined(value, "nothing") if isinstance(value, tuple) else str(value)
    return Entry(text, text)


def vector_text(vector: Mapping[str, int]) -> str:
    """Return a vector as the lesson writes it, such as ``{a: 2, c: 1}``."""
    counts = ", ".join(f"{name}: {count}" for name, count in sorted(vector.items()) if count)
    return f"{{{counts}}}"


def timestamped(data: Mapping[str, tuple[float, str, Any]]) -> Table:
    """Return each key's value and timestamp."""
    rows = {key: (value_cell(value), f"{time:,.0f}") for key, (time, _, value) in data.items()}
    return Table("Replicas", rows, ("key", "value", "timestamp"))


def siblings(data: Mapping[str, Iterable[tuple[Mapping[str, int], Any]]]) -> Table:
    """Return every version that a replica holds, with its vector."""
    rows = {
        vector_text(vector): value_cell(value)
        for versions in data.values()
        for vector, value in versions
    }
    return Table("Replicas", rows, ("vector", "value"))


def cart(added: Mapping[str, str], tombstones: Iterable[str]) -> Log:
    """Return the items of an OR-set with their tags, followed by its tombstones."""
    cells = [Entry(f"{tag} {item}", item) for tag, item in sorted(added.items())]
    removed = [Entry(f"{tag} removed") for tag in sorted(tombstones)]
    return Log("Carts", cells + removed, solid=len(cells), legend="dashed: tombstone")


def untagged_cart(items: Iterable[str], tombstones: Iterable[str]) -> Log:
    """Return the items of a cart, followed by the tombstones that name its removed items."""
    cells = [Entry(item, item) for item in sorted(items)]
    removed = [Entry(f"{item} removed") for item in sorted(tombstones)]
    return Log("Carts", cells + removed, solid=len(cells), legend="dashed: tombstone")
