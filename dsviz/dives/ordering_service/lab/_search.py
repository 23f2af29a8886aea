"""What the search may do to the ticket shop of lab C."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from random import Random

from dsviz.check.explorer.model import end_of
from dsviz.dives.ordering_service.lab._cluster import DESKS, Buyers, Wishes, cluster
from dsviz.dives.ordering_service.lab._properties import BEFORE, LIMIT, money_is_right
from dsviz.dives.ordering_service.lab._search_properties import (
    EMAILS,
    PAYMENTS,
    SEATING,
    mailed_once,
)
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Cut, Delay, Duplicate, Fault, Loss, Pause, PowerLoss, Reorder, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

_STOPS = ("Crash", "PowerLoss", "Pause")
_NOISE = ("Cut", "Loss", "Delay", "Duplicate", "Reorder")


def _model(nodes: tuple[str, ...], peers: tuple[str, ...], until: int, longest: int) -> FaultModel:
    groups = (Nodes(nodes, _STOPS, longest), Links(between(nodes, peers), _NOISE, longest))
    return FaultModel(groups, until, timeouts=(20, 40, LIMIT))


def _short_pauses(faults: Sequence[Fault]) -> bool:
    """The given service's work is quadratic in a pause's backlog, which would look like a loop."""
    pauses = [one for one in faults if isinstance(one, Pause)]
    return all(sum(one.duration for one in pauses if desk in one.nodes) <= 130 for desk in DESKS)


# Deadlines count from the last fault of any node, so most searches hit only one program.
_SERVICE = replace(_model(DESKS, ("buyers", "store", "cashier"), 120, 100), allows=_short_pauses)
_SAGA = _model(("cashier",), (*DESKS, "store", "psp"), 220, 250)
_MAILER = _model(("mailer",), ("store", "post"), 180, 100)
_ALL = replace(_SAGA, groups=(*_SERVICE.groups, *_SAGA.groups, *_MAILER.groups))
_TALKS = (
    (DESKS, ("store",)),
    (DESKS, ("cashier",)),
    *2 * [(("cashier",), ("psp",))],  # twice, because it carries both charges and refunds
    (("mailer",), ("post",)),
)


class FickleSaga(Wishes):
    """Stands in for the saga, and soon asks for any change, whether it is allowed or not."""

    def on_events(self, msg: Message) -> None:
        self.position = msg.after + len(msg.events)
        self.newest |= {one["order"]: one for one in msg.events if one["type"] != "refused"}
        for order in self.random.sample(list(self.newest), min(2, len(self.newest))):
            for to in self.random.sample(list(BEFORE), 2):
                self.send(self.random.choice(DESKS), "change", order=order, to=to)


def _orders(random: Random, count: int, span: int, slow: float) -> list[Op]:
    """Return orders whose names are not sorted. The provider is slow for a share of them."""
    numbers = (4 * n + 2 * (random.random() >= slow) for n in random.sample(range(30), count))
    names = [f"o{number + 1}" if random.random() < 0.5 else f"o{number}" for number in numbers]
    return [
        Op("order", "hall", one, random.choice(DESKS), random.randint(1, span)) for one in names
    ]


def _retries(random: Random, orders: list[Op], count: int, until: float) -> list[Op]:
    """Return late retries, which find their orders in any status."""
    return [
        replace(op, to=random.choice(DESKS), at=random.randint(int(op.at or 0), int(until)))
        for op in random.choices(orders, k=count)
    ]


def _shop(classes: Classes, orders: list[Op], end: float, *absent: str) -> Scenario:
    shop = cluster(classes, 0, 0)
    nodes = {name: node for name, node in shop.nodes.items() if name not in absent}
    # The buyers retry only one of two orders that begin at the same instant.
    apart = (replace(op, at=(op.at or 0) + n / 100) for n, op in enumerate(orders))
    ops = tuple(sorted(apart, key=lambda op: op.at or 0))
    nodes["buyers"] = Buyers(operations=ops, timeout=end)
    return replace(shop, nodes=nodes, duration=end)


def _noisy(shop: Scenario, random: Random, model: FaultModel, chance: float) -> Scenario:
    """Add several kinds of noise at once, because retries hide any one of them."""
    if random.random() >= chance:
        return shop
    faults: list[Fault] = []
    often = random.choice((0.4, 0.9))
    for link in (link for one in model.groups if isinstance(one, Links) for link in one.pairs):
        when = (*link, 0, model.until)
        late = random.choice((Delay, Reorder))(random.choice((10, 25, 45)), *when)
        kinds = ((Loss(0.4, *when), often), (Duplicate(0.7, *when), often), (late, 0.4))
        faults += [fault for fault, share in kinds if random.random() < share]
    return replace(shop, faults=tuple(faults))


def seats(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few orders or too many. The run ends soon, because it checks only safety."""
    random = Random(seed)
    orders = _orders(random, random.choice((3, 6, 15)), random.choice((60, 120)), 0)
    orders += _retries(random, orders, 6, over + 30)
    classes = {**classes, "BookingSaga": FickleSaga}
    return _noisy(_shop(classes, orders, over + 60, "psp", "mailer", "post"), random, _SERVICE, 0.5)


def payments(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few orders, whose holds expire during the faults."""
    random = Random(seed)
    orders = _orders(random, random.randint(1, 4), random.choice((10, 100)), 0.5)
    return _noisy(_shop(classes, orders, over + 230, "mailer", "post"), random, _SAGA, 0.3)


def emails(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few orders whose emails are due at about the same time."""
    random = Random(seed)
    orders = _orders(random, random.randint(3, 7), 30, 0.1)
    return _noisy(_shop(classes, orders, over + 230), random, _MAILER, 0.7)


def restarts(classes: Classes, seed: int, over: float) -> Scenario:
    """Return more emails than `post` remembers, and a power loss after most of them."""
    random = Random(seed)
    orders = _orders(random, random.choice((12, 15)), 150, random.choice((0, 0.3)))
    at = random.randint(265, 310)
    faults: list[Fault] = [PowerLoss("mailer", at), Restart("mailer", at + 1)]
    if random.random() < 0.6:  # the mailer is then still working through a backlog
        faults.append(Cut("mailer", "post", 0, 180))
    return replace(_shop(classes, orders, over + 50), faults=tuple(faults))


def long_sale(classes: Classes, seed: int, over: float) -> Scenario:
    """Return 110 orders and very late retries. Most holds expire, so seats are sold many times."""
    random = Random(seed)
    names = (f"o{4 * n + 2 * (random.random() < 0.1)}" for n in random.sample(range(300), 110))
    orders = [
        Op("order", "hall", one, random.choice(DESKS), 1 + 14 * n) for n, one in enumerate(names)
    ]
    orders += [replace(op, at=over + 30) for op in (*orders[:2], *random.sample(orders[2:], 4))]
    return _shop(classes, orders, over + 300)


def outages(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few orders, and an outage between two programs that outlasts every deadline."""
    random = Random(seed)
    orders = _orders(random, random.randint(2, 4), random.choice((10, 100)), 0.5)
    at, ms = random.choice((0, random.randint(0, 160))), random.randint(300, 500)
    senders, receivers = random.sample(random.choice(_TALKS), 2)
    cuts = tuple(Cut(src, dst, at, ms) for src in senders for dst in receivers)
    shop = _shop(classes, orders + _retries(random, orders, 1, at + ms), max(over, at + ms) + 250)
    return replace(shop, faults=cuts)


def slow_links(classes: Classes, seed: int, over: float) -> Scenario:
    """Return several slow links at once, whose messages arrive after the shop has moved on."""
    random, faults = Random(seed), list[Fault]()
    orders = _orders(random, random.choice((3, 6, 12)), 100, random.choice((0, 0.3)))
    for talk in random.sample(list(dict.fromkeys(_TALKS)), random.randint(1, 3)):
        senders, receivers = random.sample(talk, 2)
        kind, ms = random.choice((Delay, Delay, Reorder)), random.randint(40, 300)
        when = random.randint(0, 100), random.randint(20, 200)
        faults += (kind(ms, src, dst, *when) for src in senders for dst in receivers)
    return _shop(classes, orders, max(over, *map(end_of, faults)) + 250).branch(*faults)


# It leaves out the deadlines, which allow for a backlog of only a dozen orders.
_SALE = Search(
    "sale",
    long_sale,
    replace(_ALL, allows=_short_pauses),
    (*SEATING, money_is_right, mailed_once),
    runs=0,
)
_EMAILS = Search("emails", emails, _MAILER, EMAILS, runs=90)
_BLIPS = FaultModel((Nodes(("cashier", "mailer"), _STOPS, 30),), until=220)
SEARCHES = (
    Search("seats", seats, _SERVICE, SEATING, runs=90, probes=("order",)),
    Search("payments", payments, _SAGA, PAYMENTS, runs=170),
    _EMAILS,
    Search("restarts", restarts, replace(_MAILER, since=150, until=330), EMAILS, runs=40),
    Search("outages", outages, _ALL, EMAILS, runs=100),
    long_runs(_SALE, 12, times=8),
    Search("slow links", slow_links, _BLIPS, _SALE.properties, runs=80, is_extreme=True),
    long_outages(replace(_EMAILS, model=replace(_SAGA, groups=_SAGA.groups + _MAILER.groups)), 15),
)
