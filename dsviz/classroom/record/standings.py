"""The pure function from a term's facts and rules to each student's standing in each lab."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace

from dsviz.classroom.record.comparison import (
    LOSSES,
    TO_TYPE,
    Losses,
    Outcome,
    Status,
    compare,
    last_export,
)
from dsviz.classroom.record.deadlines import Deadlines, Pair
from dsviz.classroom.record.decisions import accepted_losses, replaced_by
from dsviz.classroom.record.facts import Cell, Facts, Sheet
from dsviz.classroom.record.histories import histories_of
from dsviz.classroom.record.history import Column, History, Ours
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.scoring import Scores, Standing, State, ours_of, scores_of
from dsviz.classroom.record.students import Student, Students
from dsviz.classroom.record.values import Value, shown
from dsviz.grading.lab import rounded


@dataclass(frozen=True, slots=True)
class Comparison:
    """A student's cell beside their `grade`, which is scaled to its column."""

    student: Student
    column: Column
    grade: Value
    status: Status
    standing: Standing | None
    ours: Ours

    @property
    def cell(self) -> Cell:
        """The newest cell that we believe."""
        return self.column.cell

    @property
    def sheet(self) -> Sheet:
        """The cell's column, and the layout of its file."""
        return self.column.sheet

    @property
    def text(self) -> str:
        """The grade as the platform writes it."""
        return shown(self.grade, self.sheet.decimal)


@dataclass(frozen=True)
class Standings:
    """Everything that follows from the facts. `scores` are the grades without the platform's."""

    scores: Scores
    by_pair: dict[Pair, Standing]
    histories: dict[Pair, History]
    comparisons: list[Comparison]
    lost: dict[Pair, tuple[str, ...]]  # the missing decisions that the last export has used

    @property
    def students(self) -> Students:
        """Who is who."""
        return self.scores.students

    @property
    def deadlines(self) -> Deadlines:
        """When each student's labs are due."""
        return self.scores.deadlines


def standings_of(facts: Facts, policy: Policy, damaged: Collection[str] = ()) -> Standings:
    """Return every standing. This reads no file and no clock, and no order of facts matters.

    `damaged` are the ids of the facts that could not be read.
    """
    return with_the_platform(scores_of(facts, policy), facts, policy, damaged)


def with_the_platform(
    scores: Scores, facts: Facts, policy: Policy, damaged: Collection[str]
) -> Standings:
    """Compare our own grades with what the rosters have shown."""
    histories = histories_of(facts, scores)
    standings = Standings(scores, {}, histories, [], {})
    settled = {*facts.decisions, *facts.extensions}
    settled |= replaced_by(facts.decisions) | accepted_losses(facts.decisions)
    named = {id for one in facts.exports.values() for id in one.used}
    is_any_damaged = not set(damaged) <= settled | named
    for pair in sorted({*scores.by_pair, *histories}, key=lambda pair: (pair[0].label, pair[1])):
        standing = own = scores.by_pair.get(pair)
        if history := histories.get(pair):
            last, ours = last_export(history), ours_of(own)
            if lost := tuple(id for id in (last.used if last else ()) if id not in settled):
                standings.lost[pair] = lost
            losses = Losses(lost, is_any_damaged, _is_extension_gone(history, own, scores))
            is_open = own is not None and own.state in (State.REVIEW, State.NOT_GRADED)
            outcome = compare(history, _current(pair[0], history, facts), ours, is_open, losses)
            standing = _combined(pair, own, outcome, policy)
            standings.comparisons.extend(
                Comparison(pair[0], *one, standing, ours) for one in outcome.targets
            )
        if standing:
            standings.by_pair[pair] = standing
    return standings


def _current(student: Student, history: History, facts: Facts) -> list[Column]:
    """Leave out the gradebook of a section that the student has left."""
    columns = [history.columns[name] for name in sorted(history.columns)]
    sections = [facts.identities[one.cell.who].section for one in columns]
    if student.section not in sections:
        return columns
    return [one for one, its in zip(columns, sections, strict=True) if its in ("", student.section)]


def _is_extension_gone(history: History, own: Standing | None, scores: Scores) -> bool:
    last = last_export(history)
    if not (own and last and last.extended_until):
        return False
    for scored in (one for one in own.attempts if one.work == last.work and not one.is_void):
        deadline = scores.deadlines.of(scores.students.members(scored.attempt), own.lab)
        return deadline is not None and deadline < scores.deadlines.zoned(last.extended_until)
    return False


def _combined(
    pair: Pair, own: Standing | None, outcome: Outcome, policy: Policy
) -> Standing | None:
    """Return the standing with the platform's grade or its review."""
    kept, dispute = outcome.kept, outcome.dispute
    if (about := dispute or kept) is None:
        return own
    most = policy.labs[pair[1]].worth if pair[1] in policy.labs else about.sheet.maximum
    standing = own or Standing(*pair, State.VOID, "", None, most, None, (), ())
    points, most = standing.points, standing.max or most
    in_force = dispute if dispute and dispute.kind in LOSSES else kept
    if in_force and not isinstance(in_force.value, str):
        points = rounded(in_force.value * most / in_force.sheet.maximum)
        if dispute is None or dispute.kind in TO_TYPE:
            standing = replace(standing, state=State.ON_PLATFORM, reason="", under_review=())
            standing = replace(standing, points=points, max=most, decision=None)
    if dispute is None:
        return standing if own or standing.points is not None else None
    certain = standing.points if dispute.kind in TO_TYPE else None
    reason = standing.reason if standing.state == State.REVIEW else dispute.reason
    standing = replace(standing, state=State.REVIEW, reason=reason, dispute=dispute)
    return replace(standing, points=certain, provisional=points)
