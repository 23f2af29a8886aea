"""The users of the social network, and what they ask for."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import permutations
from random import Random
from typing import ClassVar

from dsviz.grading._checking.budgets import HOT_KEY, LATENCY, MESSAGES, Workload
from dsviz.grading.lab import Classes
from dsviz.problems._nodes import SERVERS, Users, in_order, on_servers
from dsviz.problems._properties import RESPONSE_MS
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

STALE_MS = 150  # for which a follower may miss a post
PAGE = 5
NAME = "a home timeline"


class TimelineUsers(Users):
    FIELDS: ClassVar = {
        "follow": ("user", "author"),
        "post": ("user", "post_id"),
        "timeline": ("user",),
    }


def _accounts(random: Random, count: int) -> list[str]:
    return [f"u{number}" for number in random.sample(range(10, 100), count)]


def _follows(random: Random, planned: Iterable[tuple[str, str, int]]) -> list[Op]:
    return [Op("follow", user, author, random.choice(SERVERS), at) for user, author, at in planned]


def _posts(random: Random, planned: Iterable[tuple[str, int]]) -> list[Op]:
    by_time = enumerate(sorted(planned, key=lambda post: post[1]), random.randint(1, 99))
    return [Op("post", user, id, random.choice(SERVERS), at) for id, (user, at) in by_time]


def _reads(random: Random, planned: Iterable[tuple[str, float]]) -> list[Op]:
    return [Op("timeline", user, to=random.choice(SERVERS), at=at) for user, at in planned]


def _small_run(
    classes: Classes, random: Random, writes: list[Op], readers: list[str], end: int
) -> Scenario:
    """Add reads during the faults, around some posts, and after the last deadline."""
    posts = [op for op in writes if op.f == "post"]
    last = max(end, posts[-1].at or 0) + STALE_MS + random.choice((15, 70))
    planned = [(op.key, (op.at or 0) + ms) for op in posts[-3:] for ms in (-2, 15)]
    ops = writes + _reads(random, planned)
    to, during = random.choice(SERVERS), range(random.randint(5, 40), end, random.choice((33, 65)))
    ops += [Op("timeline", random.choice(readers), to=to, at=at) for at in during]
    for user in readers:  # twice at one server, which may have cached the first answer
        to, times = random.choice(SERVERS), ((posts[-1].at or 0) - 3, last)
        ops += [Op("timeline", user, to=to, at=at) for at in times]
    return on_servers(
        NAME, classes, TimelineUsers(operations=in_order(ops)), end + RESPONSE_MS + 60
    )


def friends(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few accounts that follow each other, and post during the faults."""
    random, end = Random(seed), max(int(over), 60)
    users = _accounts(random, random.choice((3, 4)))
    pairs = random.sample(list(permutations(users, 2)), 5)
    ops = _follows(random, ((*pair, random.randint(1, random.choice((3, end)))) for pair in pairs))
    authors = random.choices(users[: random.randint(1, 3)], k=random.choice((4, 7, 10)))
    since = random.choice((15, end // 2, end - 20))
    posts = [(user, random.randint(since, end + 20)) for user in authors]
    ops += _posts(random, posts + [(users[0], end + 70)] * random.randint(0, 1))
    return _small_run(classes, random, ops, users, end)


def namesakes(posts: int, classes: Classes, seed: int, over: float) -> Scenario:
    """Return names that begin with each other, and ids from 0. One account posts only the first."""
    random, end = Random(seed), int(over)
    users = random.sample(("u1", "u10", "u11", "u110"), 4)
    ops = _follows(random, ((*pair, 1) for pair in random.sample(list(permutations(users, 2)), 5)))
    authors = [users[0], *random.choices(users[1:], (20, 2, 1), k=posts - 1)]
    for id, at in enumerate(sorted(random.sample(range(20, end + 20), posts))):
        ops.append(Op("post", authors[id], id, random.choice(SERVERS), at))
    return _small_run(classes, random, ops, users, end)


def rising_star(classes: Classes, seed: int, over: float) -> Scenario:
    """Return an account that posts while it gains many followers, and one that has few."""
    random, end = Random(seed), max(int(over), 60)
    star, friend, *fans = _accounts(random, 2 + random.choice((24, 24, 36, 70)))
    famous = random.choice((30, end))
    joined = [(fan, star, 1 + number * famous // len(fans)) for number, fan in enumerate(fans)]
    ops = _follows(random, [*joined, (fans[0], friend, 1), (star, friend, 2)])
    times = (20, *random.sample(range(20, end), random.choice((1, 4))), end - 5, end + 20)
    ops += _posts(random, [*((star, at) for at in times), (friend, random.randint(20, end))])
    readers = [star, friend, fans[0], fans[-1], *random.sample(fans[1:-1], 4)]
    return _small_run(classes, random, ops, readers, end)


def rivals(classes: Classes, seed: int, over: float) -> Scenario:
    """Return two accounts that rise and post together, and too rarely to repair a mistake."""
    random = Random(seed)
    users = _accounts(random, 2 + random.choice((3, 24, 24, 36)))
    stars, fans = users[:2], users[2:]
    ops = _follows(random, ((fan, star, at) for at, fan in enumerate(fans, 1) for star in stars))
    times = random.sample(range(30, 200), random.choice((1, 1, 2)))
    ops += _posts(random, ((star, at + random.randint(0, 2)) for at in times for star in stars))
    return _small_run(classes, random, ops, [*stars, fans[0], fans[-1]], int(over))


def _ordinary_day(classes: Classes, seed: int) -> Scenario:
    random = Random(seed)
    users = _accounts(random, 16)
    pairs = [(user, users[n - back]) for back in range(1, 9) for n, user in enumerate(users)]
    ops = _follows(random, ((*pair, 1 + number) for number, pair in enumerate(pairs)))
    ops += _posts(random, zip(random.sample(users * 2, 32), range(160, 480, 10), strict=True))
    ops += _reads(random, zip(random.sample(users * 10, 160), range(170, 650, 3), strict=True))
    return on_servers(NAME, classes, TimelineUsers(workload=in_order(ops)), 720)


def _celebrity(classes: Classes, seed: int) -> Scenario:
    random = Random(seed)
    star, *fans = _accounts(random, 81)
    ops = _follows(random, ((fan, star, 1 + 2 * number) for number, fan in enumerate(fans)))
    ops += _posts(random, ((star, at) for at in range(200, 440, 20)))
    ops += _reads(random, zip(random.sample(fans, 80), range(250, 650, 5), strict=True))
    return on_servers(NAME, classes, TimelineUsers(workload=in_order(ops)), 720)


WORKLOADS = (
    Workload("an ordinary day", _ordinary_day, {MESSAGES: 2_600, LATENCY: 40, HOT_KEY: 100}),
    Workload("a celebrity", _celebrity, {MESSAGES: 1_600, LATENCY: 40}),
)
