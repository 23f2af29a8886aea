"""Writes a result in the format of Gradescope's ``results.json``."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from dsviz.grading._feedback.report import Report


def write_results(row: Mapping[str, Any], path: Path, warning: str = "") -> None:
    """Write one notebook's row. Gradescope requires a score, so "not graded" becomes 0."""
    if row["status"] == "marked":
        lines = [f"{row['lab']}: {row['points']} of {row['max']} points.", *row["notes"]]
    else:
        lines = [f"Not graded: {row['reason']}."]
    results = {
        "score": row["points"] or 0,
        "output": "\n".join([*lines, warning]).strip(),
        "output_format": "text",  # a student's strings are never rendered as HTML
        "test_output_format": "text",
        "test_name_format": "text",
        "tests": [_test(check) for check in row["checks"]],
    }
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(results, indent=1) + "\n", encoding="utf-8")


def _test(check: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "name": check.get("label") or check["name"],
        "score": check["points"],
        "max_score": check["max"],
        "output": Report(**check["report"]).as_text() if "report" in check else check["sentence"],
    }
