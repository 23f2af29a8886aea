"""Explains a failing run in a student's notebook.

Its cause is looked for in another process, so that the solution never reaches the student's.
"""

from __future__ import annotations

import json
import os
import pickle
import subprocess
import sys
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.grading.kit import packed
from dsviz.grading.lab import Case, Cause, Failure, Lab
from dsviz.sim.faults import Fault
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.trace import Trace

PACKAGES = Path(__file__).parents[3]
LIMIT_S = 20.0
NESTED = "DSVIZ_DIAGNOSING"  # set in that process: a cell that calls check() must not start another


class Written(NamedTuple):
    """Stands for a node whose class the learner writes."""

    kind: str
    options: Mapping[str, Any]


class FailingRun(NamedTuple):
    """A run that failed, to be made again with a right answer."""

    lab: str
    nodes: Mapping[str, Node | Written]
    duration: float
    network: Network
    faults: tuple[Fault, ...]
    sync_ms: float
    seed: int
    name: str  # of the scenario
    sentence: str  # of the verdict
    waived: tuple[str, ...]
    check: str
    hidden: bool
    position: int
    seeds: tuple[tuple[int, ...], tuple[int, ...]]  # visible, hidden
    code: Mapping[str, str]
    step: str | None = None  # a step may have the same name as a graded check
    replays: tuple[str, Sequence[tuple[int, ...]]] | None = None  # if a search found it
    of_step: int | None = None  # for finished classes in a step's run: its check's index


def explain(lab: Lab, case: Case, trace: Trace, verdict: Verdict) -> str:
    """Say who caused an error in a given node; empty if it was not one of the student's."""
    return _left_out(lab, case, trace, verdict) if verdict.check == "no errors" else ""


def cause_in_another_process(code: Mapping[str, str], failure: Failure) -> Cause | None:
    """Return the cause of a failure of the student's own `code`, which runs without a sandbox."""
    lab, check, hidden, position, case, _, verdict = failure
    if NESTED in os.environ or lab.is_declared or not packed.has_solution(lab.slug):
        return None
    scenario = case.scenario
    nodes: dict[str, Any] = dict(scenario.nodes)
    for name, node in nodes.items():
        if type(node).__name__ in check.needs:
            nodes[name] = Written(type(node).__name__, vars(node))
    question = FailingRun(
        lab=lab.slug,
        nodes=nodes,
        duration=scenario.duration,
        network=scenario.network,
        faults=scenario.faults,
        sync_ms=scenario.sync_ms,
        seed=case.seed,
        name=scenario.name,
        sentence=verdict.sentence,
        waived=case.waived,
        check=check.name,
        hidden=hidden,
        position=position,
        seeds=(lab.visible_seeds, lab.hidden_seeds),
        code=dict(code),
        step=check.step,
        replays=check._replays,
        of_step=lab.checks.index(check._of_step) if check._of_step else None,
    )
    try:
        asked = pickle.dumps(question)
    except (pickle.PicklingError, AttributeError, TypeError):  # a node that cannot be sent
        return None
    found = json.loads(_answer(asked) or "null")
    return Cause(*found) if found else None


def _left_out(lab: Lab, case: Case, trace: Trace, verdict: Verdict) -> str:
    """Say which node of the learner's sent a given node too little; empty if that was not it."""
    written = {n for n, node in case.scenario.nodes.items() if type(node).__name__ in lab.classes}
    stopped = trace.event(verdict.events[0])
    if stopped.node in written or "has no field" not in verdict.sentence:
        return ""
    src = getattr(trace.event(stopped.cause).data, "src", None) if stopped.cause >= 0 else None
    return f"{src} left that field out of its message" if src in written else ""


@cache  # several checks may fail in the same run
def _answer(question: bytes) -> str:
    command = [sys.executable, "-P", "-m", "dsviz.grading.kit.right_answer"]
    env = os.environ | {"PYTHONPATH": str(PACKAGES), NESTED: "1"}
    try:
        done = subprocess.run(
            command, input=question, capture_output=True, env=env, timeout=LIMIT_S, check=True
        )
    except (OSError, subprocess.SubprocessError):  # as in a browser, which has no processes:
        return ""  # the counterexample is worth more than its explanation
    return done.stdout.decode()
