"""A hard history: undecided in time, in little memory, and the same on every machine."""

from __future__ import annotations

import time
import tracemalloc
from dataclasses import replace
from random import Random

from histories_support import told
from wgl import wgl

from dsviz.check.linearizability import Budget, judged, linearizable
from dsviz.check.linearizability_search.parts import objects
from dsviz.check.linearizability_search.race import Race
from dsviz.check.model import Model
from dsviz.check.models import key_value, register
from dsviz.trace._history import Operation

# ---- budgets


BARE = Model("bare register", None, frozenset({"read", "write"}), register().step)


def hard(writers: int, key: str = "x") -> list[Operation]:
    """Return a history whose model promises nothing, so that every order must be tried."""
    ops = [Operation(i, f"p{i}", "write", key, i, i, 100 + i, "ok") for i in range(writers)]
    return [*ops, Operation(writers, "r", "read", key, None, 300, 301, "ok", -1)]


def test_a_hard_history_is_undecided_quickly_and_in_little_memory():
    begin = time.process_time()
    verdict = linearizable(hard(25), BARE, Budget(configurations=20_000))
    seconds = time.process_time() - begin
    tracemalloc.start()  # slows it down several times
    linearizable(hard(25), BARE, Budget(configurations=20_000))
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert verdict.status == "undecided"
    assert not verdict.ok
    assert "20,000 configurations" in verdict.sentence
    assert seconds < 2.0
    assert peak < 20_000 * 600 + 4_000_000


def test_few_steps_are_undecided_at_once():
    verdict = linearizable(hard(25), BARE, Budget(steps=1_000))
    assert verdict.status == "undecided"
    assert verdict.at is None
    assert judged(hard(25), BARE, Budget(steps=1_000)).window is None
    assert wgl(hard(25), BARE, 1_000) == "undecided"


def test_the_steps_used_stay_near_the_budget():
    race = Race(objects(hard(25), BARE), BARE, Budget(steps=10_000))
    assert race.first_refuted() is None
    assert race.steps < 30_000


def test_long_states_count_for_more_memory():
    ops = [
        Operation(i, f"p{i}", "append", "x", f"{i:02}" * 200, i, 100 + i, "ok") for i in range(20)
    ]
    ops.append(Operation(20, "r", "get", "x", None, 300, 301, "ok", "never"))
    bare = Model("bare store", "", frozenset({"append", "get"}), key_value("").step)
    tracemalloc.start()
    assert linearizable(ops, bare, Budget(configurations=5_000)).status == "undecided"
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert peak < 12_000_000


def test_a_hard_key_hides_no_easy_one():
    easy = told("A read 7 400-401", key="y")[0]
    history = [*hard(25, key="x"), replace(easy, id=99)]
    verdict = linearizable(history, BARE, Budget(configurations=20_000))
    assert verdict.status == "violated"
    assert verdict.operations == (99,)


def test_ten_thousand_operations_by_ten_clients_take_few_steps():
    ops = busy_register(10_000, 10)
    race = Race(objects(ops, register()), register(), Budget())
    begin = time.process_time()
    assert race.first_refuted() is None
    assert time.process_time() - begin < 2.0  # 0.15 s on a quiet machine
    assert not race.undecided
    assert race.steps < 250_000


def busy_register(count: int, clients: int) -> list[Operation]:
    """Return a linearizable history in which every client always has an operation running."""
    random, value, position, ops = Random(1), None, 0, []
    running: list[dict] = []
    while len(ops) < count or running:
        if len(ops) + len(running) < count and len(running) < clients:
            write = random.random() < 0.5
            running.append({"write": write, "at": position, "took": False, "value": position})
        else:
            one = random.choice(running)
            if not one["took"]:
                one["took"] = True
                value = one["value"] if one["write"] else value
                one["result"] = None if one["write"] else value
                continue
            running.remove(one)
            f, argument = ("write", one["value"]) if one["write"] else ("read", None)
            span = (one["at"], position, "ok", one["result"])
            ops.append(Operation(one["at"], "c", f, "x", argument, *span))
        position += 1
    return ops
