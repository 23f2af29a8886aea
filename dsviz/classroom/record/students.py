"""The students of a term: what each is called, and whom a name in a command or a file means."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from dsviz.classroom.record.decisions import NBGRADER
from dsviz.classroom.record.facts import Attempt, Facts, Identity
from dsviz.classroom.record.names import MOODLE, _id, _spellings, squashed
from dsviz.classroom.record.people import handles_of, same_students


@dataclass(eq=False, slots=True)
class Student:
    """`label` is unique in the term. The other fields are from the newest roster."""

    label: str
    name: str
    id: str
    section: str
    identities: list[str]  # their ids, the newest first
    is_listed: bool


class Students:
    """`attempts` are those of the facts, without any that a roster has since attributed better.

    `works` maps the hash of an earlier release's attempt to that of the same notebook.
    """

    def __init__(self, facts: Facts) -> None:
        self._identities = facts.identities
        self.works = {one.checksum: one.work for one in facts.attempts.values() if one.checksum}
        self.attempts = _current(facts, self.works)
        self._group_copies: dict[tuple[str, str, str], list[Attempt]] = defaultdict(list)
        for one in (one for one in self.attempts if one.is_group):
            self._group_copies[one.label, one.lab, self.work_of(one)].append(one)
        groups, sections = same_students(facts, self.works)
        recency = _recency(facts)
        active = {id for attempt in self.attempts for id in attempt.who}
        self.all: list[Student] = []
        self._by_identity: dict[str, Student] = {}
        fuller: dict[Student, list[str]] = {}
        for ids in groups:
            ids.sort(key=lambda id: (-recency.get(id, 0), id))
            own = [facts.identities[id] for id in ids]
            student = _student(ids, own)
            self._by_identity.update(dict.fromkeys(ids, student))
            has_an_account = any(issuer == NBGRADER for one in own for issuer, _ in one.keys)
            if student.is_listed or has_an_account or active.intersection(ids):
                self.all.append(student)
                fuller[student] = [*_fuller_labels(student, own, sections)]
        by_folder: dict[str, list[Student]] = defaultdict(list)
        for student in (one for one in self.all if not sections.keys().isdisjoint(one.identities)):
            by_folder[student.label].append(student)
        _make_labels_unique(fuller)
        #: The students whose folders have the same name, and were taken for different sections'.
        self.namesakes = [
            sorted(same, key=lambda one: one.label) for same in by_folder.values() if len(same) > 1
        ]
        self.all.sort(key=lambda student: student.label)
        self._index: dict[tuple[int, str], list[Student]] | None = None

    def of(self, identity: str) -> Student | None:
        """Return the student of an identity. There is none if it was erased or is damaged."""
        return self._by_identity.get(identity)

    def members(self, attempt: Attempt) -> list[Student]:
        """Return whose attempt it is."""
        return list(dict.fromkeys(filter(None, map(self.of, attempt.who))))

    def work_of(self, attempt: Attempt) -> str:
        """Return the hash under which an attempt's notebook is known today."""
        return self.works.get(attempt.work, attempt.work)

    def copies_of(self, attempt: Attempt) -> list[Attempt]:
        """Return a group's attempt as each list of its members has had it."""
        return self._group_copies[attempt.label, attempt.lab, self.work_of(attempt)]

    def named(self, text: str) -> list[Student]:
        """Return whom a text fits best: by label, id, mailbox or name, in this order."""
        if self._index is None:
            self._index = defaultdict(list)
            for student in self.all:
                for entry in {*self._entries(student)}:
                    self._index[entry].append(student)
        lookups = enumerate((text, _id(text), _id(text), squashed(text)))
        return next((self._index[one] for one in lookups if one[1] and one in self._index), [])

    def _entries(self, student: Student) -> Iterator[tuple[int, str]]:
        yield 0, student.label
        own = [self._identities[id] for id in student.identities]
        for identity in own:
            yield from ((1, handle) for handle in handles_of(identity))
            yield from ((2, _id(one.partition("@")[0])) for one in identity.ids if "@" in one)
        for name in {identity.name for identity in own}:
            yield from ((3, spelling) for spelling in _spellings(name))


def _current(facts: Facts, works: Mapping[str, str]) -> list[Attempt]:
    """A download may be graded without its roster or its groups, and again with them."""

    def place(one: Attempt) -> tuple[str, ...]:
        return one.label, one.folder, one.lab, works.get(one.work, one.work)

    def rank(one: Attempt) -> tuple[bool, bool]:
        return one.is_matched, one.is_group

    best: dict[tuple[str, ...], tuple[bool, bool]] = {}
    for attempt in facts.attempts.values():
        best[place(attempt)] = max(rank(attempt), best.get(place(attempt), (False, False)))
    ordered = sorted(facts.attempts.items(), key=lambda item: (item[1].seen, item[0]))
    return [one for _, one in ordered if rank(one) == best[place(one)] or one.is_migrated]


def _recency(facts: Facts) -> dict[str, float]:
    """Return when the newest download or roster with each identity arrived."""
    seen: dict[str, float] = {}
    for attempt in facts.attempts.values():
        for id in attempt.who:
            seen[id] = max(attempt.seen, seen.get(id, 0))
    for cell in facts.cells.values():
        seen[cell.who] = max(cell.seen, seen.get(cell.who, 0))
    return seen


def _student(ids: list[str], identities: Sequence[Identity]) -> Student:
    ranked = sorted(identities, key=lambda one: (not one.is_listed, bool(one.label)))

    def first(value_of: Callable[[Identity], str], among: Iterable[Identity] = ranked) -> str:
        return next(filter(None, map(value_of, among)), "")

    name, id = first(lambda one: one.name), first(_main_id)
    label = first(_short_label, identities) or (f"{name} ({id})" if name and id else name or id)
    return Student(label, name, id, first(lambda one: one.section), ids, ranked[0].is_listed)


def _main_id(identity: Identity) -> str:
    keys = (key for issuer, key in identity.keys if not issuer.startswith(MOODLE))
    return next(iter([*identity.ids, *keys]), "")


def _short_label(identity: Identity) -> str:
    """Moodle's label has another number in each assignment."""
    if "_assignsubmission_" in identity.label:
        return identity.name
    return identity.label


def _fuller_labels(
    student: Student, identities: Sequence[Identity], sections: Mapping[str, str]
) -> Iterator[str]:
    """Yield what else a student can be called, if somebody has the same label."""
    section = next((sections[id] for id in student.identities if id in sections), "")
    yield f"{section}/{student.label}" if section else student.label
    yield f"{student.label} ({student.id})" if student.id else student.label
    yield next((one.label for one in identities if one.label), student.label)
    yield f"{student.label} ({min(student.identities)[:6]})"


def _make_labels_unique(fuller: Mapping[Student, Sequence[str]]) -> None:
    for step in range(max(map(len, fuller.values()), default=0)):
        counts = Counter(student.label for student in fuller)
        for student, labels in fuller.items():
            if counts[student.label] > 1:
                student.label = labels[step]
