"""The futures of a player: runs that are kept beside each other, and what they are called."""

from __future__ import annotations

import sys
from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from operator import itemgetter
from typing import Any, NamedTuple

from dsviz._what_if.answer import Answer, answer_of
from dsviz._what_if.restart import useful_restart
from dsviz._what_if.run import WhatIf
from dsviz._what_if.story import story_of
from dsviz.draw import frames
from dsviz.draw.layout import _layout_of
from dsviz.draw.packing import packed
from dsviz.sim.faults import Fault, Restart
from dsviz.sim.garbage import garbage_later
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace, _exception_note, _exceptions, _names

Faults = tuple[Fault, ...]


class Future:
    """One run with its columns; it is judged when somebody asks for its verdicts.

    `checks` are functions from a trace to a verdict, `kinds` the message kinds met before, `more`
    columns that are not to be those of the trace.
    """

    def __init__(
        self,
        trace: Trace,
        checks: Sequence[Callable[[Trace], Any]],
        kinds: dict[str, str],
        more: dict[str, Any] | None = None,
        _what_if: WhatIf | None = None,
    ) -> None:
        self.trace = trace
        self._what_if = _what_if
        self._checks = checks
        made = frames.columns(trace, (), _layout_of(trace), kinds) | (more or {})
        self.columns = frames.keep_beside(trace, made)
        self.packed = packed(self.columns)

    @cached_property
    def verdicts(self) -> list[Any]:
        """What the checks say. Raises what a check raises, and then has not been judged."""
        if self._what_if:
            return self._what_if.verdicts
        return [check(self.trace) for check in self._checks]

    @cached_property
    def _answer(self) -> Answer | None:
        """How a what-if compares with the original run."""
        return answer_of(self._what_if) if self._what_if and self._what_if.is_changed else None

    @cached_property
    def _story(self) -> list[dict[str, Any]]:
        """The stops that explain a what-if. Finding its causes takes further runs."""
        run, answer = self._what_if, self._answer
        return story_of(run, answer, self.lamps) if run and answer else []

    @cached_property
    def _restarts(self) -> list[Restart]:
        """The restart to offer. Trying it takes further runs, so the page asks when it is idle."""
        run, answer = self._what_if, self._answer
        return useful_restart(run, answer.restartable) if run and answer else []

    @cached_property
    def _exception(self) -> str:
        """A sentence about an exception in a handler, unless a check reports it already."""
        reported = any(verdict.check == "no errors" for verdict in self.verdicts)
        if reported or (self._what_if and self._what_if.is_outside_the_model):
            return ""  # the answer says that the code is not to blame
        return _exception_note(_names.in_trace(self.trace)) if _exceptions(self.trace) else ""

    @property
    def judged(self) -> bool:
        """Whether the verdicts are known."""
        return "verdicts" in self.__dict__

    @cached_property
    def lamps(self) -> list[dict[str, Any]]:
        """The verdicts as the page shows them."""
        return frames.places_of(self.trace, self.columns, self.verdicts)

    def rows_of(self, events: Iterable[Any]) -> dict[str, list[int]]:
        """Return which flights and which nodes of the columns these events are about."""
        flights, nodes = self.columns["flights"], list(self.trace.nodes)
        key = zip(flights["src"], flights["dst"], flights["sent"], flights["ended"], strict=True)
        number = {place: row for row, place in enumerate(key)}
        found: dict[str, list[int]] = {"flights": [], "nodes": []}
        for event in events:
            if event.node in nodes:
                found["nodes"].append(nodes.index(event.node))
            if event.what in ("deliver", "drop", "flight"):
                ends = (frames.tidy(event.sent_at), frames.tidy(event.time))
                place = (nodes.index(event.peer), nodes.index(event.node), *ends)
                if place in number:
                    found["flights"].append(number[place])
        return found


class Runs:
    """Makes the runs of a scenario, and keeps the last few to be shown again at once.

    `checks` are those of the scenario unless others are given.
    """

    KEPT = 8
    # Events of a run of which the first picture shows a part. Python is slower in a browser.
    LONG = 1_000 if sys.platform == "emscripten" else 4_000
    _SETTLING = 40  # or so many events that settling adds to it

    def __init__(
        self, scenario: Scenario, checks: Sequence[Callable[[Trace], Any]] | None = None
    ) -> None:
        self._scenario = scenario
        self._script = scenario.faults  # a run with other faults is a what-if
        self._checks = scenario.checks if checks is None else checks
        self._kinds: dict[str, str] = {}  # every message kind seen, so that its colour stays
        self._known: dict[tuple[Faults, int], Future] = {}
        self._begun: tuple[tuple[Faults, int], Iterator[Trace]] | None = None

    def in_view(
        self, faults: Faults, seed: int, since: float, until: float, like: Future
    ) -> Future | None:
        """Return what a viewer who looks at this stretch of a run needs; `of` then goes on with it.

        That is all until its end but the messages from before it. `like` is another run of the
        scenario, which tells how long this one will be; None when all of it is there as soon.
        """
        if (faults, seed) in self._known:
            return None
        scenario = self._what_if(faults, seed).scenario
        settling = len(like.trace) * (scenario.duration / like.trace.duration - 1)
        if len(like.trace) < self.LONG and settling < self._SETTLING:
            return None
        parts = scenario.unfold(seed, faults, min(until, scenario.duration), views=True)
        with garbage_later():
            trace = next(parts)
            before = bisect_left(trace.records, since, key=itemgetter(0))
            trace.records[:before] = [r for r in trace.records[:before] if type(r) is tuple]
            known = {name: like.columns[name] for name in ("pace", "events")}
            known["duration"] = frames.tidy(scenario.duration)
            seen = Future(trace, (), dict(self._kinds), known | {"until": until})
        self._begun = ((faults, seed), parts)
        return seen

    def of(self, faults: Faults, seed: int) -> Future:
        """Return the run with these faults. Raises DsvizError when one does not fit."""
        future = self._known.pop((faults, seed), None)
        if future is None:
            run = self._what_if(faults, seed)
            begun, self._begun = self._begun, None
            with garbage_later():
                if begun and begun[0] == (faults, seed):
                    run.trace = next(begun[1])
                future = Future(run.trace, self._checks, self._kinds, _what_if=run)
        self._known[faults, seed] = future
        while len(self._known) > self.KEPT:
            del self._known[next(iter(self._known))]
        return future

    def _follow(self, script: Faults) -> Runs:
        """Compare the runs with this script from now on."""
        if script != self._script:
            self._script, self._known = script, {}
        return self

    def _what_if(self, faults: Faults, seed: int) -> WhatIf:
        def original() -> WhatIf | None:
            return self.of(self._script, seed)._what_if

        return WhatIf(self._scenario, seed, self._script, faults, self._checks, original)


def pending(lamps: Sequence[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the lamps of a run that is still being judged, after those of the run before it.

    `tall` keeps the room of a verdict with a sentence, so that nothing jumps when it comes.
    """
    asked = "This check is still running."
    return [
        {
            "check": lamp["check"], "status": "pending", "sentence": asked, "at": None,
            "steps": [], "ops": [], "tall": lamp.get("tall", lamp["status"] != "ok"),
            **({"label": lamp["label"]} if "label" in lamp else {}),
        }
        for lamp in lamps
    ]  # fmt: skip


class State(NamedTuple):
    """What can be undone: the futures, which is on show and beside which, and the seed."""

    futures: list[Faults]
    shown: int
    beside: int
    seed: int


def called(number: int) -> str:
    """Return what a future is called, with its number: a letter might be the name of a client."""
    return f"what-if {number}" if number else "original"


def changed(script: Faults, faults: Faults, _cast: _names.Cast | None = None) -> str:
    """Return what a future has that the script has not, as a few words.

    The fault that matters is named: a node that starts again was stopped by another one.
    """
    new = [_names.in_fault(_cast or {}, fault) for fault in faults if fault not in script]
    gone = [_names.in_fault(_cast or {}, fault) for fault in script if fault not in faults]
    if not new and not gone:
        return "no changes yet"
    if not new:
        last, told = f"without {frames.chip(_telling(gone))}", 1
    else:
        last, told = f"{frames.chip(_telling(new))} at {_telling(new).at:,g}", 1
        if len(new) == len(gone) == 1:
            was, same = gone[0], frames.chip(gone[0]) == frames.chip(new[0])
            last, told = f"{last} instead of {f'{was.at:,g}' if same else frames.chip(was)}", 2
    more = len(new) + len(gone) - told
    return last + (f" + {more} more" if more else "")


def _telling(faults: Sequence[Fault]) -> Fault:
    """Return the last fault that is no restart, or the last one where all are."""
    return next((fault for fault in reversed(faults) if fault.label != "restart"), faults[-1])
