"""The playground of lesson 18: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.write_ahead_log import demos
from dsviz.content._wording import playground_text
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

_BATCH = "transfers per sync"

CONTROLS: dict[str, Any] = {
    "transfers_per_s": (50, 5000, 50, 1000),
    "fsync_ms": (1.0, 10.0, 0.5, 5.0),
    "commit": ["group", "each", "interval", "never", "no log"],
    "interval_ms": (100, 1000, 100, 200),
    "on_error": ["panic", "retry"],
    "recovery": ["images", "stop", "skip"],
}
#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's `database`, combined with the subclass in `changes` for each choice."""

    database: type[Node]
    changes: Mapping[str, type[Node]]

    def scenario(
        self, fsync_ms: float, commit: str, interval_ms: float, on_error: str, recovery: str
    ) -> Scenario:
        """Return eight transfers to watch, with a checkpoint halfway."""
        database = self._database(commit, interval_ms, on_error, recovery)
        transfers = demos._in_turn(range(30, 350, 40), amount=10)
        bank = demos._bank("A bank", database, transfers, (), checkpoint_at=170, audit_at=480)
        return replace(bank, sync_ms=fsync_ms)

    def numbers(
        self,
        transfers_per_s: float,
        fsync_ms: float,
        commit: str,
        interval_ms: float,
        on_error: str,
        recovery: str,
    ) -> list[tuple[str, str]]:
        """Return measurements of 1,000 transfers that end in a power loss."""
        database = self._database(commit, interval_ms, on_error, recovery)
        trace = demos.random_load(database, transfers_per_s, fsync_ms)
        end = trace.faults[0].at
        syncs = sum(demos._LOAD_BEGINS < event.time < end for event in trace.select("synced"))
        return [
            (_BATCH, f"{len(demos._waits(trace)) / syncs:.1f}" if syncs else "no syncs"),
            ("mean latency of a transfer", f"{demos.mean_latency(trace):,.1f} ms"),
            ("acknowledged transfers per second", f"{demos.throughput(trace):,.0f}"),
            ("acknowledged transfers lost in the power loss", f"{demos.missing(trace):,}"),
        ]

    def _database(self, commit: str, interval_ms: float, *choices: str) -> Node:
        chosen = ("interval" if commit == "never" else commit, *choices)
        bases = [self.changes[choice] for choice in chosen if choice in self.changes]
        kind: type[Node] = type(self.database.__name__, (*bases, self.database), {})
        return kind(sync_every=interval_ms if commit == "interval" else 0)


def _batches_of_25(seen: Look) -> bool:
    batch = seen.numbers[_BATCH]
    return seen.settings["commit"] == "group" and batch != "no syncs" and 24 <= float(batch) <= 26


def loses(seen: Look) -> bool:
    """The log is synced now and then, power is lost, acknowledged transfers are gone."""
    lost = seen.status("acked transfers survive") == "violated"
    return seen.settings["commit"] == "interval" and lost


def kills_and_loses_nothing(seen: Look) -> bool:
    """The log is never synced, the process is killed and comes back, and nothing is lost."""
    whole = seen.status("acked transfers survive") == "ok"
    back = _any(seen, "Restart") and any(op.status == "ok" for op in seen.trace.history()[-1:])
    return seen.settings["commit"] == "never" and _any(seen, "Crash") and back and whole


def half_a_transfer(seen: Look) -> bool:
    """No log, and the books do not balance."""
    broken = seen.status("the books balance") == "violated"
    return seen.settings["commit"] == "no log" and broken


def silent_loss(seen: Look) -> bool:
    """A failed sync is tried again, and what it lost is missing after a power loss."""
    lost = seen.status("acked transfers survive") == "violated"
    failed = _any(seen, "DiskFailure") and seen.settings["on_error"] == "retry"
    return failed and lost and seen.settings["commit"] == "group"


def _any(seen: Look, kind: str) -> bool:
    return any(type(fault).__name__ == kind and "db" in fault.nodes for fault in seen.faults)


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=loses),
    Mission(**_TEXT["missions"]["2"], done=kills_and_loses_nothing),
    Mission(**_TEXT["missions"]["3"], done=_batches_of_25),
    Mission(**_TEXT["missions"]["4"], done=half_a_transfer),
    Mission(**_TEXT["missions"]["5"], done=silent_loss),
)
