"""Generated questions about leader-follower replication. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check._outages import still_down, unhealed
from dsviz.check.verdict import Verdict
from dsviz.concepts.leader_follower_replication import demos, system
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Steps, Table, those
from dsviz.sim._settling import FinalRead
from dsviz.sim.faults import Crash
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

STEP = 60  # ms, which is enough for a fetch and its confirmation


class _OnCue(system.SemiSyncReplica):
    """A follower that fetches only at given times."""

    cues: tuple[int, ...] = ()

    def on_timer_fetch(self) -> None:
        for at in self.cues:
            self.set_timer("cue", at, at=at)

    def on_timer_cue(self, at: int) -> None:
        self.fetch()  # type: ignore[no-untyped-call]


class LostWrites(Kind):
    """How many acknowledged writes does a failover lose?"""

    followers = ("f1", "f2", "f3")

    def draw(self, random: Random) -> None:
        self.waits_for = random.choice((0, 1, 1, 2, 2, 2))
        self.batches = [random.randint(2, 7) for _ in range(4)]
        # Who catches up after each batch. The leader fails before anyone has the last one.
        sizes = random.randint(2, 3), random.randint(1, 2), random.randint(1, 2)
        self.fetchers = [sorted(random.sample(self.followers, size)) for size in sizes]
        self.promoted = random.choice(self.followers)
        self.lsns = dict.fromkeys(self.followers, 0)
        for n, names in enumerate(self.fetchers, 1):
            self.lsns |= dict.fromkeys(names, sum(self.batches[:n]))

    def is_fair(self) -> bool:
        # Otherwise most answers would be 0. A few remain, so that it cannot be ruled out.
        return self.answer() != 0 or sum(self.batches) % 3 == 0

    def _acknowledged(self, waits_for: int) -> int:
        return [sum(self.batches), *sorted(self.lsns.values(), reverse=True)][waits_for]

    def _lost(self, waits_for: int) -> int:
        return max(0, self._acknowledged(waits_for) - self.lsns[self.promoted])

    def answer(self) -> Answer:
        return self._lost(self.waits_for)

    def mistake_unacknowledged(self) -> Answer:
        return self._lost(0)

    def mistake_any_follower(self) -> Answer:
        return 0 if self.waits_for else self.answer()

    def mistake_one_confirmation(self) -> Answer:
        return self._lost(1)

    def mistake_best_follower(self) -> Answer:
        return self.answer() if self.waits_for else sum(self.batches) - max(self.lsns.values())

    def values(self) -> dict[str, object]:
        events, named = [], dict(zip(self.followers, self.say("followers").split("|"), strict=True))
        for count, names in zip(self.batches, [*self.fetchers, []], strict=True):
            events.append(self.say("writes", count=count))
            if names:
                text = self.say(
                    "fetch" if names[1:] else "fetches", names=joined(map(named.get, names))
                )
                events.append(text[0].upper() + text[1:])
        row = [self.say("stored"), sum(self.batches), *self.lsns.values()]
        return {
            "mode": self.say(f"mode_{self.waits_for}"),
            "rule": self.say(f"rule_{self.waits_for}"),
            "events": Steps(events),
            "logs": Table(["", self.say("leader"), *named.values()], [row]),
            "promoted": named[self.promoted],
            "acknowledged": self._acknowledged(self.waits_for),
            "kept": self.lsns[self.promoted],
            "lost": self.answer(),
        }

    def scenario(self) -> Scenario:
        times = [STEP * n + 1 + i for n, count in enumerate(self.batches) for i in range(count)]
        writes = tuple(Op("write", "x", f"w{n}", "L", at) for n, at in enumerate(times, 1))
        leader = system.SemiSyncReplica(waits_for=self.waits_for) if self.waits_for else _Async()
        nodes: dict[str, Node] = {"client": OpenLoop(operations=writes), "L": leader}
        for name in self.followers:
            rounds = [n for n, names in enumerate(self.fetchers) if name in names]
            nodes[name] = _OnCue(cues=tuple(STEP * n + 20 for n in rounds))
        made = Scenario("The leader fails", nodes, 4 * STEP, Network(5), (Crash("L", at=220),))
        return Cast(__file__, "lost-writes")(made)

    def observed(self) -> Answer:
        trace = self.scenario().run(0)
        kept = trace.shown(self.promoted, "lsn")[-1][1]
        return sum(op.result > kept for op in demos._writes(trace))


class _Async(system.Replica):
    def on_stored(self, msg: Any) -> None:
        """Ignore the confirmations that `_OnCue` sends."""


class _Stalled(system.SemiSyncReplica):
    """A follower that gets only so far with storing, and with applying."""

    stores = applies = 0

    def store(self, entries: Any) -> None:
        super().store(entries[: self.stores - self.lsn])  # type: ignore[no-untyped-call]

    def on_timer_apply(self) -> None:
        if self.applied < self.applies:
            super().on_timer_apply()  # type: ignore[no-untyped-call]


class StaleFollowers(Kind):
    """At which followers does a read miss an acknowledged write?"""

    options = tuple(f"follower {n}" for n in range(1, 6))

    def draw(self, random: Random) -> None:
        self.waits_for, self.last = random.randint(2, 4), random.randint(10, 16)
        self.flushed = {one: self.last - random.randint(0, 6) for one in self.options}
        self.applied = {one: n - random.choice((0, 0, 1, 2, 3)) for one, n in self.flushed.items()}
        self.commit = sorted(self.flushed.values(), reverse=True)[self.waits_for - 1]

    def _behind(self, progress: Mapping[str, int], lsn: int) -> frozenset[str]:
        return those(self.options, lambda one: progress[one] < lsn)

    def answer(self) -> frozenset[str]:
        return self._behind(self.applied, self.commit)

    def is_fair(self) -> bool:
        return self.mistake_flushed() != self.answer()  # the main point of the question

    def mistake_flushed(self) -> Answer:
        return self._behind(self.flushed, self.commit)

    def mistake_whole_log(self) -> Answer:
        return self._behind(self.applied, self.last)

    def mistake_backlog(self) -> Answer:
        return those(self.options, lambda one: self.applied[one] < self.flushed[one])

    def mistake_commit_applied(self) -> Answer:
        return self._behind(self.applied, sorted(self.applied.values())[-self.waits_for])

    def values(self) -> dict[str, object]:
        rows = [[one, self.flushed[one], self.applied[one]] for one in self.options]
        return {
            "waits_for": self.waits_for,
            "last": self.last,
            "progress": Table(self.say("progress").split("|"), rows),
            "ranked": joined(sorted(self.flushed.values(), reverse=True)),
            "commit": self.commit,
            "stale": joined(sorted(self.answer())),
        }

    def scenario(self) -> Scenario:
        writes = tuple(Op("write", "x", n, "L", n) for n in range(1, self.last + 1))
        ids = {f"f{n}": one for n, one in enumerate(self.options, 1)}
        reads = tuple(Op("read", "x", to=id, at=180) for id in ids)
        nodes: dict[str, Node] = {
            "client": OpenLoop(operations=writes + reads),
            "L": system.SemiSyncReplica(waits_for=self.waits_for),
        }
        for id, one in ids.items():
            nodes[id] = _Stalled(stores=self.flushed[one], applies=self.applied[one], apply_ms=5)
        made = Scenario("A read at each follower", nodes, 200, Network(5))
        return Cast(__file__, "stale-followers")(made)

    def observed(self) -> Answer:
        trace = self.scenario().run(0)
        newest = max(op.value for op in demos._writes(trace))
        reads = [op for op in trace.history() if op.f == "read"]  # in the order of the options
        return frozenset(f for f, op in zip(self.options, reads, strict=True) if op.result < newest)


class _Promoter(Node):
    """Promotes s2 at a set time, and keeps announcing it."""

    role = "monitor"
    at = 0

    def on_start(self) -> None:
        self.set_timer("announce", self.at)

    def on_timer_announce(self) -> None:
        self.broadcast(("s1", "s2"), "leader", epoch=2, leader="s2")
        self.set_timer("announce", 50)


def _read_is_current(trace: Trace) -> Verdict:
    """Judge the final read. The stories write increasing numbers."""
    name, reads = "acked writes survive", [op for op in trace.history() if op.f == "read"]
    if not reads or reads[-1].status != "ok":
        return Verdict(name, "undecided", "The final read was not answered.")
    read = reads[-1]
    newest = max((op.value for op in demos._writes(trace)), default=0)
    if (read.result or 0) >= newest:
        return Verdict(name, "ok", "The read returned the latest acknowledged write.")
    text = f"The read returned {read.result or 'no value'}, although x = {newest} was acknowledged."
    leader = "s2" if trace.select("deliver", node="s2", kind="leader") else "s1"
    asked = trace.select("deliver", kind="read")[-1].node
    if asked != leader and (leader in still_down(trace) or unhealed(trace)):
        return Verdict(name, "undecided", f"{text} {asked} has not caught up with {leader}.")
    return Verdict(name, "violated", text, read.return_ms, (), (read.id,))


def protocol(
    system: Any, writes: Sequence[tuple[str, int]], read: str, promotion: int | None = None
) -> Scenario:
    """Return two replicas, writes of 1, 2, … as (server, time), and a read once all is quiet."""

    class Replica(system.EpochReplica):  # type: ignore[misc]
        def on_start(self) -> None:
            if not self.disk.read("leader"):  # the lesson's name, L, looks like an option's letter
                self.disk.write("leader", (1, "s1"))
                self.disk.sync()
            super().on_start()

    work = tuple(Op("write", "x", n, to, at) for n, (to, at) in enumerate(writes, 1))
    nodes: dict[str, Node] = {
        "writer": OpenLoop(operations=work, timeout=350),
        "s1": Replica(),
        "s2": Replica(),
        "reader": Client(operations=(FinalRead("read", "x", to=read, at=650),)),
    }
    if promotion is not None:
        nodes["monitor"] = _Promoter(at=promotion)
    made = Scenario("A leader and a follower", nodes, 700, Network(5), checks=(_read_is_current,))
    return Cast(__file__, "protocol")(made)
