"""The plumbing under lesson 16's classes: startup, records, storage and data views."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping
from math import inf
from typing import Any, ClassVar

from dsviz.concepts.consumer_groups import assignors, pictures
from dsviz.sim.node import Node
from dsviz.trace import Message
from dsviz.views import Log, Status, Table, View

Assignment = dict[str, set[str]]

_IDLE_MS = 100.0  # how long a poll without records takes
_REQUEST_TIMEOUT_MS = 10_000.0


class Database(Node):
    """Stores how far each partition has been processed, and accepts every write."""

    role = "database"
    __label__ = "database"

    def on_start(self) -> None:
        self.rows: Mapping[str, tuple[int, str, int]] = {}
        self.newest: dict[str, int] = {}  # for a subclass: the highest generation of a partition

    def on_write(self, msg: Message) -> None:
        if msg.generation < self.rows.get(msg.partition, (0, "", 0))[2]:
            self.log(f"{msg.src} overwrote the new owner's result for {msg.partition}")
        self.rows = {**self.rows, msg.partition: (msg.offset, msg.src, msg.generation)}

    def data_views(self) -> list[View]:
        rows = {partition: self.rows[partition][:2] for partition in sorted(self.rows)}
        return [Table("Database", rows, ("partition", "up to", "writer"))]


class ConsumerProcess(Node):
    """Starts a consumer, supplies its records, and calls `poll` and `finish` around each batch."""

    role = "consumer"
    __label__ = "consumer"
    shows: ClassVar[Any] = ("generation",)

    record_ms = 20.0
    max_poll_records = 10
    starts = 0.0  # when it joins; at 0 it is a member from the beginning
    closes = inf  # it shuts down after the batch that is in progress at this time
    down_ms = 5000.0  # and starts again this much later
    writes = False  # whether the run has a database
    shows_batch = False

    poll: Callable[[], None]
    finish: Callable[[dict[str, int]], None]
    leave: Callable[[], None]

    def on_start(self) -> None:
        self.state = "outside" if self.starts or self.now else "joining"
        self.generation = self._turn = 0
        self.positions: dict[str, int] = {}
        self.assigned: set[str] = set()
        self._batch: dict[str, range] = {}
        self._batches: list[str] = []
        self._closed, self._joining_since = False, self.now
        self.owned = frozenset()
        if self.now > self.closes:  # a restart after a crash does not repeat the planned shutdown
            self.closes = inf
        self.set_timer("loop", max(0.0, self.starts - self.now))

    @property
    def owned(self) -> frozenset[str]:
        """The partitions that this consumer reads. Changes are logged for the measurements."""
        return self._owned

    @owned.setter
    def owned(self, partitions: frozenset[str]) -> None:
        self._owned = frozenset(partitions)
        self.log(" ".join(["owns", *sorted(partitions)]))

    def fetch(self) -> None:
        """Take a batch from the owned partitions in turn, and advance their positions."""
        owned, first = sorted(self.owned), self._turn
        if not owned:
            return
        self._turn += self.max_poll_records
        for p, count in Counter(owned[n % len(owned)] for n in range(first, self._turn)).items():
            self._batch[p] = range(self.positions[p], self.positions[p] + count)
            self.positions[p] += count
        self._batches.append(" ".join(f"{r[0]}–{r[-1]}" for r in self._batch.values()))
        self.log("fetches " + " ".join(f"{p}:{r[0]}:{r[-1]}" for p, r in self._batch.items()))

    def write_results(self, offsets: Mapping[str, int], generation: int) -> None:
        """Send each partition's result to the database, if the run has one."""
        for partition, offset in offsets.items() if self.writes else ():
            self.send("db", "write", partition=partition, offset=offset, generation=generation)

    def on_timer_loop(self) -> None:
        if self._batch:
            self.finish({partition: records.stop for partition, records in self._batch.items()})
            self._batch = {}
        if self.now >= self.closes:
            self._closed, self.closes = True, inf
            self.leave()
            self.set_timer("reopen", self.down_ms)
            return
        if self.state != "joining":
            self._joining_since = self.now
        elif self.now - self._joining_since > _REQUEST_TIMEOUT_MS:  # the join may have been lost
            self.state, self._joining_since = "outside", self.now
        self.poll()
        self.set_timer("loop", self.max_poll_records * self.record_ms if self._batch else _IDLE_MS)

    def on_timer_reopen(self) -> None:
        self.on_start()

    def on_rejected(self, msg: Message) -> None:
        """Ignore a rejected commit or write, because the next heartbeat will explain it."""

    def data_views(self) -> list[View]:
        views: list[View] = [pictures.owner(self.name, self.owned)]
        if self.shows_batch:
            done, legend = len(self._batches) - bool(self._batch), "dashed: in progress"
            views.append(Log("Offsets of each batch", self._batches, solid=done, legend=legend))
        return [*views, Status("restarting" if self._closed else "consumer")]


class StandaloneProcess(ConsumerProcess):
    """Starts a consumer on the partitions in its `share`, without a group."""

    shows: ClassVar[Any] = ()
    share: tuple[str, ...] = ()

    def on_start(self) -> None:
        super().on_start()
        self.send("broker", "get_offsets", partitions=self.share)

    def on_timer_loop(self) -> None:
        if self.share and not self.owned and self.now > self._joining_since:  # still no answer
            self.send("broker", "get_offsets", partitions=self.share)
        super().on_timer_loop()

    def on_offsets(self, msg: Message) -> None:
        if not self.owned:  # the answer to a retry must not move the positions back
            self.owned, self.positions = frozenset(self.share), dict(msg.offsets)


class _OffsetStore(Node):
    """Stores committed offsets, and knows nothing about members."""

    role = "broker"

    def on_start(self) -> None:
        self.offsets: dict[str, int] = self.disk.read("offsets", default={})

    def on_get_offsets(self, msg: Message) -> None:
        self.reply(msg, "offsets", offsets={p: self.offsets.get(p, 0) for p in msg.partitions})

    def on_commit(self, msg: Message) -> None:
        self.offsets = {**self.offsets, **msg.offsets}
        self.disk.write("offsets", self.offsets)
        self.disk.sync()

    def data_views(self) -> list[View]:
        rows = dict(sorted(self.offsets.items()))
        return [Table("Committed offsets", rows, ("partition", "offset"))]


class CoordinatorProcess(Node):
    """Starts a group in generation 1, stores its state on disk, and offers the assignors."""

    role = "coordinator"
    __label__ = "coordinator"

    partitions = 6
    founders: tuple[str, ...] = ("c1", "c2")  # the members of generation 1

    send_assignment: Callable[[str, set[str]], None]

    def on_start(self) -> None:
        self.generation, self.offsets = self.disk.read("group", default=(1, {}))
        self.members: Assignment = {} if self.now else {name: set() for name in self.founders}
        self.joined: set[str] = set()
        self.epochs: dict[str, int] = {}
        self.rebalancing = False
        self.target = self.run_assignor("range")
        for member, partitions in self.target.items():
            self.send_assignment(member, partitions)

    def run_assignor(self, name: str) -> Assignment:
        """Divide the partitions among the members: by "range", "roundrobin" or "sticky"."""
        before = {
            member: [p.replace("P", "P-") for p in pictures.in_order(owned)]
            for member, owned in self.members.items()
        }
        found = assignors.assign(name, list(before), {"P": self.partitions}, before)
        return {member: {p.replace("-", "") for p in mine} for member, mine in found.items()}

    def save(self) -> None:
        """Make the generation and the offsets durable."""
        self.disk.write("group", (self.generation, self.offsets))
        self.disk.sync()

    def store_offsets(self, commit: Message) -> None:
        """Store the offsets of a commit, without any check."""
        for partition, offset in commit.offsets.items():
            if offset < self.offsets.get(partition, 0):
                self.log(f"{commit.src} moved the committed offset of {partition} backward")
            self.offsets[partition] = offset
        self.save()

    def data_views(self) -> list[View]:
        every = [f"P{number}" for number in range(self.partitions)]
        rows: dict[str, Any] = {"generation": self.generation}
        if self.partitions > 2:
            waiting = sorted(set(self.members) - self.joined) if self.rebalancing else []
            rows["barrier"] = f"waits for {', '.join(waiting)}" if waiting else "none"
        else:
            rows |= {f"{p} offset": self.offsets.get(p, 0) for p in every}
        free = set(every).difference(*self.members.values())
        return [pictures.owner("no owner", free), Table("Group state", rows, ("", "value"))]
