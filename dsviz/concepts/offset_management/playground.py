"""The playground of lesson 15: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.offset_management.cluster import BaseConsumer, Broker, _connected
from dsviz.concepts.offset_management.demos import (
    _delivered,
    _group,
    _skips,
    _unhandled,
    repeated,
    skipped,
)
from dsviz.content._wording import playground_text
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

_HIGHEST, _LOWEST = "highest finished", "lowest unfinished"
_BACKLOG, _ARRIVALS = 20, tuple(range(20, 901, 20))

CONTROLS: dict[str, Any] = {
    "commits": ["after", "before", _LOWEST, _HIGHEST],
    "workers": (1, 4, 1, 1),
    "slow_ms": (10, 400, 10, 10),
    "reset": ["earliest", "latest"],
    "forgets_ms": (500, 2000, 100, 2000),
}

#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `consumers` has one for each way to commit."""

    consumers: Mapping[str, type[BaseConsumer]]

    def scenario(
        self, commits: str, workers: int, slow_ms: float, reset: str, forgets_ms: float
    ) -> Scenario:
        """Return a run in which 20 records are waiting, and another arrives every 20 ms."""
        kind = self.consumers[commits]
        slow = {10: slow_ms}
        node = _connected(kind, 15, 500, workers=workers, slow=slow, auto_offset_reset=reset)
        broker = Broker(backlog=_BACKLOG, arrivals=_ARRIVALS, batch_size=5)
        return _group("playground", node, broker, 1400, retention=forgets_ms, latency=1)

    def numbers(
        self, commits: str, workers: int, slow_ms: float, reset: str, forgets_ms: float
    ) -> list[tuple[str, str]]:
        """Return the worst results of five runs with a crash, and the commits of one without."""
        scenario = self.scenario(commits, workers, slow_ms, reset, forgets_ms)
        crashes = [(Crash("c", at), Restart("c", at + 20)) for at in range(70, 400, 80)]
        runs = [scenario.run(0, faults=faults) for faults in crashes]
        return [
            ("most records skipped by a crash", str(max(map(skipped, runs)))),
            ("most records repeated after a crash", str(max(map(repeated, runs)))),
            ("commits without a crash", str(len(_delivered(scenario.run(0), "commit")))),
        ]


def _has_everything(seen: Look) -> bool:
    """A consumer that is still down has skipped nothing, and repeated little, only so far."""
    return not _unhandled(seen.trace, _BACKLOG + len(_ARRIVALS))


def _skips_some(seen: Look) -> bool:
    return seen.settings["commits"] == "before" and skipped(seen.trace) > 0


def _repeats_some(seen: Look) -> bool:
    return repeated(seen.trace) >= 3 and _has_everything(seen)


def _skips_exactly_one(seen: Look) -> bool:
    return seen.settings["commits"] == _HIGHEST and skipped(seen.trace) == 1


def _forgotten(seen: Look) -> bool:
    resets = {offset for _, _, offset in _delivered(seen.trace, "reset")}
    return sum(len(gone) for _, _, offset, gone in _skips(seen.trace) if offset in resets) >= 10


def _survives(seen: Look) -> bool:
    busy = seen.settings["workers"] == 4 and seen.settings["slow_ms"] >= 200
    crashed = bool(seen.trace.select("crash", node="c"))
    return busy and crashed and _has_everything(seen) and 0 < repeated(seen.trace) <= 12


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=_skips_some),
    Mission(**_TEXT["missions"]["2"], done=_repeats_some),
    Mission(**_TEXT["missions"]["3"], done=_skips_exactly_one),
    Mission(**_TEXT["missions"]["4"], done=_forgotten),
    Mission(**_TEXT["missions"]["5"], done=_survives),
)
