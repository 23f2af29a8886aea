"""The narration of the players in lesson 24."""

from dsviz.concepts.rate_limiting import checks
from dsviz.content._wording import Narration
from dsviz.narration import answered, fault, sent, shows
from dsviz.sim.faults import Partition, Pause
from dsviz.trace import Trace

_stop = Narration(__file__)


def _over_the_limit(trace: Trace) -> list[float]:
    return [one.at for one in checks._excess(trace, checks.BURST)[:1]]


def _one_over_the_burst(trace: Trace) -> list[float]:
    first = checks._excess(trace, checks.BURST)[:1]
    return [one.at for one in first if (one.admitted, one.allowed) == (6, 5)]


BURST = (
    _stop("burst.admitted", sent("work")),
    _stop("burst.rejected", sent("fail", reason=429)),
    _stop("burst.refilled", sent("work", sent_at=lambda ms: ms > 400)),
)
LOCAL = (
    _stop("local.three-buckets", sent("work", src="g3")),
    _stop("local.over-the-limit", _one_over_the_burst, unless=[sent("fail")]),
    _stop("local.first-429", sent("fail", reason=429)),
)
FAIL_OPEN = (
    _stop("fail-open.one-bucket", sent("decision", wait=bool)),
    _stop("fail-open.store-lost", _over_the_limit, given=[fault(Partition)]),
    _stop("fail-open.queue-grows", shows("backend", queue=12)),
    _stop("fail-open.bob-times-out", answered("bob", status="info")),
)
EXPIRING = (
    _stop("expiring.queue-grows", shows("backend", queue=8)),
    _stop("expiring.expired", sent("fail", src="backend")),
    _stop("expiring.busy-for-nothing", shows("users", timeouts=lambda count: count >= 50)),
)
STALL = (
    _stop("stall.trigger", fault(Pause)),
    _stop("stall.trigger-gone", fault(Pause, ends=True)),
    _stop("stall.sustained", shows("backend", queue=lambda length: length >= 180)),
)
BOUNDARY = (
    _stop("boundary.window-used-up", sent("work", sent_at=lambda ms: ms > 990)),
    _stop("boundary.new-window", sent("work", sent_at=lambda ms: ms > 1000)),
    _stop(
        "boundary.twice-the-limit",
        sent("work", sent_at=lambda ms: ms > 1090),
        unless=[sent("fail")],
    ),
)
