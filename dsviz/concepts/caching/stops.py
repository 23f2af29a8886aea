"""The narration of the players in lesson 23."""

from dsviz.content._wording import Narration
from dsviz.narration import answered, arrives, fault, sent, shows
from dsviz.sim.faults import Crash, Pause, Restart

_stop = Narration(__file__)

CACHE_ASIDE = (
    _stop("cache-aside.miss", sent("miss")),
    _stop("cache-aside.fill", arrives("set")),
    _stop("cache-aside.hit", sent("hit")),
    _stop("cache-aside.invalidate", arrives("delete")),
    _stop("cache-aside.refill", arrives("set", value="$12")),
)
STALE_SET = (
    _stop("stale-set.pause", fault(Pause), given=[sent("row", value="$10")]),
    _stop("stale-set.delete", arrives("delete"), unless=[arrives("set")]),
    _stop("stale-set.stale-set", arrives("set", value="$10")),
    _stop(
        "stale-set.stale-read", answered("ann", "read", result="$10", call_ms=lambda ms: ms >= 200)
    ),
    _stop("stale-set.expired", arrives("set", value="$12")),
)
REVOKED_LEASE = (
    _stop("revoked-lease.lease", fault(Pause), given=[sent("row", value="$10")]),
    _stop("revoked-lease.revoked", arrives("delete"), unless=[arrives("set")]),
    _stop("revoked-lease.late-fill", arrives("set", value="$10"), given=[arrives("delete")]),
    _stop("revoked-lease.fresh", arrives("set", value="$12"), unless=[sent("hit")]),
)
STAMPEDE = (
    _stop("stampede.hits", sent("hit")),
    _stop("stampede.expired", sent("miss")),
    _stop("stampede.stampede", shows("db", queue=lambda length: length >= 10)),
    _stop(
        "stampede.refilled", arrives("set"), given=[shows("db", queue=lambda length: length >= 10)]
    ),
)
COLD_START = (
    _stop("cold-start.warm", sent("hit", sent_at=lambda ms: ms > 1900)),
    _stop("cold-start.cold", fault(Restart)),
    _stop("cold-start.too-late", shows("db", queue=lambda length: length > 20)),
    _stop("cold-start.stuck", shows("db", queue=lambda length: length > 100)),
)
LOST_DELETE = (
    _stop("lost-delete.commit", sent("updated")),
    _stop("lost-delete.crash", fault(Crash), unless=[sent("delete")]),
    _stop("lost-delete.stale-entry", sent("hit", value="$10", sent_at=lambda ms: ms > 200)),
)
