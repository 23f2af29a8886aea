"""``python -m dsviz decide``: records an instructor's decision, or shows what a grade rests on."""

from __future__ import annotations

import argparse
import time
from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from dsviz.classroom.output.folder import Record
from dsviz.classroom.record.decisions import (
    COMMAND,
    Accept,
    AcceptLoss,
    AdjustPoints,
    Decision,
    Erase,
    Join,
    KeepPlatform,
    KeepRecord,
    Separate,
    SetPoints,
    Void,
    Withdraw,
    in_force,
    short,
)
from dsviz.classroom.record.erasing import erased_students, erasure, without
from dsviz.classroom.record.facts import Extension, Fact, Facts, id_of
from dsviz.classroom.record.names import _id, squashed
from dsviz.classroom.record.people import handles_of
from dsviz.classroom.record.scoring import Scored
from dsviz.classroom.record.settling import Settler
from dsviz.classroom.record.standings import standings_of
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.term import END_OF_DAY
from dsviz.classroom.reports.disputes import decide_command
from dsviz.commands._open_record import deciding
from dsviz.commands._student_details import Details, headline
from dsviz.errors import DsvizError, listed
from dsviz.grading.lab import lab_named

_YEAR_S = 366 * 24 * 60 * 60
_ERASED = (
    "Erased {student}. Later downloads and merges leave them out, until you run `python -m dsviz "
    "decide {id} --withdraw`. Delete their data yourself from your downloads, rosters, "
    "course.toml, nbgrader's folders and gradebook, earlier terms, and any table in {folder} that "
    "you have edited or that is from an earlier release."
)


def decide(args: argparse.Namespace) -> int:
    """Record the decision that the options describe, and bring every file up to date."""
    return deciding(args.out, lambda record: _record_decision(record, args))


def _record_decision(record: Record, args: argparse.Namespace) -> str:
    """Return what was decided. Without a decision, show the student, and return ""."""
    active = in_force(record.facts.decisions)
    erasures = [id for id in active if isinstance(active[id], Erase) and short(id) == args.student]
    if erasures and args.withdraw:
        record.add(Withdraw(time.time(), replaces=tuple(erasures)))
        return "The student is no longer left out. Grade their downloads again."
    if args.lab and not any(lab == args.lab for _, lab in record.standings().by_pair):
        lab_named(args.lab)
    if args.lab and (args.erase or args.same_as or args.not_same_as):
        raise DsvizError("--erase, --same-as and --not-same-as are for all labs: leave out LAB")
    students = _students(record, args.student, args.lab)
    cases = [_Case(record, student, args) for student in students]
    if not (new := [fact for case in cases for fact in case.facts()]):
        print("\n".join(line for case in cases for line in case.details.description()))
        return ""
    if not args.with_others:
        other = _students(record, args.same_as, None) if args.same_as else []
        _require_only([*students, *other], new, record)
    hints = [hint for case in cases[: len(cases) == 1] for hint in case.hints]
    record.add(*new)
    if args.erase:
        record.purge()
        return _ERASED.format(
            student=students[0].label, id=short(id_of(new[-1])), folder=record.folder
        )
    standings, said = record.standings(), []
    about = ((one.who, one.lab) for one in new if isinstance(one, Decision | Extension))
    for who, lab in dict.fromkeys(about):
        student = standings.students.of(who)
        assert student is not None
        standing = standings.by_pair.get((student, lab)) if lab else None
        said.append(
            f"Recorded. {headline(standing)}." if standing else f"Recorded, for {student.label}."
        )
    return "\n".join([*said, *hints])


def _require_only(meant: Sequence[Student], new: Sequence[Fact], record: Record) -> None:
    """Raise DsvizError if new facts would change the grade of anybody else."""
    facts = Facts() | record.facts
    for fact in new:
        facts.add(fact)
    if erased := erased_students(facts):
        facts = without(facts, erased)
    after, changed = standings_of(facts, record.policy(), record.damaged_ids), []
    for (student, lab), old in record.standings().by_pair.items():
        same = after.students.of(student.identities[0])
        now = after.by_pair.get((same, lab)) if same else None
        if student not in meant and (points := now.points if now else None) != old.points:
            values = ("no grade" if one is None else one for one in (old.points, points))
            changed.append("{} in {}, from {} to {}".format(student.label, lab, *values))
    if changed:
        raise DsvizError(
            f"this would also change the grade of {'; '.join(changed)}. To go on, add --with-others"
        )


def _students(record: Record, name: str, lab: str | None) -> list[Student]:
    """Return the one student with a name, or the members of a group in a lab."""
    students = record.standings().students
    found = students.named(name)
    if len(found) > 1:
        raise DsvizError(f"{name!r} fits several students: {listed(one.label for one in found)}")
    for attempt in () if found else students.attempts:
        is_named = squashed(name) in (squashed(attempt.label), squashed(attempt.name))
        if attempt.is_group and attempt.lab == lab and is_named:
            found = list(dict.fromkeys([*found, *students.members(attempt)]))
    if not found:
        raise DsvizError(f"there is no student {name!r}; {record.folder / 'grades.csv'} lists them")
    return found


class _Case:
    """One student, and the lab that the command is about. `hints` say what it leaves as it is."""

    def __init__(self, record: Record, student: Student, args: argparse.Namespace) -> None:
        self._record, self._student, self._args = record, student, args
        self._standings = record.standings()
        self.details = Details(record.facts, self._standings, student, args.lab)
        self.hints: list[str] = []
        self._settler = Settler(record.facts, self._standings, time.time(), args.note)

    def _new(self, kind: type[Decision], lab: str = "", **fields: Any) -> Decision:
        fields = {"who": self._student.identities[0], "note": self._args.note} | fields
        return kind(time.time(), lab=lab, **fields)

    def facts(self) -> Sequence[Fact]:
        """Return the facts that the options ask for. Raises DsvizError."""
        args = self._args
        if args.points is not None:
            return [
                self._points(args.points),
                *self._settler.overrule((self._student, self._lab())),
            ]
        if args.accept:
            return [self._by_id(Accept, args.accept)]
        if args.void:
            return [self._by_id(Void, args.void)]
        if args.accept is not None or args.keep:
            return self._close_review(args.keep)
        if args.keep_record:
            return self._settler.keep_record((self._student, self._lab()))
        if args.keep_platform:
            return self._settler.keep_platform((self._student, self._lab()))
        if args.extend:
            return [self._extension(args.extend)]
        if args.same_as:
            return [self._join(args.same_as)]
        if args.not_same_as:
            return [self._separate(args.not_same_as)]
        if args.erase:
            return erasure(self._student, self._standings.scores, self._record.facts, time.time())
        return self._withdrawal() if args.withdraw else []

    def _lab(self) -> str:
        if not self._args.lab:
            raise DsvizError("name the lab after the student, as in: decide ada 04-quorum --keep")
        return str(self._args.lab)

    def _points(self, points: float) -> Decision:
        lab, own = self._lab(), self.details.own
        most = own[0].max if own and own[0].max else lab_named(lab).worth
        if not 0 <= points <= most:
            raise DsvizError(
                f"--points must be from 0 to {most}, which is what {lab} is worth here; a file to "
                "import scales them to your platform's maximum"
            )
        decided = self.details.decided(lab).items()
        replaced = tuple(id for id, one in decided if isinstance(one, SetPoints | AdjustPoints))
        return self._new(SetPoints, lab, points=points, out_of=most, replaces=replaced)

    def _extension(self, text: str) -> Extension:
        lab, due = self._lab(), self._record.policy().due(self._lab())
        if due is None:
            raise DsvizError(f"{lab} has no due date in course.toml, so it needs no extension")
        try:
            until = datetime.fromisoformat(text)
        except ValueError:
            raise DsvizError(
                f"--extend {text} must be a date, such as 2027-02-03 or 2027-02-03T17:00"
            ) from None
        if ":" not in text:
            until = datetime.combine(date.fromisoformat(text[:10]), END_OF_DAY)
        if (
            not 0
            < self._standings.deadlines.zoned(until.isoformat()).timestamp() - due.timestamp()
            < _YEAR_S
        ):
            raise DsvizError(
                f"--extend {text} must be within a year after the due date, {due:%Y-%m-%d %H:%M}"
            )
        who, note = self._student.identities[0], self._args.note
        return Extension(who, lab, COMMAND, until.isoformat(), time=time.time(), note=note)

    def _withdrawal(self) -> Sequence[Fact]:
        """A choice between the record and the platform is replaced only by another choice."""
        lab = self._args.lab or ""
        decided = self.details.decided(lab).items()
        ids = [
            id for id, one in decided if not isinstance(one, KeepRecord | KeepPlatform | AcceptLoss)
        ]
        extensions = self.details.extensions.items()
        ids += [id for id, one in extensions if (one.source, one.lab) == (COMMAND, lab)]
        history = self._standings.histories.get((self._student, lab))
        if not ids and history and history.kept:
            return self._settler.overrule((self._student, lab))
        if not ids:
            about = lab or "who they are; name a LAB to withdraw one about a grade"
            raise DsvizError(f"{self._student.label} has no decision about {about}")
        return [self._new(Withdraw, lab, replaces=tuple(ids))]

    def _close_review(self, keep: bool) -> list[Decision]:
        lab, own = self._lab(), self.details.own
        if own and own[0].dispute and not own[0].under_review:
            raise DsvizError(
                "this review is about the platform: use --keep-record or --keep-platform"
            )
        if not (own and own[0].under_review):
            raise DsvizError(
                f"no attempt of {self._student.label} at {lab} is under review; leave out the "
                "option to see what the grade rests on"
            )
        if not keep:
            return [self._about(Accept, own[0].under_review[0])]
        if own[0].counts is None:
            raise DsvizError("there is no earlier grade to keep; use --accept or --points")
        return [self._about(Void, scored) for scored in own[0].under_review]

    def _by_id(self, kind: type[Accept | Void], id: str) -> Decision:
        for scored in (one for standing in self.details.own for one in standing.attempts):
            if short(scored.work) == short(id):
                return self._about(kind, scored)
        for own, extension in self.details.extensions.items() if kind is Void else ():
            if short(own) == short(id):
                return self._new(kind, extension.lab, target=own)
        raise DsvizError(
            f"{self._student.label} has nothing with the id {id}; leave out the option to "
            "list the ids"
        )

    def _about(self, kind: type[Accept | Void], scored: Scored) -> Decision:
        attempt, works = scored.attempt, self._standings.students.works
        if attempt.is_group:
            command = decide_command(attempt.label, attempt.lab)
            self.hints = [f"The other members of the group are not affected. For them: {command}"]
        same = (
            id
            for id, one in self.details.decided(attempt.lab).items()
            if isinstance(one, Accept | Void) and works.get(one.target, one.target) == scored.work
        )
        return self._new(kind, attempt.lab, target=scored.work, replaces=tuple(same))

    def _about_identity(self, kind: type[Decision], *students: Student) -> tuple[str, ...]:
        decided = (item for one in students for item in self.details.decided("", one).items())
        return tuple(id for id, one in decided if isinstance(one, kind))

    def _join(self, name: str) -> Decision:
        other = _students(self._record, name, None)[0]
        if other is self._student:
            raise DsvizError(f"{name!r} is already taken for {self._student.label}")
        names = self._student.identities[0], other.identities[0]
        replaced = self._about_identity(Separate, self._student, other)
        return self._new(Join, names=names, replaces=replaced)

    def _separate(self, name: str) -> Decision:
        identities = self._record.facts.identities
        handles = {id: {*handles_of(identities[id])} for id in self._student.identities}
        rest = [id for id, own in handles.items() if _id(name) not in own]
        if len(rest) in (0, len(handles)):
            raise DsvizError(
                f"{name!r} has to be one of several things that are taken for this student: "
                f"{self.details.known_as()}"
            )
        given = _id(self._args.student)
        first = given if any(given in handles[id] for id in rest) else rest[0]
        replaced = self._about_identity(Join, self._student)
        return self._new(Separate, who=rest[0], names=(first, _id(name)), replaces=replaced)
