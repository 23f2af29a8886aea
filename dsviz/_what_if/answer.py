"""The line under a what-if's picture: the worst thing that happened, and the rest as details."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from dsviz._what_if import impact, work
from dsviz._what_if.impact import Change, Mark, Rank
from dsviz._what_if.limits import is_permanent_cut
from dsviz._what_if.notes import Limit
from dsviz._what_if.run import WhatIf
from dsviz._what_if.words import sentence
from dsviz.check._outages import still_down, unhealed
from dsviz.trace import Trace

MOST_WORDS = 40
_BUTTON_WORDS = 4  # Show me, Explain, Details
_RESTART_WORDS = 4  # Restart at 530 ms


@dataclass(frozen=True)
class Answer:
    """What a player says about a what-if. Only `shown` and `down` are in view at first."""

    changes: list[Change]  # the worst first
    shown: list[Change]
    down: str
    details: list[str]
    limit: Limit | None  # the one that explains the result
    restartable: list[str]
    restart_label: str


def answer_of(run: WhatIf) -> Answer:
    """Compare a what-if with the original run."""
    changes = sorted([*_of_checks(run), *_of_users(run)], key=lambda change: change.rank)
    limit = _explaining_limit(run, changes)
    down = sorted(still_down(run.trace))
    restartable = _restartable(run, changes)
    is_down = f"{run.words.nodes(down)} {'end' if down[1:] else 'ends'} up down" if down else ""
    which = run.words.nodes(restartable) if restartable and restartable != down else ""
    which = f"{len(restartable)} nodes" if which and restartable[1:] else which
    room = MOST_WORDS - _BUTTON_WORDS - _RESTART_WORDS * bool(restartable)
    shown = _in_view(run, changes, limit, room - len(f"{is_down} {which}".split()))
    details = [*_details(run, changes, shown), *([limit.text] if limit and limit.text else [])]
    if which and restartable[1:]:  # the button has room only for their number
        details.append(f"Your faults stopped {run.words.nodes(restartable)}.")
    label = f"Restart {which}".strip()
    return Answer(changes, shown, is_down and sentence(is_down), details, limit, restartable, label)


def _of_checks(run: WhatIf) -> Iterator[Change]:
    """Yield what the checks have found, each in the first sentence of its verdict."""
    for number, (now, was) in enumerate(zip(run.findings, run.original.findings, strict=True)):
        text = re.split(r"(?<=\.) ", run.words.prose(now.sentence))[0]
        if now.status == was.status == "violated":
            is_same = run.words.prose(was.sentence).startswith(text)
            rank, mark = Rank.SAME_DAMAGE if is_same else Rank.OTHER_DAMAGE, Mark.STILL_FAILS
        elif _fails_anyway(run, number):
            text = f"The original run also fails “{now.title}” if it goes on for as long."
            rank, mark = Rank.OTHER_DAMAGE, Mark.STILL_FAILS
        elif now.status == "violated":
            rank, mark = Rank.DAMAGE, Mark.FAILS
        elif number in run.excuses:
            rank, mark = Rank.EXCUSED_DAMAGE, Mark.MODEL
        elif now.status == "undecided" != was.status:
            # An audit says what is stuck, which tells more than that a request waits.
            rank, mark = Rank.UNDECIDED if number < len(run.checks) else Rank.NO_PROGRESS, None
        elif (now.status, was.status) == ("ok", "violated") and number < len(run.checks):
            text = f"This time, the same design avoids violating “{now.title}”."
            rank, mark = Rank.AVOIDED, None
        else:
            continue
        if mark and now.check in run.notes.progress:
            rank = Rank.NO_PROGRESS
        yield Change(text, run.trace.duration, rank, check=number, mark=mark)


def _fails_anyway(run: WhatIf, number: int) -> bool:
    """Return whether the script fails a check of progress too, once it runs for as long."""
    now = run.findings[number]
    is_stuck = now.status == "violated" and now.check in run.notes.progress
    return is_stuck and run.violates(number, run.baseline)


def _of_users(run: WhatIf) -> list[Change]:
    """Return how the requests and the work fared, or else that they fared the same."""
    changes, unchanged = [], ""
    if run.trace.history() or run.baseline.history():
        changes = impact.request_changes(run)
        unchanged = "" if any(one.rank < Rank.SAME for one in changes) else impact.unchanged(run)
    if run.notes.work:
        with run.tolerating_corruption():
            changes += work.work_changes(run, run.notes.work)
            unchanged = unchanged or work.unchanged(run, run.notes.work)
    elif not changes and not unchanged:
        changes = impact.leader_changes(run)
    unchanged = unchanged or "This run has no requests to compare."
    if all(change.rank is Rank.NOISE for change in changes):
        changes.append(Change(unchanged, run.trace.duration, Rank.SAME))
    return changes


def _explaining_limit(run: WhatIf, changes: list[Change]) -> Limit | None:
    """Return a limit only if the result is better without the faults that meet it."""
    failed = [change.check for change in changes if change.check is not None]
    if excused := [run.excuses[number] for number in failed if number in run.excuses]:
        return excused[0]
    for limit in run.limits:
        if "*" in limit.checks and changes[0].rank < Rank.AVOIDED:
            return limit
        if not limit.excuses and any(run.is_due_to([limit], number) for number in failed):
            return limit
        if _explains_stall(run, limit, changes):
            return limit
    return None


def _explains_stall(run: WhatIf, limit: Limit, changes: list[Change]) -> bool:
    own = [number for number, one in enumerate(run.findings) if one.check in limit.checks]
    stalls = [
        one for one in changes if one.is_stall and (limit.explains_stalls or one.check in own)
    ]
    cuts = [one for one in run.added if is_permanent_cut(one, run.trace) and run.effects(one)]
    # A real system waits for those too, unless the limit is about them.
    blocks = {*_own_down(run)} - {*(limit.nodes if limit.stays_down else ())} or {*cuts} - {
        *run.limits[limit]
    }
    if not stalls or blocks:
        return False
    other = run.without_limits([limit])
    checks = [change.check for change in stalls if change.check is not None]
    return work.gets_further(run, other, run.trace) or any(run.check(n, other).ok for n in checks)


def _own_down(run: WhatIf) -> list[str]:
    """Return the nodes that are down at the end because of the reader, and not of the script."""

    def stops(trace: Trace) -> set[tuple[str, float]]:
        return {(node, trace.select("crash", node=node)[-1].time) for node in still_down(trace)}

    return sorted(node for node, _ in stops(run.trace) - stops(run.baseline))


def _restartable(run: WhatIf, changes: list[Change]) -> list[str]:
    """Return the nodes whose restart is worth trying."""
    if any(change.is_stall for change in changes):
        return _own_down(run) or sorted(still_down(run.trace))
    return _own_down(run) if changes[0].rank < Rank.UNDECIDED else []


def _in_view(run: WhatIf, changes: list[Change], limit: Limit | None, room: int) -> list[Change]:
    """Return the worst change. A second sentence is added only for a check."""
    lead = replace(changes[0], mark=_mark(run, changes[0], limit))
    own = next(change for change in changes if change.mark is not Mark.STILL_FAILS)
    own = replace(own, mark=_mark(run, own, limit))
    # What is in parentheses or follows a colon only explains.
    options = [[lead], [replace(lead, text=re.sub(r" \(.*?\)|: .*(?=\.$)", "", lead.text))]]
    if lead.mark is Mark.STILL_FAILS and lead.check is not None and own.rank < Rank.SAME:
        title = run.findings[lead.check].title
        brief = replace(lead, text=f"The check “{title}” still fails.", mark=None)
        is_known = lead.rank is Rank.SAME_DAMAGE and lead.check < len(run.checks)
        options[:0] = [[lead, own], [brief if is_known else lead, own]]
    elif lead.rank > Rank.FAILED or not (limit or _own_down(run)):  # an outage avoids any violation
        options[:0] = [[lead, one] for one in changes[1:] if one.rank is Rank.AVOIDED]
    if lead.rank is Rank.FAILED:  # what it has left in doubt
        options[:0] = [[lead, one] for one in changes if one.rank is Rank.UNDECIDED][:1]
    for option in options:
        if sum(len(f"{one.text} {one.mark or ''}".split()) for one in option) <= room:
            return option
    words = lead.text.split()[: room - len((lead.mark or "").split())]
    return [replace(lead, text=" ".join(words).rstrip(",:") + "…")]


def _mark(run: WhatIf, change: Change, limit: Limit | None) -> Mark | None:
    statuses = {verdict.status for verdict in run.findings}
    if change.mark:
        return change.mark
    if limit and limit.excuses and (change.is_stall or run.is_outside_the_model):
        return Mark.MODEL
    if "violated" in statuses or not run.verdicts:
        return None
    return Mark.TOO_EARLY if "undecided" in statuses else Mark.PASSES


def _details(run: WhatIf, changes: list[Change], shown: list[Change]) -> Iterator[str]:
    in_view = [change.text for change in shown]
    for change in changes:
        if change.text not in in_view and (change.check is None or change.rank is Rank.AVOIDED):
            yield change.text
    for number, (now, was) in enumerate(zip(run.findings, run.original.findings, strict=True)):
        if number >= len(run.checks) and now.ok:
            continue  # an audit is worth a line only if it has found something
        state = {"ok": "passed", "violated": "failed"}.get(now.status, "has no verdict yet")
        if number in run.excuses:
            state = "failed only because of a limit of our model"
        elif now.status == was.status == "violated":
            state = "failed, and does in the original run too"
        yield f"The check “{now.title}” {state}. {run.words.prose(now.sentence)}"
    if any(change.is_stall for change in changes):
        for fault in unhealed(run.trace):
            if fault in run.added and run.effects(fault):
                yield sentence(f"{run.words.fault_noun(fault)} has not ended")
        if run.waited and not any(one.check in run.notes.progress for one in run.findings):
            yield run.waited
