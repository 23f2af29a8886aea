"""Derives from all identities who is the same student. Their order never matters.

Evidence is applied from the strongest to the weakest. An id of one issuer or an email address is
proof. Other ids, folders and names join only identities that nothing else tells apart.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from itertools import combinations

from dsviz.classroom.record.decisions import NBGRADER, Join, Separate, in_force
from dsviz.classroom.record.facts import Attempt, Facts, Identity
from dsviz.classroom.record.names import BLACKBOARD, MOODLE, _id, _spellings, _words, squashed

#: By issuer, the ids that a group of identities has. Groups with different ones are two people.
Marks = dict[object, set[str]]

ANONYMOUS_NAMES = ("", "participant")
_ROW_NUMBER_DIGITS = 2  # a list may simply number its rows
_UNIQUE_DIGITS = 5  # a number that is this long identifies a student without the name


class _Groups:
    """A union-find structure that never joins what an instructor has separated."""

    def __init__(self, marks: dict[str, Marks]) -> None:
        self._parent = {id: id for id in marks}
        self._marks = marks
        self._sides: dict[str, Marks] = defaultdict(dict)

    def find(self, id: str) -> str:
        while self._parent[id] != id:
            self._parent[id] = self._parent[self._parent[id]]
            id = self._parent[id]
        return id

    def distinct(self, ids: Iterable[str]) -> list[str]:
        return sorted({*map(self.find, ids)})

    def mark(self, id: str, issuer: object, value: str) -> None:
        self._marks[self.find(id)].setdefault(issuer, set()).add(value)

    def separate(self, decision: str, side: str, ids: Iterable[str]) -> None:
        for id in ids:
            self._sides[id][decision] = {side}

    def join(self, ids: Iterable[str]) -> None:
        joined: list[str] = []
        for id in self.distinct(ids):
            for other in joined:
                if not _differ(self._sides[id], self._sides[other]):
                    self._parent[id] = other
                    for marks in (self._marks, self._sides):
                        for issuer, values in marks.pop(id).items():
                            marks[other].setdefault(issuer, set()).update(values)
                    break
            else:
                joined.append(id)

    def differ(self, one: str, other: str) -> bool:
        one, other = self.find(one), self.find(other)
        return any(_differ(marks[one], marks[other]) for marks in (self._marks, self._sides))

    def join_unless_any_differ(self, ids: Iterable[str]) -> None:
        ids = self.distinct(ids)
        if not any(self.differ(*pair) for pair in combinations(ids, 2)):
            self.join(ids)


def _differ(one: Marks, other: Marks) -> bool:
    return any(one[issuer].isdisjoint(other[issuer]) for issuer in one.keys() & other.keys())


def same_students(facts: Facts, works: Mapping[str, str]) -> tuple[list[list[str]], dict[str, str]]:
    """Return the ids of each student's identities, and the section of each namesake's folder.

    `works` maps the hash of an earlier release's attempt to that of the same notebook.
    """
    identities = dict(sorted(facts.identities.items()))
    attempts: dict[str, list[Attempt]] = defaultdict(list)
    for attempt in facts.attempts.values():
        for id in attempt.who:
            attempts[id].append(attempt)
    sections = _sections(identities, attempts, works)
    groups = _Groups({id: _marks(identity) for id, identity in identities.items()})

    joins = []
    for decision_id, decision in in_force(facts.decisions).items():
        if isinstance(decision, Join | Separate):
            first, second = (_called(name, identities) for name in decision.names)
            if isinstance(decision, Join):
                joins.append([*first, *second])
            else:
                groups.separate(decision_id, "first", first)
                groups.separate(decision_id, "second", second)
    matched = ([id, one.row] for id, one in identities.items() if one.row in identities)
    for ids in (*joins, *matched, *_sharing(identities, proofs_of)):
        groups.join(ids)
    _join_by_other_ids(groups, identities)
    for id, identity in identities.items():
        if identity.folder:
            groups.mark(id, ("section of", identity.label), sections.get(id, ""))
            for attempt in attempts[id]:
                groups.mark(id, (identity.folder, attempt.lab), identity.label)
    _join_by_folder(groups, identities, sections)
    _join_by_name(groups, identities)

    members: dict[str, list[str]] = defaultdict(list)
    for id in identities:
        members[groups.find(id)].append(id)
    return list(members.values()), sections


def proofs_of(identity: Identity) -> Iterator[str]:
    """Yield what only one person has."""
    for issuer, key in identity.keys:
        yield f"{issuer} {key}"
    yield from _emails(identity)


def handles_of(identity: Identity) -> Iterator[str]:
    """Yield the exact words by which an instructor can name this identity."""
    yield from map(_id, identity.ids)
    yield _id(identity.label)
    yield from (key for issuer, key in identity.keys if not issuer.startswith(MOODLE))
    if identity.folder:
        yield _id(f"{identity.folder}/{identity.label}")


def _called(name: str, identities: Mapping[str, Identity]) -> list[str]:
    """Return the identities that one side of a decision means: one by its id, or all by a word."""
    return [id for id, one in identities.items() if name == id or name in handles_of(one)]


def _emails(identity: Identity) -> list[str]:
    return [_id(one) for one in identity.ids if "@" in one]


def _other_ids(identity: Identity) -> list[str]:
    accounts = (key for issuer, key in identity.keys if issuer == NBGRADER)
    return [_id(one) for one in (*identity.ids, *accounts) if "@" not in one]


def _sharing(
    identities: Mapping[str, Identity], words_of: Callable[[Identity], Iterable[str]]
) -> list[list[str]]:
    found: dict[str, list[str]] = defaultdict(list)
    for id, identity in identities.items():
        for word in words_of(identity):
            found[word].append(id)
    return [found[word] for word in sorted(found) if len(found[word]) > 1]


def _marks(identity: Identity) -> Marks:
    # Blackboard's key is the username, which may change with a student's name.
    keys = ((issuer, key) for issuer, key in identity.keys if issuer != BLACKBOARD)
    return {issuer: {key.partition(" ")[0]} for issuer, key in keys}


def _sections(
    identities: Mapping[str, Identity],
    attempts: Mapping[str, Sequence[Attempt]],
    works: Mapping[str, str],
) -> dict[str, str]:
    """Tell apart the folders of one name that have different work for the same lab.

    A section is called by the words that its path does not share with the others.
    """
    namesakes: dict[str, list[str]] = defaultdict(list)
    for id, identity in identities.items():
        if identity.folder:
            namesakes[identity.label].append(id)
    sections: dict[str, str] = {}
    for ids in namesakes.values():
        labs: dict[str, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
        places = _places({id: identities[id] for id in ids})
        for id in ids:
            for attempt in (one for one in attempts[id] if one.lab and one.folder):
                labs[attempt.lab][places[id]].add(works.get(attempt.work, attempt.work))
        names: dict[str, list[str]] = {}
        for _, folders in sorted(labs.items()):
            names = _distinguishing_words(folders) | names
        for id in ids if names else ():
            folder = places[id]
            fitting = [words for words in names.values() if {*words} <= {*_path_words(folder)}]
            best = max(sorted(fitting), key=len, default=_path_words(folder))
            sections[id] = "-".join(names.get(folder, best))
    return sections


def _places(namesakes: Mapping[str, Identity]) -> dict[str, str]:
    """Return each one's download. Two TAs' may have the same name, but not the same section."""
    places = {}
    for id, identity in namesakes.items():
        sections = {one.section for one in namesakes.values() if one.folder == identity.folder}
        section = identity.section if len(sections - {""}) > 1 else ""
        places[id] = f"{identity.folder.removesuffix('.zip')} {section}".rstrip()
    return places


def _distinguishing_words(folders: Mapping[str, set[str]]) -> dict[str, list[str]]:
    """Return what sets each folder apart. Those with some work in common are one download."""
    downloads: list[tuple[list[str], set[str]]] = []
    for folder, works in sorted(folders.items()):
        same = [one for one in downloads if one[1] & works]
        paths = sorted([folder, *(path for one in same for path in one[0])])
        downloads = [one for one in downloads if one not in same]
        downloads.append((paths, works.union(*(one[1] for one in same))))
    if len(downloads) < 2:
        return {}
    common = set.intersection(*({*_path_words(paths[0])} for paths, _ in downloads))
    return {
        path: [word for word in _path_words(paths[0]) if word not in common]
        for paths, _ in downloads
        for path in paths
    }


def _path_words(folder: str) -> list[str]:
    return re.findall(r"[^\W_]+", folder)


def _join_by_other_ids(groups: _Groups, identities: Mapping[str, Identity]) -> None:
    """Two lists may use one number for different people, or one login in different sections."""
    for ids in _sharing(identities, _other_ids):
        distinct = {(groups.find(id), identities[id].name, identities[id].ids): id for id in ids}
        for one, other in combinations(distinct.values(), 2):
            if not groups.differ(one, other) and _ids_agree(identities[one], identities[other]):
                groups.join((one, other))


def _ids_agree(one: Identity, other: Identity) -> bool:
    shared = {*_other_ids(one)} & {*_other_ids(other)}
    names = _words(one.name), _words(other.name)
    if _emails(one) and _emails(other) and not (all(names) and names[0] == names[1]):
        return False  # a shared address would have joined them already
    numbers = [{id for id in _other_ids(each) if id.isdigit()} for each in (one, other)]
    digits = max((len(id) for id in shared if id.isdigit()), default=0)
    if not digits:
        return not all(numbers) or any(map(_has_keys, (one, other)))
    if digits >= _UNIQUE_DIGITS or not shared <= numbers[0] or not all(names):
        return True
    return bool(names[0] & names[1]) if digits > _ROW_NUMBER_DIGITS else names[0] == names[1]


def _has_keys(identity: Identity) -> bool:
    return any(not issuer.startswith(MOODLE) for issuer, _ in identity.keys)


def _join_by_folder(
    groups: _Groups, identities: Mapping[str, Identity], sections: Mapping[str, str]
) -> None:
    """Folders of one name and section are one student, unless rosters say that they are several."""
    same: dict[tuple[str, str], list[str]] = defaultdict(list)
    for id, identity in identities.items():
        if identity.folder:
            same[identity.label, sections.get(id, "")].append(id)
    for ids in same.values():
        listed = [id for id in ids if identities[id].is_listed and identities[id].ids]
        if len(groups.distinct(listed)) <= 1:
            groups.join(ids)
        else:
            groups.join(id for id in ids if id not in listed)


def _join_by_name(groups: _Groups, identities: Mapping[str, Identity]) -> None:
    """Look up everyone whom no roster has identified, as `Roster.find` does, but in all rosters."""
    members: dict[str, list[Identity]] = defaultdict(list)
    for id, identity in identities.items():
        members[groups.find(id)].append(identity)
    identified = {id for id, own in members.items() if any(map(_is_identified, own))}
    listed = {id for id in identified if any(one.is_listed for one in members[id])}
    index: dict[tuple[str, str], set[str]] = defaultdict(set)
    for id in identified:
        for entry in {entry for identity in members[id] for entry in _index_entries(identity)}:
            index[entry].add(id)

    claims: dict[str, list[str]] = defaultdict(list)
    for id in sorted(members.keys() - listed):
        allowed = listed if id in identified else identified
        names = sorted(
            {one.name for one in members[id] if squashed(one.name) not in ANONYMOUS_NAMES}
        )
        folders = [_id(one.label) for one in members[id] if one.folder]
        lookups = {
            "id": folders,
            "mailbox": [*folders, *(each for one in members[id] for each in _other_ids(one))],
            "name": [*map(squashed, names)],
        }
        found: set[str] = set()
        for kind, words in lookups.items():
            found = (
                found or {one for word in words for one in index.get((kind, word), ())} & allowed
            )
        has_email = any(map(_emails, members[id]))
        found = {
            other
            for other in found
            if not groups.differ(id, other)
            and not (has_email and any(map(_emails, members[other])))
        }
        if len(found) == 1:
            claims[found.pop()].append(id)
        elif not found and names and id not in identified:
            claims[f"name {min(_spellings(names[0]))}"].append(id)
    for target, ids in sorted(claims.items()):
        groups.join_unless_any_differ([target, *ids] if target in members else ids)


def _is_identified(identity: Identity) -> bool:
    """Whether it has an id that outlasts one assignment."""
    return bool(identity.ids) or _has_keys(identity)


def _index_entries(identity: Identity) -> Iterator[tuple[str, str]]:
    yield from (("id", _id(one)) for one in (*identity.ids, identity.name))
    yield from (("mailbox", email.partition("@")[0]) for email in _emails(identity))
    yield from (("name", spelling) for spelling in _spellings(identity.name))
