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
    "leaves in time": Rule(3, "Do you look for a batch to send whenever something changes?"),
    "keeps to its room": Rule(7, "Which records occupy the buffer, and when is each released?"),
    "tells in time": Rule(8, "The deadline runs from the call of send(), wherever the record is."),
    "knows what never left": Rule(8, "Can the broker store a record that you never sent?"),
    invariants.GIVES_UP: Rule(8),
    invariants.CONFIRMED: Rule(1, "Which batches does a reply from the broker confirm?"),
    "acked records survive": Rule(1),
    "failed means absent": Rule(1, "A batch that was sent may still be stored."),
    invariants.NUMBERED: Rule(5, "The broker recognizes a retry only by its number."),
    "no record twice": Rule(5),
    "what was read stays": Rule(5),
    "in order": Rule(5),
    "goes on": Rule(6),
    "every record is stored": Rule(6, step_only=True),  # rule 6 exempts calls close to a fault
    "every flush is answered": Rule(9),
    "flushes": Rule(9, "Which records must a flush() wait for? Count those of blocked calls too."),
    "waits for company": Rule(4, "When may you send a batch that is not full?", cost=True),
    "no errors": Rule(10),
    "comes to rest": Rule(10),
}

CALM = Situation(*_TEXT.situation("calm"))
SENDS_AGAIN = (
    Situation(*_TEXT.situation("acknowledgments-lost"), lambda at: [Cut("b", "p", at, 40)]),
    Situation(*_TEXT.situation("replica-briefly-unreachable"), lambda at: [Cut("r", "b", at, 70)]),
    Situation(*_TEXT.situation("batch-lost"), lambda at: [Cut("p", "b", at, 40)]),
    Situation(
        *_TEXT.situation("replies-delayed-and-duplicated"),
        lambda at: [Delay(45, "b", "p", at, 60), Duplicate(1.0, "b", "p", at, 120)],
    ),
    Situation(
        *_TEXT.situation("refusal-arrives-after-batch-stored"),
        lambda at: [Cut("r", "b", at - 30, 80), Delay(150, "b", "p", at, 50)],
    ),
)
HOLDS_OUT = (
    Situation(*_TEXT.situation("nothing-reaches-broker"), lambda at: [Cut("p", "b", at, 320)]),
    Situation(*_TEXT.situation("broker-freezes"), lambda at: [Pause("b", at, 320)]),
)
DIES = Situation(*_TEXT.situation("dies"), lambda at: [Crash("p", at), Restart("p", at + 30)])
# Enough of them that later timers do not make up for those that a loop has skipped.
_MANY_FLUSHES = Situation(
    *_TEXT.situation("many-flushes"),
    setting=replace(
        RUNS,
        cluster=partial(few_records, times=(10,), flushes=range(32, 40), wait=60),
        begin=0,
        spread=1,
    ),
)
FLUSH_AT_LIMIT = Situation(
    *_TEXT.situation("flush-at-limit"),
    setting=replace(
        RUNS, cluster=partial(few_records, times=range(10, 23), flushes=(24,)), begin=0, spread=1
    ),
)

ONCE = situations(
    RUNS,
    "once, and in order",
    2,
    CALM,
    *SENDS_AGAIN,
    DIES,
    FLUSH_AT_LIMIT,
    _MANY_FLUSHES,
    label="records are stored once and in order",
)
LASTS = situations(RUNS, "holds out", 2, *HOLDS_OUT, label="limits hold during an outage")
GRADED = (
    ONCE,
    LASTS,
    situations(COST, "waits for company", 1, CALM, label="batches linger"),
)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, ONCE, LASTS,
    label="random faults, hidden seeds"
)  # fmt: skip
