"""What the search may do to the shop of lab 00."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.your_first_node.lab._cluster import WITHIN, User, shop
from dsviz.concepts.your_first_node.lab._properties import JUDGED
from dsviz.grading._search import FaultModel, Links, Nodes, Search, between, long_runs, odd_values
from dsviz.grading.lab import Classes
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_GROUPS = (
    Nodes(("s1",), ("Crash", "PowerLoss"), 120),
    Links(between(("s1",), ("client",)), ("Cut", "Loss", "Delay", "Duplicate", "Reorder"), 200),
)
MODEL = FaultModel(_GROUPS, until=150, timeouts=(55,))
#: A client that gives up, or backs off without a limit, only fails after a long outage.
OUTAGES = FaultModel((Links(between(("s1",), ("client",)), ("Cut",), 1500),), until=100)


def cluster(classes: Classes, seed: int, over: float, more: int = 0) -> Scenario:
    """Return up to twelve sales and `more`, some of which overlap or have the same amount."""
    random = Random(seed)
    gap = 1 if more else random.choice((1, 1, 1, 49))  # a wide one makes sales simultaneous
    times = sorted(random.choices(range(1, 150 + 9 * more, gap), k=random.randint(1, 12) + more))
    sales = [Op("sale", "", random.choice((5, 5, 12, 30)), "client", at) for at in times]
    end = max(over, times[-1]) + WITHIN + random.choice((0, random.randint(0, 100)))
    end += 4 * more  # an outage can leave a backlog, and each sale needs its syncs
    user = User(operations=(*sales, Op("read", "total", to="s1", at=end)), timeout=2 * end)
    run = shop((), 3, classes, seed, over)
    return replace(run, nodes={**run.nodes, "user": user}, duration=end + 10)


_FAULTS = Search("faults", cluster, MODEL, JUDGED, runs=1250)
SEARCHES = (
    _FAULTS,
    Search("outages", cluster, OUTAGES, JUDGED, runs=50),
    odd_values(_FAULTS, 90, writes=("sale",), values=(0,)),
    long_runs(_FAULTS, 12, partial(cluster, more=140), bursts=False),
)
