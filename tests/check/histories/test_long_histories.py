"""The work of judging a recorded history grows no faster than its length."""

from __future__ import annotations

import io
import sys
from dataclasses import FrozenInstanceError, astuple, replace

import pytest
from histories_support import told

from benchmarks.judging import as_edn, long_history, with_stale_read, with_timeouts
from dsviz.check.linearizability import Budget, judged
from dsviz.check.linearizability_search.frontier import Search
from dsviz.check.linearizability_search.race import default_budget
from dsviz.commands.cli import main
from dsviz.commands.judge import judge_files
from dsviz.trace._history import History, new_operation


def unique(length: int) -> History:
    return long_history(length, 10, values=10**9)


def status(tmp_path, text: str) -> int:
    (tmp_path / "history").write_text(text, encoding="utf-8")
    return judge_files([tmp_path / "history"], io.StringIO())


def calls(work) -> int:
    """Return how often `work` calls a function or resumes a generator."""
    count = 0

    def note(frame, event, argument):
        nonlocal count
        count += event == "call"

    sys.setprofile(note)
    try:
        work()
    finally:
        sys.setprofile(None)
    return count


def many_keys(length: int) -> History:
    return History(replace(op, key=op.id, result=None) for op in unique(length))


def puts_with_timeouts(length: int) -> History:
    names = {"read": "get", "write": "put"}
    return History(replace(op, f=names[op.f]) for op in with_timeouts(unique(length), 0.2))


def cas_chain(length: int) -> History:
    links = (f"A cas {n}>{n + 1} {n + 1}-?" for n in range(length))
    return told("A write 0 0-0", *links, f"B read {length} 9998-9999")


@pytest.mark.parametrize("make", [many_keys, puts_with_timeouts, cas_chain])
def test_four_times_the_operations_take_four_times_the_calls(make):
    short, long = make(300), make(1_200)
    assert judged(long).status == "ok"
    assert calls(lambda: judged(long)) < 5 * calls(lambda: judged(short))


@pytest.mark.parametrize("history", [with_stale_read(unique(2_000)), long_history(2_000, 10, True)])
def test_a_wrong_read_is_found_in_one_pass_whatever_the_initial_value(
    history, tmp_path, monkeypatch
):
    lengths, begin = [], Search.__init__

    def counting(self, model, tasks, *rest):
        lengths.append(len(tasks))
        begin(self, model, tasks, *rest)

    monkeypatch.setattr(Search, "__init__", counting)
    assert status(tmp_path, as_edn(history)) == 1
    assert sum(lengths) < 1.2 * len(history)


@pytest.mark.parametrize(("wrong", "verdict"), [(False, "ok"), (True, "violated")])
def test_timeouts_among_repeated_values_take_few_steps(wrong, verdict):
    history = with_timeouts(long_history(4_000, 10, wrong), 0.1)
    assert judged(history, budget=Budget(steps=40 * len(history))).status == verdict


def test_a_stale_read_of_a_write_that_timed_out_long_ago_has_a_short_window():
    ops = list(unique(3_000))
    value = next(op.result for op in ops[100:] if op.f == "read")
    ops = [replace(op, status="info", returned=None) if op.value == value else op for op in ops]
    late = next(n for n in range(2_900, 3_000) if ops[n].f == "read")
    ops[late] = replace(ops[late], result=value)
    assert len(judged(ops).window.operations) == 3


def test_the_default_budget_grows_with_the_history():
    assert default_budget(10) == Budget()
    assert default_budget(100_000) == Budget(steps=20_000_000)


def test_an_option_sets_the_limit(tmp_path, capsys):
    assert status(tmp_path, as_edn(unique(100))) == 0
    assert main(["judge", "--steps", "5", str(tmp_path / "history")]) == 2
    assert "undecided (budget: 5 steps" in capsys.readouterr().out


def test_an_operation_that_is_made_quickly_is_like_any_other():
    [usual] = told("A write 1 0-1")
    quick = new_operation(*astuple(usual))
    assert (type(quick), quick, hash(quick)) == (type(usual), usual, hash(usual))
    assert replace(quick, value=2).value == 2
    with pytest.raises(FrozenInstanceError):
        quick.value = 2
