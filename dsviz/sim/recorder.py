"""A kernel that also records the nodes' data views. Only runs that are to be drawn use it.

The views are kept beside the events, so a run has the same events and digest with or without them.
Each view has a *track*: its `frames` and the times `t` at which they begin. A frame is None while
the view does not exist. A log's frame has only its length, and `cells` has the history of each of
its entries, so that a long log is not stored again with every change.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any, ClassVar

from dsviz import views
from dsviz.sim._moments import Moments
from dsviz.sim.countdowns import Countdowns
from dsviz.sim.kernel import Kernel
from dsviz.sim.node import Node
from dsviz.sim.node_faults import BitRot
from dsviz.sim.slot import Slot, in_words
from dsviz.sim.view_frames import Colors, Frame, frame_of
from dsviz.trace import Trace

Track = dict[str, Any]
Key = tuple[str, str, str, str, str]  # node, kind, title, row, and a position's label


def has_views(node: Node) -> bool:
    """Return whether a node declares data views or a display label."""
    return bool(node.__label__) or _has_data_views(node)


def _has_data_views(node: Node) -> bool:
    return callable(getattr(type(node), "data_views", None))


class Recorder(Kernel):
    """Runs like `Kernel`, and notes in `tracks` how each view changes."""

    def __init__(self, *arguments: Any) -> None:
        self.tracks: list[Track] = []
        self._by_node: dict[str, dict[Key, Track]] = {}
        self._logs: dict[Key, list[Any]] = {}  # the entries when each log was last looked at
        self._colors = Colors()
        self._countdowns: dict[str, Countdowns] = {}
        self._moments: dict[str, Moments] = {}  # of the nodes that draw their disk
        super().__init__(*arguments)

    def restart(self, name: str) -> None:
        slot = self.slots[name]
        if _has_data_views(slot.template) and not slot.up:
            slot.watched = True
            if name not in self._countdowns:
                self._countdowns[name] = Countdowns(slot, lambda: self.now)
            self._countdowns[name].timers.clear()
        if name in self._moments and not slot.up:
            self._moments[name].forget_handler()
        if name not in self._by_node:  # a fixed label does not wait for the first handler
            self._note(slot, [])
        super().restart(name)

    def _show(self, slot: Slot) -> None:
        super()._show(slot)
        if _has_data_views(slot.template):
            self._draw(slot, slot.node)
        if slot.disk._is_drawn:
            self._moments[slot.name] = Moments(slot.node)

    def sync_disk(
        self,
        slot: Slot,
        serial: int,
        names: tuple[str, ...],
        ms: float,
        then: str | None,
        failed: bool,
    ) -> None:
        super().sync_disk(slot, serial, names, ms, then, failed)
        # Until `on_start` has returned, the node may lack what its views read.
        if slot.name in self._moments and then is None and not slot.booting and self._works.lead():
            self._moments[slot.name].handler_waits(slot.node)

    def _on_synced(self, entry: tuple[Any, ...]) -> None:
        before = len(self.records)
        super()._on_synced(entry)
        name, then = entry[3], entry[5][1]
        if name in self._moments and len(self.records) > before:  # or the sync has not ended
            if then is None:
                self._moments[name].sync_ended()
            self._redraw(name)

    def _on_fault(self, entry: tuple[Any, ...]) -> None:
        super()._on_fault(entry)
        if isinstance(entry[5], BitRot) and entry[5].node in self._moments:
            self._redraw(entry[5].node)

    def _redraw(self, name: str) -> None:
        """Draw a node whose disk has changed before, or without, the end of a handler."""
        self._draw(self.slots[name], self._moments[name].shown)

    by_what: ClassVar[dict[str, Callable[..., Any]]] = Kernel.by_what | {
        "synced": _on_synced,
        "fault": _on_fault,
    }

    def _draw(self, slot: Slot, node: Node | None) -> None:
        try:
            self._note(slot, _declared(node))
        except Exception as error:  # a mistake in a view must not crash the node that it shows
            row = {"label": slot.name, "cells": [], "note": in_words(error), "warning": True}
            self._note(slot, [], failure={"rows": [row]})

    def _note(self, slot: Slot, shown: list[views.View], failure: Frame | None = None) -> None:
        shown = _add_label(shown, slot.template.__label__)
        frames = dict([self._frame(slot.name, view) for view in shown])
        if failure:
            frames[slot.name, "error", "data_views() failed", slot.name, ""] = failure
        own = self._by_node.get(slot.name, {})
        for key in own | frames:
            track, frame = own.get(key) or self._track(key), frames.get(key)
            if not track["frames"] or track["frames"][-1] != frame:
                track["t"].append(round(self.now, 3))
                track["frames"].append(frame)

    def _frame(self, node: str, view: views.View) -> tuple[Key, dict[str, Any]]:
        frame = frame_of(view, node, self._colors)
        row = getattr(view, "row", "") or node
        label = view.label if isinstance(view, views.Position) else ""
        key = (node, type(view).__name__.lower(), str(view.title), row, label)
        if isinstance(view, views.Log):
            self._note_entries(key, view)
        elif isinstance(view, views.Status):
            countdowns = self._countdowns.get(node)
            frame["countdown"] = countdowns.of(view) if countdowns else None
        return key, frame

    def _note_entries(self, key: Key, log: views.Log) -> None:
        before, now = self._logs.get(key, []), list(log.entries)
        same = min(len(before), len(now))
        if before[:same] != now[:same]:
            same = next(i for i in range(same) if before[i] != now[i])
        new = [self._colors.cell(log.describe(entry)) for entry in now[same:]]
        cells = self._track(key).setdefault("cells", [])
        cells += [[] for _ in range(len(now) - len(cells))]
        for place, cell in enumerate(new, same):
            cells[place].append([round(self.now, 3), cell])
        self._logs[key] = now

    def _track(self, key: Key) -> Track:
        node, kind, title, row, _ = key
        own = self._by_node.setdefault(node, {})
        if key not in own:
            own[key] = {"node": node, "kind": kind, "title": title, "row": row}
            own[key] |= {"t": [], "frames": []}
            self.tracks.append(own[key])
        return own[key]


def _declared(node: Any) -> list[views.View]:
    found = node.data_views()
    return [found] if isinstance(found, views.View) else list(found or ())


def _add_label(shown: list[views.View], label: str) -> list[views.View]:
    """Add a node's fixed label to its views, unless its `Status` has a label of its own."""
    if not label:
        return shown
    if not any(isinstance(view, views.Status) for view in shown):
        return [*shown, views.Status(label)]
    return [
        replace(view, label=label) if isinstance(view, views.Status) and not view.label else view
        for view in shown
    ]


def derived_tracks(derive: Callable[[Trace], Iterable[Any]], trace: Trace) -> list[Track]:
    """Return the tracks of views that are read from a finished trace, not from a node's state.

    `derive` yields (ms, node, view). A view lasts until the next one of its title and node.
    """
    tracks: dict[tuple[str, str], Track] = {}
    colors = Colors()

    def note(time: float, node: str, kind: str, title: str, frame: Frame) -> None:
        empty = {"node": node, "kind": kind, "title": title, "row": node, "t": [], "frames": []}
        track = tracks.setdefault((node, title), empty)
        if not track["frames"] or track["frames"][-1] != frame:
            track["t"].append(round(time, 3))
            track["frames"].append(frame)

    try:
        for time, node, view in sorted(derive(trace), key=lambda change: change[0]):
            note(time, node, type(view).__name__.lower(), view.title, frame_of(view, node, colors))
    except Exception as error:  # the reader may have changed the messages that it reads
        node = next(iter(trace.nodes))
        row = {"label": node, "cells": [], "note": in_words(error), "warning": True}
        note(0.0, node, "error", "A view could not be drawn", {"rows": [row]})
    return list(tracks.values())
