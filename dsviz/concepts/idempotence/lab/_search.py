"""What the search may do to the payment service of lab 05."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.check.explorer.model import end_of
from dsviz.concepts.idempotence.lab import _invariants as invariants
from dsviz.concepts.idempotence.lab._cluster import (
    APIS,
    KEEP,
    SETTLED,
    Auditor,
    Buyer,
    Careless,
    cluster,
)
from dsviz.concepts.idempotence.lab._properties import PROMISES
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Delay, Fault
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_LINKS = between(APIS, ("app", "db", "psp"))
# The faults are over by 300 ms, which leaves a retry time to finish before its request is too old.
MODEL = FaultModel(
    (
        Nodes(APIS, ("Crash", "Pause"), 90, may_stay_down=True),
        Nodes(("app", "db", "psp"), ("Pause",), 90),
        Links(_LINKS, ("Cut", "Loss", "Delay", "Duplicate", "Reorder"), 90),
    ),
    until=110,
    timeouts=(40, 50),
)
#: A long run has its faults only at the end, because no payment may be held up for longer.
CLOSING = replace(MODEL, since=1400, until=1400 + MODEL.until)


def _one_message(faults: Sequence[Fault]) -> bool:
    """With two late messages, db could get both writes of a payment after its key has expired."""
    return len(faults) <= 1 and all((fault.ends or 0) - fault.at < 1 for fault in faults)


EXPIRY = FaultModel(
    (Links(_LINKS, ("Delay",), 1000),), until=130, timeouts=(KEEP, KEEP), allows=_one_message
)


def _over_by(time: float, faults: Sequence[Fault]) -> bool:
    return all(end_of(fault) <= time for fault in faults)


#: Even the first purchase has three attempts left after the longest outage.
OUTAGES = replace(
    MODEL,
    groups=(*MODEL.groups[:2], Links(_LINKS, ("Partition", "Cut"), 90)),
    allows=partial(_over_by, 440),
)
#: One server's requests grow too old while the other finishes them. No key expires meanwhile.
STRAGGLER = FaultModel(
    (
        Nodes(APIS[:1], ("Pause",), 700),
        Links(between(APIS[:1], ("db", "psp")), ("Cut", "Loss"), 700),
    ),
    until=90,
    timeouts=(invariants.OLD,),
    allows=partial(_over_by, KEEP - 20),
)


def shop(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few purchases, some at once and for the same amount, and one after the faults."""
    random = Random(seed)
    times = (*sorted(random.choices(range(1, 90, 3), k=random.randint(1, 4))), over + 1)
    buys = tuple(Op("buy", "", random.choice((10, 10, 25)), "app", at) for at in times)
    end = over + SETTLED + 5
    reads = (Op("read", "ledger", to="db", at=end), Op("read", "charges", to="psp", at=end))
    run = cluster(classes, seed, 0)
    nodes = {
        **run.nodes,
        "buyer": Buyer(operations=buys, timeout=5000.0),
        "audit": Auditor(operations=reads),
    }
    if random.random() < 0.4:
        amounts, sent = random.sample((70, 90), 2), sorted(random.sample(range(1, 70, 2), 2))
        pays = (
            Op("pay", "x1", amount, random.choice(APIS), at)
            for amount, at in zip(amounts, sent, strict=True)
        )
        nodes["other"] = Insistent(operations=tuple(pays), timeout=5000.0)
    return replace(run, nodes=nodes, duration=end + 10)


def busy_shop(classes: Classes, seed: int, over: float) -> Scenario:
    """Return many purchases. A few early attempts arrive long after their retries."""
    random, run = Random(f"{seed}/busy"), shop(classes, seed, over)
    times = (*range(1, CLOSING.until, 12), over + 1)
    buys = tuple(Op("buy", "", random.randint(1, 60), "app", at) for at in times)
    run = replace(run, nodes={**run.nodes, "buyer": Buyer(operations=buys, timeout=5000.0)})
    return run.branch(*(Delay(random.randint(300, 1200), "app", api, 100, 30) for api in APIS))


class Insistent(Careless):
    """Retries at both servers, so that bad luck cannot leave a payment unfinished."""

    def on_timer_again(self, request: int) -> None:
        if request in self.waiting:
            for api in APIS:
                self.ask_again(api, request)
            self.set_timer("again", 50, request=request)


_ALL = (*PROMISES, invariants.buyer_is_answered_once)
_FAULTS = Search("faults", shop, MODEL, (*_ALL, invariants.reused_keys_fail), runs=900)
SEARCHES = (
    _FAULTS,
    Search("expiry", shop, EXPIRY, _ALL, runs=500),
    odd_values(_FAULTS, 30, writes=("buy", "pay"), values=(0,)),
    long_runs(replace(_FAULTS, model=CLOSING), 10, busy_shop, times=1, late=False),
    Search("outages of one server", shop, STRAGGLER, _ALL, runs=150, is_extreme=True),
    long_outages(replace(_FAULTS, model=OUTAGES), 100, times=5),
)
