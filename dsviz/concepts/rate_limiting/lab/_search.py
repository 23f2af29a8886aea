"""What the search may do to the gateways and the coordinator of lab 24."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from random import Random

from dsviz.check.verdict import Verdict
from dsviz.concepts.rate_limiting.demos import GATEWAYS
from dsviz.concepts.rate_limiting.lab import _properties as rules
from dsviz.concepts.rate_limiting.lab._cluster import EVERY, MEASURED, SETTLE, ReservesOnly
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
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import ClockSkew, Crash, Delay, Fault, Loss, PowerLoss, Reorder, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace


def _one_delay_per_link(faults: Sequence[Fault]) -> bool:
    """Delays on one link add up, so a message could arrive later than rule 3's check expects."""
    links = [(fault.src, fault.dst) for fault in faults if isinstance(fault, Delay | Reorder)]
    return len(links) == len(set(links))


_STOPS, _STALLS = ("Crash", "PowerLoss"), ("Pause", "DiskStall")
_LINKS = between(GATEWAYS, ("coord",))
_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
MODEL = FaultModel(
    (
        Nodes(GATEWAYS, (*_STOPS, "Pause"), 450),
        Nodes(("coord",), _STOPS + _STALLS, 450),
        Links(_LINKS, _LINK_FAULTS, 450, may_stay_cut=True),
    ),
    until=350,
    timeouts=(50, 200),
    allows=_one_delay_per_link,
)
#: The part of the model that tests one gateway.
BUCKET = FaultModel(
    (
        Nodes(("g1",), ("Crash", "Pause"), 300),
        Links(between(("g1",), ("coord",)), _LINK_FAULTS, 300, may_stay_cut=True),
    ),
    since=1,  # so g1 starts on time, and renews at the multiples of 50 ms that bursts aim at
    until=400,
    timeouts=(200,),
)
#: The part that tests the coordinator. After a short outage, the earlier leases are still valid.
HANDOVERS = FaultModel(
    (
        Nodes(("coord",), _STOPS, 5),
        Nodes(("coord",), _STOPS + _STALLS, 150),
        Links(_LINKS, ("Partition", "Delay", "Duplicate", "Reorder"), 150),
    ),
    since=50,
    until=310,
    sync_ms=(0.2, 0.2, 0.2, 1.0, 8.0),
)


class Ann(Client):
    """Sends requests on schedule, and keeps no history, which the properties do not need."""

    shows = ()  # type: ignore[assignment]

    def on_start(self) -> None:
        self._left = sorted(self.operations, key=lambda op: -(op.at or 0))
        self._request = None
        self.on_timer_begin()

    def on_timer_begin(self) -> None:
        while self._left and (self._left[-1].at or 0) <= self.now + rules.ROUNDING:
            op = self._left.pop()
            self.send(op.to, op.f, key=op.key)
        if self._left:
            self.set_timer("begin", (self._left[-1].at or 0) - self.now)


class ChangesShares(ReservesOnly):
    """A coordinator that changes g1's share often, as if the other gateways' traffic changed."""

    share_of_g1 = 40
    change = 0.0  # the probability of a new share at each renewal

    def on_renew(self, msg: Message) -> None:
        if self.random.random() < self.change:
            self.share_of_g1 = self.random.choice((10, 10, 10, 10, 20, 25, 40, 40))
        self.reply(msg, "grant", share=self.share_of_g1, asked_at=msg.asked_at)


def _run(
    random: Random, nodes: Mapping[str, Node], requests: Mapping[str, Sequence[float]], end: float
) -> Scenario:
    """Return a run in which some clocks are ahead. They are set at 0 ms, and only forward."""
    work = tuple(Op("get", "ann", to=to, at=at) for to, times in requests.items() for at in times)
    ahead = [name for name in nodes if random.random() < 0.2]
    faults = tuple(ClockSkew(name, random.choice((3, 40, 150, 5000)), 0) for name in ahead)
    return Scenario("One limit", {"ann": Ann(operations=work), **nodes}, end, Network(2.0), faults)


def _limiter(classes: Classes) -> dict[str, Node]:
    return {**dict.fromkeys(GATEWAYS, classes["Gateway"]()), "coord": classes["Coordinator"]()}


def _bursts(random: Random, at: float, until: float) -> Iterator[float]:
    """Yield the times of bursts that empty a bucket, with pauses in which it fills."""
    while (at := at + random.choice((121, random.randint(1, 60), random.randint(60, 250)))) < until:
        if random.random() < 0.6:  # arrive just after a lease ends, or just around a grant
            at += -at % 50 + random.choice((-1.75, -1.75, -1.75, 1.75, 2.25))
        yield from [at] * random.choice((1, 3, 6, 9))
        every = random.choice((1, 4, 9, EVERY))  # further requests find any fraction of a token
        for _ in range(random.choice((0, 0, 6, 14))):
            yield (at := at + every)


def bucket(classes: Classes, seed: int, over: float) -> Scenario:
    """Return bursts at one gateway, whose share comes from a supplied coordinator."""
    random = Random(seed)
    coord = ChangesShares(change=random.choice((0.0, 0.2, 0.3, 0.4)))
    requests = {"g1": list(_bursts(random, 0, over + 150))}
    run = _run(random, {"g1": classes["Gateway"](), "coord": coord}, requests, over + 155)
    # A lease only ends if several grants in a row are lost or late.
    noise = Loss(0.75, "coord", "g1"), Reorder(random.choice((200, 400, 400)), "coord", "g1")
    return run.branch(*(fault for fault in noise if random.random() < 0.5))


def handovers(classes: Classes, seed: int, over: float) -> Scenario:
    """Return traffic that moves between gateways, with just enough requests to keep them busy."""
    random, end = Random(seed), int(over) + 205
    first, second, third = random.sample(GATEWAYS, 3)
    moves = random.choice((100, 200, 250, 300))
    requests = {
        first: range(random.choice((0, 0, moves - 40)), random.choice((moves, end)), 90),
        second: range(moves + random.randint(-30, 120), end, 90),
        third: range(random.randrange(end), random.randrange(end), 90),
    }
    run = _run(random, _limiter(classes), requests, end)
    # With timers slightly out of step, one gateway renews just before another one's lease ends.
    for gateway in (second, third):
        late = random.choice((0.5, 49.5, 48, 48, random.randint(1, 49)))
        run = run.branch(Crash(gateway, 0))
        if requests[gateway] or random.random() < 0.3:
            run = run.branch(Restart(gateway, late))
    if random.random() < 0.5:  # the whole lease of the latest grant lies after this restart
        run = run.branch(PowerLoss("coord", moves + 2.3), Restart("coord", moves + 2.5))
    return run


def recovery(classes: Classes, seed: int, over: float, times: int = 1) -> Scenario:
    """Return traffic that changes until the faults stop beginning, and is steady from then on."""
    random, end = Random(seed), over + SETTLE + MEASURED + 5
    busy, requests = random.sample(GATEWAYS, random.randint(1, 3)), {}
    for gateway in GATEWAYS:
        last = times * MODEL.until - random.randint(1, EVERY)
        before = list[int](), [*range(last % 90, last, 90)], [*_bursts(random, 0, last)]
        requests[gateway] = [at for at in random.choice(before) if at < last]
        requests[gateway] += range(last, int(end), EVERY) if gateway in busy else ()
    return _run(random, _limiter(classes), requests, end)


def admits_with_a_token(trace: Trace) -> Verdict:
    """Check the strictest allowance. The others are only needed to name the broken rule."""
    if (strictest := rules.restarts_empty(trace)).ok:
        return strictest
    verdicts = (rules.within_share(trace), rules.leases_end(trace))
    return next((verdict for verdict in verdicts if not verdict.ok), strictest)


_ALWAYS = (no_errors, rules.shares_fit_the_limit, rules.reserve_is_available)
_ALL = (*_ALWAYS, admits_with_a_token, rules.shares_follow_the_traffic)
_GATEWAY = (no_errors, admits_with_a_token, rules.reserve_is_available)
_BUCKET = Search("bucket", bucket, BUCKET, _GATEWAY, runs=700)
_HANDOVERS = Search("handovers", handovers, HANDOVERS, _ALWAYS, runs=560)
_RECOVERY = Search("recovery", recovery, MODEL, _ALL, runs=210)
SEARCHES = (
    _BUCKET,
    _HANDOVERS,
    _RECOVERY,
    long_runs(_BUCKET, 8),
    long_runs(_HANDOVERS, 8),
    long_runs(_RECOVERY, 8, partial(recovery, times=TIMES), late=False),  # one delay per link
    long_outages(_RECOVERY, 15),
)
