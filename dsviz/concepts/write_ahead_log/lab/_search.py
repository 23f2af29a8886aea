"""What the search may do to the database of lab 18. Times are in ms."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.write_ahead_log.lab._cluster import ACCOUNTS, FSYNC, HOP, SEGMENTS, bank
from dsviz.concepts.write_ahead_log.lab._properties import RECOVERS, SETTLED, no_surprises
from dsviz.concepts.write_ahead_log.lab._step_properties import detects_damage
from dsviz.grading._search import FaultModel, Nodes, Search, long_outages, long_runs
from dsviz.grading.lab import Classes
from dsviz.sim.faults import BitRot, Crash, DiskFailure, Fault, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario

# Torn writes are listed twice, because each has many outcomes.
_STOPS = Nodes(("db",), ("Crash", "PowerLoss", "TornWrite", "TornWrite"), 30)
MODEL = FaultModel((_STOPS,), until=140, timeouts=(FSYNC, 2 * FSYNC))
#: A late checkpoint, so that the next one does not delete the record that is to be damaged.
LATE = 300
BEFORE_ROT = replace(MODEL, since=LATE - 20, until=LATE + 40)
BODIES = (23, 8216, 16409)  # the sizes of a record with no, one and two page images


def _burst(random: Random, at: float, most: int = 4) -> list[float]:
    gap = random.choice((0.4, 1.0, 2.5))
    return [at + gap * n for n in range(random.randint(1, most))]


def _stop(random: Random, at: float) -> list[Fault]:
    kinds = (Crash("db", at), PowerLoss("db", at), PowerLoss("db", at, torn=True))
    return [random.choices(kinds, (1, 1, 2))[0], Restart("db", at + 2)]


def _bank(
    classes: Classes,
    seed: int,
    times: Iterable[float],
    audits: Sequence[float],
    faults: Iterable[Fault],
    every: int,
    amounts: tuple[int, int] = (1, 4),
) -> Scenario:
    """Return a bank. Its amounts are small, so that no account is overdrawn."""
    random = Random(f"{seed}/transfers")
    accounts = random.sample(ACCOUNTS, random.choice((2, 3, 4, 8)))
    ops = []
    for at in sorted(times):
        source, target = random.sample(accounts, 2)
        ops.append(Op("transfer", source, (target, random.randint(*amounts)), "db", at))
    made = bank(classes, "a bank", (), audits, faults, checkpoint_every=every, end=audits[-1] + 61)
    client = OpenLoop(operations=tuple(ops), timeout=SETTLED + 1)
    return replace(made, nodes={**made.nodes, "c1": client})


def stops(classes: Classes, seed: int, over: float, failing: bool) -> Scenario:
    """Return transfers during the faults. Later ones, and a last stop, show what recovery left."""
    random = Random(seed)
    every = random.choice((60, 60, 70, 100, 10_000))
    checkpoints = range(every, MODEL.until + 1, every)
    starts = [random.randint(1, 55), random.randint(1, MODEL.until)]
    starts += [at + random.randint(-6, 3) for at in checkpoints if random.random() < 0.6]
    times = [at for start in starts for at in _burst(random, start)]
    faults: list[Fault] = []
    if failing:
        file = random.choice(("wal", "wal", "wal", "page", "root", ""))
        at = random.choice(checkpoints if checkpoints and random.random() < 0.5 else starts)
        faults.append(DiskFailure("db", at - 0.1, random.choice((None, None, None, 25)), file))
        if file == "wal" and at in checkpoints:  # so that the failing sync has records to lose
            times += [at - 3, at - 1]
        if random.random() < 0.6:
            faults += _stop(random, at + random.choice((6, random.randint(6, 40))))
        faults += [Restart("db", at + ms) for ms in (12, 30, 60, every + 20) if ms < 130]
    else:  # only one of the ways in which a checkpoint can be torn may show a bug
        for at in checkpoints:
            if random.random() < 0.6:
                torn = at + random.randint(4, 18)
                faults += [PowerLoss("db", torn, torn=True), Restart("db", torn + 2)]
    if random.random() < 0.8:
        times += _burst(random, over + random.randint(15, 45), 2)
    stop = over + random.choice((random.randint(20, 60), 58, 125))
    audits = (over + 60, stop + 50) if stop > over + 60 else (stop + 50,)
    return _bank(classes, seed, times, audits, (*faults, *_stop(random, stop)), every)


def steady(classes: Classes, seed: int, over: float) -> Scenario:
    """Return one long segment or many short ones. Half of the transfers have the amount 0."""
    random = Random(seed)
    times = [at for start in range(50, int(over), 20) for at in _burst(random, start)]
    every, stop = random.choice((100, 100, 10_000)), over + random.randint(20, 60)
    return _bank(classes, seed, times, (stop + 50,), _stop(random, stop), every, amounts=(0, 1))


def bit_rot(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run in which a bit flips in a record, which a later record shows to be durable."""
    random = Random(seed)
    times = _burst(random, LATE - random.randint(1, 30)) + _burst(random, LATE + 25)
    if random.random() < 0.5:
        times += _burst(random, over + 1)
    witness = over + 10 + SETTLED  # all the earlier records are durable by then
    flip = witness + SETTLED
    record = -random.choice((2, random.randint(2, 5), random.randint(2, len(times) + 1)))
    byte = random.randrange(random.choice((27, 27, 27, *BODIES)))
    faults: list[Fault] = [BitRot("db", f"wal {n}", flip, record, byte) for n in SEGMENTS]
    tail = _burst(random, flip + 1) if random.random() < 0.5 else []
    faults += [*_stop(random, flip + 5), *_stop(random, flip + 60)]  # db must refuse both times
    every = random.choice((LATE, 10_000))
    made = _bank(classes, seed, (*times, witness, *tail), (flip + 110,), faults, every)
    first = random.choice((0, 1, 40, 1000, 2**32))
    db = classes["Database"](checkpoint_every=every, first_redo_point=first)
    return replace(made, nodes={**made.nodes, "db": db})


def seals(classes: Classes, seed: int, over: float) -> Scenario:
    """Return requests to seal a body, to flip one of its bits or none, and to unseal it."""
    random = Random(seed)
    size = random.choice((*BODIES, BODIES[-1]))
    body = random.randbytes(size - 1) + b"\0"  # as real bodies end
    places = [*range(-8, 8), *random.sample(range(1 - size, size), 24)]
    ops = tuple(Op("unseal", str(place), body, "db") for place in ("", *places))
    nodes = {"auditor": Client(operations=ops, timeout=150.0), "db": classes["Database"]()}
    return Scenario("sealed records", nodes, 150.0, Network(HOP), (), (), FSYNC)


_CRASHES = Search("crashes", partial(stops, failing=False), MODEL, RECOVERS, runs=700)
SEARCHES = (
    Search("seals", seals, FaultModel((), until=0), (no_surprises, detects_damage), runs=6),
    _CRASHES,
    Search("failed syncs", partial(stops, failing=True), MODEL, RECOVERS, runs=700),
    Search("bit rot", bit_rot, BEFORE_ROT, RECOVERS, runs=250),
    long_runs(_CRASHES, 16, steady, times=16),
    long_outages(_CRASHES, 15),
)
