"""Random executions that lab 04 is judged on: they vary what nobody thought of.

Each is a pure function of the classes, the number of replicas and the seed. All times are ms.
"""

from __future__ import annotations

from collections.abc import Callable
from random import Random

from dsviz.concepts.quorum.lab._cluster import BOTH, Values, Work, between, cluster, read, replicas
from dsviz.concepts.quorum.lab._directed import MORE, SAFETY
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import Crash, Duplicate, Fault, Loss, Partition, PowerLoss, Restart
from dsviz.sim.network import Network

Drawn = Callable[[Classes, int, int], Case]


def one_of(classes: Classes, n: int, seed: int) -> Case:
    """Return one case of one situation, both drawn by lot."""
    draw = Random(f"{seed}/one of {n}")
    return draw.choice([*draw.choice((*SAFETY, *MORE))(classes, n, seed)])


def _work(random: Random, seed: int, until: float, operations: int = 3) -> Work:
    """Three clients at two coordinators, mostly on one key."""
    v = Values(seed)
    work: Work = {}
    for client in ("c1", "c2", "c3"):
        work[client] = []
        for at in sorted(random.uniform(0, until) for _ in range(operations)):
            to = random.choice(("k1", "k2"))
            key = "y" if random.random() < 0.15 else "x"
            writes = random.random() < 0.45
            work[client].append(v.write(to, at, key) if writes else read(to, at, key))
    return work


def _random(name: str, faults: Callable[[Random, int], list[Fault]], jitter: str = "az") -> Drawn:
    """Return the schedule of random cases called `name`."""

    def cases(classes: Classes, n: int, seed: int) -> Case:
        random = Random(f"{seed}/{name}/{n}")
        work = _work(random, seed, 120.0)
        network = Network(jitter)
        chosen = faults(random, n)
        return Case(name, cluster(classes, name, n, work, chosen, network=network), seed)

    return cases


def _crashes(random: Random, n: int) -> list[Fault]:
    at = random.uniform(5, 120)
    return [Crash("k1", at=at), Restart("k1", at=at + random.uniform(5, 60))]


def _power(random: Random, n: int) -> list[Fault]:
    faults: list[Fault] = []
    for name in random.sample(replicas(n), n // 2):
        at = random.uniform(5, 120)
        faults += [PowerLoss((name,), at=at), Restart(name, at=at + random.uniform(5, 40))]
    return faults


def _partition(random: Random, n: int) -> list[Fault]:
    apart = random.sample(replicas(n), n // 2)
    rest = [r for r in replicas(n) if r not in apart]
    at, length = random.uniform(0, 80), random.uniform(50, 200)
    return [Partition(("k1", *apart), ("k2", *rest), at=at, duration=length)]


coordinator_crash = _random("a coordinator crashes", _crashes)
loss = _random("10 % of the messages are lost", lambda random, n: between(Loss, 0.1, BOTH, n))
duplication = _random("messages arrive twice", lambda random, n: between(Duplicate, 0.3, BOTH, n))
power = _random("a minority loses power", _power)
partition = _random("a network partition", _partition)
quiet = _random("nothing goes wrong", lambda random, n: [], jitter="wan")
