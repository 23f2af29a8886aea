"""Makes the zips of feedback that Moodle takes."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from dsviz.classroom._groups import groups_in
from dsviz.classroom._matching import match
from dsviz.classroom.layout import Entry
from dsviz.classroom.many import Row
from dsviz.classroom.platforms import MOODLE, Submitter
from dsviz.classroom.roster import Roster
from dsviz.errors import DsvizError

#: For each submitter, the names and numbers of the participants or the group that get the feedback.
Participants = Mapping[Submitter, Sequence[tuple[str, str]]]

OVERRIDES = (
    "Moodle marks each imported grade as overridden, and the assignment can then no longer change "
    "it. To avoid that, pass the assignment's grading "
    "worksheet as --roster."
)


def participants_in(
    roster: Roster, entries: Sequence[Entry], groups: Roster | None
) -> Participants:
    """Return the names and numbers under which each submitter's feedback is filed.

    For a group assignment, newer versions of Moodle take the number for a group's, and older ones
    for a participant's. Raises DsvizError unless no version can give it to the wrong people.
    """
    assert roster._key is not None
    key, submitters = roster._key, list({one.submitter: 0 for one in entries})
    if groups_in(roster, submitters):
        own = participants_of(entries)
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


def participants_of(entries: Sequence[Entry]) -> Participants:
    """Return the names and numbers in the folders of an export."""
    own = (one.submitter for one in entries if one.submitter.platform == MOODLE)
    return {one: [(one.people[0].name, one.key)] for one in own if one.key}


def feedback_zips(
    graded: Sequence[tuple[Submitter, Row]], participants: Participants, out: Path
) -> Iterator[tuple[str, dict[str, bytes]]]:
    """Yield each lab with the files of its zip: everyone's best notebook's page."""
    pages: dict[str, dict[str, dict[Submitter, str]]] = defaultdict(lambda: defaultdict(dict))
    for submitter, row in sorted(graded, key=lambda pair: pair[1]["points"]):
        for name, number in participants.get(submitter, ()):
            plain = re.sub(r"[_/\\\x00-\x1f]", " ", name).lstrip(". ")  # Moodle splits at "_"
            inside = f"{plain}_{number}_assignsubmission_file/feedback.html"
            pages[row["lab"]][inside][submitter] = row["feedback"]
    for lab, files in sorted(pages.items()):
        # With several candidates, it is unclear whose work is theirs.
        clear = ((inside, *own.values()) for inside, own in sorted(files.items()) if len(own) == 1)
        yield lab, {inside: (out / page).read_bytes() for inside, page in clear}
