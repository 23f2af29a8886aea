"""Generated questions about logical clocks. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import count
from math import inf
from random import Random
from typing import Any, NamedTuple

from dsviz._prose import joined
from dsviz.concepts.eventual_consistency.system import combine, covers
from dsviz.concepts.time_and_order import checks, demos, system
from dsviz.concepts.time_and_order.cluster import Callee, Caller
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Listing, Steps, Table, those
from dsviz.sim.faults import ClockSkew
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario

SERVERS = ("s1", "s2", "s3")
MINUTE = 60_000
_NAMES = {id: f"server {id[1:]}" for id in SERVERS}
_named = Cast(__file__, "practice")


class _Step(NamedTuple):
    """A local event or, with a receiver, a message and the events at both of its ends."""

    server: str
    event: str
    receiver: str = ""
    receipt: str = ""


def _draw_steps(random: Random, messages: int, local: int) -> list[_Step]:
    names = (f"e{n}" for n in count(1))
    steps = []
    for sends in random.sample([True] * messages + [False] * local, messages + local):
        server, receiver = random.sample(SERVERS, 2)
        step = _Step(server, next(names))
        steps.append(step._replace(receiver=receiver, receipt=next(names)) if sends else step)
    return steps


class _Scripted(Node):
    """Does its part of the steps, and stamps each event with its clock."""

    role = "server"
    shows = ("timestamp",)
    steps: Sequence[_Step] = ()
    clock_type: Any = system.LamportClock
    start: Any = 0

    def on_start(self) -> None:
        self.clock = self.clock_type(self)
        self.timestamp = self.clock.time = self.start
        for n, step in enumerate(self.steps):
            if step.server == self.name:
                self.set_timer("step", 20 * (n + 1), n=n)

    def on_timer_step(self, n: int) -> None:
        step, self.timestamp = self.steps[n], self.clock.tick()
        self.log(step.event)
        if step.receiver:
            self.send(step.receiver, "message", timestamp=self.timestamp, step=n + 1)

    def on_message(self, msg: Any) -> None:
        self.timestamp = self.clock.receive(msg.timestamp)
        self.log(self.steps[msg.step - 1].receipt)


def _stamps(scenario: Scenario) -> dict[str, Any]:
    """Run a script, and return each event's timestamp."""
    trace = scenario.run(0)
    return {
        event.data: stamp
        for name in SERVERS
        for event, (_, stamp) in zip(
            trace.select("log", name), trace.shown(name, "timestamp")[1:], strict=True
        )
    }


class LamportTimestamp(Kind):
    """Which Lamport timestamp does the last event get?"""

    def draw(self, random: Random) -> None:
        self.start = dict(zip(SERVERS, random.sample(range(1, 25), 3), strict=True))
        self.steps = _draw_steps(random, messages=4, local=2)
        self.last = self.steps[-1].receiver or self.steps[-1].server

    def is_fair(self) -> bool:
        # Both sides of the maximum have to matter.
        return self.answer() not in (self.mistake_ignored(), self.mistake_overwritten())

    def _counters(
        self,
        receive: Callable[[int, int], int] = lambda own, sent: max(own, sent) + 1,
        sending: int = 1,
    ) -> list[dict[str, int]]:
        rows = [self.start]
        for step in self.steps:
            row = dict(rows[-1])
            row[step.server] += sending if step.receiver else 1
            if step.receiver:
                row[step.receiver] = receive(row[step.receiver], row[step.server])
            rows.append(row)
        return rows

    def answer(self) -> Answer:
        return self._counters()[-1][self.last]

    def mistake_ignored(self) -> Answer:
        return self._counters(lambda own, sent: own + 1)[-1][self.last]

    def mistake_overwritten(self) -> Answer:
        return self._counters(lambda own, sent: sent + 1)[-1][self.last]

    def mistake_receiving(self) -> Answer:
        return self._counters(max)[-1][self.last]

    def mistake_sending(self) -> Answer:
        return self._counters(sending=0)[-1][self.last]

    def values(self) -> dict[str, object]:
        counters, rows = self._counters(), [[self.say("start"), *self.start.values(), ""]]
        for n, step in enumerate(self.steps, 1):
            how = ""
            if step.receiver:
                own, sent = counters[n - 1][step.receiver], counters[n][step.server]
                how = self.say("how", receiver=_NAMES[step.receiver], own=own, sent=sent)
            rows.append([n, *counters[n].values(), how])
        told = [
            self.say(
                "send" if step.receiver else "local",
                server=_NAMES[step.server].capitalize(),
                receiver=_NAMES.get(step.receiver),
            )
            for step in self.steps
        ]
        servers = [name.capitalize() for name in _NAMES.values()]
        return {
            **self.start,
            "steps": Steps(told),
            "last": _NAMES[self.last],
            "counters": Table([self.say("step"), *servers, self.say("receiver")], rows),
            "timestamp": self.answer(),
        }

    def scenario(self) -> Scenario:
        nodes = {name: _Scripted(steps=self.steps, start=n) for name, n in self.start.items()}
        return _named(Scenario("Lamport clocks", nodes, 140, Network(10)))

    def observed(self) -> Answer:
        return int(_stamps(self.scenario())[self.steps[-1].receipt or self.steps[-1].event])


class _VectorClock(system.LamportClock):
    """The notebook's vector clock. Its `combine` knows the servers as a, b and c."""

    time: Any

    def tick(self) -> tuple[int, ...]:
        own = SERVERS.index(self.node.name)
        self.time = tuple(n + (place == own) for place, n in enumerate(self.time))
        return tuple(self.time)

    def receive(self, timestamp: Sequence[int]) -> tuple[int, ...]:
        self.time = combine(_vector(self.time), _vector(timestamp)).values()  # type: ignore[no-untyped-call]
        return self.tick()


def _vector(counts: Sequence[int]) -> dict[str, int]:
    return dict(zip("abc", counts, strict=True))


class Concurrent(Kind):
    """Which events of a space-time diagram are concurrent with a given one?"""

    def draw(self, random: Random) -> None:
        self.steps = _draw_steps(random, messages=3, local=3)
        self.server: dict[str, str] = {}
        self.causes: dict[str, list[str]] = {}  # only the immediate ones
        self.past: dict[str, dict[str, float]] = {}  # all causes, by the fewest messages between
        self.lamport: dict[str, int] = {}
        for step in self.steps:
            self._add(step.event, step.server)
            if step.receiver:
                self._add(step.receipt, step.receiver, step.event)
        self.event = random.choice(list(self.server)[2:-2])
        self.options = [one for one in self.server if one != self.event]

    def _add(self, event: str, server: str, *sent: str) -> None:
        earlier = [one for one in self.server if self.server[one] == server]
        self.server[event], self.causes[event] = server, [*earlier[-1:], *sent]
        self.lamport[event] = 1 + max((self.lamport[x] for x in self.causes[event]), default=0)
        past = self.past[event] = {event: 0}
        for cause in self.causes[event]:
            for one, messages in self.past[cause].items():
                past[one] = min(past.get(one, inf), messages + (cause in sent))

    def is_fair(self) -> bool:
        # A chain through two messages has to matter.
        return self.mistake_direct() != self.answer()

    def _unordered(self, messages: int = 3) -> frozenset[str]:
        """Return the events that no chain of at most so many messages orders with ours."""
        own, past = self.event, self.past
        return those(self.options, lambda x: past[own].get(x, past[x].get(own, inf)) > messages)

    def answer(self) -> Answer:
        return self._unordered()

    def mistake_direct(self) -> Answer:
        return self._unordered(messages=1)

    def mistake_one_way(self) -> Answer:
        elsewhere = those(self.options, lambda x: self.server[x] != self.server[self.event])
        return those(elsewhere, lambda x: x not in self.past[self.event])

    def mistake_earlier(self) -> Answer:
        return self._unordered() & frozenset(self.options[list(self.server).index(self.event) :])

    def mistake_lamport(self) -> Answer:
        return those(self.options, lambda x: self.lamport[x] == self.lamport[self.event])

    def _diagram(self) -> Listing:
        lines = ["".join(name.ljust(10) for name in _NAMES.values())]
        for step in self.steps:
            cells = dict.fromkeys(SERVERS, "|") | {step.server: step.event}
            cells[step.receiver] = step.receipt
            line = "".join(cells[name].ljust(10) for name in SERVERS)
            if step.receiver:
                left, right = sorted(10 * SERVERS.index(s) for s in (step.server, step.receiver))
                shaft = "-" * (right - left - 5)
                arrow = f"{shaft}>" if step.server < step.receiver else f"<{shaft}"
                line = f"{line[: left + 2]} {arrow} {line[right:]}"
            lines += ["|".ljust(10) * 3, line]
        return Listing("\n".join(line.rstrip() for line in lines))

    def _chain(self, first: str, then: str) -> str:
        if first == then:
            return first
        cause = next(one for one in self.causes[then] if first in self.past[one])
        return f"{self._chain(first, cause)} → {then}"

    def values(self) -> dict[str, object]:
        rows, own = [], self.event
        for x in self.options:
            if x in self.past[own]:
                rows.append([x, self.say("before"), self._chain(x, own)])
            elif own in self.past[x]:
                rows.append([x, self.say("after"), self._chain(own, x)])
        return {
            "diagram": self._diagram(),
            "event": own,
            "chains": Table(self.say("chains").split("|"), rows),
            "rest": joined(sorted(self._unordered())),
        }

    def scenario(self) -> Scenario:
        server = _Scripted(steps=self.steps, clock_type=_VectorClock, start=(0, 0, 0))
        return _named(Scenario("Vector clocks", dict.fromkeys(SERVERS, server), 140, Network(10)))

    def observed(self) -> Answer:
        found = {event: _vector(stamp) for event, stamp in _stamps(self.scenario()).items()}
        own = found[self.event]
        return those(self.options, lambda x: not (covers(own, found[x]) or covers(found[x], own)))  # type: ignore[no-untyped-call]


def protocol(
    system: Any,
    alice: Sequence[int],
    bob: str = "",
    gossip: Sequence[tuple[int, str, str]] = (),
    jumps: Sequence[tuple[int, int]] = (),
) -> Scenario:
    """Return a chat in which Alice posts at the given times, and s1's clock jumps by minutes."""
    called, texts = bob == "called", zip(demos.THREE_POSTS, alice, strict=False)
    posts = tuple(Op("write", f"m{at}", text, "s1", at) for text, at in texts)
    nodes: dict[str, Node] = {"Alice": (Caller if called else Client)(operations=posts)}
    reply, read = Op("write", "reply", demos.REPLY, "s2"), Op("read", "feed", to="s2", at=250)
    if bob:
        nodes["Bob"] = Callee(operations=(reply,)) if called else Client(operations=(read, reply))
    for name in SERVERS:  # a server gossips only when the story says so
        plan = tuple((at, to) for at, sender, to in gossip if sender == name)
        nodes[name] = system.HybridServer(first=MINUTE, plan=plan)
    skews = tuple(ClockSkew("s1", minutes * MINUTE, at=at) for at, minutes in jumps)
    promised = (checks.causal_order,) if jumps else (checks.causal_order, checks.real_time_order)
    made = Scenario("A chat with hybrid clocks", nodes, 320, Network(demos.WIRE), skews, promised)
    return _named(made)
