"""What the search may do to the brokers of lab A."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from random import Random

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.dives.lab_messages import steps
from dsviz.dives.message_log.lab._cluster import BROKERS, END, WITHIN, Producer, few_records
from dsviz.dives.message_log.lab._invariants import keeps_committed_records, logs_are_sound
from dsviz.dives.message_log.lab._properties import JUDGED, goes_on, nothing_is_lost
from dsviz.dives.message_log.lab._situations import (
    FOLLOWING,
    REELECTED,
    RUNS,
    STARTING,
    TRUNCATED,
)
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
from dsviz.grading.lab import Classes, Property
from dsviz.sim.faults import Crash, Cut, Delay, Fault, PowerLoss, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
MODEL = FaultModel(
    (
        Nodes(BROKERS, ("Crash", "PowerLoss", "TornWrite", "Pause"), 180, may_stay_down=True),
        Links(between(BROKERS, (*BROKERS, "ctl")), _LINK_FAULTS, 180),
        Links(between(BROKERS, BROKERS), ("Partition", "Cut", "Delay"), 180),
        Links(
            between(BROKERS, ("p1", "p2")), ("Cut", "Loss", "Delay", "Duplicate", "Reorder"), 180
        ),
    ),
    until=150,
    timeouts=(15, 80, 100),
)


def _traffic(random: Random, until: float) -> list[float]:
    """Return when a producer sends: rarely or steadily, and sometimes in one long burst."""
    times = random.sample(range(1, int(until)), random.choice((1, 3, 6, 9)))
    if random.random() < 0.2:
        times += range(times[0] + 1, min(times[0] + 12, int(until)))
    return sorted(times)


def _brokers(classes: Classes, random: Random, over: float, end: float, *last: float) -> Scenario:
    """Return random traffic until `over`. Each producer also sends at the times in `last`."""
    p1, p2 = ([*_traffic(random, over), *last] for _ in range(2))
    reads = sorted(random.sample(range(1, int(over) + 30), 3))
    scenario = few_records(classes, end, p1, p2, reads)
    # A producer that gave up would leave a gap in its sequence numbers.
    patient = {
        name: Producer(operations=node.operations, timeout=end)
        for name, node in scenario.nodes.items()
        if isinstance(node, Producer)
    }
    return replace(scenario, nodes={**scenario.nodes, **patient})


def _out_of_step(random: Random, over: float, end: float) -> list[Fault]:
    """Return faults under which the controller and the brokers disagree about the ISR."""
    # Brokers that hear of each epoch late go on acting in the previous one, alone or together.
    late = random.sample(BROKERS, random.choice((0, 0, 1, 2, 2)))
    faults: list[Fault] = [Delay(random.randint(20, 60), "ctl", name, 0, end) for name in late]
    if random.random() < 0.4:  # another broker is fenced, and rejoins while records arrive
        fenced = random.choice([name for name in BROKERS if name not in late])
        faults.append(Cut(fenced, "ctl", 0, random.randint(95, int(over))))
    return faults


def safety(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a short run. At its end all brokers restart, which shows what their files hold."""
    random, at = Random(seed), over + 65
    restarts = [Restart(name, at + n) for n, name in enumerate(random.sample(BROKERS, 3), 1)]
    # The last records arrive while brokers rejoin the ISR.
    scenario = _brokers(classes, random, over, at + 25, over + 25, over + 45)
    crashes = [Crash(name, at) for name in BROKERS]
    return replace(scenario, faults=(*_out_of_step(random, over, at), *crashes, *restarts))


def long_log(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a `safety` run in which p1 sends 120 records, and then an early one again."""
    scenario = safety(classes, seed, over)
    ops = [Op("produce", "log", f"p1-{n}", "b1", n * over // 120) for n in range(1, 121)]
    ops.append(replace(Random(seed).choice(ops[:3]), at=over + 45))
    return scenario.with_nodes(p1=Producer(operations=tuple(ops), timeout=scenario.duration))


def recovery(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that lasts until both deadlines. In some, nothing is sent after the faults."""
    random = Random(seed)
    last = [over + 1] if random.random() < 0.7 else []
    return _brokers(classes, random, over, over + WITHIN + END + 11, *last)


def _elected_after_power_loss(trace: Trace) -> bool:
    """Return whether the last broker that could lead had lost power, which the rules exclude."""
    losses = [fault for fault in trace.faults if isinstance(fault, PowerLoss)]
    started: dict[tuple[str, int], float] = {}
    known = dict.fromkeys(BROKERS, 1)
    for sent, time, _, msg in steps(trace, "heartbeat", "role") if losses else ():
        if sent and msg.kind == "heartbeat":
            started.setdefault((msg.src, msg.incarnation), time)
        elif sent:
            for leader in msg.isr[:1]:
                since = started.get((leader, known[leader]), 0.0)
                lost = any(leader in one.nodes and since <= one.at <= time for one in losses)
                if lost and msg.incarnations[leader] > known[leader]:
                    return True
            known = msg.incarnations
    return False


def _cannot_recover_in_time(trace: Trace) -> bool:
    """Return whether no running broker may lead, or a delayed message misled the controller."""
    calm = last_fault(trace) + 50
    heard = (row for row in trace if row.what == "deliver" and row.node == "ctl")
    if any(row.time > max(calm, row.info + 5) for row in heard):
        return True
    roles = [step.msg for step in steps(trace, "role") if step.sent]
    return not roles[-1].isr or _elected_after_power_loss(trace)


def _unless(excused: Callable[[Trace], bool], judge: Property) -> Property:
    """Return a property that is undecided in the runs that no correct broker could survive."""

    def lenient(trace: Trace) -> Verdict:
        verdict = judge(trace)
        if verdict.status == "violated" and excused(trace):
            return replace(verdict, status="undecided")
        return verdict

    return lenient


_DEADLINES = (nothing_is_lost, goes_on)
SAFETY = tuple(
    _unless(_elected_after_power_loss, judge)
    for judge in (*JUDGED, keeps_committed_records, logs_are_sound)
    if judge not in _DEADLINES
)
LIVENESS = tuple(_unless(_cannot_recover_in_time, judge) for judge in _DEADLINES)
_DEEP = (*FOLLOWING[3:], REELECTED, TRUNCATED, STARTING[1])
_SAFETY = Search(
    "safety",
    safety,
    MODEL,
    SAFETY,
    runs=210,
    probes=("read",),
    starts=starts(replace(RUNS, cluster=safety), *_DEEP),
)
_RECOVERY = Search("recovery", recovery, MODEL, (*SAFETY, *LIVENESS), runs=75, probes=("read",))
SEARCHES = (
    replace(_SAFETY, storm_share=0),  # its rare bugs need all the runs
    _RECOVERY,
    odd_values(_SAFETY, 30, writes=("produce",), values=("",)),  # the checks need distinct values
    long_runs(_SAFETY, 12, long_log, times=5),
    long_outages(_RECOVERY, 15),
)
