"""What lab 05 tells of a purchase that is not charged and booked once.

A learner may call keys as they like, and put into rows what they like. So a comparison with the
solution would begin with a difference that is none; these hints look at what was done instead.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.kit.deeds import sent
from dsviz.grading.lab import Hint
from dsviz.trace import Event, Trace

_TEXT = feedback_text(__file__)


class Story(NamedTuple):
    """What reached whom of the purchases for the amount that broke a promise."""

    bought: int  # how many there were
    pays: list[Event]  # at an API
    charges: dict[Any, Event]  # at the psp, the first with each key
    booked: list[Event]  # at db
    oks: list[Event]  # at the app; none when the key was used for another amount as well
    others: list[Event]  # at an API: db has another row
    acts: set[int]  # the events upon which somebody sent something


def told(name: str, advice: str, tell: Callable[[Story], str | None]) -> Hint:
    """Return a hint for purchases that are not charged and booked once."""
    judged = "each is paid once"
    return Hint(name, advice, lambda run, v: tell(story(run, v)) if v.check == judged else None)


def story(trace: Trace, verdict: Verdict) -> Story:
    """Return what happened to the purchases that these operations show."""
    amount = next(op.value for op in trace.history() if op.id == verdict.operations[0])
    kinds = ("pay", "charge", "ok", "conflict")
    came = {kind: trace.select("deliver", kind=kind) for kind in kinds}
    pays = [event for event in came["pay"] if event.data.amount == amount]
    keys, ids = {event.data.key for event in pays}, {event.data.id for event in pays}
    reused = any(one.data.key in keys and one.data.amount != amount for one in came["pay"])
    written = {msg.re for msg in sent(trace) if msg.kind == "written"}
    return Story(
        len(verdict.operations),
        pays,
        {one.data.key: one for one in reversed(came["charge"]) if one.data.amount == amount},
        [one for one in trace.select("deliver", kind="write")
         if one.data.id in written and one.data.ledger_entry == amount],
        [] if reused else [one for one in came["ok"] if one.data.re in ids],
        [one for one in came["conflict"] if one.data.request in ids],
        {event.cause for event in trace.select(("deliver", "drop"))},
    )  # fmt: skip


def many_names(story: Story) -> str | None:
    """Return the keys with which the psp was asked for the same purchase."""
    asked = sorted(story.charges.values(), key=lambda one: one.time)
    keys = " and ".join(f"{one.data.key} at {one.time:,.0f} ms" for one in asked)
    return f"psp received it with the keys {keys}" if len(asked) > story.bought else None


def booked_again(story: Story) -> str | None:
    """Return who had the same purchase booked."""
    wrote = [f"for {one.peer} at {one.time:,.0f} ms" for one in story.booked]
    return f"db wrote a ledger entry {' and '.join(wrote)}" if len(wrote) > story.bought else None


def left_alone(story: Story) -> str | None:
    """Return who found a payment that somebody had begun, and did nothing."""
    left = next((one for one in story.others if one.seq not in story.acts), None)
    said = "learned that this payment already has a row, and did nothing"
    return f"at {left.time:,.0f} ms {left.node} {said}" if left else None


def _expected_no_row(trace: Trace, verdict: Verdict) -> str | None:
    """Return who asked for a ledger entry only if there is no row, after writing one itself."""
    if verdict.check not in ("each is paid once", "it goes on"):
        return None
    inserted = set()
    for event in trace.select("deliver", kind="write"):
        write = event.data
        if write.expected is None and write.ledger_entry is None:
            inserted.add(write.request)
        elif write.expected is None and write.request in inserted:
            return f"at {event.time:,.0f} ms the write of {event.peer} expected no row at all"
    return None


HINTS = (
    Hint("expected no row", _TEXT.hint("expected-no-row"), _expected_no_row),
    told("many names", _TEXT.hint("many-names"), many_names),
    told("booked again", _TEXT.hint("booked-again"), booked_again),
    told("left alone", _TEXT.hint("left-alone"), left_alone),
)
