"""Describes the files that a platform imports: the ids and one lab's grades, and nothing else.

An empty cell erases a grade in Canvas and overrides it in Moodle, so no such file has one.
"""

from __future__ import annotations

import re

from dsviz.classroom.platforms.formats import cells, is_export_time
from dsviz.classroom.platforms.moodle_upload import time_columns
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.record.facts import Sheet
from dsviz.classroom.record.names import BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE


def sheet_of(
    roster: Roster, section: str, lab: str, column: int, maximum: float
) -> tuple[Sheet, list[int]]:
    """Return the layout of a lab's file, and which of the roster's columns it has."""
    kept = sorted({*_required(roster), column})
    head = [tuple(roster.head[i] for i in kept)]
    if roster.platform == CANVAS:  # it recognizes this row only in English
        head.append(("Points Possible", *(f"{maximum:g}" if i == column else "" for i in kept[1:])))
    accepted = {"": roster.separator, CANVAS: ",;"}.get(roster.platform, ",")
    sheet = Sheet(
        platform=roster.platform,
        section=section,
        lab=lab,
        heading=roster.head[column],
        maximum=float(maximum),
        head=tuple(head),
        column=kept.index(column),
        decimal="," if _has_decimal_commas(roster) else ".",
        separator=roster.separator if roster.separator in accepted else ",",
        quote_all=roster.platform == BLACKBOARD,
        # Canvas compares this first heading exactly, so nothing may come before it.
        has_bom=not (roster.platform == CANVAS and roster.head[0] == "LastName"),
    )
    return sheet, kept


def _required(roster: Roster) -> list[int]:
    """Return the columns that identify a student, and others without which an import fails."""
    ids = [i for i, role in enumerate(roster.roles) if role]
    students = [roster.rows[place] for place in roster.students]
    if roster.platform == CANVAS:  # it finds these by their positions
        return list(range((roster.column("Section") or 0) + 1))
    if roster._worksheet:
        return [*ids, roster._worksheet.identifier, *time_columns(roster)]
    if roster.platform == MOODLE:
        # With the time of the export, Moodle refuses to overwrite a grade that has changed since.
        times = [i for i in range(len(roster.head)) if is_export_time(cells(students, i))]
        return ids + times[-1:]
    if roster.platform == BRIGHTSPACE:  # it asks for no names or email addresses
        # Its ids and its end-of-line indicator begin with "#", whatever their headings are.
        last = len(roster.head) - 1
        own = [i for i, cell in enumerate(students[0][:last]) if cell.startswith("#")]
        own += [i for one in ("OrgDefinedId", "Username") if (i := roster.column(one)) is not None]
        return [*(own or ids), last]
    return ids


def _has_decimal_commas(roster: Roster) -> bool:
    return bool(roster.platform) and any(
        re.fullmatch(r"\d+,\d\d?", cell) for row in roster.rows for cell in row
    )
