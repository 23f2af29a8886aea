"""The playground of lesson 16: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.consumer_groups import demos
from dsviz.concepts.consumer_groups.cluster import Database
from dsviz.concepts.consumer_groups.demos import Kind
from dsviz.content._wording import playground_text
from dsviz.sim.faults import Corrupt, Duplicate, Reorder
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

_TEXT = playground_text(__file__)

CONTROLS: dict[str, Any] = {
    "protocol": ["eager", "cooperative", "KIP-848", "static"],
    "consumers": (1, 6, 1, 3),
    "partitions": (1, 12, 1, 6),
    "session_ms": (2000, 20_000, 1000, 5000),
    "max_poll_records": (10, 100, 5, 10),
    "poll_ms": (2000, 20_000, 1000, 5000),
    "generation_check": [True, False],
    "token": [False, True],
}
#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `protocols` has a consumer and a coordinator for each choice."""

    protocols: Mapping[str, tuple[Kind, Kind]]
    unchecked: Kind
    fenced: Kind

    def scenario(
        self,
        protocol: str,
        consumers: int,
        partitions: int,
        session_ms: float,
        max_poll_records: int,
        poll_ms: float,
        generation_check: bool,
        token: bool,
    ) -> Scenario:
        """Return 30 seconds of a group that works on a backlog."""
        consumer, coordinator = self.protocols[protocol]
        if not generation_check:
            coordinator = type(self.unchecked.__name__, (self.unchecked, coordinator), {})
        one = consumer(
            writes=True,
            record_ms=100,
            max_poll_records=max_poll_records,
            max_poll_interval_ms=poll_ms,
        )
        nodes = {f"c{n + 1}": one for n in range(consumers)}
        coord = coordinator(
            partitions=partitions, founders=tuple(nodes), session_timeout_ms=session_ms
        )
        made = demos.group(f"A consumer group, {protocol}", nodes, coord, 30_000)
        return demos._with_database(demos._named(made), self.fenced if token else Database)

    def numbers(
        self,
        protocol: str,
        consumers: int,
        partitions: int,
        session_ms: float,
        max_poll_records: int,
        poll_ms: float,
        generation_check: bool,
    ) -> list[tuple[str, str]]:
        """Return measurements of the same run without faults."""
        settings = (protocol, consumers, partitions, session_ms, max_poll_records, poll_ms)
        trace = self.scenario(*settings, generation_check, token=False).run(1)
        busy = {one.consumer for one in demos.fetched(trace)}
        return [
            ("records committed", f"{demos.committed(trace):,}"),
            ("records fetched again", f"{demos._repeats(trace):,}"),
            ("rebalances", str(demos._rebalances(trace))),
            ("idle consumers", str(consumers - len(busy))),
        ]


def _is_like_kafka(seen: Look) -> bool:
    """Return whether a run avoids what our model leaves out: TCP and durable membership."""
    if any(isinstance(fault, Corrupt | Duplicate | Reorder) for fault in seen.faults):
        return False
    return not any(event.time for event in seen.trace.select("start", node="coord"))


def _two_owners(seen: Look) -> bool:
    if not _is_like_kafka(seen):
        return False
    owners = demos._owners(seen.trace).values()
    return any(begin < end for spans in owners for (_, end, _), (begin, _, _) in pairwise(spans))


def _assignments(seen: Look, until: float) -> list[Message]:
    """Return the assignments that the coordinator had sent by this time, in order."""
    events = seen.trace.select(("deliver", "drop", "flight"), kind="assign")
    return [e.data for e in sorted(events, key=lambda e: e.sent_at) if e.sent_at <= until]


def _was_replaced(seen: Look, msg: Message, partition: str, time: float) -> bool:
    """Return whether a later generation had given the sender's partition to another biller."""
    return any(
        one.generation > msg.generation and one.dst != msg.src and partition in one.offsets
        for one in _assignments(seen, time)
    )


def _goes_back(seen: Look) -> bool:
    stored: dict[str, int] = {}
    for event in demos._accepted(seen.trace, "commit"):
        lowered = [p for p, offset in event.data.offsets.items() if offset < stored.get(p, 0)]
        if any(_was_replaced(seen, event.data, p, event.time) for p in lowered):
            return True
        stored.update(event.data.offsets)
    return False


def _fenced_zombie(seen: Look) -> bool:
    accepted = {e.seq for e in demos._accepted(seen.trace, "write")}
    rejected = [e for e in seen.trace.select("deliver", kind="write") if e.seq not in accepted]
    fenced = any(_was_replaced(seen, e.data, e.data.partition, e.sent_at) for e in rejected)
    return fenced and demos.damage(seen.trace) == "neither"


def _works_for_nothing(seen: Look) -> bool:
    since = seen.trace.duration - 20_000
    if seen.faults or any(e.time > since for e in demos._accepted(seen.trace, "commit")):
        return False
    return any(one.time > since for one in demos.fetched(seen.trace))


def _standby_takes_over(seen: Look) -> bool:
    if seen.settings["consumers"] <= seen.settings["partitions"]:
        return False
    records = demos.fetched(seen.trace)
    for crash in seen.trace.select("crash"):
        shares = {one.dst: one.offsets for one in _assignments(seen, crash.time)}
        idle = {biller for biller, share in shares.items() if not share}
        readers = (r.consumer for r in records if r.time > crash.time)
        first = next((one for one in readers if one in idle or one == crash.node), None)
        if shares.get(str(crash.node)) and first in idle:
            return True
    return False


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=_two_owners),
    Mission(**_TEXT["missions"]["2"], done=_goes_back),
    Mission(**_TEXT["missions"]["3"], done=_fenced_zombie),
    Mission(**_TEXT["missions"]["4"], done=_works_for_nothing),
    Mission(**_TEXT["missions"]["5"], done=_standby_takes_over),
)
