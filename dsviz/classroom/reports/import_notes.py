"""Says what importing will change on a platform, and which grades it will not get."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path

from dsviz._prose import counted
from dsviz.classroom.platforms.gradebook import Gradebook
from dsviz.classroom.platforms.matching import group_advice
from dsviz.classroom.platforms.moodle_files import OVERRIDES
from dsviz.classroom.platforms.roster import WORKSHEET
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.exports import Comparison, Status, scaled, written
from dsviz.classroom.record.facts import ROSTER, Attempt, Facts, id_of
from dsviz.classroom.record.names import CANVAS, MOODLE, _spellings, squashed
from dsviz.classroom.record.standings import Standings, State
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.values import as_number
from dsviz.classroom.reports.changes import describe_changes

_ALLOW_UPDATES = (
    "  If Moodle skips a changed grade, select 'Allow updating records that have been modified "
    "more recently in Moodle than in the spreadsheet'."
)
_UNLOCK = (
    "In Moodle's gradebook, clear 'Overridden' or 'Locked' for those grades. Then download the "
    "worksheet, and grade again."
)


class ImportNotes:
    """Describes the comparisons of one command, which may have had a roster in `book`."""

    def __init__(
        self, comparisons: Sequence[Comparison], standings: Standings, book: Gradebook | None
    ) -> None:
        self._comparisons, self._standings, self._book = comparisons, standings, book
        self._places: dict[Student | None, int] = {}
        for place, identity in book.identities.items() if book else ():
            self._places[standings.students.of(id_of(identity))] = place

    def lines(self, folder: Path) -> list[str]:
        """Return the changes in each column of the roster, then all others, then the files."""
        book = self._book
        lines = [book.roster.note] if book and book.roster.note else []
        in_roster: dict[str, list[Comparison]] = defaultdict(list)
        elsewhere: dict[str, list[Comparison]] = defaultdict(list)
        for one in self._comparisons:
            if self._is_in_the_roster(one):
                in_roster[one.sheet.lab].append(one)
            elif one.status == Status.NEW:
                elsewhere[one.file].append(one)
        for lab in book.targets.found if book else ():
            assert book is not None
            own = sorted(in_roster[lab], key=lambda one: self._places[one.student])
            is_handed_in = lab in (*book.labs.main, *book.labs.stray)
            if is_handed_in or any(one.status in (Status.NEW, Status.WAITING) for one in own):
                lines += self._column(book, lab, own)
        for own in elsewhere.values():
            lines += [f"{_heading(own, own[0].sheet.lab, own[0].sheet.heading)}.", *_changes(own)]
            if own[0].sheet.platform == WORKSHEET:
                lines.append(_ALLOW_UPDATES)
        new = [one for one in self._comparisons if one.status == Status.NEW]
        if any(one.sheet.platform == MOODLE for one in new):
            lines.append(OVERRIDES)
        lines += [
            f"Gradebook to import: {folder / name}" for name in sorted({one.file for one in new})
        ]
        if book and not new:
            lines.append("There is no new grade to import.")
        return lines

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
        waiting = Counter(one.file for one in own if one.status == Status.WAITING)
        for file, count in waiting.items():
            yield (
                f"  Not in this roster yet: {counted(count, 'grade')} of an earlier run, in "
                f"{file}. If you have imported that file, do not repeat it: export the gradebook "
                "again."
            )
        if kept:
            yield f"  Set by hand, and replaced only with --overwrite: {'; '.join(kept.values())}."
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

    def voided(self) -> Iterator[str]:
        """Yield the grades that a platform has kept, because no import can empty a cell."""
        for one in self._comparisons:
            is_void = one.standing is not None and one.standing.state == State.VOID
            if is_void and as_number(one.cell.text):
                yield (
                    f"{one.student.label} has no attempt left in {one.sheet.lab}, but still has "
                    f"{one.cell.text} in the column {one.sheet.heading!r}. Clear it there, and "
                    "pass a new roster, or use decide with --points."
                )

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
        for one in self._comparisons:
            is_handed_in = one.sheet.lab in (*book.labs.main, *book.labs.stray)
            if one.status == Status.LOCKED and is_handed_in and self._is_in_the_roster(one):
                column = book.roster.head.index(one.sheet.heading)
                unmatched.append(book.why_locked(column, self._places[one.student]))
                if one.sheet.platform == WORKSHEET:
                    advice.append(_UNLOCK)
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


def _changes(own: Sequence[Comparison]) -> list[str]:
    changes: dict[tuple[str, str], list[str]] = defaultdict(list)
    for one in own:
        if one.status in (Status.NEW, Status.UNCHANGED):
            changes[one.before, one.text].append(one.cell.name)
    return describe_changes(changes)


def _kept(one: Comparison) -> str:
    """Say what a grade that was set on the platform hides, or return ""."""
    standing = one.standing
    if standing is None or standing.counts is None:
        return ""
    is_set = standing.decision is not None and standing.decision.source == ROSTER
    ours = scaled(standing.counts.points or 0, standing.max, one.sheet)
    if one.status == Status.IN_WORDS or (
        is_set and one.status == Status.UNCHANGED and ours != one.grade
    ):
        return f"{one.cell.name} keeps {one.cell.text} instead of {written(ours, one.sheet)}"
    return ""
