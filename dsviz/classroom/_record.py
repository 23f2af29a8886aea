"""The record of a term, in an output folder. A run only adds to it. See docs/formats.md."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from hashlib import sha256
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from dsviz._files import private_folder, write_atomically
from dsviz.classroom._imports import Given, Imports, Table
from dsviz.classroom.layout import Entry
from dsviz.classroom.many import Row, files_of, is_set_by_hand
from dsviz.classroom.platforms import Person, Submitter, submitter_named
from dsviz.classroom.roster import Roster, squashed
from dsviz.errors import DsvizError

FILE, VERSION = "record.json", 1
_HASHES = ".written.json"


@dataclass
class Graded:
    """The result of one notebook, and whose it is."""

    row: Row
    submitter: Submitter
    root: str = ""  # the folder or zip that was graded
    content: str = ""  # a hash of the notebook
    person: str = ""  # the student, as a roster named them
    course: str = ""  # a hash of the course's points, dates and declaration, as they were then
    time: str = ""  # when it was handed in, if the lab has a due date


class Record:
    """Everything that was graded into a folder. Nothing is written before `open` and `save`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.results: list[Graded] = []
        self.students: set[str] = set()  # the names and ids in the rosters of a term
        self.imports = Imports(taken={path.name for path in folder.glob("*")})
        self._replaced: list[Row] = []
        self._hashes: dict[str, str] = {}
        try:
            self._read()
        except (ValueError, LookupError, TypeError, AttributeError, RecursionError):
            raise DsvizError(
                f"the record in {folder} is damaged; restore that folder from a backup, or choose "
                "a new one with --out"
            ) from None

    def _read(self) -> None:
        if (self.folder / _HASHES).exists():
            self._hashes = dict(json.loads((self.folder / _HASHES).read_bytes()))
        if not (self.folder / FILE).exists():  # before 0.13.0, the results were the only record
            for path in sorted(self.folder.glob("results/*.json")):
                row = json.loads(path.read_bytes()) | {"name": path.stem}
                self.results.append(Graded(row, submitter_named(row["student"])))
            return
        saved = json.loads((self.folder / FILE).read_bytes())
        if saved["version"] != VERSION:
            raise DsvizError(f"{self.folder} was written by a later release; upgrade dsviz")
        self.results = [Graded(**one | {"submitter": _submitter(one)}) for one in saved["results"]]
        self.students = {*saved.get("students", ())}
        self.imports.given = {key: Given(*one) for key, one in saved["given"].items()}
        # A file that was deleted or edited is no longer ours, so its grades are written again.
        self.imports.tables = {
            name: Table(**one) for name, one in saved["tables"].items() if self._is_ours(name)
        }
        self.imports.zips = {n: one for n, one in saved["zips"].items() if self._is_ours(n)}

    def _is_ours(self, name: str) -> bool:
        path = self.folder / name
        return path.is_file() and self._hashes.get(name) == sha256(path.read_bytes()).hexdigest()

    def labeled(self, entry: Entry, person: str) -> Entry:
        """Return an entry under the label that the term has for its student.

        A platform's label is unique. Two sections may each have a folder with the same name.
        """
        if entry.submitter.platform:
            return entry
        name, root = entry.submitter.people[0].name, os.path.abspath(entry.root)
        namesakes = [
            old
            for old in self.results
            if not old.submitter.platform and old.submitter.people[0].name == name
        ]

        def is_same(old: Graded) -> bool:
            if person and old.person:
                return person == old.person
            return old.root == root or (old.row["lab"], old.content) == (entry.lab, entry.content)

        def is_other(old: Graded) -> bool:
            in_two_sections = old.row["lab"] == entry.lab and os.path.exists(old.root)
            return bool(person and old.person) or in_two_sections

        label = entry.submitter.label
        if same := [old for old in namesakes if is_same(old)]:
            label = max(same, key=lambda old: old.root == root).submitter.label
        else:
            taken = {old.submitter.label for old in namesakes if is_other(old)}
            for part in reversed(Path(root).parts):
                label = f"{part}/{label}" if label in taken else label
        return entry._replace(submitter=replace(entry.submitter, label=label))

    def others(self, roster: Roster | None) -> list[Submitter]:
        """Remember a roster, and return the earlier submitters and the other sections' students."""
        names = {squashed(k) for row in roster.rows for _, k in roster._keys(row)} if roster else ()
        self.students.update(names)
        elsewhere = map(submitter_named, self.students.difference(names)) if roster else ()
        return [*(one.submitter for one in self.results), *elsewhere]

    def times(self) -> dict[tuple[str, str], dict[str, str]]:
        """Return when each notebook was handed in, by student and lab."""
        times: dict[tuple[str, str], dict[str, str]] = {}
        for one in (one for one in self.results if one.time):
            times.setdefault(_pair(one), {})[one.content] = one.time
        return times

    def to_repeat(self, outdated: Sequence[Graded]) -> list[tuple[str, str]]:
        """Return the labs and folders of these results, unless repeating them would not help."""
        ids = {*map(id, outdated)}
        replaced = {(_pair(one), one.root) for one in self.results if id(one) not in ids}
        settled = {_pair(one) for one in self.results if is_set_by_hand(one.row)}
        left = {(_pair(one), one.root) for one in outdated if _pair(one) not in settled} - replaced
        return sorted({(lab, root) for (_, lab), root in left})

    def other_attempts(self, results: Sequence[Graded]) -> list[Graded]:
        """Return the earlier results that late ones compete with, and so must not replace."""
        late = {_pair(one) for one in results if "penalty" in one.row}
        again = {(_pair(one), one.content, name) for one in results for name in (_attempt(one), "")}
        old = (one for one in self.results if _has_points(one) and _pair(one) in late)
        return [one for one in old if (_pair(one), one.content, _attempt(one)) not in again]

    def add(self, results: Sequence[Graded]) -> None:
        """Replace each student's own results for a lab. Only a grade replaces a grade."""
        pairs = {(one.row["student"], lab) for one in results for lab in (one.row["lab"], "")}
        graded = {_pair(one) for one in results if _has_points(one)}
        kept = []
        for old in self.results:
            if _pair(old) in (graded if _has_points(old) else pairs):
                self._replaced.append(old.row)
            else:
                kept.append(old)
        self.results = sorted([*kept, *results], key=lambda one: one.row["student"])

    def open(self) -> None:
        """Create the folder. From now on, a result that is not in the record is only a cache."""
        private_folder(self.folder, adopt=bool(self._hashes or self.results))
        if not (self.folder / FILE).exists():
            write_atomically(self.folder / FILE, self._as_json())

    def save(self, tables: Mapping[str, bytes]) -> list[str]:
        """Write the record with these files and the new imports, or nothing if the disk is full.

        Returns what became of files that somebody else wrote or changed.
        """
        files = {**tables, **self.imports.files}
        edited = [n for n in files if (self.folder / n).exists() and not self._is_ours(n)]
        self._hashes |= {name: sha256(content).hexdigest() for name, content in files.items()}
        files |= {_HASHES: json.dumps(self._hashes, indent=1).encode(), FILE: self._as_json()}
        with TemporaryDirectory(prefix=".new-", dir=self.folder) as staging:
            for name, content in files.items():
                write_atomically(Path(staging, name), content)
            lines = [f"{name} is new, and yours is now {self._set_aside(name)}." for name in edited]
            for name in files:
                (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
                os.replace(Path(staging, name), self.folder / name)
        current = {one.row["name"] for one in self.results}
        outdated = (files_of(row) for row in self._replaced if row["name"] not in current)
        for name in {*self.imports.obsolete, *(name for some in outdated for name in some)}:
            (self.folder / name).unlink(missing_ok=True)
        return lines

    def _set_aside(self, name: str) -> Path:
        path = self.folder / name
        names = (path.with_stem(f"{path.stem}-outdated-{number}") for number in count(1))
        return path.rename(next(one for one in names if not one.exists()))

    def _as_json(self) -> bytes:
        saved = {
            "version": VERSION,
            "results": [asdict(one) for one in self.results],
            "students": sorted(self.students),
            "given": self.imports.given,
            "tables": {name: asdict(table) for name, table in self.imports.tables.items()},
            "zips": self.imports.zips,
        }
        return json.dumps(saved).encode()


def _pair(result: Graded) -> tuple[str, str]:
    return result.row["student"], result.row["lab"]


def _attempt(result: Graded) -> str:
    return Path(result.submitter.named).name


def _has_points(result: Graded) -> bool:
    return bool(result.row["status"] == "marked")


def _submitter(saved: dict[str, Any]) -> Submitter:
    people = tuple(Person(one["name"], tuple(one["ids"])) for one in saved["submitter"]["people"])
    return Submitter(**saved["submitter"] | {"people": people})
