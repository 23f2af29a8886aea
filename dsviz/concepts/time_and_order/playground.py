"""The playground of lesson 21: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.time_and_order import checks, demos
from dsviz.content._wording import playground_text
from dsviz.sim.faults import ClockSkew
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

CONTROLS: dict[str, Any] = {
    "clock": ["wall", "Lamport", "hybrid", "commit wait"],
    "bob_learns_by": ["reading", "phone"],
    "clock_error_ms": (0, 150, 10, 0),
    "epsilon_ms": (0, 100, 10, 50),
}
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `servers` has one for each choice of clock."""

    servers: Mapping[str, type[Node]]

    def _server(self, clock: str, epsilon_ms: float) -> Node:
        kind = self.servers[clock]
        return kind(epsilon=epsilon_ms) if hasattr(kind, "epsilon") else kind()

    def scenario(
        self, clock: str, bob_learns_by: str, clock_error_ms: float, epsilon_ms: float
    ) -> Scenario:
        """Return one question and its reply."""
        story = demos.phone_call if bob_learns_by == "phone" else demos.conversation
        made = story(self._server(clock, epsilon_ms), (clock_error_ms, -clock_error_ms))
        return replace(made, duration=650)

    def numbers(
        self, clock: str, bob_learns_by: str, clock_error_ms: float, epsilon_ms: float
    ) -> list[tuple[str, str]]:
        """Return the timestamps of that run without added faults, and the latency of a write."""
        trace = self.scenario(clock, bob_learns_by, clock_error_ms, epsilon_ms).run(1)
        latency = demos.write_latency(self._server(clock, epsilon_ms))
        rows = [(f"timestamp of '{op.value}'", f"{op.result:,}") for op in checks.posts(trace)]
        return [*rows, ("write latency", f"{latency:.0f} ms")]


def _breaks(seen: Look, check: str, **settings: Any) -> bool:
    return settings.items() <= seen.settings.items() and seen.status(check) == "violated"


def _reply_is_lower(seen: Look) -> bool:
    # A tie violates causal order too, but the mission asks for a lower timestamp.
    timestamps = {op.result for op in checks._stamped(seen.trace)}
    return _breaks(seen, "causal order", clock="wall") and len(timestamps) > 1


def _breaks_real_time(seen: Look, clock: str) -> bool:
    # When Bob reads the question, the player has no verdict on real-time order.
    chosen = seen.settings.get("clock") == clock
    return chosen and checks.real_time_order(seen.trace).status == "violated"


def _cheapest_safe_wait(seen: Look) -> bool:
    wanted = {"clock": "commit wait", "bob_learns_by": "phone"}
    wanted_ms = {"clock_error_ms": 80, "epsilon_ms": 80}
    chosen = (wanted | wanted_ms).items() <= seen.settings.items()
    only_skew = seen.faults == (ClockSkew("a", 80), ClockSkew("b", -80))
    return chosen and only_skew and seen.status("real-time order") == "ok"


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=_reply_is_lower),
    Mission(**_TEXT["missions"]["2"], done=lambda seen: _breaks_real_time(seen, "hybrid")),
    Mission(
        **_TEXT["missions"]["3"], done=lambda seen: _breaks(seen, "causal order", clock="Lamport")
    ),
    Mission(**_TEXT["missions"]["4"], done=lambda seen: _breaks_real_time(seen, "commit wait")),
    Mission(**_TEXT["missions"]["5"], done=_cheapest_safe_wait),
)
