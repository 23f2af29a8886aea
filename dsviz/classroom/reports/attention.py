"""Lists what needs the instructor in the whole term, whichever command has found it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator
from pathlib import Path

from dsviz._prose import counted
from dsviz.classroom.record.decisions import short
from dsviz.classroom.record.scoring import WAITING, Scored, Standing, State
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.store import BLOBS, Store, id_in
from dsviz.classroom.reports.disputes import decide_command, disputes
from dsviz.classroom.reports.views import name_of


def about_the_record(store: Store, unaccepted: Collection[str], problems: list[str]) -> list[str]:
    """Return a line for each damaged file, followed by the `problems` of the labs."""
    lines = []
    for path in store.damaged:
        if path.parent.name == BLOBS:
            advice = "Run the command again, which grades its attempt again if it can"
        elif id_in(path) in unaccepted:
            advice = (
                "Restore it from a copy. To go on without it: python -m dsviz settle --accept-loss"
            )
        else:
            continue
        lines.append(f"{path} is damaged, and was left out. {advice}")
    return [*lines, *problems]


def not_graded(standings: Standings, collected: Collection[str]) -> Iterator[str]:
    """Yield the work that has no grade: all that matters, and all that was just `collected`."""
    waiting: Counter[str] = Counter()
    graded = {one.student for one in standings.by_pair.values() if one.points is not None}
    for standing in standings.by_pair.values():
        is_open = standing.state == State.NOT_GRADED and (
            standing.lab or standing.student not in graded
        )
        for scored in standing.attempts:
            if scored.points is not None or scored.is_void or scored.attempt.is_ignored:
                continue
            if scored.problem == WAITING:
                waiting[standing.lab] += bool(is_open)
            elif is_open or (scored.work in collected and not standing.is_by_hand):
                yield f"Not graded: {_who(standing)}: {scored.problem}.{_what_stands(standing)}"
                void = f"{_command(standing)} --void {short(scored.work)}"
                if standing.lab and standing.points is None:
                    zero = f"{_command(standing)} --points 0"
                    yield f"    Ask for a notebook that can be graded, or give 0: {zero}"
                yield f"    To stop waiting for it: {void}"
    for lab, count in (+waiting).items():
        yield f"Not graded yet: {counted(count, 'attempt')} at {lab}. Run: python -m dsviz grade"


def reviews(standings: Standings, folder: Path, is_preview: bool = False) -> Iterator[str]:
    """Yield each open review with its reason, and the commands that close it."""
    for pair, standing in standings.scores.by_pair.items():
        if standing.state != State.REVIEW or standings.by_pair[pair].state != State.REVIEW:
            continue
        yield f"Review {_who(standing)}: {standing.reason}."
        if not standing.under_review:
            yield f"    See them with {_command(standing)}, and decide again."
            continue
        scored = standing.under_review[0]
        page = folder / "feedback" / f"{name_of(scored)}.html"
        yield f"    {_worth(scored)}{_what_stands(standing)} Its feedback: {page}"
        choices = "--accept, --keep or --points N" if standing.counts else "--accept or --points N"
        lead = "To close it, grade without --quick, and then run" if is_preview else "To close it:"
        yield f"    {lead} {_command(standing)} with {choices}"
        if scored.attempt.is_group:
            yield f"    For the whole group: {decide_command(scored.attempt.label, standing.lab)}"
    yield from disputes(standings)


def _worth(scored: Scored) -> str:
    penalty = f"a penalty of {scored.penalty}" if scored.penalty else "no penalty"
    return f"If you accept it, it gets {scored.points} of {scored.max} points, with {penalty}."


def _what_stands(standing: Standing) -> str:
    if standing.points is None:
        return " There is no grade yet."
    return f" For now, the grade is {standing.points}, from another attempt."


def _who(standing: Standing) -> str:
    return f"{standing.student.label} ({standing.lab})" if standing.lab else standing.student.label


def _command(standing: Standing) -> str:
    return decide_command(standing.student.label, standing.lab)
