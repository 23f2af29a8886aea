"""Finds each student's notebooks in a folder or zip with a class's submissions.

`dsviz.classroom.platforms.submitters` says whose files are whose. Students without a notebook are
included.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path

from dsviz.classroom.platforms.packed import beneath, content_at, is_zip, size_at
from dsviz.classroom.platforms.submitters import Submitter, owners
from dsviz.errors import DsvizError
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading.lab import lab_names
from dsviz.grading.submission import MAX_BYTES, Submission, labs_in, parsed, read_submission
from dsviz.texts import decoded

MOST_NOTEBOOKS = 300  # of one student; a clone of the course with a working copy has about 200
MOST_BYTES = 500_000_000  # of one student's notebooks together

_NOTEBOOK = re.compile(r"\.ipynb(\.(json|txt))?", re.IGNORECASE)  # browsers add what they guess


class NoNotebook(DsvizError):
    """What was handed in is there, but no notebook among it that could be graded."""


def submissions(root: Path) -> Iterator[tuple[Submitter, Path]]:
    """Yield every notebook of a class with its submitter. `root` may be a folder inside a zip.

    A student without a notebook is yielded with whatever they handed in, and `notebook_at` says
    what is wrong with it.
    """
    base = class_folder(root)
    files = beneath(base)
    if not files and is_zip(base) and not base.is_dir():
        content_at(base)  # raises an error that says why the zip cannot be read
    students: dict[str, dict[Path, Submitter]] = {}
    for submitter, file in owners(base, files):
        students.setdefault(submitter.label, {})[file] = submitter
    for own in students.values():
        first = next(iter(own))
        for path in _notebooks(list(own)):
            # In a flat export, the folder that a student's files share is the whole class's.
            shared = path not in own and sum(path in file.parents for file in files) > len(own)
            yield own.get(path, own[first]), first if shared or path == base else path


def class_folder(root: Path) -> Path:
    """Return the ``submitted`` folder of a course, even a zipped one; otherwise `root`."""
    if (root / "submitted").is_dir():
        return root / "submitted"
    files = [file.relative_to(root).parts for file in beneath(root)]
    depth = 0
    while files:
        names = {parts[depth] for parts in files if len(parts) > depth + 1}
        if "submitted" in names:
            return root.joinpath(*files[0][:depth], "submitted")
        if len(names) != 1 or any(len(parts) <= depth + 1 for parts in files):
            break
        depth += 1
    return root


def is_class(path: Path) -> bool:
    """Whether a path is a folder, a zip, or a folder in a zip."""
    return path.is_dir() or is_zip(path) or (not path.exists() and bool(beneath(path)))


def _notebook_ending(name: str) -> re.Match[str] | None:
    at = name.lower().rfind(".ipynb")
    return _NOTEBOOK.fullmatch(name, at) if at > 0 else None


def _named_as_notebook(name: str) -> bool:
    return _notebook_ending(name) is not None


def _notebooks(files: list[Path]) -> list[Path]:
    """Return the notebooks among one student's files, and zips that cannot be read.

    Without any, or with more than can be meant, return the one path that all of them share.
    """
    found = [path for path in files if _named_as_notebook(path.name)]
    found = found or [path for path in files if _is_notebook_inside(path)]
    if len(found) > MOST_NOTEBOOKS or sum(map(size_at, found)) > MOST_BYTES:
        found = []
    elif found:
        return found + [path for path in files if is_zip(path)]
    return found or [Path(os.path.commonpath(files))]


def _is_notebook_inside(path: Path) -> bool:
    """Tell whether a file that is named as something else holds a notebook."""
    if path.suffix.lower() not in ("", ".json", ".txt") or size_at(path) > MAX_BYTES:
        return False
    try:
        text = decoded(content_at(path)).text
    except DsvizError:
        return False
    return '"nbformat"' in text and '"cells"' in text


def notebook_at(path: Path) -> bytes:
    """Return the content of a notebook that `submissions` yielded.

    Raises DsvizError; `NoNotebook` and `CannotUnpack` where there is nothing that could get a mark.
    """
    if _named_as_notebook(path.name) or _is_notebook_inside(path):
        return content_at(path)
    inside = beneath(path)
    if not inside:
        if is_zip(path):
            content_at(path)  # says what is wrong with it
        raise NoNotebook(f"{path} is {'an empty folder' if path.is_dir() else 'not a notebook'}")
    if any(_named_as_notebook(file.name) for file in inside):
        raise NoNotebook(
            f"{path} contains more than {MOST_NOTEBOOKS} notebooks or {MOST_BYTES:,} bytes of "
            "notebooks; keep only the ones to be graded"
        )
    names = ", ".join(file.name for file in inside[:3]) + (", …" if len(inside) > 3 else "")
    raise NoNotebook(f"{path} contains no notebook, only {names}")


def submission_at(path: Path) -> Submission:
    """Read one notebook, which may lie in a zip. Raises DsvizError like `read_submission`."""
    try:
        return read_submission(path)
    except DsvizError:
        try:
            return parsed(notebook_at(path), plain_name(path))
        except Version1Error as error:
            raise error from None
        except DsvizError:
            pass
        raise


def notebooks_in(path: Path) -> list[Path]:
    """Return the notebooks in one student's folder or zip; without any, what is there instead."""
    return _notebooks(beneath(path) or [path]) if is_class(path) else [path]


def lab_at(path: Path) -> str:
    """Return the lab that a notebook is of, by what it says or else by its name; "" if unknown."""
    try:
        return parsed(notebook_at(path), plain_name(path)).lab.slug
    except Version1Error as error:
        return error.lab
    except DsvizError:
        named = (plain_name(path).stem, *path.parts)
        return next((slug for slug in lab_names() if slug in named), "")


def safe_name(label: str) -> str:
    """Return a student's label as a part of a file's name."""
    plain = "".join(c if c.isalnum() or c in "-_" else "_" for c in label)
    return plain.encode()[:120].decode(errors="ignore")  # a file's name has at most 255 bytes


def plain_name(path: Path) -> Path:
    """Return the path as if the notebook still had the name of its lab, when that is in it.

    Platforms put a student's name before it, browsers and people something behind it.
    """
    slug = next(iter(labs_in(path.name, lab_names())), None)
    return path if slug is None else path.with_name(f"{slug}.ipynb")
