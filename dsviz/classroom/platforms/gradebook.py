"""Reads what a roster says: who its students are, whose each submission is, and their grades."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from dsviz.classroom.platforms.identities import listed_identities, section_of
from dsviz.classroom.platforms.import_sheets import sheet_of
from dsviz.classroom.platforms.matching import group_advice, match
from dsviz.classroom.platforms.moodle_upload import MoodleUpload
from dsviz.classroom.platforms.roster import WORKSHEET, Roster
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.platforms.targets import Targets
from dsviz.classroom.record.facts import Cell, Facts, Identity, Sheet, Snapshot, digest, id_of
from dsviz.classroom.record.names import CANVAS, MOODLE
from dsviz.classroom.record.store import Additions
from dsviz.classroom.submissions.notebooks import arrival
from dsviz.errors import DsvizError


@dataclass(frozen=True)
class Choices:
    """The options ``--column``, ``--max-points``, ``--groups`` and ``--section``."""

    columns: Sequence[str] = ()
    maxima: Sequence[str] = ()
    groups: Roster | None = None
    section: str = ""


@dataclass(frozen=True)
class Labs:
    """The labs whose columns to look for.

    A doubt about a `main` one stops the command. Few students have handed in a `stray` one. The
    `others` are read if their column is certain, because somebody may have changed a grade there.
    """

    main: Sequence[str]
    stray: Sequence[str] = ()
    others: Sequence[str] = ()


class Gradebook:
    """A roster with a column for each lab. `skipped` says which stray labs have none, and why.

    Raises DsvizError if a column or its maximum is in doubt, or the roster fits no submission.
    """

    def __init__(
        self,
        roster: Roster,
        submitters: Sequence[Submitter],
        labs: Labs,
        choices: Choices,
        facts: Facts,
    ) -> None:
        self.roster, self.choices, self.submitters, self.labs = roster, choices, submitters, labs
        self._content = digest(roster.head, roster.rows)  # before any column is added
        self.seen = arrival(roster.path)
        self._dated = min(self.seen, roster.path.stat().st_mtime)
        self.matches = match(roster, submitters, choices.groups)
        self._require_fit({one.label for one in facts.attempts.values() if one.is_matched})
        self.skipped: list[str] = []
        self.targets = self._targets(facts)
        self.upload = MoodleUpload(roster)
        self.section = choices.section or section_of(roster)
        #: The lab of a worksheet, in which alone its numbers mean something.
        self.assignment = next(iter(self.targets.found), "")
        self.identities: dict[int, Identity] = listed_identities(
            roster, self.assignment, choices.section
        )

    def _require_fit(self, matched_before: Collection[str]) -> None:
        matches = self.matches
        renamed = sum(one.label in matched_before for one, _ in matches.unmatched)
        renamed = min(renamed, matches.other_names)
        fitting = len(matches.rows) + renamed
        if self.submitters and fitting < max(1, matches.other_names - renamed):
            advice = group_advice(self.submitters) if self.choices.groups is None else ""
            parts = (
                f"{self.roster.path} does not fit these submissions ({matches.unmatched[0][1]}).",
                "Is it another section's, or another assignment's?",
                advice,
                "To grade without a gradebook, leave out --roster",
            )
            raise DsvizError(" ".join(filter(None, parts)))

    def _targets(self, facts: Facts) -> Targets:
        roster, main, choices = self.roster, self.labs.main, self.choices
        # Only participant numbers prove that a worksheet and an export are of the same assignment.
        is_proven = bool(self.submitters) and not self.matches.groups
        is_proven = is_proven and all(one.platform == MOODLE for one in self.matches.rows)
        targets = Targets(roster, facts, main, choices.columns, choices.maxima, is_proven)
        if roster.platform == WORKSHEET:
            wanted = main or targets.chosen or sorted(targets.known)
            if len(wanted) > 1:
                raise DsvizError(f"{roster.path} has room for one lab; add --lab {wanted[0]}")
            for lab in wanted:
                targets.add(lab)
            return targets
        for lab in dict.fromkeys((*main, *targets.chosen)):
            targets.add(lab)
        for lab in (one for one in self.labs.stray if one not in targets.found):
            try:
                targets.add(lab)
            except DsvizError as error:
                self.skipped.append(f"{lab} is in no file to import: {error}.")
        for lab in (one for one in self.labs.others if one not in targets.found):
            with suppress(DsvizError):
                if lab in targets.known or targets.is_named_after(lab):
                    targets.add(lab)
        return targets

    def add_to(self, new: Additions) -> None:
        """Add the roster's students and its columns."""
        for identity in self.identities.values():
            new.add(identity)
        for sheet, _, _ in self._sheets():
            new.add(sheet)

    def _sheets(self) -> Iterator[tuple[Sheet, int, list[int]]]:
        """Yield each lab's sheet, with its column in the roster and those that its file has."""
        name = self.section or ("all" if self.roster.column("Section") else self.roster.path.stem)
        for lab, target in self.targets.found.items():
            column = self.roster.head.index(target.heading)
            sheet, kept = sheet_of(self.roster, name, lab, column, target.maximum)
            yield sheet, column, kept

    def snapshot(self) -> Snapshot:
        """Return what recognizes this file."""
        sheets = tuple(id_of(sheet) for sheet, _, _ in self._sheets())
        students = tuple(map(id_of, self.identities.values()))
        return Snapshot(self._content, self.seen, self._dated, sheets, students)

    def cells(self) -> Iterator[Cell]:
        """Yield each student's cell for each lab."""
        ids = {place: id_of(identity) for place, identity in self.identities.items()}
        for sheet, column, kept in self._sheets():
            id = id_of(sheet)
            for place, who in ids.items():
                row = self.roster.rows[place]
                yield Cell(
                    who=who,
                    sheet=id,
                    name=self.roster.name(place),
                    row=tuple("" if i == column else row[i] for i in kept),
                    text=row[column].strip(),
                    seen=self.seen,
                    is_locked=self._is_locked(column, place),
                )

    def _is_locked(self, column: int, place: int) -> bool:
        """Whether the platform would ignore a grade in this cell."""
        is_unassigned = self.roster.rows[place][column].strip() == "N/A"
        return (self.roster.platform == CANVAS and is_unassigned) or place in self.upload.locked
