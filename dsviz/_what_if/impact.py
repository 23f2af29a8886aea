"""What the users of a system experienced in a what-if, compared with the original run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from enum import IntEnum, StrEnum, auto
from statistics import fmean
from typing import Any

from dsviz._prose import counted
from dsviz._what_if.leaders import elections
from dsviz._what_if.run import WhatIf
from dsviz._what_if.words import Words, is_read, ms, sentence
from dsviz.check.causes import _invocation, _request
from dsviz.sim.faults import Restart
from dsviz.trace import Operation, Trace

_CROWD = 30  # with more requests than this, some take longer after any change
_NOTICEABLE = 1.2  # times the original latency


class Rank(IntEnum):
    """How bad a change is, the worst first."""

    DAMAGE = auto()  # lost or wrong data
    OTHER_DAMAGE = auto()  # under a check that the script violates too
    SAME_DAMAGE = auto()
    EXCUSED_DAMAGE = auto()
    NO_PROGRESS = auto()
    FAILED = auto()  # a request, or a unit of work
    UNDECIDED = auto()
    DIFFERENT = auto()  # another result, or a repeat, to which no check objects
    DELAYED = auto()
    AVOIDED = auto()  # the script's violation
    BETTER = auto()  # or at least no worse
    SAME = auto()
    NOISE = auto()  # what any change does to a busy system


class Mark(StrEnum):
    """What the checks make of a change, as the player labels it."""

    FAILS = "Check fails"
    STILL_FAILS = "Check still fails"
    MODEL = "Our model's limit"
    TOO_EARLY = "No verdict yet"
    PASSES = "No check fails"


@dataclass(frozen=True)
class Change:
    """One sentence on a difference, when it shows, and the request, records or check that do."""

    text: str
    at: float
    rank: Rank
    op: Operation | None = None
    names: tuple[str, ...] = ()
    check: int | None = None
    mark: Mark | None = None

    @property
    def is_stall(self) -> bool:
        """Whether something has still not succeeded when the run ends."""
        return self.rank in (Rank.NO_PROGRESS, Rank.FAILED, Rank.UNDECIDED)


def request_changes(run: WhatIf) -> list[Change]:
    """Return how the clients' requests fared differently."""
    requests = _Requests(run)
    return [*requests.unsuccessful(), *requests.results(), *requests.delays(), *requests.gains()]


def leader_changes(run: WhatIf) -> list[Change]:
    """Return how the elections went differently, for a system that does nothing else."""
    end = run.scripted.duration
    now, before = (
        [one for one in elections(t) if one[0] >= run.since]
        for t in (run.trace, run.original.trace)
    )
    if [one for one in now if one[0] <= end] == before and len(now) == len(before):
        return []
    if not now:
        text = f"no node has become the leader since {ms(run.since)}"
        return [Change(sentence(text), run.trace.duration, Rank.FAILED)]
    at, node = now[-1]
    return [
        Change(
            sentence(f"{run.words.node(node)} became the leader at {ms(at)}"), at, Rank.DIFFERENT
        )
    ]


def _by_request(trace: Trace) -> dict[tuple[str, int], Operation]:
    """Return the operations under keys that are the same in every run of a scenario."""
    seen: Counter[str] = Counter()
    found = {}
    for op in trace.history():
        request = f"{op.process} {op.f} {op.key} {op.value!r}"
        seen[request] += 1
        found[request, seen[request]] = op
    return found


def _latency(op: Operation) -> float:
    return (op.return_ms or 0.0) - (op.call_ms or 0.0)


class _Requests:
    """Pairs each request of a what-if with the same request in the original run."""

    def __init__(self, run: WhatIf) -> None:
        self.run, self.words, self.end = run, run.words, run.trace.duration
        now, before = _by_request(run.trace), _by_request(run.baseline)
        self.now, self.before = list(now.values()), list(before.values())
        self.pairs = [(op, before.get(key)) for key, op in now.items()]
        self.unsent = [op for key, op in before.items() if key not in now and op.status == "ok"]
        self.ok = [(op, was) for op, was in self.pairs if was and op.status == was.status == "ok"]
        self.slowest = max((_latency(op) for op in self.before if op.status == "ok"), default=0.0)

    def _request(self, op: Operation) -> str:
        """Name a request, with its number if its client makes others like it."""
        asked = (op.process, op.f, op.key, op.value)
        ops = self.now if op in self.now else self.before
        alike = [one for one in ops if (one.process, one.f, one.key, one.value) == asked]
        number = f" (number {alike.index(op) + 1} of {len(alike)})" if len(alike) > 1 else ""
        return self.words.request(op) + number

    def unsuccessful(self) -> Iterator[Change]:
        """Yield the requests that got no answer, were refused, or were never sent."""
        if stopped := self._standstill():
            yield Change(stopped, self.end, Rank.FAILED)
        for status, fate in (("info", "got no answer"), ("fail", "failed")):
            new = [
                op
                for op, was in self.pairs
                if op.status == status and (was is None or was.status != status)
                if not self._is_cut_short(op, was)
            ]
            known = {op.id for op in new}
            count = sum(op.id in known or self._has_ended(op, status) for op in self.now)
            earlier = sum(self._has_ended(op, status) for op in self.before)
            if not new or (len(self.now) > _CROWD and count <= earlier * 1.02):
                continue
            first = new[0]
            others = [op for op in self.now if op.status == status]
            told = others if len(self.now) > _CROWD else new
            if status == "info" and any(op.result is not None for op in told):
                fate = "had an unknown outcome"
            elif status == "info" and first.return_ms is not None:
                fate = "got no answer in time"
            reason = f" ({self.words.value(first.result)})" if first.result is not None else ""
            text = f"{self._request(first)} {fate}{reason}"
            if len(self.now) > _CROWD:
                instead = f", instead of {earlier:,}" if earlier else ""
                text = f"{count:,} of {len(self.now):,} requests {fate}{instead}"
            elif self._has_lost_answer(first):
                text = f"{self._request(first)} was carried out, but got no answer"
                if new[1:]:
                    text += f", and neither did {counted(len(new) - 1, 'other request')}"
            elif new[1:]:
                text += f", as did {counted(len(new) - 1, 'other request')}"
            at = self.end if len(self.now) > _CROWD or new[1:] else first.return_ms or self.end
            yield Change(sentence(text), at, Rank.FAILED, first)
        # Any other client has decided against a request, or needed fewer retries.
        unable = {op.process for op in self.now if op.status == "info"}
        unable |= {event.node for event in self.run.trace.select("crash") if event.node}
        unsent = [op for op in self.unsent if op.process in unable]
        if unsent and len(self.now) < len(self.before):
            first, missing = unsent[0], len(self.before) - len(self.now)
            text = f"{self._request(first)} was never sent"
            # Among identical requests, nothing tells which one is missing.
            if missing > 1 or self._request(first) != self.words.request(first):
                verb = "were" if missing > 1 else "was"
                text = f"{missing:,} of {len(self.before):,} requests {verb} never sent"
            yield Change(sentence(text), self.end, Rank.FAILED)

    def _has_ended(self, op: Operation, status: str) -> bool:
        """Return whether a request ended so, as opposed to being in progress as the run ends."""
        is_overdue = self.end - (op.call_ms or 0.0) > self.slowest
        return op.status == status and (op.return_ms is not None or is_overdue)

    def _has_lost_answer(self, op: Operation) -> bool:
        trace = self.run.trace
        request = _request(trace, _invocation(trace, op.id))
        lost = {event.data.re for event in trace.select("drop", op.process, "ok")}
        return op.status == "info" and not is_read(op) and bool(request and request.data.id in lost)

    def _is_cut_short(self, op: Operation, was: Operation | None) -> bool:
        usual = _latency(was) if was and was.return_ms else 0.0
        is_recent = self.end - (op.call_ms or 0.0) < 2 * usual
        return len(self.now) > _CROWD and op.return_ms is None and is_recent

    def _standstill(self) -> str:
        """Return a sentence if the requests have stopped succeeding altogether."""
        last = max((op.return_ms or 0.0 for op in self.now if op.status == "ok"), default=0.0)
        missed = [op for op in self.before if op.status == "ok" and (op.call_ms or 0.0) > last]
        if len(missed) < max(4, len(self.before) // 20):
            return ""
        since = f" since {ms(last)}" if last else ""
        faults = [fault for fault in self.run.added if not isinstance(fault, Restart)]
        if len(faults) == 1 and last <= faults[0].at:  # of several, any may be to blame
            since = f" since {self.words.fault_noun(faults[0])}"
        return f"No request has succeeded{since}."

    def results(self) -> Iterator[Change]:
        """Yield the requests that succeeded with another result."""
        nouns = self.run.notes.results
        other = [(op, was) for op, was in self.ok if op.result != was.result]
        other = [(op, was) for op, was in other if is_read(op) or op.f in nouns]
        reads = [pair for pair in other if is_read(pair[0]) or pair[0].value is None]
        rank = Rank.NOISE if len(self.now) > _CROWD else Rank.DIFFERENT if reads else Rank.BETTER
        blamed = {id for verdict in self.run.verdicts for id in verdict.operations}
        for op, was in sorted(reads or other, key=lambda pair: pair[0].id in blamed)[-1:]:
            got = _difference(op.result, was.result, self.words, nouns.get(op.f, ""))
            text = sentence(f"{self._request(op)} returned {got}")
            new, old = (one.result if isinstance(one.result, tuple) else () for one in (op, was))
            names = [x for x in new + old if isinstance(x, str) and new.count(x) != old.count(x)]
            yield Change(text, op.return_ms or 0.0, rank, op, tuple(names[:1]))

    def delays(self) -> Iterator[Change]:
        """Yield the request that was held up most."""
        least = self.run.scripted.duration / 200
        slow = [
            (op, was) for op, was in self.ok if _latency(op) > _NOTICEABLE * _latency(was) + least
        ]
        if slow:
            op, was = max(slow, key=lambda pair: _latency(pair[0]) - _latency(pair[1]))
            took = f"{ms(_latency(op))} instead of {ms(_latency(was))}"
            more = f", and {len(slow) - 1:,} more took longer" if len(slow) > 1 else ""
            text = f"{self._request(op)} took {took}{more}"
            if len(self.now) > _CROWD:
                text = self._latencies()
            if text:
                yield Change(sentence(text), op.return_ms or 0.0, Rank.DELAYED, op)
        elif late := [((op.call_ms or 0) - (was.call_ms or 0), op) for op, was in self.ok]:
            delay, op = max(late, key=lambda pair: pair[0])
            if delay > least:
                text = f"{self._request(op)} was sent {ms(delay)} late"
                yield Change(sentence(text), op.call_ms or 0.0, Rank.DELAYED, op)

    def _latencies(self) -> str:
        now, before = (
            [_latency(op) for op in ops if op.status == "ok"] for ops in (self.now, self.before)
        )
        if max(now) > _NOTICEABLE**2 * max(before):
            return f"the slowest success took {ms(max(now))} instead of {ms(max(before))}"
        if fmean(now) > _NOTICEABLE * fmean(before):
            return f"the mean latency rose from {ms(fmean(before))} to {ms(fmean(now))}"
        return ""

    def gains(self) -> Iterator[Change]:
        """Yield the requests that succeed only now, or sooner."""
        new = [
            op for op, was in self.pairs if op.status == "ok" and not (was and was.status == "ok")
        ]
        now, before = (sum(op.status == "ok" for op in ops) for ops in (self.now, self.before))
        # Retries shift the pairs, so only the totals say that anything more has succeeded.
        if new and now > before * 1.02:
            text = f"{counted(now, 'request')} succeeded instead of {before:,}"
            yield Change(sentence(text), self.end, Rank.BETTER, new[0])
        elif self.ok:
            slowest, earlier = (max(map(_latency, ops)) for ops in zip(*self.ok, strict=True))
            if earlier > _NOTICEABLE * slowest + self.run.scripted.duration / 200:
                text = f"the slowest request took only {ms(slowest)} instead of {ms(earlier)}"
                yield Change(sentence(text), self.end, Rank.BETTER)

    def is_unchanged(self) -> bool:
        """Return whether every request has the same outcome and result."""
        same = (
            was and (op.status, op.result) == (was.status, was.result) for op, was in self.pairs
        )
        return all(same)


def unchanged(run: WhatIf) -> str:
    """Return a sentence for a run whose `request_changes` are too small to be listed."""
    requests = _Requests(run)
    if len(requests.now) != len(requests.before):
        return (
            f"The clients sent {len(requests.now):,} requests instead of {len(requests.before):,}."
        )
    if requests.is_unchanged():
        return "Every request had the same outcome as in the original run."
    return "The requests fared about as well as in the original run."


def _difference(new: Any, old: Any, words: Words, noun: str = "") -> str:
    """Quote two results, or else the part in which they differ."""
    now, before = words.value(new), words.value(old)
    if now != before and "…" not in now + before:
        return f"{noun} {now} instead of the original run's {before}".strip()
    if isinstance(new, tuple) and isinstance(old, tuple):
        if missing := [one for one in old if one not in new]:
            return f"a list without {words.value(missing[0])}"
        if len(new) != len(old):
            return f"{len(new):,} items instead of the original run's {len(old):,}"
        if Counter(map(repr, new)) == Counter(map(repr, old)):
            return "the same items in another order"
    if isinstance(new, Mapping) and isinstance(old, Mapping):
        for key, value in new.items():
            if value != old.get(key):
                part = _difference(value, old.get(key), words)
                return part if isinstance(value, Mapping) else f"{part} for “{key}”"
    return f"{now} instead of the original run's {before}" if now != before else "another result"
