"""The points for a declared lab, where better work has to get more. See docs/own-lab-grading.md."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import NamedTuple

from dsviz.grading._declared.search import CALM
from dsviz.grading._feedback.evidence import SENT
from dsviz.grading.lab import Case, Check, Classes, Lab, Mark, Result, rounded
from dsviz.grading.run import Runs
from dsviz.grading.submission import Submission
from dsviz.trace import Trace


class Shares(NamedTuple):
    """The percentage of its points that a check gives if it `holds`, and if it `fails`."""

    holds: int
    fails: int


#: Code that does little violates few checks, so failing without faults earns a quarter at most.
WITHOUT_FAULTS = Shares(25, 10)
WITH_FAULTS = Shares(65, 30)  # between that quarter and the 70% that pass


def declared_result(
    submission: Submission, marks: Sequence[Mark], runs: Runs, run: Callable[[Check], Mark]
) -> Result:
    """Return the result for the marks of all `runs`. `run` marks one more check."""
    lab = submission.lab
    if all(mark.holds or mark._needs_review for mark in marks):  # a check's bug costs no others
        return Result(lab.slug, tuple(marks))
    broken = tuple(mark.name for mark in marks if mark._needs_review)

    def calm(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
        cases = islice(lab.checks[0].cases(classes, seeds), CALM)
        return (replace(case, waived=broken) for case in cases)

    judges = dict.fromkeys(judge for check in lab.checks for judge in check.properties)
    works = run(replace(lab.checks[0], properties=tuple(judges), cases=calm)).holds
    blank = lab._custom.blank
    if blank and all(submission.cells.get(id, "").strip() == blank[id].strip() for id in blank):
        return _credited(lab, marks, False, 0)
    traces = (one for one in runs.traces() if one.seed < CALM and not one.faults)
    return _credited(lab, marks, works, max((_done(lab, one) for one in traces), default=0))


def _credited(lab: Lab, marks: Sequence[Mark], works: bool, done: float) -> Result:
    """Return the result of code that has failed a check.

    `works` is whether it has passed the runs without faults, and `done` the share of their
    operations that it has completed.
    """
    shares, scale = (WITH_FAULTS, 1.0) if works else (WITHOUT_FAULTS, done)
    when = "only in runs with faults" if works else "in a run without faults"
    note = (
        f"Your code fails {when}, so a check that holds gives {shares.holds}% of its points, and "
        f"any other {shares.fails}%"
    )
    if not scale:
        note = "Your code gets no points, because it completes no operation of its own, or no run"
    elif scale < 1:
        note += f". That is multiplied by {scale:.0%}, the share of the operations that succeed"

    def partial(mark: Mark) -> Mark:
        points = rounded(mark.max * (shares.holds if mark.holds else shares.fails) * scale / 100)
        return replace(mark, points=points, adjusted=points - mark.points, _is_partial=True)

    return Result(lab.slug, tuple(map(partial, marks)), (note,))


def _done(lab: Lab, trace: Trace) -> float:
    """Return the share of the solution's operations that have succeeded in a run."""
    workloads = lab._custom.measured["calm"]
    wanted = Counter[str](workloads[trace.seed % len(workloads)]["counts"])
    done = Counter(op.f for op in trace.history() if op.status == "ok")
    if wanted.total():
        return (wanted & done).total() / wanted.total()
    if trace.history():
        return float(bool(done))
    # A lab without clients has no operations, so any message of the student's nodes counts.
    own = {name for name, role in trace.nodes.items() if role in lab.classes}
    return float(any(row[2] in SENT and row[5].src in own for row in trace.rows))
