"""The text of a failed check: which violation it reports, its origin, and what it leaves out."""

import re
from dataclasses import replace

import pytest
from labtools import answers, independent_bugs
from marked import result

from dsviz.check.verdict import Verdict
from dsviz.classroom.workers.feedback import page
from dsviz.concepts.consumer_groups.lab import _situations as cases
from dsviz.grading._checking.scoring import scored
from dsviz.grading._feedback.report import Report
from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading.lab import Case, Check, Lab, Mark, Result, Rule, lab_named, table
from dsviz.grading.properties import no_errors
from dsviz.grading.run import judged, run_check
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Duplicate, Restart
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario

LOGS = "08-leader-follower-replication"
GROUPS = "16-consumer-groups"


def answer(slug, name):
    return next(one for one in answers("wrong", slug) + independent_bugs(slug) if one.name == name)


def first_failure(slug, name):
    return next(mark for mark in result(answer(slug, name), brief=True).marks if not mark.ok)


def html(marks):
    return page(Result("lab", tuple(marks)), "", "", "").split("<main>")[1].split("</main>")[0]


# A small lab ------------------------------------------------------------------------------------


class Counter(Node):
    """Counts requests in memory, and raises `error` at 50 ms."""

    step, error = 1, None

    def on_start(self):
        self.count = 0
        self.set_timer("fail", 50)

    def on_add(self, msg):
        self.count += self.step
        self.reply(msg, "ok", value=self.count)

    def on_timer_fail(self):
        if self.error:
            raise self.error


def counts(trace):
    for number, op in enumerate(trace.history(), 1):
        if op.status == "ok" and op.result != number:
            return Verdict("counts", "violated", f"add {number} gave {op.result}", op.return_ms)
    return Verdict("counts", "ok", "")


def stays_up(trace):
    """Dates its violation before the crash that causes it."""
    crashed = any(row[2] == "crash" for row in trace.rows)
    return Verdict("counts", "violated" if crashed else "ok", "it did not stay up", 1.0)


def counted(counter, judge=counts, faults=(), cost=False):
    client = Client(operations=tuple(Op("add", "x", to="s", at=at) for at in (10, 30)))
    case = Case("adds", Scenario("adds", {"c": client, "s": counter}, 100, faults=faults), 1)
    check = Check("adds", 1, (no_errors, judge), lambda *_: [case], ("Counter",))
    rules = {"counts": Rule(1, cost=cost), "no errors": Rule(2)}
    lab = Lab("adds", "", {}, (check,), (), (), rules=rules)
    return run_check(lab, check, {}, False, author=Reporter({}))


# The first violation ----------------------------------------------------------------------------


def test_a_violation_is_reported_rather_than_the_exception_that_follows():
    mark = first_failure(LOGS, "has_all_that_it_has")
    assert (mark.report.rule, mark.breach) == (2, True)
    assert "IndexError" not in mark.sentence


def test_a_notebook_finds_the_cause_of_a_violation_before_an_exception():
    bug = answer(LOGS, "has_all_that_it_has")
    check = next(check for check in bug.lab.checks if check.name == "logs agree")
    mark = run_check(bug.lab, check, executed(compiled(bug.code())), False)
    assert "Follower.on_entries alone" in mark.report.cause


@pytest.mark.parametrize(
    ("options", "rule"), [({}, 1), ({"cost": True}, 2), ({"judge": stays_up}, 2)]
)
def test_neither_a_cost_nor_a_consequence_of_the_crash_replaces_an_exception(options, rule):
    mark = counted(Counter(step=2, error=KeyError), **options)
    assert (mark.report.rule, mark.breach) == (rule, True)


def test_unwritten_code_is_reported_rather_than_an_earlier_violation():
    assert counted(Counter(step=2, error=NotImplementedError)).sentence.startswith("not yet: ")


# The origin -------------------------------------------------------------------------------------


def test_a_write_whose_sync_a_crash_interrupted_is_the_origin_and_the_first_event():
    mark = first_failure("04-quorum", "known_version_is_not_synced")
    report = mark.report
    node, _, rest = report.origin.partition(" crashed at ")
    time = rest.partition("AbdReplica.on_store had written “data” at ")[2].partition(" and")[0]
    assert "before its sync had finished" in report.origin
    assert "had not synced" not in report.origin
    assert report.events[0].startswith(f"{time}: {node} received")
    assert report.origin in " ".join(table([mark]).split())
    assert report.origin in html([mark])


@pytest.mark.parametrize(
    ("slug", "name", "origin"),
    [
        (
            "03-failover",
            "trusts_the_lease",
            "The “append” that s1 sent to storage at 193 ms was delayed until 495 ms, when storage "
            "(FencedStorage.on_append) wrote “state” and synced its disk.",
        ),
        (
            "09-event-sourcing",
            "forgets_its_requests",
            "The “appended” that store sent to h2 at 158 ms was lost.",
        ),
        ("04-quorum", "m1_no_write_back", ""),  # its lost messages only set the stage
        ("04-quorum", "never_asks_again", ""),  # no single lost message is enough
    ],
)
def test_a_message_is_the_origin_only_if_the_failure_needs_it(slug, name, origin):
    assert first_failure(slug, name).report.origin == origin


def test_a_restart_with_an_empty_disk_is_an_origin():
    report = counted(Counter(), faults=(Crash("s", 20), Restart("s", 25))).report
    said = "Node s crashed at 20 ms, and restarted at 25 ms with an empty memory."
    assert report.origin == said


def test_a_duplicate_is_an_origin():
    report = counted(Counter(), faults=(Duplicate(1.0, "c", "s", 0, 20),)).report
    assert report.origin.startswith("The “add” that c sent to s at 10 ms arrived a second time at")


def test_a_fault_that_the_failure_does_not_need_is_no_origin():
    assert counted(Counter(step=2), faults=(Crash("s", 2), Restart("s", 5))).report.origin == ""


# The comparison with the reference --------------------------------------------------------------


def test_a_wrong_reply_is_compared_with_the_reply_to_the_same_request():
    cause = first_failure("01-immutability", "second_read_keeps_first_lease").report.cause
    assert "sent “gone” to auditor; a correct solution sent “page” to auditor" in cause


def test_a_difference_that_did_not_lead_to_the_violation_is_left_out():
    cause = first_failure(LOGS, "m3_cuts_on_every_append").report.cause
    part = "Truncator.store_entries"
    assert cause == (
        f"The failure disappears when {part} alone is replaced by a correct one. "
        "See step 6 and its hints."
    )


# Hints ------------------------------------------------------------------------------------------


def test_writes_kept_from_an_earlier_epoch_get_a_hint_about_becoming_the_leader():
    assert "becomes the leader again" in first_failure(LOGS, "keeps_old_requests").advice


def test_a_join_that_starts_no_session_fails_a_visible_check():
    mark = first_failure(GROUPS, "join_starts_no_session")
    assert mark.name in [check.name for check in lab_named(GROUPS).checks if check.visible]
    assert "right after it joins" in mark.advice


def test_a_member_that_an_old_session_removes_after_it_joins_gets_the_same_hint():
    lab, code = lab_named(GROUPS), answer(GROUPS, "join_starts_no_session").code()
    cancels = 'self.cancel_timer("session", member=msg.src)'
    assert cancels in code["given"]
    code["given"] = code["given"].replace(cancels, "pass")
    case = cases.storm(executed(compiled(code)), 103)
    trace, verdict = judged(lab.checks[-1], case)
    assert verdict.check == "one owner"
    assert "right after it joins" in lab.told(case, trace, verdict)[1]


# One report for each bug ------------------------------------------------------------------------


def failed(name, check, part="", sentence=""):
    cause = part and f"The failure disappears when {part} alone is replaced by a correct one."
    cause += part and f" The two runs differ here: {name}."
    report = Report(1, check, f"Violation {name}.", "seed 1", (), (), cause, "")
    verdict = Verdict(check, "violated", sentence)
    return Mark(name, 0, 1, f"run {name}", verdict=verdict, report=report)


@pytest.mark.parametrize(
    ("first", "second", "once"),
    [
        (("durable",), ("durable",), True),
        (("durable", "A.f"), ("durable",), True),
        (("durable", "A.f"), ("ordered", "A.f"), True),
        (("durable",), ("ordered",), False),
        (("durable", "A.f"), ("durable", "A.g"), False),
        (("no errors", "", "s crashed at 1 ms in f"), ("no errors", "", "t at 2 ms in f"), True),
        (("no errors", "", "s crashed at 1 ms in f"), ("no errors", "", "s at 1 ms in g"), False),
    ],
)
def test_one_bug_is_reported_once(first, second, once):
    marks = [failed("a", *first), failed("b", *second)]
    for text in (table(marks), html(marks)):
        assert "Violation a." in text
        assert ("Violation b." not in text) is once
        assert ("Probably the same bug as in “a”" in text) is once


# Adjusted points --------------------------------------------------------------------------------


def test_a_passed_check_says_why_its_points_are_withheld():
    marks = [Mark("a", 0, 1, "", breach=True), Mark("b", 5, 5, ""), Mark("c", 2, 2, "passed.")]
    found = scored(lab_named(LOGS), marks, [Mark("numbers", 2, 2, "")], run=None)
    said = "2 points are withheld because your code breaks a rule in another check."
    assert (found.marks[2].points, found.marks[2].sentence) == (0, f"passed. {said}")
    for text in (table(found.marks), html(found.marks)):
        assert text.count(f"Passed. {said}") == 1


def test_a_failed_check_says_why_it_has_points():
    marks = [replace(failed(name, "durable"), max=5) for name in "ab"]
    found = scored(lab_named(LOGS), marks, [], lambda step: Mark("", 0, 0, "", holds=True))
    for text in (" ".join(table(found.marks).split()), html(found.marks)):
        assert "5 points are given instead for the steps that you finished." in text
        assert "5/5" not in text.replace(" ", "")
        assert "1 point is given instead for the steps that you finished." in text
        assert "Violation b." not in text


def test_the_table_adds_up_and_the_note_names_the_steps_that_remain():
    lab, marks = lab_named("00-your-first-node"), [Mark("faults", 0, 10, "not yet.")]
    left = ("broadcast", "snapshot")
    found = scored(lab, marks, [], lambda check: Mark("", 0, 0, "", holds=check.step not in left))
    assert table(found.marks).split()[-3:] == ["finished", "steps", f"+{found.points}"]
    assert re.findall(r"step (\d)", found.notes[0]) == ["7", "8"]
    assert "finished steps" not in table(marks)
