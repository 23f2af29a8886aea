"""The narration of the players in lesson 07."""

from dsviz.concepts.eventual_consistency.cluster import SITES
from dsviz.content._wording import Narration
from dsviz.narration import (
    When,
    answered,
    arrives,
    dropped,
    fault,
    holds,
    loses,
    sent,
    shows,
)
from dsviz.sim.faults import Partition
from dsviz.trace import Trace

_stop = Narration(__file__)


def _all_hold(value: object) -> When:
    """The last of the replicas comes to hold this value."""

    def times(trace: Trace) -> list[float]:
        each = [list(shows(name, holds=value)(trace)) for name in SITES]
        return [max(found[0] for found in each)] if all(each) else []

    return times


CONVERGE = (
    _stop("converge.in-agreement", _all_hold("pasta")),
    _stop("converge.diverged", shows("c", holds="sushi")),
    _stop("converge.merging", shows("b", holds="sushi")),
    _stop("converge.converged", _all_hold("sushi")),
)
SIBLINGS = (
    _stop("siblings.diverged", holds("c", "sushi")),
    _stop("siblings.siblings", _all_hold(("sushi", "tacos"))),
    _stop("siblings.resolved", holds("a", "pizza")),
    _stop("siblings.converged", _all_hold(("pizza",))),
)
SKEW = (
    _stop("skew.fast-clock", holds("b", "3,005")),
    _stop("skew.bob-reads", answered("Bob", result=1)),
    _stop("skew.lost-write", answered("Bob", "write"), unless=[shows("a", holds=2)]),
    _stop("skew.carol-reads", answered("Carol", result=1)),
)
HYBRID = (
    _stop("hybrid.higher-timestamp", holds("a", "3,006")),
    _stop("hybrid.converged", _all_hold(2)),
)
RESURRECTED = (
    _stop("resurrected.tombstone", holds("b", "a1 removed")),
    _stop("resurrected.expired", loses("b", "a1 removed")),
    _stop("resurrected.resurrected", holds("a", "a1 milk")),
    _stop("resurrected.converged", answered("Bob", result=("bread", "milk"))),
)
STAYS_REMOVED = (
    _stop("stays-removed.still-there", fault(Partition, ends=True)),
    _stop("stays-removed.delivered", holds("c", "a1 removed")),
    _stop("stays-removed.expired", loses("c", "a1 removed")),
)

_EMPTIED = answered("Alice", "remove", value="bread")

NO_MAJORITY = (
    _stop("no-majority.majority", answered("Alice")),
    _stop("no-majority.cut-off", dropped("copy", src="c")),
    _stop("no-majority.timeout", answered("Bob", status="info")),
)
MISSED_RELOAD = (
    _stop("missed-reload.write", answered("Alice", "write", value=1)),
    _stop("missed-reload.stale-read", answered("Alice", "read", result=None)),
    _stop("missed-reload.caught-up", shows("a", holds=1)),
)
DELAYED_RELOAD = (
    _stop("delayed-reload.token", answered("Alice", "write", value=1)),
    _stop("delayed-reload.waiting", arrives("read", dst="a"), unless=[sent("ok", src="a")]),
    _stop("delayed-reload.fresh-read", answered("Alice", "read", result=1)),
)
LATER_CART = (
    _stop("later-cart.bob-adds", answered("Bob", "add", value="milk")),
    _stop("later-cart.alice-removes", _EMPTIED),
    _stop("later-cart.milk-lost", answered("Bob", result=())),
)
UNION = (
    _stop("union.diverged", _EMPTIED),
    _stop("union.bread-returns", answered("Bob", result=("bread", "milk"))),
)
BY_NAME = (
    _stop("by-name.tombstones", _EMPTIED),
    _stop("by-name.milk-lost", answered("Bob", result=())),
)
BY_TAG = (
    _stop("by-tag.new-tag", holds("c", "c1 milk")),
    _stop("by-tag.tombstones", _EMPTIED),
    _stop("by-tag.merged", answered("Bob", result=("milk",))),
)
