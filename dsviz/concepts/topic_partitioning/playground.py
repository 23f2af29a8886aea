"""The playground of lesson 14: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.topic_partitioning import checks, demos
from dsviz.content._wording import playground_text
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = playground_text(__file__)

CONTROLS: dict[str, Any] = {
    "add": (0, 2, 1, 0),
    "care": ["nobody waits", "draining", "barriers"],
    "skew": [0.0, 1.2, 2.0],
    "salt": [False, True],
    "work_ms": (5, 40, 5, 5),
}

ABOUT = dict(_TEXT["about"])

LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `ways` has a producer and a consumer for each way to grow."""

    partition: type[Node]
    ways: Mapping[str, tuple[type[Node], type[Node]]]
    salting: type[Node]

    def scenario(self, add: int, care: str, skew: float, salt: bool, work_ms: float) -> Scenario:
        """Return a record every 10 ms."""
        producer, consumer = self.ways[care]
        if salt:
            producer = type(self.salting.__name__, (self.salting, producer), {})
        topic = demos.Topic(self.partition, consumer)
        return topic._busy(producer, add, skew, work_ms)

    def numbers(
        self, add: int, care: str, skew: float, salt: bool, work_ms: float
    ) -> list[tuple[str, str]]:
        """Return measurements of that run without faults."""
        trace = self.scenario(add, care, skew, salt, work_ms).run(0)
        lags = ", ".join(map(str, demos.peak_lags(trace).values()))
        return [
            ("peak lag of each partition", lags),
            ("keys out of order", str(len(checks.disordered(trace)))),
        ]


def _falls_behind(seen: Look) -> bool:
    lags = demos.peak_lags(seen.trace).values()
    return not seen.faults and max(lags) >= 20 and min(lags) <= 5


def _grew_during_pause(trace: Trace) -> bool:
    """Return whether a consumer was paused when the controller added the partitions."""
    return any(
        trace.nodes[str(pause.node)] == "consumer"
        and not any(
            end.seq > pause.seq
            for what in ("resume", "crash")
            for end in trace.select(what, node=pause.node, until=growth.time)
        )
        for growth in trace.select("timer", node="ctl")[:1]
        for pause in trace.select("pause", until=growth.time)
    )


def _kept_order(seen: Look) -> bool:
    if not seen.settings["add"] or seen.settings["care"] != "barriers":
        return False
    if any(seen.trace.select(what, node="p") for what in ("pause", "crash")):
        return False
    # Otherwise the order may be intact only because no record of a new partition was processed.
    passed = any(row.peer in ("c3", "c4") for row in seen.trace.select("deliver", kind="apply"))
    return passed and _grew_during_pause(seen.trace) and seen.status("each key in order") == "ok"


def overtaken(seen: Look) -> bool:
    """Topic partitions were added, and a key is out of order."""
    return seen.settings["add"] > 0 and _disorder(seen)


def split_apart(seen: Look) -> bool:
    """No topic partition was added, and a key is out of order all the same."""
    return seen.settings["add"] == 0 and _disorder(seen)


def _disorder(seen: Look) -> bool:
    return seen.status("each key in order") == "violated"


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=_falls_behind),
    Mission(**_TEXT["missions"]["2"], done=overtaken),
    Mission(**_TEXT["missions"]["3"], done=_kept_order),
    Mission(**_TEXT["missions"]["4"], done=split_apart),
)
