"""A sentence of a lab's feedback does not begin with a node's one-letter id."""

import re
from types import SimpleNamespace

import pytest
from grading.test_slips import checked
from labtools import guided_labs
from marked import solution

from dsviz.grading._feedback.evidence import faults_in_words
from dsviz.grading._feedback.names import _cast_of, with_subject_named
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import Submission
from dsviz.lesson._lab._check import counterexample_player
from dsviz.sim.faults import Crash, Partition

LAB = lab_named("08-leader-follower-replication")
NODES = ("a", "b", "c", "x", "s1", "ctl")
BARE_ID = re.compile(r"(?:^|[.?] )([a-z])(?:'s)? ")

every_lab = pytest.mark.parametrize("slug", guided_labs())


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("a crashed at 22 ms.", "Server a crashed at 22 ms."),
        ("a read w1.", "Server a read w1."),
        ("b's disk stalls.", "Server b's disk stalls."),
        ("c, a and ctl lose power.", "Nodes c, a and ctl lose power."),
        ("c, which leads, sent w1 and w2.", "Server c, which leads, sent w1 and w2."),
        ("x crashed.", "Node x crashed."),
    ],
)
def test_a_one_letter_subject_is_named(text, named):
    assert with_subject_named(LAB, SimpleNamespace(nodes=NODES), text) == named


@pytest.mark.parametrize(
    "text",
    ["s1 crashed.", "ctl chose a.", "a reader saw w1.", "a bit flips.", "y is lost.", ""],
)
def test_other_ids_articles_and_values_stay(text):
    assert with_subject_named(LAB, SimpleNamespace(nodes=NODES), text) == text


def test_a_partition_is_not_taken_for_a_node():
    trace = SimpleNamespace(nodes=NODES, faults=(Partition(("a",), ("b",), 5, 9), Crash("a", 22)))
    partition, crash = (with_subject_named(LAB, trace, one) for one in faults_in_words(trace))
    assert partition.startswith("A network partition separates a from b")
    assert crash == "Server a crashes at 22 ms."


def test_a_failed_check_and_its_player_name_the_server_and_the_run_keeps_its_id():
    step = LAB._guide.steps[0]
    cells = dict(solution(LAB).cells)
    cells[step.id] = cells[step.id].replace("self.save(", "bool(")
    failed = checked(Submission(LAB, cells), next(c for c in LAB.checks if c.step == step.id))
    assert failed.report.violation.startswith("Server a ")
    assert not BARE_ID.search(f"{failed.report.violation} {failed.report.origin}")
    (shown,) = counterexample_player(LAB, failed).verdicts
    assert shown.sentence.startswith("Server a ")
    assert failed.verdict.sentence.startswith("a ")
    assert ("a" in failed.trace.nodes, failed.trace._cast) == (True, {})


@every_lab
def test_every_one_letter_id_has_a_name_that_contains_it(slug):
    lab = lab_named(slug)
    classes = executed(compiled(solution(lab).code()))
    cases = (case for check in lab.checks for case in check.cases(classes, (1,)))
    ids = {id for case in cases for id in case.scenario.nodes if len(id) == 1}
    assert {id: one["name"].split()[-1] for id, one in _cast_of(lab).items()} == {i: i for i in ids}


@every_lab
def test_no_sentence_of_a_step_begins_with_one(slug):
    texts = (
        text for step in lab_named(slug)._guide.steps for text in (step.passed, *step.hints[:2])
    )
    ids = set(_cast_of(lab_named(slug)))
    assert [text for text in texts if ids.intersection(BARE_ID.findall(text))] == []
