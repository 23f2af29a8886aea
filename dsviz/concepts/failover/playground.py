"""The playground of lesson 03: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.failover import demos
from dsviz.content._wording import playground_text
from dsviz.sim.faults import Crash, Fault, Partition, Pause
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

_FAULT_AT = 230  # ms

CONTROLS: dict[str, Any] = {
    "timeout_ms": (100, 600, 50, 200),
    "beat_ms": [50, 25, 100],
    "database": ["no lease", "lease", "synchronous"],
}
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `databases` has one for each choice of database."""

    databases: Mapping[str, type[Node]]
    monitor: type[Node]

    def scenario(self, timeout_ms: float, beat_ms: float, database: str) -> Scenario:
        """Return a run to watch, which leaves time for a failover after the last write."""
        scenario = demos._pair("Playground", *self._nodes(timeout_ms, beat_ms, database), 1300)
        return replace(demos._named(scenario), duration=2000)

    def numbers(self, timeout_ms: float, beat_ms: float, database: str) -> list[tuple[str, str]]:
        """Return measurements of a crash, a partition and a lossy network."""
        run = self.scenario(timeout_ms, beat_ms, database)
        crash = run.run(1, [Crash("a", at=_FAULT_AT)])
        acks = [e.time for e in crash.select("deliver", kind="ok") if e.data.src == "b"]
        downtime = f"{acks[0] - _FAULT_AT:.0f} ms" if acks else "writes do not resume"
        split = run.run(1, [Partition(("a", "c1"), at=_FAULT_AT, duration=1000)])
        lossy = demos.lossy_network(*self._nodes(timeout_ms, beat_ms, database), 0.3, 20_000).run(1)
        return [
            ("downtime after the leader crashes", downtime),
            ("acknowledged writes lost in a 1 s partition", str(len(demos.lost(split)))),
            ("false alarms in 20 s, at 30% loss", str(demos.failovers(lossy))),
        ]

    def _nodes(self, timeout: float, interval: float, database: str) -> tuple[Node, Node]:
        lease = {} if database == "no lease" else {"lease": 0.75 * timeout}
        return self.databases[database](interval=interval, **lease), self.monitor(timeout=timeout)


def _leaders(seen: Look) -> str:
    """Return the names of the successive leaders, such as "aba"."""
    return "".join(name for _, _, name in demos.leaders(seen.trace))


def _split_brain(seen: Look) -> bool:
    return seen.settings["database"] == "no lease" and seen.status("one leader acks") == "violated"


def _lost_with_a_lease(seen: Look) -> bool:
    return (
        seen.settings["database"] != "no lease"
        and seen.status("acked writes survive") == "violated"
    )


def _only_hits_the_monitor(fault: Fault, nodes: Iterable[str]) -> bool:
    if isinstance(fault, Partition):
        return {"monitor"} in (set(fault.a), set(fault.b) or set(nodes) - set(fault.a))
    return "monitor" in fault.nodes


def _false_alarm(seen: Look) -> bool:
    healthy = all(_only_hits_the_monitor(one, seen.trace.nodes) for one in seen.faults)
    return healthy and seen.settings["database"] != "no lease" and "b" in _leaders(seen)


def _outlasts_a_pause(seen: Look) -> bool:
    long = [one for one in seen.faults if isinstance(one, Pause) and one.duration >= 300]
    return any("a" in one.nodes for one in long) and "b" not in _leaders(seen)


def _fails_back(seen: Look) -> bool:
    return seen.status("acked writes survive") == "ok" and "ba" in _leaders(seen)


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=_split_brain),
    Mission(**_TEXT["missions"]["2"], done=_lost_with_a_lease),
    Mission(**_TEXT["missions"]["3"], done=_false_alarm),
    Mission(**_TEXT["missions"]["4"], done=_outlasts_a_pause),
    Mission(**_TEXT["missions"]["5"], done=_fails_back),
)
