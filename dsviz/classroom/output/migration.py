"""Reads an output folder of release 0.13.0 or earlier as facts. See docs/formats.md.

Those releases kept no notebooks, so a result's page of feedback is all there is of it. Their points
are after the penalty, which is added back here, because the standings deduct it.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from dsviz.classroom.platforms.identities import linked, own_identity
from dsviz.classroom.platforms.stated_times import read_time
from dsviz.classroom.platforms.submitters import Person, Submitter, owners, submitter_named
from dsviz.classroom.record.decisions import ROSTER, SetPoints
from dsviz.classroom.record.facts import (
    Attempt,
    Cell,
    Export,
    Identity,
    Result,
    Sheet,
    Source,
    SuppliedTime,
    digest,
)
from dsviz.classroom.record.names import CANVAS, MOODLE, _id
from dsviz.classroom.record.policy import definition_of
from dsviz.classroom.record.store import Additions
from dsviz.classroom.record.values import as_number
from dsviz.classroom.submissions.collecting import folder_name
from dsviz.classroom.submissions.copies import REVIEW_NOTE
from dsviz.classroom.workers.grading import with_marks
from dsviz.grading.lab import Lab, rounded

#: Returns a lab as the course has it now, or None if it is gone.
LabOf = Callable[[str], Lab | None]

OLD_FOLDERS = ("results", "evidence")
LATE_NOTE = re.compile("Handed in (on|for) |Canvas marks this|This work is new")
_ROSTER_NAME = re.compile(r"(.*) \((.*)\)", re.DOTALL)


class OldFolder:
    """`new` has the facts, and `files` those of the folder that they replace.

    Raises ValueError, LookupError, TypeError or AttributeError if the record is damaged.
    """

    def __init__(
        self, folder: Path, record: Mapping[str, Any] | None, course: Path, lab_of: LabOf
    ) -> None:
        self._folder, self._course, self._lab_of = folder, course, lab_of
        self.new, self.files = Additions(), list[Path]()
        self.damaged: list[Path] = []
        saved = record["results"] if record else self._results_without_a_record()
        given = record["given"] if record else {}
        self._rows = {key.partition(" ")[2]: _row_named(key.partition(" ")[2]) for key in given}
        self._by_name = sorted(self._rows.items(), key=lambda item: -len(item[1].name))
        self._linked: dict[tuple[str, str], str] = {}
        self._labels: dict[str, set[str]] = defaultdict(set)
        for one in saved:
            self._labels[one["submitter"]["people"][0]["name"]].add(one["submitter"]["label"])
        for one in saved:
            self._add(one)
        for key, (heading, grade, before) in given.items():
            lab, _, name = key.partition(" ")
            self._add_given(lab, name, heading, grade, before)

    def _results_without_a_record(self) -> list[dict[str, Any]]:
        saved = []
        for path in sorted(self._folder.glob("results/*.json")):
            try:
                row = json.loads(path.read_bytes()) | {"name": path.stem}
            except ValueError:
                self.damaged.append(path)
                continue
            submitter = self._submitter_of(row)
            people = [{"name": one.name, "ids": one.ids} for one in submitter.people]
            saved.append({"row": row, "submitter": vars(submitter) | {"people": people}})
        return saved

    def _submitter_of(self, row: Mapping[str, Any]) -> Submitter:
        """Only the file's name still says which platform it came from."""
        nowhere = self._folder / "results"
        found = (one for one, _ in owners(nowhere, [nowhere / row["file"]]))
        known = next((one for one in found if one.label == row["student"]), None)
        return known or submitter_named(row["student"])

    def _add(self, saved: Mapping[str, Any]) -> None:
        row, about = saved["row"], saved["submitter"]
        people = tuple(Person(one["name"], tuple(one["ids"])) for one in about["people"])
        submitter = Submitter(**about | {"people": people})
        folder, is_marked = self._download(saved, submitter), row["status"] == "marked"
        who, is_group = self._who(saved, submitter, folder)
        time = saved.get("time") or read_time(submitter.time) or _time_in(row["notes"])
        source = Source.DOWNLOAD if time else Source.EARLIER_RELEASE
        has_own_time = (
            submitter.time or submitter.platform == MOODLE or folder.endswith("submitted")
        )
        if time and not has_own_time:
            source = Source.SUPPLIED
            for id in who:
                self.new.add(SuppliedTime(id, row["lab"], time, 0))
        is_in_doubt = not (saved.get("time") or _time_in(row["notes"]))
        if row.get("penalty", 0) is None and is_in_doubt:
            time, source = "", Source.EARLIER_RELEASE
        attempt = Attempt(
            who=who,
            label=submitter.label if submitter.platform else people[0].name,
            lab=row["lab"],
            work=saved.get("content") or digest(row["student"], row["file"], row.get("key")),
            file=row["file"],
            folder=folder,
            seen=0,
            name=people[0].name,
            platform=submitter.platform,
            key=submitter.key,
            time=time,
            source=source,
            is_marked_late=submitter.late or (submitter.platform == CANVAS and bool(time)),
            is_group=is_group,
            is_matched=bool(saved.get("person")),
            problem="" if is_marked else row["reason"],
            is_ignored=row["status"] == "ignored",
            penalty=row.get("penalty", 0),
        )
        self.new.add(attempt)
        self.files += [self._folder / name / f"{row['name']}.json" for name in OLD_FOLDERS]
        if is_marked:
            self._add_result(attempt, row)

    def _download(self, saved: Mapping[str, Any], submitter: Submitter) -> str:
        """A folder that has moved since would be taken for another section, so it gets no name."""
        root = Path(saved.get("root", ""))
        has_namesakes = len(self._labels[submitter.people[0].name]) > 1
        if not root.name or not (root.exists() or has_namesakes):
            return ""
        return folder_name(
            root / "submitted" if (root / "submitted").is_dir() else root, self._course
        )

    def _who(
        self, saved: Mapping[str, Any], submitter: Submitter, folder: str
    ) -> tuple[tuple[str, ...], bool]:
        lab = saved["row"]["lab"]
        own = [own_identity(submitter, one, lab, folder or ".") for one in submitter.people]
        rows = [self._row_of(one) for one in saved.get("person", "").split("; ") if one]
        is_group = len(rows) > 1 or len(own) > 1
        if rows and not is_group:
            self.new.add(rows[0][1])
            own = [linked(rows[0][1], own[0])]
        elif len(rows) >= len(own):
            own = [identity for _, identity in rows]
        who = tuple(map(self.new.add, own))
        if len(rows) == len(who):
            self._linked |= {(lab, name): id for (name, _), id in zip(rows, who, strict=True)}
        return who, is_group

    def _row_of(self, person: str) -> tuple[str, Identity]:
        """Split a name from the ids after it. The names that grades were given to help."""
        for name, row in self._by_name:
            rest = person.removeprefix(f"{row.name} ")
            if rest != person and all(_id(id) in rest for id in row.ids):
                ids = re.sub(r"participant \d+", "", rest).split()
                return name, replace(row, ids=tuple(dict.fromkeys((*row.ids, *ids))))
        words = re.sub(r"participant \d+", "", person).split()
        ids = [word for word in words if re.search(r"[\d@]", word)]
        name = " ".join(word for word in words if word not in ids)
        return "", Identity(name, tuple(ids), is_listed=True)

    def _add_result(self, attempt: Attempt, row: Mapping[str, Any]) -> None:
        notes = [note for note in row["notes"] if not LATE_NOTE.match(note)]
        earned = rounded(row["points"] + (row.get("penalty") or 0))
        # Late work without a rule was flagged too, which the standings now do themselves.
        is_flagged = row.get("needs_review") or "reviewed" in row
        reasons = [one for one in notes if one == REVIEW_NOTE or "should review" in one]
        if is_flagged and not reasons and row.get("penalty", 0) is not None:
            reasons = ["an earlier release asked for a review of this grade"]
        marks = dict(row, points=earned, notes=notes, needs_review=False)
        with suppress(OSError):
            if page := row.get("feedback"):
                marks["html"] = (self._folder / page).read_text("utf-8", "replace")
                self.files.append(self._folder / "feedback" / Path(page).name)
        with suppress(OSError, ValueError):
            marks["evidence"] = json.loads(
                (self._folder / f"evidence/{row['name']}.json").read_bytes()
            )
        lab = self._lab_of(attempt.lab)
        basis = definition_of(lab).basis if lab and lab.worth == row["max"] else ""
        result = Result(
            attempt.work, attempt.lab, basis, review=reasons[0] if is_flagged and reasons else ""
        )
        self.new.add(with_marks(result, marks, lab, self.new))
        for id in attempt.who:
            if (by_hand := row.get("reviewed", row.get("by_hand"))) is not None:
                self.new.add(
                    SetPoints(0, id, attempt.lab, ROSTER, points=by_hand, out_of=row["max"])
                )
            elif not is_flagged:  # it may have been imported, or copied from the tables
                self.new.add(Export(id, attempt.lab, row["points"], row["max"]))

    def _add_given(self, lab: str, name: str, heading: str, grade: str, before: str) -> None:
        who = self._linked.get((lab, name)) or self.new.add(self._rows[name])
        sheet = self.new.add(Sheet("", "", lab, heading, 0, (), 0, ".", ",", False, False))
        self.new.add(Cell(who, sheet, name, (), before, 0))
        if (number := as_number(grade, thousands=False)) is not None:
            self.new.add(Export(who, lab, number, 0))


def _time_in(notes: Sequence[str]) -> str:
    """Version 2 has kept a late attempt's time only in words, on the course's clock."""
    found = re.search(r"Handed in on (.+?, \d\d:\d\d)", "\n".join(notes))
    return read_time(found[1]) if found else ""


def _row_named(text: str) -> Identity:
    """Return the identity in a text such as "Okafor, Mira (4101)"."""
    name, id = found.groups() if (found := _ROSTER_NAME.fullmatch(text)) else (text, "")
    is_id = bool(id) and not re.fullmatch(r"\D+ \d+|Teilnehmer\D*\d+", id)
    return Identity(name, (id,) if is_id else (), is_listed=True)
