"""Turns what nodes observed into time series, as a monitoring system would collect them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from itertools import count
from math import ceil
from typing import Any

from dsviz.oncall._logs import is_number, value_text
from dsviz.oncall._observations import Observation, silences
from dsviz.trace import Trace

#: A value for each interval, or None where there is no data.
Series = list[float | None]

MOST_INTERVALS = 60
_OUTCOMES = {"ok": "succeeded", "fail": "failed", "info": "timed out"}
_FIRST = ("requests/s", "succeeded/s", "failed/s", "timed out/s", "errors (%)", "latency (ms)")


def step_for(span: float) -> float:
    """Return the shortest round interval that does not divide a span too finely."""
    steps = (digit * 10.0**power for power in count() for digit in (1, 2, 5))
    return next(step for step in steps if span / step <= MOST_INTERVALS)


class Metrics:
    """The `series` of each node by name, and its `status` at the end of each interval."""

    def __init__(
        self, trace: Trace, observed: Sequence[Observation], since: float, until: float, step: float
    ) -> None:
        self._since, self._step = since, step
        self._count = max(1, ceil((until - since) / step - 1e-9))
        self._ends = [min(until, since + step * (i + 1)) for i in range(self._count)]
        self.series: dict[str, dict[str, Series]] = {}
        self.status: dict[str, list[str | None]] = {}
        by_node = defaultdict(list)
        for one in observed:
            by_node[one.node].append(one)
        for node, role in trace.nodes.items():
            quiet = silences(trace, node)
            up = [not any(begin <= end < over for begin, over in quiet) for end in self._ends]
            states = self._states(by_node[node])
            # Keep the counts from just before a crash, or peers would receive more than was sent.
            active = {self._index(one.time) for one in by_node[node] if one.time >= since}
            counted = [answers or index in active for index, answers in enumerate(up)]
            found = {name: _where(up, one) for name, one in self._gauges(states).items()}
            found |= {
                name: _where(counted, one) for name, one in self._from_events(by_node[node]).items()
            }
            names = sorted(found, key=lambda name: _FIRST.index(name) if name in _FIRST else 99)
            self.series[node] = {name: found[name] for name in names}
            self.status[node] = _where(up, [_status({} if role == "client" else s) for s in states])

    def _index(self, time: float) -> int:
        return min(int((time - self._since) / self._step), self._count - 1)

    def _states(self, observed: Sequence[Observation]) -> list[dict[str, Any]]:
        changes = [one for one in reversed(observed) if one.what == "state"]
        states: list[dict[str, Any]] = []
        state: dict[str, Any] = {}
        for end in self._ends:
            while changes and changes[-1].time <= end:
                state = state | changes.pop().fields
            states.append(state)
        return states

    def _gauges(self, states: Sequence[dict[str, Any]]) -> dict[str, Series]:
        names = dict.fromkeys(name for one in states for name in one if is_number(one[name]))
        return {
            name.replace("_", " "): [s[name] if is_number(s.get(name)) else None for s in states]
            for name in names
        }

    def _from_events(self, observed: Sequence[Observation]) -> dict[str, Series]:
        rates: dict[str, list[float]] = defaultdict(lambda: [0.0] * self._count)
        samples: dict[str, dict[int, list[float]]] = defaultdict(lambda: defaultdict(list))
        # The last rate covers a whole step too, or a steady load could end in a peak or a dip.
        last = min(self._step, self._ends[-1] - self._since)
        operations = {one.name for one in observed if one.what == "invoke"}
        for one in observed:
            if not self._since <= one.time < self._ends[-1]:  # no interval includes its end
                continue
            index = self._index(one.time)
            counted, sampled = _measured(one, len(operations) > 1)
            for name in counted:
                if index < self._count - 1:
                    rates[name][index] += 1000 / self._step
                if one.time >= self._ends[-1] - last:
                    rates[name][-1] += 1000 / last
            for name, value in sampled.items():
                samples[name][index].append(value)
        found: dict[str, Series] = {}
        for name, values in samples.items():  # a duration is the longest, and a share the mean
            summary = (lambda many: sum(many) / len(many)) if name.endswith("(%)") else max
            found[name] = [summary(values[i]) if i in values else None for i in range(self._count)]
        return found | {name: list(rates[name]) for name in sorted(rates)}


def _measured(one: Observation, by_operation: bool) -> tuple[list[str], dict[str, float]]:
    """Return the rates that an observation adds to, and the samples that it gives."""
    if one.what == "sent":
        return ["messages sent/s", f"sent to {one.peer}/s", f"{one.name} sent/s"], {}
    if one.what == "received":
        counted = ["messages received/s", f"received from {one.peer}/s", f"{one.name} received/s"]
        return counted, {} if one.ms is None else {f"response time of {one.peer} (ms)": one.ms}
    if one.what == "synced":
        return ["disk syncs/s"], {"disk sync time (ms)": one.ms or 0.0}
    prefixes = ("", f"{one.name} ") if by_operation else ("",)
    if one.what == "invoke":
        return [f"{prefix}requests/s" for prefix in prefixes], {}
    if one.what in _OUTCOMES:
        sampled = {"errors (%)": 100.0 * (one.what != "ok"), "latency (ms)": one.ms or 0.0}
        counted = [f"{prefix}{_OUTCOMES[one.what]}/s" for prefix in prefixes]
        return counted, {prefix + name: sampled[name] for prefix in prefixes for name in sampled}
    return [], {}


def _where(up: Sequence[bool], values: Sequence[Any]) -> list[Any]:
    rounded = (round(value, 2) if isinstance(value, float) else value for value in values)
    return [value if answers else None for answers, value in zip(up, rounded, strict=True)]


def _status(state: dict[str, Any]) -> str:
    return next((value_text(value) for value in state.values() if isinstance(value, str)), "")
