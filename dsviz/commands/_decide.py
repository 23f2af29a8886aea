"""``python -m dsviz decide``: records an instructor's decision, or shows what a grade rests on."""

from __future__ import annotations

import argparse
import time
from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

from dsviz.classroom.course.finding import find_course
from dsviz.classroom.course.folder import course_in
from dsviz.classroom.output.folder import Record, is_record
from dsviz.classroom.record.deadlines import extensions_in_force
from dsviz.classroom.record.erasing import own_hashes
from dsviz.classroom.record.facts import Action, Decision, Extension, id_of
from dsviz.classroom.record.names import _id, squashed
from dsviz.classroom.record.people import handles_of
from dsviz.classroom.record.rulings import described, in_force, short
from dsviz.classroom.record.standings import Scored, Standing, rival_groups
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.term import in_words
from dsviz.commands._class_summary import Summary
from dsviz.commands._grade_class import OUT, read_nbgrader
from dsviz.errors import DsvizError, listed
from dsviz.grading.lab import lab_named

_ERASED = (
    "Erased {student}. Later downloads and merges leave them out, until you run `python -m dsviz "
    "decide {id} --withdraw`. Delete their data yourself from your downloads, rosters, "
    "course.toml, nbgrader's folders and gradebook, and any table in {folder} that is outdated or "
    "from an earlier release."
)


def decide(args: argparse.Namespace) -> int:
    """Record the decision that the options describe, and bring every file up to date."""
    home = find_course(or_secret=True)
    out = args.out or home / OUT
    with course_in(home) as course:
        if not (is_record(out) or (home / "gradebook.db").is_file()):
            raise DsvizError(f"nothing has been graded into {out} yet")
        record = Record(out, course, home)
        with record.opened():
            read_nbgrader(record)
            record.purge()
            record.decide()  # so that this decision knows of all earlier ones
            summary = Summary(record)
            if not (said := _record_decision(record, args)):
                return 0
            print(said)
            summary.show(record.write())
    return 0


def _record_decision(record: Record, args: argparse.Namespace) -> str:
    """Return what was decided. Without a decision, show the student, and return ""."""
    active = in_force(record.facts.decisions)
    erasures = [
        id for id in active if active[id].action == Action.ERASE and short(id) == args.student
    ]
    if erasures and args.withdraw:
        record.add(Decision(Action.WITHDRAW, time.time(), replaces=tuple(erasures)))
        return "The student is no longer left out. Grade their downloads again."
    if args.lab and not any(lab == args.lab for _, lab in record.standings().by_pair):
        lab_named(args.lab)
    if args.lab and (args.erase or args.same_as or args.not_same_as):
        raise DsvizError("--erase, --same-as and --not-same-as are for all labs: leave out LAB")
    cases = [_Case(record, student, args) for student in _students(record, args.student, args.lab)]
    if args.erase:
        return cases[0].erase()
    decisions = [decision for case in cases for decision in case.decisions()]
    if not decisions:
        print("\n".join(line for case in cases for line in case.description()))
        return ""
    record.add(*decisions)
    standings, said = record.standings(), []
    for who, lab in dict.fromkeys((one.who, one.lab) for one in decisions):
        student = standings.students.of(who)
        assert student is not None
        standing = standings.by_pair.get((student, lab)) if lab else None
        said.append(
            f"Recorded. {_headline(standing)}." if standing else f"Recorded, for {student.label}."
        )
    return "\n".join(said)


def _students(record: Record, name: str, lab: str | None) -> list[Student]:
    """Return the one student with a name, or the members of a group in a lab."""
    students = record.standings().students
    found = students.named(name)
    if len(found) > 1:
        raise DsvizError(f"{name!r} fits several students: {listed(one.label for one in found)}")
    for attempt in students.attempts if not found else ():
        is_named = squashed(name) in (squashed(attempt.label), squashed(attempt.name))
        if attempt.is_group and attempt.lab == lab and is_named:
            found = students.members(attempt)
    if not found:
        raise DsvizError(f"there is no student {name!r}; {record.folder / 'grades.csv'} lists them")
    return found


def _headline(standing: Standing) -> str:
    points = (
        "no grade" if standing.points is None else f"{standing.points} of {standing.max} points"
    )
    lab = standing.lab or "an unknown lab"
    return f"{standing.student.label} has {points} in {lab} ({standing.state})"


class _Case:
    """One student, and the lab that the command is about, if any."""

    def __init__(self, record: Record, student: Student, args: argparse.Namespace) -> None:
        self._record, self._student, self._args = record, student, args
        self._standings = standings = record.standings()
        self._own = [
            standing
            for (one, lab), standing in standings.by_pair.items()
            if one is student and args.lab in (None, lab)
        ]
        self._active = in_force(record.facts.decisions)
        self._extensions = {
            id: one
            for id, one in extensions_in_force(record.facts, standings.students).items()
            if standings.students.of(one.who) is student and args.lab in (None, one.lab)
        }

    def _decided(self, student: Student, lab: str) -> dict[str, Decision]:
        of = self._standings.students.of
        return {id: d for id, d in self._active.items() if of(d.who) is student and d.lab == lab}

    def _new(self, action: Action, lab: str = "", **fields: Any) -> Decision:
        who = self._student.identities[0]
        return Decision(action, time.time(), who, lab, note=self._args.note, **fields)

    def decisions(self) -> list[Decision]:
        """Return the decisions that the options ask for. Raises DsvizError."""
        args = self._args
        if args.points is not None:
            return [self._points(args.points)]
        if args.accept:
            return self._by_id(Action.ACCEPT, args.accept)
        if args.void:
            return self._by_id(Action.VOID, args.void)
        if args.accept is not None or args.keep:
            return self._close_review(args.keep)
        if args.same_as:
            return [self._join(args.same_as)]
        if args.not_same_as:
            return [self._separate(args.not_same_as)]
        if args.withdraw:
            if not (decided := self._decided(self._student, args.lab or "")):
                about = args.lab or "who they are; name a LAB to withdraw one about a grade"
                raise DsvizError(f"{self._student.label} has no decision about {about}")
            return [self._new(Action.WITHDRAW, args.lab or "", replaces=tuple(decided))]
        return []

    def _lab(self) -> str:
        if not self._args.lab:
            raise DsvizError("name the lab after the student, as in: decide ada 04-quorum --keep")
        return str(self._args.lab)

    def _points(self, points: float) -> Decision:
        lab = self._lab()
        most = self._own[0].max if self._own and self._own[0].max else lab_named(lab).worth
        if not 0 <= points <= most:
            raise DsvizError(
                f"--points must be from 0 to {most}, which is what {lab} is worth here; a file to "
                "import scales them to your platform's maximum"
            )
        decided = self._decided(self._student, lab).items()
        replaced = tuple(id for id, one in decided if one.action in (Action.POINTS, Action.ADJUST))
        return self._new(Action.POINTS, lab, points=points, out_of=most, replaces=replaced)

    def _close_review(self, keep: bool) -> list[Decision]:
        lab = self._lab()
        if not (self._own and self._own[0].under_review):
            raise DsvizError(
                f"no attempt of {self._student.label} at {lab} is under review; leave out the "
                "option to see what the grade rests on"
            )
        standing = self._own[0]
        if not keep:
            return self._about(Action.ACCEPT, standing.under_review[0])
        if standing.counts is None:
            raise DsvizError("there is no earlier grade to keep; use --accept or --points")
        return [one for scored in standing.under_review for one in self._about(Action.VOID, scored)]

    def _by_id(self, action: Action, id: str) -> list[Decision]:
        for scored in (one for standing in self._own for one in standing.attempts):
            if short(scored.work) == short(id):
                return self._about(action, scored)
        for own, extension in self._extensions.items() if action == Action.VOID else ():
            if short(own) == short(id):
                return [self._new(action, extension.lab, target=own)]
        raise DsvizError(
            f"{self._student.label} has nothing with the id {id}; leave out the option to "
            "list the ids"
        )

    def _about(self, action: Action, scored: Scored) -> list[Decision]:
        """A decision about a group's attempt is for all members, unless this one is in doubt."""
        students, lab, decisions = self._standings.students, scored.attempt.lab, []
        own = [one for one in students.attempts if self._student in students.members(one)]
        is_in_doubt = scored.attempt.name in rival_groups(one for one in own if one.lab == lab)
        for member in [self._student] if is_in_doubt else students.members(scored.attempt):
            decided = self._decided(member, lab).items()
            same = (
                id
                for id, one in decided
                if students.works.get(one.target, one.target) == scored.work
            )
            decision = self._new(action, lab, target=scored.work, replaces=tuple(same))
            decisions.append(replace(decision, who=member.identities[0]))
        return decisions

    def _about_identity(self, action: Action, *students: Student) -> tuple[str, ...]:
        decided = (item for one in students for item in self._decided(one, "").items())
        return tuple(id for id, one in decided if one.action == action)

    def _join(self, name: str) -> Decision:
        other = _students(self._record, name, None)[0]
        if other is self._student:
            raise DsvizError(f"{name!r} is already taken for {self._student.label}")
        names = self._student.identities[0], other.identities[0]
        replaced = self._about_identity(Action.SEPARATE, self._student, other)
        return self._new(Action.JOIN, names=names, replaces=replaced)

    def _separate(self, name: str) -> Decision:
        identities = self._record.facts.identities
        handles = {id: {*handles_of(identities[id])} for id in self._student.identities}
        rest = [id for id, own in handles.items() if _id(name) not in own]
        if len(rest) in (0, len(handles)):
            raise DsvizError(
                f"{name!r} has to be one of several things that are taken for this student: "
                f"{self._known_as()}"
            )
        given = _id(self._args.student)
        first = given if any(given in handles[id] for id in rest) else rest[0]
        replaced = self._about_identity(Action.JOIN, self._student)
        decision = self._new(Action.SEPARATE, names=(first, _id(name)), replaces=replaced)
        return replace(decision, who=rest[0])

    def erase(self) -> str:
        """Erase the student, and say what is left to do."""
        names = tuple(
            sorted(own_hashes(self._student, self._standings.students, self._record.facts))
        )
        self._record.add(decision := Decision(Action.ERASE, time.time(), names=names))
        self._record.purge()
        label, folder = self._student.label, self._record.folder
        return _ERASED.format(student=label, id=short(id_of(decision)), folder=folder)

    def _known_as(self) -> str:
        names: set[str] = set()
        for one in map(self._record.facts.identities.__getitem__, self._student.identities):
            names.update((*one.ids, f"{one.folder}/{one.label}" if one.folder else one.label))
        return listed(names - {""})

    def description(self) -> Iterator[str]:
        """Yield all that the student's grades rest on."""
        yield f"{self._student.name or self._student.label} is known as {self._known_as()}."
        for standing in self._own:
            yield f"{_headline(standing)}."
            if deadline := self._standings.deadlines.of([self._student], standing.lab):
                yield f"  Deadline: {in_words(deadline)}"
            yield from (f"  {self._attempt(standing, one)}" for one in standing.attempts)
            for decision in self._decided(self._student, standing.lab).values():
                when = self._standings.deadlines.local(datetime.fromtimestamp(decision.time, UTC))
                yield f"  Decision of {in_words(when)}: {described(decision)}"
        for id, extension in self._extensions.items():
            yield f"Extension {short(id)} for {extension.lab}: {_extension(extension)}"

    def _attempt(self, standing: Standing, scored: Scored) -> str:
        attempt, local = scored.attempt, self._standings.deadlines.local
        parts = ["/".join(filter(None, (attempt.folder, attempt.file)))]
        if scored.timing.time:
            parts.append(f"handed in {in_words(local(scored.timing.time))}")
        elif attempt.seen:
            parts.append(f"downloaded {in_words(local(datetime.fromtimestamp(attempt.seen, UTC)))}")
        if scored.points is None:
            parts.append(scored.problem)
        elif scored.penalty:
            parts.append(
                f"{scored.earned} - {scored.penalty} for being late = {scored.points} points"
            )
        else:
            parts.append(f"{scored.points} points")
        reviews = {one.work: one.review for one in standing.under_review}
        if scored.is_void:
            parts.append("void")
        elif scored.work in reviews:
            parts.append(f"under review: {reviews[scored.work]}")
        elif standing.counts is scored:
            parts.append("the best attempt")
        return f"Attempt {short(scored.work)}: {'; '.join(parts)}"


def _extension(extension: Extension) -> str:
    if extension.seconds:
        return f"{timedelta(seconds=extension.seconds)}, in nbgrader"
    return f"until {extension.until or extension.unreadable}, in Moodle's worksheet"
