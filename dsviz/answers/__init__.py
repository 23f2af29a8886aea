"""The learner's own answers, kept in one small local file.

The file is ``answers.json`` in the user's data folder, or in the folder that the environment
variable ``DSVIZ_HOME`` names.
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Any

from dsviz._files import data_folder
from dsviz.answers._answer_file import AnswerFile
from dsviz.answers._options import in_current_wording


def answer(name: str) -> Any:
    """Return the prediction kept under `name`, or None."""
    return kept(name).get(name)


def keep(name: str, value: Any) -> None:
    """Save an answer. If the file cannot be written, the answer lasts for this session."""
    _open(_file()).update({name: value})


def kept(prefix: str = "") -> dict[str, Any]:
    """Return what is kept under names that begin with `prefix`, by name."""
    return current(_read(), prefix)


def current(saved: dict[str, Any], prefix: str = "") -> dict[str, Any]:
    """Return the saved answers whose names begin with `prefix`, in the lessons' current wording."""
    return {
        name: in_current_wording(name, value, f"{name}/points" in saved)
        for name, value in saved.items()
        if name.startswith(prefix)
    }


def forget(prefix: str = "") -> int:
    """Forget the predictions whose name begins with `prefix` (all of them without one).

    Return how many were forgotten.
    """
    names = [name for name in _read() if name.startswith(prefix)]
    _open(_file()).update({}, remove=names)
    return len(names)


def _file() -> Path:
    return data_folder() / "answers.json"


@cache
def _open(path: Path) -> AnswerFile:
    """Return the same object for a path every time, because it holds the unsaved answers."""
    return AnswerFile(path)


def _read() -> dict[str, Any]:
    return _open(_file()).read()
