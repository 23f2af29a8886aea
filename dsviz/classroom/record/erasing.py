"""Erases a student. Hashes of their ids stay, so that no merge or download brings them back."""

from __future__ import annotations

from collections.abc import Iterator

from dsviz.classroom.record.facts import KINDS, Action, Facts, Identity, digest
from dsviz.classroom.record.names import _id, _spellings, squashed
from dsviz.classroom.record.people import ANONYMOUS_NAMES, proofs_of
from dsviz.classroom.record.rulings import in_force
from dsviz.classroom.record.store import Store, blobs_of
from dsviz.classroom.record.students import Student, Students


def hashes_of(student: Student, facts: Facts) -> set[str]:
    """Return what recognizes a student. A name counts only for one who has no id."""
    words = {word for id in student.identities for word in _words(facts.identities[id])}
    if not student.id and squashed(student.name) not in ANONYMOUS_NAMES:
        words.add(f"name {min(_spellings(student.name))} {student.section}".rstrip())
    return {*map(digest, words), *student.identities}


def own_hashes(student: Student, students: Students, facts: Facts) -> set[str]:
    """Return what recognizes a student and nobody else, such as a namesake."""
    others = {students.of(id) for id in facts.identities} - {student}
    return hashes_of(student, facts).difference(*(hashes_of(one, facts) for one in others if one))


def _words(identity: Identity) -> Iterator[str]:
    yield from proofs_of(identity)
    yield from (f"{_id(id)} {min(_spellings(identity.name))}" for id in identity.ids)
    if identity.folder:
        yield f"{identity.folder}/{identity.label} {identity.section}".rstrip()


def purge(store: Store) -> int:
    """Delete all facts about erased students, and return how many attempts were among them."""
    facts = store.facts
    decided = in_force(facts.decisions).values()
    erased = {name for one in decided if one.action == Action.ERASE for name in one.names}
    if not erased:
        return 0
    students = Students(facts)
    everyone = filter(None, {students.of(id) for id in facts.identities})
    ids = {id for one in everyone if erased & hashes_of(one, facts) for id in one.identities}
    gone = Facts(identities={id: facts.identities[id] for id in ids})
    remaining = facts.identities.keys() - ids
    for id, attempt in facts.attempts.items():
        if ids.intersection(attempt.who) and remaining.isdisjoint(attempt.who):
            gone.attempts[id] = attempt
    for kind in KINDS:
        for id, fact in facts.of_kind(kind).items():
            if isinstance(who := getattr(fact, "who", None), str) and who in ids:
                gone.of_kind(kind)[id] = fact
    if not ids:
        return 0
    kept = Facts(attempts={id: a for id, a in facts.attempts.items() if id not in gone.attempts})
    works = {attempt.work for attempt in kept.attempts.values()}
    for id, result in facts.results.items():
        (kept if result.work in works else gone).results[id] = result
    store.erase(gone, blobs_of(kept))
    return len(gone.attempts)
