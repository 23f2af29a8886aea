"""Runs of lab 04 with concurrent writes, restarts, and a second fault during recovery."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from dsviz.concepts.quorum.lab._cluster import (
    BOTH,
    Values,
    cluster,
    first,
    last,
    moments,
    only,
    read,
    reads,
    replicas,
)
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart

_TEXT = feedback_text(__file__)


def racing_writes(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """Two writes see the same version, and reach the replicas in different orders."""
    for writer, head_start in (("k2", -2), ("k2", 2), ("k1", 2)):
        v = Values(seed + head_start)
        work = {
            "c1": [v.write("k1", 10)],
            "c2": [v.write(writer, 10 + head_start)],
            "c3": [read("k3", 150), read("k4"), read("k3"), read("k4")],
        }
        faults: list[Fault] = [Delay(30.0, "k1", r) for r in last(n)[1:]]
        faults += [Delay(30.0, writer, r) for r in first(n)[:-1] if writer != "k1"]
        faults += only("k3", first(n), n) + only("k4", last(n), n)
        yield Case(
            _TEXT.name("racing-writes"), cluster(classes, "racing writes", n, work, faults), seed
        )


def largest_minority(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A write reaches one replica fewer than a majority. Two clients read from two sets."""
    for after in moments(seed, 6, 26):
        v = Values(seed + after)
        work = {"c1": [v.write("k1", 0), v.write("k1", 100)], "c2": [read("k2", 160), read("k3")]}
        faults: list[Fault] = [Cut("k1", r, at=100.0 + after) for r in last(n)]
        faults += only("k2", first(n), n) + only("k3", last(n), n)
        name = _TEXT.name("largest-minority")
        yield Case(name, cluster(classes, "largest minority", n, work, faults), seed)


def first_write_again(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A coordinator loses power during its first write, so its counters may start over."""
    for after in moments(seed, 11, 31):
        v = Values(seed + after)
        at = 20.0 + after
        work = {
            "c1": [v.write("k1", 20)],
            "c2": [v.write("k1", 120)],
            "c3": [read("k2", 200), read("k3"), read("k2"), read("k3")],
        }
        faults: list[Fault] = [Cut("k1", r, at=31, duration=60) for r in replicas(n)[1:]]
        faults += [PowerLoss(("k1",), at=at), Restart("k1", at=100)]
        faults += [Partition(("k1",), ("r1",), at=100)]
        faults += only("k2", first(n), n) + only("k3", last(n), n)
        name = _TEXT.name("first-write-again")
        yield Case(name, cluster(classes, "first write again", n, work, faults), seed)


def replies_outlive_a_restart(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """Replies to a coordinator's first read arrive during its first read after a restart."""
    work = {"c1": [read("k1", 20)], "c2": [Values(seed).write("k2", 60)], "c3": [read("k1", 225)]}
    faults: list[Fault] = [Delay(200.0, r, "k1", at=20, duration=30) for r in replicas(n)]
    faults += [Delay(20.0, "k1", r, at=200) for r in replicas(n)]
    faults += [PowerLoss(("k1",), at=45), Restart("k1", at=100)]
    name = _TEXT.name("replies-outlive-a-restart")
    yield Case(name, cluster(classes, "old replies", n, work, faults), seed)


def crash_then_power_loss(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A replica crashes during a sync, is asked again, and then loses power."""
    for after in moments(seed, 21, 70, 14):
        v = Values(seed + after)
        at = 100.0 + after
        work = {"c1": [v.write("k1", 0), v.write("k1", 100)], "c2": reads("k2", 340, 2)}
        faults: list[Fault] = [Crash("r1", at=at), Restart("r1", at=at + 5)]
        faults += [PowerLoss(("r1",), at=300), Restart("r1", at=310)]
        faults += only("k1", first(n), n) + only("k2", ("r1", *last(n)[1:]), n)
        name = _TEXT.name("crash-then-power-loss")
        scenario = cluster(classes, "two faults", n, work, faults, sync_ms=20.0)
        yield Case(name, scenario, seed, _TEXT.hint("sync-after-restart"))


def aimed(classes: Classes, n: int, seed: int, runs: int) -> Iterator[Case]:
    """Let an adversary attack three busy clients. Their own messages are left alone."""
    v = Values(seed)
    work = {
        "c1": [v.write("k1", 0), read("k1"), v.write("k1"), read("k2"), read("k1", 330)],
        "c2": [v.write("k2", 2), v.write("k2"), read("k2"), read("k1"), read("k2", 300)],
        "c3": [read("k1", 12), v.write("k1"), read("k2"), v.write("k2", key="y"), read("k1")],
    }
    start = Case(_TEXT.name("three-busy-clients"), cluster(classes, "busy", n, work), seed)
    # With a minority out of reach, every remaining reply matters.
    narrow = (*only("k1", first(n), n), *only("k2", last(n), n))
    apart = replace(start.scenario, faults=narrow)
    everyone = (*replicas(n), *BOTH)
    moves = (
        Lose(),
        Late(ms=(25, 70, 200)),
        Repeat(),
        Kill((3, 60), everyone),
        Kill((3, 60), everyone, power=True),
    )
    adversary = Adversary(replicas(n), moves, cases=runs, until=100, reach=60)
    return adversary.upon([Case(_TEXT.name("minimal-overlap"), apart, seed), start])
