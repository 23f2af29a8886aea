"""What lab 21 requires of the timestamps in a server's responses."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.time_and_order.lab._cluster import SERVERS
from dsviz.concepts.time_and_order.lab._requests import Request, requests, successful
from dsviz.sim.faults import ClockSkew
from dsviz.trace import Trace

MAX_OFFSET, RESTART_JUMP, MAX_COUNTER, MAX_SYNCS = 500, 200, 10, 10  # as the notebook gives them
HANDLER_MS = 10  # a handler that waits for its disk does not see a jump until it has finished
ROUNDING = 1  # ms: a server may round its wall clock either way

PAIRS = "a timestamp is a pair"
RISING = "timestamps rise"
NEAR = "timestamps follow the wall clocks"
RESET = "the counter starts again"
CAUSAL = "timestamps respect causality"
GUARDED = "the maximum offset"
RESTARTED = "a restart does not set the clock back"
JUMPS = "a restart adds little to the time"
FEW_SYNCS = "reads rarely sync"


class _WallClocks:
    """What the servers' wall clocks read during a run."""

    def __init__(self, trace: Trace) -> None:
        self.jumps = [e for e in trace.select("fault") if isinstance(e.data, ClockSkew)]

    def at(self, server: str, time: float) -> float:
        jumps = (e.data.ms for e in self.jumps if e.data.node == server and e.time <= time)
        return time + sum(jumps)

    def during(self, request: Request) -> list[float]:
        """Return the readings at the start and end of a request, because a jump may be between."""
        return [self.at(request.server, step.time) for step in (request.arrival, request.last)]

    def highest(self, time: float) -> float:
        """Return the highest reading of any server so far."""
        past = (e for e in self.jumps if e.time <= time)
        peaks = (
            self.at(e.data.node, e.time - 0.001) + min(HANDLER_MS, time - e.time) for e in past
        )
        return max(*(self.at(server, time) for server in SERVERS), *peaks)


def timestamps_are_pairs(trace: Trace) -> Verdict:
    """Check the form of the timestamps, which the other properties rely on."""
    for request in successful(trace):
        for found in (request.timestamp, *(timestamp for timestamp, _, _ in request.feed)):
            if not isinstance(found, tuple) or [type(part) for part in found] != [int, int]:
                return request.violates(PAIRS, f"with {found!r}, which is not a pair of integers")
    return Verdict(PAIRS, "ok", "Every timestamp is a pair of integers.")


def timestamps_rise(trace: Trace) -> Verdict:
    """Check that a server never repeats a timestamp, or goes below one that it has sent."""
    crashes = trace.select("crash")
    used: dict[tuple[str, object], Request] = {}
    for request in successful(trace):
        higher = [one for one in request.earlier if one.timestamp >= request.timestamp]
        other = higher[-1] if higher else used.get((request.server, request.timestamp))
        if other:
            since, until = other.last.time, request.last.time
            restarted = any(e.node == request.server and since <= e.time <= until for e in crashes)
            but = f"with {request.timestamp}, but had sent {other.timestamp} at {since:,.0f} ms"
            if restarted:
                return request.violates(RESTARTED, f"{but}, before it restarted")
            return request.violates(RISING, but)
        used[request.server, request.timestamp] = request
    return Verdict(RISING, "ok", "Each server's timestamps rise.")


def timestamps_respect_causality(trace: Trace) -> Verdict:
    """Check that a response is later than the request's `after`, and than the posts it shows."""
    for request in successful(trace):
        causes = [(request.after, "the request's after")]
        causes += [(timestamp, f"“{text}” in its feed") for timestamp, _, text in request.feed]
        for timestamp, cause in causes:
            if request.timestamp <= timestamp:
                but = f"with {request.timestamp}, which is not higher than {cause}, {timestamp}"
                return request.violates(CAUSAL, but)
    return Verdict(CAUSAL, "ok", "Every timestamp is higher than those of its causes.")


def timestamps_follow_wall_clocks(trace: Trace) -> Verdict:
    """Check that a timestamp's time is not behind the wall clock, nor ahead without a reason."""
    walls, done = _WallClocks(trace), list(successful(trace))
    crashes = [event.time for event in trace.select("crash")]
    # A request can move the clock although the power fails before its response.
    accepted = [one for one in requests(trace) if not one.last.sends("fail")]

    def limit(time: float, restarts: list[float]) -> float:
        claimed = (one.after[0] for one in accepted if one.arrival.time <= time)
        # A restart adds to the highest time before it, which may come from an earlier restart.
        jumped = limit(restarts[-1], restarts[:-1]) + RESTART_JUMP if restarts else 0
        return max(walls.highest(time), jumped, *claimed)

    starts = [event.time for event in trace.select("start") if crashes and event.time >= crashes[0]]
    for request in done:
        time, wall = request.last.time, min(walls.during(request))
        said = f"with {request.timestamp}, although"
        if request.timestamp[0] < wall - ROUNDING:
            return request.violates(NEAR, f"{said} its wall clock already read {wall:,.0f}")
        restarts = [start for start in starts if start <= time]
        highest = limit(time, restarts)
        if request.timestamp[0] > highest + ROUNDING:
            name = JUMPS if restarts else NEAR
            return request.violates(name, f"{said} the time should be at most {highest:,.0f}")
    return Verdict(NEAR, "ok", "The timestamps stay close to the wall clocks.")


def counter_starts_again(trace: Trace) -> Verdict:
    """Check that the counter is low whenever the time is new, in a run without faults."""
    highest = 0
    for request in () if trace.select("fault") else successful(trace):
        time, counter = request.timestamp
        if time > max(highest, request.after[0]) and counter >= MAX_COUNTER:
            but = f"with {request.timestamp}: the time has moved on, but the counter is still high"
            return request.violates(RESET, but)
        highest = max(highest, time)
    return Verdict(RESET, "ok", "The counter starts again when the time moves on.")


def offset_is_limited(trace: Trace) -> Verdict:
    """Check that a request fails exactly if its `after` is too far ahead of the wall clock."""
    walls = _WallClocks(trace)
    for request in requests(trace):
        leads = [request.after[0] - wall for wall in walls.during(request)]
        direction = "ahead of" if leads[0] >= 0 else "behind"
        lead = f"its after, {request.after}, was {abs(leads[0]):,.0f} ms {direction} the wall clock"
        if request.last.sends("ok") and min(leads) > MAX_OFFSET + ROUNDING:
            return request.violates(GUARDED, f"with “ok”, although {lead}")
        if request.last.sends("fail") and max(leads) < MAX_OFFSET - ROUNDING:
            return request.violates(GUARDED, f"with “fail”, although {lead}")
    return Verdict(GUARDED, "ok", "Only timestamps beyond the maximum offset were rejected.")


def reads_rarely_sync(trace: Trace) -> Verdict:
    """Check the number of syncs at each server, in a run that has only reads."""
    for server in SERVERS:
        syncs = [event for event in trace.select("synced") if event.node == server]
        if len(syncs) > MAX_SYNCS:
            said = f"server {server} synced {len(syncs)} times while it served only reads"
            return Verdict(FEW_SYNCS, "violated", said, syncs[MAX_SYNCS].time)
    return Verdict(FEW_SYNCS, "ok", "Most reads needed no sync.")
