"""Six brokers in three racks, and the controller quorum that elects their partitions' leaders.

Only the metadata is simulated. No records flow, and every live replica counts as in sync.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, ClassVar

from dsviz.check.verdict import Verdict
from dsviz.content._wording import Narration
from dsviz.sim.faults import PowerLoss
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
        self.stored[msg.src] = msg.offset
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
    down = {name for fault in trace.faults for name in fault.nodes}
    fenced = set(trace.shown(ACTIVE, "out")[-1][1].split())
    isrs = [set(placement(number)) - fenced for number in range(PARTITIONS)]
    return [number for number, isr in enumerate(isrs) if isr & down or len(isr) < MIN_INSYNC]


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
        listed = ", ".join(f"P{number}" for number in stuck)
        return Verdict(name, "violated", f"No writes succeed on {listed}.", trace.duration)

    faults = (PowerLoss(in_a, at=POWER_LOSS_MS),)
    return Scenario("Rack A loses power", nodes, 200, Network(5), faults, (writable,))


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
