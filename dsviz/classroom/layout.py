"""Collects the submissions in several folders, without ever taking two students for one."""

from __future__ import annotations

import os
import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from dsviz.classroom._copies import is_blank, is_reference
from dsviz.classroom.packed import is_zip
from dsviz.classroom.platforms import CANVAS, MOODLE, Submitter
from dsviz.classroom.students import class_folder, lab_at, notebook_at, plain_name, submissions
from dsviz.errors import DsvizError
from dsviz.grading.lab import lab_names
from dsviz.grading.submission import parsed

# What Jupyter, browsers and file managers append to the name of a copy.
_COPY = r"([ _-]*(copy|newer)[ _-]*\d*| ?\(\d+\)|-\d)*(\.\w+)*"


class Entry(NamedTuple):
    """A notebook, or whatever a student handed in instead. `lab` is "" if it is unknown."""

    submitter: Submitter
    path: Path
    lab: str
    root: Path = Path()  # the folder or zip that was passed
    content: str = ""  # a hash of the notebook
    is_reference: bool = False
    is_blank: bool = False


def collect(roots: Sequence[Path], out: Path, by_folder: bool = False) -> dict[Path, list[Entry]]:
    """Return the submissions in each root, apart from the results in `out`.

    Raises DsvizError when a folder could be either a student or a class, unless `by_folder` says
    that every top-level folder is a student.
    """
    results = out.resolve()
    found: dict[Path, list[Entry]] = {}
    for root in roots:
        own = [(s, p) for s, p in submissions(root) if not p.resolve().is_relative_to(results)]
        found[root] = without_our_own([entry_of(submitter, path, root) for submitter, path in own])
        if not by_folder and class_folder(root).name != "submitted":
            _refuse_hidden_classes(root, found[root])
        _refuse_false_canvas(found[root])
    return _namesakes_apart(found)


def entry_of(submitter: Submitter, path: Path, root: Path) -> Entry:
    """Read what a submitter's file is."""
    try:
        content = notebook_at(path)
        read = parsed(content, plain_name(path))
    except DsvizError:
        return Entry(submitter, path, lab_at(path), root)
    digest = sha256(content).hexdigest()
    return Entry(submitter, path, read.lab.slug, root, digest, is_reference(read), is_blank(read))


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


def _namesakes_apart(found: dict[Path, list[Entry]]) -> dict[Path, list[Entry]]:
    """Prefix a folder name with its section if another section has the same name.

    Roots with a lab in common are sections. Others are different assignments of the same class.
    """
    labs = {root: {entry.lab for entry in entries} - {""} for root, entries in found.items()}
    names = {
        root: {entry.submitter.label for entry in entries if not entry.submitter.platform}
        for root, entries in found.items()
    }

    def apart(root: Path, entry: Entry) -> Entry:
        label = entry.submitter.label
        sections = [other for other in found if other != root and labs[other] & labs[root]]
        if entry.submitter.platform or not any(label in names[other] for other in sections):
            return entry
        section = root.relative_to(os.path.commonpath(list(found))).as_posix()
        return entry._replace(submitter=replace(entry.submitter, label=f"{section}/{label}"))

    return {root: [apart(root, entry) for entry in entries] for root, entries in found.items()}


def overview_names(labs: Sequence[tuple[Submitter, str]]) -> dict[str, list[str]]:
    """Return the lines of ``grades.csv`` that each label's grades go to.

    Each member of a group has a line. Moodle gives a student a new number for every assignment,
    so its students are listed by name, unless two of them share a name in some lab.
    """
    moodle = {(one.people[0].name, lab, one.key) for one, lab in labs if one.platform == MOODLE}
    shared = {name for (name, _), n in Counter(one[:2] for one in moodle).items() if n > 1}
    names = {}
    for submitter, _ in labs:
        first = submitter.people[0]
        if submitter.platform == MOODLE and first.name not in shared:
            names[submitter.label] = [first.name]
        else:
            group = len(submitter.people) > 1
            names[submitter.label] = [*map(str, submitter.people)] if group else [submitter.label]
    return names
