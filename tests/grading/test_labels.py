"""People see the label of a check; saved results keep its id."""

import json
from dataclasses import replace

import pytest

from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.classroom.workers.feedback import page
from dsviz.commands.grade import as_text
from dsviz.grading import practice
from dsviz.grading.grade import grade
from dsviz.grading.kit import Setting, Situation, hidden, promises, situations
from dsviz.grading.lab import Classes, Lab, Result
from dsviz.grading.run import run_check
from dsviz.grading.submission import Submission
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace


class Server(Node):
    """Does nothing."""


class Other(Node):
    """Is not a class of the lab."""


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    return Scenario("one server", {"s": classes["Server"]()}, 10)


def always_violated(trace: Trace) -> Verdict:
    return promises.broken("property-id", trace, "s lost a write", label="Writes <survive>")


def never_violated(trace: Trace) -> Verdict:
    return Verdict("fine", "ok", "Nothing was lost.")


CALM = Situation("no faults", "")
BAD = Setting(cluster, (always_violated,), ("Server",))
GOOD = Setting(cluster, (never_violated,), ("Server",))
FAILS = situations(BAD, "id-fails", 1, CALM, label="Durable <writes>")
CHECKS = (
    FAILS,
    situations(GOOD, "id-passes", 1, CALM, label="No duplicates"),
    situations(GOOD, "unlabeled", 1, CALM),
    hidden(BAD, "id-hidden", 1, Schedule(("Crash",)), FAILS, label="Hidden seeds"),
)
LAB = Lab("labels", "Labels", {"Server": "server"}, CHECKS, (), ())
IDS = ["id-fails", "id-passes", "unlabeled", "id-hidden"]
TITLES = ["Durable <writes>", "No duplicates", "unlabeled", "Hidden seeds"]


@pytest.fixture(scope="module")
def result() -> Result:
    marks = (run_check(LAB, check, {"Server": Server}, hidden=True) for check in CHECKS)
    return Result(LAB.slug, tuple(marks))


@pytest.mark.parametrize("work", [Server, Other])
def test_check_prints_labels(
    work: type[Node], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(practice, "lab_named", lambda slug: LAB)
    practice.check(work, lab=LAB.slug)
    out = capsys.readouterr().out
    assert all(title in out for title in TITLES[:3])
    assert "id-" not in out


def test_the_grade_command_prints_labels(result: Result) -> None:
    text = as_text(result)
    assert all(title in text for title in TITLES)
    assert "Fails in the same run as “Durable <writes>”." in text
    assert "id-" not in text


def test_the_feedback_page_shows_escaped_labels(result: Result) -> None:
    shown = page(result, LAB.title, "ada", "lab.ipynb").split("<main>")[1].split("</main>")[0]
    assert '<span class="name">Durable &lt;writes&gt;</span>' in shown
    assert "<summary>Durable &lt;writes&gt;: no faults" in shown
    assert "Violated property: Writes &lt;survive&gt;" in shown
    assert "id-" not in shown


def test_a_property_without_a_label_is_shown_by_its_id(result: Result) -> None:
    mark = replace(result.marks[0], verdict=Verdict("property-id", "violated", "s lost a write"))
    assert "Violated property: property-id" in page(Result(LAB.slug, (mark,)), "", "", "")


def test_json_keeps_the_ids(result: Result) -> None:
    saved = result.to_dict()
    assert [check["name"] for check in saved["checks"]] == IDS
    assert saved["checks"][0]["label"] == "Durable <writes>"
    for check in saved["checks"]:  # labels appear only in these two optional fields
        check.pop("label", None)
        check.pop("report", None)
    assert "Durable" not in json.dumps(saved)


def test_checks_that_could_not_run_keep_their_labels() -> None:
    marks = grade(Submission(LAB, {})).marks
    assert [mark.title for mark in marks] == TITLES
    assert [mark.name for mark in marks] == IDS
