"""The playground of lesson 01: its controls, its numbers and its missions."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.immutability import checks, demos
from dsviz.concepts.immutability.cluster import CHAIR
from dsviz.content._wording import playground_text
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

#: For `Playground(playground, numbers, **CONTROLS)`.
CONTROLS: dict[str, Any] = {
    "store": ["overwrites", "keeps versions"],
    "gap_ms": (0, 60, 5, 10),
    "keeps_ms": (50, 600, 50, 600),
    "pins": [False, True],
}

#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])

#: What is shown for a control or a choice. Saved addresses hold the ids on the left.
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's stores."""

    overwriting: type[Node]
    collecting: type[Node]
    pinning: type[Node]

    def scenario(self, store: str, gap_ms: float, keeps_ms: float, pins: bool) -> Scenario:
        """Return six writes and eight reads."""
        versioned = (self.pinning if pins else self.collecting)(retention=keeps_ms)
        made = demos.shop(self.overwriting() if store == "overwrites" else versioned, gap_ms)
        return replace(made, checks=(*made.checks, checks.reads_succeed))

    def numbers(
        self, store: str, gap_ms: float, keeps_ms: float, pins: bool
    ) -> list[tuple[str, str]]:
        """Return measurements of that run without faults."""
        trace = self.scenario(store, gap_ms, keeps_ms, pins).run(0)
        kept = 1 if store == "overwrites" else trace.shown("store", "kept")[-1][1]
        return [
            ("torn reads", str(len(list(checks.torn(trace))))),
            ("versions kept at the end", str(kept)),
        ]


def never_offered(seen: Look) -> bool:
    """Somebody saw an offer that nobody made."""
    # Both fields must come from real offers, because a corrupted value is not a torn read.
    prices = dict([CHAIR, *(op.value for op in seen.trace.history() if op.f == "write")])
    results = (op.result for op in checks.torn(seen.trace))
    mixed = any(name in prices and price in prices.values() for name, price in results)
    return seen.settings["store"] == "overwrites" and mixed


def whole_all_the_same(seen: Look) -> bool:
    """A reader that stood still saw a whole offer."""
    return seen.settings["store"] == "keeps versions" and bool(_pauses(seen)) and _all_read(seen)


def too_old(seen: Look) -> bool:
    """A version was deleted before its reader had done."""
    failed = (op for op in checks._reads(seen.trace) if op.status == "fail")
    # A corrupted version number or a restart of the store can also make a read fail.
    return any(
        (op.return_ms or 0.0) - (op.call_ms or 0.0) > seen.settings["keeps_ms"]
        and not checks._spans_a_restart(seen.trace, op)
        for op in failed
    )


def pinned(seen: Look) -> bool:
    """Short retention, a long pause in the middle of a read, and no read fails."""
    interrupted = any(_is_between_requests(seen, at) for at in _pauses(seen))
    return seen.settings["keeps_ms"] <= 100 and interrupted and whole_all_the_same(seen)


def _pauses(seen: Look) -> list[float]:
    """Return when each of the reader's long pauses began."""
    pauses = [fault for fault in seen.faults if type(fault).__name__ == "Pause"]
    return [fault.at for fault in pauses if fault.duration >= 150 and "r" in fault.nodes]


def _is_between_requests(seen: Look, at: float) -> bool:
    """Return whether the reader had asked for a name, but not yet for its price."""
    sent = [e.data for e in seen.trace.select("deliver", kind="read") if e.sent_at <= at]
    return bool(sent) and max(sent, key=lambda request: request.id).key == "name"


def _all_read(seen: Look) -> bool:
    """Count the successes, because a reader that is down or cut off has no failures either."""
    return sum(op.f == "read" and op.status == "ok" for op in seen.trace.history()) == demos._READS


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=never_offered),
    Mission(**_TEXT["missions"]["2"], done=whole_all_the_same),
    Mission(**_TEXT["missions"]["3"], done=too_old),
    Mission(**_TEXT["missions"]["4"], done=pinned),
)
