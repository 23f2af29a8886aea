"""What the search may do to the group of lab 16. The coordinator is what runs the assignor."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from random import Random
from typing import Any

from dsviz.concepts.consumer_groups.lab._assignment_properties import balanced
from dsviz.concepts.consumer_groups.lab._cluster import (
    AFTER,
    CALM,
    HEARTBEAT,
    NEVER,
    SESSION,
    SIZED,
    SLOW_SYNC,
    SYNC,
    Partner,
    Topic,
    coordinated,
    grouped,
    scripted,
)
from dsviz.concepts.consumer_groups.lab._coordinator_properties import served
from dsviz.concepts.consumer_groups.lab._properties import goes_on
from dsviz.concepts.consumer_groups.lab._search_properties import (
    OF_COORDINATOR,
    OF_GROUP,
    OF_MEMBER,
)
from dsviz.grading._search import (
    TIMES,
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Cut, PowerLoss, Restart
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

Line = tuple[float, str, dict[str, Any]]

MEMBERS = ("c1", "c2", "c3")
_NOISE = ("Cut", "Loss", "Delay", "Duplicate", "Reorder")
NO_FAULTS = FaultModel((), until=0)
MODEL = FaultModel(
    (
        Nodes(MEMBERS, ("Crash", "Pause"), 6000, may_stay_down=True),
        Nodes(("coord",), ("Crash", "PowerLoss"), 4500),
        Links(between(MEMBERS, ("coord",)), ("Partition", *_NOISE), 6000),
    ),
    until=3500,
    timeouts=(300, HEARTBEAT, SESSION),
    sync_ms=(SYNC, SLOW_SYNC),
)
AT_MEMBER = FaultModel(
    (Nodes(("c1",), ("Pause",), 1500), Links(between(("c1",), ("coord", "b")), _NOISE, 1500)),
    until=2500,
    timeouts=(50, 500),
)
AT_DISK = FaultModel(
    (
        Nodes(("coord",), ("Crash",), 40),
        Nodes(("coord",), ("Crash", "PowerLoss"), 40),
        Links(between(("c1",), ("coord",)), ("Delay", "Duplicate"), 100),
    ),
    until=200,
    since=30,
    sync_ms=(SYNC, SLOW_SYNC, SLOW_SYNC, SLOW_SYNC),
)


class Committer(Partner):
    """A member that commits every `pace` ms until `rests`, and sometimes a lower offset."""

    pace = 900.0
    rests = NEVER

    def on_assign(self, msg: Message) -> None:
        super().on_assign(msg)
        self.set_timer("commit", self.pace / 3)

    def on_timer_commit(self) -> None:
        if self.now < self.rests:
            super().on_timer_commit()
            self.commit({p: at - 7 for p, at in self.positions.items() if at % 3 == 0})
            self.set_timer("commit", self.pace)


class Burster(Partner):
    """A member that answers each assignment with a `burst` of commits, one partition at a time.

    Its records run out at `rests`. It then repeats its positions, so that no later save makes up
    for a missing one.
    """

    burst = 6
    pace = 25.0
    stride = 1
    rests = NEVER

    def on_come(self, msg: Message) -> None:
        self.positions = {}
        super().on_come(msg)

    def on_assign(self, msg: Message) -> None:
        super().on_assign(msg)
        self.on_timer_burst(self.burst if self.now < self.rests else len(self.positions))

    def on_timer_burst(self, left: int) -> None:
        if left and self.positions:
            p = sorted(self.positions)[-left % len(self.positions)]
            self.positions[p] += self.stride if self.now < self.rests else 0
            self.commit({p: self.positions[p]})
            self.set_timer("burst", self.pace, left=left - 1)


def _sized(classes: Classes, scenario: Scenario, partitions: int) -> Scenario:
    nodes = {**scenario.nodes, "coord": classes["Coordinator"](partitions=partitions)}
    return replace(scenario, name=f"{partitions}{SIZED}{scenario.name}", nodes=nodes)


def _changes(random: Random, names: list[str], number: int) -> list[Op]:
    """Return joins, repeated joins and leaves. The group is never empty for long."""
    ops, inside, at = list[Op](), set[str](), 0.0
    while len(ops) < number or not inside:
        at += random.choice((15, 150, 600)) * random.uniform(0.8, 1.5)
        name = random.choice(names)
        leaves = name in inside and random.random() < 0.7
        (inside.remove if leaves else inside.add)(name)
        ops.append(Op("go" if leaves else "come", "", to=name, at=round(at)))
    return ops


def changes(classes: Classes, seed: int, over: float) -> Scenario:
    """Return groups of many sizes whose members come and go."""
    random = Random(seed)
    names = [f"c{number + 1}" for number in range(random.randint(1, 8))]
    members: dict[str, Node] = {
        name: Partner(starts=NEVER, gives_back=random.choice((0, 0, 300)), commits=False)
        for name in names
    }
    ops = _changes(random, names, random.randint(3, 12))
    made = coordinated(classes, "changes", members, (ops[-1].at or 0) + CALM + 50, ops=ops)
    return _sized(classes, made, random.randint(1, random.choice((8, 26))))


def coordinator(classes: Classes, seed: int, over: float, times: int = 1) -> Scenario:
    """Return members that commit and change. The run either waits for them to settle, or ends
    with everybody joining again, which reveals the stored offsets."""
    random = Random(seed)
    members: dict[str, Node] = {
        name: Committer(
            starts=random.choice((0, random.randint(0, MODEL.until))),
            gives_back=random.choice((0, 0, 200, 600)),
            greedy=random.random() < 0.3,
            pace=random.choice((900, 2000)),
            rests=min(over, times * MODEL.until + SESSION),
        )
        for name in MEMBERS
    }
    ops = _changes(random, list(MEMBERS), random.randint(0, 7) + 13 * (times - 1))
    over = max(over, ops[-1].at or 0)
    outage = []
    if random.random() < 0.6:
        if random.random() < 0.4:  # one member misses the last few changes
            at = random.choice(ops).at or 0
            over = max(over, at + SESSION)
            outage.append(Cut("coord", random.choice(MEMBERS), at, SESSION))
        end = over + HEARTBEAT + AFTER
    else:
        ops += [Op("come", "", to=name, at=over + 50) for name in MEMBERS]
        end = over + HEARTBEAT
    made = coordinated(classes, "changes and commits", members, end, *outage, ops=ops)
    return _sized(classes, made, random.randint(1, 7))


def restarts(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a busy disk, so that crashes interrupt syncs. The group then forms again, and a last
    power failure reveals what was only read back, and never durable."""
    random = Random(seed)
    names = MEMBERS[: random.choice((1, 1, 2))]
    members: dict[str, Node] = {
        name: Burster(
            burst=random.choice((8, 8, 8, 8, 8, 40)),  # some logs grow long enough to be compacted
            pace=random.choice((12, 25)),
            stride=random.choice((1, 3, 1000)),
            rests=random.choice((over, over, over, NEVER)),
        )
        for name in names
    }
    fails = over + random.choice((random.randint(30, 200), 700, 1200))
    ops = [Op("come", "", to=name, at=at + 10) for at in (over, fails) for name in names]
    last = PowerLoss("coord", fails), Restart("coord", fails + 1)
    made = coordinated(classes, "restarts", members, fails + 150, *last, ops=ops)
    return _sized(classes, made, random.choice((1, 1, 2, 3, 12)))


def _plan(random: Random, faulty: bool, times: int = 1) -> Iterator[Line]:
    """Yield what a coordinator might say. Only after faults does a partition start over."""
    at, generation, held, unused = 20.0, 0, set[int](), set(range(6))
    while at < times * AT_MEMBER.until:
        generation += random.choice((1, 1, 4))
        free = sorted(set(range(4)) - held if faulty else unused)
        held |= set(random.sample(free, min(len(free), random.randint(0, 3 - len(held)))))
        unused -= held
        offsets = {p: random.choice((0, 0, 1, 2)) for p in sorted(held)}
        yield at, "assign", {"generation": generation, "offsets": offsets}
        asked: set[int] = set()
        for _ in range(random.randint(0, 2) if held else 0):
            at += random.randint(1, 800)
            asked |= set(random.sample(sorted(held), random.randint(1, len(held))))
            yield at, "revoke", {"generation": generation, "partitions": tuple(sorted(asked))}
        # Without faults, a coordinator waits for the confirmation.
        held -= asked
        at += random.randint(1, 600) + (HEARTBEAT if asked and not faulty else 0)
        if faulty and random.random() < 0.3:
            held -= {random.randrange(4)}
        if random.random() < 0.2:
            yield at, "unknown", {}
            at, held = at + random.randint(10, 600), set()
    yield at, "assign", {"generation": generation + 1, "offsets": dict.fromkeys(sorted(held), 0)}


def _alone(classes: Classes, random: Random, plan: list[Line], end: float) -> Scenario:
    return scripted(classes, "changing partitions", end, plan, backlog=random.choice((2, 2, 6)))


def member(classes: Classes, seed: int, over: float, times: int = 1) -> Scenario:
    """Return a member whose coordinator also repeats old messages."""
    random = Random(seed)
    plan = list(_plan(random, faulty=True, times=times))
    again = [line for line in plan if random.random() < 0.3]
    plan += [(at + random.randint(1, times * 1200), kind, fields) for at, kind, fields in again]
    last = max(over, *(line[0] for line in plan))
    return _alone(classes, random, plan, last + (AFTER if random.random() < 0.15 else 1100))


def calm(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a member with a script, or a whole group that grows."""
    random = Random(seed)
    if random.random() < 0.7:
        plan = list(_plan(random, faulty=False))
        return _alone(classes, random, plan, plan[-1][0] + CALM)
    starts = [0, random.randint(500, 1200), random.randint(2300, 3000)]
    made = grouped(classes, "a growing group", random.sample(starts, 3), starts[-1] + CALM + 50)
    return _sized(classes, made, random.randint(2, 6))


def group(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the learner's members and coordinator, with few records to keep the run cheap."""
    random = Random(seed)
    starts = [0, random.randint(0, 2000), random.choice((NEVER, random.randint(0, MODEL.until)))]
    made = grouped(classes, "a whole group", starts, over + HEARTBEAT + AFTER)
    made = replace(made, nodes={**made.nodes, "b": Topic(every=2000.0, backlog=3, most=3)})
    return _sized(classes, made, random.randint(2, 4))


_MEMBER = Search("member", member, AT_MEMBER, OF_MEMBER, runs=220)
_COORDINATOR = Search("coordinator", coordinator, MODEL, OF_COORDINATOR, runs=330)
_GROUP = Search("group", group, MODEL, OF_GROUP, runs=50)
SEARCHES = (
    _MEMBER,
    Search("changes", changes, NO_FAULTS, (*OF_COORDINATOR, balanced, served), runs=100),
    Search("calm", calm, NO_FAULTS, (*OF_GROUP, goes_on, served), runs=50),
    _COORDINATOR,
    Search("restarts", restarts, AT_DISK, OF_COORDINATOR, runs=180),
    _GROUP,
    long_runs(_MEMBER, 8, partial(member, times=TIMES)),
    long_runs(_COORDINATOR, 12, partial(coordinator, times=TIMES), bursts=False),
    long_outages(_COORDINATOR, 12),
    long_outages(_GROUP, 3),
)
