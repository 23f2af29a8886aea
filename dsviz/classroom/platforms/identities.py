"""Makes the identities that a roster's rows and a download's submitters amount to."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import replace

from dsviz.classroom.platforms.roster import WORKSHEET, Roster
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.classroom.record.decisions import NBGRADER
from dsviz.classroom.record.facts import Identity, id_of
from dsviz.classroom.record.names import (
    ANONYMOUS,
    BLACKBOARD,
    BRIGHTSPACE,
    CANVAS,
    GRADESCOPE,
    MOODLE,
    _id,
    squashed,
)

SUBMITTED = "submitted"  # the folder of a course in which nbgrader has its students


def section_of(roster: Roster) -> str:
    """Return the section that all of a roster's students are in, or ""."""
    sections = {_section(roster, place) for place in roster.students}
    return sections.pop() if len(sections) == 1 else ""


def _section(roster: Roster, place: int) -> str:
    column = roster.column("Section", "Sections")
    return "" if column is None else roster.rows[place][column].strip()


def listed_identities(roster: Roster, assignment: str, section: str) -> dict[int, Identity]:
    """Return an identity for each row. `assignment` is a worksheet's lab."""
    ids = {place: _ids(roster, place) for place in roster.students}
    # What several rows share, such as a placeholder for an address, identifies nobody.
    counts = Counter(id for own in ids.values() for id in {*map(_id, own)})
    identities = {}
    for place, own in ids.items():
        name = roster._identity(place)[1]
        identities[place] = Identity(
            name=name or ("" if own else roster.name(place)),
            ids=tuple(one for one in own if counts[_id(one)] == 1),
            keys=_row_keys(roster, place, assignment, name),
            section=section or _section(roster, place),
            is_listed=True,
        )
    return identities


def _ids(roster: Roster, place: int) -> list[str]:
    row = roster.rows[place]
    participant = row[roster._worksheet.identifier].strip() if roster._worksheet else None
    return list(dict.fromkeys(one for one in roster._ids(row) if one != participant))


def _row_keys(
    roster: Roster, place: int, assignment: str, name: str
) -> tuple[tuple[str, str], ...]:
    key = "" if roster._key is None else roster.rows[place][roster._key].strip()
    if not key:
        return ()
    if roster.platform == WORKSHEET:
        return (_moodle_key(assignment, re.sub(r"^\D*", "", key), name),)
    return ((roster.platform, _id(key)),)


def _moodle_key(assignment: str, number: str, name: str) -> tuple[str, str]:
    """A group's number may also be a participant's, so it counts only with the name."""
    return f"{MOODLE} {assignment}", f"{_id(number)} {squashed(name)}"


def own_identity(
    submitter: Submitter, person: Person, assignment: str, folder: str, section: str = ""
) -> Identity:
    """Return what a download alone says about one of a submitter's people."""
    platform = submitter.platform
    if not platform and folder == SUBMITTED:
        return replace(account_of(person.name), section=section)
    if not platform:
        return Identity(person.name, section=section, label=person.name, folder=folder)
    keys: tuple[tuple[str, str], ...] = ()
    if platform == MOODLE:
        keys = (_moodle_key(assignment, submitter.key, person.name),)
    elif platform == ANONYMOUS:  # its ids differ only in case
        keys = ((f"{ANONYMOUS} {assignment}", submitter.key),)
    elif platform in (CANVAS, BLACKBOARD, BRIGHTSPACE):
        keys = ((platform, _id(submitter.key)),)
    elif platform == GRADESCOPE and not person.ids:  # names are not unique
        keys = ((f"{GRADESCOPE} {assignment}", f"{submitter.key} {squashed(person.name)}"),)
    label = str(person) if len(submitter.people) > 1 else submitter.label
    return Identity(person.name, person.ids, keys, section, label=label)


def account_of(student: str) -> Identity:
    """Return the identity of one of nbgrader's students."""
    return Identity(student, keys=((NBGRADER, student),), label=student, folder=SUBMITTED)


def linked(row: Identity, own: Identity) -> Identity:
    """Return an identity that says that a submitter is the student in a roster's row."""
    return replace(
        row,
        name=row.name or own.name,
        ids=tuple(dict.fromkeys((*row.ids, *own.ids))),
        keys=tuple(dict.fromkeys((*row.keys, *own.keys))),
        label=own.label,
        folder=own.folder,
        row=id_of(row),
    )
