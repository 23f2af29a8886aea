"""The playground of lesson 02: its controls, its numbers and its missions."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import combinations
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.checkpointing.checks import _saves, snapshot, snapshot_is_whole
from dsviz.concepts.checkpointing.cluster import Payer
from dsviz.content._cast import Cast
from dsviz.content._wording import playground_text
from dsviz.sim.network import Network
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Trace

_TEXT = playground_text(__file__)

CONTROLS: dict[str, Any] = {
    "A_saves_ms": (100, 900, 10, 500),
    "B_saves_ms": (100, 900, 10, 500),
    "latency_ms": (20, 200, 10, 100),
    "markers": [False, True],
}

ABOUT = dict(_TEXT["about"])

LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's accounts, without markers and with them."""

    plain: type[Payer]
    with_markers: type[Payer]

    def scenario(
        self, A_saves_ms: float, B_saves_ms: float, latency_ms: float, markers: bool
    ) -> Scenario:
        """Return a run in which A and B pay each other. With markers, A starts the snapshot."""
        account = self.with_markers if markers else self.plain
        b_saves = 0.0 if markers else float(B_saves_ms)
        nodes = {
            "A": account(pays=((200, "B", 20), (620, "B", 30)), saves=float(A_saves_ms)),
            "B": account(pays=((340, "A", 50), (760, "A", 70)), saves=b_saves),
        }
        made = Scenario("A cut", nodes, 1300, Network(float(latency_ms)), (), (snapshot_is_whole,))
        return Cast(__file__)(made)

    def numbers(
        self, A_saves_ms: float, B_saves_ms: float, latency_ms: float, markers: bool
    ) -> list[tuple[str, str]]:
        """Return what the snapshot holds in that run, without faults."""
        parts = snapshot(self.scenario(A_saves_ms, B_saves_ms, latency_ms, markers).run(0))
        held = {f"saved by {name}": amount for name, (_, amount) in sorted(parts.items())}
        held["total"] = sum(held.values())
        return [(f"{label}, without faults", f"${amount:,}") for label, amount in held.items()]


def _held(seen: Look) -> int:
    parts = snapshot(seen.trace)
    return sum(amount for _, amount in parts.values()) if len(parts) == 2 else 1000


def _cut_is_inconsistent(trace: Trace) -> bool:
    """Tell whether a payment was sent after the cut and received before it."""
    place = {event.seq: number for number, event in enumerate(trace)}
    cut = {node: place[own[0].seq] for node, own in _saves(trace).items()}
    return any(
        place[event.cause] > cut[event.data.src] and place[event.seq] < cut[event.data.dst]
        for event in trace.select("deliver", kind="money")
    )


def _marker_changed_places(trace: Trace) -> bool:
    """Tell whether a marker overtook a payment on its channel, or a payment a marker."""
    arrivals: dict[int, Event] = {}
    for event in trace.select(("deliver", "flight")):
        arrivals.setdefault(event.data.id, event)  # a late duplicate was not overtaken
    return any(
        first.what == "deliver"
        and first.node == later.node
        and first.data.kind != later.data.kind
        and first.data.id > later.data.id
        for first, later in combinations(arrivals.values(), 2)
    )


def too_little(seen: Look) -> bool:
    """Without markers, the snapshot lacks money."""
    return not seen.settings["markers"] and _held(seen) < 1000


def too_much(seen: Look) -> bool:
    """The cut is inconsistent, and the snapshot holds too much money."""
    return _held(seen) > 1000 and _cut_is_inconsistent(seen.trace)


def far_apart_and_whole(seen: Look) -> bool:
    """Without markers, the accounts save at least 150 ms apart and the total is right."""
    if seen.settings["markers"] or seen.status("the snapshot is whole") != "ok":
        return False
    first, second = (at for at, _ in snapshot(seen.trace).values())
    return abs(first - second) >= 150


def on_its_way(seen: Look) -> bool:
    """A records a payment as channel state."""
    payments = {event.seq for event in seen.trace.select("deliver", node="A", kind="money")}
    changes = seen.trace.select("state", node="A")
    return any(event.cause in payments and "saved" in event.data for event in changes)


def overtaken(seen: Look) -> bool:
    """A marker and a payment arrive out of order, and the snapshot is wrong."""
    return seen.status("the snapshot is whole") == "violated" and _marker_changed_places(seen.trace)


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=too_little),
    Mission(**_TEXT["missions"]["2"], done=too_much),
    Mission(**_TEXT["missions"]["3"], done=far_apart_and_whole),
    Mission(**_TEXT["missions"]["4"], done=on_its_way),
    Mission(**_TEXT["missions"]["5"], done=overtaken),
)
