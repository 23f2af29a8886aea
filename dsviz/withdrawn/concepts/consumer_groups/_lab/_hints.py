"""What lab 16 says about a counterexample: facts of the execution, then a direction to look in.

A hint is found in the trace alone: who told whom what and when, what was lost, what was durable.
It never quotes code and never sees any.
"""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.withdrawn.concepts.consumer_groups._lab import _coordinator_hints as coordinator
from dsviz.withdrawn.concepts.consumer_groups._lab import _member_hints as member
from dsviz.withdrawn.concepts.consumer_groups._lab._hint_facts import Story, hint

_TEXT = feedback_text(__file__)


@hint("error", _TEXT.hint("error"), "no errors")
def raised(_story: Story, _verdict: Verdict) -> str | None:
    return ""


@hint("form", _TEXT.hint("form"), "well formed")
def malformed(_story: Story, _verdict: Verdict) -> str | None:
    return ""


@hint("moves too much", _TEXT.hint("moves-too-much"), "balanced", "dealt well")
def moves(_story: Story, verdict: Verdict) -> str | None:
    return "" if "suffice" in verdict.sentence else None


@hint("deals badly", _TEXT.hint("deals-badly"), "balanced", "dealt well")
def deals(_story: Story, _verdict: Verdict) -> str | None:
    return ""


@hint("asks for everything", _TEXT.hint("asks-for-everything"), "asks for little")
def everything(_story: Story, verdict: Verdict) -> str | None:
    return "" if "got it again" in verdict.sentence or "got it" in verdict.sentence else None


@hint("begins without a reason", _TEXT.hint("begins-without-reason"), "asks for little")
def without_reason(_story: Story, _verdict: Verdict) -> str | None:
    return ""


# In this order: the first that fits is told.
HINTS: tuple[Hint, ...] = (
    raised,
    malformed,
    coordinator.announced_early,
    coordinator.counts_anew,
    coordinator.old_confirmation,
    coordinator._no_session,
    coordinator.evicted_alive,
    coordinator.given_away,
    coordinator.two_at_work,
    coordinator.stale,
    coordinator.not_owned,
    coordinator.refused,
    coordinator.told_early,
    coordinator.forgot,
    coordinator.went_back,
    coordinator.wrong_offset,
    coordinator.wrong_generation,
    coordinator.waits_for_dead,
    coordinator.deaf_to_goodbyes,
    coordinator.said_once,
    coordinator.nobody,
    member.fetched,
    member.taken_back,
    member._repeated_assignment,
    member.old_records,
    member.goes_on_outside,
    member.works_on,
    member.starts_over,
    member.old_request,
    member.old_assignment,
    member.wrong_generation,
    member.begins_elsewhere,
    member.commits_later,
    member.silent,
    member.gives_up,
    member.stopped,
    member.twice,
    member.stands,
    member.left_out,
    moves,
    deals,
    everything,
    without_reason,
)
