"""The check of each step of lab 03. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from dsviz.concepts.failover.lab import _invariants as invariants
from dsviz.concepts.failover.lab import _step_properties as checks
from dsviz.concepts.failover.lab._cluster import MONITORS, Script, scripted, small
from dsviz.concepts.failover.lab._properties import a_vote_is_lent_to_one, reads_are_fresh
from dsviz.concepts.failover.lab._search_properties import log_only_grows
from dsviz.concepts.failover.lab._situations import RESTARTED
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, promises, step
from dsviz.grading.lab import Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import ClockSkew, Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart

_TEXT = feedback_text(__file__)

FINISHED = ("Storage", "Server", "Monitor")


def _checking(*checked: Property) -> Setting:
    """Return a step's properties. Each of its situations brings its own cluster."""
    return Setting(partial(small, (), (20,)), (no_errors, *checked), FINISHED)


def _scripted(name: str, script: Script, *faults: Fault, advice: str = "") -> Situation:
    setting = Setting(partial(scripted, script), (), FINISHED, begin=0)
    return Situation(name, advice, lambda at: faults, setting=setting)


def _small(name: str, writes: Sequence[float], reads: Sequence[float], *faults: Fault) -> Situation:
    setting = Setting(partial(small, writes, reads), (), FINISHED)
    advice = _TEXT.hint("which-log")
    return Situation(name, advice, lambda at: faults, setting=setting)


def _power_fails(node: str, at: float) -> tuple[Fault, ...]:
    return PowerLoss(node, at), Restart(node, at + 10)


def _requests(*requests: tuple[float, str, int]) -> Script:
    """Return a script of requests for a vote, each given as (ms, server, epoch)."""
    return tuple((at, server, "request_vote", epoch) for at, server, epoch in requests)


# The storage

APPENDS: Script = tuple(
    (at, "s1", "append", 1, value) for at, value in ((5, "w1"), (20, "w2"), (40, "w1"), (55, "w3"))
)
TAKEOVER: Script = ((5, "s1", "append", 1, "w1"), (20, "s1", "append", 1, "w2"))
LATE_W2 = Delay(35, "s1", "storage", 18, 5)
LATE_APPEND = _scripted(
    _TEXT.name("late-append"),
    (*TAKEOVER, (35, "s2", "append", 2, "w3"), (70, "s2", "append", 2, "w4")), LATE_W2
)  # fmt: skip
TOKEN_IS_DURABLE = _scripted(
    _TEXT.name("token-is-durable"),
    (*TAKEOVER, (30, "s2", "append", 2, "w1"), (70, "s2", "append", 2, "w3")),
    LATE_W2, *_power_fails("storage", 42)
)  # fmt: skip
OPENS: Script = (*TAKEOVER, (30, "s2", "open", 2))
OPENINGS = (
    _scripted(_TEXT.name("late-write-after-takeover"), OPENS, LATE_W2),
    _scripted(
        _TEXT.name("storage-loses-power-after-open"), OPENS, LATE_W2, *_power_fails("storage", 42)
    ),
    _scripted(
        _TEXT.name("late-open"),
        (*OPENS, (40, "s1", "open", 1), (50, "s1", "append", 1, "w3"), (60, "s2", "open", 2)),
    ),
)

# The monitor

VOTES = (
    _scripted(
        _TEXT.name("two-servers-ask-for-vote"),
        _requests((5, "s1", 1), (35, "s2", 1), (65, "s1", 1), (240, "s2", 2), (270, "s1", 1)),
    ),
    _scripted(
        _TEXT.name("used-epochs-after-restart"),
        _requests((5, "s1", 3), (200, "s2", 3), (220, "s1", 2), (240, "s2", 1), (260, "s1", 3)),
        *_power_fails("m1", 20),
    ),
    _scripted(_TEXT.name("holder-moves-to-new-epoch"), _requests((5, "s1", 1), (200, "s1", 2))),
)
RIVALS = _requests((5, "s1", 1), (65, "s1", 1), (95, "s2", 2), (200, "s2", 2), (230, "s2", 2))
EXPIRY = _TEXT.hint("expiry")
EXPIRIES = (
    _scripted(_TEXT.name("vote-already-held"), RIVALS, advice=EXPIRY),
    *(
        _scripted(f"the clock of s1 is {way}", RIVALS, ClockSkew("s1", ms), advice=EXPIRY)
        for way, ms in (("ahead", 120), ("behind", -120))
    ),
    _scripted(
        _TEXT.name("refused-server-keeps-asking"),
        _requests((5, "s1", 1), (20, "s2", 2), (140, "s2", 2), (170, "s2", 2), (200, "s1", 3)),
        advice=EXPIRY,
    ),
)
RESTART = _TEXT.hint("restart")
RESTARTS = tuple(
    _scripted(
        name,
        _requests(
            (5, "s1", 1),
            (at, "s1", 1),
            (at + 35, "s2", 2),
            (at + 140, "s2", 2),
            (at + 190, "s2", 2),
        ),
        *_power_fails("m1", at + 10),
        advice=RESTART,
    )
    for name, at in (("the monitor loses power", 35), ("the monitor loses power much later", 300))
)

# The server


def cut_off(at: float, *reachable: str) -> Fault:
    """Return a partition between s1 and the monitors, except for the `reachable` ones."""
    return Partition(("s1",), tuple(m for m in MONITORS if m not in reachable), at, 400)


OFTEN = range(3, 340, 14)
LEASES = (
    _small(_TEXT.name("s1-cut-off-from-monitors"), (), (20, 140, 165, 260), cut_off(25)),
    _small(_TEXT.name("s1-reaches-only-one-monitor"), (), OFTEN, cut_off(40, "m1")),
    _small(_TEXT.name("one-monitor-down"), (), OFTEN, Crash("m3", 0)),
    _small(
        _TEXT.name("votes-take-40-ms"), (), OFTEN,
        *(Delay(40, one, "s1", 30, 100) for one in MONITORS), cut_off(90)
    ),
    _small(_TEXT.name("first-open-lost"), (), (20, 60), Cut("s1", "storage", 0, 20)),
    replace(
        _small(_TEXT.name("monitor-crashes-after-voted"), (), OFTEN, Crash("m3", 20)),
        advice=_TEXT.hint("lease-end")
    ),
)  # fmt: skip
WRITES = (
    _small(_TEXT.name("cut-off-between-writes"), (20, 190), (50, 290), cut_off(25)),
    _small(_TEXT.name("reply-of-storage-lost"), (15, 25, 27), (34,), Cut("storage", "s1", 15, 10)),
    _small(_TEXT.name("append-lost"), (15, 25), (60,), Cut("s1", "storage", 15, 5)),
)
LATE_VOTES = (
    _small(
        _TEXT.name("stale-vote-in-step"), (), (60, 330),
        Crash("s2", 0), Cut("s1", "m2", 0, 8), Cut("s1", "m3", 0, 100),
        Delay(20, "m1", "s1", 0, 8), Crash("s1", 8), Restart("s1", 10)
    ),
    _small(
        _TEXT.name("votes-of-one-epoch-reordered"), (), range(190, 260, 7),
        *(Delay(165, one, "s1", 30, 10) for one in MONITORS)
    ),
    LEASES[1],
    replace(RESTARTED, setting=Setting(partial(small, (), (100, 400)), (), FINISHED)),
)  # fmt: skip
LATE_LOGS = (
    _small(
        _TEXT.name("reordered-storage-replies-in-step"), (15, 26), (65,),
        Delay(35, "storage", "s1", 15, 10)
    ),
    _small(
        _TEXT.name("stale-log"), (15, 250), range(560, 720, 20),
        Delay(560, "storage", "s1", 15, 10), cut_off(25), Crash("s2", 300),
        Delay(170, "storage", "s1", 400, 200)
    ),
    WRITES[0],
)  # fmt: skip

STORING = (invariants.storage_is_fenced, log_only_grows)
FENCING = _checking(checks.highest_epoch_is_obeyed, *STORING)
#: The code of step 2 saves nothing for an open. Show the late write that this lets in.
OPENING = _checking(
    checks.highest_epoch_is_obeyed,
    promises.saves_before_sending(invariants.SAVED, "", ("log",)),
    *STORING,
)
VOTING = (invariants.votes_are_binding, checks.requests_are_granted)
EXPIRING = _checking(a_vote_is_lent_to_one, *VOTING)
SERVING = _checking(
    reads_are_fresh,
    invariants.leader_has_its_evidence,
    checks.answered_once,
    checks.only_the_leader_serves,
    checks.some_read_succeeds,
    checks.requests_succeed,
)


def _with(server: str) -> dict[str, str]:
    return {"Storage": "Storage", "Server": server, "Monitor": "Monitor"}


CHECKS = (
    step(
        "append",
        _checking(
            checks.values_are_appended,
            checks.values_are_saved,
            log_only_grows,
            checks.appends_are_answered,
        ),
        {"Storage": "AppendingStorage"},
        _scripted(_TEXT.name("retried-append"), APPENDS),
        _scripted(_TEXT.name("storage-loses-power-in-step"), APPENDS, *_power_fails("storage", 29)),
    ),
    step("fence", FENCING, {"Storage": "FencedStorage"}, LATE_APPEND, TOKEN_IS_DURABLE),
    step("open", OPENING, {"Storage": "Storage"}, *OPENINGS),
    step("vote", _checking(*VOTING), {"Monitor": "VotingMonitor"}, *VOTES),
    step("expire", EXPIRING, {"Monitor": "ExpiringMonitor"}, *EXPIRIES, *VOTES),
    step("restart", EXPIRING, {"Monitor": "Monitor"}, *RESTARTS, *EXPIRIES),
    step("lease", SERVING, _with("LeasedServer"), *LEASES),
    step("write", SERVING, _with("WritingServer"), *WRITES),
    step("late-votes", SERVING, _with("EpochServer"), *LATE_VOTES),
    step("late-logs", SERVING, _with("Server"), *LATE_LOGS),
)
