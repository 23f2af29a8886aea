"""The clients of the store in lab 19, and their workloads."""

from __future__ import annotations

from random import Random

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario

ROOM = 44  # records that fit on the disk
WITHIN, SETTLED = 100.0, 10.0  # ms for an answer, also if it waits for a compaction; to start again
CROWDED, WITHIN_CROWDED = "a full disk", 300.0  # there, only every fourth compaction makes room
KEYS = "abuvwxyz"
#: Writes that matter, in ms: what a compaction at 150 ms finds in the two newest closed segments,
#: and what arrives while it is running. Nobody touches these keys again.
TOLD = (
    (10, "z", "z1"), (11, "v", "v1"), (12, "u", "u1"), (94, "u", None), (96, "b", "b0"),
    (113, "y", "y1"), (122, "z", None), (124, "x", "x1"), (126, "y", "y2"),
    (152, "x", "x2"), (154, "b", "b1"), (155, "w", "w1"),
)  # fmt: skip


def cluster(classes: Classes, seed: int, over: float, rush: int = 0) -> Scenario:
    """Return the store with a writer, a reader, and a client that watches its disk usage.

    With `rush`, writes arrive quickly for so many ms after the last fault.
    """
    draw, until, calm = Random(f"{seed}/work"), int(over) + 50 + rush, int(over) + 20
    work = [_change(key, value, at) for at, key, value in TOLD]
    for at in (
        *range(13, calm, 7),
        *range(calm + 1, calm + rush, 2),
        *range(calm + rush, until, 7),
    ):
        work.append(_change(draw.choice("ab"), f"v{at}" if draw.random() < 0.75 else None, at))
    reads = [Op("get", key, to="s", at=at) for at in (over + 12, until + 20) for key in KEYS]
    looks = [Op("usage", "", to="s", at=at) for at in range(25, until + 50, 25)]
    nodes = {
        "app": OpenLoop(operations=tuple(sorted(work, key=lambda op: op.at or 0)), timeout=200.0),
        "reader": OpenLoop(operations=tuple(reads), timeout=WITHIN),
        "gauge": OpenLoop(operations=tuple(looks), timeout=WITHIN),
        "s": classes["Store"](),
    }
    return Scenario("a store", nodes, until + 100, Network(1.0), sync_ms=1.0)


def quiet(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a store with few changes, each read twice: no later sync hides a missing one."""
    draw, until = Random(f"{seed}/quiet"), int(over) + 60
    work = [_change(key, f"{key}0", 8 + 2 * place) for place, key in enumerate(KEYS)]
    reads = []
    for at in range(50, until, 25):
        key = draw.choice(KEYS)
        work.append(_change(key, f"v{at}" if draw.random() < 0.7 else None, at))
        reads += [Op("get", key, to="s", at=at + later) for later in (10, 23)]
    reads += [Op("get", key, to="s", at=until + 30) for key in KEYS]
    return _store("a quiet store", classes, work, reads, until + 60)


def crowded(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a store that fills up while all keys are live, so compactions need the most room."""
    keys = Random(f"{seed}/crowded").sample(KEYS, len(KEYS))
    work = [_change(keys[i % len(keys)], f"v{i}", 8 + 2 * i) for i in range(56)]
    reads = [Op("get", key, to="s", at=400) for key in KEYS]
    return _store(CROWDED, classes, work, reads, 440)


def _store(name: str, classes: Classes, work: list[Op], reads: list[Op], end: int) -> Scenario:
    looks = tuple(Op("usage", "", to="s", at=at) for at in range(45, end, 50))
    nodes = {
        "app": OpenLoop(operations=tuple(work), timeout=400.0),
        "reader": OpenLoop(operations=tuple(reads), timeout=WITHIN),
        "gauge": OpenLoop(operations=looks, timeout=WITHIN),
        "s": classes["Store"](),
    }
    return Scenario(name, nodes, end, Network(1.0), sync_ms=1.0)


def _change(key: str, value: str | None, at: float) -> Op:
    return Op("delete" if value is None else "put", key, value, "s", at)
