"""Predicts which rows of a grading worksheet Moodle will skip, in any of its languages."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterable, Mapping
from pathlib import Path

from dsviz.classroom.platforms.formats import _MODIFIED, cells
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.record.names import squashed
from dsviz.classroom.record.values import NO_GRADE, as_number

ALLOW_UPDATES = (
    "select 'Allow updating records that have been modified more recently in Moodle than in the "
    "spreadsheet' when you upload it"
)

#: How the status of a submission that was never handed in begins, in some of Moodle's languages.
_DRAFT = re.compile(r"(?i)draft|entwurf|brouillon|borrador|bozza|rascunho|kladwerk|concept")


def time_columns(roster: Roster) -> list[int]:
    """Return a worksheet's columns with the times of the submission and of the grade."""
    assert roster._worksheet is not None
    rows = [roster.rows[place] for place in roster.students]
    # After the maximum: perhaps the workflow state, whether the grade can be changed, the time
    # of the submission, perhaps its text, and the time of the grade.
    later = range((roster._worksheet.maximum or roster._worksheet.grade) + 1, len(roster.head))
    named = [roster.column(f"Last modified ({what})") for what in ("submission", "grade")]
    if all(named):
        return sorted(filter(None, named))
    # One cell that somebody has typed into must not hide its column.
    dated = {i: sum(bool(_MODIFIED.fullmatch(cell)) for cell in cells(rows, i)) for i in later}
    times = [i for i in later if 2 * dated[i] >= len(rows)][:2]
    return sorted({*times, *filter(None, named)})


class MoodleUpload:
    """What Moodle will do with a worksheet. Create it before any grade is filled in.

    `locked` are the rows whose grade cannot be changed. If the worksheet does not show which those
    are, `doubt` says so, and `misses_some` is whether there have to be any.
    """

    def __init__(self, roster: Roster) -> None:
        self._roster = roster
        self._needs_option: set[int] = set()
        self.locked: set[int] = set()
        self.doubt, self.misses_some = "", False
        if roster._worksheet is None:
            return
        grade = roster._worksheet.grade
        rows = [roster.rows[place] for place in roster.students]
        times = time_columns(roster)
        changeable = roster.column("Grade can be changed")
        if changeable is None and times and times[0] - 1 > (roster._worksheet.maximum or grade):
            changeable = times[0] - 1
        if changeable is not None:
            self._find_locked(changeable)
        modified = roster.column("Last modified (grade)") or max(times, default=None)
        for place, row in zip(roster.students, rows, strict=True):
            time = "-" if modified is None else row[modified].strip()
            # Feedback without a grade has a time too, and is protected in the same way.
            has_record = time not in NO_GRADE or row[grade].strip().lower() not in NO_GRADE
            if has_record:
                self._needs_option.add(place)

    def advice(self, changed: Mapping[int, str]) -> list[str]:
        """Return what the instructor has to know before uploading new grades in these rows."""
        lines = [f"  {self.doubt}"] if self.doubt else []
        if count := len(self._needs_option.intersection(changed)):
            lines.append(
                f"  Moodle may skip {count} of these grades unless you {ALLOW_UPDATES}, because "
                "it misreads a date of last modification in another time zone, language or format."
            )
        zeros = [self._roster.name(place) for place in changed if not as_number(changed[place])]
        if zeros and self._roster._worksheet:
            lines.append(
                f"  A newer Moodle skips a grade of 0, so check these there: {'; '.join(zeros)}."
            )
        return lines

    def drafts(self, places: Iterable[int]) -> list[str]:
        """Return a line about those of these rows whose submission is only a draft."""
        roster = self._roster
        before = slice(2, roster._worksheet.grade if roster._worksheet else 0)
        names = [
            roster.name(place)
            for place in places
            if any(_DRAFT.match(cell) and "(" in cell for cell in roster.rows[place][before])
        ]
        return [f"  Graded, but only a draft (not submitted): {'; '.join(names)}."] if names else []

    def _find_locked(self, column: int) -> None:
        roster = self._roster
        text = Path(__file__).with_name("yes_and_no.toml").read_text(encoding="utf-8")
        yes, no = ({*map(squashed, tomllib.loads(text)[key])} for key in ("yes", "no"))
        said = {place: roster.rows[place][column].strip() for place in roster.students}
        words = {squashed(word): word for word in said.values() if word}
        unknown = words.keys() - yes - no
        if len(words) == 2 and len(unknown) == 1:  # the opposite of the word that we know
            (no if words.keys() & yes else yes).add(unknown.pop())
        self.locked = {place for place, word in said.items() if squashed(word) in no}
        if unknown:
            self.misses_some = len(unknown) > 1
            found = " and ".join(sorted(repr(words[word]) for word in unknown))
            self.doubt = (
                f"It is unclear which grades are locked, because the column {roster.head[column]!r}"
                f" says {found}. Moodle will skip every student for whom that means no."
            )
