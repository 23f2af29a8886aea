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
from dsviz.classroom.record.facts import Cell, Facts, Identity, id_of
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
        #: By lab, the id of its sheet, once `add_to` has run.
        self.sheets: dict[str, str] = {}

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

    def add_to(self, new: Additions, facts: Facts) -> None:
        """Add the roster's students, and those of its cells that say something new."""
        ids = {place: new.add(identity) for place, identity in self.identities.items()}
        latest: dict[tuple[str, str], Cell] = {}
        seen = arrival(self.roster.path)
        for cell in sorted(facts.cells.values(), key=lambda one: one.seen):
            if cell.seen <= seen:
                latest[cell.who, cell.sheet] = cell
        name = self.section or ("all" if self.roster.column("Section") else self.roster.path.stem)
        for lab, target in self.targets.found.items():
            column = self.roster.head.index(target.heading)
            sheet, kept = sheet_of(self.roster, name, lab, column, target.maximum)
            self.sheets[lab] = new.add(sheet)
            for cell in self._cells(ids, id_of(sheet), column, kept, seen):
                old = latest.get((cell.who, cell.sheet))
                is_same = old and (old.text, old.is_locked) == (cell.text, cell.is_locked)
                # A row has Moodle's times, which have to be fresh for the grades of this run.
                if not (old and is_same and (old.row == cell.row or lab not in self.labs.main)):
                    new.add(cell)

    def _cells(
        self, ids: dict[int, str], sheet: str, column: int, kept: Sequence[int], seen: float
    ) -> Iterator[Cell]:
        for place, who in ids.items():
            row = self.roster.rows[place]
            yield Cell(
                who=who,
                sheet=sheet,
                name=self.roster.name(place),
                row=tuple("" if i == column else row[i] for i in kept),
                text=row[column].strip(),
                seen=seen,
                is_locked=bool(self.why_locked(column, place)),
            )

    def why_locked(self, column: int, place: int) -> str:
        """Say why the platform would ignore a grade in this cell, or return ""."""
        roster = self.roster
        if roster.platform == CANVAS and roster.rows[place][column].strip() == "N/A":
            return f"Canvas takes no grade for {roster.name(place)} in this assignment (N/A)"
        if place in self.upload.locked:
            return f"the grade of {roster.name(place)} is locked or overridden in Moodle"
        return ""
