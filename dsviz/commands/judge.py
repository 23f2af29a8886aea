"""``python -m dsviz judge FILE…``: is each recorded history linearizable?"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable
from typing import TextIO

from dsviz._prose import counted
from dsviz.check.histories.reading import Reading
from dsviz.check.histories.recorded import read_history, shown_path
from dsviz.check.histories.second_reading import judged_as_read
from dsviz.check.linearizability_search.race import Budget
from dsviz.check.words import count_clients
from dsviz.errors import DsvizError


def judge_files(
    paths: Iterable[str | os.PathLike[str]],
    out: TextIO | None = None,
    err: TextIO | None = None,
    budget: Budget | None = None,
    reading: Reading | None = None,
) -> int:
    """Judge recorded histories and print one line a file to `out` (default: sys.stdout).

    The line ends with one of ``linearizable (84 operations, 5 clients)``, ``not linearizable:``
    with the reason and the shortest window of operations that shows it, or ``undecided`` with the
    budget that ran out. What a history leaves open is read as `reading` says, and where it decides
    the verdict, the line says so. A file that cannot be judged gets one sentence on `err` (default:
    sys.stderr) instead, and the others are still judged.

    Returns the exit status: 0 when every file was judged, whatever the verdicts; else 2.
    """
    status = 0
    for path in paths:
        try:
            line = _judge(path, budget or Budget(), reading or Reading())
        except DsvizError as error:
            print(error, file=err or sys.stderr, flush=True)
            status = 2
        else:
            print(f"{shown_path(path)}: {line}", file=out or sys.stdout, flush=True)
    return status


def _judge(path: str | os.PathLike[str], budget: Budget, reading: Reading) -> str:
    history, model = read_history(path, reading)
    if not history:
        raise DsvizError(
            f"{shown_path(path)}: the history has no client operations, so there is nothing to "
            "check"
        )
    found, note = judged_as_read(history, model, reading, budget)
    if found.status == "undecided":
        return f"undecided ({budget})"
    note = note and f"; {note}"
    if found.status == "ok":
        operations = counted(len(history), "operation")
        return f"linearizable ({operations}, {counted(count_clients(history), 'client')}){note}"
    return f"not linearizable: {found.sentence}{note}"
