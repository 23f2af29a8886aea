"""Finds the names under which Moodle takes feedback in a zip."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from dsviz.classroom.platforms.groups import groups_in
from dsviz.classroom.platforms.matching import match
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.names import MOODLE
from dsviz.errors import DsvizError

#: For each submitter, the names and numbers of the participants or the group that get the feedback.
Participants = Mapping[Submitter, Sequence[tuple[str, str]]]

OVERRIDES = (
    "Moodle marks each imported grade as overridden, and the assignment can then no longer change "
    "it. To avoid that, pass the assignment's grading "
    "worksheet as --roster."
)


def participants_in(
    roster: Roster, submitters: Sequence[Submitter], groups: Roster | None
) -> Participants:
    """Return the names and numbers under which each submitter's feedback is filed.

    For a group assignment, newer versions of Moodle take the number for a group's, and older ones
    for a participant's. Raises DsvizError unless no version can give it to the wrong people.
    """
    assert roster._key is not None
    key = roster._key
    if groups_in(roster, submitters):
        own = participants_of(submitters)
        taken = {re.sub(r"\D", "", roster.rows[place][key]) for place in roster.students}
        if not own:
            raise DsvizError("only Moodle's own download has the numbers of the groups")
        if same := [name for [(name, number)] in own.values() if number in taken]:
            raise DsvizError(
                f"the number of {same[0]} is also a participant's, so some versions of Moodle "
                "would give its feedback to that student"
            )
        return own
    found = match(roster, submitters, groups)
    return {
        submitter: [
            (roster._name(row) or "Participant", re.sub(r"\D", "", row[key]))
            for row in (roster.rows[place] for place in places)
        ]
        for submitter, places in found.rows.items()
    }


def participants_of(submitters: Sequence[Submitter]) -> Participants:
    """Return the names and numbers in the folders of an export."""
    own = (one for one in submitters if one.platform == MOODLE)
    return {one: [(one.people[0].name, one.key)] for one in own if one.key}


def name_in_zip(name: str, number: str) -> str:
    """Return the path under which Moodle takes a participant's or a group's feedback."""
    plain = re.sub(r"[_/\\\x00-\x1f]", " ", name).lstrip(". ")  # Moodle splits at "_"
    return f"{plain}_{number}_assignsubmission_file/feedback.html"
