"""Compares the standings with the rosters' cells: which were set by hand, and what to import.

A platform's gradebook is changed by people too. So each file to import has only the grades that one
command found to be new, and an import never undoes a change that we have not seen.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum, auto
from itertools import chain, count

from dsviz.classroom.platforms.spreadsheet import sheet_bytes
from dsviz.classroom.record.deadlines import Pair
from dsviz.classroom.record.facts import (
    COMMAND,
    ROSTER,
    Action,
    Cell,
    Decision,
    Export,
    Facts,
    Sheet,
    id_of,
)
from dsviz.classroom.record.rulings import was_exported
from dsviz.classroom.record.standings import Standing, Standings
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.values import NO_GRADE, as_number

#: A student, a lab, a platform and a heading.
Slot = tuple[Student, str, str, str]
EXCUSED = "EX"
_HIGHEST = 1e9  # a larger number is no grade, and could overflow


class Status(Enum):
    """How a standing relates to the newest cell that a roster had for it."""

    NO_GRADE = auto()
    LOCKED = auto()
    EXCUSED = auto()
    IN_WORDS = auto()  # the cell has something like "B+", which only --overwrite replaces
    UNCHANGED = auto()
    WAITING = auto()  # it is in a file, but in no roster yet
    NEW = auto()


@dataclass(slots=True)
class Comparison:
    """A student's cell beside their grade, which is scaled to its column."""

    student: Student
    cell: Cell
    sheet: Sheet
    standing: Standing | None
    grade: float | None
    status: Status
    file: str = ""
    exported: float | None = None  # an earlier grade that may have been imported since the roster

    @property
    def before(self) -> str:
        """What an import is likely to replace."""
        is_newer = self.exported is not None and self.status == Status.NEW
        return written(self.exported or 0, self.sheet) if is_newer else self.cell.text

    @property
    def text(self) -> str:
        """The grade as the platform writes it."""
        return written(self.grade or 0, self.sheet)


def written(grade: float, sheet: Sheet) -> str:
    """Return a grade as a sheet's platform writes it."""
    return f"{grade:g}".replace(".", sheet.decimal)


def scaled(points: float, most: float, sheet: Sheet) -> float:
    """Return points as a grade in a sheet's column."""
    return round(points * sheet.maximum / most, 2) if most else 0


def _slot(student: Student, sheet: Sheet) -> Slot:
    return student, sheet.lab, sheet.platform, sheet.heading


def _exports_by_pair(facts: Facts, standings: Standings) -> dict[Pair, list[Export]]:
    exports: dict[Pair, list[Export]] = defaultdict(list)
    for export in sorted(facts.exports.values(), key=lambda one: (one.time, one.file)):
        if student := standings.students.of(export.who):
            exports[student, export.lab].append(export)
    return exports


def _cells(facts: Facts, standings: Standings) -> Iterator[tuple[Student, Cell, Sheet]]:
    """Yield the cells, the oldest first. A sheet without a layout only remembers a heading."""
    for _, cell in sorted(facts.cells.items(), key=lambda item: (item[1].seen, item[0])):
        student, sheet = standings.students.of(cell.who), facts.sheets.get(cell.sheet)
        if student and sheet and sheet.head:
            yield student, cell, sheet


def grades_in_rosters(
    facts: Facts, standings: Standings, shown: Mapping[Pair, float]
) -> Iterator[Decision | Export]:
    """Yield a fact for each grade in a roster that none accounts for yet.

    It is ours if it is the student's grade, or the one that the tables last `shown`, from which
    somebody may have copied it. Otherwise, the instructor has set it.
    """
    exports = _exports_by_pair(facts, standings)
    decided: dict[tuple[Student | None, str], dict[str, Decision]] = defaultdict(dict)
    for id, one in facts.decisions.items():
        if one.action == Action.POINTS:
            decided[standings.students.of(one.who), one.lab][id] = one
    latest: dict[Slot, Cell] = {}
    for student, cell, sheet in _cells(facts, standings):
        before, latest[_slot(student, sheet)] = latest.get(_slot(student, sheet)), cell
        if (number := _number(cell)) is None:
            continue
        pair = student, sheet.lab
        decision = Decision(
            Action.POINTS,
            cell.seen,
            cell.who,
            sheet.lab,
            ROSTER,
            sheet.heading,
            number,
            sheet.maximum,
        )
        if was_exported(decision, exports[pair]):
            continue
        standing = standings.by_pair.get(pair)
        ours = [shown.get(pair), standing.counts.points] if standing and standing.counts else []
        if standing and number in [
            scaled(one, standing.max, sheet) for one in ours if one is not None
        ]:
            exports[pair].append(
                Export(cell.who, sheet.lab, number, sheet.maximum, sheet=cell.sheet)
            )
            yield exports[pair][-1]
        elif _is_new(decision, before, decided[pair].values()):
            known = _known(decided[pair], exports[pair], before, cell, sheet)
            decision = replace(decision, replaces=tuple(known))
            decided[pair][id_of(decision)] = decision
            yield decision


def _number(cell: Cell) -> float | None:
    number = as_number(cell.text, thousands=False)
    return number if number is not None and abs(number) <= _HIGHEST else None


def _is_new(cell: Decision, before: Cell | None, decided: Iterable[Decision]) -> bool:
    """A grade that was seen earlier is a decision again if the cell has had another one since."""
    same = [
        one
        for one in decided
        if (one.source, one.points, one.out_of) == (ROSTER, cell.points, cell.out_of)
    ]
    if before is None or _number(before) in (None, cell.points):
        return not same
    return all(one.time < before.seen for one in same)


def _known(
    decided: Mapping[str, Decision],
    exports: Sequence[Export],
    before: Cell | None,
    cell: Cell,
    sheet: Sheet,
) -> Iterator[str]:
    """Yield the commands whose points were exported, or in the cell, before someone changed it."""
    for id, one in sorted(decided.items()):
        grade = scaled(one.points, one.out_of, sheet)
        times = [e.time for e in exports if e.file and e.grade == grade and e.before != cell.text]
        times += [before.seen] if before and _number(before) == grade else []
        if one.source == COMMAND and any(one.time <= time < cell.seen for time in times):
            yield id


def compare(
    facts: Facts, standings: Standings, overwritten: Collection[Pair] = ()
) -> list[Comparison]:
    """Compare each student's newest cell in each column with their standing."""
    newest = {
        _slot(student, sheet): (cell, sheet) for student, cell, sheet in _cells(facts, standings)
    }
    last: dict[Slot, Export] = {}
    for (student, _), exports in _exports_by_pair(facts, standings).items():
        for export in (one for one in exports if one.file and one.sheet in facts.sheets):
            last[_slot(student, facts.sheets[export.sheet])] = export
    sections = {slot: facts.identities[cell.who].section for slot, (cell, _) in newest.items()}
    enrolled = {slot[:2] for slot, section in sections.items() if section == slot[0].section}
    comparisons = []
    for slot, (cell, sheet) in newest.items():
        if slot[:2] in enrolled and sections[slot] not in ("", slot[0].section):
            continue  # the gradebook of a section that the student has left
        standing = standings.by_pair.get(slot[:2])
        grade = _grade(standing, sheet)
        latest = last.get(slot)
        status = _status(cell, grade, latest, slot[:2] in overwritten)
        if status == Status.WAITING and _settles_a_conflict(standing, last[slot]):
            status = Status.NEW
        comparison = Comparison(slot[0], cell, sheet, standing, grade, status)
        if status == Status.WAITING:
            comparison.file = last[slot].file
        if latest and latest.before == cell.text and latest.grade != grade:
            comparison.exported = latest.grade
        comparisons.append(comparison)
    return comparisons


def _settles_a_conflict(standing: Standing | None, last: Export) -> bool:
    """Two people's points were both exported, and nobody knows which file was imported last."""
    decision = standing.decision if standing else None
    return decision is not None and len(decision.replaces) > 1 and last.time < decision.time


def excused(facts: Facts, standings: Standings) -> set[Pair]:
    """Return the labs from which the newest roster excuses a student."""
    newest = {(student, sheet.lab): cell for student, cell, sheet in _cells(facts, standings)}
    return {pair for pair, cell in newest.items() if cell.text.upper() == EXCUSED}


def _grade(standing: Standing | None, sheet: Sheet) -> float | None:
    if standing is None or standing.points is None:
        return None
    decision = standing.decision
    if decision and decision.action == Action.POINTS and decision.out_of == sheet.maximum:
        return decision.points  # rounding twice could change it
    return scaled(standing.points, standing.max, sheet)


def _status(cell: Cell, grade: float | None, last: Export | None, overwrite: bool) -> Status:
    number, is_empty = _number(cell), cell.text.lower() in NO_GRADE
    if grade is None:
        return Status.NO_GRADE
    if cell.text.upper() == EXCUSED:
        return Status.EXCUSED
    if number == grade:
        return Status.UNCHANGED
    if cell.is_locked:
        return Status.LOCKED
    if last and last.grade == grade and (is_empty or last.before == cell.text):
        return Status.WAITING
    if number is None and not (is_empty or overwrite or (last and last.before == cell.text)):
        return Status.IN_WORDS
    return Status.NEW


def new_exports(
    comparisons: Iterable[Comparison], facts: Facts, standings: Standings, now: float
) -> Iterator[Export]:
    """Put the new grades of each sheet into one file, and tell their comparisons its name."""
    sheets: dict[str, list[Comparison]] = defaultdict(list)
    for comparison in comparisons:
        if comparison.status == Status.NEW:
            sheets[comparison.cell.sheet].append(comparison)
    files: dict[str, set[object]] = defaultdict(set)
    for export in (one for one in facts.exports.values() if one.file):
        files[export.file].add((export.sheet, standings.students.of(export.who)))
    for id, new in sorted(sheets.items()):
        sheet, contents = facts.sheets[id], {(id, one.student) for one in new}
        platform = sheet.platform.partition(" ")[0].lower() or "gradebook"
        file = free_name((platform, sheet.section, sheet.lab), ".csv", files, contents)
        for one in new:
            assert one.standing is not None
            assert one.grade is not None
            one.file, is_by_hand = file, one.standing.decision is not None
            yield Export(
                one.cell.who,
                sheet.lab,
                one.grade,
                sheet.maximum,
                now,
                id,
                file,
                one.cell.text,
                is_by_hand,
            )


def free_name(
    parts: Iterable[str], suffix: str, files: dict[str, set[object]], contents: Collection[object]
) -> str:
    """Return the first name whose file has nothing but these contents, and add them to it."""
    stem = "-".join(filter(None, (re.sub(r"\W+", "-", part)[:60].strip("-") for part in parts)))
    names = chain([f"{stem}{suffix}"], (f"{stem}-{number}{suffix}" for number in count(2)))
    name = next(one for one in names if files[one].issubset(contents))
    files[name].update(contents)
    return name


def import_files(
    comparisons: Iterable[Comparison], facts: Facts, standings: Standings
) -> dict[str, bytes]:
    """Return each file with today's grades, so that importing an old one undoes nothing known."""
    slots = {_slot(one.student, one.sheet): one for one in comparisons}
    rows = {(student, cell.sheet): cell.row for student, cell, _ in _cells(facts, standings)}
    lines: dict[tuple[str, str], dict[Student, list[str]]] = defaultdict(dict)
    for export in facts.exports.values():
        student, sheet = standings.students.of(export.who), facts.sheets.get(export.sheet)
        if not (export.file and student and sheet and (student, export.sheet) in rows):
            continue
        if (comparison := slots.get(_slot(student, sheet))) is None:
            continue
        is_open = comparison.status in (Status.NEW, Status.WAITING, Status.UNCHANGED)
        if is_open and comparison.sheet.maximum == sheet.maximum:
            line = list(rows[student, export.sheet])
            line[sheet.column] = comparison.text
            lines[export.file, export.sheet][student] = line
    files: dict[str, bytes] = {}
    for (name, id), own in sorted(lines.items()):
        sheet = facts.sheets[id]
        if name in files:  # two copies of the record have used one name for different layouts
            name = f"{name.removesuffix('.csv')}-{id[:4]}.csv"
        table = [*sheet.head, *sorted(own.values())]
        files[name] = sheet_bytes(table, sheet.separator, sheet.quote_all, sheet.has_bom)
    return files
