"""What ``grade`` and ``decide`` print. It ends with what needs the instructor."""

from __future__ import annotations

import sys
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from dsviz._prose import counted
from dsviz.classroom.output.folder import Record
from dsviz.classroom.platforms.gradebook import Gradebook
from dsviz.classroom.record.names import ANONYMOUS, GRADESCOPE
from dsviz.classroom.record.scoring import Scored, Standing, State
from dsviz.classroom.reports import attention
from dsviz.classroom.reports.deliveries import menu_for
from dsviz.classroom.reports.import_notes import ImportNotes
from dsviz.classroom.reports.tables import marks_json
from dsviz.classroom.reports.views import Pages, name_of, row_of
from dsviz.classroom.reports.written import Written
from dsviz.classroom.submissions.collecting import Collector
from dsviz.errors import _abridged
from dsviz.grading.sandbox.isolation import lacking

_WIDEST = 110  # characters of what a line of the table says about an attempt
Line = tuple[dict[str, Any], Standing, Scored]


class Summary:
    """`notes` are remarks that the command adds. A `preview` is written into that folder."""

    def __init__(
        self,
        record: Record,
        collector: Collector | None = None,
        gradebook: Gradebook | None = None,
        preview: Path | None = None,
    ) -> None:
        self._record, self._book, self.preview = record, gradebook, preview
        self.is_roster_fresh = False
        self._collected = collector.attempts if collector else []
        self.notes: list[str] = collector.notes if collector else []

    def show(self, written: Written, as_json: bool = False) -> int:
        """Print everything, and return 1 if something needs the instructor, or else 0."""
        record, standings, lines = self._record, self._record.standings(), self._lines()
        folder = self.preview or record.folder
        imports = ImportNotes(written, None if self.preview else self._book, self.is_roster_fresh)
        problems = imports.problems(self._collected, record.facts)
        if as_json:
            rows = [(row, scored) for row, _, scored in lines]
            print(marks_json(rows, Pages(record.store, record.policy())).decode(), end="")
        said = [] if as_json else _table(lines)
        said += [
            f"Grades: {folder / 'grades.csv'}; details: {folder / 'marks.csv'}; "
            f"feedback pages: {folder / 'feedback'}",
            f"Class report: {folder / 'report.html'}; for the lecture: {folder / 'lecture.html'}",
            *self.notes,
            *written.notes,
            *self._remarks(lines),
        ]
        if self.preview:
            said.append(
                f"This is only a preview, in {folder}: its search is short, and there is no file "
                "to import. Leave out --quick for the grades that count."
            )
        else:
            said += [*_changes(written), *self._without_a_roster(), *imports.lines(folder)]
            said += [f"For {menu_for(name)}: {folder / name}" for name in written.zips]
            if written.restored:
                said.append(
                    "Also written, for earlier commands and not to be uploaded again: "
                    f"{', '.join(written.restored)}."
                )
            said += imports.agreement(bool(problems))
        urgent = [
            *record.trouble(),
            *attention.not_graded(standings, {one.work for _, one in self._collected}),
            *attention.reviews(standings, folder, bool(self.preview)),
            *problems,
        ]
        mistakes = (f"{mistake}." for mistake in standings.deadlines.mistakes)
        if todo := [*urgent, *self._namesakes(lines), *self._wrong_files(), *mistakes]:
            said += ["", "Needs your attention:", *(f"  {line}" for line in todo)]
        print("\n".join(said), file=sys.stderr if as_json else sys.stdout)
        return int(bool(urgent))

    def _lines(self) -> list[Line]:
        """Return the attempts of this command's downloads, in their order."""
        standings, lines = self._record.standings(), {}
        for _, attempt in self._collected:
            for student in standings.students.members(attempt)[:1]:
                standing = standings.by_pair.get((student, attempt.lab))
                for scored in standing.attempts if standing else ():
                    if standing and scored.work == attempt.work:
                        row = row_of(name_of(scored), standing, scored) | {"file": attempt.file}
                        lines[attempt.folder, attempt.file, attempt.lab] = row, standing, scored
        return list(lines.values())

    def _remarks(self, lines: Sequence[Line]) -> Iterator[str]:
        free: dict[str, None] = {}
        untimed: dict[str, None] = {}
        for row, _, scored in lines:
            if scored.penalty:
                yield f"{row['student']}, {row['lab']}: {scored.late_note}."
            elif row["counts"] and scored.timing.is_late and scored.points:
                free[row["student"]] = None
            elif row["counts"] and scored.timing.is_untimed and scored.points:
                untimed[row["student"]] = None
        if free:
            yield f"Late, with no penalty applied: {', '.join(free)}."
        if untimed:
            yield f"There is no time for {_abridged([*untimed])}, so they lose no points."
        for level in sorted({row["isolation"] for row, _, _ in lines} - {"", "bubblewrap"}):
            yield f"The sandbox was incomplete ({level}): {lacking(level)}."

    def _namesakes(self, lines: Sequence[Line]) -> Iterator[str]:
        students = self._record.standings().students
        own = {standing.student for _, standing, _ in lines}
        for namesakes in students.namesakes:
            if own.intersection(namesakes) and not all(one.is_listed for one in namesakes):
                yield (
                    f"Same name in different folders, kept apart: "
                    f"{', '.join(one.label for one in namesakes)}. If that is one student, grade "
                    "with --roster, or use decide with --same-as."
                )

    def _wrong_files(self) -> Iterable[str]:
        """Name those who have nothing for an assignment, because they uploaded another lab."""
        standings = self._record.standings()
        return dict.fromkeys(
            f"{student.label} has handed in {one.lab} for {one.assignment}, and has no attempt at "
            "that. Ask for the right file."
            for _, one in self._collected
            if one.platform and one.assignment
            for student in standings.students.members(one)
            if (student, one.assignment) not in standings.by_pair
        )

    def _without_a_roster(self) -> list[str]:
        platforms = {one.platform for _, one in self._collected} - {"", GRADESCOPE}
        if ANONYMOUS in platforms:
            return [
                "Canvas imports no grades for an anonymous assignment that has not been posted. "
                "See docs/gradebooks.md for what to do."
            ]
        return [
            f"For a file to import, add --roster with {platform}'s gradebook, which knows the "
            "assignment's points. Nothing is graded again."
            for platform in sorted(platforms)
            if self._book is None
        ]


def _table(lines: Sequence[Line]) -> list[str]:
    if not lines:
        return []
    width = max(len(row["student"]) for row, _, _ in lines)
    table = []
    for row, standing, scored in lines:
        got = "-" if row["points"] is None else f"{row['points']}/{row['max']}"
        said = row["reason"] or (scored.result.summary if scored.result else "")
        if scored.penalty and not row["reason"]:
            said = f"{scored.earned} before the late penalty: {said}"
        if len(said) > _WIDEST and not row["reason"]:
            said = said[: _WIDEST - 3] + "..."
        table.append(
            f"{row['student']:<{width}}  {row['lab']:<24}  {got:>6}  {_prefix(row, standing)}{said}"
        )
    counts = Counter(row["status"] for row, _, _ in lines)
    totals = ", ".join(f"{count} {status}" for status, count in counts.items())
    return [*table, "", f"{counted(len(lines), 'notebook')}: {totals}."]


def _prefix(row: dict[str, Any], standing: Standing) -> str:
    """Say why the points in a line are not the student's grade."""
    if row.get("needs_review"):
        return "[needs a review] "
    if standing.dispute and standing.points is None:
        return "[the platform's grade needs a review] "
    if row["points"] is None or standing.points in (None, row["points"]):
        return ""
    if standing.state == State.ON_PLATFORM:
        return f"[set to {standing.points} on the platform] "
    if standing.is_by_hand:
        return f"[set to {standing.points} by hand] "
    return f"[another attempt's {standing.points} counts] "


def _changes(written: Written) -> Iterator[str]:
    if written.changes:
        yield "Grades that have changed:"
    yield from (f"  {line}" for line in written.changes)
