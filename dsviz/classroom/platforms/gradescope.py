"""Makes a result in the format of Gradescope's ``results.json``."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from dsviz.grading._feedback.report import Report
from dsviz.grading._lab_data.custom import NO_HIDDEN_TESTS
from dsviz.grading.lab import lab_named, rounded

_LATER = {"visibility": "after_due_date"}


def results_json(row: Mapping[str, Any], warning: str = "") -> bytes:
    """Return one notebook's result. Gradescope requires a score, so "not graded" becomes 0.

    Students see `output` after every upload, so it says nothing that the hidden checks decide.
    """
    lab = lab_named(row["lab"]) if row["status"] == "marked" else None
    hidden = {one.name for one in lab.checks if lab.is_declared or not one.visible} if lab else ()
    tests = [
        _test(_without_credit(one)) | (_LATER if one["name"] in hidden else {})
        for one in row["checks"]
    ]
    if credit := rounded(sum(one.get("for_steps", 0) for one in row["checks"])):
        output = "The steps whose own checks pass earn these points."
        tests.append({"name": "Finished steps", "score": credit, "output": output, **_LATER})
    if row["status"] != "marked":
        lines = [f"Not graded: {row['reason']}. The score of 0 is not a grade."]
    else:
        lines = ["The score and the hidden checks are shown after the due date."] if hidden else []
        if NO_HIDDEN_TESTS in row["notes"]:
            lines.append(f"{NO_HIDDEN_TESTS.capitalize()}.")
        tests.insert(0, {"name": "Summary", "output": _summary(row), **_LATER})
    if row.get("needs_review"):
        lines.insert(0, "This score is not final: an instructor has to review it by hand.")
    results = {
        "score": row["points"] or 0,
        "output": "\n".join([*lines, warning]).strip(),
        "output_format": "text",  # a student's strings are never rendered as HTML
        "test_output_format": "text",
        "test_name_format": "text",
        "tests": tests,
    }
    return json.dumps(results, indent=1).encode() + b"\n"


def as_text(row: Mapping[str, Any]) -> str:
    """Return all of a result as plain text."""
    return "\n\n".join([_summary(row), checks_as_text(row["checks"])])


def checks_as_text(checks: Iterable[Mapping[str, Any]]) -> str:
    """Return the points and the feedback of each check as plain text."""
    return "\n\n".join(
        map("{name}: {score} of {max_score}\n{output}".format_map, map(_test, checks))
    )


def _summary(row: Mapping[str, Any]) -> str:
    return "\n".join([f"{row['lab']}: {row['points']} of {row['max']} points.", *row["notes"]])


def _without_credit(check: Mapping[str, Any]) -> dict[str, Any]:
    """With the points for finished steps, a failed check could show its full score."""
    return {**check, "points": rounded(check["points"] - check.get("for_steps", 0))}


def _test(check: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "name": check.get("label") or check["name"],
        "score": check["points"],
        "max_score": check["max"],
        "output": Report(**check["report"]).as_text() if "report" in check else check["sentence"],
    }
