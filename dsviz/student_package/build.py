"""``python -m dsviz student-package DIR``: writes the wheel for students."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from dsviz._files import check_output, write_output
from dsviz.content._installation import require_full_package
from dsviz.content._steps import HINTS
from dsviz.errors import DsvizError
from dsviz.student_package.contents import student_files
from dsviz.student_package.edition import Edition
from dsviz.student_package.wheel import PATTERN, wheel_of


def build_student_package(
    folder: Path, hints: int = 2, solutions: bool = False, _edition: Edition | None = None
) -> str:
    """Write the student wheel into a folder, replacing an earlier build; return what to do next.

    Each step of a lab keeps its first `hints`, from 0 to 3, and its solution with `solutions`.
    Raises DsvizError, and writes nothing, if a solution or an answer could not be hidden.
    """
    require_full_package("building a student package")
    if hints not in range(len(HINTS) + 1):
        raise DsvizError(f"hints={hints!r} must be a number from 0 to {len(HINTS)}")
    path = write_wheel(folder, student_files(hints, solutions, _edition))
    lacks = "no readable answers" if solutions else "no solutions or readable answers"
    return (
        f"Wrote {path}, which has the lessons and labs but {lacks}. Each step of a lab has {hints} "
        f"of its {len(HINTS)} hints{' and its solution' if solutions else ''}. "
        f"Students install it with `python -m pip install {path.name}`."
    )


def write_wheel(folder: Path, files: Mapping[str, bytes]) -> Path:
    """Write a wheel, and remove the earlier builds that nobody has changed."""
    name, wheel = wheel_of(files)
    try:
        write_output(folder / name, wheel)
        for old in set(folder.glob(PATTERN)) - {folder / name}:
            with suppress(DsvizError):
                check_output(old)
                old.unlink()
    except OSError as error:
        advice = "choose a folder that you can write to"
        raise DsvizError(f"cannot write {folder / name} ({error.strerror}); {advice}") from None
    return folder / name
