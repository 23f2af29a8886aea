"""Reads a problem's interview and its debrief. See docs/problems.md."""

from __future__ import annotations

import tomllib
from functools import cache
from pathlib import Path
from typing import Any

from dsviz.content._steps import folder_of
from dsviz.errors import DsvizError
from dsviz.grading._lab_data.designs import debrief_folder


def texts_of(slug: str) -> dict[str, Any]:
    """Return the questions, the sketch's checklist, and the rules' hints."""
    return _read(folder_of(slug) / "lab" / "problem.toml")


def debrief_of(slug: str) -> dict[str, Any] | None:
    """Return the debrief with its figure, or None in the student package."""
    folder = debrief_folder(slug)
    if not (folder / "debrief.toml").is_file():
        return None
    return _read(folder / "debrief.toml") | {"svg": (folder / "figure.svg").read_text("utf-8")}


@cache
def _read(path: Path) -> dict[str, Any]:
    try:
        return tomllib.loads(path.read_text(encoding="utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise DsvizError(f"{path} is not valid TOML: {error}") from None
