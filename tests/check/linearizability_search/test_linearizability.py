"""The linearizability judge against a second algorithm, brute force and cases told by hand."""

from __future__ import annotations

import gc
import os
import subprocess
import sys
import time
from collections import Counter
from dataclasses import replace
from pathlib import Path

import pytest
from histories_support import KINDS, Dice, Kind, Tape, explained, legal, spoilt, told
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from wgl import wgl

from dsviz.check.linearizability import Budget, judged, linearizable
from dsviz.check.linearizability_search.parts import objects
from dsviz.check.linearizability_search.race import Race
from dsviz.check.model import Model
from dsviz.check.models import cas_register, fitting, key_value, register
from dsviz.errors import DsvizError
from dsviz.trace import Trace
from dsviz.trace._history import Operation

ROOT = Path(__file__).resolve().parents[3]
EXAMPLES = 140  # of each kind, each giving one legal and two spoilt histories
QUICK = {"derandomize": True, "deadline": None, "database": None}

each_kind = pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.name)


# ---- two algorithms, one answer


def test_at_least_two_thousand_histories_are_compared():
    assert EXAMPLES * 3 * len(KINDS) >= 2_000


@each_kind
@settings(max_examples=EXAMPLES, suppress_health_check=list(HealthCheck), **QUICK)
@given(data=st.binary(min_size=12, max_size=110), two_keys=st.booleans())
def test_the_two_searches_agree(kind: Kind, data: bytes, two_keys: bool):
    tape = Tape(data)
    ops = legal(tape, kind, 24, ("x", "y") if two_keys else (None,))
    assert linearizable(ops, kind.model).status == "ok"
    assert wgl(ops, kind.model, 20_000) != "violated"
    again = Tape(data[::-1])
    for _ in range(2):
        ops = spoilt(again, ops, kind)
        second = wgl(ops, kind.model, 20_000)
        assert second in (linearizable(ops, kind.model).status, "undecided")


@each_kind
def test_they_agree_on_longer_histories_and_both_verdicts_occur(kind: Kind):
    seen = Counter()
    for seed in range(80):
        dice = Dice(seed)
        ops = legal(dice, kind, 30)
        assert linearizable(ops, kind.model).status == "ok", seed
        ops = spoilt(dice, spoilt(dice, ops, kind), kind)
        first, second = linearizable(ops, kind.model).status, wgl(ops, kind.model, 5_000)
        assert second in (first, "undecided"), seed
        seen[first, second == "undecided"] += 1
    assert seen["ok", False] >= 10
    assert seen["violated", False] >= 10
    assert seen["ok", True] + seen["violated", True] <= 40


@each_kind
def test_positions_need_not_start_at_zero(kind: Kind):
    for seed in range(40):
        dice = Dice(seed)
        ops = spoilt(dice, legal(dice, kind, 12), kind)
        moved = [
            replace(op, invoked=3 * op.invoked - 500, returned=_moved(op.returned)) for op in ops
        ]
        first, second = linearizable(ops, kind.model), linearizable(moved, kind.model)
        assert first == second, seed


def _moved(position: int | None) -> int | None:
    return None if position is None else 3 * position - 500


# ---- against brute force


@each_kind
def test_status_moment_and_window_against_brute_force(kind: Kind):
    sizes = Counter()
    for seed in range(300):
        dice = Dice(seed)
        ops = spoilt(dice, legal(dice, kind, 3 + seed % 5), kind)
        certain = [op for op in ops if op.returned is not None]
        certain = [op for op in certain if op.status == "ok" or op.f == "cas"]
        found, verdict = judged(ops, kind.model), linearizable(ops, kind.model)
        ends = sorted(op.returned for op in certain)
        moment = next((end for end in ends if not possible_until(end, certain, ops, kind)), None)
        assert found.status == verdict.status == ("ok" if moment is None else "violated"), seed
        assert verdict.at == moment, seed
        if moment is None:
            assert refuting_window(ops, kind.model) == ()
            continue
        window = refuting_window(ops, kind.model)
        assert [op.id for op in window] == [op.id for op in found.window.operations]
        check_window(window, ops, kind, found.window.from_start)
        of_verdict = [op for op in ops if op.id in verdict.operations]
        assert max(op.returned for op in of_verdict) == moment
        assert len(window) <= len(of_verdict)
        sizes[len(window)] += 1
    assert sizes.keys() >= {1, 2}
    assert sum(sizes.values()) > 40


def refuting_window(history, model=None) -> tuple:
    """The fewest operations that show a violation, as they are in the history."""
    window = judged(history, model).window
    originals = {(op.id, op.invoked): op for op in history}
    return tuple(originals[op.id, op.invoked] for op in window.operations) if window else ()


def possible_until(end: int, certain: list, ops: list, kind: Kind) -> bool:
    return explained([op for op in certain if op.returned <= end], ops, kind, from_start=True)


def check_window(window: tuple, ops: list, kind: Kind, from_start: bool) -> None:
    """It refutes from every state, whatever else took effect; and none can be spared."""
    assert not explained(window, ops, kind, from_start)
    assert list(window) == sorted(window, key=lambda op: op.invoked)
    for op in window:
        assert explained([o for o in window if o is not op], ops, kind, from_start)


def test_a_window_of_two_is_preferred_to_a_longer_one():
    history = told(
        "W write 1 0-1", "W write 2 2-3", "R read 2 4-5", "R read 1 6-7", "R read 2 8-9",
        "S read 1 10-11",
    )  # fmt: skip
    assert [op.id for op in refuting_window(history)] == [2, 3]


def test_a_shorter_window_may_end_after_the_first_violation():
    unknown = ["U write 1 0-?", "V write 2 1-?", "W write 3 2-?"]
    reads = ["A read 1 10-11", "A read 2 12-13", "A read 1 14-15", "A read 9 16-17"]
    history = told(*unknown, *reads)
    assert linearizable(history).operations == (3, 4, 5)
    assert linearizable(history).at == 15.0
    assert [op.id for op in refuting_window(history)] == [6]


def test_windows_of_two_hundred_operations_take_less_than_a_second():
    kind = KINDS[1]
    for seed in range(6):
        dice = Dice(seed)
        ops = legal(dice, kind, 200)
        for _ in range(3):
            ops = spoilt(dice, ops, kind)
        begin = time.process_time()
        refuting_window(ops, kind.model)
        assert time.process_time() - begin < 1.0


# ---- cases told by hand


@pytest.mark.parametrize(
    ("lines", "sentence"),
    [
        (
            ["W write 1 0-1", "W write 2 2-?", "A read 2 5-6", "B read 1 7-8"],
            "B read 1 after A had read 2: once a read has returned a newer value of x, no later "
            "read may return an older one.",
        ),
        (
            ["W write 1 0-1", "W write 2 2-3", "B read 1 7-8"],
            "B read 1 after W's write of 2 had completed: a read must return the latest "
            "completed write or a newer one.",
        ),
        (
            ["W write 1 0-1", "B read nothing 7-8"],
            "B read nothing after W's write of 1 had completed: a read must return the latest "
            "completed write or a newer one.",
        ),
        (["W write 1 0-1", "B read 7 7-8"], "B read 7 from x, but no client ever wrote 7 to x."),
        (
            ["B read 7 0-1", "W write 7 2-3"],
            "B read 7 from x before any client had started to write 7.",
        ),
        (
            ["W write! 7 0-1", "B read 7 7-8"],
            "B read 7 from x, although W's write of 7 failed: a failed write must never be "
            "visible.",
        ),
        (
            ["W write 1 0-1", "B cas 2>3 2-3"],
            "B's cas of x from 2 to 3 succeeded, but no client ever wrote 2 to x.",
        ),
        (
            ["V write 2 0-1", "W write 1 2-3", "B cas 2>3 4-5"],
            "B's cas of x from 2 to 3 succeeded after W's write of 1 had completed: a cas "
            "succeeds only if x holds the expected value.",
        ),
        (
            ["W write 1 0-1", "B cas! 1>3 2-3"],
            "B's cas of x from 1 to 3 failed after W's write of 1 had completed: a cas fails "
            "only if x holds something other than the expected value.",
        ),
    ],
)
def test_the_sentence_says_what_is_wrong(lines: list[str], sentence: str):
    verdict = linearizable(told(*lines))
    assert (verdict.check, verdict.status, verdict.ok) == ("linearizable", "violated", False)
    assert verdict.sentence == sentence
    assert verdict.at == float(
        lines[-1 if "before any client" not in sentence else 0].split("-")[-1]
    )


def test_a_longer_window_is_listed_with_what_cannot_help():
    later = ["A read 1 3-4", "W write 2 5-6", "A read 1 7-8"]
    verdict = linearizable(told("U write 1 0-?", "W write 2 1-2", *later))
    assert verdict.sentence == (
        "No order of these operations explains their results, starting from the initial value of "
        "x: "
        "A read x → 1; W write x 2; A read x → 1 (including these concurrent operations does not "
        "help: "
        "U write x 1 (outcome unknown))."
    )
    assert verdict.at == 8.0


@pytest.mark.parametrize(
    "lines",
    [
        # Counting a write of the value that is there as "done, it changes nothing" is unsound:
        # A's write of 1 takes effect a second time round.
        ["W write 1 0-1", "A write 1 2-20", "B write 2 3-4", "C read 2 5-6", "C read 1 7-8"],
        # Outcome unknown: it may take effect late, or never.
        ["A write 1 0-?", "B read nothing 1-2", "B read nothing 3-4", "B read 1 5-6"],
        ["A write 1 0-?", "B write 2 1-2", "B read 2 3-4"],
        ["A cas 2>3 0-?", "B write 2 1-2", "B read 3 3-4"],
        ["A cas 5>6 0-?", "B write 2 1-2", "B read 2 3-4"],
        # Two equal ones of unknown outcome can be used twice.
        ["A write 1 0-?", "B write 1 1-?", "C read 1 2-3", "D write 2 4-5", "C read 1 6-7"],
        # A write that failed did not happen; a cas that failed saw another value.
        ["A write 1 0-1", "B write! 2 2-3", "C read 1 4-5"],
        ["A write 1 0-1", "B cas! 2>3 2-3", "C read 1 4-5"],
        # Overlapping operations may take effect in either order.
        ["A write 1 0-9", "B read 1 1-2", "C read 1 3-4"],
        ["A write 1 0-9", "B write 2 1-8", "C read 1 2-3", "C read 2 4-5"],
        [],
    ],
)
def test_what_is_linearizable(lines: list[str]):
    history = told(*lines)
    assert linearizable(history).status == "ok"
    assert wgl(history, fitting(history)) == "ok"


def test_a_failed_cas_that_gives_another_reason_tells_nothing():
    write, cas = told("A write 1 0-1", "B cas! 1>3 2-3")
    assert linearizable([write, cas]).status == "violated"
    assert linearizable([write, replace(cas, result="not equal")]).status == "violated"
    assert linearizable([write, replace(cas, result="timed-out")]).status == "ok"


def test_a_cas_may_also_return_false():
    write, cas = told("A write 1 0-1", "B cas 1>3 2-3")
    read = told("C read 1 4-5")[0]
    assert linearizable([write, cas, read]).status == "violated"
    assert linearizable([write, replace(cas, result=False)]).status == "violated"
    elsewhere = replace(cas, value=(7, 3), result=False)
    assert linearizable([write, elsewhere, read]).status == "ok"
    refused = linearizable([replace(cas, result=False)], cas_register(initial=1))
    assert refused.status == "violated"
    assert "succeeded" not in refused.sentence


def test_the_initial_value_is_a_parameter():
    history = told("A read 5 0-1")
    assert linearizable(history).status == "violated"
    assert linearizable(history, register(initial=5)).status == "ok"


def test_missing_keys_read_as_nothing_or_as_the_initial_value():
    history = told("A get nothing 0-1", "A append ab 2-3", "A get ab 4-5")
    assert linearizable(history, key_value()).status == "ok"
    assert linearizable(history, key_value("")).status == "ok"
    assert linearizable(told("A get b 0-1"), key_value("b")).status == "ok"


def test_an_append_that_is_missing_from_a_later_get():
    verdict = linearizable(told("A append a 0-1", "B append b 2-3", "A get a 4-5"))
    assert verdict.sentence.startswith("A read a after B's append of b had completed")


def test_values_may_be_lists_and_dicts():
    value = {"versions": [1, 2]}
    write = replace(told("A write 1 0-1")[0], value=value)
    read = replace(told("B read 1 2-3")[0], result={"versions": [1, 2]})
    assert linearizable([write, read]).status == "ok"
    assert linearizable([write, replace(read, result={"versions": [1]})]).status == "violated"


def test_keys_are_objects_of_their_own():
    x = told("A write 1 0-1", "A read 1 2-3")
    y = told("B read nothing 10-11", key="y")
    both = [*x, replace(y[0], id=2)]
    assert linearizable(both).status == "ok"
    together = replace(register(), by_key=False)
    assert linearizable(both, together).status == "violated"


def test_the_key_that_is_violated_first_is_reported():
    x = told("A write 1 0-1", "A write 2 2-3", "A read 1 40-41", key="x")
    y = [replace(op, id=op.id + 3) for op in told("B write 1 4-5", "B read 2 6-7", key="y")]
    verdict = linearizable([*x, *y])
    assert verdict.at == 7.0
    assert verdict.operations == (4,)


# ---- traces


def test_a_trace_is_judged_with_its_events():
    rows = []
    for seq, (time_ms, what, node, data) in enumerate(
        [
            (0.0, "invoke", "W", {"op": 10, "f": "write", "key": "x", "value": 1, "to": "r"}),
            (1.0, "log", "r", "busy"),
            (2.0, "ok", "W", {"op": 10, "result": None}),
            (3.0, "invoke", "W", {"op": 11, "f": "write", "key": "x", "value": 2, "to": "r"}),
            (9.0, "info", "W", {"op": 11, "result": None}),
            (10.0, "invoke", "A", {"op": 12, "f": "read", "key": "x", "value": None, "to": "r"}),
            (12.5, "ok", "A", {"op": 12, "result": 2}),
            (13.0, "invoke", "B", {"op": 13, "f": "read", "key": "x", "value": None, "to": "r"}),
            (15.5, "ok", "B", {"op": 13, "result": 1}),
        ]
    ):
        rows.append((time_ms, seq, what, node, None, data, None, -1))
    trace = Trace("stale", 1, 20.0, {"W": "client", "r": "replica"}, (), rows)
    verdict = linearizable(trace)
    assert verdict.at == 15.5
    assert verdict.operations == (12, 13)
    assert verdict.events == (5, 6, 7, 8)
    assert verdict.sentence.startswith("B read 1 after A had read 2")
    assert linearizable(Trace("none", 1, 20.0, {}, (), [])).status == "ok"


# ---- models are data


def _queue_step(state: tuple, f: str, value, result, status: str) -> tuple[bool, tuple]:
    if f == "push":
        return True, (*state, value)
    if status == "info":
        return bool(state), state[1:]
    return (bool(state) and state[0] == result), state[1:]


def test_a_queue_is_one_step_function():
    queue = Model("queue", (), frozenset({"push", "pop"}), _queue_step)

    def ops(*results: str) -> list[Operation]:
        pushes = [
            Operation(i, "P", "push", "q", v, 2 * i, 2 * i + 1, "ok") for i, v in enumerate("abc")
        ]
        pops = [
            Operation(3 + i, "C", "pop", "q", None, 6 + 2 * i, 7 + 2 * i, "ok", r)
            for i, r in enumerate(results)
        ]
        return [*pushes, *pops]

    for results, status in (("abc", "ok"), ("ab", "ok"), ("ba", "violated"), ("aa", "violated")):
        assert linearizable(ops(*results), queue).status == status
        assert wgl(ops(*results), queue) == status
    window = refuting_window(ops(*"ba"), queue)
    assert window
    assert window[-1].result == "b"
    assert "C pop q" in linearizable(ops(*"ba"), queue).sentence


# ---- the same everywhere


def test_verdict_and_steps_do_not_depend_on_the_hash_seed():
    code = (
        "import sys; sys.path.insert(0, 'tests')\n"
        "from histories_support import *\n"
        "from dsviz.check.linearizability import *\n"
        "from dsviz.check.linearizability import Race, objects\n"
        "for kind in KINDS[3:]:\n"
        "    for seed in range(30):\n"
        "        dice = Dice(seed)\n"
        "        ops = spoilt(dice, legal(dice, kind, 20), kind)\n"
        "        race = Race(objects(ops, kind.model), kind.model, Budget())\n"
        "        print(race.first_refuted(), race.steps, linearizable(ops, kind.model))\n"
    )
    outputs = [
        subprocess.run(
            [sys.executable, "-c", code],
            env=os.environ | {"PYTHONHASHSEED": seed},
            capture_output=True,
            text=True,
            check=True,
            cwd=ROOT,
        ).stdout
        for seed in ("1", "2")
    ]
    assert outputs[0] == outputs[1]
    assert "violated" in outputs[0]


# ---- what cannot be judged


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda: linearizable(told("A push 1 0-1")), "unknown operation 'push'"),
        (lambda: linearizable(told("A cas 1>2 0-1"), register()), "knows read and write"),
        (lambda: linearizable([replace(told("A cas 1>2 0-1")[0], value=5)]), r"\[expected, new\]"),
        (lambda: linearizable([replace(told("A read 1 3-4")[0], returned=1)]), "before it was inv"),
        (lambda: linearizable(5), "pass a Trace, a History"),
        (lambda: linearizable(["read"]), "pass a Trace, a History"),
        (lambda: wgl(told("A push 1 0-1"), register()), "unknown operation 'push'"),
        (lambda: Budget(steps=0), r"Budget\(steps=0\): pass an integer"),
        (lambda: Budget(configurations=1.5), "pass an integer"),
    ],
)
def test_a_clear_error(call, message: str):
    with pytest.raises(DsvizError, match=message):
        call()


def test_models_print_briefly():
    assert repr(cas_register(3)) == "Model('cas_register', init=3)"


@pytest.mark.parametrize("right", [True, False])
def test_a_judgement_leaves_nothing_for_the_garbage_collector(right):
    """Else judging many histories in a row would spend its time in the collector."""
    history = told("A write 1 0-3", "B write 2 1-4", f"A read {1 if right else 7} 5-6")
    judge = Race(objects(history.operations, cas_register()), cas_register(), Budget())
    gc.collect()
    gc.disable()
    try:
        assert (judge.first_refuted() is None) is right
        del judge
        assert gc.collect() == 0
    finally:
        gc.enable()
