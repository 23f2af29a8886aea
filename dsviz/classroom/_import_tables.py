"""Makes the tables that a platform imports: the ids and the new grades, and nothing else.

An empty cell erases a grade in Canvas and overrides it in Moodle, so no table has one.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Any

from dsviz.classroom._formats import cells, is_export_time
from dsviz.classroom._imports import Table, key_of
from dsviz.classroom._moodle_upload import time_columns
from dsviz.classroom.platforms import BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE
from dsviz.classroom.roster import Roster

#: The new grades of each lab, by their rows in the roster.
NewGrades = Mapping[str, Mapping[int, str]]


def import_tables(
    roster: Roster, columns: Mapping[str, int], grades: NewGrades, maxima: Mapping[str, float]
) -> Iterator[tuple[list[str], Table]]:
    """Yield a table with its labs. Labs share one if the same students have a new grade."""
    together: dict[tuple[int, ...], list[str]] = defaultdict(list)
    for lab in filter(grades.get, grades):
        together[tuple(sorted(grades[lab]))].append(lab)
    for places, labs in together.items():
        kept = sorted({*_required(roster), *(columns[lab] for lab in labs)})
        rows = [[roster.head[i] for i in kept]]
        if roster.platform == CANVAS:  # it recognizes this row only in English
            stated = {columns[lab]: f"{maxima[lab]:g}" for lab in labs}
            rows.append(["Points Possible", *(stated.get(i, "") for i in kept[1:])])
        positions = {}
        for place in places:
            new = {columns[lab]: grades[lab][place] for lab in labs}
            for lab in labs:
                positions[key_of(lab, roster.name(place))] = len(rows), kept.index(columns[lab])
            rows.append([new.get(i, roster.rows[place][i]) for i in kept])
        yield labs, Table(rows, positions, _dialect(roster))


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


def _dialect(roster: Roster) -> dict[str, Any]:
    accepted = {"": roster.separator, CANVAS: ",;"}.get(roster.platform, ",")
    return {
        "separator": roster.separator if roster.separator in accepted else ",",
        "quote_all": roster.platform == BLACKBOARD,
        # Canvas compares this first heading exactly, so nothing may come before it.
        "bom": not (roster.platform == CANVAS and roster.head[0] == "LastName"),
    }
