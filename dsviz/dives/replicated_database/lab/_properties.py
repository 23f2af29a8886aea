"""What a run of lab B is checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.dives.replicated_database.lab import _invariants as invariants
from dsviz.dives.replicated_database.lab import _search_properties as search
from dsviz.dives.replicated_database.lab import _step_properties as steps
from dsviz.dives.replicated_database.lab._cluster import WITHIN
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import (
    Rule,
    promises,
)
from dsviz.trace import Trace

ANSWERED = "every read is answered"


def reads_are_new(trace: Trace) -> Verdict:
    """Check that a read has every write that was acknowledged before it began. A read with an
    LSN needs only the writes of its own client."""
    name, since = "reads are new", last_fault(trace)
    label = "reads are fresh"
    stored = [op for op in trace.history() if op.f == "write" and op.status == "ok"]
    for read in (op for op in trace.history() if op.f == "read"):
        asked = read.call_ms or 0.0
        if read.status != "ok" and since <= asked <= trace.duration - 75:
            said = f"the read that was sent at {asked:,.0f} ms was never answered"
            return promises.broken(ANSWERED, trace, said, read)
        for op in stored if read.status == "ok" else ():
            known = read.key == "new" or op.process == read.process
            if known and (op.return_ms or 0.0) < asked and op.value not in read.result:
                said = f"{op.value} was acknowledged at {op.return_ms:,.0f} ms, but was "
                said += f"missing from the read at {read.return_ms:,.0f} ms"
                return promises.broken(name, trace, said, op, read, label=label)
    return Verdict(name, "ok", "No read was stale.", label=label)


INVARIANTS = (
    invariants.keeps_its_word,
    invariants.reveals_only_what_is_safe,
    promises.saves_before_sending(
        "saved first", "state is saved before it is announced", ("flushed", "request_vote", "vote")
    ),
)
*_LOG, _GOES_ON = promises.log(WITHIN)
# The cash machine knows only a, and writes until the last fault ends.
JUDGED = (*_LOG, relies_on("faults")(_GOES_ON), *INVARIANTS, reads_are_new)
_ON_DISK = "If the power fails just after this message, what is on the disk?"
RULES = {
    "saved first": Rule(1, _ON_DISK),
    steps.SAVED_BEFORE_OK: Rule(1, _ON_DISK, step_only=True),
    invariants.TRUE: Rule(1, "Which of these records came from the primary of this epoch?"),
    invariants.REMEMBERED: Rule(1, "When did its WAL or WAL epoch change, and was that saved?"),
    steps.KEEPS_WAL: Rule(1, "Were the WAL and its wal_epoch both up to date, saved, and kept?"),
    steps.KEEPS_EPOCH: Rule(1, "Did it adopt that epoch, and save it, before it sent the message?"),
    steps.TRUE_VOTE: Rule(1, "Which of the voter's two epochs says where its WAL came from?"),
    steps.RIGHT_LSN: Rule(
        1, "The first record has LSN 1. Which LSN does this write's record have?", step_only=True
    ),
    "no record twice": Rule(2),
    invariants.CONFIRMED: Rule(3, "Had a standby confirmed this record, in the current epoch?"),
    "goes on": Rule(4),
    ANSWERED: Rule(4),
    steps.ALL_ANSWERED: Rule(4),
    steps.PROMPT: Rule(4, step_only=True),
    steps.WAL_ANSWERED: Rule(
        4, "Which reply does this message need, and with which fields?", step_only=True
    ),
    "acked records survive": Rule(5),
    search.COMPLETE: Rule(5, "Which of the two WALs did the candidate keep, and why?"),
    "what was read stays": Rule(5),
    "failed means absent": Rule(5),
    invariants.ONE_LEADER: Rule(6, "Which vote did each of the two primaries count?"),
    invariants.PROMISED: Rule(
        6, "Which epoch had this server adopted, and did it still know that?"
    ),
    steps.ELECTED: Rule(6, "Does a candidate wait for a vote, and is that vote for its epoch?"),
    search.ONE_VOTE: Rule(6, "Was this epoch newer than the one that the server had saved?"),
    "reads are new": Rule(7),
    search.LEASED: Rule(7, "When were the heartbeats sent that two different monitors granted?"),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
