"""A grade's report follows the request that failed, and quotes the first step that fails."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from labtools import answers
from marked import _marked, solution

from dsviz.grading._feedback.evidence import as_sentence
from dsviz.grading._feedback.first_step import with_first_step
from dsviz.grading.grade import Bench, grade
from dsviz.grading.lab import lab_named, table
from dsviz.grading.submission import Submission


def stored(kind, slug, name):
    answer = next(one for one in answers(kind, slug) if one.name == name)
    return Submission(answer.lab, answer.cells)


def first_report(result):
    return next(mark.report for mark in result.marks if mark.report)


def test_the_grade_quotes_the_first_failing_step():
    result = grade(stored("wrong", "18-write-ahead-log", "corruption_off_by_one"))
    assert first_report(result).step.startswith("Step 8, “Refuse a corrupt log”.")
    assert "does db ask every intact record" in " ".join(table(result.marks).split())
    assert "does not catch" not in first_report(result).cause


@pytest.fixture(scope="module")
def unfreezes():
    """A bug in step 5 that step 6 is the first to catch."""
    return stored("wrong", "20-database-sharding", "thaws_when_the_map_speaks")


@pytest.fixture(scope="module")
def its_grade(unfreezes):
    return grade(unfreezes)


def test_a_later_step_gives_its_hint_if_that_fits_the_blamed_code(its_grade):
    report = first_report(its_grade)
    assert report.step.endswith("Can a map of the same epoch unfreeze your shard?")
    assert "in step 5, whose own check does not catch" in report.cause
    assert "Test your fix with the check of step 6." in report.cause
    assert "_blamed" not in report.to_dict()


def test_a_later_step_gives_no_hint_about_other_code(unfreezes, its_grade):
    mark = next(one for one in its_grade.marks if one.report)
    other = replace(
        mark.report, cause="See step 5 and its hints.", _blamed=("RedirectingShard.serves",)
    )
    with Bench(unfreezes) as bench:
        [told] = with_first_step(unfreezes.lab, [replace(mark, report=other)], bench.mark)
    assert told.report.step.startswith("Step 6")
    assert "unfreeze" not in told.report.step
    assert told.report.cause.endswith("Grade again to test your fix.")


def test_the_events_include_the_blamed_call_that_changed_the_state(its_grade):
    [event] = [one for one in first_report(its_grade).events if "RedirectingShard.on_map" in one]
    assert "received “map”" in event
    assert event.endswith("Its state changed to frozen=False.")


def test_a_passed_check_says_that_one_of_its_rules_is_broken_in_other_runs(its_grade):
    placement, writes, *_ = its_grade.marks
    assert writes.ok
    assert "rule 2 is broken in a run of “the move finishes”" in writes.sentence
    assert "rule 2" not in placement.sentence


@pytest.mark.parametrize(
    "sentence",
    ["A visitor saw 3.", "A reader saw w1.", "a read w1.", "a never sent w1.", "view crashed."],
)
def test_an_article_is_capitalized_and_a_node_is_not(sentence):
    assert as_sentence(sentence.lower(), SimpleNamespace(nodes=("a", "view"))) == sentence


def test_the_events_include_where_a_stale_value_came_from():
    submission = stored("wrong", "23-caching", "app_keeps_one_lease_per_key")
    report = first_report(_marked(submission, brief=True))
    assert any("cache received “set”" in event and "$10" in event for event in report.events)
    assert "the lease that came with its own miss" in report.hint


def test_the_events_follow_the_unanswered_request_and_the_one_it_was_mixed_up_with():
    right = solution(lab_named("05-idempotence"))
    send = right.cells["send"].replace('f"k{msg.id}"', 'f"{self.now:.0f}-{msg.amount}"')
    report = first_report(grade(replace(right, cells=right.cells | {"send": send})))
    began = int(report.violation.partition("started at ")[2].split()[0])
    purchases = [event for event in report.events if "received “buy”" in event]
    assert [int(event.split()[0]) for event in purchases] == [began + 2] * 2


def test_a_run_without_faults_is_not_named_after_those_that_it_had():
    report = first_report(_marked(stored("wrong", "23-caching", "never_fills"), brief=True))
    named = replace(report, run="seed 1, a sync of the pages fails", faults=())
    assert "Faults (seed 1):" in named.as_text()


@pytest.mark.parametrize(
    ("name", "has_outage"), [("m5_ejects_without_a_limit", True), ("takes_any", False)]
)
def test_a_report_lists_the_outages_of_given_servers(name, has_outage):
    text = first_report(_marked(stored("wrong", "06-load-balancing", name), brief=True)).as_text()
    assert ("replies with errors from" in text) == has_outage
    assert ("without any fault" in text) != has_outage


def test_a_producer_that_never_catches_up_cannot_pass():
    result = _marked(stored("step_mistakes", "13-producer-batching", "pauses_for_each_batch"), True)
    assert result.points <= 6
    assert (first_report(result).rule, first_report(result).title) == (6, "the producer recovers")
