"""An instructor is told how long a class will take."""

import re
from dataclasses import replace
from itertools import count

from marked import solution

from dsviz.classroom.workers.progress import _seconds_for, with_progress
from dsviz.classroom.workers.work import Task
from dsviz.grading.lab import lab_named

SLUG = "00-your-first-node"
TASK = Task(SLUG, solution(lab_named(SLUG)).cells, (), thorough=True)


def test_the_estimate_comes_before_the_first_result(capsys):
    def results():
        yield capsys.readouterr().err

    [said] = with_progress(results(), [TASK] * 200, 2)
    assert re.fullmatch(r"Grading 200 notebooks on 2 cores will take about [\d.]+ \w+\.\n", said)


def test_a_log_gets_the_time_that_is_left_once_a_minute(capsys):
    times = iter([0, 30, 60, 60, 90])
    assert list(with_progress("abcd", [TASK] * 4, 1, lambda: next(times))) == list("abcd")
    assert capsys.readouterr().err.splitlines()[1:] == ["2 of 4 graded, about 1 minute left."]


def test_nothing_is_said_if_every_result_is_stored(capsys):
    assert list(with_progress([], [], 2)) == []
    assert capsys.readouterr().err == ""


def test_the_estimate_grows_with_the_class_and_the_search(monkeypatch):
    monkeypatch.setattr("time.process_time", count().__next__)
    quick = _seconds_for([replace(TASK, thorough=False)])
    assert _seconds_for([TASK] * 3) == 3 * _seconds_for([TASK]) > 3 * quick > 0
