"""The check of each step of lab 08. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from dsviz.concepts.leader_follower_replication.lab import _invariants as invariants
from dsviz.concepts.leader_follower_replication.lab import _step_properties as checks
from dsviz.concepts.leader_follower_replication.lab._cluster import (
    SERVERS,
    App,
    Inspector,
    Scripted,
)
from dsviz.concepts.leader_follower_replication.lab._situations import (
    FIRST_ENTRY,
    HIGHER_EPOCH,
    REELECTED,
    STALE_ACK,
)
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, promises, step
from dsviz.grading.lab import Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)

Elections = tuple[tuple[float, str], ...]  # (ms, the names of the two servers that are asked)


def small(
    writes: Sequence[float], elections: Elections, classes: Classes, seed: int, over: float
) -> Scenario:
    """Return a run that is small enough to follow, with writes and failovers at these times."""
    end = writes[-1] + 55
    sent = tuple(Op("write", "log", f"w{n}", "a", at) for n, at in enumerate(writes, 1))
    asked = (Op("get_log", server, to=server, at=end + 1) for server in SERVERS)
    nodes: dict[str, Node] = {
        "app": App(operations=sent, timeout=1000.0),
        "reader": Inspector(operations=(Op("read", "log", to="a", at=end), *asked), timeout=60.0),
        "ctl": Scripted(elections=elections),
    }
    nodes |= dict.fromkeys(SERVERS, classes["Replica"]())
    return Scenario("three servers", nodes, end + 10, Network(2.0))


def _runs(writes: Sequence[float], elections: Elections = (), *checked: Property) -> Setting:
    return Setting(partial(small, writes, elections), (no_errors, *checked), ("Replica",))


def _situation(
    name: str, writes: Sequence[float], elections: Elections, *faults: Fault
) -> Situation:
    advice = _TEXT.hint("compare-logs")
    return Situation(name, advice, lambda at: faults, setting=_runs(writes, elections))


def _checking(*checked: Property) -> Setting:
    return _runs(THREE, (), *checked)


def _isolated(server: str, at: float, ms: float) -> list[Fault]:
    """Return faults that lose what a server sends to the other two."""
    return [Cut(server, other, at, ms) for other in SERVERS if other != server]


THREE = (20, 42, 64)
FAILOVER: Elections = ((65, "bc"),)  # the new leader is announced 15 ms later

CALM = _situation(_TEXT.name("no-faults"), THREE, ())
BURST = _situation(_TEXT.name("burst"), (20, 22, 24, 27, 42), ())
LEADER_RESTARTS = _situation(
    _TEXT.name("leader-restarts"), (20, 64, 86), (), Crash("a", 35), Restart("a", 40)
)
LATE_ENTRIES = _situation(_TEXT.name("late-entries"), THREE, (), Delay(55, "a", "b", 15, 20))
LATE_ACKS = _situation(_TEXT.name("late-acks"), THREE, (), Delay(45, "b", "a", 15, 20))
OVERLAP = replace(
    _situation(_TEXT.name("overlapping-resend"), THREE, (),
               Cut("b", "a", 40, 30)),
    advice=_TEXT.hint("overlap")
)  # fmt: skip
DUPLICATES = _situation(_TEXT.name("duplicates"), THREE, (), Duplicate(1.0, "a", "b", 15, 60))
LOST_ENTRIES = _situation(_TEXT.name("lost-entries"), THREE, (), *_isolated("a", 15, 40))
ONE_FOLLOWER = _situation(_TEXT.name("one-follower"), THREE, (), Crash("c", 10))
LEADER_CRASHES = _situation(
    _TEXT.name("leader-crashes"),
    (20, 42, 95), FAILOVER, *_isolated("a", 35, 20), Crash("a", 55)
)  # fmt: skip
GAPS = tuple(
    _situation(
        f"c misses {missed}, and then b becomes the leader",
        writes, FAILOVER, Crash("c", at), Crash("a", 58), Restart("c", 60),
    )
    for missed, writes, at in (
        ("w2", (20, 42, 115), 35),
        ("all the writes", (20, 24, 28, 32, 36, 40, 44, 48, 115), 10),
    )
)  # fmt: skip
RETURNS = _situation(
    _TEXT.name("returns"),
    (20, 38, 42, 46, 95, 130), FAILOVER, *_isolated("a", 35, 20), Crash("a", 55), Restart("a", 110)
)  # fmt: skip
RETURNS_EARLY = _situation(
    _TEXT.name("returns-early"),
    (20, 42, 130), FAILOVER, *_isolated("a", 35, 20), Crash("a", 55), Restart("a", 90)
)  # fmt: skip
RETURNS_LATE = tuple(
    _situation(
        f"a former leader with {length} entries returns two epochs later",
        (20, *unsent, 95, 170), (*FAILOVER, (110, "bc")),
        *_isolated("a", 35, 20), Crash("a", 55), Restart("a", 135),
    )
    for length, unsent in ((2, (42,)), (3, (42, 46)))
)  # fmt: skip
RETURNS_WITH_NO_MATCH = replace(
    FIRST_ENTRY,
    faults=lambda at: [*_isolated("a", 15, 40), Crash("a", 55), Restart("a", 135)],
    setting=_runs((20, 95, 170), (*FAILOVER, (110, "bc"))),
)
RETURNS_AS_LEADER = replace(
    HIGHER_EPOCH,
    faults=lambda at: [
        *_isolated("a", 35, 20), Crash("a", 55), *_isolated("c", 90, 50), Restart("a", 115),
    ],
    setting=_runs((20, 42, 95, 170), (*FAILOVER, (120, "ab"))),
)  # fmt: skip
OLD_LEADER = _situation(
    _TEXT.name("old-leader"),
    (20, 42, 95, 150), FAILOVER, Delay(80, "a", "b", 43, 5), Cut("a", "c", 43, 5), Crash("a", 48)
)  # fmt: skip
UNINFORMED_FOLLOWER = _situation(
    _TEXT.name("uninformed-follower"),
    (20, 95, 150), ((65, "ac"),), Cut("ctl", "b", 45, 170), Delay(80, "a", "b", 35, 20)
)  # fmt: skip
UNINFORMED_AND_BEHIND = _situation(
    _TEXT.name("uninformed-and-behind"),
    (20, 95, 150), ((65, "ac"),), Cut("ctl", "b", 45, 170), Cut("a", "b", 15, 75)
)  # fmt: skip
UNINFORMED_LEADER = _situation(
    _TEXT.name("uninformed-leader"),
    (20, 95, 150), FAILOVER, Cut("ctl", "a", 45, 170)
)  # fmt: skip
LEADS_AGAIN = tuple(
    _situation(
        name, (20, 42, 95, 170), (*FAILOVER, (120, "ab")),
        *_isolated("a", 35, 55), Cut("c", "b", 90, 25), Crash("c", 115), *more,
    )
    for name, more in (
        ("a leads again after w2 was truncated", ()),
        ("a leads again, and never heard from ctl in between", (Cut("ctl", "a", 60, 55),)),
    )
)  # fmt: skip
STILL_THERE = _situation(
    _TEXT.name("still-there"), (20, 42, 115), ((65, "ab"),), *_isolated("a", 35, 55)
)

ASYNCHRONOUS = (checks.saved_before_ok, checks.every_write_is_acknowledged)
SEMI_SYNCHRONOUS = (
    invariants.replicates_without_fencing,
    checks.acknowledged_once,
    checks.last_write_is_acknowledged,
)
REPAIRING = _checking(*SEMI_SYNCHRONOUS, checks.followers_catch_up)
FENCING = _checking(
    checks.one_leader_per_epoch,
    checks.replies_in_saved_epochs,
    checks.new_epochs_are_saved,
    invariants.replicates_safely,
    *REPAIRING.promises[2:],
)
#: A stale ack also points the leader beyond its log. Show the violation, and not that exception.
COUNTING = replace(FENCING, promises=(invariants.replicates_safely, *FENCING.promises))

CHECKS = (
    step(
        "write", _checking(checks.writes_are_appended, *ASYNCHRONOUS), {"Replica": "Leader"}, CALM
    ),
    step(
        "send",
        _checking(
            checks.messages_describe_the_log,
            invariants.followers_are_truthful,
            checks.sends_when_idle,
        ),
        {"Replica": "Sender"},
        CALM,
        LEADER_RESTARTS,
    ),
    step(
        "store",
        _checking(
            checks.acks_are_exact,
            invariants.followers_are_truthful,
            checks.sends_only_what_is_missing,
            checks.followers_catch_up,
            checks.followers_reply,
            checks.writes_are_appended,
        ),
        {"Replica": "Follower"},
        CALM,
        BURST,
        DUPLICATES,
        LATE_ENTRIES,
        LATE_ACKS,
        OVERLAP,
    ),
    step(
        "wait",
        _checking(
            promises.acked_records_survive,
            *SEMI_SYNCHRONOUS,
            checks.none_is_skipped,
            checks.accepted_writes_are_acknowledged,
        ),
        {"Replica": "SemiSyncLeader"},
        replace(LEADER_CRASHES, advice=_TEXT.hint("copies-at-ack")),
        BURST,
        LOST_ENTRIES,
        ONE_FOLLOWER,
    ),
    step("resume", REPAIRING, {"Replica": "GapDetector"}, *GAPS, CALM),
    step(
        "truncate",
        REPAIRING,
        {"Replica": "Truncator"},
        RETURNS,
        *RETURNS_LATE,
        RETURNS_EARLY,
        LATE_ENTRIES,
        *GAPS,
        RETURNS_WITH_NO_MATCH,
        RETURNS_AS_LEADER,
    ),
    step(
        "fence",
        FENCING,
        {"Replica": "FencingFollower"},
        OLD_LEADER,
        UNINFORMED_FOLLOWER,
        UNINFORMED_AND_BEHIND,
        UNINFORMED_LEADER,
    ),
    step(
        "reelect",
        _checking(*FENCING.promises[1:], promises.failed_means_absent),
        {"Replica": "ReelectedLeader"},
        *LEADS_AGAIN,
        REELECTED,
        STILL_THERE,
    ),
    step("count", COUNTING, {"Replica": "Replica"}, STALE_ACK, CALM),
)
