"""Finds the course folder above the current one, as git finds a repository.

A course's code is trusted, and its secret decides the grades. So a folder that a student or
another user could have prepared is never taken for it.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from dsviz import __version__
from dsviz.classroom.course.creating import SECRET
from dsviz.classroom.course.folder import is_course_folder
from dsviz.classroom.platforms.submitters import is_named_by_a_platform
from dsviz.classroom.record.term import FILE
from dsviz.content._installation import STUDENT
from dsviz.errors import DsvizError


def find_course(submissions: Sequence[Path] = (), or_secret: bool = False) -> Path:
    """Return the course's folder relative to the current one, or else the current one.

    With `or_secret`, a folder with only a secret will do. Raises DsvizError when in doubt.
    """
    here = Path.cwd().resolve()
    if __version__.endswith(STUDENT):  # an instructor may try the package in the course folder
        return Path()
    above = [here, *here.parents]
    candidates = [one for one in above if is_course_folder(one) or (or_secret and _has_secret(one))]
    trusted = [one for one in candidates if not is_among_submissions(one, submissions)]
    courses = [one for one in trusted if is_course_folder(one)]
    if len(courses) > 1:
        raise DsvizError(
            f"{courses[0]} is inside the course {courses[1]}, so it could be a student's; run the "
            "command in the outer one, or move the inner one out of it"
        )
    if trusted:
        found = [*courses, *trusted][0]
        _require_own(found)
        return Path(os.path.relpath(found, here))
    if candidates or (or_secret and _is_in(here, submissions)):
        other_way = "" if any(map(is_course_folder, candidates)) else ", or name one with --secret"
        raise DsvizError(
            f"the current folder is among the submissions, so its {SECRET} could be a student's; "
            f"run the command from your course folder{other_way}"
        )
    return Path()


def is_among_submissions(folder: Path, submissions: Sequence[Path]) -> bool:
    """Whether a resolved path is in one of these folders, or in any that students fill."""
    for place in (folder, *folder.parents):
        is_collected = place.name == "submitted" and (
            is_course_folder(place.parent) or _has_secret(place.parent)
        )
        if is_collected or is_named_by_a_platform(place.name):
            return True
    return _is_in(folder, submissions)


def _is_in(folder: Path, others: Sequence[Path]) -> bool:
    return any(folder.is_relative_to(other.resolve()) for other in others)


def _has_secret(folder: Path) -> bool:
    return (folder / SECRET).is_file()


def _require_own(folder: Path) -> None:
    if not hasattr(os, "geteuid"):
        return
    for path in (folder, *(folder / name for name in (FILE, "source", SECRET))):
        if os.path.lexists(path) and path.lstat().st_uid != os.geteuid():
            raise DsvizError(
                f"{path} belongs to another user, and a course's code would run with your rights; "
                "run the command in your own course folder, or in your own copy of that one"
            )
