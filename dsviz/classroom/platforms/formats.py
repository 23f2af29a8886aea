"""Recognizes a gradebook by its layout, because platforms translate their headings."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import NamedTuple

Rows = Sequence[Sequence[str]]

#: What Blackboard appends to a title, as in ``Lab 3 [Total Pts: 50 Score] |1281``.
BLACKBOARD_SUFFIX = re.compile(r" ?\[([^\[\]]*)\] ?\|\d+$| ?\[(Total Pts[^\[\]]*)\]$", re.I)
#: The first cell of a row in a Moodle worksheet, such as ``Participant 5501``.
PARTICIPANT = re.compile(r"(\D+?)\s*(\d+)")

_NUMBER = re.compile(r"\d+([.,]\d+)?")
_ID = re.compile(r"#?[A-Za-z]{0,3}\d{3,}[A-Za-z]?|\S+@\S+")
_LONGEST_EXPORT_S = 600
_EARLIEST_EXPORT = 1_700_000_000  # November 2023, before any class took this course
_MODIFIED = re.compile(r"-|.*\d{4}.*\d\d.*")  # a date and a time, or a dash for "never"


class Worksheet(NamedTuple):
    """The positions of the columns in a Moodle grading worksheet."""

    identifier: int
    grade: int
    maximum: int | None  # for an assignment with a scale, this column lists the scale


def cells(rows: Rows, column: int) -> list[str]:
    """Return the cells of one column."""
    return [row[column].strip() for row in rows]


def translated_worksheet(rows: Rows) -> Worksheet | None:
    """Return the columns if these rows, without their headings, are a Moodle worksheet.

    The order is the same in every language: the participant's number, columns that depend on the
    site, the grade, the maximum or the scale, a word, and later the time of the last change.
    """
    numbers = [PARTICIPANT.fullmatch(cell) for cell in cells(rows, 0)]
    if not all(numbers) or len({match[1] for match in numbers if match}) != 1:
        return None
    columns = [cells(rows, i) for i in range(len(rows[0]))]

    def is_maximum(i: int) -> bool:
        value = columns[i][0]
        grades = all(not cell or _NUMBER.fullmatch(cell) for cell in columns[i - 1])
        return (
            len(set(columns[i])) == 1
            and ("\n" in value or bool(grades and _NUMBER.fullmatch(value)))
            and all(re.fullmatch(r"\D+", cell) for cell in columns[i + 1])
            and any(all(map(_MODIFIED.fullmatch, later)) for later in columns[i + 2 :])
        )

    found = [i for i in range(3, len(columns) - 2) if is_maximum(i)]
    return Worksheet(0, found[0] - 1, found[0]) if len(found) == 1 else None


def are_emails(column: Sequence[str]) -> bool:
    """Whether every cell of a column is an email address."""
    return all("@" in cell for cell in column)


def is_export_time(column: Sequence[str]) -> bool:
    """Whether a column has recent Unix times that are close together, one for each row."""
    if not column or not all(re.fullmatch(r"1\d{9}", cell) for cell in column):
        return False
    first, last = int(min(column)), int(max(column))
    return first >= _EARLIEST_EXPORT and last - first <= _LONGEST_EXPORT_S


def is_moodle_gradebook(rows: Rows) -> bool:
    """Whether these rows have email addresses, and all end with the time of Moodle's export."""
    if not is_export_time(cells(rows, -1)):
        return False
    return any(are_emails(cells(rows, i)) for i in range(2, len(rows[0]) - 2))


def is_blackboard(head: Sequence[str]) -> bool:
    """Whether these are the headings of a Grade Center download with a column of grades."""
    return any(map(BLACKBOARD_SUFFIX.search, head))


def is_brightspace(rows: Rows) -> bool:
    """Whether these rows, without their headings, end with Brightspace's end-of-line indicator."""
    return bool(rows) and set(cells(rows, -1)) == {"#"}


def has_unknown_headings(rows: Rows) -> bool:
    """Whether the first row is not a student, because it has words above ids or addresses."""
    if len(rows) < 2 or len(rows[0]) < 2:
        return False  # a single column may mix names and ids
    if any(_ID.fullmatch(cell.strip()) for cell in rows[0]):
        return False
    return is_blackboard(rows[0]) or any(
        re.fullmatch(r"\D+", heading) and all(map(_ID.fullmatch, cells(rows[1:], i)))
        for i, heading in enumerate(rows[0])
    )


def identifies(column: Sequence[str]) -> bool:
    """Whether every cell of a column could be a name or an id, as opposed to a grade."""
    return all(re.search(r"[^\W\d_]|^#?\d{4,}$", cell) for cell in column)
