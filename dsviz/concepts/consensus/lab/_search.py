"""What the search may do to the servers of lab 11."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from math import inf
from random import Random
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import with_last_save
from dsviz.check.verdict import Verdict
from dsviz.concepts.consensus.lab import _invariants as invariants
from dsviz.concepts.consensus.lab._cluster import SERVERS, WITHIN, App
from dsviz.concepts.consensus.lab._properties import ELECTED, SAFETY
from dsviz.concepts.consensus.lab._situations import ERASED, FIGURE8, LOGS, REPAIRS, RUNS
from dsviz.concepts.consensus.lab._steps import CONFLICT, DEPOSED, LONGER_BUT_OLDER, TWO_CANDIDATES
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
    starts,
)
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Delay
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

MODEL = FaultModel(
    (
        Nodes(SERVERS, ("Crash", "PowerLoss", "Pause"), 250, may_stay_down=True),
        Links(
            between(SERVERS, SERVERS),
            ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
            250,
        ),
    ),
    until=250,
    timeouts=(100, 150),
)
# Split votes can make a correct solution miss the deadline of rule 5, so the search allows more.
RECOVERY = 2 * WITHIN


class Impatient(OpenLoop):
    """A client that sends each request to some of the servers, and does not retry."""

    reach = 1.0  # the probability that a request is also sent to each other server
    refusal_is_final = True

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        request = max(self.waiting)
        for other in SERVERS:
            if other != self.waiting[request].to and self.random.random() < self.reach:
                self.ask_again(other, request)


def _servers(classes: Classes, end: float, **clients: Node) -> Scenario:
    nodes = clients | dict.fromkeys(SERVERS, classes["Raft"]())
    return Scenario("three servers", nodes, end, Network(2.0))


def _traffic(seed: int, until: float, gaps: tuple[int, ...] = (20, 35, 60)) -> Impatient:
    random = Random(seed)
    writes, favorite = random.choice((0.4, 0.7, 1.0, 1.0)), random.choice(("s1", "s1", "s2"))
    times = [*range(65, int(until), random.choice(gaps))]
    times += [at + random.randint(1, 5) for at in times if random.random() < 0.2]  # these overlap
    requests = tuple(
        Op("write", "log", f"w{number}", favorite, at)
        if random.random() < writes
        else Op("read", "log", to=favorite, at=at)
        for number, at in enumerate(sorted(times))
    )
    return Impatient(operations=requests, timeout=5000.0, reach=random.choice((0.4, 1.0)))


def elections(classes: Classes, seed: int, over: float) -> Scenario:
    """Return servers without clients. The run ends with the faults, because it checks safety."""
    return _servers(classes, over + 10)


def logs(classes: Classes, seed: int, over: float) -> Scenario:
    """Return requests during the faults, some of them retried, and a read soon after them."""
    reader = App(operations=(Op("read", "log", to="s1", at=over + 60),), timeout=5000.0)
    random = Random(f"{seed}/retried")
    times = sorted(random.sample(range(60, MODEL.until), random.choice((0, 1, 3))))
    writes = tuple(Op("write", "log", f"x{at}", "s1", at) for at in times)
    app = App(operations=writes, timeout=5000.0)
    return _servers(classes, over + 170, client=_traffic(seed, over), app=app, reader=reader)


def steady(classes: Classes, seed: int, over: float) -> Scenario:
    """Return many requests, and an early write whose first attempt arrives after them all."""
    run = logs(classes, seed, over)
    app = App(operations=(Op("write", "log", "x", "s1", 80),), timeout=5000.0)
    run = replace(run, nodes={**run.nodes, "client": _traffic(seed, 1250, (10,)), "app": app})
    return run.branch(*(Delay(over - 80, "app", server, 79, 2) for server in SERVERS))


def recovery(classes: Classes, seed: int, over: float, busy: float = inf) -> Scenario:
    """Return requests during the faults, and a last write and read that have to succeed."""
    end = over + RECOVERY + 10
    app = App(operations=(Op("write", "log", "z", "s1", over + 1),), timeout=end)
    reader = App(operations=(Op("read", "log", to="s1", at=end - 80),), timeout=end)
    return _servers(classes, end, client=_traffic(seed, min(over, busy)), app=app, reader=reader)


def bare_majority(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same, but one server fails for good after the faults, so both others count."""
    return recovery(classes, seed, over).branch(Crash(Random(seed).choice(SERVERS), over))


def recovers(trace: Trace) -> Verdict:
    """Check that the write and the read that follow the last fault succeed by the end."""
    name, label = "goes on", "the cluster recovers"
    for op in trace.history():
        if op.process in ("app", "reader") and op.status != "ok":
            said = f"the {op.f} that was sent at {op.call_ms:,.0f} ms had not succeeded by "
            said += f"{trace.duration:,.0f} ms, although no fault began or ended after "
            return broken(name, trace, f"{said}{last_fault(trace):,.0f} ms", op, label=label)
    return Verdict(name, "ok", "The cluster recovered.", label=label)


def saves_what_it_confirms(trace: Trace) -> Verdict:
    """Check that a follower has saved something since it first received an entry it confirms."""
    name = "saved first"
    terms: dict[tuple[Any, int], Any] = {}  # by the leader's term and the index
    known: dict[tuple[str, int, Any], float] = {}  # by server, index and term: since when
    for step, saved in with_last_save(trace):
        if step.sends("append_entries") or step.receives("append_entries"):
            for index, entry in invariants._entries(step.data).items():
                terms[step.field("term"), index] = entry[0]
                since = step.time if step.what == "deliver" else -inf
                known.setdefault((step.node, index, entry[0]), since)
        elif step.sends("append_reply") and step.field("success"):
            index = step.field("match_index")
            if saved < known.get((step.node, index, terms.get((step.field("term"), index))), -inf):
                return step.violates(name, f"confirmed entry {index}", "before it had saved it")
    return Verdict(name, "ok", "Every confirmed entry was saved.")


_SAFE = (*SAFETY, saves_what_it_confirms)
_VOTES = (invariants.one_vote_per_term, invariants.leads_with_a_majority)
#: Faults during the first election, which leave the servers with different votes.
_EARLY = FaultModel((replace(MODEL.groups[1], longest=120),), until=70, timeouts=(100,))
_LOGS = Search(
    "logs",
    logs,
    MODEL,
    _SAFE,
    runs=170,
    probes=("read",),
    starts=(*starts(RUNS, CONFLICT, DEPOSED, *REPAIRS), *starts(FIGURE8, ERASED)),
)
_RECOVERY = Search(
    "recovery",
    recovery,
    MODEL,
    (*_SAFE, recovers),
    runs=90,
    starts=starts(replace(RUNS, cluster=recovery), *LOGS[1:4], LONGER_BUT_OLDER),
)
SEARCHES = (
    Search(
        "first election",
        bare_majority,
        _EARLY,
        (*_SAFE, recovers),
        runs=70,
        starts=starts(replace(RUNS, cluster=bare_majority), TWO_CANDIDATES),
    ),
    Search("elections", elections, replace(MODEL, until=150), (*ELECTED[:-1], *_VOTES), runs=250),
    _LOGS,
    _RECOVERY,
    odd_values(_LOGS, 20, writes=("write",)),
    long_runs(_LOGS, 12, steady, times=5),
    # The requests stop early, because a follower is at most dozens of entries behind.
    long_outages(replace(_RECOVERY, cluster=partial(recovery, busy=500)), 15),
)
