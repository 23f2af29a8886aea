"""The narration of the players in lesson 06."""

from dsviz.concepts.load_balancing.checks import lines
from dsviz.content._wording import Narration
from dsviz.narration import (
    When,
    fault,
    sent,
    shows,
)
from dsviz.sim.faults import Crash, Restart, Slow
from dsviz.trace import Trace

_stop = Narration(__file__)


def _queues(ms: float, **lengths: int) -> When:
    """Return the event that these servers' queues have these lengths at `ms`."""

    def times(trace: Trace) -> list[float]:
        found = {server: length for (server, _), length in lines(trace, ms).items()}
        return [ms] if lengths.items() <= found.items() else []

    return times


ROUND_ROBIN = (
    _stop("round-robin.in-turn", 100),
    _stop("round-robin.a-queue", _queues(400, s1=0, s2=3, s4=0)),
    _stop("round-robin.another-queue", _queues(1300, s3=3)),
)
HEALTH_CHECK = (
    _stop("health-check.crash", fault(Crash)),
    _stop("health-check.lost-requests", 1300),
    _stop("health-check.marked-down", 1560),
    _stop("health-check.back-up", fault(Restart)),
)
SLOW = (
    _stop("slow.slowdown", fault(Slow)),
    _stop("slow.falling-behind", _queues(1500, s1=5, s2=0, s4=0)),
    _stop("slow.still-growing", _queues(3000, s1=16)),
)
SLOW_AVOIDED = (
    _stop("slow-avoided.looks-busy", 1000),
    _stop("slow-avoided.short-queue", _queues(3000, s1=4)),
)
BLACK_HOLE = (
    _stop("black-hole.broken", sent("fail", src="s1")),
    _stop("black-hole.looks-idle", _queues(1200, s1=0)),
    _stop("black-hole.black-hole", _queues(3300, s1=0)),
)
BREAKER = (
    _stop("breaker.closed", 1000),
    _stop("breaker.open", 1200),
    _stop("breaker.half-open", 3127),
    _stop("breaker.open-again", 3200),
)
SHORTEST_QUEUE = (
    _stop("shortest-queue.spread", _queues(400, s1=1, s2=2, s3=0, s4=1)),
    _stop("shortest-queue.no-wait", _queues(1300, s1=0, s2=1, s3=0, s4=0)),
)
RETRY_STORM = (
    _stop("retry-storm.outage", fault(Crash)),
    _stop("retry-storm.overload", 7500, given=[shows("s3", queue=12)]),
    _stop("retry-storm.restart", fault(Restart)),
    _stop("retry-storm.storm", 16_000, given=[shows("s1", queue=101)]),
)
WITHIN_BUDGET = (
    _stop("within-budget.outage", 7500, given=[fault(Crash)], unless=[shows("s3", queue=15)]),
    _stop("within-budget.recovered", 16_000, unless=[shows("s3", queue=15)]),
)
