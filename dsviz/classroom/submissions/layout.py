"""Collects the submissions in several folders, without ever taking two students for one."""

from __future__ import annotations

import os
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from hashlib import sha256
from pathlib import Path
from typing import Any, NamedTuple

from dsviz.classroom.platforms.packed import CannotUnpack, is_zip
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.facts import Attempt
from dsviz.classroom.record.names import CANVAS
from dsviz.classroom.submissions.copies import is_blank, is_reference
from dsviz.classroom.submissions.folders import (
    NoNotebook,
    class_folder,
    lab_at,
    notebook_at,
    plain_name,
    submissions,
)
from dsviz.classroom.submissions.notebooks import trimmed
from dsviz.errors import DsvizError
from dsviz.grading._lab_data.custom import NEEDS_ITS_COURSE
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading.lab import lab_names
from dsviz.grading.submission import notebook_of, parsed

# What Jupyter, browsers and file managers append to the name of a copy.
_COPY = r"([ _-]*(copy|newer)[ _-]*\d*| ?\(\d+\)|-\d)*(\.\w+)*"

#: By the hash of their files, the attempts whose notebooks are stored, and need not be read again.
Known = Mapping[str, Attempt]


class Entry(NamedTuple):
    """A notebook, or whatever a student handed in instead. `lab` is "" if it is unknown."""

    submitter: Submitter
    path: Path
    lab: str
    root: Path = Path()  # the folder or zip that was passed
    content: str = ""  # a hash of the notebook
    is_reference: bool = False
    is_blank: bool = False
    notebook: dict[str, Any] | None = None  # what is stored of it, unless that has been done
    problem: str = ""  # why it cannot be graded
    is_zero: bool = False  # it is named like a lab, but is no notebook


def collect(
    roots: Sequence[Path], out: Path, by_folder: bool = False, known: Known | None = None
) -> dict[Path, list[Entry]]:
    """Return the submissions in each root, apart from the results in `out`.

    Raises DsvizError when a folder could be either a student or a class, unless `by_folder` says
    that every top-level folder is a student.
    """
    results = out.resolve()
    found: dict[Path, list[Entry]] = {}
    for root in roots:
        own = [(s, p) for s, p in submissions(root) if not p.resolve().is_relative_to(results)]
        found[root] = without_our_own([entry_of(*one, root, known) for one in own])
        if not by_folder and class_folder(root).name != "submitted":
            _refuse_hidden_classes(root, found[root])
        _refuse_false_canvas(found[root])
    return found


def entry_of(submitter: Submitter, path: Path, root: Path, known: Known | None = None) -> Entry:
    """Read what a submitter's file is."""
    entry = Entry(submitter, path, "", root)
    try:
        content = notebook_at(path)
        entry = entry._replace(content=sha256(content).hexdigest())
        if known and (old := known.get(entry.content)):
            return entry._replace(lab=old.lab, is_reference=old.is_reference, is_blank=old.is_blank)
        read = parsed(content, plain_name(path))
        if read._lacks_its_course:
            raise DsvizError(NEEDS_ITS_COURSE)
    except DsvizError as error:
        return _refused(entry, error)
    return entry._replace(
        lab=read.lab.slug,
        is_reference=is_reference(read),
        is_blank=is_blank(read),
        notebook=trimmed(notebook_of(content, path)),
    )


def _refused(entry: Entry, error: DsvizError) -> Entry:
    """A file that is no notebook is worth nothing where its name says which lab it should be."""
    named, file = plain_name(entry.path), file_of(entry)
    problem = str(error).replace(str(entry.path), file).replace(str(named), file)
    if isinstance(error, Version1Error):
        return entry._replace(lab=error.lab, problem=problem)
    lab = next((slug for slug in lab_names() if slug in (named.stem, named.parent.name)), "")
    is_theirs = not isinstance(error, NoNotebook | CannotUnpack) and problem != NEEDS_ITS_COURSE
    return entry._replace(
        lab=lab or lab_at(entry.path), problem=problem, is_zero=bool(lab) and is_theirs
    )


def file_of(entry: Entry) -> str:
    """Return an entry's path within its download."""
    return str(entry.path.relative_to(entry.root)) if entry.path != entry.root else entry.path.name


def without_our_own(entries: list[Entry]) -> list[Entry]:
    """Leave out the notebooks that came with a copy of the course, unless there are no others.

    That is the lessons, which are named like their labs; a lab's solution beside another notebook
    of it; and both the solution and the blank lab if the student has worked only on other labs.
    """
    clones = {one.submitter.label for one in entries if one.is_reference}
    entries = [
        one
        for one in entries
        if one.submitter.label not in clones or "course" not in one.path.relative_to(one.root).parts
    ]
    solved = {(one.submitter.label, one.lab) for one in entries if one.is_reference}
    others = {(one.submitter.label, one.lab) for one in entries if not one.is_reference}
    workers = {
        one.submitter.label for one in entries if one.lab and not (one.is_reference or one.is_blank)
    }

    def came_with_it(entry: Entry) -> bool:
        label, lab = entry.submitter.label, entry.lab
        if entry.is_reference:
            return (label, lab) in others
        return entry.is_blank and (label, lab) in solved and label in workers

    return [entry for entry in entries if not came_with_it(entry)]


def _refuse_hidden_classes(root: Path, entries: Sequence[Entry]) -> None:
    entries = [entry for entry in entries if entry.lab]
    alone = len({entry.submitter.label for entry in entries}) == 1
    groups: dict[tuple[str, str], list[Path]] = defaultdict(list)
    for submitter, path, lab, *_ in entries:
        if not submitter.platform:
            groups[submitter.label, "" if alone else lab].append(path)
    for (label, _), paths in groups.items():
        folder = Path(os.path.commonpath(paths))
        depth = len(folder.parts)
        names = sorted({path.parts[depth] for path in paths if path != folder})
        people = [name for name in names if not _is_named_after_a_lab(name)]
        if len(people) > 1 and folder != root:
            raise DsvizError(
                f"cannot tell whether {label} is one student or a class: {folder} has notebooks "
                f"in both {people[0]} and {people[1]}. If those are different students, pass "
                f"{folder} as the folder to grade, with any other sections after it. If every "
                f"top-level {'entry' if is_zip(root) else 'folder'} of {root} is one student, "
                "add --by-folder"
            )


def _refuse_false_canvas(entries: Sequence[Entry]) -> None:
    """Names such as ``cs_101_2026_ada.ipynb`` fit Canvas's pattern, with one id for everyone."""
    groups: dict[tuple[str, str], set[str]] = defaultdict(set)
    for submitter, path, lab, *_ in entries:
        original = path.name.removeprefix(f"{submitter.label}_").partition("_")[2]
        if submitter.platform == CANVAS and lab and not _is_named_after_a_lab(original):
            groups[submitter.label, lab].add(path.name)
    alone = len({entry.submitter.label for entry in entries}) == 1
    for (label, _), names in groups.items():
        if len(names) > (1 if alone else 3):
            first, second = sorted(names)[:2]
            raise DsvizError(
                f"{first} and {second} are named like the Canvas submissions of one student, "
                f"{label}. Put each student's files in a folder named after that student"
            )


def _is_named_after_a_lab(name: str) -> bool:
    labs = "|".join(["Untitled\\d*", *map(re.escape, lab_names())])
    return re.fullmatch(f"({labs}){_COPY}", name, re.IGNORECASE) is not None
