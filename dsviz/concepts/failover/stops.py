"""The narration of the players in lesson 03.

A stop follows its event when the learner changes the code, so a sentence states only what its
conditions guarantee.
"""

from dsviz.content._wording import Narration
from dsviz.narration import (
    answered,
    arrives,
    dropped,
    fault,
    holds,
    in_flight,
    loses,
    sent,
    shows,
)
from dsviz.sim.faults import Crash, Pause

_stop = Narration(__file__)

_B_IS_NAMED = holds("monitor", "epoch 2")
_B_LEADS = shows("b", state="leader")
_A_STEPS_DOWN = shows("a", state="standby")
_A_ACKS_X3 = answered("c1", value="x3")

CRASH = (
    _stop("crash.replication", in_flight("replicate", src="a", log=lambda log: len(log) >= 4)),
    _stop("crash.silence", fault(Crash), unless=[_B_IS_NAMED]),
    _stop("crash.detection", _B_IS_NAMED),
    _stop("crash.promotion", in_flight("leader", src="b")),
    _stop("crash.recovery", answered("c2", value="y4")),
)
SPLIT_BRAIN = (
    _stop("split-brain.cut-off", in_flight("ok", src="a", dst="c1", sent_at=lambda ms: ms > 300)),
    _stop(
        "split-brain.split-brain",
        answered("c1", value="x7"),
        given=[_B_LEADS],
        unless=[_A_STEPS_DOWN],
    ),
    _stop("split-brain.healed", _A_STEPS_DOWN),
    _stop("split-brain.writes-lost", loses("a", "x7")),
)
LEASE = (
    _stop(
        "lease.running-out",
        dropped("heartbeat", src="a"),
        unless=[shows("a", state="lease expired")],
    ),
    _stop(
        "lease.expired",
        in_flight("fail", src="a", dst="c1"),
        given=[shows("a", state="lease expired")],
    ),
    _stop(
        "lease.one-leader",
        in_flight("ok", src="b"),
        given=[shows("a", state="lease expired")],
        unless=[sent("ok", src="a")],
    ),
    _stop("lease.still-a-loss", loses("a", "x3"), given=[_A_ACKS_X3]),
)
NOT_COPIED = (_stop("not-copied.acked", answered("c1", value="x2"), unless=[holds("b", "x2")]),)
OLD_LIST = (
    _stop("old-list.frozen", fault(Pause)),
    _stop("old-list.new-list", arrives("written", dst="b")),
    _stop("old-list.awake", in_flight("write", src="a"), given=[_B_LEADS]),
    _stop("old-list.overwritten", arrives("written", dst="a"), given=[_B_LEADS]),
)
OLD_TOKEN = (
    _stop("old-token.token-2", arrives("written", dst="b")),
    _stop("old-token.refused", in_flight("fenced", dst="a")),
)
PAUSE = (
    _stop("pause.check", shows("h1", doing="trusts its lease")),
    _stop("pause.expired", shows("lock", holder=None), given=[fault(Pause)]),
    _stop("pause.new-holder", arrives("written", dst="h2")),
    _stop("pause.late-write", arrives("written", dst="h1")),
)
FENCED = (
    _stop("fenced.token-2", arrives("written", dst="h2")),
    _stop("fenced.refused", in_flight("fenced", dst="h1")),
)
FALSE_ALARM = (
    _stop("false-alarm.lost", dropped("heartbeat", src="a", sent=300)),
    _stop("false-alarm.false-alarm", _B_IS_NAMED),
    _stop("false-alarm.failover", in_flight("ok", src="b"), given=[_A_STEPS_DOWN]),
)
