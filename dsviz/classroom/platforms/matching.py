"""Decides which rows of a roster get each submission's grade."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from dsviz.classroom.platforms.formats import PARTICIPANT
from dsviz.classroom.platforms.groups import Groups, groups_in, required_groups
from dsviz.classroom.platforms.roster import WORKSHEET, NoMatchError, Roster, _OtherNameError
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.names import CANVAS, MOODLE, squashed
from dsviz.errors import DsvizError


@dataclass
class Matches:
    """The rows of each submitter, and a line about everyone who has none."""

    rows: dict[Submitter, list[int]] = field(default_factory=dict)
    unmatched: list[tuple[Submitter, str]] = field(default_factory=list)
    groups: set[Submitter] = field(default_factory=set)
    other_names: int = 0  # how many have the number of a student with another name

    def add(self, roster: Roster, submitter: Submitter, member: Submitter) -> None:
        """Give the submitter's grade to the rows of `member`, which may be the submitter."""
        for person in member.people:
            try:
                place = roster.find(member, person)
            except NoMatchError as error:
                who = str(person) if len(member.people) > 1 else member.label
                of = f", of {submitter.label}" if member is not submitter else ""
                self.unmatched.append((submitter, f"{who}{of}: {error}"))
                self.other_names += isinstance(error, _OtherNameError)
            else:
                self.rows.setdefault(submitter, []).append(place)


def match(roster: Roster, submitters: Sequence[Submitter], members: Roster | None) -> Matches:
    """Match students by themselves, and groups through `members` or the worksheet's own column."""
    _refuse_unreadable_worksheet(roster, submitters)
    if members is not None:
        return _match(roster, submitters, required_groups(members, submitters))
    alone = _match(roster, submitters, None)
    moodle = [one for one in submitters if one.platform == MOODLE]
    groups = groups_in(roster, moodle) if roster.platform == WORKSHEET else None
    # An assignment is for groups or for individuals, so one name that fits both decides nothing.
    if groups and sum(bool(groups.named_by(one)) for one in moodle) >= max(len(alone.rows), 1):
        return _match(roster, submitters, groups)
    return alone


def group_advice(submitters: Sequence[Submitter]) -> str:
    """Say how to grade a group assignment, if these submitters could be groups."""
    platforms = {one.platform for one in submitters}
    if CANVAS in platforms:
        return "For a group assignment, add --groups with Canvas's export of the group set."
    if MOODLE in platforms:
        return "For a group assignment, pass its grading worksheet as --roster or as --groups."
    return ""


def _match(roster: Roster, submitters: Sequence[Submitter], groups: Groups | None) -> Matches:
    matches = Matches()
    for submitter in submitters:
        try:
            places = groups.rows_of(submitter) if groups else []
        except NoMatchError as error:
            matches.unmatched.append((submitter, f"{submitter.label}: {error}"))
            continue
        if groups is None or not places:
            matches.add(roster, submitter, submitter)
            continue
        matches.groups.add(submitter)
        if groups.students.path == roster.path:
            matches.rows[submitter] = places
        else:
            for place in places:
                matches.add(roster, submitter, groups.member(place))
    return matches


def _refuse_unreadable_worksheet(roster: Roster, submitters: Sequence[Submitter]) -> None:
    """A worksheet that is taken for a plain list would get a new column, which Moodle ignores."""
    if roster.platform:
        return
    known = {(s.key, squashed(s.people[0].name)) for s in submitters if s.platform == MOODLE}
    for row in roster.rows:
        numbers = [found[2] for cell in row if (found := PARTICIPANT.fullmatch(cell.strip()))]
        if any((number, squashed(name)) in known for number in numbers for name in row):
            raise DsvizError(
                f"{roster.path} looks like a Moodle grading worksheet, but its column of grades "
                "was not found. Download it again with Moodle's language set to English, and "
                "do not edit it"
            )
