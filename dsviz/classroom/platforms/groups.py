"""Finds the members of the groups that submitted, from a list of students with a group column."""

from __future__ import annotations

import re
import unicodedata
from collections import defaultdict
from collections.abc import Sequence

from dsviz.classroom.platforms.formats import cells
from dsviz.classroom.platforms.roster import NoMatchError, Roster
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.classroom.record.names import CANVAS, MOODLE
from dsviz.errors import DsvizError, listed


class Groups:
    """The groups in one column of a list of students."""

    def __init__(self, students: Roster, column: int) -> None:
        self.students = students
        self._rows: dict[str, list[int]] = defaultdict(list)
        for place in students.students:
            if name := students.rows[place][column].strip():
                self._rows[name].append(place)

    def named_by(self, submitter: Submitter) -> list[str]:
        """Return the groups whose name the platform would write as this submitter's."""
        wanted = _in_file_name(submitter.people[0].name, submitter.platform)
        names = [name for name in self._rows if _in_file_name(name, submitter.platform) == wanted]
        return names if wanted and len(submitter.people) == 1 else []

    def rows_of(self, submitter: Submitter) -> list[int]:
        """Return the members' rows, or none if the submitter is not a group.

        Raises NoMatchError when it is unclear which group submitted.
        """
        names = self.named_by(submitter)
        if not names:
            return []
        if submitter.platform == MOODLE and not submitter.key:
            raise NoMatchError("Moodle's default group holds everyone without a group")
        if submitter.platform == CANVAS and any(map(self._canvas_id, self.students.students)):
            names = [n for n in names if submitter.key in map(self._canvas_id, self._rows[n])]
            if not names:
                raise NoMatchError(
                    f"user {submitter.key} is not in that group in {self.students.path.name}; "
                    "export the groups again"
                )
        if len(names) > 1:
            raise NoMatchError(f"fits the groups {listed(names)}; rename one and download again")
        return self._rows[names[0]]

    def member(self, place: int) -> Submitter:
        """Return the student in a row, in the form in which another roster can look them up."""
        row, key = self.students.rows[place], self._canvas_id(place)
        person = Person(self.students._name(row), tuple(self.students._cells(row, "id")))
        return Submitter(self.students.name(place), (person,), CANVAS if key else "", key)

    def _canvas_id(self, place: int) -> str:
        column = self.students.column("canvas_user_id")
        return "" if column is None else self.students.rows[place][column].strip()


def groups_in(students: Roster, submitters: Sequence[Submitter]) -> Groups | None:
    """Return the groups of a list, if it has a column for them."""
    column = students.column("Group", "Group name", "Team", "Team name")
    if column is not None:
        return Groups(students, column)
    if students._worksheet is None:
        return None
    # In a translated worksheet, only the names tell. The grade follows the group and the marker.
    grade = students._worksheet.grade
    columns = [i for i in (grade - 2, grade - 1) if i >= 2 and any(cells(students.rows, i))]
    found = [Groups(students, i) for i in columns]
    return next((one for one in found if any(map(one.named_by, submitters))), None)


def required_groups(students: Roster, submitters: Sequence[Submitter]) -> Groups:
    """Return the groups in the file of ``--groups``. Raises DsvizError if it has none."""
    groups = groups_in(students, submitters)
    if groups is None:
        raise DsvizError(f"--groups {students.path} needs a column called Group or group_name")
    return groups


def _in_file_name(name: str, platform: str) -> str:
    """Keep only what survives when a platform makes a file name from a group's name."""
    dropped = r"\W" if platform == CANVAS else r"""&?amp;|[\s_&<>"`|':\\/]"""
    return re.sub(dropped, "", unicodedata.normalize("NFC", name).casefold())
