"""A data view at one moment, as plain data: rows of cells, which the player and the stills draw.

A row has a `label`, `cells`, and perhaps a `note`. A cell is ``[text, tag, color]``: the tag names
its group where the text does not, and the color is a number from 0, or -1 for none. A
tombstone or a shadowed cell has its style as a fourth item.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import islice
from typing import Any

from dsviz import views
from dsviz.sim import _figures

COLORS = 5
MOST_CELLS, MOST_ROWS, MOST_POINTS = 12, 8, 256
FREE = None  # in place of a cell: an empty place in a queue

Frame = dict[str, Any]


class Colors:
    """Gives each group its color: a number by its value, anything else in order of appearance."""

    def __init__(self) -> None:
        self._known: dict[Any, int] = {}

    def of(self, group: Any) -> int:
        """Return the color of a group."""
        if group is None:
            return -1
        number = (
            group - 1 if isinstance(group, int) else self._known.setdefault(group, len(self._known))
        )
        return number % COLORS

    def cell(self, value: Any) -> list[Any]:
        """Return a value as a cell."""
        if not isinstance(value, views.Entry):
            return [str(value), "", -1]
        text, group = value
        named = group is None or (isinstance(group, str) and group in str(text))
        return [str(text), "" if named else str(group), self.of(group), *_style(value)]


def _style(entry: views.Entry) -> list[str]:
    if isinstance(entry, views.Tombstone):
        return ["tombstone"]
    return ["shadowed"] if isinstance(entry, views.Shadowed) else []


def frame_of(view: views.View | _figures.Figure, node: str, colors: Colors) -> Frame:
    """Return what there is to draw of a view. Raises TypeError for anything that is not one."""
    match view:
        case views.Log():
            colors._known |= {group: number for number, group in enumerate(view.groups)}
            markers = [[str(label), int(count)] for label, count in view.markers.items()]
            solid = len(view.entries) if view.solid is None else int(view.solid)
            about = {"first": int(view.first), "legend": str(view.legend)}
            return about | {"length": len(view.entries), "markers": markers, "solid": solid}
        case views.Position():
            return {"markers": [[str(view.label), int(view.count)]]}
        case views.Status():
            return {"label": str(view.label), "standing": str(view.standing)}
        case views.Queue():
            return _queue(view, node, colors)
        case views.Table():
            return _table(view, node, colors)
        case views.Ownership():
            return _ownership(view, colors)
        case _figures.Figure():
            drawing = {"height": view.height, "shapes": list(view.shapes)}
            return {"rows": [], "figure": drawing | {"description": view.description}}
        case views.Levels():
            return {"rows": [_level(name, files, colors) for name, files in view.levels.items()]}
    raise TypeError(f"{view!r} is not a view: return objects from dsviz.views, such as a Log")


def _queue(view: views.Queue, node: str, colors: Colors) -> Frame:
    count, capacity = len(view.items), view.capacity
    cells: list[Any] = [colors.cell(view.describe(one)) for one in islice(view.items, MOST_CELLS)]
    cells += [FREE] * (min(capacity or 0, MOST_CELLS) - len(cells))
    note = f"{count:,} of {capacity:,}" if capacity else f"{count:,} waiting"
    full = bool(capacity and count >= capacity)
    return {"rows": [{"label": view.row or node, "cells": cells, "note": note, "warning": full}]}


def _table(view: views.Table, node: str, colors: Colors) -> Frame:
    cell, marks, is_wide = colors.cell, view.marks, len(view.columns) > 2
    rows: list[dict[str, Any]] = []
    for key in _shown_keys(view):
        value = view.rows[key]
        if is_wide and isinstance(value, tuple):
            cells = [cell(key), *map(cell, value)]
        else:
            cells = [cell(key), cell(value)]
        mark = str(marks.get(key, ""))
        rows.append({"label": node, "cells": cells, "note": mark, "warning": bool(mark)})
    left_out = len(view.rows) - len(rows)
    if left_out or not rows:
        rows.append(
            {"label": node, "cells": [], "note": f"and {left_out:,} more" if rows else "empty"}
        )
    return {"rows": rows, "columns": [str(name) for name in view.columns]}


def _shown_keys(view: views.Table) -> Iterable[Any]:
    """Return the keys of the rows that there is room for: the marked ones, then the newest."""
    if len(view.rows) <= MOST_ROWS:
        return view.rows
    marked = [key for key in view.marks if key in view.rows][:MOST_ROWS]
    newest = [key for key in reversed(list(view.rows)) if key not in marked]
    shown = {*marked, *newest[: MOST_ROWS - len(marked)]}
    return [key for key in view.rows if key in shown]


def _ownership(view: views.Ownership, colors: Colors) -> Frame:
    owners = {str(owner): list(items) for owner, items in view.owners.items()}
    if view.ring is None:
        cells = {o: [_owned(one, o) for one in items] for o, items in owners.items()}
        return {"rows": [_row(owner, own, colors) for owner, own in cells.items()]}
    points = sorted(
        (one % view.ring / view.ring, o) for o, items in owners.items() for one in items
    )
    shares = dict.fromkeys(owners, 0.0)
    for i, (place, owner) in enumerate(points):
        shares[owner] += place - points[i - 1][0] + (i == 0)
    rows = [_row(o, [views.Entry(f"{share:.0%}", o)], colors) for o, share in shares.items()]
    step = -(-len(points) // MOST_POINTS) or 1
    ring = [[round(place, 4), owner, colors.of(owner)] for place, owner in points[::step]]
    if not ring:
        return {"rows": rows, "ring": ring}
    keys = {str(key): one % view.ring / view.ring for key, one in view.keys.items()}
    figure = _figures.ring([(at, o, colors.of(o)) for at, o in points[::step]], shares, keys)
    # A ring with few points has their shares beside them.
    return {"rows": rows, "ring": ring, "figure": figure, "drawn": len(ring) == len(owners) <= 12}


def _owned(item: Any, owner: str) -> views.Entry:
    return item if isinstance(item, views.Entry) else views.Entry(str(item), owner)


def _level(name: str, files: Iterable[Any], colors: Colors) -> dict[str, Any]:
    ranges = [f"{keys[0]}–{keys[-1]}" if len(keys) > 1 else str(keys[0]) for keys in files]
    return _row(str(name), [views.Entry(text, str(name)) for text in ranges], colors)


def _row(label: str, values: list[views.Entry], colors: Colors) -> dict[str, Any]:
    cells = [[one.text, "", colors.of(one.group), *_style(one)] for one in values[:MOST_CELLS]]
    left_out = len(values) - len(cells)
    note = f"and {left_out:,} more" if left_out else "" if values else "none"
    return {"label": label, "cells": cells, "note": note}
