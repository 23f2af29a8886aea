"""What is stored of a notebook: enough to grade it again, without its large outputs."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from dsviz.grading._notebook.execution_counts import _shows_no_failure
from dsviz.grading.submission import _dict, source_of

_METADATA = ("dsviz", "kernelspec", "language_info")
_DEEPEST = 20  # levels of metadata, of which ours has about five


def trimmed(notebook: dict[str, Any]) -> dict[str, Any]:
    """Return a notebook that is graded exactly like this one."""
    about = _dict(notebook.get("metadata"))
    return {
        "nbformat": 4,
        "metadata": {key: _shallow(about[key]) for key in _METADATA if key in about},
        "cells": [_trimmed_cell(cell) for cell in notebook["cells"]],
    }


def _trimmed_cell(cell: dict[str, Any]) -> dict[str, Any]:
    kept = {key: _shallow(cell.get(key)) for key in ("cell_type", "id", "execution_count")}
    grade_id = _dict(_dict(cell.get("metadata")).get("nbgrader")).get("grade_id")
    kept["metadata"] = {"nbgrader": {"grade_id": grade_id}} if isinstance(grade_id, str) else {}
    kept["source"] = source_of(cell)
    # Outputs only help to choose among several answers: by their records, and by a failure.
    if isinstance(outputs := cell.get("outputs"), list):
        records = (_dict(_dict(output).get("metadata")).get("dsviz") for output in outputs)
        kept["outputs"] = [{"metadata": {"dsviz": _shallow(one)}} for one in records if one]
        if not _shows_no_failure(outputs):
            kept["outputs"].append({"output_type": "error"})
    return kept


def _shallow(value: Any, depth: int = _DEEPEST) -> Any:
    """Cut off nesting that could be read once, but might overflow the stack of a later reader."""
    if isinstance(value, dict):
        return {key: _shallow(one, depth - 1) for key, one in value.items()} if depth else None
    if isinstance(value, list):
        return [_shallow(one, depth - 1) for one in value] if depth else None
    return value


def arrival(path: Path) -> float:
    """Return when a file, or the zip that it is in, last changed on this disk.

    Unlike the time of modification, no program can set it, and it is the same for every command.
    """
    for place in (path, *path.parents):
        try:
            return place.lstat().st_ctime
        except OSError:
            continue
    raise FileNotFoundError(path)
