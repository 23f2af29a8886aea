"""The check of each step of lab 11. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.consensus.lab import _invariants as invariants
from dsviz.concepts.consensus.lab import _situations as graded
from dsviz.concepts.consensus.lab._cluster import EVERY, SERVERS, WITHIN, App, cluster
from dsviz.concepts.consensus.lab._properties import ELECTED, JUDGED, REPLICATED, somebody_leads
from dsviz.concepts.consensus.lab._situations import (
    CALM,
    CHOOSES,
    FIGURE8,
    OVERWRITES,
    READS,
    REPAIRS,
    RUNS,
)
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, promises, step
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Partition, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)


def _first_elections(classes: Classes, seed: int, over: float) -> Scenario:
    return replace(CHOOSES.cluster(classes, seed, over), duration=200.0)


class _PatientApp(App):
    """Retries only a request that has waited for a while, so that a calm run has no retries."""

    def on_timer_again(self) -> None:
        for request, op in self.waiting.items():
            for server in SERVERS if self.now - (op.at or 0.0) > 50 else ():
                self.ask_again(server, request)
        self.set_timer("again", 30)


def _few_writes(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run whose logs fit into the picture: five writes, and two after the faults."""
    last = max(over, 200.0)
    times = (*range(80, 201, EVERY), last + EVERY, last + 2 * EVERY)
    writes = tuple(Op("write", "log", f"w{i}", "s1", at) for i, at in enumerate(times))
    read = Op("read", "log", to="s1", at=times[-1] + WITHIN)
    nodes = {
        "app": _PatientApp(operations=writes, timeout=900.0),
        "reader": App(operations=(read,), timeout=900.0),
        **dict.fromkeys(SERVERS, classes["Raft"]()),
    }
    return Scenario("three servers", nodes, times[-1] + WITHIN + 80, Network(2.0))


def _reused(*chosen: Situation, setting: Setting | None = None) -> list[Situation]:
    """Return graded situations for a step, in its own cluster unless `setting` gives another."""
    return [replace(one, setting=setting) for one in chosen]


ASKING = Setting(_first_elections, (no_errors, invariants.starts_a_new_term), ("Raft",))
VOTING = replace(
    ASKING, promises=(no_errors, invariants.one_vote_per_term, invariants.votes_and_waits)
)
ELECTING = replace(
    CHOOSES,
    promises=(
        *ELECTED[:-1],
        invariants.leads_with_a_majority,
        invariants.one_vote_per_term,
        ELECTED[-1],
    ),
)
RETRYING = Setting(_few_writes, REPLICATED, ("Raft",))
# Before step 8, retries add duplicates.
WRITING = replace(
    RETRYING,
    promises=(
        *REPLICATED[:3],
        invariants.reports_the_last_entry,
        somebody_leads,
        *(one for one in REPLICATED[3:] if one is not promises.no_record_twice),
        invariants.acknowledges_what_is_committed,
    ),
)
BUSY = replace(WRITING, cluster=partial(cluster, "Raft", 10_000))
COMMITTING = replace(
    FIGURE8, promises=tuple(one for one in JUDGED if one is not invariants.confirms_before_reading)
)

TWO_CANDIDATES = Situation(
    *_TEXT.situation("two-candidates"), lambda at: [Partition(("s1",), ("s2",), 0, 120)]
)
LATE_REQUEST = Situation(
    *_TEXT.situation("late-request"), lambda at: [Delay(100, "s1", "s3", 40, 25)]
)
LATE_VOTE = Situation(
    _TEXT.name("late-vote"),
    _TEXT.hint("vote-from-old-term"),
    lambda at: [Partition(("s1",), ("s2",), 0, 250), Delay(65, "s3", "s1", 40, 100)],
)
LEADER_DIES = Situation(*_TEXT.situation("leader-dies"), lambda at: [Crash("s1", at)])
LOST_APPEND = Situation(
    *_TEXT.situation("lost-append"),
    lambda at: [Cut("s1", follower, at + 10, 35) for follower in SERVERS[1:]],
)
SLOW_REPLIES = Situation(
    *_TEXT.situation("slow-replies"),
    lambda at: [Delay(40, follower, "s1", at, 60) for follower in SERVERS[1:]],
)
BLACKOUT = Situation(
    *_TEXT.situation("blackout"),
    lambda at: [PowerLoss(SERVERS, 190), Restart("s2", 195), Restart("s3", 195)],
)
DEPOSED = Situation(
    *_TEXT.situation("deposed"), lambda at: [Partition(("s1",), ("s2", "s3"), 215, 120)]
)
CONFLICT = Situation(
    *_TEXT.situation("conflict"),
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 60),
        Crash("s1", at + 60),
        Crash("s2", at + 180),
        Restart("s2", at + 181),
        Restart("s1", at + 340),
        PowerLoss(("s2", "s3"), at + 400),  # so that s1 leads, and its log is read
        *(Restart(server, at + 401) for server in ("s2", "s3")),
    ],
)
MISSED_ENTRIES = Situation(
    *_TEXT.situation("missed-entries"),
    lambda at: [Crash("s3", at), Restart("s3", at + 70), Crash("s1", at + 70)],
)
FAR_BEHIND = Situation(
    *_TEXT.situation("far-behind"),
    lambda at: [Crash("s3", 60), Restart("s3", at + 1000), Crash("s1", at + 1000)],
    setting=BUSY,
)
LONGER_BUT_OLDER = Situation(
    *_TEXT.situation("longer-but-older"),
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 200),
        Duplicate(1.0, "app", "s1", 165, 10),  # so s1 has two copies of w3, and never gets w4
        Cut("app", "s1", 195, 120),
        Crash("s2", at + 199),
    ],
)
SHORTER_BUT_NEWER = Situation(
    *_TEXT.situation("shorter-but-newer"),
    lambda at: [Partition(("s1",), ("s2", "s3"), 100, 150), Crash("s2", 250)],
    setting=BUSY,
)
LATE_APPEND = Situation(
    _TEXT.name("late-append"),
    _TEXT.hint("truncate-only-conflicts"),
    lambda at: [*(Delay(45, "s1", one, 170, 10) for one in SERVERS[1:]), Crash("s1", 215)],
)
LOST_RESPONSES = Situation(
    *_TEXT.situation("lost-responses"), lambda at: [Cut("s1", "app", at, 60)]
)
RETRY_ELSEWHERE = Situation(
    *_TEXT.situation("retry-elsewhere"), lambda at: [Cut("s1", "app", at, 60), Crash("s1", at + 60)]
)

CHECKS = (
    step("ask", ASKING, {"Raft": "Candidate"}, replace(CALM, advice="")),
    step("vote", VOTING, {"Raft": "Voter"}, replace(CALM, advice=""), TWO_CANDIDATES, LATE_REQUEST),
    step(
        "win",
        ELECTING,
        {"Raft": "Elector"},
        LEADER_DIES,
        TWO_CANDIDATES,
        LATE_VOTE,
        *_reused(graded.LEADER_PARTITIONED_FROM_FOLLOWERS),
    ),
    step(
        "remember",
        replace(ELECTING, promises=(*ELECTING.promises, invariants.starts_in_term_zero)),
        {"Raft": "DurableElector"},
        *_reused(
            graded.FOLLOWER_LOSES_POWER_AFTER_VOTING,
            graded.CANDIDATE_LOSES_POWER,
            graded.LEADER_CRASHES_AND_RESTARTS,
        ),
    ),
    step(
        "replicate",
        WRITING,
        {"Raft": "Replicator"},
        CALM,
        LOST_APPEND,
        SLOW_REPLIES,
        BLACKOUT,
        DEPOSED,
    ),
    step(
        "repair",
        WRITING,
        {"Raft": "LogRepairer"},
        MISSED_ENTRIES,
        FAR_BEHIND,
        LATE_APPEND,
        CONFLICT,
        *_reused(graded.DEPOSED_WITH_LONGER_LOG),
        *_reused(graded.OLD_LEADER_REJOINS, setting=BUSY),
        *REPAIRS,
    ),
    step(
        "restrict",
        WRITING,
        {"Raft": "CarefulVoter"},
        *_reused(graded.STALE_CANDIDATE, graded.DISRUPTIVE_CANDIDATE),
        LONGER_BUT_OLDER,
        SHORTER_BUT_NEWER,
    ),
    step(
        "deduplicate",
        replace(RETRYING, promises=(*REPLICATED, invariants.acknowledges_what_is_committed)),
        {"Raft": "Deduplicator"},
        LOST_RESPONSES,
        SLOW_REPLIES,
    ),
    step(  # after a change of leader, only step 9 makes an acknowledgment safe
        "deduplicate",
        RETRYING,
        {"Raft": "Deduplicator"},
        RETRY_ELSEWHERE,
        *_reused(graded.LEADER_LOSES_ENTRIES),
    ),
    step("commit", COMMITTING, {"Raft": "CarefulLeader"}, *OVERWRITES),
    step("read", RUNS, {"Raft": "Raft"}, READS[1], READS[0], READS[2]),
)
