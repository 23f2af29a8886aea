"""The playground of lesson 07: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from dsviz.check.measures import latencies
from dsviz.check.mission import Look, Mission
from dsviz.concepts.eventual_consistency.checks import _arrival, _held, _informed, missed
from dsviz.concepts.eventual_consistency.cluster import SITES, Peer
from dsviz.concepts.eventual_consistency.demos import _skew, _trip, roaming
from dsviz.content._wording import playground_text
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._history import Operation

_TEXT = playground_text(__file__)

_ROUNDS = 20
_WAIT_MS = 100  # as in the text of mission 2
_APART_MS = 1000  # as in the text of mission 4

CONTROLS: dict[str, Any] = {
    "gossip_ms": (20, 600, 20, 20),
    "token": [False, True],
    "clock": ["wall", "hybrid"],
    "b_ahead_ms": (0, 1000, 50, 0),
}

#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])

LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `clocks` has one for each choice of clock."""

    clocks: Mapping[str, type[Peer]]
    session: type[Peer]

    def scenario(self, gossip_ms: float, token: bool, clock: str, b_ahead_ms: float) -> Scenario:
        """Return three writes and their reads to watch."""
        return _trip(self._kind(token, clock), gossip_ms, b_ahead_ms)

    def numbers(
        self, gossip_ms: float, token: bool, clock: str, b_ahead_ms: float
    ) -> list[tuple[str, str]]:
        """Return measurements of a longer run with the same settings."""
        scenario = roaming(self._kind(token, clock), 90.0, _ROUNDS, interval=gossip_ms)
        trace = scenario.run(1, faults=_skew(b_ahead_ms))
        reads = latencies(trace, "read")
        return [
            ("reads that miss the client's write", f"{len(missed(trace))} of {len(reads)}"),
            ("slowest read", f"{max(reads):,.0f} ms" if reads else "no replies"),
        ]

    def _kind(self, token: bool, clock: str) -> type[Peer]:
        kind = self.clocks[clock]
        return type(self.session.__name__, (self.session, kind), {}) if token else kind


def misses_its_own_write(seen: Look) -> bool:
    """A client reads something older than what it wrote."""
    return seen.status("read your writes") == "violated"


def waits_instead(seen: Look) -> bool:
    """With a token, nothing is missed, and a slow read has waited for gossip."""
    if not seen.settings["token"] or seen.status("read your writes") != "ok":
        return False
    return any(
        (op.return_ms or 0.0) - (op.call_ms or 0.0) > _WAIT_MS and _was_held(seen.trace, op)
        for op in seen.trace.history()
        if (op.f, op.status) == ("read", "ok")
    )


def _was_held(trace: Trace, read: Operation) -> bool:
    """Return whether a replica lacked one of the client's writes, and put off its answer."""
    arrival = _arrival(trace, read)
    writes = [op for op in trace.history() if (op.f, op.status) == ("write", "ok")]
    earlier = [op for op in writes if op.invoked < read.invoked]
    if all(arrival.node in _informed(trace, op, arrival) for op in earlier):
        return False
    replies = trace.select("deliver", read.process, "ok", since=arrival.time)
    return next((e.sent_at > arrival.time for e in replies if e.peer == arrival.node), False)


def all_agree_on_the_older(seen: Look) -> bool:
    """The running replicas agree on a value from before the last acknowledged write."""
    written = [op.value for op in seen.trace.history() if (op.f, op.status) == ("write", "ok")]
    older = range(max(written, default=0))  # Alice writes increasing numbers
    held = set(_held(seen.trace).values())
    return len(held) == 1 and held.pop() in older


def never_meet(seen: Look) -> bool:
    """The sites still differ a while after the last write, because one of them is cut off."""
    trace = seen.trace
    written = [
        op.return_ms or 0.0 for op in trace.history() if (op.f, op.status) == ("write", "ok")
    ]
    since = max(written, default=0.0)
    until = since + _APART_MS
    if until > trace.duration or len(set(_held(trace, until).values())) < 2:
        return False
    gossip = trace.select(("deliver", "drop"), kind="state", since=since, until=until)
    ways = [
        [e for e in gossip if getattr(e, end) == site] for site in SITES for end in ("node", "peer")
    ]
    return any(way and all(e.reason in ("cut", "lost") for e in way) for way in ways)


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=misses_its_own_write),
    Mission(**_TEXT["missions"]["2"], done=waits_instead),
    Mission(**_TEXT["missions"]["3"], done=all_agree_on_the_older),
    Mission(**_TEXT["missions"]["4"], done=never_meet),
)
