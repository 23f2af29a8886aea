"""The check of each step of lab B. Its first situation is the fault that motivates it.

If a fails at 85 ms, the monitors report that at 180 ms, and b is the primary by 225 ms.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import Any

from dsviz.content._wording import feedback_text
from dsviz.dives.replicated_database.lab._cluster import MONITORS, SERVERS, few_writes
from dsviz.dives.replicated_database.lab._invariants import (
    keeps_its_word,
    reveals_only_what_is_safe,
)
from dsviz.dives.replicated_database.lab._properties import reads_are_new
from dsviz.dives.replicated_database.lab._situations import (
    _LATE_PROMISE,
    LATE_REQUEST,
    RUNS,
    STALE,
    WRITTEN_SINCE,
    late_request,
)
from dsviz.dives.replicated_database.lab._step_properties import (
    SAVED_BEFORE_OK,
    all_are_answered,
    commits_are_remembered,
    keeps_what_it_announced,
    lsns_are_right,
    primaries_are_elected,
    standbys_answer,
    votes_are_true,
    writes_are_prompt,
)
from dsviz.grading.kit import Situation, promises, step
from dsviz.grading.lab import Check, Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)


def _small(name: str, duration: float, *faults: Fault, **times: Any) -> Situation:
    """Return a situation whose WALs fit into the picture. See `few_writes` for the `times`."""

    def cluster(classes: Classes, seed: int, over: float) -> Scenario:
        return few_writes(classes, duration, **times)

    return Situation(name, "", lambda at: faults, setting=replace(RUNS, cluster=cluster))


def _step(
    id: str, cls: str, advice: str, properties: tuple[Property, ...], *chosen: Situation
) -> Check:
    """Return a step's check. `advice` has to fit every way of failing any of its situations."""
    setting = replace(RUNS, promises=(no_errors, *properties))
    return step(id, setting, {"Database": cls}, *(replace(one, advice=advice) for one in chosen))


def _cut_off_standbys(at: float, duration: float) -> list[Fault]:
    return [Cut("a", standby, at, duration) for standby in SERVERS[1:]]


_SAVED_FIRST = promises.saves_before_sending(
    "saved first",
    "state is saved before it is announced",
    ("wal", "flushed", "request_vote", "vote"),
)
_SAVED_BEFORE_OK = promises.saves_before_sending(
    SAVED_BEFORE_OK, "state is saved before it is acknowledged", ("ok",)
)
_COMMITTED = partial(reveals_only_what_is_safe, reads=False)
_SURVIVE = promises.acked_records_survive

WRITING = (
    promises.no_record_twice,
    _SAVED_BEFORE_OK,
    _SAVED_FIRST,
    keeps_what_it_announced,
    _SURVIVE,
    lsns_are_right,
    all_are_answered,
)
COPYING = (keeps_its_word, standbys_answer, *WRITING)
COMMITTING = (_COMMITTED, *COPYING)
ELECTING = (keeps_its_word, votes_are_true, *COPYING[1:], primaries_are_elected, _COMMITTED)
#: A lost write comes first, because it shows best why the step is needed.
SURVIVING = (_SURVIVE, *(one for one in ELECTING if one is not _SURVIVE))
READING = (reveals_only_what_is_safe, reads_are_new, promises.what_was_read_stays, *WRITING)

THREE_WRITES = _small(_TEXT.name("three-writes"), 170, app=(25, 65, 85))
POWER_FAILS = _small(
    _TEXT.name("power-fails"), 230, PowerLoss("a", 65), Restart("a", 70), app=(45,)
)
RETRIES = (
    _small(_TEXT.name("acknowledgment-lost"), 170, Cut("a", "app", 45, 10), app=(45, 85)),
    _small(_TEXT.name("earlier-write-retried"), 170, Cut("a", "app", 25, 10), app=(25, 45)),
    _small(
        _TEXT.name("primary-restarts-before-retry"),
        290,
        Cut("a", "app", 45, 25),
        Crash("a", 65),
        Restart("a", 70),
        app=(45,),
    ),
)
STANDBY_RESTARTS = _small(
    _TEXT.name("standby-restarts"), 170, PowerLoss("b", 85), Restart("b", 86), app=(45,)
)
UNREPLICATED = (
    _small(_TEXT.name("standbys-do-not-receive-write"), 180, *_cut_off_standbys(40, 60), app=(45,)),
    _small(_TEXT.name("one-standby-down"), 170, Crash("c", 25), app=(45, 85)),
    _small(
        _TEXT.name("standbys-replies-delayed"),
        180,
        *(Delay(30, standby, "a", 40, 60) for standby in SERVERS[1:]),
        app=(45, 65),
    ),
)
LATE_FLUSHED = _small(
    _TEXT.name("late-flushed"),
    230,
    Delay(45, "c", "a", 68, 5),
    Cut("a", "c", 75, 85),
    Cut("a", "b", 112, 48),
    Cut("a", "app", 105, 14),
    app=(65, 105),
)
PRIMARY_CRASHES = _small(_TEXT.name("primary-crashes"), 340, Crash("a", 85), app=(45, 250))
ELECTIONS = (
    PRIMARY_CRASHES,
    _small(
        _TEXT.name("new-primary-loses-power"), 260, PowerLoss("a", 25), Restart("a", 30), app=(185,)
    ),
    _small(
        _TEXT.name("power-loss-in-election"),
        200,
        *(Cut(voter, "a", 0, 20) for voter in SERVERS[1:]),
        *(PowerLoss(server, 20) for server in SERVERS),
        *(Restart(server, 25) for server in SERVERS),
        app=(125,),
    ),
)
BEHIND = tuple(
    _small(f"the {who} is behind", 300, Cut("a", node, 65, 25), Crash("a", 87), app=(45, 75))
    for who, node in (("candidate", "b"), ("voter", "c"))
)
LATE_WAL = _small(
    _TEXT.name("late-wal"),
    310,
    Cut("a", "c", 62, 30),
    Delay(30, "a", "b", 62, 16),
    Crash("a", 89),
    app=(45, 78),
)
LONGER_WAL = _small(
    _TEXT.name("longer-wal"),
    370,
    *_cut_off_standbys(85, 30),
    Crash("a", 105),
    Restart("a", 290),
    app=(45, 265),
    atm=(88, 95),
)
OLD_PRIMARY = (
    _small(
        _TEXT.name("old-primary-reaches-standby"),
        360,
        Partition("a", ("b", "app", "reader", *MONITORS), 85, 275),
        Partition("a", "c", 85, 190),
        app=(45, 250),
        atm=(95,),
    ),
    _small(
        _TEXT.name("old-wal-after-vote"),
        340,
        Delay(150, "a", "c", 62, 16),
        Crash("a", 85),
        Delay(25, "c", "b", 200, 20),
        app=(45, 265),
    ),
)
NEWER_WAL = _small(_TEXT.name("newer-wal"), 130, Cut("a", "c", 0, 20), app=(45,))
_RETURNS = (Partition("a", ("b", "c", "app", *MONITORS), 85, 190), Crash("b", 270))
DIVERGED = (
    _small(
        _TEXT.name("candidate-wal-longer-but-older"), 480, *_RETURNS, app=(45, 250), atm=(95, 105)
    ),
    _small(
        _TEXT.name("voter-wal-longer-but-older"),
        530,
        *_RETURNS,
        *(Cut(monitor, "a", 275, 200) for monitor in MONITORS),
        app=(45, 250),
        atm=(95, 105),
    ),
)
RIVALS = _small(
    _TEXT.name("rivals"), 220, Partition("a", "b", 0, 110), Delay(40, "c", "a", 0, 20), app=(145,)
)
OLD_REQUEST = _small(LATE_REQUEST.name, 360, *late_request(85), app=(65,))
LATE_VOTE = _small(
    _TEXT.name("late-vote"),
    390,
    Delay(310, "c", "a", 0, 14),
    Partition("a", ("b", "c", *MONITORS), 85, 175),
    app=(45, 285),
)
_ONLY_C = Partition("app", ("a", "b"), 90, 150)
OWN_READS = (
    _small(
        _TEXT.name("standby-lags"), 240, Cut("a", "c", 65, 60), _ONLY_C, app=(45, 75), own=(95,)
    ),
    _small(
        _TEXT.name("standby-misses-commit"),
        240,
        Cut("a", "c", 84, 40),
        _ONLY_C,
        app=(45, 75),
        own=(95,),
    ),
    _small(
        _TEXT.name("standby-uncommitted-record"),
        240,
        *(Cut(standby, "a", 65, 60) for standby in SERVERS[1:]),
        _ONLY_C,
        app=(45,),
        atm=(75,),
        own=(95,),
    ),
)
LATE_COMMIT_LSN = _small(
    _TEXT.name("late-commit-lsn"),
    240,
    Delay(60, "a", "c", 47, 3),
    Delay(60, "a", "c", 95, 60),
    _ONLY_C,
    app=(45,),
    own=(125,),
)
LATEST_READS = (
    _small(
        _TEXT.name("unreplicated-write"),
        350,
        *_cut_off_standbys(65, 40),
        Crash("a", 105),
        app=(45,),
        atm=(75,),
        reads=(85,),
    ),
    _small(
        _TEXT.name("new-primary-misses-commit"),
        340,
        Crash("a", 87),
        Delay(20, "c", "b", 200, 80),
        app=(45, 75),
        reads=(245, 255),
    ),
)


def _deposed(name: str, monitors: tuple[str, ...], *faults: Fault) -> Situation:
    """Return a situation in which a is left with the reader, and loses these monitors."""
    cut = Partition(("a", "reader"), ("b", "c", "app", *monitors), 85, 215)
    return _small(name, 420, cut, *faults, app=(45, 225), reads=(245, 275))


LEASES = (
    _deposed("the primary is cut off with a reader", MONITORS),
    _deposed("one monitor still reaches the old primary", MONITORS[1:]),
    _deposed(
        "the monitors' replies are delayed",
        (),
        *(Delay(150, monitor, "a", 62, 20) for monitor in MONITORS),
        *(Cut("a", monitor, 85, 215) for monitor in MONITORS),
    ),
    _small(_TEXT.name("one-monitor-down"), 290, Crash("m1", 25), app=(45, 205)),
)

_COMMIT = _TEXT.hint("commit")
_CURRENT = _TEXT.hint("current-epoch")

CHECKS = (
    _step("write", "Primary", _TEXT.hint("step-write"), WRITING, THREE_WRITES, POWER_FAILS),
    _step("retry", "Deduplicator", _TEXT.hint("step-retry"), WRITING, *RETRIES),
    _step(
        "standby", "Standby", _TEXT.hint("step-standby"), COPYING, THREE_WRITES, STANDBY_RESTARTS
    ),
    _step("commit", "SyncPrimary", _COMMIT, COMMITTING, *UNREPLICATED),
    _step("commit", "SyncPrimary", _COMMIT, (*COMMITTING, writes_are_prompt), THREE_WRITES),
    _step(
        "commit", "SyncPrimary", _TEXT.hint("step-commit"), (commits_are_remembered,), LATE_FLUSHED
    ),
    _step("elect", "Candidate", _TEXT.hint("step-elect"), ELECTING, *ELECTIONS),
    _step("catch-up", "CaughtUpCandidate", _TEXT.hint("step-catch-up"), SURVIVING, *BEHIND),
    _step(
        "late-wal", "CarefulStandby", _TEXT.hint("step-late-wal"), SURVIVING, LATE_WAL, LONGER_WAL
    ),
    _step("fence", "FencingStandby", _TEXT.hint("step-fence"), SURVIVING, *OLD_PRIMARY, NEWER_WAL),
    _step(
        "newest-wal", "EpochCandidate", _TEXT.hint("step-newest-wal"), SURVIVING, *DIVERGED, *BEHIND
    ),
    _step(
        "vote-once",
        "Voter",
        _TEXT.hint("step-vote-once"),
        ELECTING,
        RIVALS,
        PRIMARY_CRASHES,
        OLD_REQUEST,
    ),
    _step("late-reply", "FailoverServer", _CURRENT, ELECTING, LATE_VOTE),
    _step(
        "late-reply",
        "FailoverServer",
        _CURRENT,
        (primaries_are_elected, _COMMITTED, _SURVIVE),
        STALE,
        _LATE_PROMISE,
    ),
    _step(
        "own-writes",
        "ReadReplica",
        _TEXT.hint("step-own-writes"),
        READING,
        *OWN_READS,
        WRITTEN_SINCE,
    ),
    _step(
        "own-writes",
        "ReadReplica",
        _TEXT.hint("commit-lsn-only-grows"),
        (commits_are_remembered,),
        LATE_COMMIT_LSN,
    ),
    _step("latest", "ReadablePrimary", _TEXT.hint("step-latest"), READING, *LATEST_READS),
    _step("lease", "Database", _TEXT.hint("step-lease"), READING, *LEASES),
)
