"""An exception that a beginner's slip causes is explained by the line with the slip."""

import pytest
from marked import solution

from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading.grade import mark
from dsviz.grading.lab import lab_named
from dsviz.grading.run import run_check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import Submission
from dsviz.lesson._lab._check import counterexample_player, player_of
from dsviz.lesson._lab._wording import _failure

FIRST, CHECKOUT, CACHE = "00-your-first-node", "05-idempotence", "23-caching"


def with_slip(slug, old, new):
    """Return the solution with one change, the check of that step, and the line that changed."""
    lab = lab_named(slug)
    cells = dict(solution(lab).cells)
    cell = next(name for name in lab.classes.values() if old in cells[name])
    line = cells[cell].partition(old)[0].count("\n") + 1
    cells[cell] = cells[cell].replace(old, new, 1)
    return Submission(lab, cells), next(one for one in lab.checks if one.step == cell), line


def checked(submission, check):
    code = submission.code()
    reporter = Reporter(code, lambda failure: None)
    return run_check(submission.lab, check, executed(compiled(code)), False, author=reporter)


@pytest.mark.parametrize(
    ("slug", "old", "new", "violation", "hint"),
    [
        (
            CACHE,
            'self.reply(request, "ok"',
            'self.reply(msg, "ok"',
            "sent “ok” to cache in ReadingApp.after_hit (line {line}), but cache has no handler",
            "here is the “hit” from cache",
        ),
        (
            CHECKOUT,
            "self.reply(buy,",
            "self.reply(msg,",
            "app sent “ok” to api1 in BasicCustomer.on_ok (line {line}), but api1 has no handler",
            "If “ok” is meant for api1, BasicCheckout needs a method on_ok.",
        ),
        (
            FIRST,
            'self.reply(msg, "added"',
            'self.reply(msg, "add_done"',
            "s1 sent “add_done” to client in BasicServer.on_add (line {line}), but client has no",
            "",
        ),
        (
            FIRST,
            "def on_add",
            "def on_ad",
            "s1 received “add” from client, but BasicServer has no on_add.",
            "Is BasicServer.on_ad (line {line}) misspelled?",
        ),
        (
            CHECKOUT,
            "def after_charge(",
            "def after_charged(",
            "the given code on api1 needed after_charge, which BasicCheckout does not have.",
            "Is BasicCheckout.after_charged (line {line}) misspelled?",
        ),
        (
            CACHE,
            ", value=request.value)",
            ")",
            "“update” to db in WritingApp.on_write (line {line}), but left out the field “value”",
            "",
        ),
        (FIRST, "self.total +=", "total +=", "on_add, line {line}", "Did you mean self.total?"),
    ],
)
def test_the_line_with_the_slip_is_named_in_the_notebook_and_by_the_grader(
    slug, old, new, violation, hint
):
    submission, check, line = with_slip(slug, old, new)
    report = checked(submission, check).report
    assert violation.format(line=line) in report.violation
    assert hint.format(line=line) in report.hint
    assert "DsvizError" not in report.violation
    assert mark(submission, check).report.violation == report.violation


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("self.total +=", "amount_so_far +="),  # no attribute has that name
        ("def on_add", "def handle_sale"),  # no method has a similar name
        ("self.total += msg.amount", "self.total += msg.value"),  # the grader's client sent it
    ],
)
def test_there_is_no_hint_that_does_not_fit(old, new):
    submission, check, _ = with_slip(FIRST, old, new)
    assert checked(submission, check).report.hint == ""


def test_a_field_that_one_of_the_learners_nodes_misses_may_be_the_fault_of_either():
    submission, check, line = with_slip(CHECKOUT, "receipt=msg.receipt", "receipt=msg.recipt")
    report = checked(submission, check).report
    assert f"in on_ok, line {line}" in report.violation
    assert report.hint.startswith("That message was sent by api1 in BasicCheckout.after_charge")


def test_an_exception_is_shown_once_and_without_a_rule_that_the_learner_has_not_met():
    submission, check, _ = with_slip(FIRST, "self.total +=", "total +=")
    failed = checked(submission, check)
    assert _failure(submission.lab, "Step 1 has not passed yet.", failed).note == ""
    case = failed.counterexample
    player = player_of(submission.lab, case, case.scenario.checks, (failed.trace, failed.verdict))
    assert (player.verdicts, player._view["notice"]) == ([], "")
    assert "Your code: a run in which no fault is injected" in repr(player)


def test_a_mistake_has_one_name_although_it_also_causes_an_exception():
    submission, check, _ = with_slip(FIRST, "self.pending.pop(msg.request_id)", "msg")
    failed = checked(submission, check)
    player = counterexample_player(submission.lab, failed)
    (shown,) = player.verdicts
    assert _failure(submission.lab, "", failed).note == f"This breaks rule 1: “{shown.label}”."
    assert (shown.check, player._view["notice"]) == (failed.verdict.check, "")
    assert "has no on_ok" in player.trace.select("crash")[0].data


def test_logging_in_a_node_that_keeps_its_own_log_is_explained_and_the_advice_works():
    line = "        self.voted_for = self.name\n"
    submission, check, _ = with_slip("11-consensus", line, f'{line}        self.log("here")\n')
    assert "write Node.log(self, text)" in checked(submission, check).report.violation
    assert "write Node.log(self, text)" in mark(submission, check).report.violation
    advised = f'{line}        Node.log(self, "here")\n'
    submission, check, _ = with_slip("11-consensus", line, advised)
    assert checked(submission, check).report is mark(submission, check).report is None


def test_calling_another_list_gets_no_advice_about_the_log():
    line = "        self.voted_for = self.name\n"
    submission, check, _ = with_slip("11-consensus", line, f"{line}        self.log[:]()\n")
    violation = checked(submission, check).report.violation
    assert "not callable" in violation
    assert "Node.log" not in violation
