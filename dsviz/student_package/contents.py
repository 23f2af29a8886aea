"""Chooses the files of the student package, and removes solutions and answers from them."""

from __future__ import annotations

import io
import json
import re
from pathlib import Path
from zipfile import ZipFile, ZipInfo

from dsviz import __version__, shipped
from dsviz.content import _steps
from dsviz.content._installation import PACKAGE, STUDENT, notebooks_of
from dsviz.content._paths import CLASS
from dsviz.content._rounds import ANSWER, rounds
from dsviz.errors import DsvizError
from dsviz.grading._lab_data import locations
from dsviz.grading.kit import _questions, packed
from dsviz.grading.lab import Lab, all_labs
from dsviz.student_package.declarations import sealed_sources
from dsviz.student_package.edition import Edition

LEFT_OUT = ("notebooks", "classroom/course/templates/example_lab.txt")  # they have solutions
# Anything else could be a backup, a patch or an archive with answers in it.
KNOWN_SUFFIXES = (".py", ".js", ".css", ".html", ".j2", ".json", ".jsonl", ".toml", ".txt")
_ANSWER_SUFFIXES = (".py", ".toml", ".md", ".svg")
# What only a lab's questions.toml and steps.toml may have.
_SECRET_ENTRY = re.compile(rb"^(\[(numbers|choices)\.|outline *=)", re.MULTILINE)


def student_files(
    hints: int = 2, solutions: bool = False, edition: Edition | None = None
) -> dict[str, bytes]:
    """Return the content of each file below ``dsviz/`` in the student package, by its path.

    Each step of a lab keeps its first `hints`, and its solution only with `solutions`. So does
    a design problem, whose debrief counts as a solution, as does the answer of its round.
    """
    labs = all_labs().values()
    folders = {locations.folder_of(lab.slug).resolve(): lab for lab in labs}
    answers = {(one.folder / ANSWER).resolve(): one for one in rounds().values()}
    files = {}
    for path in _package_files():
        if path.parent in folders and path.name == "cells.zip":
            files[_name(path)] = path.read_bytes() if solutions else _given_only(path)
        elif path.parent.match(_steps.DEBRIEF):
            files |= {_name(path): path.read_bytes()} if solutions else {}
        elif (about := answers.get(path.parent)) and path.suffix in _ANSWER_SUFFIXES:
            files |= {_name(path): path.read_bytes()} if solutions or not about.has_lab else {}
        elif path.parent.parent in folders and path == path.parent.parent / _steps.FILE:
            files[_name(path)] = _with_hints(folders[path.parent.parent], hints)
        elif path.match(f"lab/{_questions.FILE}"):
            continue  # its questions are sealed below
        elif _is_harmless(path):
            files[_name(path)] = path.read_bytes()
        else:
            raise DsvizError(
                f"cannot tell whether {path} contains solutions; move it out of the package"
            )
    for lab in labs:
        folder = locations.folder_of(lab.slug).resolve()
        home = f"{_name(folder)}/"
        own = (name for name in files if name.startswith(home) and name.endswith(".py"))
        rewritten = sealed_sources(lab, {name: files[name].decode() for name in own})
        files |= {name: source.encode() for name, source in rewritten.items()}
    version = f'__version__ = "{__version__}'.encode()
    files["dsviz/__init__.py"] = files["dsviz/__init__.py"].replace(
        version, version + STUDENT.encode()
    )
    return files | _notebooks() | (_of_edition(edition) if edition and edition.data else {})


def _of_edition(edition: Edition) -> dict[str, bytes]:
    """Return a class's files. Its labs are on the list too, or JupyterLab would not trust them."""
    own = {name: shipped.fingerprint(data) for name, data in edition.labs.items()}
    listed = sorted((shipped.fingerprints() | own).items())
    files = edition.labs | edition.pictures
    return {f"dsviz/notebooks/{name}": data for name, data in files.items()} | {
        _name(shipped.LIST.resolve()): "".join(f"{one}  {name}\n" for name, one in listed).encode(),
        f"dsviz/{CLASS.name}": json.dumps(edition.data, indent=1).encode(),
    }


def _is_harmless(path: Path) -> bool:
    if ANSWER in path.relative_to(PACKAGE).parts:  # a stray file among a round's answers
        return False
    if path.suffix in (".toml", ".txt"):
        is_template = path.match("authoring/templates/lab/*")  # its answers belong to no lab
        return is_template or not _SECRET_ENTRY.search(path.read_bytes())
    return path.suffix in KNOWN_SUFFIXES or path.match("lab/real-run.json.gz")  # only a trace


def _name(path: Path) -> str:
    return path.relative_to(PACKAGE.parent).as_posix()


def _package_files() -> list[Path]:
    """Return the package's files, without `LEFT_OUT`, hidden files and bytecode."""
    found = []
    for path in sorted(PACKAGE.rglob("*")):
        parts = path.relative_to(PACKAGE).parts
        generated = any(part == "__pycache__" or part.startswith(".") for part in parts)
        left_out = any(path.is_relative_to(PACKAGE / one) for one in LEFT_OUT)
        if path.is_file() and not (left_out or generated):
            found.append(path)
    return found


def _with_hints(lab: Lab, count: int) -> bytes:
    """Return a ``steps.toml`` with only the first hints of each step, and no comments."""
    lines = []
    for step in _steps._with_warm_up(lab.slug):
        values = {"title": step.title, "classes": step.classes, "passed": step.passed}
        values |= zip(_steps.HINTS, step.hints[:count], strict=False)
        lines.append(f"[{step.id}]")
        lines += [f"{key} = {json.dumps(one, ensure_ascii=False)}" for key, one in values.items()]
    return "\n".join([*lines, ""]).encode()


def _given_only(archive_path: Path) -> bytes:
    """Return a ``cells.zip`` with only the code that the lab's notebook gives to students."""
    made = io.BytesIO()
    with ZipFile(made, "w") as archive:
        for name, source in packed.read(archive_path, "given").items():
            archive.writestr(ZipInfo(name), source)
    return made.getvalue()


def _notebooks() -> dict[str, bytes]:
    """Return the lessons, labs and figures.

    Only notebooks that match ``shipped.txt`` are included: an instructor may have solved a lab in
    place or in a copy, and JupyterLab would not trust any other notebook.
    """
    files = {}
    for name, fingerprint in shipped.fingerprints().items():
        part, _, rest = name.partition("/")
        path = notebooks_of(part) / rest
        data = path.read_bytes() if path.is_file() else b""
        if not _matches(data, fingerprint):
            keep = "run `make labs`" if part == "labs" else f"run `python -m dsviz.shipped {name}`"
            raise DsvizError(
                f"{path} is missing or has changed, so it may contain answers; restore the "
                f"original, or {keep} if you have edited the course itself"
            )
        files[f"dsviz/notebooks/{name}"] = data
    course = notebooks_of("course")
    for path in shipped.own_figures(course.parent):
        files[f"dsviz/notebooks/course/{path.relative_to(course).as_posix()}"] = path.read_bytes()
    return files


def _matches(notebook: bytes, fingerprint: str) -> bool:
    try:
        return shipped.fingerprint(notebook) == fingerprint
    except ValueError:
        return False
