"""The pages of each run, the users' requests, and the budgets."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from random import Random
from typing import ClassVar

from dsviz.grading._checking.budgets import BYTES_SENT, LATENCY, MESSAGES, Metric, Workload
from dsviz.grading.lab import Classes
from dsviz.problems._nodes import RETRY_MS, SERVERS, Users, cluster, in_order
from dsviz.problems.web_crawler.lab._web import Web, fetches, host_of
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

CRAWL_MS, HUGE_CRAWL_MS = 1_000, 2_000
HUGE = "one huge host"
# Common hash functions spread these hosts about evenly over three servers.
_NAMES = ("wiki", "news", "music", "forum", "law", "health", "books", "photos", "docs")
HOSTS = tuple(f"{name}.test" for name in _NAMES)

Links = dict[str, list[str]]


class CrawlUsers(Users):
    """Submits seeds, and looks up pages."""

    FIELDS: ClassVar = {"crawl": ("url",), "lookup": ("url",)}


def _urls(random: Random, hosts: Sequence[str]) -> list[str]:
    paths = random.sample(range(10_000, 100_000), len(hosts))
    return [f"{host}/{path}" for host, path in zip(hosts, paths, strict=True)]


def _site(random: Random, host: str, size: int) -> Links:
    """Return a home page that links to the host's other pages, which link back."""
    home, *others = _urls(random, [host] * size)
    return {home: others} | {url: [home] for url in others}


def _requests(random: Random, kind: str, planned: Iterable[tuple[str, float]]) -> list[Op]:
    return [Op(kind, url, to=random.choice(SERVERS), at=at) for url, at in planned]


def _run(classes: Classes, random: Random, links: Links, users: Users, duration: int) -> Scenario:
    pages = {url: (f"Title {random.getrandbits(24):06x}", tuple(to)) for url, to in links.items()}
    nodes = {"users": users, **dict.fromkeys(SERVERS, classes["Server"]()), "web": Web(pages=pages)}
    return cluster("a web crawler", nodes, duration)


def _small(
    classes: Classes, random: Random, urls: Sequence[str], deepest: int, end: int
) -> Scenario:
    """Most pages can be reached in only one way, so that a lost link or seed shows."""
    seeds = [(urls[0], 1), (urls[1], random.randint(1, 150)), (urls[-1], random.randint(1, end))]
    links: Links = {url: [] for url in urls}
    depth = dict.fromkeys(urls[:2], 0)
    for url in urls[2:-1]:
        parent = random.choice([one for one in depth if depth[one] < deepest])
        depth[url] = depth[parent] + 1
        links[parent] += [url] * random.choice((1, 1, 1, 2))
        links[url] += random.sample((parent, url, urls[0]), random.randint(0, 1))
    if random.random() < 0.5:
        seeds.append((random.choice(urls), random.randint(1, end + 40)))
    last = end + CRAWL_MS + 80
    watched, since = random.choice(seeds[:2])  # servers may disagree just after it is fetched
    lookups = [(watched, at) for at in range(since + 10, since + 250, 15)]
    lookups += [(url, random.randint(10, end + 60)) for url in list(urls[2:4]) * 2]
    lookups += [(url, last) for url in urls]
    ops = _requests(random, "crawl", seeds) + _requests(random, "lookup", lookups)
    users = CrawlUsers(operations=in_order(ops))
    return _run(classes, random, links, users, last + 2 * RETRY_MS + 10)


def everyday(classes: Classes, seed: int, over: float) -> Scenario:
    """Return nine pages on a few hosts, which are crawled during the faults."""
    random = Random(seed)
    hosts = random.choices(random.sample(HOSTS, 3), k=9)
    return _small(classes, random, _urls(random, hosts), 3, int(over))


def odd_pages(classes: Classes, seed: int, over: float) -> Scenario:
    """Return URLs that begin with each other or share a path, and empty or equal titles."""
    random = Random(seed)
    urls = [f"{host}/{path}" for host in random.sample(HOSTS, 3) for path in (1, 10, 100)]
    scenario = _small(classes, random, random.sample(urls, len(urls)), 3, int(over))
    web = scenario.nodes["web"]
    assert isinstance(web, Web)
    pages = {
        url: (random.choice(("", "Home", title)), to) for url, (title, to) in web.pages.items()
    }
    return scenario.with_nodes(web=Web(pages=pages))


def skewed(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a backlog of pages on one host, so that servers compete for it."""
    random = Random(seed)
    hosts = [random.choice(HOSTS)] * 12
    return _small(classes, random, _urls(random, hosts), 1, int(over))


def _measured(
    classes: Classes, random: Random, links: Links, seeds: Iterable[tuple[str, int]], last: int
) -> Scenario:
    ops = [Op("crawl", url, to=SERVERS[n % 3], at=at) for n, (url, at) in enumerate(seeds)]
    ops += _requests(random, "lookup", ((url, last) for url in links))
    return _run(classes, random, links, CrawlUsers(workload=in_order(ops)), last + 60)


def _ordinary_crawl(classes: Classes, seed: int) -> Scenario:
    random = Random(seed)
    links = {url: to for host in HOSTS for url, to in _site(random, host, 4).items()}
    urls = list(links)
    homes = random.sample(urls[::4], len(HOSTS))
    for home, other in zip(homes[:3], homes[6:], strict=True):
        links[home].append(other)
    for to in links.values():
        to.append(random.choice(urls))
    seeds = [(url, 1 + 5 * n) for n, url in enumerate(homes[:6])]
    return _measured(classes, random, links, seeds, CRAWL_MS + 40)


def _huge_host(classes: Classes, seed: int) -> Scenario:
    random = Random(seed)
    huge, *others = random.sample(HOSTS, len(HOSTS))
    large = _site(random, huge, 40)
    small = {url: to for host in others for url, to in _site(random, host, 2).items()}
    seeds = [(url, 160 + 5 * n) for n, url in enumerate(list(small)[::2])]
    seeds.append((next(iter(large)), 1))
    return _measured(classes, random, large | small, seeds, HUGE_CRAWL_MS + 210)


def _finished(trace: Trace, skipped: int = 0) -> float:
    """Return when the last new page was fetched, apart from the `skipped` largest hosts."""
    first = {fetch.url: fetch.at for fetch in reversed(fetches(trace))}
    largest = dict(Counter(map(host_of, first)).most_common(skipped))
    return max((at for url, at in first.items() if host_of(url) not in largest), default=0.0)


FETCHES = Metric("Fetches", lambda trace: len(fetches(trace)))
BUSIEST = Metric(
    "Fetches by the busiest server",
    lambda trace: max(Counter(fetch.server for fetch in fetches(trace)).values(), default=0),
)
ALL_DONE = Metric("All pages fetched (ms)", _finished)
SMALL_DONE = Metric("Small hosts fetched (ms)", lambda trace: _finished(trace, skipped=1))
WORKLOADS = (
    Workload(
        "an ordinary crawl",
        _ordinary_crawl,
        {FETCHES: 40, BUSIEST: 32, ALL_DONE: 700, LATENCY: 50, MESSAGES: 3_000},
    ),
    Workload(HUGE, _huge_host, {SMALL_DONE: 600, FETCHES: 63, LATENCY: 50, BYTES_SENT: 150_000}),
)
