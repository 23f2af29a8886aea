"""Properties share what they read from a trace, so none of them may change it."""

import copy
import pickle

import pytest
from marked import solution
from small_bank import Store, store

from dsviz.grading.lab import all_labs
from dsviz.grading.run import bounded
from dsviz.grading.source import compiled, executed
from dsviz.trace import per_trace


@per_trace
def kinds(trace, node):
    return [event.what for event in trace if event.node == node]


def test_a_reading_is_made_once_until_the_trace_changes():
    trace = store(Store()).run()
    first = kinds(trace, "db")
    assert kinds(trace, "db") is first
    assert kinds(trace, "app") != first
    trace.records.append((99.0, 999, "log", "db", None, "late", None, -1))
    assert kinds(trace, "db") == [*first, "log"]
    trace.rows = trace.rows[::-1]
    assert kinds(trace, "db") == ["log", *first[::-1]]


def test_a_selection_is_the_callers_own_and_a_copy_has_no_readings():
    trace = store(Store()).run()
    trace.select("deliver").clear()
    assert trace.select("deliver")
    first = kinds(trace, "db")
    for other in (copy.copy(trace), pickle.loads(pickle.dumps(trace))):
        assert kinds(other, "db") == first
        assert kinds(other, "db") is not first


def changed_readings(trace):
    readings = list(trace._index().items())
    fresh = [(read, kept, read(copy.copy(trace), *args)) for (read, args), kept in readings]
    # Requests refer to all earlier ones, so `==` would take exponential time.
    return [read.__name__ for read, kept, new in fresh if pickle.dumps(kept) != pickle.dumps(new)]


def test_a_changed_reading_is_noticed():
    trace = store(Store()).run()
    kinds(trace, "db").pop()
    assert changed_readings(trace) == ["kinds"]


@pytest.mark.parametrize("lab", all_labs().values(), ids=list(all_labs()))
def test_no_property_changes_a_reading(lab):
    classes = executed(compiled(solution(lab).code()))
    runs = [(next(lab.cases(one, classes, False)), one.properties) for one in lab.checks]
    runs += [(one.case(classes, [1]), one.properties) for one in lab._searches if not one.is_long]
    for case, properties in runs:
        trace = bounded(case.scenario, case.seed)[0]
        for judge in properties:
            judge(trace)
        assert changed_readings(trace) == []
