"""The capstone runs on a learner's own Raft from lab 11, and grades that cell too."""

import dataclasses

import pytest
from labtools import ROOT, independent_solutions, notebook, written
from marked import solution

from dsviz.grading._in_kernel.program import program
from dsviz.grading.grade import grade
from dsviz.grading.lab import lab_named, table
from dsviz.grading.run import Runs, run_check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import read_submission

LAB, LAB_11 = lab_named("F-your-own-etcd"), lab_named("11-consensus")
# Solution b changes the messages: its leader never tells the followers what is committed.
RAFTS = {one.name: one.code() for one in independent_solutions(LAB_11.slug) if one.name != "b"}
RAFTS["reference"] = solution(LAB_11).code()


def submission(folder, raft):
    cells = solution(LAB).cells | {"raft": raft}
    return read_submission(written(folder, notebook(LAB.slug, cells)))


def failures(code, checks):
    classes, runs = executed(compiled(code)), Runs()
    marks = [run_check(LAB, one, classes, False, runs=runs, explain=False) for one in checks]
    return [mark.sentence for mark in marks if not mark.holds]


@pytest.mark.parametrize("name", RAFTS)
def test_a_pasted_raft_passes_every_step_and_still_works_when_joined(name, tmp_path):
    code = submission(tmp_path, program(LAB_11._guide, RAFTS[name])).code()
    assert "on_read" in code["raft"]
    assert failures(code, [check for check in LAB.checks if check.step]) == []
    joined = {"given": LAB.given, "": program(LAB._guide, code)}
    assert failures(joined, [check for check in LAB.checks if check.step == "install"]) == []


@pytest.mark.parametrize("name", RAFTS)
def test_a_pasted_raft_passes_the_graded_checks_in_the_sandbox(name, tmp_path):
    pasted = submission(tmp_path, program(LAB_11._guide, RAFTS[name]))
    visible = dataclasses.replace(LAB, checks=tuple(one for one in LAB.checks if one.visible))
    found = grade(dataclasses.replace(pasted, lab=visible))
    assert found.points == found.max == 7, table(found.marks)


def test_a_bug_in_the_starter_cell_counts(tmp_path):
    raft = solution(LAB).cells["raft"].replace(" and msg.last_log >= self.last_log()", "")
    failover = [check for check in LAB.checks if check.name == "failover"]
    assert failures(submission(tmp_path, raft).code(), failover)


def test_the_starter_is_handed_out_without_the_client_steps_of_lab_11():
    code = read_submission(ROOT / "labs" / LAB.slug / f"{LAB.slug}.ipynb").code()
    assert code["raft"] == solution(LAB).code()["raft"]
    raft = executed(compiled(code))["Raft"]
    assert not hasattr(raft, "on_write")
    assert not hasattr(raft, "on_read")
