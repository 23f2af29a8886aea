"""The pure function from a term's facts and rules to each student's standing in each lab."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from dsviz.classroom.record.deadlines import Deadlines, Pair
from dsviz.classroom.record.facts import Action, Attempt, Decision, Export, Facts, Result
from dsviz.classroom.record.lateness import Lateness, Timing
from dsviz.classroom.record.names import CANVAS, GRADESCOPE
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.rulings import Rulings, in_force, rulings_of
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
    decision: Decision | None = None  # which has set or adjusted the points


@dataclass(frozen=True)
class Standings:
    """Everything that follows from the facts. `untimed` work needs ``[submitted]``."""

    students: Students
    deadlines: Deadlines
    by_pair: dict[Pair, Standing]
    untimed: set[Pair]


def standings_of(facts: Facts, policy: Policy) -> Standings:
    """Return every standing. This reads no file and no clock, and no order of facts matters."""
    students = Students(facts)
    decided = in_force(facts.decisions).values()
    voided = {one.target for one in decided if one.action == Action.VOID}
    deadlines = Deadlines(facts, policy, students, voided)

    attempts: dict[Pair, list[Attempt]] = defaultdict(list)
    for attempt in students.attempts:
        for member in students.members(attempt):
            attempts[member, attempt.lab].append(attempt)
    decisions: dict[Pair, list[Decision]] = defaultdict(list)
    for decision in decided:
        is_about_a_lab = decision.action not in (Action.JOIN, Action.SEPARATE, Action.ERASE)
        if is_about_a_lab and (student := students.of(decision.who)):
            decisions[student, decision.lab].append(decision)
    exports: dict[tuple[Student | None, str], list[Export]] = defaultdict(list)
    for export in facts.exports.values():
        exports[students.of(export.who), export.lab].append(export)
    results: dict[tuple[str, str], list[Result]] = defaultdict(list)
    for _, result in sorted(facts.results.items()):
        results[students.works.get(result.work, result.work), result.lab].append(result)

    standings = Standings(students, deadlines, {}, set())
    for pair in sorted({*attempts, *decisions}, key=lambda pair: (pair[0].label, pair[1])):
        student, lab = pair
        rulings = rulings_of(decisions.get(pair, ()), exports.get(pair, ()), students.works)
        copies: dict[str, list[Attempt]] = defaultdict(list)
        for attempt in attempts.get(pair, ()):
            copies[students.works.get(attempt.work, attempt.work)].append(attempt)
        scored = []
        if copies:
            lateness = Lateness(student, attempts[pair], policy, students, deadlines)
            if lateness.untimed:
                standings.untimed.add(pair)
            rivals = _rivals(student, attempts[pair], rulings, students)
            for work, own in copies.items():
                one = _scored(work, *lateness.best(own), results.get((work, lab), ()), policy)
                scored.append(_with_rulings(one, rulings, rivals))
        if scored or rulings.points or rulings.conflict:
            standings.by_pair[pair] = _standing(student, lab, scored, rulings, policy)
    return standings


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


def _rivals(
    student: Student, attempts: Sequence[Attempt], rulings: Rulings, students: Students
) -> str:
    """Say which different submitters were taken for this one student, or return ""."""
    valid = [
        one for one in attempts if students.works.get(one.work, one.work) not in rulings.voided
    ]
    if groups := rival_groups(valid):
        return (
            f"Your lists of groups have put this student into both {' and '.join(groups)}. Use "
            "decide to list the attempts, and --void the wrong group's, for this student alone"
        )
    submitters: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)
    for one in valid:
        if not (one.is_group or one.platform == GRADESCOPE):
            scope = one.platform, "" if one.platform == CANVAS else one.folder
            submitters[scope][one.key or one.name] = one.label
    labels = max((sorted(own.values()) for own in submitters.values()), key=len, default=[])
    if len(labels) < 2:
        return ""
    return (
        f"{' and '.join(labels)} are each taken for {student.name}. If one is somebody else, use "
        "decide with --not-same-as"
    )


def rival_groups(attempts: Iterable[Attempt]) -> list[str]:
    """Return the groups of one download that all count a student with these attempts as theirs."""
    names: dict[str, set[str]] = defaultdict(set)
    for one in attempts:
        if one.is_group and one.platform != GRADESCOPE:  # whose export has the members itself
            names[one.folder].add(one.name)
    return sorted({name for own in names.values() if len(own) > 1 for name in own})


def _with_rulings(scored: Scored, rulings: Rulings, rivals: str) -> Scored:
    if scored.work in rulings.voided:
        return replace(scored, is_void=True, review="")
    if scored.work in rulings.accepted or scored.earned is None:
        return replace(scored, review="")
    if scored.work in rulings.disputed:
        return replace(scored, review="Decisions conflict: this attempt is accepted and voided")
    return replace(scored, review=scored.review or rivals)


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
    if decision and decision.action == Action.POINTS:
        most = most or decision.out_of
        points = rounded(decision.points * most / decision.out_of)
        return Standing(
            student, lab, State.BY_HAND, "", points, most, counts, (), (*attempts,), decision
        )
    if decision and counts:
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

    def has_doubtful_time(one: Scored) -> bool:
        return bool(one.timing.doubt and one.earned) and one.work not in rulings.accepted

    best = next((one for one in graded if not (one.review or has_doubtful_time(one))), None)
    points = (best.points or 0) if best else -1
    under_review = []
    for one in graded:
        # Doubts about a time can save no more than the penalty. Other reviews could give anything.
        if has_doubtful_time(one) and (one.earned or 0) > points:
            reason = ". ".join(filter(None, (one.review, one.timing.doubt)))
            under_review.append(replace(one, review=reason))
        elif one.review and points < one.max - one.full_penalty:
            under_review.append(one)
    return best, under_review


def _adjusted(counts: Scored, decision: Decision) -> float:
    """Apply nbgrader's manual scores. As in nbgrader, the penalty applies to them too."""
    parts = counts.result.parts if counts.result else ()
    earned = decision.points + sum(points for name, points in parts if name not in decision.parts)
    return rounded(max(0, earned - counts.full_penalty))
