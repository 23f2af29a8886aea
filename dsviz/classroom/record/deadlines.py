"""Finds each student's deadline for a lab, and the times that ``[submitted]`` supplies."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from datetime import UTC, datetime, timedelta
from math import inf
from typing import NamedTuple

from dsviz.classroom.record.decisions import NBGRADER, Decision, Erase, Void, replaced_by
from dsviz.classroom.record.facts import Attempt, Extension, Facts, SuppliedTime, digest
from dsviz.classroom.record.names import _id, squashed
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.students import Student, Students

Pair = tuple[Student, str]  # and a lab


class PossibleExtension(NamedTuple):
    """An extension that may be a student's. Without `until`, its date is unknown."""

    reason: str
    until: datetime | None


class Deadlines:
    """Combines the dates of ``course.toml`` with the extensions that platforms have shown.

    `mistakes` are the names in ``course.toml`` that fit nobody, or several students.
    """

    def __init__(
        self, facts: Facts, policy: Policy, students: Students, decided: Collection[Decision]
    ) -> None:
        self._policy, self._students = policy, students
        self.mistakes: list[str] = []
        self.current: dict[Pair, list[datetime]] = {}  # what [submitted] says now
        self._extended: dict[Pair, list[datetime]] = defaultdict(list)
        self._doubts: dict[tuple[Student | None, str], list[PossibleExtension]] = defaultdict(list)
        self._history: dict[Pair, list[SuppliedTime]] = defaultdict(list)
        self._groups: dict[tuple[str, str], list[Student]] = defaultdict(list)
        for attempt in students.attempts:
            for name in {attempt.label, attempt.name} if attempt.is_group else ():
                self._groups[squashed(name), attempt.lab] += students.members(attempt)
        for supplied in sorted(facts.supplied.values(), key=lambda one: (one.time, one.value)):
            if student := students.of(supplied.who):
                self._history[student, supplied.lab].append(supplied)
        self._erased = {name for one in decided if isinstance(one, Erase) for name in one.names}
        self._in_the_term: dict[Pair, list[datetime]] = defaultdict(list)
        self._read_term()
        voided = {one.target for one in decided if isinstance(one, Void)}
        for id, extension in extensions_in_force(facts, students).items():
            if id not in voided:
                self._add(extension)

    def _read_term(self) -> None:
        if not (term := self._policy.term):
            return
        for name, dates in term.extensions.items():
            for lab, until in dates.items():
                found, mistake = self._resolve(name, lab, "extensions")
                doubt = PossibleExtension(
                    f"An extension may be this student's. In {mistake}", until
                )
                if mistake and not found:
                    self._doubts[None, lab].append(doubt)
                for student in found:
                    if mistake:
                        self._doubts[student, lab].append(doubt)
                    else:
                        self._extended[student, lab].append(until)
                        self._in_the_term[student, lab].append(until)
        for name, labs in term.submitted.items():
            for lab, times in labs.items():
                found, mistake = self._resolve(name, lab, "submitted")
                for student in found if not mistake else ():
                    self.current[student, lab] = times

    def _resolve(self, name: str, lab: str, table: str) -> tuple[list[Student], str]:
        """Return whom a name in the term means, and what is wrong with it."""
        assert self._policy.term is not None
        if members := self._groups.get((squashed(name), lab)):
            return members, ""
        found = self._students.named(name)
        if len(found) == 1 or (not found and self._erased & hashes_of_name(name)):
            return found, ""
        if found:
            labels = " or ".join(student.label for student in found[:3])
            problem = f"{name!r} fits several students; write {labels}"
        else:
            problem = (
                f"the student {name!r} is in no roster or submission so far; correct the name, or "
                "run `python -m dsviz grade --roster FILE` with their section's roster"
            )
        mistake = str(self._policy.term.mistake(problem, table, name))
        if mistake not in self.mistakes:
            self.mistakes.append(mistake)
        return found, mistake

    def _add(self, extension: Extension) -> None:
        student, due = self._students.of(extension.who), self._policy.due(extension.lab)
        if student is None or due is None:
            return
        if extension.unreadable:
            reason = (
                f"Moodle's worksheet may show an extension, but {extension.unreadable!r} cannot be "
                "read; add it under [extensions] in course.toml"
            )
            self._doubts[student, extension.lab].append(PossibleExtension(reason, None))
        elif extension.until:
            self._extended[student, extension.lab].append(self.zoned(extension.until))
        else:
            until = self.local(due) + timedelta(seconds=extension.seconds)
            self._extended[student, extension.lab].append(until)

    def of(self, members: Iterable[Student], lab: str) -> datetime | None:
        """Return the deadline. The longest extension counts, also among a group's members."""
        if (due := self._policy.due(lab)) is None:
            return None
        extended = (until for one in members for until in self._extended.get((one, lab), ()))
        return self.local(max([due, *extended], key=datetime.timestamp))

    def extended_in_the_term(self, members: Sequence[Student], lab: str) -> datetime | None:
        """Return the deadline if it comes from ``[extensions]``, which no merge brings along."""
        deadline = self.of(members, lab)
        dates = [until for one in members for until in self._in_the_term.get((one, lab), ())]
        return deadline if deadline in dates and deadline != self._policy.due(lab) else None

    def doubts(self, members: Sequence[Student], lab: str) -> list[PossibleExtension]:
        """Return the extensions that could not be applied, but may belong to these students."""
        found = [doubt for one in (*members, None) for doubt in self._doubts.get((one, lab), ())]
        if any((one, lab) in self._extended for one in members):  # it has been entered since
            return [doubt for doubt in found if doubt.until]
        return found

    def supplied(self, pair: Pair, untimed: Sequence[Attempt]) -> dict[str, datetime]:
        """Return the time of each batch of `untimed` attempts, which come in order of arrival.

        A list has a time for each batch. A single time is for the first batch that has arrived
        since the previous time was entered, and otherwise corrects that one.
        """
        arrivals: dict[str, float] = {}
        for attempt in untimed:
            arrivals.setdefault(attempt.batch, attempt.seen)
        current = self.current.get(pair, [])
        if len(current) != 1:
            return dict(zip(arrivals, sorted(current, key=datetime.timestamp), strict=False))
        values = [(self.zoned(one.value), one.time) for one in self._history.get(pair, ())]
        times: dict[str, datetime] = {}
        previous, since = None, -inf
        for value, entered in (*values, (current[0], inf)):
            new = [batch for batch, seen in arrivals.items() if since < seen <= entered]
            if value != previous and (batches := new or [*times][-1:]):
                times[batches[0]], previous, since = value, value, entered
        return times

    def is_remembered(self, pair: Pair) -> bool:
        """Whether the last fact about a student's ``[submitted]`` has its current value."""
        history = self._history.get(pair)
        return bool(history) and [self.zoned(self._history[pair][-1].value)] == self.current[pair]

    def zoned(self, text: str) -> datetime:
        """Return a stated time. Without a zone, it is on the course's clock."""
        moment = datetime.fromisoformat(text)
        if moment.tzinfo:
            return moment
        return moment.replace(tzinfo=self.local(datetime.fromtimestamp(0, UTC)).tzinfo)

    def local(self, moment: datetime) -> datetime:
        """Return a time on the course's clock. Only a term with dates has a zone."""
        term = self._policy.term
        return moment.astimezone(term.zone if term and term.due else UTC)


def hashes_of_name(name: str) -> set[str]:
    """Return what recognizes an erased student's name or id in ``course.toml``."""
    return {digest("called", word) for word in (_id(name), squashed(name)) if word}


def extensions_in_force(facts: Facts, students: Students) -> dict[str, Extension]:
    """Return the extensions by id. Only the latest state of nbgrader's gradebook counts.

    An old worksheet cannot be told from one whose extension was taken back, so Moodle's all stay.
    """
    latest: dict[object, str] = {}
    for id, extension in sorted(facts.extensions.items(), key=lambda item: (item[1].time, item[0])):
        is_live = extension.source == NBGRADER
        latest[(students.of(extension.who), extension.lab) if is_live else id] = id
    withdrawn = replaced_by(facts.decisions)
    found = {id: facts.extensions[id] for id in latest.values() if id not in withdrawn}
    return {id: one for id, one in found.items() if one.until or one.seconds or one.unreadable}
