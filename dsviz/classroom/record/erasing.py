"""Erases a student. Hashes of their ids stay, so that no merge or download brings them back."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from dsviz.classroom.record.deadlines import hashes_of_name
from dsviz.classroom.record.decisions import COMMAND, Erase, in_force
from dsviz.classroom.record.facts import KINDS, Extension, Facts, Identity, digest
from dsviz.classroom.record.names import _id, _spellings, squashed
from dsviz.classroom.record.people import ANONYMOUS_NAMES, handles_of, proofs_of
from dsviz.classroom.record.scoring import Scores
from dsviz.classroom.record.students import Student, Students


def hashes_of(student: Student, facts: Facts) -> set[str]:
    """Return what recognizes a student. A name counts only for one who has no id."""
    words = {word for id in student.identities for word in _words(facts.identities[id])}
    if not student.id and squashed(student.name) not in ANONYMOUS_NAMES:
        words.add(f"name {min(_spellings(student.name))} {student.section}".rstrip())
    return {*map(digest, words), *student.identities}


def erasure(student: Student, scores: Scores, facts: Facts, now: float) -> list[Erase | Extension]:
    """Return the decision that erases a student, after the extensions that their groups keep."""
    students, deadlines = scores.students, scores.deadlines
    others = {students.of(id) for id in facts.identities} - {student}
    names = hashes_of(student, facts).difference(*(hashes_of(one, facts) for one in others if one))
    for identity in map(facts.identities.__getitem__, student.identities):
        mailboxes = (one.partition("@")[0] for one in identity.ids)
        for name in (student.label, *handles_of(identity), *mailboxes, *_spellings(identity.name)):
            names |= hashes_of_name(name)
    kept: dict[Extension, None] = {}
    for attempt in (one for one in students.attempts if student in students.members(one)):
        rest = [one for one in students.members(attempt) if one is not student]
        until = deadlines.of([student, *rest], attempt.lab)
        for member in rest if until != deadlines.of(rest, attempt.lab) else ():
            assert until is not None
            who, note = member.identities[0], "the group's extension"
            kept[Extension(who, attempt.lab, COMMAND, until.isoformat(), time=now, note=note)] = (
                None
            )
    return [*kept, Erase(now, names=tuple(sorted(names)))]


def _words(identity: Identity) -> Iterator[str]:
    yield from proofs_of(identity)
    yield from (f"{_id(id)} {min(_spellings(identity.name))}" for id in identity.ids)
    if identity.folder:
        yield f"{identity.folder}/{identity.label} {identity.section}".rstrip()


def erased_students(facts: Facts) -> list[Student]:
    """Return those who have been erased, and of whom something is still known."""
    decided = in_force(facts.decisions).values()
    erased = {name for one in decided if isinstance(one, Erase) for name in one.names}
    if not erased:
        return []
    students = Students(facts)
    everyone = filter(None, {students.of(id) for id in facts.identities})
    return sorted(
        (one for one in everyone if erased & hashes_of(one, facts)), key=lambda one: one.label
    )


def without(facts: Facts, erased: Iterable[Student]) -> Facts:
    """Return the facts that are left without these students."""
    ids = {id for one in erased for id in one.identities}
    left = Facts() | facts
    left.identities = {id: one for id, one in facts.identities.items() if id not in ids}
    for id, attempt in facts.attempts.items():
        if ids.intersection(attempt.who) and left.identities.keys().isdisjoint(attempt.who):
            del left.attempts[id]
    for kind in KINDS:
        for id, fact in facts.of_kind(kind).items():
            if isinstance(who := getattr(fact, "who", None), str) and who in ids:
                del left.of_kind(kind)[id]
    works = {attempt.work for attempt in left.attempts.values()}
    left.results = {id: one for id, one in facts.results.items() if one.work in works}
    return left
