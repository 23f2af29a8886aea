"""Samples of the formats in docs/formats.md that no other test opens."""

import shutil
from pathlib import Path

import pytest

from dsviz import Trace, lesson, linearizable, open_lab
from dsviz.answers import kept
from dsviz.oncall._pages import pages, solved_key
from dsviz.oncall._shop.catalog import incidents
from dsviz.oncall._shop.command import _solved
from dsviz.practice._rounds import due, placement_advice

pytestmark = pytest.mark.guard


RELEASED = Path(__file__).parent / "released"


@pytest.fixture
def answers(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    shutil.copy(RELEASED / "answers-75bfdb57.json", tmp_path / "answers.json")


def test_a_trace():
    text = (RELEASED / "trace-1.jsonl").read_text(encoding="utf-8")
    trace = Trace.from_jsonl(text)
    assert trace.to_jsonl() == text
    assert linearizable(trace).at == 340


def test_a_trace_with_a_fault_on_one_message():
    text = (RELEASED / "trace-2.jsonl").read_text(encoding="utf-8")
    trace = Trace.from_jsonl(text)
    assert (trace.to_jsonl(), trace.faults[0].kind, trace.faults[0].nth) == (text, "vote", 2)


@pytest.mark.usefixtures("answers")
def test_solved_incidents():
    page = pages()["checkouts"]
    assert [id for id in page.causes if kept().get(solved_key(page, id))] == ["slow-disk"]
    assert [one.id for one in incidents().values() if one.key in _solved()] == ["postgres-1"]


@pytest.mark.usefixtures("answers")
def test_practice_and_placement():
    assert due() == (1, 0)
    assert placement_advice() == {"04-quorum": "skip"}


@pytest.mark.usefixtures("answers")
def test_a_design_problem():
    problem = open_lab("P1-url-shortener")
    assert [one["asked"] for one in problem.ask().state()["questions"]][:3] == [False, True, False]
    assert "POST /links" in str(problem.sketch().state())


@pytest.mark.usefixtures("answers")
def test_a_path():
    saved = lesson.next_step("12-producer-acks").state()["path"]["answers"]
    assert (saved["path/chosen"], saved["path/position"]) == ("kafka", "12")


@pytest.mark.usefixtures("answers")
def test_a_run_book():
    assert lesson.run_book("A-message-log/G1").written == ["A crash", "One write", "Wait"]
