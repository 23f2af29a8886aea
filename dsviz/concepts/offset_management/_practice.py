"""Generated questions about committed offsets. Their texts are in practice.toml."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from math import ceil
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.concepts.offset_management import cluster, demos, system
from dsviz.content._kinds import Answer, Kind, Steps, Table, those
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

RECORDS = 8


class _Resuming(cluster.Coordinator):
    """The lesson's coordinator, for a group that has already committed an offset."""

    first = 0

    def on_start(self) -> None:
        self.committed = self.first


def _nodes(consumer: Node, first: int, end: int, batch: int) -> dict[str, Node]:
    return {
        "b1": cluster.Broker(backlog=end, batch_size=batch),
        "gc": _Resuming(first=first),
        "c": consumer,
        "db": cluster.Database(records=end),
    }


class TwoCrashes(Kind):
    """Which records do two crashes skip or repeat?"""

    def draw(self, random: Random) -> None:
        self.first, self.batch = random.randint(2, 12), random.choice((3, 3, 4))
        self.end = self.first + RECORDS
        self.options = [str(offset) for offset in range(self.first, self.end)]
        self.commits_first = random.random() < 0.5
        # Every crash is in the middle of a batch, so that no commit is under way.
        self.counts = random.choices([n for n in range(1, 7) if n % self.batch], k=2)

    def is_fair(self) -> bool:
        runs = self._runs(self._committed)
        return runs[1].stop < self.end and runs[2].start > self.first

    def _boundary(self, run: range, commits_first: bool) -> int:
        return run.start + (len(run) // self.batch + commits_first) * self.batch

    def _committed(self, run: range) -> int:
        return min(self._boundary(run, self.commits_first), self.end)

    def _runs(self, resume: Callable[[range], int]) -> list[range]:
        """Return the offsets that are processed after each of the three starts."""
        start, runs = self.first, []
        for count in self.counts:
            runs.append(range(start, start + count))
            start = resume(runs[-1])
        return [*runs, range(start, self.end)]

    def _not_once(self, resume: Callable[[range], int]) -> Answer:
        runs = self._runs(resume)
        return those(self.options, lambda one: sum(int(one) in run for run in runs) != 1)

    def answer(self) -> Answer:
        return self._not_once(self._committed)

    def mistake_order(self) -> Answer:
        return self._not_once(lambda run: self._boundary(run, not self.commits_first))

    def mistake_one_past(self) -> Answer:
        return self._not_once(lambda run: self._committed(run) + 1)

    def mistake_reset(self) -> Answer:
        return self._not_once(lambda run: self.end)

    def mistake_interrupted(self) -> Answer:
        return frozenset(str(run.stop) for run in self._runs(self._committed)[:2])

    def values(self) -> dict[str, object]:
        runs, timing = self._runs(self._committed), "before" if self.commits_first else "after"
        events = [
            self.say(word, records=self.say("one" if count == 1 else "many", count=count))
            for word, count in zip(("start", "restart"), self.counts, strict=True)
        ]
        commits = [*map(self._committed, runs[:2]), self.end]
        rows = [[n + 1, run.start, joined(run), commits[n]] for n, run in enumerate(runs)]
        return {
            "first": self.first,
            "last": self.end - 1,
            "batch": self.batch,
            "timing": self.say(timing),
            "events": Steps([*events, self.say("finish")]),
            "runs": Table(self.say("runs").split("|"), rows),
            "reason": self.say(f"{timing}_reason"),
            "outcome": self.say(f"{timing}_outcome"),
        }

    def scenario(self) -> Scenario:
        consumer = system.CommitFirstConsumer if self.commits_first else system.Consumer
        faults: list[Crash | Restart] = []
        now = 0.0
        for count in self.counts:
            # A round trip for the offset and for each poll, and half of the interrupted record.
            now += 10 * (1 + ceil(count / self.batch)) + cluster.WORK_MS * (count + 0.5)
            faults += [Crash("c", at=now), Restart("c", at=now + 30)]
            now += 30
        nodes = _nodes(consumer(), self.first, self.end, self.batch)
        return demos._named(Scenario("Two crashes", nodes, now + 300, Network(5), tuple(faults)))

    def observed(self) -> Answer:
        writes = Counter(demos.processed(self.scenario().run(0)))
        return those(self.options, lambda one: writes[int(one)] != 1)


class SafeCommit(Kind):
    """Which offset can a pool of workers commit at a given moment?"""

    def draw(self, random: Random) -> None:
        self.first, self.workers = random.randint(3, 20), random.choice((2, 3))
        self.offsets = range(self.first, self.first + 7)
        self.needs = {one: random.choice((10, 10, 20, 20, 30, 40, 60, 80)) for one in self.offsets}
        self.now = random.randrange(35, 96, 10)  # never the moment at which a record finishes
        free = [0] * self.workers
        self.ends: dict[int, int] = {}
        for offset, ms in self.needs.items():
            free.sort()
            self.ends[offset] = free[0] = free[0] + ms
        self.finished = [one for one in self.offsets if self.ends[one] < self.now]

    def is_fair(self) -> bool:
        # A later record has overtaken the lowest unfinished one, which is not simply the first.
        return self.first in self.finished and self._lowest() < max(self.finished)

    def _lowest(self) -> int:
        return min(set(self.offsets) - set(self.finished), default=self.offsets.stop)

    def answer(self) -> Answer:
        return self._lowest()

    def mistake_highest(self) -> Answer:
        return max(self.finished) + 1

    def mistake_last_finished(self) -> Answer:
        return self._lowest() - 1

    def mistake_position(self) -> Answer:
        return self.offsets.stop

    def mistake_count(self) -> Answer:
        return self.first + len(self.finished)

    def values(self) -> dict[str, object]:
        rows = [
            [one, end - self.needs[one], end, self.say("yes" if one in self.finished else "no")]
            for one, end in self.ends.items()
        ]
        needs = [self.say("needs"), *self.needs.values()]
        return {
            "workers": self.workers,
            "now": self.now,
            "records": Table([self.say("offset"), *self.offsets], [needs]),
            "schedule": Table(self.say("schedule", now=self.now).split("|"), rows),
            "lowest": self._lowest(),
        }

    def scenario(self) -> Scenario:
        consumer = system.SafePoolConsumer(workers=self.workers, slow=self.needs)
        nodes = _nodes(consumer, self.first, self.offsets.stop, len(self.offsets))
        # The first poll returns after two round trips.
        return demos._named(Scenario("A pool of workers", nodes, 4 + self.now, Network(1)))

    def observed(self) -> Answer:
        return demos._delivered(self.scenario().run(0), "commit")[-1][2]


def protocol(
    system: Any,
    workers: int = 2,
    slow: Sequence[int] = (),
    arrivals: Sequence[int] = (),
    retention: int | None = None,
) -> Scenario:
    """Return a pool that commits safely and resets to the oldest record, and three records."""
    kind = type("Consumer", (system.SafePoolConsumer, system.EarliestConsumer), {})
    consumer = kind(workers=workers, slow=dict.fromkeys(slow, 150.0))
    broker, checks = cluster.Broker(backlog=3, arrivals=arrivals), (demos.nothing_is_skipped,)
    return demos._group("A consumer restarts", consumer, broker, 600, None, retention, checks)
