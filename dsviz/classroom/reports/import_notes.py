"""Says what importing will change on a platform, and which grades it will not get."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from dsviz._prose import counted
from dsviz.classroom.platforms.gradebook import Gradebook
from dsviz.classroom.platforms.matching import group_advice
from dsviz.classroom.platforms.moodle_files import OVERRIDES
from dsviz.classroom.platforms.roster import WORKSHEET
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.comparison import Status
from dsviz.classroom.record.facts import Attempt, Facts, id_of
from dsviz.classroom.record.names import CANVAS, MOODLE, _spellings, squashed
from dsviz.classroom.record.scoring import State
from dsviz.classroom.record.standings import Comparison
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.values import EMPTY, grade_of, is_number, shown
from dsviz.classroom.reports.changes import describe_changes
from dsviz.classroom.reports.disputes import decide_command
from dsviz.classroom.reports.written import Written

_OPEN = (State.REVIEW, State.NOT_GRADED)
_ALLOW_UPDATES = (
    "  If Moodle skips a changed grade, select 'Allow updating records that have been modified "
    "more recently in Moodle than in the spreadsheet'."
)


def not_shown_yet(files: Collection[str], folder: Path) -> str:
    """Return the line about the files that may or may not have been imported, or ""."""
    if not files:
        return ""
    names = ", ".join(str(folder / name) for name in sorted(files))
    return (
        f"No roster has shown these grades yet: {names}. To check an import, pass a fresh roster "
        "instead of importing again."
    )


class ImportNotes:
    """Describes what one command has exported. Its roster, if any, is in `book`."""

    def __init__(self, written: Written, book: Gradebook | None, is_fresh: bool) -> None:
        self._written, self._standings, self._book = written, written.standings, book
        self._is_fresh = is_fresh
        self._places: dict[Student | None, int] = {}
        for place, identity in book.identities.items() if book else ():
            self._places[self._standings.students.of(id_of(identity))] = place
        self._in_roster = list(filter(self._is_in_the_roster, self._standings.comparisons))

    def lines(self, folder: Path) -> list[str]:
        """Return the changes in each column of the roster, then all others, then the files."""
        book, written = self._book, self._written
        lines = [book.roster.note] if book and book.roster.note else []
        for lab in book.targets.found if book else ():
            assert book is not None
            own = [one for one in self._in_roster if one.sheet.lab == lab]
            own.sort(key=lambda one: self._places[one.student])
            is_handed_in = lab in (*book.labs.main, *book.labs.stray)
            if is_handed_in or any(one.status == Status.NEW or _has_come(one, book) for one in own):
                lines += self._column(book, lab, own)
        for new in written.new.values():
            if own := [one for one in new if not self._is_in_the_roster(one)]:
                lines += [
                    f"{_heading(own, own[0].sheet.lab, own[0].sheet.heading)}.",
                    *_changes(own),
                ]
                lines += [_ALLOW_UPDATES] if own[0].sheet.platform == WORKSHEET else []
        if any(new[0].sheet.platform == MOODLE for new in written.new.values()):
            lines.append(OVERRIDES)
        lacking = self._lacking()
        for name, own in lacking.items():
            lines += _not_arrived(name, own)
        to_import = sorted({*written.new, *lacking})
        lines += [f"Gradebook to import: {folder / name}" for name in to_import]
        if book and not to_import:
            lines.append("There is no new grade to import.")
        for old, rest in written.renamed.items():
            lines.append(f"{old} is outdated, and was deleted. Its other grades are now in {rest}.")
        return [*lines, *filter(None, [not_shown_yet(written.files, folder)])]

    def _lacking(self) -> dict[str, list[Comparison]]:
        """Return the grades that this roster lacks, although it was written after their file."""
        if self._book is None or not self._is_fresh:
            return {}
        dated = self._book.snapshot().dated
        rows = {
            (one.student, one.cell.sheet)
            for one in self._in_roster
            if one.status == Status.WAITING and one.column.pending[-1].time < dated
        }
        found = {
            name: [one for one in own if (one.student, one.cell.sheet) in rows]
            for name, own in self._written.files.items()
        }
        return {name: own for name, own in found.items() if own}

    def agreement(self, has_unmatched: bool) -> list[str]:
        """Return the line that says whether a fresh roster agrees with the record."""
        if not (self._book and self._is_fresh and (labs := sorted(self._book.targets.found))):
            return []
        is_open = [one for one in self._in_roster if one.standing and one.standing.state in _OPEN]
        missing = [one for one in self._in_roster if one.status in (Status.NEW, Status.WAITING)]
        rows = {(one.student, one.cell.sheet) for one in missing}
        files = [
            name
            for name, own in self._written.files.items()
            if any((one.student, one.cell.sheet) in rows for one in own)
        ]
        reasons = [
            missing and f"{counted(len(missing), 'grade')} to import, from {', '.join(files)}",
            is_open and f"{counted(len(is_open), 'grade')} to review or to finish",
            has_unmatched and "work that is in no row or column of this roster",
        ]
        about = labs[0] if len(labs) == 1 else f"these {len(labs)} labs"
        if left := [one for one in reasons if isinstance(one, str)]:
            return [f"The platform and the record do not agree yet. Left: {'; '.join(left)}."]
        return [f"The platform and the record agree on {about}."]

    def _is_in_the_roster(self, one: Comparison) -> bool:
        if self._book is None or one.student not in self._places:
            return False
        target = self._book.targets.found.get(one.sheet.lab)
        is_same_column = target is not None and target.heading == one.sheet.heading
        return is_same_column and one.sheet.platform == self._book.roster.platform

    def _column(self, book: Gradebook, lab: str, own: Sequence[Comparison]) -> Iterator[str]:
        target = book.targets.found[lab]
        said = _heading(own, lab, target.heading, target.is_new)
        if any(one.standing and one.standing.max != target.maximum for one in own):
            said += f", scaled to {target.maximum:g} points"
        yield f"{said}."
        kept = {id(one): note for one in own if (note := _kept(one))}
        yield from _changes([one for one in own if id(one) not in kept])
        if kept:
            yield f"  Set on the platform: {'; '.join(kept.values())}."
        if excused := [one.cell.name for one in own if one.status == Status.EXCUSED]:
            yield f"  Left as excused: {'; '.join(excused)}."
        new = {self._places[one.student]: one.text for one in own if one.status == Status.NEW}
        yield from book.upload.advice(new)
        yield from book.upload.drafts(new)
        absent = [
            one.cell.name for one in own if one.standing is None and one.cell.text in ("", "-")
        ]
        if absent and lab in book.labs.main:
            yield f"  No matching submission: {'; '.join(absent)}."

    def problems(self, collected: Sequence[tuple[Submitter, Attempt]], facts: Facts) -> list[str]:
        """Return the submissions whose grades the roster's platform will not get."""
        if (book := self._book) is None:
            return []
        attempts = dict(collected)
        unmatched = [
            line
            for submitter, line in book.matches.unmatched
            if submitter not in attempts or not self._has_a_row(attempts[submitter], facts)
        ]
        advice = []
        if unmatched and book.matches.other_names and book.choices.groups is None:
            advice.append(group_advice(book.submitters))
        lines = [f"Not in the gradebook: {one}." for one in unmatched if one]
        lines += [f"    {one}" for one in dict.fromkeys(advice) if one]
        if book.upload.misses_some:
            lines.append(book.upload.doubt)
        return [*lines, *book.skipped]

    def _has_a_row(self, attempt: Attempt, facts: Facts) -> bool:
        """Whether other facts have shown who a submitter is, as after a change of name."""
        members = self._standings.students.members(attempt)
        if not members:  # erased
            return True
        if attempt.is_group or members[0] not in self._places:
            return False
        if attempt.platform != CANVAS:
            return True
        # Canvas files a group's work under the id of the member who handed it in.
        listed = (facts.identities[id] for id in members[0].identities)
        names = {one.name for one in listed if one.is_listed}
        return any(squashed(attempt.name) in _spellings(name) for name in names)


def _heading(own: Sequence[Comparison], lab: str, heading: str, is_new: bool = False) -> str:
    count = sum(one.status == Status.NEW for one in own)
    return (
        f"{lab}: {counted(count, 'new grade')}, in the {'new ' if is_new else ''}column {heading!r}"
    )


def _not_arrived(file: str, own: Sequence[Comparison]) -> Iterator[str]:
    """A forgotten import looks the same as one after which somebody typed the old grade again."""
    yield f"This roster lacks {counted(len(own), 'grade')} of {file}. Importing it changes:"
    changes: dict[tuple[str, str], list[str]] = defaultdict(list)
    for one in own:
        changes[one.cell.text, one.text].append(one.cell.name)
    yield from describe_changes(changes)
    if replaced := [one for one in own if is_number(one.column.value)]:
        name = replaced[0].student.label if len(replaced) == 1 else "STUDENT"
        yield (
            "  If you did import it, and then typed the old grade again, keep that one instead: "
            f"{decide_command(name, own[0].sheet.lab)} --keep-platform"
        )


def _changes(own: Sequence[Comparison]) -> list[str]:
    changes: dict[tuple[str, str], list[str]] = defaultdict(list)
    for one in own:
        if one.status in (Status.NEW, Status.AGREED) and is_number(one.grade):
            changes[_replaced(one), one.text].append(one.cell.name)
    return describe_changes(changes)


def _replaced(one: Comparison) -> str:
    """Return what an import is likely to replace: the last export, or else the cell."""
    if one.column.pending and one.status == Status.NEW:
        return shown(one.column.pending[-1].grade, one.sheet.decimal)
    other = sorted(one.column.known - {one.grade}, key=str)
    return (
        shown(other[0], one.sheet.decimal)
        if one.column.value == one.grade and other
        else one.cell.text
    )


def _has_come(one: Comparison, book: Gradebook) -> bool:
    """Whether this roster is the first with a grade that was set on the platform."""
    return bool(_kept(one)) and one.cell.seen == book.seen and one.cell.text != one.cell.before


def _kept(one: Comparison) -> str:
    """Say what a grade that was set on the platform hides, or return ""."""
    ours = grade_of(one.ours.share, one.sheet.maximum)
    if one.status != Status.AGREED or ours in (EMPTY, one.grade):
        return ""
    return f"{one.cell.name} keeps {one.text} instead of {shown(ours, one.sheet.decimal)}"
