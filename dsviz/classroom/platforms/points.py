"""Reads what a gradebook says about a column: its title, and whether it takes points."""

from __future__ import annotations

import re

from dsviz.classroom.platforms.formats import BLACKBOARD_SUFFIX
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.record.names import BLACKBOARD, BRIGHTSPACE, CANVAS
from dsviz.classroom.record.values import as_number

# What Moodle, Canvas and Brightspace add to an assignment's title.
_DECORATION = re.compile(
    r"^Assignment: | ?\((\d+|Real|Percentage|Letter)\)$| ?<[^<>]*>$"
    r"| ((Points|Weighted|Text) Grade|(Scheme|Grade) Symbol)\b.*",
    re.IGNORECASE,
)
_NUMBER = r"(\d(?:[\d.,]|\s(?=\d{3}))*)"
#: Canvas translates "(read only)".
_READ_ONLY = re.compile(r"[(（]\D+[)）]|read.only", re.IGNORECASE)
_PASS_OR_FAIL = re.compile(r"\s*((in)?complete|pass|fail)(\W+(incomplete|fail))?\s*", re.IGNORECASE)
_PERCENTAGE = re.compile(r"p[eo]u?rcent|pro[cz]ent|%", re.IGNORECASE)


def title_of(heading: str) -> str:
    """Return a heading without what the platform has added to it."""
    return _DECORATION.sub("", BLACKBOARD_SUFFIX.sub("", heading))


def stated_maximum(roster: Roster, column: int, place: int) -> str | None:
    """Return the text that says what a cell is out of, or None if this roster has no such text."""
    heading = roster.head[column]
    if roster.platform == CANVAS:
        return roster.possible[column].strip() if roster.possible else None
    if roster._worksheet and roster._worksheet.maximum is not None:
        return roster.rows[place][roster._worksheet.maximum].strip()
    if roster.platform == BLACKBOARD and (details := _blackboard_details(heading)):
        return found[1] if (found := re.search(_NUMBER, details)) else ""
    if roster.platform == BRIGHTSPACE:
        found = re.search(f"MaxPoints: *{_NUMBER}", heading, re.IGNORECASE)
        found = found or re.search(rf"<[^<>:]*: *{_NUMBER}[^<>]*>$", heading)
        return found[1] if found else None
    return None


def why_no_points(roster: Roster, column: int) -> str:
    """Say why the platform would not read points in a column and what to do, or return ""."""
    heading = roster.head[column]
    maximum = stated_maximum(roster, column, roster.students[0]) or ""
    if roster._worksheet and column != roster._worksheet.grade:
        grade = roster.head[roster._worksheet.grade]
        return f"is not where Moodle reads grades, which is {grade!r}. Leave out --column"
    if roster._worksheet and maximum and as_number(maximum) is None:
        return (
            f"has a scale ({', '.join(maximum.splitlines())}) instead of points. Set the "
            "assignment's grade type to Point and download the worksheet again, or grade without "
            "--roster and enter the grades from grades.csv by hand"
        )
    grades = [maximum, *(roster.rows[place][column] for place in roster.students)]
    if roster.platform == CANVAS and any(map(_PASS_OR_FAIL.fullmatch, grades)):
        return (
            "is graded as Complete or Incomplete, and takes no points. Set the assignment to "
            "display its grade as Points, and export the gradebook again"
        )
    if roster.platform == CANVAS and maximum and as_number(maximum) is None:
        if _READ_ONLY.fullmatch(maximum):
            return "is read-only. Choose the assignment's column with --column"
        return (
            f"has {maximum!r} under Points Possible, which cannot be read as a maximum. Write a "
            "number such as 10 in that cell, or export the gradebook again"
        )
    if roster.platform == BLACKBOARD:
        details = _blackboard_details(heading)
        # Out of 100, it does not matter whether a number is read as points or as a percentage.
        percentage = _PERCENTAGE.search(details) and as_number(maximum) != 100
        if percentage or re.search(r"\b(Letter|Complete)\b", details):
            return "does not show points. Set its primary display to Score, and download it again"
    if roster.platform == BRIGHTSPACE and re.search(
        r" ((Weighted|Text) Grade|(Scheme|Grade) Symbol)( <.*)?$|<Pass.?Fail", heading
    ):
        return "does not take points. Make it a numeric item, and export it with Points grade"
    if re.search(r"\((Percentage|Letter)\)$", heading, re.IGNORECASE):
        return "does not take points. Export the grades again with the display type Real"
    return ""


def _blackboard_details(heading: str) -> str:
    found = BLACKBOARD_SUFFIX.search(heading)
    return found[1] or found[2] or "" if found else ""
