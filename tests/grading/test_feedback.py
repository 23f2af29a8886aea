"""What a student is told about a failure, and the points for unfinished or unsafe work."""

import dataclasses
import json
import re

import pytest
from labtools import ROOT, independent_bugs
from marked import blamed, result, solution

from dsviz.classroom.workers.feedback import page
from dsviz.commands.grade import as_text
from dsviz.grading._checking.scoring import scored
from dsviz.grading._diagnosis.blame import Blame, in_this_process
from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading.grade import grade
from dsviz.grading.kit import packed
from dsviz.grading.lab import Mark, Result, all_labs, lab_named
from dsviz.grading.run import run_check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import Submission, read_submission

LAB = lab_named("11-consensus")
LOGS = next(check for check in LAB.checks if check.name == "what is reported stays")
BUGS = {bug.name: bug for bug in independent_bugs(LAB.slug)}


def marked(code):
    reporter = Reporter(code, Blame(code, in_this_process))
    return run_check(LAB, LOGS, executed(compiled(code)), False, author=reporter)


def test_the_report_gives_rule_faults_events_cause_and_hint_in_this_order():
    text = as_text(result(BUGS["have_is_own_length"]))
    headings = ("Rule 6 is broken:", "Faults (seed 1", "What your code did", "Cause:", "Hint:")
    places = [text.index(heading) for heading in headings]
    assert places == sorted(places)
    assert "when Replicator.on_append_entries alone is replaced" in " ".join(text.split())


def test_line_numbers_are_those_of_the_students_cell():
    code = solution(LAB).code()
    code["replicate"] = code["replicate"].replace("match_index=last_new", "match_index=99")
    event = marked(code).report.events[-1]
    handler, reply = re.search(r"in Replicator\.\w+ \(line (\d+)\).* on line (\d+)", event).groups()
    lines = code["replicate"].splitlines()
    assert "def on_append_entries" in lines[int(handler) - 1]
    assert '"append_reply"' in lines[int(reply) - 1]


def test_without_a_reference_only_the_cause_is_missing(monkeypatch, tmp_path):
    code = BUGS["have_is_own_length"].code()
    whole = marked(code).report
    monkeypatch.setattr(packed, "place", lambda slug: tmp_path / "absent.zip")
    assert whole.cause
    assert marked(code).report == dataclasses.replace(whole, cause="")


def test_nothing_is_blamed_when_no_single_part_explains_the_failure():
    code = solution(LAB).code()
    code["restrict"] = code["restrict"].replace("last_log >= self.last_log()", "True")
    code["replicate"] = code["replicate"].replace("match_index=last_new", "match_index=99")
    report = marked(code).report
    assert report.events
    assert report.cause == ""


def first_blamed(slug, name):
    bug = next(bug for bug in independent_bugs(slug) if bug.name == name)
    cause = next(mark for mark in result(bug).marks if not mark.ok).report.cause
    return blamed(cause) if cause else []


def test_a_helper_that_the_replacement_bypasses_is_named_with_its_caller():
    found = first_blamed("07-eventual-consistency", "saves_only_adds")
    assert found == ["RemovingCart.on_remove", "AddingCart.change"]


@pytest.mark.parametrize(
    ("slug", "name", "expected"),
    [
        ("08-leader-follower-replication", "have_off_by_one", ["SemiSyncLeader"]),
        ("06-load-balancing", "done_does_not_end_the_rest", ["CoolingDown"]),
        ("17-exactly-once", "seen_is_not_restored", ["DeduplicatingPartition"]),
    ],
)
def test_a_method_whose_replacement_tolerates_a_partners_fault_is_not_named(slug, name, expected):
    assert first_blamed(slug, name) == expected


@pytest.mark.parametrize(
    ("slug", "name", "method"),
    [
        ("07-eventual-consistency", "removal_is_not_counted", "RemovingCart.on_remove"),
        ("03-failover", "late_log_shortens_the_list", "Server.update_log"),
        ("11-consensus", "timer_reset_on_any_request", "Voter.on_request_vote"),
    ],
)
def test_an_isolated_method_is_named_alone(slug, name, method):
    assert first_blamed(slug, name) == [method]


@pytest.mark.parametrize(
    ("name", "outcome"), [("have_is_own_length", "Not passed: you need 7 points."), ("", "Passed.")]
)
def test_the_page_says_whether_the_lab_is_passed(name, outcome):
    found = result(BUGS[name]) if name else Result(LAB.slug, (Mark("all", 7, 10, "fine."),))
    assert f">{outcome}</p>" in page(found, LAB.title, "ada", "lab.ipynb")
    assert json.loads(json.dumps(found.to_dict()))["passed"] is (not name)


def unsolved(lab):
    return read_submission(ROOT / "labs" / lab.slug / f"{lab.slug}.ipynb").cells


@pytest.mark.parametrize(("steps", "points"), [(1, 1), (2, 1), (3, 2), (7, 3)])
def test_a_finished_step_earns_points(steps, points):
    """Ten steps share 4 points, rounded up."""
    cells = list(LAB.classes.values())[:steps]
    done = {cell: solution(LAB).cells[cell] for cell in cells}
    found = grade(Submission(LAB, unsolved(LAB) | done))
    assert found.points == points, as_text(found)
    assert found.points == sum(check["points"] for check in found.to_dict()["checks"])


SEVERAL = [lab for lab in all_labs().values() if len(set(lab.classes.values())) > 1]


@pytest.mark.parametrize("lab", SEVERAL, ids=lambda lab: lab.slug)
def test_the_first_class_alone_earns_points_but_does_not_pass(lab):
    first = lab._guide.steps[0].id if lab._guide else next(iter(lab.classes.values()))
    code = Submission(lab, unsolved(lab) | {first: solution(lab).cells[first]}).code()
    classes = executed(compiled(code))

    def run(check):
        return run_check(lab, check, classes, True, author=Reporter({}))

    answered = [Mark(one.name, one.points, one.points, "") for one in lab.questions]
    found = scored(lab, [run(check) for check in lab.checks if check.points], answered, run)
    assert sum(mark.points for mark in answered) < found.points <= 6


@pytest.mark.parametrize(("breach", "points"), [(True, 6), (False, 9)])
def test_a_broken_rule_caps_the_grade_and_a_cost_does_not(breach, points):
    marks = [Mark("a", 0, 1, "", breach=breach), Mark("b", 4, 4, ""), Mark("c", 3, 3, "")]
    found = scored(LAB, marks, [Mark("numbers", 2, 2, "")], run=None)
    assert found.points == points
    assert [mark.ok for mark in found.marks] == [False, True, True, True]
    assert bool(found.notes) is breach
