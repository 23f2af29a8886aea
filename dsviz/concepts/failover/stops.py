"""The narration of the players in lesson 03.

A stop follows its event when the learner changes the code, so a sentence states only what its
conditions guarantee.
"""

from dsviz.narration import (
    Stop,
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

_B_IS_NAMED = holds("monitor", "b")
_B_LEADS = shows("b", state="leader")
_A_STEPS_DOWN = shows("a", state="standby")
_A_ACKS_X3 = answered("c1", value="x3")

CRASH = (
    Stop(
        in_flight("replicate", src="a", log=lambda log: len(log) >= 4),
        "Replication",
        "The leader a sends its log to b, and a heartbeat to the monitor.",
        highlight=["a", "b", "monitor", "replicate", "heartbeat"],
    ),
    Stop(
        fault(Crash),
        "Silence",
        "a has crashed. Writes get no answer, and the monitor's timer is running out.",
        delay=150,
        highlight=["a", "c1", "c2", "monitor"],
        unless=[_B_IS_NAMED],
    ),
    Stop(
        _B_IS_NAMED,
        "Detection",
        "No heartbeat came from a in time, so the monitor names b as the leader in epoch 2.",
        delay=2,
        highlight=["monitor", ("monitor", "b"), "epoch 2"],
    ),
    Stop(
        in_flight("leader", src="b"),
        "Promotion",
        "b has learned that it is the leader, and tells the clients.",
        highlight=["b", "c1", "c2", "leader"],
    ),
    Stop(
        answered("c2", value="y4"),
        "Recovery",
        "The clients have resent their unanswered writes, and b has stored them.",
        highlight=["b", "c1", "c2", *(("b", write) for write in ("x3", "y3", "x4", "y4"))],
    ),
)
SPLIT_BRAIN = (
    Stop(
        in_flight("ok", src="a", dst="c1", sent_at=lambda ms: ms > 300),
        "Cut off",
        "a still acknowledges the writes of c1, but cannot replicate them.",
        highlight=["a", "c1", "ok", ("a", "x3"), ("a", "x4")],
    ),
    Stop(
        answered("c1", value="x7"),
        "Split brain",
        "Both databases act as the leader, and their logs have diverged.",
        highlight=["a", "b", ("a", "x3"), ("b", "y3")],
        given=[_B_LEADS],
        unless=[_A_STEPS_DOWN],
    ),
    Stop(
        _A_STEPS_DOWN,
        "Healed",
        "a has heard about epoch 2, and has become the standby.",
        delay=4,
        highlight=["a", "monitor", "epoch 2"],
    ),
    Stop(
        loses("a", "x7"),
        "Writes lost",
        "a has copied b's log over its own. The writes x3 to x7 are gone.",
        delay=4,
        highlight=["a", "b", "c1"],
    ),
)
LEASE = (
    Stop(
        dropped("heartbeat", src="a"),
        "Running out",
        "The ring around a is its lease, which it can no longer renew.",
        highlight=["a", "heartbeat"],
        unless=[shows("a", state="lease expired")],
    ),
    Stop(
        in_flight("fail", src="a", dst="c1"),
        "Expired",
        "The lease has ended, so a refuses the next write.",
        highlight=["a", "c1", "fail"],
        given=[shows("a", state="lease expired")],
    ),
    Stop(
        in_flight("ok", src="b"),
        "One leader",
        "The old leader had stopped accepting writes before b took over.",
        highlight=["a", "b", "c2", "ok"],
        given=[shows("a", state="lease expired")],
        unless=[sent("ok", src="a")],
    ),
    Stop(
        loses("a", "x3"),
        "Still a loss",
        "x3 is gone: a acknowledged it during its lease, and b never got it.",
        delay=4,
        highlight=["a", "b", "c1"],
        given=[_A_ACKS_X3],
    ),
)
PAUSE = (
    Stop(
        shows("h1", doing="trusts its lease"),
        "Check",
        "h1 has checked its lease, which is still valid.",
        delay=2,
        highlight=["h1", "lock"],
    ),
    Stop(
        shows("lock", holder=None),
        "Expired",
        "h1 is paused, and its lease has run out.",
        delay=5,
        highlight=["h1", "lock"],
        given=[fault(Pause)],
    ),
    Stop(
        arrives("written", dst="h2"),
        "New holder",
        "h2 has been given the next lease, and has written.",
        delay=10,
        highlight=["h2", "lock", "storage", ("storage", 1)],
    ),
    Stop(
        arrives("written", dst="h1"),
        "Late write",
        "h1 has resumed and sent its write, which overwrites that of h2.",
        delay=8,
        highlight=["h1", "storage", ("storage", 2)],
    ),
)
FENCED = (
    Stop(
        arrives("written", dst="h2"),
        "Token 2",
        "The storage has accepted h2's write, so its highest token is now 2.",
        delay=10,
        highlight=["h2", "storage", ("storage", 1)],
    ),
    Stop(
        in_flight("fenced", dst="h1"),
        "Refused",
        "h1's write carries token 1, which is lower, so the storage refuses it.",
        highlight=["h1", "storage", "fenced"],
    ),
)
FALSE_ALARM = (
    Stop(
        dropped("heartbeat", src="a", sent=300),
        "Lost",
        "Two heartbeats from a have been lost, although a is healthy.",
        highlight=["a", "monitor", "heartbeat"],
    ),
    Stop(
        _B_IS_NAMED,
        "False alarm",
        "The monitor's timeout has expired, and it names b as the leader.",
        delay=4,
        highlight=["monitor", ("monitor", "b")],
    ),
    Stop(
        in_flight("ok", src="b"),
        "Failover",
        "The databases have swapped roles, although nothing was wrong with a.",
        highlight=["a", "b"],
        given=[_A_STEPS_DOWN],
    ),
)
