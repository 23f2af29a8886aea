"""What the class report keeps of one graded notebook: its code, and a failing run for each rule."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from dsviz.classroom.workers.feedback import _run
from dsviz.draw.columns import as_json
from dsviz.grading.lab import Result
from dsviz.grading.submission import Submission
from dsviz.trace import _exceptions

MOST_EVENTS = 20_000  # a longer run is described in words, to keep the page small
_NOT_NAMES = {"file", "submission"}  # platforms put these into a label


def evidence(submission: Submission, result: Result) -> dict[str, Any]:
    """Return the student's code, and the shortest failing run of each broken rule, by number."""
    code = {cell: source for cell, source in submission.code().items() if cell != "given"}
    own = _words(" ".join(code.values())) - _words(submission.code().get("given", ""))
    runs: dict[str, dict[str, Any]] = {}
    for mark in result.marks:
        if mark.report is None or mark.report.rule is None or mark.trace is None:
            continue
        rule, events = str(mark.report.rule), len(mark.trace.rows)
        if rule in runs and runs[rule]["events"] <= events:
            continue
        # What a student logs is free text, and their own feedback has it.
        trace = replace(mark.trace, records=[tuple(one) for one in mark.trace if one.what != "log"])
        player = as_json(_run(replace(mark, trace=trace))) if events <= MOST_EVENTS else ""
        said = _words(f"{mark.report.violation} {player}")
        runs[rule] = {
            "events": events,
            "report": mark.report.to_dict(),
            "player": player,
            "anonymous": not _exceptions(trace),  # which would quote a line of code
            "words": sorted(said),
            "own_words": sorted(said & own),
        }
    return {"code": list(code.values()), "runs": runs}


def is_anonymous(run: Mapping[str, Any], authors: str) -> bool:
    """Whether a run quotes neither the names of its `authors` nor a line of their code."""
    # Canvas runs a name's parts together, and so may the student, in any order.
    parts = _words(authors) - _NOT_NAMES
    pieces = {part[i : i + 3] for part in parts for i in range(max(len(part) - 2, 1))}
    has_a_piece = any(piece in word for word in run.get("own_words", ()) for piece in pieces)
    return bool(run.get("anonymous")) and parts.isdisjoint(run.get("words", ())) and not has_a_piece


def _words(text: str) -> set[str]:
    return {*re.findall(r"[^\W\d_]{2,}", text.casefold())}
