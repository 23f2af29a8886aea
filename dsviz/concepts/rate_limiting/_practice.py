"""Generated questions about rate limiting and overload. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from itertools import accumulate
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check.verdict import Verdict
from dsviz.concepts.rate_limiting import demos, system
from dsviz.concepts.rate_limiting.checks import BURST, RATE
from dsviz.concepts.rate_limiting.cluster import WIRE_MS, WORK_MS, Caller
from dsviz.content._kinds import Answer, Kind, Table
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace


def _successes(scenario: Scenario, options: Sequence[str]) -> Answer:
    """Return the options whose requests succeed. There is one request for each, in order."""
    history = scenario.run(0).history()
    return frozenset(one for one, op in zip(options, history, strict=True) if op.status == "ok")


class Admitted(Kind):
    """Which requests does a token bucket admit?"""

    def draw(self, random: Random) -> None:
        self.options = [self.say("request", n=n) for n in range(1, 9)]
        # Halves and quarters of a token are easy on paper, and exact as floats.
        self.burst, self.period = random.choice((2, 2, 3)), random.choice((2, 4))
        gaps = random.choices((0, 1, 1, self.period - 1), k=7)
        gaps[random.randint(0, 3)] = self.period * self.burst + random.randint(1, 5)
        self.times = list(accumulate(gaps, initial=random.randint(0, 3)))

    def is_fair(self) -> bool:
        # Otherwise it is enough to see where the bucket runs dry.
        enough = [tokens >= 1 for tokens in self._found()]
        return enough != sorted(enough, reverse=True)

    def _found(self, capped: bool = True, whole: bool = False, debt: bool = False) -> list[float]:
        """Return how many tokens each request finds."""
        found, tokens, last = [], float(self.burst), self.times[0]
        for at in self.times:
            tokens += (at - last) // self.period if whole else (at - last) / self.period
            tokens, last = min(tokens, self.burst) if capped else tokens, at
            found.append(tokens)
            tokens -= debt or tokens >= 1
        return found

    def _passing(self, found: Sequence[float]) -> Answer:
        return frozenset(one for one, n in zip(self.options, found, strict=True) if n >= 1)

    def answer(self) -> Answer:
        return self._passing(self._found())

    def mistake_uncapped(self) -> Answer:
        return self._passing(self._found(capped=False))

    def mistake_fractions(self) -> Answer:
        return self._passing(self._found(whole=True))

    def mistake_charged(self) -> Answer:
        return self._passing(self._found(debt=True))

    def mistake_window(self) -> Answer:
        windows = [at // (self.burst * self.period) for at in self.times]
        return self._passing([self.burst - windows[:n].count(w) for n, w in enumerate(windows)])

    def values(self) -> dict[str, object]:
        rows = [
            [n, at, f"{has:g}", self.say("yes" if has >= 1 else "no"), f"{has - (has >= 1):g}"]
            for n, (at, has) in enumerate(zip(self.times, self._found(), strict=True), 1)
        ]
        head = self.say("steps").split("|")
        return {
            "burst": self.burst,
            "period": self.period,
            "rate": 1 / self.period,
            "window": self.burst * self.period,
            "arrivals": Table(head[:2], [row[:2] for row in rows]),
            "steps": Table(head, rows),
        }

    def scenario(self) -> Scenario:
        limit = {"rate": 1 / self.period, "burst": self.burst}
        gateway = system.Gateway(algorithm=type("TokenBucket", (system.TokenBucket,), limit))
        ann = Caller(operations=tuple(Op("get", "ann", to="g1", at=1000 * s) for s in self.times))
        nodes = {"ann": ann, "g1": gateway, "backend": system.Backend()}
        until = 1000 * self.times[-1] + 200
        return demos._ONE(Scenario("A token bucket", nodes, until, Network(WIRE_MS)))

    def observed(self) -> Answer:
        return _successes(self.scenario(), self.options)


class _Impatient(Caller):
    """Gives each request its own deadline, which is the operation's value."""

    def request_fields(self, op: Op) -> dict[str, Any]:
        self.timeout = op.value - self.now
        return super().request_fields(op)


class Goodput(Kind):
    """Which queued requests succeed, if the backend drops only those that have expired?"""

    # The lesson's own times, so that the player marks the right requests as late.
    start, work, back = 100, int(WORK_MS), int(2 * WIRE_MS)

    def draw(self, random: Random) -> None:
        self.options = [self.say("request", n=n) for n in range(1, 8)]
        # A deadline never ties with the start of a request or the arrival of a response.
        untied = [ms for ms in range(110, 290, 10) if ms % self.work not in (0, self.back)]
        self.deadlines = [random.choice(untied[n // 2 : n + 5]) for n in range(7)]

    def is_fair(self) -> bool:
        return len(self._useful()) >= 2 and None in self._starts()

    def _starts(self, margin: int = 0, drop_ms: int = 0) -> list[int | None]:
        """Return when the work on each request starts, or None if it is dropped."""
        starts: list[int | None] = []
        now = self.start
        for deadline in self.deadlines:
            is_started = deadline > now + margin
            starts.append(now if is_started else None)
            now += self.work if is_started else drop_ms
        return starts

    def _useful(self, needs: int = work + back, **policy: int) -> frozenset[str]:
        rows = zip(self.options, self._starts(**policy), self.deadlines, strict=True)
        return frozenset(one for one, at, deadline in rows if at and at + needs < deadline)

    def answer(self) -> Answer:
        return self._useful()

    def mistake_throughput(self) -> Answer:
        return self._useful(needs=0)

    def mistake_travel(self) -> Answer:
        return self._useful(needs=self.work)

    def mistake_foresight(self) -> Answer:
        return self._useful(margin=self.work + self.back)

    def mistake_slot(self) -> Answer:
        return self._useful(drop_ms=self.work)

    def values(self) -> dict[str, object]:
        rows, now = [], self.start
        for n, (at, deadline) in enumerate(zip(self._starts(), self.deadlines, strict=True), 1):
            arrives = now + self.work + self.back
            outcome = "dropped" if at is None else "ok" if arrives < deadline else "late"
            rows.append([n, deadline, now, arrives if at else "", self.say(outcome)])
            now += self.work if at else 0
        head = self.say("steps").split("|")
        return {
            "start": self.start,
            "work": self.work,
            "back": self.back,
            "needs": self.work + self.back,
            "queue": Table(head[:2], [row[:2] for row in rows]),
            "steps": Table(head, rows),
            "served": joined(row[0] for row in rows if row[3]),
        }

    def scenario(self) -> Scenario:
        sent = self.start - self.back
        ops = (Op("get", f"r{n}", ms, to="g1", at=sent) for n, ms in enumerate(self.deadlines, 1))
        nodes: dict[str, Node] = {"users": _Impatient(operations=tuple(ops))}
        nodes |= {"g1": system.Gateway(), "backend": system.DeadlineBackend()}
        return demos._ONE(Scenario("A queue with deadlines", nodes, 300, Network(WIRE_MS)))

    def observed(self) -> Answer:
        return _successes(self.scenario(), self.options)


def _within_limit(trace: Trace, per_gateway: bool) -> Verdict:
    """Check every interval at the backend, for each gateway or for all of them together."""
    name = "Ann stays within her limit"
    arrivals = trace.select("deliver", kind="work")
    # By request, because the network may duplicate one.
    work = {one.data.number: one for one in arrivals if one.data.key == "ann"}
    sent = {one.data.id: one.sent_at or 0.0 for one in trace.select("deliver", kind="get")}
    for group in [(one,) for one in demos.GATEWAYS] if per_gateway else [demos.GATEWAYS]:
        # A token is taken between these two times, which a delay moves apart.
        spans = [(sent.get(n, 0.0), one.time) for n, one in work.items() if one.peer in group]
        for first, _ in spans:
            ends = sorted(end for begin, end in spans if begin >= first)
            for count, last in enumerate(ends, 1):
                if count > BURST + RATE * (last - first) / 1000:
                    text = f"Ann exceeded her limit with {count} admitted requests."
                    return Verdict(name, "violated", text, last)
    return Verdict(name, "ok", f"The gateways admitted {len(work)} of Ann's requests.")


def _no_wasted_work(trace: Trace) -> Verdict:
    name = "No work is wasted"
    deadlines = {one.data.number: one.data.deadline for one in trace.select("deliver", kind="work")}
    for one in trace.select("deliver", kind="ok"):
        if one.peer == "backend" and one.time + WIRE_MS > deadlines[one.data.number]:
            text = "The backend served a request too late for its client."
            return Verdict(name, "violated", text, one.time)
    return Verdict(name, "ok", "Every request that the backend served was answered in time.")


def protocol(
    system: Any, batches: Sequence[Mapping[str, Any]], outage: bool = False, crowd: bool = False
) -> Scenario:
    """Return three gateways, a store and a backend. In a `crowd`, each request has its own key."""
    sends = [
        (one["at"] + n * one.get("gap", 0), demos.GATEWAYS[n % one["gateways"]])
        for one in batches
        for n in range(one["count"])
    ]
    ops = (Op("get", f"u{n}" if crowd else "ann", to=to, at=at) for n, (at, to) in enumerate(sends))
    nodes: dict[str, Node] = {"users" if crowd else "ann": Caller(operations=tuple(ops))}
    nodes |= dict.fromkeys(demos.GATEWAYS, system.LocalFallback())
    nodes |= {"store": system.Store(), "backend": system.MarginBackend()}
    checks = (partial(_within_limit, per_gateway=outage), _no_wasted_work)
    until = sends[-1][0] + 600
    return demos._THREE(Scenario("Three gateways", nodes, until, Network(WIRE_MS), checks=checks))
