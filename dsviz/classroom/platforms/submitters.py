"""Finds out whose files are whose in a class, from the names that learning platforms give them.

The patterns and their sources are listed in docs/gradebooks.md.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile
from pathlib import Path

import yaml

from dsviz.classroom.platforms.packed import content_at, is_zip
from dsviz.classroom.record.names import (
    ANONYMOUS,
    BLACKBOARD,
    BRIGHTSPACE,
    CANVAS,
    GRADESCOPE,
    MOODLE,
)
from dsviz.errors import DsvizError

_METADATA = "submission_metadata.yml"
_NULL = ("", "~", "null")  # how YAML writes a missing value
_NOTEBOOK = re.compile(r"\.ipynb(\.(json|txt))?$", re.IGNORECASE)
_MOODLE = re.compile(
    r"((.+?)(?:_(\d+))?_assignsubmission_[a-z]+)(_.*)?", re.DOTALL
)  # a name may contain any character
_CANVAS_FILE = r"_(?:\d+_(?s:.+)|text\.html|link\.html)"
# Canvas keeps a name's word characters, which in Ruby include combining marks, and may keep none.
_CANVAS_NAME = r"[\w\x80-\U0010ffff]*?"
_ANONYMOUS = re.compile(r"(LATE_)?(anon_[A-Za-z0-9]+)" + _CANVAS_FILE)
_CANVAS = re.compile(rf"({_CANVAS_NAME})(_LATE)?_(\d+)" + _CANVAS_FILE)
# A group such as "team_1" puts a short number before the user's id and the file's.
_CANVAS_GROUP = re.compile(r"([^\W\d]+_\d\d?)(_LATE)?_(\d{3,})_\d{4,}_.+")
# The word "attempt" is translated on some sites.
_BLACKBOARD = re.compile(r"((.+_.+)_[^\W\d_]+_\d{4}(?:-\d\d){5})([_.].*)?", re.DOTALL)
_RECEIPT = re.compile(r"\W*\w+ ?: *(.+) \((.+)\)")  # its first line: Name: Ada Byron (abyron)
_BRIGHTSPACE = re.compile(r"(\d+)-\d+ - (.+?) ?- (?=[^-]*\d).+", re.DOTALL)
_BRIGHTSPACE_TIME = re.compile(r" ?- ([^-]*\d{4}),? (\d\d?)(\d\d)( [AP]M|)(?= - |$)")  # 905 PM


@dataclass(frozen=True)
class Person:
    """A student's name, and the ids that a roster may know them by, such as an email address."""

    name: str = ""
    ids: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"{self.name} ({self.ids[0]})" if self.name and self.ids else self.name


@dataclass(frozen=True)
class Submitter:
    """Who handed in a file: one student, or a group.

    `label` is what the download calls them. `key` is the
    platform's internal id, which means nothing to other platforms. `named` is the file or folder
    that the platform has made for this attempt, and `time` its time, as far as the export has one.
    """

    label: str
    people: tuple[Person, ...]
    platform: str = ""
    key: str = ""
    late: bool = False
    named: str = field(default="", compare=False)
    time: str = field(default="", compare=False)


Owned = Iterator[tuple[Submitter, Path]]


def owners(folder: Path, files: Sequence[Path]) -> Owned:
    """Yield each of the `files` below a class's folder with its submitter.

    A file or folder that no platform has named is a student of that name, unless it contains a
    platform's export. Raises DsvizError when a Gradescope export cannot be read.
    """
    entries = _entries(folder, files)
    if _METADATA in entries:
        yield from _gradescope(folder, entries)
        return
    known = _recognized(folder, list(entries))
    for name, own in entries.items():
        if name in known:
            yield from ((replace(known[name], named=str(folder / name)), file) for file in own)
        elif not _is_collected(folder / name, own) and _holds_export(folder / name, own):
            yield from owners(folder / name, own)
        elif not _is_clutter(name, own, exported=bool(known)):
            if own != [folder / name] and not is_zip(name):
                label = name
            else:
                label = name if (folder / name).is_dir() else _without_ending(name)
            yield from ((submitter_named(label), file) for file in own)


def is_named_by_a_platform(folder: str) -> bool:
    """Whether a folder has the name under which a platform exports one student's files."""
    is_gradescopes = re.fullmatch(r"submission_\d+", folder) is not None
    patterns = (_MOODLE, _BLACKBOARD, _BRIGHTSPACE)
    return is_gradescopes or any(pattern.fullmatch(folder) for pattern in patterns)


def submitter_named(label: str) -> Submitter:
    """Return the submitter that a label stands for, as far as the label alone tells."""
    return _moodle(label) or Submitter(label, (Person(label, (label,)),))


def _entries(folder: Path, files: Sequence[Path]) -> dict[str, list[Path]]:
    """Group files by the entry of `folder` that contains them."""
    entries: dict[str, list[Path]] = {}
    depth = len(folder.parts)
    for file in files:
        if len(file.parts) > depth:
            entries.setdefault(file.parts[depth], []).append(file)
    return entries


def _is_clutter(name: str, files: Sequence[Path], exported: bool) -> bool:
    hidden = name.startswith(".") and not any(_NOTEBOOK.search(file.name) for file in files)
    return hidden or (exported and name.lower() == "index.html")


def _without_ending(name: str) -> str:
    return _NOTEBOOK.sub("", name) if _NOTEBOOK.search(name, 1) else Path(name).stem


def _is_collected(folder: Path, files: Sequence[Path]) -> bool:
    """Whether it is nbgrader's ``submitted/STUDENT``, where the student has named the files."""
    stamped = (one.parent for one in files if one.name == "timestamp.txt")
    labs = (one.name for one in stamped if one.parent == folder)
    return folder.parent.name == "submitted" and not all(map(is_named_by_a_platform, labs))


def _holds_export(folder: Path, files: Sequence[Path]) -> bool:
    """Whether a platform's export is in this folder or zip, at any depth."""
    depth = len(folder.parts)
    canvas: set[str] = set()
    for file in files:
        inner = file.parts[depth:]
        if inner[-1:] == (_METADATA,):
            return True
        for name in inner:
            if any(one.fullmatch(name) for one in (_MOODLE, _BLACKBOARD, _BRIGHTSPACE)):
                return True
            if submitter := _canvas(name):
                canvas.add(submitter.label)
    # A student's own file can look like one of Canvas's by chance, so one is not enough.
    return len(canvas) > 1 or (bool(canvas) and is_zip(folder) and len(files[0].parts) == depth + 1)


def _recognized(folder: Path, names: Sequence[str]) -> dict[str, Submitter]:
    """Return the submitters of those names that follow a platform's pattern."""
    found = _blackboard(folder, names)
    for name in names:
        submitter = found.get(name) or _moodle(name) or _brightspace(name) or _canvas(name)
        if submitter:
            found[name] = submitter
    return found


def _moodle(name: str) -> Submitter | None:
    match = _MOODLE.fullmatch(name)
    if not match:
        return None
    # Older versions end a folder's name with an underscore. Online text has a folder of its own.
    label = name if match[4] == "_" else match[1]
    label = label.replace("_assignsubmission_onlinetext", "_assignsubmission_file")
    return Submitter(label, (Person(match[2]),), MOODLE, match[3] or "")


def _brightspace(name: str) -> Submitter | None:
    match = _BRIGHTSPACE.fullmatch(name)
    if not match:
        return None
    when = _BRIGHTSPACE_TIME.match(name, match.end(2))
    time = when.expand(r"\1 \2:\3\4") if when else ""
    label = f"{match[2]} ({match[1]})"
    return Submitter(label, (Person(match[2]),), BRIGHTSPACE, match[1], time=time)


def _canvas(name: str) -> Submitter | None:
    if match := _ANONYMOUS.fullmatch(name):
        return Submitter(match[2], (Person(),), ANONYMOUS, match[2], late=bool(match[1]))
    if match := _CANVAS_GROUP.fullmatch(name) or _CANVAS.fullmatch(name):
        label = f"{match[1]}_{match[3]}"
        return Submitter(label, (Person(match[1]),), CANVAS, match[3], late=bool(match[2]))
    return None


def _blackboard(folder: Path, names: Sequence[str]) -> dict[str, Submitter]:
    """Read ``TITLE_USERNAME_attempt_DATE``, where both title and username may have underscores."""
    matches = {name: match for name in names if (match := _BLACKBOARD.fullmatch(name))}
    stems = {match[2] for match in matches.values()}
    words = zip(*(stem.split("_")[:-1] for stem in stems), strict=False)
    shared = [same[0] for same in takewhile(lambda same: len(set(same)) == 1, words)]
    title = "_".join(shared) if len(stems) > 1 else ""
    people: dict[str, Person] = {}
    for name, match in matches.items():
        if match[3] == ".txt" and (person := _receipt(folder / name, match[2])):
            people[match[2]] = person
    for stem in stems - set(people):
        username = stem.partition("_")[2] if stem.count("_") == 1 else stem
        people[stem] = Person("", (username.removeprefix(f"{title}_") if title else username,))
    users = {name: people[match[2]] for name, match in matches.items()}
    times = {n: "{}-{}-{} {}:{}:{}".format(*m[1][-19:].split("-")) for n, m in matches.items()}
    return {
        name: Submitter(one.ids[0], (one,), BLACKBOARD, one.ids[0], time=times[name])
        for name, one in users.items()
    }


def _receipt(path: Path, stem: str) -> Person | None:
    try:
        match = _RECEIPT.match(content_at(path)[:1000].decode("utf-8", "replace"))
    except DsvizError:
        return None
    return Person(match[1], (match[2],)) if match and stem.endswith(f"_{match[2]}") else None


def _gradescope(folder: Path, entries: dict[str, list[Path]]) -> Owned:
    path = folder / _METADATA
    try:
        # BaseLoader reads every value as text, which keeps the leading zeros of an id.
        metadata = yaml.load(content_at(path), yaml.BaseLoader)
    except (yaml.YAMLError, RecursionError):
        metadata = None
    if not isinstance(metadata, dict):
        raise DsvizError(f"{path} is damaged; export the submissions from Gradescope again")
    for name, own in entries.items():
        if name != _METADATA and not _is_clutter(name, own, exported=True):
            about = metadata.get(name)
            people = _gradescope_people(about)
            time = str(about.get(":created_at", "")) if isinstance(about, dict) else ""
            label = ", ".join(map(str, people))
            if not people or not all(person.ids for person in people):  # names are not unique
                label = f"{label} {name}".strip()
            submitter = Submitter(label, people or (Person(),), GRADESCOPE, name)
            submitter = replace(submitter, named=str(folder / name), time=time)
            yield from ((submitter, file) for file in own)


def _gradescope_people(about: object) -> tuple[Person, ...]:
    listed = about.get(":submitters") if isinstance(about, dict) else None
    people = []
    for one in listed if isinstance(listed, list) else ():
        if isinstance(one, dict):
            fields = (one.get(key) for key in (":name", ":sid", ":email"))
            name, *ids = (field if isinstance(field, str) else "" for field in fields)
            people.append(Person(name or "unnamed", tuple(id for id in ids if id not in _NULL)))
    return tuple(people)
