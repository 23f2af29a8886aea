"""The batches of hashtags that arrive, and the users who ask for the top ten."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from random import Random
from string import ascii_lowercase
from typing import Any

from dsviz.grading._checking.budgets import BYTES_SENT, BYTES_STORED, HOT_KEY, LATENCY, Workload
from dsviz.grading.lab import Classes
from dsviz.problems._nodes import SERVERS, Users, in_order, on_servers
from dsviz.problems._properties import RESPONSE_MS
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

STALE_MS = 150  # for which an answer may lack a batch
BATCH = 40
NAME = "a live top ten"


class TagUsers(Users):
    """The key of a `count` is the batch's id, and its value is the hour and the tags."""

    def request_fields(self, op: Op) -> dict[str, Any]:
        if op.f == "top":
            return {"hour": int(op.key)}
        return {"batch": int(op.key), "hour": op.value[0], "tags": op.value[1]}


def _tags(random: Random, count: int) -> list[str]:
    return ["#" + "".join(random.choices(ascii_lowercase, k=7)) for _ in range(count)]


def _zipf(random: Random, tags: Sequence[str], count: int) -> list[str]:
    return random.choices(tags, [1 / rank for rank in range(1, len(tags) + 1)], k=count)


def _flood(random: Random, batches: int) -> list[list[str]]:
    """Return junk, and then a tag that rises too slowly to displace it from a full table.

    A burst lasts four batches, so that holds for a design that splits or combines batches too.
    """
    rising, *popular = _tags(random, 6)
    bursts = 4 * batches // 9
    pool = [_tags(random, 8) for _ in range(bursts)]
    junk = [pool[number // 4] * 4 for number in range(bursts)]
    junk += [[rising] * 3 + _tags(random, 27) for _ in range(batches - bursts)]
    return [random.sample(one + _zipf(random, popular, BATCH - len(one)), BATCH) for one in junk]


def _counts(
    random: Random,
    batches: Iterable[list[str]],
    times: Iterable[int],
    hours: Sequence[int],
    first: int | None = None,
) -> list[Op]:
    first = random.randint(1, 500) if first is None else first
    planned = enumerate(zip(batches, sorted(times), strict=True), first)
    return [
        Op("count", str(id), (random.choice(hours), tuple(tags)), random.choice(SERVERS), at)
        for id, (tags, at) in planned
    ]


def _small_run(
    classes: Classes,
    random: Random,
    batches: list[list[str]],
    hours: Sequence[int],
    end: int,
    first: int | None = None,
) -> Scenario:
    """Send the batches, some at nearly the same time and two of them twice."""
    moments = [random.randint(4, end) for _ in range(2 * len(batches) // 3)]
    times = [random.choice(moments) + random.randint(0, 5) for _ in batches]
    ops = _counts(random, batches, times, hours, first)
    for op, at in ((ops[0], end), (ops[2], (ops[2].at or 0) + random.randint(0, 6))):
        ops.append(replace(op, to=random.choice(SERVERS), at=at))
    reads = (max(times) - 3, end + STALE_MS + 25, end + RESPONSE_MS)
    ops += [Op("top", str(hour), to=to, at=at) for hour in hours for to in SERVERS for at in reads]
    return on_servers(NAME, classes, TagUsers(operations=in_order(ops)), end + RESPONSE_MS + 60)


def few_tags(classes: Classes, seed: int, over: float) -> Scenario:
    """Return so few events that each batch matters."""
    random = Random(seed)
    tags, hour, count = _tags(random, 24), random.randint(1, 20), random.choice((5, 9))
    if random.random() < 0.25:  # one tag wins overall, and is never in a batch's own top ten
        batches = [random.sample(tags[1:], 10) * 3 + [tags[0]] * 2 for _ in range(count)]
    else:
        batches = [_zipf(random, tags, random.randint(2, 9)) for _ in range(count)]
    hours = random.choice(((hour,), (hour, hour + 3)))
    return _small_run(classes, random, batches, hours, max(int(over), 60))


def odd_batches(classes: Classes, seed: int, over: float) -> Scenario:
    """Return empty and equal batches, with ids and hours from 0."""
    random = Random(seed)
    tags = _tags(random, 3)
    batches = random.choices(([], tags[:1], tags, tags), k=12)
    return _small_run(
        classes, random, batches, random.sample((0, 1, 10, 11), 2), int(over), first=0
    )


def many_batches(classes: Classes, seed: int, over: float) -> Scenario:
    """Return 130 batches. The first is so large that the margin cannot hide its late duplicate."""
    random = Random(seed)
    tags, hours = _tags(random, 12), range(random.choice((1, 1, 3)))
    batches = [tags[-1:] * BATCH, *(_zipf(random, tags, 2) for _ in range(129))]
    return _small_run(classes, random, batches, hours, int(over), first=1)


def _trickle(classes: Classes, random: Random, end: int) -> Scenario:
    """A tag rises in batches that are too far apart to be combined, perhaps after some junk."""
    rising, hour = _tags(random, 1), random.randint(1, 20)
    junk = [_tags(random, 10) * 4 for _ in range(random.choice((0, 11)))]
    batches = junk + [rising * 3 + _tags(random, BATCH - 3) for _ in range(9)]
    times = [*range(1, 5 * len(junk), 5), *range(120, 660, 60)]
    last = max(end, times[-1]) + 2 * STALE_MS
    ops = _counts(random, batches, times, (hour,))
    ops += [Op("top", str(hour), to=to, at=last) for to in SERVERS]
    return on_servers(NAME, classes, TagUsers(operations=in_order(ops)), last + 120)


def many_tags(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few hundred different tags."""
    random = Random(seed)
    if random.random() < 0.4:
        return _trickle(classes, random, int(over))
    batches = _flood(random, random.choice((8, 14)))
    return _small_run(classes, random, batches, (random.randint(1, 20),), max(int(over), 60))


def _measured(classes: Classes, random: Random, batches: list[list[str]]) -> Scenario:
    hour = random.randint(1, 20)
    ops = _counts(random, batches, range(1, 451, 5), (hour,))
    ops += [replace(op, to=random.choice(SERVERS), at=451 + 5 * n) for n, op in enumerate(ops[:12])]
    ops += [Op("top", str(hour), to=random.choice(SERVERS), at=at) for at in range(45, 765, 45)]
    return on_servers(NAME, classes, TagUsers(workload=in_order(ops)), 860)


def _ordinary_hour(classes: Classes, seed: int) -> Scenario:
    random = Random(seed)
    tags = _tags(random, 30)
    return _measured(classes, random, [_zipf(random, tags, BATCH) for _ in range(90)])


def _spam_wave(classes: Classes, seed: int) -> Scenario:
    random = Random(seed)
    return _measured(classes, random, _flood(random, 90))


BUDGETS = {BYTES_STORED: 8_000, BYTES_SENT: 400_000, HOT_KEY: 120, LATENCY: 120}
WORKLOADS = (
    Workload("an ordinary hour", _ordinary_hour, BUDGETS),
    Workload("a spam wave", _spam_wave, BUDGETS),
)
