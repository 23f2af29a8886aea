"""Lab 16: its questions, what it gives, and what its judges see. All that holds for every lab is in
test_labs.py."""

import dataclasses
import json
from pathlib import Path

import pytest
from formulas import consumer_groups as formulas
from labtools import ROOT, answers

from dsviz.concepts.consumer_groups.lab import _situations as cases
from dsviz.concepts.consumer_groups.lab._cluster import (
    HEARTBEAT,
    SESSION,
    Partner,
    coordinated,
    partners,
)
from dsviz.concepts.consumer_groups.lab._coordinator_properties import asks_for_little, served
from dsviz.concepts.consumer_groups.lab._history import acts
from dsviz.concepts.consumer_groups.lab._properties import ALL
from dsviz.grading.lab import lab_named
from dsviz.grading.run import bounded, judged, run_check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import read_submission
from dsviz.sim.faults import Crash, Delay

LAB = lab_named("16-consumer-groups")
MASTER = ROOT / "solutions" / LAB.slug / f"{LAB.slug}.ipynb"


@pytest.fixture(scope="module")
def solution():
    return executed(compiled(read_submission(MASTER).code()))


@pytest.mark.parametrize(
    ("answer", "remark"),
    [
        (24, None),
        (24.0, None),
        (144, "when all 24 stop"),
        (72, "nobody takes over"),
        (12, "a restart is two changes"),
        (6, "how many partitions stop"),
        (True, "not a number"),
        (None, "not yet answered"),
    ],
)
def test_feedback_on_the_cooperative_protocol(answer, remark):
    said = LAB.questions[0].items[0].problem(answer)
    assert said is None if remark is None else remark in said


@pytest.mark.parametrize(
    ("answer", "remark"),
    [
        (1, None),
        (1.0, None),
        (0.5, "once when it is back"),
        (3, "for how long"),
        ("1 s", "not a number"),
        (None, "not yet answered"),
    ],
)
def test_feedback_on_the_break_even(answer, remark):
    said = LAB.questions[0].items[1].problem(answer)
    assert said is None if remark is None else remark in said


def test_the_cooperative_cost_is_that_of_the_formula():
    silence = formulas.restart_silence(24, 6, 0.5, 3)
    question = LAB.questions[0].items[0]
    assert question.problem(silence["cooperative"]) is None
    assert "the eager cost" in question.problem(silence["eager"])
    assert "the static cost" in question.problem(silence["static"])


def test_static_ids_break_even_where_the_question_says():
    silence = formulas.restart_silence(24, 6, 0.5, 1.0)
    assert silence["static"] == silence["cooperative"]


def test_the_notebook_gives_what_the_judge_gives():
    cells = json.loads(Path(MASTER).read_text(encoding="utf-8"))["cells"]
    given = next("".join(cell["source"]) for cell in cells if cell["id"] == "given")
    assert given.strip() == LAB.given.strip()


def test_the_judge_and_the_lab_mean_the_same_times(solution):
    assert (solution["HEARTBEAT"], solution["SESSION"]) == (HEARTBEAT, SESSION)


def test_every_situation_is_there_once(solution):
    names = [case.name for case in cases.directed(solution, 1)]
    assert len(set(names)) >= 25
    swept = {name for name in names if names.count(name) > 1}
    assert swept == {
        "the coordinator loses power as a generation begins",
        "the coordinator loses power as members commit",
    }


def test_the_situations_are_what_they_are_called(solution):
    """Each directed case brings about what it is named after, or it would judge nothing."""
    zombie = bounded(cases.zombie(solution, 1).scenario, 1)[0]
    refused = [
        act
        for act in acts(zombie)
        if act.what == "sent" and act.msg.kind == "committed" and act.msg.status != "ok"
    ]
    assert refused
    dead = bounded(cases.dies_in_barrier(solution, 1).scenario, 1)[0]
    [crash] = [act.time for act in acts(dead) if act.what == "crash"]
    asked = [a.time for a in acts(dead) if a.what == "sent" and a.msg.kind == "revoke"]
    assert any(crash - 1000 < at < crash for at in asked)
    lost = bounded(cases.unheard(solution, 1, "coord", "c4").scenario, 1)[0]
    assert any(row[2] == "drop" and row[5].kind == "assign" for row in lost.rows)


def test_a_storm_has_fourteen_members_and_many_generations(solution):
    trace = bounded(cases.storm(solution, 3).scenario, 3)[0]
    assert sum(role == "member" for role in trace.nodes.values()) == 14
    generations = {
        a.msg.generation for a in acts(trace) if a.what == "sent" and a.msg.kind == "assign"
    }
    assert len(generations) >= 10


def tables_solution():
    """Return the code of the correct answer that the next two tests modify."""
    return dict(next(one for one in answers("right", LAB.slug) if one.name == "tables").code())


@pytest.mark.parametrize("fields", [{"generation": 1}, {"generation": "1", "offsets": {}}])
def test_a_message_without_its_fields_is_named(fields):
    code = tables_solution()
    body = ", ".join(f"{name}={value!r}" for name, value in fields.items())
    code["join"] = code["join"].replace("generation=self.generation, offsets=begin", body)
    check = next(check for check in LAB.checks if check.name == "one owner in each generation")
    given = run_check(LAB, check, executed(compiled(code)), hidden=False)
    assert "a message 'assign' that coord sent to c1" in given.sentence
    assert "Compare it with the fields that the lab lists for this message." in given.sentence


def test_a_coordinator_that_gives_nothing_gets_nothing():
    """Nobody is robbed where nobody owns anything: every check asks that partitions go on."""
    code = tables_solution()
    code["join"] = code["join"].replace("        self.deal()\n", "", 1)
    classes = executed(compiled(code))
    lab = dataclasses.replace(LAB, hints=(), hidden_seeds=(1,), visible_seeds=(1,))
    for check in lab.checks:
        if check.points:
            assert not run_check(lab, check, classes, hidden=True).ok, check.name


def test_a_member_that_joins_at_the_moment_a_generation_begins_is_of_the_next_one(solution):
    """Here c2's request comes in the same millisecond fraction in which generation 8 begins."""
    check = dataclasses.replace(LAB.checks[-1], properties=ALL)
    _, verdict = judged(check, cases.bad_links(solution, 30331))
    assert verdict.ok, verdict.sentence


@pytest.mark.parametrize("removes", [True, False])
def test_the_deadline_starts_when_a_delayed_heartbeat_of_a_crashed_member_arrives(removes):
    """c1 crashes at 5,100 ms, but its last heartbeat renews its session at 7,905 ms."""
    code = dict(read_submission(MASTER).code())
    if not removes:
        code["session"] = code["session"].replace("del self.members[member]", "return")
    members = {**partners(3), "c1": Partner(gives_back=600.0), "c4": Partner(starts=5000.0)}
    faults = (Delay(2900, "c1", "coord", at=5000, duration=1), Crash("c1", at=5100))
    trace = coordinated(executed(compiled(code)), "late", members, 15_000.0, *faults).run(1)
    assert served(trace).ok == removes
    assert asks_for_little(trace).ok


@pytest.mark.parametrize("name", ["obeys_an_old_revoke", "stops_on_any_revoke"])
def test_a_member_that_mishandles_a_revoke_gets_a_hint_of_its_own(name):
    answer = next(one for one in answers("wrong", LAB.slug) if one.name == name)
    check = next(check for check in LAB.checks if check.name == "every partition goes on")
    given = run_check(LAB, check, executed(compiled(answer.code())), hidden=False)
    assert answer.about["hint"] in given.sentence
