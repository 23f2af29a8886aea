"""A shrunk counterexample still shows the bug: correct code would not fail in it the same way."""

from dataclasses import replace
from random import Random

import pytest
from labtools import answers, guided_labs
from marked import solution
from search import failed_check

from dsviz.grading.run import Runs, _parts, _reduced, _required, judged
from dsviz.grading.source import compiled, executed

LABS = guided_labs()
SHARES = ((1, 0), (1, 0.2), (1, 0.5), (1, 0.8), (0, 1), (0.5, 1))  # of faults, and of operations


def false_failures(check, case, random):
    """Yield the violations in random parts of a passing case, if shrinking could arrive at them."""
    parts, runs = _parts(case.scenario), Runs()

    def run(kept):
        some = tuple(part for part in parts if id(part[1]) in kept)
        return judged(check, replace(case, scenario=_reduced(case.scenario, some)), runs)

    for faults, operations in SHARES:
        kept = {
            id(item)
            for owner, item in parts
            if random.random() < (faults if owner == "fault" else operations)
        }
        trace, verdict = run(kept)
        if verdict.status == "violated":
            again = run(kept | _required(check, parts, trace, verdict, runs))[1]
            if (again.status, again.check) == ("violated", verdict.check):
                yield f"{check.name}, {case.name}: {again.check}: {again.sentence}"


@pytest.mark.parametrize("lab", LABS.values(), ids=list(LABS))
def test_shrinking_cannot_make_the_reference_fail(lab):
    classes, random = executed(compiled(solution(lab).code())), Random(1)
    found = []
    for check in (one for one in lab.checks if one.visible):
        cases = {case.name: case for case in lab.cases(check, classes, False) if not case.attack}
        for case in cases.values():
            found += false_failures(check, case, random)
    assert not found, "\n".join(["mark these properties with relies_on:", *found])


def test_the_counterexample_of_a_broken_rebuild_has_the_rebuild():
    [bug] = [one for one in answers("wrong", "10-cqrs") if one.name == "never_goes_back"]
    mark = failed_check(bug.lab, bug.code(), "rebuild")
    assert "long after the rebuild" in mark.sentence
    assert "rebuild" in {op.f for op in mark.trace.history()}
