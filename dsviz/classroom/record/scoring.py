"""Scores each attempt, and chooses the one that counts. The platform's grades play no part here."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from dsviz.classroom.record.comparison import Dispute
from dsviz.classroom.record.deadlines import Deadlines, Pair
from dsviz.classroom.record.decisions import (
    Accept,
    AdjustPoints,
    Decision,
    SetPoints,
    Void,
    in_force,
)
from dsviz.classroom.record.facts import Attempt, Facts, Result
from dsviz.classroom.record.history import Ours
from dsviz.classroom.record.lateness import Doubt, Lateness, Timing
from dsviz.classroom.record.mix_ups import mix_ups
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.rulings import ByHand, Rulings, rulings_of
from dsviz.classroom.record.students import Student, Students
from dsviz.grading.lab import rounded

WAITING = "it has not been graded yet"
_OUTDATED = (
    "The lab has changed since an earlier release graded this attempt, and its notebook is not "
    "stored. Grade its download again"
)


class State(StrEnum):
    """Why a standing has its points."""

    GRADED = "graded"
    BY_HAND = "set by hand"
    ON_PLATFORM = "set on the platform"
    REVIEW = "needs a review"  # the best attempt that is not under review stands
    NOT_GRADED = "not graded"  # the best other attempt stands
    VOID = "void"


@dataclass(frozen=True, slots=True)
class Scored:
    """One notebook of a student, however often it was handed in."""

    work: str
    attempt: Attempt  # the copy whose time counts
    timing: Timing
    result: Result | None
    max: float
    full_penalty: float  # which may be more than it has earned
    review: str = ""
    is_void: bool = False
    arrived: float = 0  # when its first copy did

    @property
    def earned(self) -> float | None:
        """The points before any penalty, or None without a grade."""
        if self.attempt.is_zero:
            return 0
        if self.result is None or self.result.failure:
            return None
        return rounded(self.result.points * self.max / self.result.max)

    @property
    def penalty(self) -> float:
        """The points that it has lost."""
        return min(self.earned or 0, self.full_penalty)

    @property
    def points(self) -> float | None:
        """The points after its penalty."""
        return None if self.earned is None else rounded(self.earned - self.penalty)

    @property
    def passed(self) -> bool:
        """Whether it still reaches the pass mark after its penalty."""
        return (
            self.result is not None
            and self.earned is not None
            and self.result.margin >= self.penalty
        )

    @property
    def problem(self) -> str:
        """Why it has no points, or none that the grader gave."""
        if self.earned is None and self.result is None:
            return self.attempt.problem or WAITING
        return self.attempt.problem or (self.result.failure if self.result else "")

    @property
    def late_note(self) -> str:
        """What to tell the student about its time."""
        if not self.penalty:
            return self.timing.note
        cost = f"which costs {self.penalty} of its {self.earned} points"
        return f"{self.timing.note or 'Handed in late'}, {cost}"


@dataclass(frozen=True, slots=True)
class Standing:
    """A student's grade in a lab. The lab is "" for files of which nothing says what they are."""

    student: Student
    lab: str
    state: State
    reason: str
    points: float | None
    max: float
    counts: Scored | None  # the best attempt that is not under review
    under_review: tuple[Scored, ...]  # the best first
    attempts: tuple[Scored, ...]
    decision: ByHand | None = None  # which has set or adjusted the points
    dispute: Dispute | None = None  # a review of the platform's grade
    provisional: float | None = None  # for the overview, while that review leaves no `points`

    @property
    def is_by_hand(self) -> bool:
        """Whether somebody has set the points, with a decision or on the platform."""
        return self.decision is not None or self.state == State.ON_PLATFORM


def ours_of(standing: Standing | None) -> Ours:
    """Return what the comparison with the platform needs of one of the `Scores`."""
    if standing is None:
        return Ours()
    unfinished = [one for one in standing.attempts if one.points is None and not one.is_void]
    is_waiting = standing.state == State.NOT_GRADED
    open = sorted(one.work for one in (*standing.under_review, *(unfinished if is_waiting else ())))
    if standing.points is None:
        return Ours(None, tuple(open))
    return Ours(round(standing.points / standing.max, 12) if standing.max else 0, tuple(open))


@dataclass(frozen=True)
class Scores:
    """The grades that attempts and decisions give. `untimed` work needs ``[submitted]``."""

    students: Students
    deadlines: Deadlines
    by_pair: dict[Pair, Standing]
    untimed: set[Pair]


def scores_of(facts: Facts, policy: Policy) -> Scores:
    """Return each student's own grade in each lab."""
    students = Students(facts)
    decided = in_force(facts.decisions).values()
    deadlines = Deadlines(facts, policy, students, decided)

    attempts: dict[Pair, list[Attempt]] = defaultdict(list)
    for attempt in students.attempts:
        for member in students.members(attempt):
            attempts[member, attempt.lab].append(attempt)
    decisions: dict[Pair, list[Decision]] = defaultdict(list)
    for decision in decided:
        if isinstance(decision, Accept | Void | ByHand) and (student := students.of(decision.who)):
            decisions[student, decision.lab].append(decision)
    results: dict[tuple[str, str], list[Result]] = defaultdict(list)
    for _, result in sorted(facts.results.items()):
        results[students.works.get(result.work, result.work), result.lab].append(result)

    scores = Scores(students, deadlines, {}, set())
    for pair in sorted({*attempts, *decisions}, key=lambda pair: (pair[0].label, pair[1])):
        student, lab = pair
        rulings = rulings_of(decisions.get(pair, ()), students.works)
        copies: dict[str, list[Attempt]] = defaultdict(list)
        for attempt in attempts.get(pair, ()):
            copies[students.work_of(attempt)].append(attempt)
        scored = []
        if copies:
            lateness = Lateness(student, attempts[pair], policy, students, deadlines)
            if lateness.untimed:
                scores.untimed.add(pair)
            mixed_up = mix_ups(student, attempts[pair], rulings.voided, students)
            for work, own in copies.items():
                one = _scored(work, *lateness.best(own), results.get((work, lab), ()), policy)
                one = replace(one, arrived=own[0].seen)
                scored.append(_with_rulings(one, rulings, mixed_up.get(work, "")))
        if scored or rulings.points or rulings.conflict:
            scores.by_pair[pair] = _standing(student, lab, scored, rulings, policy)
    return scores


def _scored(
    work: str, attempt: Attempt, timing: Timing, results: Sequence[Result], policy: Policy
) -> Scored:
    definition = policy.labs.get(attempt.lab)
    current = [one for one in results if definition is None or one.basis == definition.basis]
    result, review = max(current, key=_preference, default=None), ""
    if result is None and results and attempt.is_migrated:
        result, review = max(results, key=_preference), _OUTDATED
    most = definition.worth if definition else result.max if result else 0
    scored = Scored(
        work, attempt, timing, result, most, 0, review or (result.review if result else "")
    )
    return replace(scored, full_penalty=_penalty(scored, policy))


def _preference(result: Result) -> tuple[object, ...]:
    """Rank the results for the same work. A later generation comes from --regrade."""
    is_sandboxed = result.isolation == "bubblewrap"
    is_complete = not result.is_incomplete
    return not result.failure, result.generation, is_complete, is_sandboxed, result.points


def _penalty(scored: Scored, policy: Policy) -> float:
    timing, term = scored.timing, policy.term
    if timing.fixed_penalty is not None:
        return timing.fixed_penalty
    if policy.plugin and timing.seconds and scored.earned is not None:
        penalty = policy.plugin(scored.attempt.label, scored.earned, timing.seconds)
        return min(max(penalty or 0, 0), scored.earned)
    if not (timing.days and term and term.percent_per_day is not None):
        return 0
    if term.max_days is not None and timing.days > term.max_days:
        return scored.max
    return rounded(min(1, timing.days * term.percent_per_day / 100) * scored.max)


def _with_rulings(scored: Scored, rulings: Rulings, mix_up: str) -> Scored:
    if scored.work in rulings.voided:
        return replace(scored, is_void=True, review="")
    if scored.work in rulings.accepted or scored.earned is None:
        return replace(scored, review="")
    if scored.work in rulings.disputed:
        return replace(scored, review="Decisions conflict: this attempt is accepted and voided")
    return replace(scored, review=scored.review or mix_up)


def _standing(
    student: Student, lab: str, attempts: Sequence[Scored], rulings: Rulings, policy: Policy
) -> Standing:
    valid = [one for one in attempts if not (one.is_void or one.attempt.is_ignored)]
    graded = sorted((one for one in valid if one.points is not None), key=_rank, reverse=True)
    ungraded = [one for one in valid if one.points is None]
    if any(one.attempt.problem for one in ungraded):  # which is probably the student's real work
        graded = [one for one in graded if not one.attempt.is_blank]
    counts, under_review = _best_and_open(graded, rulings)
    definition, decision = policy.labs.get(lab), rulings.points
    most = definition.worth if definition else max((one.max for one in attempts), default=0)
    points = counts.points if counts else None
    if isinstance(decision, SetPoints):
        most = most or decision.out_of
        points = rounded(decision.points * most / decision.out_of)
        return Standing(
            student, lab, State.BY_HAND, "", points, most, counts, (), (*attempts,), decision
        )
    if decision and counts:
        adjustable = _adjustable(graded, decision, rulings)
        counts = max(adjustable, key=lambda one: _adjusted(one, decision))
        points = _adjusted(counts, decision)

    # A file that can never be graded is settled by any grade, but work that is waiting is not.
    waiting = [one for one in ungraded if not (one.attempt.problem and graded)]
    if rulings.conflict:
        state, reason, points, under_review = State.REVIEW, rulings.conflict, None, []
    elif under_review:
        state, reason = State.REVIEW, under_review[0].review
    elif waiting and not (counts and counts.points == most):
        state, reason = State.NOT_GRADED, waiting[-1].problem
    elif counts:
        state, reason = State.BY_HAND if decision else State.GRADED, ""
    else:
        state, reason = State.VOID, ""
    return Standing(
        student, lab, state, reason, points, most, counts, (*under_review,), (*attempts,), decision
    )


def _rank(scored: Scored) -> tuple[object, ...]:
    """Of attempts with the same points, one that is in time and then the first counts."""
    timing = scored.timing
    return scored.points, not timing.is_late, not timing.doubt, -scored.attempt.seen, scored.work


def _best_and_open(
    graded: Sequence[Scored], rulings: Rulings
) -> tuple[Scored | None, list[Scored]]:
    """Return the attempt that counts, and those whose review could raise the grade."""
    best = next(iter(_certain(graded, rulings)), None)
    points = (best.points or 0) if best else -1
    under_review = []
    for one in graded:
        # Doubts about a time can save no more than the penalty. Other reviews could give anything.
        if (doubt := _doubt(one, rulings)) and (one.earned or 0) > points:
            reason = ". ".join(filter(None, (one.review, doubt.reason)))
            under_review.append(replace(one, review=reason))
        elif one.review and points < one.max - one.full_penalty:
            under_review.append(one)
    return best, under_review


def _doubt(scored: Scored, rulings: Rulings) -> Doubt | None:
    """Return the doubt about an attempt's time, if that still matters."""
    return scored.timing.doubt if scored.earned and scored.work not in rulings.accepted else None


def _certain(graded: Sequence[Scored], rulings: Rulings) -> list[Scored]:
    return [one for one in graded if not (one.review or _doubt(one, rulings))]


def _adjustable(graded: Sequence[Scored], decision: AdjustPoints, rulings: Rulings) -> list[Scored]:
    """Manual scores are for the attempt that the formgrader showed, and for those after it.

    An earlier attempt does not get them, or a punctual blank one would escape the penalty.
    """
    certain = _certain(graded, rulings)
    if decision.target:
        shown = [one for one in certain if one.work == decision.target]
    else:  # version 4 has not kept it
        shown = [one for one in certain if one.arrived <= decision.time]
    return [one for one in certain if not shown or one.arrived >= shown[0].arrived]


def _adjusted(counts: Scored, decision: AdjustPoints) -> float:
    """Apply nbgrader's manual scores. As in nbgrader, the penalty applies to them too."""
    parts = counts.result.parts if counts.result else ()
    earned = decision.points + sum(points for name, points in parts if name not in decision.parts)
    return rounded(max(0, earned - counts.full_penalty))
