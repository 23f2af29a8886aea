"""The executions that lab 04 is judged on: clusters of the learner's nodes, and what goes wrong.

Directed cases bring about one situation each, whatever the submission calls its messages: which
replicas a coordinator can reach, which links are slow, when somebody loses power. They hold for
any number of replicas; `first` and `last` are two majorities that share one replica only. Where
the situation depends on how long a submission's phases take, the moment is swept. All times are ms.

Values are drawn, not counted: whoever compares values instead of versions is found out.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import product

from dsviz.concepts.quorum.lab._cluster import (
    Values,
    between,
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
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import (
    ClockSkew,
    Crash,
    Cut,
    Delay,
    Duplicate,
    Fault,
    Partition,
    PowerLoss,
    Restart,
)

_TEXT = feedback_text(__file__)
Directed = Callable[[Classes, int, int], Iterator[Case]]


SLOW_SYNC = 20.0  # ms
SYNCING = 14  # ms between the moments of a sweep that is to meet such a sync


def calm(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """Nothing goes wrong; two coordinators, two keys."""
    v = Values(seed)
    work = {
        "c1": [v.write("k1", 0), read("k1"), v.write("k1"), read("k1", key="y")],
        "c2": [v.write("k2", 20, key="y"), read("k2"), v.write("k2", key="y"), read("k1", key="y")],
        "c3": [read("k2", 10), read("k1"), read("k2", key="y"), read("k2")],
    }
    scenario = cluster(classes, "calm", n, work)
    yield Case(_TEXT.name("calm"), scenario, seed, _TEXT.advice("calm"))


def turns(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """One coordinator writes often, then the other one writes once."""
    v = Values(seed)
    work = {
        "c1": [v.write("k1", 0), v.write("k1"), v.write("k1")],
        "c2": [v.write("k2", 300), read("k2"), read("k1")],
    }
    scenario = cluster(classes, "turns", n, work)
    yield Case(_TEXT.name("turns"), scenario, seed, _TEXT.advice("turns"))


def skewed_clocks(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """The clock of the coordinator that writes later is far behind."""
    v = Values(seed)
    work = {
        "c1": [v.write("k1", 20)],
        "c2": [v.write("k2", 200), read("k2"), read("k1")],
    }
    faults = [ClockSkew("k2", -10_000.0)]
    scenario = cluster(classes, "skewed clocks", n, work, faults)
    yield Case(_TEXT.name("skewed-clocks"), scenario, seed, _TEXT.advice("skewed-clocks"))


def slow_write(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A write reaches r1 soon and the others late; meanwhile two clients read, from two sets."""
    v = Values(seed)
    near = first(n)
    work = {
        "c1": [v.write("k1", 0), v.write("k1", 300)],
        "c2": reads("k2", 360, 8),
        "c3": reads("k3", 368, 8),
    }
    faults: list[Fault] = [Delay(70.0, "k1", r, at=200) for r in replicas(n)[1:]]
    faults += only("k2", near, n) + only("k3", last(n), n)
    scenario = cluster(classes, "slow write", n, work, faults)
    yield Case(_TEXT.name("slow-write"), scenario, seed, _TEXT.advice("slow-write"))


def slow_read(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """As `slow_write`, and what the first reader sends back is slow as well."""
    v = Values(seed)
    near = first(n)
    work = {
        "c1": [v.write("k1", 0), v.write("k1", 200)],
        "c2": reads("k2", 410, 6),
        "c3": reads("k3", 425, 16),
    }
    faults: list[Fault] = [Delay(200.0, "k1", r, at=150) for r in replicas(n)[1:]]
    faults += [Delay(45.0, "k2", r) for r in near[1:]]
    faults += only("k2", near, n) + only("k3", last(n), n)
    scenario = cluster(classes, "slow read", n, work, faults)
    yield Case(_TEXT.name("slow-read"), scenario, seed, _TEXT.advice("slow-read"))


def disjoint_sets(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """What the writer hears first and what the reader hears first have no replica in common."""
    v = Values(seed)
    shared = first(n)[-1]
    work = {"c1": [v.write("k1", 0), v.write("k1", 300)], "c2": reads("k2", 250, 12, 20.0)}
    faults = only("k1", first(n), n) + only("k2", last(n), n)
    faults += [Delay(60.0, "k1", r) for r in first(n)[1:]]
    faults += [Delay(40.0, shared, "k2")]
    scenario = cluster(classes, "barely meeting", n, work, faults)
    yield Case(_TEXT.name("disjoint-sets"), scenario, seed, _TEXT.advice("disjoint-sets"))


def dying_coordinator(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A coordinator dies while its write is on its way, and later comes back to write again."""
    for after in moments(seed, 6, 48):
        v = Values(seed + after)
        at = 100.0 + after
        work = {
            "c1": [v.write("k1", 0), v.write("k1", 100), v.write("k1", 1100)],
            "c2": reads("k2", 1180, 4, 40.0),
            "c3": reads("k3", 1195, 4, 40.0),
        }
        faults: list[Fault] = [Delay(3.0 * i, "k1", r) for i, r in enumerate(replicas(n))]
        faults += [Cut("k1", r, at=at, duration=200) for r in replicas(n)[1:]]
        faults += [Crash("k1", at=at), Restart("k1", at=at + 60)]
        faults += [Partition(("k1",), ("r1",), at=at + 50)]
        faults += only("k2", first(n), n) + only("k3", last(n), n)
        name = _TEXT.name("dying-coordinator")
        scenario = cluster(classes, "dying coordinator", n, work, faults)
        yield Case(name, scenario, seed, _TEXT.advice("dying-coordinator"))


def half_done_write(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A coordinator dies while its write is on its way; two clients read from two sets."""
    for after in moments(seed, 6, 48):
        v = Values(seed + after)
        at = 100.0 + after
        work = {
            "c1": [v.write("k1", 0), v.write("k1", 100)],
            "c2": reads("k2", at + 5, 2),
            "c3": reads("k3", at + 60, 2),
        }
        faults: list[Fault] = [Delay(3.0 * i, "k1", r) for i, r in enumerate(replicas(n))]
        faults += [Cut("k1", r, at=at) for r in replicas(n)[1:]]
        faults += [Crash("k1", at=at)]
        faults += only("k2", first(n), n) + only("k3", last(n), n)
        name = _TEXT.name("half-done-write")
        yield Case(name, cluster(classes, "half-done write", n, work, faults), seed)


def late_answers(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """Answers to an older write come late, while a newer one reaches r1 alone."""
    slow = replicas(n)[n // 2 + 1 :]
    for late, after in product((105.0, 120.0), moments(seed, 6, 36, 8)):
        v = Values(seed + after)
        at = 160.0 + after
        work = {
            "c1": [v.write("k1", 60), v.write("k1", 160), read("k1")],
            "c2": reads("k2", 170, 10, 14.0),
        }
        faults: list[Fault] = [
            Delay(late + 4 * i, r, "k1", at=60, duration=60) for i, r in enumerate(slow)
        ]
        faults += [Cut("k1", r, at=at, duration=200) for r in replicas(n)[1:]]
        faults += only("k2", last(n), n)
        name = _TEXT.name("late-answers")
        scenario = cluster(classes, "late answers", n, work, faults)
        yield Case(name, scenario, seed, _TEXT.advice("late-answers"))


def everything_twice(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """Every message arrives twice, while a write reaches r1 alone."""
    for after in moments(seed, 6, 42):
        v = Values(seed + after)
        work = {
            "c1": [v.write("k1", 0), v.write("k1", 100)],
            "c2": reads("k2", 110, 8, 14.0),
        }
        faults: list[Fault] = between(Duplicate, 1.0, ("k1",), n)
        faults += [Cut("k1", r, at=100.0 + after, duration=200) for r in replicas(n)[1:]]
        faults += only("k2", last(n), n)
        name = _TEXT.name("everything-twice")
        yield Case(name, cluster(classes, "everything twice", n, work, faults), seed)


def late_store(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """What an older write sent to the last replica arrives there after a newer write."""
    v = Values(seed)
    early, end = replicas(n)[: n // 2], replicas(n)[-1]
    work = {
        "c1": [v.write("k1", 0)],
        "c2": [v.write("k2", 70), *reads("k3", 140, 4, 40.0)],
    }
    faults: list[Fault] = [Delay(150.0, "k1", end)]
    faults += only("k2", last(n), n) + only("k3", (*early, end), n)
    yield Case(_TEXT.name("late-store"), cluster(classes, "late store", n, work, faults), seed)


def power_after_answer(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A replica loses power soon after it answered; disks are slow."""
    reader = (replicas(n)[0], *replicas(n)[n // 2 + 1 :])
    for after in moments(seed, 15, 75, SYNCING):
        v = Values(seed + after)
        at = 100.0 + after
        work = {
            "c1": [v.write("k1", 0), v.write("k1", 100)],
            "c2": reads("k2", 180, 3, 30.0),
        }
        faults: list[Fault] = [PowerLoss(("r1",), at=at), Restart("r1", at=at + 10)]
        faults += only("k1", first(n), n) + only("k2", reader, n)
        name = _TEXT.name("power-after-answer")
        scenario = cluster(classes, "power loss", n, work, faults, sync_ms=SLOW_SYNC)
        yield Case(name, scenario, seed, _TEXT.advice("power-after-answer"))


def two_sides(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """A network partition: k1 with a minority of the replicas, k2 with a majority."""
    v = Values(seed)
    minority, majority = replicas(n)[: n // 2], replicas(n)[n // 2 :]
    work = {
        "c1": [v.write("k1", 0), v.write("k1", 150), read("k1")],
        "c2": [v.write("k2", 200), v.write("k2", 260), *reads("k2", 320, 3, 40.0)],
        "c3": [read("k1", 290), read("k1", 700), read("k2", 760)],
    }
    faults = [Partition(("k1", *minority), ("k2", *majority), at=100, duration=500)]
    name = f"a network partition, {len(minority)} of {n} replicas on one side"
    yield Case(name, cluster(classes, "network partition", n, work, faults), seed)


def blackout(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """For the first 450 ms no coordinator reaches any replica."""
    v = Values(seed)
    work = {"c1": [v.write("k1", 0), read("k1")], "c2": [read("k2", 0), v.write("k2"), read("k2")]}
    faults = [Partition(("k1", "k2"), replicas(n), at=0, duration=450)]
    yield Case(_TEXT.name("blackout"), cluster(classes, "blackout", n, work, faults), seed)


def rolling_restart(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """The replicas are restarted one after the other."""
    v = Values(seed)
    work = {"c1": [v.write("k1", 0), *reads("k1", 100, 4 * n, 25.0)], "c2": [v.write("k2", 60)]}
    faults: list[Fault] = []
    for i, name in enumerate(replicas(n)):
        faults += [Crash(name, at=150.0 + 60 * i), Restart(name, at=170.0 + 60 * i)]
    yield Case(_TEXT.name("rolling-restart"), cluster(classes, "restarts", n, work, faults), seed)


def power_everywhere(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """All replicas lose power together, at some moment during a write."""
    for after in moments(seed, 15, 75, SYNCING):
        v = Values(seed + after)
        at = 100.0 + after
        work = {"c1": [v.write("k1", 0), v.write("k1", 100)], "c2": reads("k2", 220, 2)}
        faults: list[Fault] = [PowerLoss(replicas(n), at=at)]
        faults += [Restart(r, at=at + 20) for r in replicas(n)]
        name = _TEXT.name("power-everywhere")
        yield Case(name, cluster(classes, "power loss", n, work, faults, sync_ms=SLOW_SYNC), seed)


def minority_down(classes: Classes, n: int, seed: int) -> Iterator[Case]:
    """As many replicas as can be spared are down for good."""
    spare = n // 2
    for after in moments(seed, 15, 60, 15):  # the fastest ones go down, whatever they have just got
        v = Values(seed + after)
        fast = replicas(n)[:spare]
        work = {"c1": [v.write("k1", 50), *reads("k2", 60, 3)]}
        faults: list[Fault] = [Delay(120.0, "k1", r) for r in replicas(n) if r not in fast]
        faults += [Crash(r, at=50.0 + after) for r in fast]
        name = f"{' and '.join(fast)} down"
        yield Case(name, cluster(classes, "minority down", n, work, faults), seed)
    for shift in range(n):
        v = Values(seed + shift)
        down = [replicas(n)[(shift + i) % n] for i in range(spare)]
        work = {
            "c1": [
                v.write("k1", 50),
                read("k2"),
                v.write("k2"),
                read("k1"),
                v.write("k1"),
                read("k2"),
            ],
        }
        faults = [Crash(r, at=10.0 if shift % 2 else 62.0) for r in down]
        name = f"{' and '.join(down)} down"
        yield Case(name, cluster(classes, "minority down", n, work, faults), seed)


#: A register stands these without asking again: a majority hears whatever is sent.
ONE_TRY: tuple[Directed, ...] = (
    calm,
    turns,
    skewed_clocks,
    disjoint_sets,
    slow_write,
    late_store,
    rolling_restart,
    slow_read,
)

#: In one of these a register that is not linearizable shows it, in whichever way. First those
#: that need one run, then those that try many moments.
SAFETY: tuple[Directed, ...] = (
    *ONE_TRY,
    two_sides,
    blackout,
    power_after_answer,
    dying_coordinator,
    late_answers,
)
#: The same for more replicas, without what can go wrong alike whatever their number.
LARGER = tuple(situation for situation in SAFETY if situation is not rolling_restart)
#: These show nothing that one of the others would not: a hidden seed may bring them.
MORE: tuple[Directed, ...] = (everything_twice, half_done_write, power_everywhere)


def directed(
    classes: Classes, n: int, seed: int, situations: Sequence[Directed] = SAFETY
) -> Iterator[Case]:
    """Yield the cases of these situations."""
    for situation in situations:
        yield from situation(classes, n, seed)
