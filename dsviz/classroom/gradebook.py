"""Decides which grades of a roster change, and says what could not be filled in."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from dsviz._prose import counted
from dsviz.classroom._changes import describe_changes
from dsviz.classroom._import_tables import import_tables
from dsviz.classroom._imports import Given, Imports, key_of
from dsviz.classroom._matching import group_advice, match
from dsviz.classroom._moodle_files import OVERRIDES
from dsviz.classroom._moodle_upload import MoodleUpload
from dsviz.classroom._points import NO_GRADE, as_number
from dsviz.classroom._targets import maxima_of, owners_of, target_columns
from dsviz.classroom.platforms import CANVAS, MOODLE, Submitter
from dsviz.classroom.roster import Roster
from dsviz.errors import DsvizError
from dsviz.grading.lab import lab_named


class Grade(NamedTuple):
    """A submitter's best points in a lab, or None. `earlier` are those of the last run."""

    points: float | None
    needs_review: bool = False
    earlier: float | None = None


#: By submitter and lab. An unknown lab is "".
Grades = Mapping[Submitter, Mapping[str, Grade]]


@dataclass(frozen=True)
class Choices:
    """The options ``--column``, ``--max-points``, ``--groups`` and ``--overwrite``."""

    columns: Sequence[str] = ()
    maxima: Sequence[str] = ()
    groups: Roster | None = None
    overwrite: bool = False


@dataclass
class Filled:
    """What to tell the instructor, and whether every submission has found its row."""

    lines: list[str] = field(default_factory=list)
    complete: bool = True
    files: list[str] = field(default_factory=list)  # to import
    #: The instructor's own points for grades that needed a review, by label and lab.
    reviewed: dict[tuple[str, str], float] = field(default_factory=dict)
    #: The same for other grades. None means that the grader's points count again.
    by_hand: dict[tuple[str, str], float | None] = field(default_factory=dict)


class Gradebook:
    """A roster with a column for each lab.

    Raises DsvizError if a column or its maximum is in doubt, or the roster fits no submission.
    """

    def __init__(
        self,
        roster: Roster,
        labs: Mapping[Submitter, Collection[str]],
        choices: Choices,
        imports: Imports,
    ) -> None:
        self._roster, self._choices, self._imports = roster, choices, imports
        self._submitters = list(labs)
        self._matches = match(roster, self._submitters, choices.groups)
        if len(self._matches.rows) <= self._matches.other_names:
            advice = group_advice(self._submitters) if choices.groups is None else ""
            raise DsvizError(
                f"{roster.path} does not fit these submissions ({self._matches.unmatched[0]}). "
                f"Is it another section's? {advice}{' ' * bool(advice)}"
                "To grade without a gradebook, leave out --roster"
            )
        self._owners = owners_of(self._matches, labs)
        before = {*roster.head}
        self._columns = target_columns(
            roster, self._matches, self._owners, choices.columns, imports.given
        )
        self._new = {lab for lab, i in self._columns.items() if roster.head[i] not in before}
        self._maxima = maxima_of(roster, self._columns, choices.maxima)
        self._upload = MoodleUpload(roster)
        self._decimal = "," if _has_decimal_commas(roster) else "."

    def fill(self, grades: Grades) -> Filled:
        """Add the new grades to the imports."""
        roster, filled = self._roster, Filled()
        unmatched, new = list(self._matches.unmatched), {}
        filled.lines += [roster.note] if roster.note else []
        for lab, column in self._columns.items():
            owners = {}
            for place, found in self._owners[lab].items():
                labels = " and ".join(submitter.label for submitter in found)
                if len(found) > 1:
                    unmatched.append(f"{labels}: each matches {roster.name(place)} for {lab}")
                elif reason := self._why_locked(column, place):
                    unmatched.append(f"{labels}: {reason}")
                else:
                    owners[place] = found[0]
            new[lab] = self._fill_column(lab, owners, grades, filled)
            filled.lines += self._upload.advice(new[lab])
            filled.lines += self._upload.drafts(new[lab])
            present = {*self._owners[lab], *self._owners.get("", ())}
            absent = [
                roster.name(place)
                for place in roster.students
                if place not in present
                and key_of(lab, roster.name(place)) not in self._imports.given
                and _is_empty(roster.rows[place][column])
            ]
            filled.lines += [f"  No matching submission: {'; '.join(absent)}."] if absent else []
        tables = list(import_tables(roster, self._columns, new, self._maxima))
        for labs, table in tables:
            names = ["gradebook.csv"] * (len(tables) == 1) + [f"gradebook-{labs[0]}.csv"]
            filled.files.append(self._imports.add_table(table, names))
        filled.lines += [OVERRIDES] if tables and roster.platform == MOODLE else []
        filled.lines += self._about(unmatched)
        filled.complete = not (unmatched or self._upload.misses_some)
        return filled

    def _about(self, unmatched: list[str]) -> list[str]:
        lines = ["These submissions are not in the gradebook:"] if unmatched else []
        lines += [f"  {one}" for one in unmatched]
        if self._matches.other_names and self._choices.groups is None:
            lines.append(group_advice(self._submitters))
        if any(place in self._upload.locked for own in self._owners.values() for place in own):
            lines.append(
                "In Moodle's gradebook, clear 'Overridden' or 'Locked' for those grades. "
                "Then download the worksheet, and grade again."
            )
        return lines

    def _why_locked(self, column: int, place: int) -> str:
        """Say why the platform would ignore a grade in this cell, or return ""."""
        roster = self._roster
        if roster.platform == CANVAS and roster.rows[place][column].strip() == "N/A":
            return f"Canvas takes no grade for {roster.name(place)} in this assignment (N/A)"
        if place in self._upload.locked:
            return f"the grade of {roster.name(place)} is locked or overridden in Moodle"
        return ""

    def _scaled(self, lab: str, points: float) -> str:
        grade = round(points * self._maxima[lab] / lab_named(lab).worth, 2)
        return f"{grade:g}".replace(".", self._decimal)

    def _fill_column(
        self, lab: str, owners: Mapping[int, Submitter], grades: Grades, filled: Filled
    ) -> dict[int, str]:
        """Return the new grades of a lab by row, and add what there is to say to `filled`."""
        roster, column, imports = self._roster, self._columns[lab], self._imports
        heading, most = roster.head[column], lab_named(lab).worth
        new, excused, kept = {}, [], []
        waiting: dict[str, int] = defaultdict(int)
        changes: dict[tuple[str, str], list[str]] = defaultdict(list)
        for place, submitter in owners.items():
            points, needs_review, earlier = grades[submitter][lab]
            if points is None:
                continue
            name, cell = roster.name(place), roster.rows[place][column].strip()
            key, grade = key_of(lab, name), self._scaled(lab, points)
            given = imports.given.get(key)
            if given is None or given.heading != heading:
                given = Given(heading, "" if earlier is None else self._scaled(lab, earlier), "")
            elif _same(cell, given.grade):  # it has been imported
                given = imports.given[key] = given._replace(before=cell)
            is_by_hand = not (_is_empty(cell) or _same(cell, given.grade) or cell == given.before)
            if is_by_hand or cell.upper() == "EX":
                imports.correct(key, heading, cell)
            own = round((as_number(cell, thousands=False) or 0) * most / self._maxima[lab], 2)
            if cell.upper() == "EX":
                excused.append(name)
            elif needs_review:
                if is_by_hand:
                    filled.reviewed[submitter.label, lab] = own
            elif _same(cell, grade):
                filled.by_hand[submitter.label, lab] = None
                changes[cell, grade].append(name)
                imports.correct(key, heading, grade)
                imports.given[key] = Given(heading, grade, cell)
            elif is_by_hand and not self._choices.overwrite:
                filled.by_hand[submitter.label, lab] = own
                kept.append(f"{name} keeps {cell} instead of {grade}")
            elif not is_by_hand and given.grade == grade and (file := imports.file_with(key)):
                waiting[file] += 1
            else:
                new[place] = grade
                if is_by_hand:
                    filled.by_hand[submitter.label, lab] = None
                changes[cell, grade].append(name)
                imports.correct(key, heading, grade)
                imports.given[key] = Given(heading, grade, cell)
        said = f"{lab}: {counted(len(new), 'new grade')}, in the "
        said += f"{'new ' * (lab in self._new)}column {heading!r}"
        said += f", scaled to {self._maxima[lab]:g} points" * (self._maxima[lab] != most)
        filled.lines += [f"{said}.", *describe_changes(changes)]
        filled.lines += [
            f"  Not in this roster yet: {counted(count, 'grade')} of an earlier run, in {file}. "
            "If you have imported that file, do not repeat it: export the gradebook again."
            for file, count in waiting.items()
        ]
        if kept:
            filled.lines.append(
                f"  Set by hand, and replaced only with --overwrite: {'; '.join(kept)}."
            )
        filled.lines += [f"  Left as excused: {'; '.join(excused)}."] if excused else []
        return new


def _is_empty(cell: str) -> bool:
    return cell.strip().lower() in NO_GRADE


def _same(cell: str, grade: str) -> bool:
    number = as_number(grade, thousands=False)
    return number is not None and number == as_number(cell, thousands=False)


def _has_decimal_commas(roster: Roster) -> bool:
    return bool(roster.platform) and any(
        re.fullmatch(r"\d+,\d\d?", cell) for row in roster.rows for cell in row
    )
