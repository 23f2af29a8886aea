"""Decides whether an attempt is late, and whether its time can be believed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from enum import Enum, auto
from typing import NamedTuple

from dsviz._prose import counted
from dsviz.classroom.record.deadlines import Deadlines
from dsviz.classroom.record.facts import Attempt, Source
from dsviz.classroom.record.names import ANONYMOUS, CANVAS
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.students import Student, Students
from dsviz.classroom.record.term import in_words

_COPYING_S = 60  # nbgrader takes the time before it copies the files
_DAY_S = 24 * 60 * 60
_ZONES_S = 23.5 * 60 * 60  # a larger difference is another due date, not another time zone
_MARKED_LATE = "Canvas marks this attempt as late"
_NO_RULE = "course.toml has no [late] rule that says what this costs"
_SUPPLY = "Add its time under [submitted] in course.toml"
_SAME_TIME = "This work is new, but has the time of an earlier attempt, so it may be late"


class Why(Enum):
    """The kinds of doubt about an attempt's time or its cost."""

    NO_TIME = auto()
    SAME_TIME = auto()  # as an earlier attempt
    CONTRADICTED = auto()  # by the status in its own worksheet
    CHANGED_LATER = auto()  # in nbgrader's exchange
    LATER_ASSIGNMENT = auto()
    POSSIBLE_EXTENSION = auto()
    NO_RULE = auto()


class Doubt(NamedTuple):
    """Why an attempt's time needs a review, also in words."""

    why: Why
    reason: str


@dataclass(frozen=True, slots=True)
class Timing:
    """When an attempt was handed in. `note` is for the student, and `doubt` needs a review."""

    time: datetime | None = None
    days: int = 0
    seconds: float = 0  # after the deadline
    is_late: bool = False
    is_untimed: bool = False
    note: str = ""
    doubt: Doubt | None = None
    fixed_penalty: float | None = None  # from an earlier release, which has not kept the time


def days_late(time: datetime, deadline: datetime) -> int:
    """Count the days that have begun. Each ends at the deadline's time on its own clock.

    The whole minute counts, so 23:59:30 is in time for 23:59.
    """
    days = max(0, int((time.timestamp() - deadline.timestamp()) // _DAY_S) - 1)
    while time.timestamp() // 60 > (deadline + timedelta(days)).timestamp() // 60:
        days += 1
    return days


def _upload(attempt: Attempt) -> str:
    """Return the name that Canvas has given a file, which has the number of its upload."""
    names = attempt.feedback_as or (attempt.file,)
    return names[0].replace("LATE_", "", 1)


class Lateness:
    """Times one student's attempts at one lab, which come in the order of their arrival."""

    def __init__(
        self,
        student: Student,
        attempts: Sequence[Attempt],
        policy: Policy,
        students: Students,
        deadlines: Deadlines,
    ) -> None:
        self._policy, self._students, self._deadlines = policy, students, deadlines
        self._lab = attempts[0].lab
        self._marked_late = [one for one in attempts if one.is_marked_late]
        attempts = [one for one in attempts if not self._is_marked_late_since(one)]
        self._stated = [one for one in attempts if one.time and one.source != Source.SUPPLIED]
        known = {self._work(one) for one in self._stated}
        self.untimed: list[Attempt] = []  # the first copy of each notebook that lacks a time
        for attempt in attempts:
            if self._work(attempt) not in known and self._may_be_late(attempt):
                self.untimed.append(attempt)
            known.add(self._work(attempt))
        self._supplied: Mapping[str, datetime] = {}
        if self.untimed:
            self._supplied = deadlines.supplied((student, self._lab), self.untimed)

    def _work(self, attempt: Attempt) -> str:
        return self._students.work_of(attempt)

    def _is_marked_late_since(self, attempt: Attempt) -> bool:
        """Whether a later download marks the same upload as late, as after a revoked extension."""
        if attempt.is_marked_late or attempt.is_migrated:
            return False
        return any(
            _upload(one) == _upload(attempt)
            and one.work == attempt.work
            and one.seen > attempt.seen
            for one in self._marked_late
        ) and self._arrived_late(attempt)

    def _arrived_late(self, attempt: Attempt) -> bool:
        deadline = self._deadlines.of(self._students.members(attempt), self._lab)
        return not deadline or days_late(datetime.fromtimestamp(attempt.seen, UTC), deadline) > 0

    def _may_be_late(self, attempt: Attempt) -> bool:
        """Whether it needs a time, and was not yet on the grader's disk at the deadline."""
        return self._needs_a_time(attempt) and self._arrived_late(attempt)

    def _needs_a_time(self, attempt: Attempt) -> bool:
        if attempt.source == Source.EARLIER_RELEASE:
            return False
        is_vouched_for = attempt.platform in (CANVAS, ANONYMOUS) and not attempt.is_marked_late
        return not is_vouched_for or self._is_in_a_later_assignment(attempt)

    def _is_in_a_later_assignment(self, attempt: Attempt) -> bool:
        if not attempt.platform or attempt.assignment in ("", self._lab):
            return False
        due, other = self._policy.due(self._lab), self._policy.due(attempt.assignment)
        return due is not None and (other is None or due < other)

    def best(self, copies: Sequence[Attempt]) -> tuple[Attempt, Timing]:
        """Return the earliest believable one of the copies of some work."""
        # Version 4 has not kept Moodle's status, which the same download supplies when read again.
        with_status = {one.time for one in copies if one.late_by is not None}
        copies = [one for one in copies if one.late_by is not None or one.time not in with_status]
        copies = [one for one in copies if not self._is_marked_late_since(one)]
        if any(one.source == Source.EXCHANGE for one in copies):
            # What is in submitted/ is a copy of these, without the evidence of later changes.
            copies = [one for one in copies if one.source != Source.TIMESTAMP]

        def rank(pair: tuple[Attempt, Timing]) -> tuple[object, ...]:
            timing = pair[1]
            why = timing.doubt.why if timing.doubt else None
            is_fixed = timing.fixed_penalty is not None
            is_unknown = timing.is_untimed or (why is not None and timing.time is None)
            is_unknown |= why in (Why.SAME_TIME, Why.CONTRADICTED)  # any other copy corrects it
            return is_unknown, timing.is_late or why is not None, is_fixed, timing.days

        return min(((one, self._timing(one)) for one in copies), key=rank)

    def _timing(self, attempt: Attempt) -> Timing:
        members = self._students.members(attempt)
        deadline = self._deadlines.of(members, self._lab)
        time = self._supplied.get(attempt.batch) if attempt in self.untimed else None
        if time is None and attempt.time:
            time = self._deadlines.zoned(attempt.time)
        if deadline is None:
            return Timing(time, is_late=attempt.is_marked_late)
        if time is None:
            return self._without_a_time(attempt)
        days = days_late(time, deadline)
        timing = Timing(time, days, max(0, time.timestamp() - deadline.timestamp()), days > 0)
        if days:
            when = in_words(self._deadlines.local(time))
            timing = replace(timing, note=f"Handed in on {when}, {counted(days, 'day')} late")
        doubt = self._why_contradicted(attempt, time, deadline)
        doubt = doubt or self._why_not_believed(attempt, time, deadline)
        if days and not doubt:
            doubt = self._why_the_cost_is_unknown(timing, members)
        return replace(timing, doubt=doubt)

    def _why_contradicted(
        self, attempt: Attempt, time: datetime, deadline: datetime
    ) -> Doubt | None:
        """Moodle writes a time in the zone of whoever downloads it, but a delay has no zone."""
        late_by, due = attempt.late_by, self._policy.due(self._lab)
        if late_by is None or due is None or self._is_free:
            return None
        # Moodle counts from its own deadline, which may lack an extension that we have.
        offsets = [time.timestamp() - one.timestamp() - late_by for one in (due, deadline)]
        offset = min(offsets, key=abs) if late_by else max(0, min(offsets))
        precision = 60 * 60 if late_by >= _DAY_S else 2 * 60  # it states the two largest units
        implied = datetime.fromtimestamp(time.timestamp() - offset, UTC)
        if not precision <= abs(offset) <= _ZONES_S:
            return None
        if days_late(implied, deadline) == days_late(time, deadline):
            return None
        status = f"{timedelta(seconds=late_by)} late" if late_by else "not late"
        return Doubt(
            Why.CONTRADICTED,
            f"The worksheet's time is {in_words(self._deadlines.local(time))}, but its status says "
            f"{status}. Set your time zone in Moodle to {deadline.tzinfo}, check the due date "
            "there, and grade with a new worksheet",
        )

    def _why_not_believed(
        self, attempt: Attempt, time: datetime, deadline: datetime
    ) -> Doubt | None:
        arrival = datetime.fromtimestamp(attempt.seen, UTC)
        if self._is_free or days_late(arrival, deadline) <= days_late(time, deadline):
            return None
        if attempt.source == Source.EXCHANGE:
            if attempt.seen - time.timestamp() <= _COPYING_S:
                return None
            stated, changed = (in_words(self._deadlines.local(one)) for one in (time, arrival))
            return Doubt(
                Why.CHANGED_LATER,
                f"Its stated time is {stated}, but its files in nbgrader's exchange changed on "
                f"{changed}, after the deadline",
            )
        if attempt in self._stated and self._has_an_earlier_attempts_time(attempt):
            advice = f"Correct its {attempt.source}"
            if attempt.source == Source.WORKSHEET:
                advice = "Download the worksheet again, and grade with it"
            return Doubt(Why.SAME_TIME, f"{_SAME_TIME}. {advice}")
        return None

    def _has_an_earlier_attempts_time(self, attempt: Attempt) -> bool:
        """A time belongs to the first batch that had it, unless that one has an earlier time."""
        zoned = self._deadlines.zoned
        earliest: dict[str, datetime] = {}
        for one in self._stated:
            earliest[one.batch] = min(zoned(one.time), earliest.get(one.batch, zoned(one.time)))
        time = zoned(attempt.time)
        owner = next((batch for batch in earliest if earliest[batch] == time), attempt.batch)
        works = {self._work(one) for one in self._stated if one.batch == owner}
        return self._work(attempt) not in works

    def _why_the_cost_is_unknown(self, timing: Timing, members: Sequence[Student]) -> Doubt | None:
        if self._is_free:
            return None
        assert timing.time is not None
        for reason, until in self._deadlines.doubts(members, self._lab):
            if until is None or days_late(timing.time, self._deadlines.local(until)) < timing.days:
                return Doubt(Why.POSSIBLE_EXTENSION, f"{timing.note}. {reason}")
        return None if self._has_a_rule else Doubt(Why.NO_RULE, f"{timing.note}, and {_NO_RULE}")

    def _without_a_time(self, attempt: Attempt) -> Timing:
        if attempt.source == Source.EARLIER_RELEASE:
            no_rule = Doubt(Why.NO_RULE, f"It is late, and {_NO_RULE}")
            doubt = no_rule if attempt.penalty is None else None
            is_late = attempt.is_marked_late or attempt.penalty != 0
            return Timing(is_late=is_late, doubt=doubt, fixed_penalty=attempt.penalty or 0)
        if not self._may_be_late(attempt):
            return Timing()
        if self._is_in_a_later_assignment(attempt):
            note = f"Handed in for the later assignment {attempt.assignment}"
            doubt = Doubt(Why.LATER_ASSIGNMENT, f"{note}, at an unknown time. {_SUPPLY}")
            return Timing(is_late=True, note=note, doubt=doubt)
        note = _MARKED_LATE if attempt.is_marked_late else ""
        timing = Timing(is_late=attempt.is_marked_late, is_untimed=True, note=note)
        if self._is_free:
            return timing
        if self._supplied:
            count = len({one.batch for one in self.untimed})
            advice = f"Under [submitted] in course.toml, list the times of all {count} attempts"
            return replace(timing, doubt=Doubt(Why.SAME_TIME, f"{_SAME_TIME}. {advice}"))
        if self._has_a_rule or attempt.source in (Source.TIMESTAMP, Source.EXCHANGE):
            return replace(
                timing, doubt=Doubt(Why.NO_TIME, f"{note or attempt.why_untimed}. {_SUPPLY}")
            )
        return (
            replace(timing, doubt=Doubt(Why.NO_RULE, f"{note}, and {_NO_RULE}")) if note else timing
        )

    @property
    def _has_a_rule(self) -> bool:
        term = self._policy.term
        return bool(self._policy.plugin or (term and term.percent_per_day is not None))

    @property
    def _is_free(self) -> bool:
        """Whether the rule says that late work counts in full."""
        term = self._policy.term
        return term is not None and term.percent_per_day == 0 and term.max_days is None
