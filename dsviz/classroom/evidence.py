"""What the class report keeps of one graded notebook: its code, and a failing run for each rule."""

from __future__ import annotations

from typing import Any

from dsviz.classroom.feedback import _run
from dsviz.draw.columns import as_json
from dsviz.grading.lab import Result
from dsviz.grading.submission import Submission

MOST_EVENTS = 20_000  # a longer run is described in words, to keep the page small


def evidence(submission: Submission, result: Result) -> dict[str, Any]:
    """Return the student's code, and the shortest failing run of each broken rule, by number."""
    runs: dict[str, dict[str, Any]] = {}
    for mark in result.marks:
        if mark.report is None or mark.report.rule is None or mark.trace is None:
            continue
        rule, events = str(mark.report.rule), len(mark.trace.rows)
        if rule in runs and runs[rule]["events"] <= events:
            continue
        runs[rule] = {"events": events, "report": mark.report.to_dict(), "player": ""}
        if events <= MOST_EVENTS:
            runs[rule]["player"] = as_json(_run(mark))
    code = [source for cell, source in submission.code().items() if cell != "given"]
    return {"code": code, "runs": runs}
