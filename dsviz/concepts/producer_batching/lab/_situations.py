"""The faults of lab 13, its graded checks, and the rule that each property belongs to."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.producer_batching.lab import _invariants as invariants
from dsviz.concepts.producer_batching.lab import _properties as mine
from dsviz.concepts.producer_batching.lab._cluster import cluster, few_records, without_flush
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import (
    Rule,
    Setting,
    Situation,
    hidden,
    promises,
    situations,
)
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Pause, Restart

_TEXT = feedback_text(__file__)

LOG = promises.log(mine.DEADLINE)[:-1]  # `invariants.recovers` replaces its deadline
SENDING = (
    LOG[0],
    mine.small_batches,
    invariants.batches_keep_their_numbers,
    invariants.confirms_what_is_stored,
    *LOG[1:],
    mine.in_order,
    mine.leaves_in_time,
)
EVERYTHING = (
    *SENDING,
    mine.keeps_to_its_room,
    mine.tells_in_time,
    mine.knows_what_never_left,
    invariants.gives_up_only_when_it_must,
    invariants.recovers,
    mine.flushes,
)
RUNS = Setting(cluster, EVERYTHING, ("Producer",))
NO_FLUSH = Setting(without_flush, (*SENDING, invariants.recovers), ("Producer",))
COST = Setting(cluster, (LOG[0], mine.waits_for_company), ("Producer",))
RULES = {
    "keeps to its limits": Rule(2),
    "leaves in time": Rule(3, _TEXT["rule-3-leaves-time"]),
    "keeps to its room": Rule(7, _TEXT["rule-7-keeps-room"]),
    "tells in time": Rule(8, _TEXT["rule-8-tells-time"]),
    "knows what never left": Rule(8, _TEXT["rule-8-knows-what-never"]),
    invariants.GIVES_UP: Rule(8),
    invariants.CONFIRMED: Rule(1, _TEXT["rule-1-only-stored-records"]),
    "acked records survive": Rule(1),
    "failed means absent": Rule(1, _TEXT["rule-1-failed-means-absent"]),
    invariants.NUMBERED: Rule(5, _TEXT["rule-5-batch-keeps-number"]),
    "no record twice": Rule(5),
    "what was read stays": Rule(5),
    "in order": Rule(5),
    "goes on": Rule(6),
    "flushes": Rule(9, _TEXT["rule-9-flushes"]),
    "waits for company": Rule(4, _TEXT["rule-4-waits-company"], cost=True),
    "no errors": Rule(10),
    "comes to rest": Rule(10),
}

CALM = Situation(_TEXT["run-nothing-goes-wrong"], _TEXT["calm"])
SENDS_AGAIN = (
    Situation(
        _TEXT["run-acknowledgments-lost"],
        _TEXT["acknowledgments-lost"],
        lambda at: [Cut("b", "p", at, 40)],
    ),
    Situation(
        _TEXT["run-replica-briefly-unreachable"],
        _TEXT["replica-briefly-unreachable"],
        lambda at: [Cut("r", "b", at, 70)],
    ),
    Situation(
        _TEXT["run-batch-lost"],
        _TEXT["batch-lost"],
        lambda at: [Cut("p", "b", at, 40)],
    ),
    Situation(
        _TEXT["run-replies-delayed-duplicated"],
        _TEXT["replies-delayed-duplicated"],
        lambda at: [Delay(45, "b", "p", at, 60), Duplicate(1.0, "b", "p", at, 120)],
    ),
    Situation(
        _TEXT["run-refusal-arrives-after"],
        _TEXT["refusal-arrives-after-batch-stored"],
        lambda at: [Cut("r", "b", at - 30, 80), Delay(150, "b", "p", at, 50)],
    ),
)
HOLDS_OUT = (
    Situation(
        _TEXT["run-nothing-reaches-broker"],
        _TEXT["nothing-reaches-broker"],
        lambda at: [Cut("p", "b", at, 320)],
    ),
    Situation(
        _TEXT["run-broker-freezes"],
        _TEXT["broker-freezes"],
        lambda at: [Pause("b", at, 320)],
    ),
)
DIES = Situation(
    _TEXT["run-producer-crashes-restarts"],
    _TEXT["dies"],
    lambda at: [Crash("p", at), Restart("p", at + 30)],
)
FLUSH_AT_LIMIT = Situation(
    _TEXT["run-application-flushes-while"],
    _TEXT["flush-at-limit"],
    setting=replace(
        RUNS, cluster=partial(few_records, times=range(10, 23), flushes=(24,)), begin=0, spread=1
    ),
)
WIRED = ("produce", "ack", "error", "stored", "refused")  # the last two are from version 1

ONCE = situations(
    RUNS,
    "once, and in order",
    2,
    CALM,
    *SENDS_AGAIN,
    DIES,
    FLUSH_AT_LIMIT,
    label=_TEXT["label-records-stored-once"],
)
LASTS = situations(RUNS, "holds out", 2, *HOLDS_OUT, label=_TEXT["label-limits-hold-during"])
GRADED = (
    ONCE,
    LASTS,
    situations(COST, "waits for company", 1, CALM, label=_TEXT["label-batches-linger"]),
)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, ONCE, LASTS,
    label=_TEXT["label-random-faults-hidden"],
)  # fmt: skip
