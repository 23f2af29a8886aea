"""Looks for the cause of a failure in a student's notebook: see `dsviz.grading._diagnosis.blame`.

It is a process of its own, so that the reference solution never reaches the student's kernel.
"""

from __future__ import annotations

import json
import pickle
import sys
from contextlib import redirect_stdout
from dataclasses import replace

from dsviz.grading._diagnosis.blame import Blame, in_this_process
from dsviz.grading._search.judging import step_runs
from dsviz.grading.kit.explain import FailingRun
from dsviz.grading.lab import Case, Cause, Failure, lab_named
from dsviz.grading.run import Runs, _first_violation, judged
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario


def cause(question: FailingRun) -> Cause | None:
    """Return the cause of the failure. There is none if the code as it is written does not fail."""
    lab = replace(
        lab_named(question.lab), visible_seeds=question.seeds[0], hidden_seeds=question.seeds[1]
    )
    check = next(
        one for one in lab.checks if (one.name, one.step) == (question.check, question.step)
    )
    if question.replays:
        name, recipes = question.replays
        check = next(one for one in lab._searches if one.name == name).replaying(check, recipes)
    if question.of_step is not None:
        step = lab.checks[question.of_step]
        check = next(one for one in step_runs(lab, check) if one._of_step is step)
    with in_this_process(question.code, check) as (classes, _):
        nodes = {
            name: node if isinstance(node, Node) else classes[node.kind](**node.options)
            for name, node in question.nodes.items()
        }
        scenario = Scenario(question.name, nodes, question.duration, question.network)
        scenario = replace(scenario, faults=question.faults, sync_ms=question.sync_ms)
        case = Case("", scenario, question.seed, waived=question.waived)
        trace, verdict = judged(check, case)
        verdict = _first_violation(lab, check, case, trace, verdict, Runs())
    if verdict.sentence != question.sentence:
        return None
    failure = Failure(lab, check, question.hidden, question.position, case, trace, verdict)
    return Blame(question.code, in_this_process)(failure)


if __name__ == "__main__":
    with redirect_stdout(sys.stderr):  # a student's handlers may print
        found = cause(pickle.loads(sys.stdin.buffer.read()))
    print(json.dumps(found))
