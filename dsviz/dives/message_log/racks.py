"""Six brokers in three racks, and the controller quorum that elects their partitions' leaders.

Only the metadata is simulated. No records flow, and every live replica counts as in sync.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, ClassVar

from dsviz.check._outages import still_down, unhealed
from dsviz.check.verdict import Verdict
from dsviz.content._cast import Cast
from dsviz.content._wording import Narration
from dsviz.sim.faults import Partition, PowerLoss
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Entry, Log, Status, Table, View, with_label

_stop = Narration(__file__)
RACKS = {"A": ("b1", "b2"), "B": ("b3", "b4"), "C": ("b5", "b6")}
CONTROLLERS = ("q1", "q2", "q3")
ACTIVE = "q1"
PARTITIONS = 6
MIN_INSYNC = 2
HEARTBEAT_MS, SESSION_MS, POWER_LOSS_MS = 20, 70, 50

#: Returns the replicas of a partition, the preferred leader first.
Placement = Callable[[int], Sequence[str]]


class Broker(Node):
    """Sends heartbeats to the active controller."""

    role = "broker"

    def on_start(self) -> None:
        self.on_timer_heartbeat()

    def on_timer_heartbeat(self) -> None:
        self.send(ACTIVE, "heartbeat")
        self.set_timer("heartbeat", HEARTBEAT_MS)


class BaseController(Node):
    """A member of the quorum. q1 is the active one; lesson 11 shows how another would take over."""

    role = "controller"
    assignment: tuple[tuple[str, ...], ...] = ()
    rack = ""
    shows: ClassVar[Any] = ("out",)

    def on_start(self) -> None:
        self.metadata_log: list[str] = []  # each record names a broker that is to be fenced
        self.stored = dict.fromkeys(self.peers, 0)
        self.committed = 0
        self.fenced: set[str] = set()
        self.leaders = [replicas[0] for replicas in self.assignment]
        if self.name != ACTIVE:
            self.on_timer_fetch()
            return
        self.log(f"assigns {', '.join(map(' '.join, self.assignment))}")  # for `_writable`
        for broker in sorted({broker for replicas in self.assignment for broker in replicas}):
            self.set_timer("session", SESSION_MS, broker=broker)  # it may never send a heartbeat

    @property
    def out(self) -> str:
        """Which brokers have been fenced, as the player shows it."""
        return " ".join(["fenced", *sorted(self.fenced)]) if self.fenced else ""

    def advance(self) -> None:
        """Apply the records that a majority of the controllers has."""
        raise NotImplementedError

    def on_heartbeat(self, msg: Message) -> None:
        if msg.src not in self.metadata_log:
            self.set_timer("session", SESSION_MS, broker=msg.src)

    def on_timer_fetch(self) -> None:
        self.send(ACTIVE, "fetch", offset=len(self.metadata_log))
        self.set_timer("fetch", HEARTBEAT_MS)

    def on_fetch(self, msg: Message) -> None:
        self.stored[msg.src] = min(msg.offset, len(self.metadata_log))  # ours is empty at a restart
        self.advance()
        if msg.offset < len(self.metadata_log):
            self.reply(msg, "records", metadata=tuple(self.metadata_log))

    def on_records(self, msg: Message) -> None:
        self.metadata_log = list(msg.metadata)

    def data_views(self) -> list[View]:
        active = self.name == ACTIVE
        views: list[View] = [
            Status(f"rack {self.rack}", "leader" if active else ""),
            Log(
                "Metadata log",
                self.metadata_log,
                lambda broker: Entry(f"fence {broker}", ""),
                first=0,
                solid=self.committed if active else None,
                legend="dashed: not committed",
            ),
        ]
        rows = {
            f"P{number}": (self.leaders[number], " ".join(b for b in all_ if b not in self.fenced))
            for number, all_ in enumerate(self.assignment)
        }
        table = Table("Partitions", rows, ("", "leader", "ISR"))
        return [*views, table] if active else views


def unwritable(trace: Trace, placement: Placement) -> list[int]:
    """Return the partitions that cannot take a write with acks=all at the end of a run."""
    return _stuck(placement, _fenced(trace), _out_of_reach(trace))


def _stuck(placement: Placement, fenced: set[str], down: set[str]) -> list[int]:
    isrs = [set(placement(number)) - fenced for number in range(PARTITIONS)]
    return [number for number, isr in enumerate(isrs) if isr & down or len(isr) < MIN_INSYNC]


def _fenced(trace: Trace) -> set[str]:
    return {broker for _, out in trace.shown(ACTIVE, "out")[-1:] for broker in out.split()[1:]}


def _out_of_reach(trace: Trace) -> set[str]:
    """Return the nodes that are down at the end, or on the smaller side of a partition."""
    down = set(still_down(trace))
    for fault in unhealed(trace):
        if isinstance(fault, Partition):
            down |= min(set(fault.a), set(fault.b or trace.nodes) - set(fault.a), key=len)
    return down


def _writable(trace: Trace) -> list[tuple[float, int]]:
    """Return the partitions that take writes at the end, for the summary of a what-if."""
    found = []
    for note in trace.select("log", node=ACTIVE)[:1]:
        assignment = [one.split() for one in note.data.removeprefix("assigns ").split(", ")]
        stuck = unwritable(trace, assignment.__getitem__)
        found += [(trace.duration, number) for number in range(PARTITIONS) if number not in stuck]
    return found


def _model_limit(trace: Trace, placement: Placement) -> tuple[list[int], str]:
    """Return the partitions that a real cluster could not write, and how our model differs."""
    down, fenced = _out_of_reach(trace), _fenced(trace)
    if len(down & set(CONTROLLERS)) > 1:
        return _stuck(placement, fenced, down), ""
    if ACTIVE in down:
        text = "our model never replaces the active controller. In Kafka, q2 or q3 would take over."
        return _stuck(placement, down, down), text
    beats = trace.select("deliver", kind="heartbeat", since=trace.duration - SESSION_MS)
    back = (fenced & {beat.peer for beat in beats}) - down
    text = "our controller never unfences a broker whose heartbeats have resumed. Kafka's does."
    return _stuck(placement, fenced - back, down), text


def _listed(partitions: Sequence[int]) -> str:
    return ", ".join(f"P{number}" for number in partitions)


def rack_failure(
    controller: type[BaseController], placement: Placement, controller_racks: str = "CBA"
) -> Scenario:
    """Return the run in which rack A loses power. `controller_racks` places q1, q2 and q3."""
    assignment = tuple(tuple(placement(number)) for number in range(PARTITIONS))
    racks: Mapping[str, str] = dict(zip(CONTROLLERS, controller_racks, strict=True))
    nodes: dict[str, Node] = {
        name: controller(assignment=assignment, rack=rack) for name, rack in racks.items()
    }
    for rack, brokers in RACKS.items():
        nodes |= {name: with_label(f"rack {rack}", Broker()) for name in brokers}
    in_a = (*RACKS["A"], *(name for name, rack in racks.items() if rack == "A"))

    def writable(trace: Trace) -> Verdict:
        name, stuck = "partitions accept writes", unwritable(trace, placement)
        if not stuck:
            return Verdict(name, "ok", "Every partition has a leader and a large enough ISR.")
        real, limit = _model_limit(trace, placement)
        if not real:
            text = f"No writes succeed on {_listed(stuck)}. That is only because {limit}"
            return Verdict(name, "undecided", text, _model_limit=True)
        text = f"No writes succeed on {_listed(real)}."
        if others := [number for number in stuck if number not in real]:
            text += f" They also fail on {_listed(others)}, but only because {limit}"
        return Verdict(name, "violated", text, trace.duration)

    faults = (PowerLoss(in_a, at=POWER_LOSS_MS),)
    scenario = Scenario("Rack A loses power", nodes, 200, Network(5), faults, (writable,))
    return Cast(__file__)(scenario)


_BEFORE = _stop.at("racks.healthy", 45)
IN_ORDER = (
    _BEFORE,
    _stop.at("racks-in-order.proposed", 116),
    _stop.at("racks-in-order.too-few", 190),
)
RACK_AWARE = (
    _BEFORE,
    _stop.at("racks-rack-aware.recovered", 190),
)
NO_QUORUM = (
    _BEFORE,
    _stop.at("racks-no-quorum.stuck", 190),
)
