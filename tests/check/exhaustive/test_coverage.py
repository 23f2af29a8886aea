"""`exhaust` names what it has checked, and what it could not check never counts as passed."""

from dataclasses import replace

import numpy as np
import pytest
from small_bank import Doubling, Forgetful, Mute, Store, Teller, bank, store

from dsviz import DsvizError, Node, Op, Verdict, exhaust, linearizable
from dsviz.check.amounts import Conserved
from dsviz.check.delivery import Delivery, operations
from dsviz.check.invariants import fresh_reads
from dsviz.check.sessions import read_your_writes

NOTHING = "Nothing was tested, because "
MONEY = Conserved("money", "balance", 200)


def no_new_money(view):
    return sum(node.balance for node in view.of_role("teller").values()) <= 200


def as_verdict(view):
    return Verdict("no new money", "ok" if no_new_money(view) else "violated", "It is more.")


def bad(_):
    return Verdict("mine", "violated", "Always.")


@pytest.mark.parametrize("invariant", [no_new_money, as_verdict])
def test_an_invariant_is_named_and_may_return_a_verdict(invariant):
    result = exhaust(bank(Teller), invariant)
    assert result.verdict.ok
    assert str(result).startswith("Searched all")
    assert str(result).endswith("Checked: no new money.")
    assert exhaust(bank(Doubling), invariant).verdict.status == "violated"


def test_without_anything_to_check_nothing_was_tested():
    result = exhaust(bank(Doubling))
    assert str(result).startswith(f"{NOTHING}there was no invariant")
    assert result.complete
    assert result.verdict.status == "undecided"
    assert not exhaust(store(Mute)).verdict.ok


def test_an_undecided_invariant_is_not_a_pass():
    def early(view):
        return Verdict("mine", "ok" if view["b"].balance > 100 else "undecided", "Too early.")

    result = exhaust(bank(Teller), early)
    assert result.verdict.status == "undecided"
    assert "An invariant was undecided in 1 state" in str(result)


def test_a_check_of_the_scenario_that_is_not_used_is_named_first():
    assert "Not checked: the scenario's “bad”" in str(exhaust(bank(Teller, bad)))
    result = exhaust(replace(store(Store), checks=(linearizable, bad)))
    assert str(result).startswith("Not checked: the scenario's “bad”.")
    assert result.verdict.status == "undecided"
    assert exhaust(store(Store)).verdict.ok
    assert exhaust(store(Forgetful)).verdict.status == "violated"
    assert exhaust(bank(Teller, bad), checks=bad).verdict.status == "violated"
    assert exhaust(bank(Teller, bad), bad).verdict.status == "violated"


def looks_at(events):
    return lambda trace: Verdict("mine", "violated" if len(events(trace)) > 99 else "ok", "")


@pytest.mark.parametrize(
    "check",
    [
        MONEY,
        looks_at(lambda trace: trace.select("state")),
        looks_at(lambda trace: trace.select(("ok", "deliver"))),
        looks_at(lambda trace: trace.select(kind="credit")),
        looks_at(lambda trace: [event for event in trace if event.what == "deliver"]),
        looks_at(lambda trace: [row for row in trace.rows if row[2] in ("state", "log")]),
        looks_at(lambda trace: trace.history() and trace.select("deliver", "db", "write")),
        looks_at(lambda trace: trace.history() and trace.records),
        looks_at(lambda trace: trace.select()),
        looks_at(lambda trace: trace.faults),
        looks_at(lambda trace: trace.transcript()),
        looks_at(lambda trace: trace.to_jsonl()),
        looks_at(lambda trace: trace.event(0)),
        looks_at(lambda trace: trace),
    ],
)
def test_a_check_that_asks_for_more_than_the_operations_is_refused(check):
    with pytest.raises(DsvizError, match="a check sees only the clients' operations"):
        exhaust(store(Store), checks=(linearizable, check))
    with pytest.raises(DsvizError, match="a check sees only the clients' operations"):
        exhaust(store(Store), lambda view: check(view.trace))


@pytest.mark.parametrize(
    "check",
    [
        looks_at(lambda trace: trace.history()),
        looks_at(lambda trace: trace.select("ok")),
        looks_at(lambda trace: trace.select(("invoke", "fail"), "app")),
        fresh_reads,
        read_your_writes,
        Delivery(operations("write"), operations("read"), forbids=("invented",)),
    ],
)
def test_a_check_of_the_operations_passes(check):
    assert exhaust(store(Store), checks=(linearizable, check)).ok


@pytest.mark.parametrize("check", [linearizable, fresh_reads, read_your_writes])
def test_a_check_of_the_operations_fails(check):
    assert exhaust(store(Forgetful), checks=check).verdict.status == "violated"


@pytest.mark.parametrize(("needed", "is_ok"), [(2, True), (3, False)])
def test_a_check_may_wait_for_the_operations_to_succeed(needed, is_ok):
    def waits(trace):
        done = sum(op.status == "ok" for op in trace.history())
        return Verdict("mine", "ok" if done in (0, needed) else "undecided", "Too early.")

    assert exhaust(store(Store), checks=(linearizable, waits)).ok == is_ok


def test_an_invariant_over_a_role_that_does_not_exist_does_not_pass():
    result = exhaust(bank(Doubling), lambda view: all(map(bool, view.of_role("Teller"))))
    assert str(result).startswith(NOTHING)
    assert "The roles are 'teller'." in str(result)
    assert exhaust(bank(Teller), lambda view: all(map(bool, view.of_role("teller")))).verdict.ok


def test_a_role_whose_nodes_are_down_is_not_a_typo():
    def solvent(view):
        return all(node.balance >= 0 for node in view.of_role("teller").values())

    assert exhaust(bank(Teller), solvent, crashes=2).verdict.ok


def test_a_timer_that_does_not_exist_is_named():
    result = exhaust(store(Store), timers={"timout": 1})
    assert str(result).startswith("No node has the timer 'timout'")
    assert "The timers are 'begin' and 'timeout'." in str(result)
    assert not result.verdict.ok
    assert exhaust(store(Store), timers={"timeout": 1}).verdict.ok
    assert exhaust(store(Store), timers={"retry": 0}).verdict.ok


class Queue(Node):
    def on_enqueue(self, msg):
        self.reply(msg, "ok")


def test_other_operations_are_told_to_turn_the_default_check_off():
    queue = replace(store(Queue, Op("enqueue", "q", 1, "db")), checks=())
    with pytest.raises(DsvizError, match=r"pass checks=\(\)"):
        exhaust(queue, lambda view: True)
    assert exhaust(queue, lambda view: True, checks=()).verdict.ok


def reads_shown(trace):
    return Verdict("mine", "ok", str(trace.shown("a", "balance")))


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        ({"checks": reads_shown}, "needs more than it can see.*pass an invariant"),
        ({"invariants": MONEY}, "“money” is a check of traces.*pass it as checks="),
        ({"invariants": linearizable}, "is a check of traces"),
        ({"checks": no_new_money}, "pass it as invariants="),
        ({"checks": lambda view: view["a"].balance > 0}, "pass it as invariants="),
    ],
)
def test_a_function_in_the_wrong_place_is_told_where_it_belongs(arguments, advice):
    with pytest.raises(DsvizError, match=advice):
        exhaust(bank(Teller), **arguments)


def test_an_invariants_own_error_is_not_hidden():
    with pytest.raises(AttributeError, match="balanse"):
        exhaust(bank(Teller), lambda view: view["a"].balanse > 0)


def forgets_to_return(view):
    no_new_money(view)


@pytest.mark.parametrize(
    "invariant",
    [
        forgets_to_return,
        lambda view: (view[name].balance < 0 for name in view),
        lambda view: [view[name].balance < 0 for name in view],
        lambda view: {"a": view["a"].balance < 0},
        lambda view: 1,
        lambda view: "",
    ],
)
def test_an_invariant_that_returns_anything_else_is_refused(invariant):
    with pytest.raises(DsvizError, match="must return True, False, a sentence that describes"):
        exhaust(bank(Teller), invariant)


@pytest.mark.parametrize(
    "invariant",
    [
        lambda view: no_new_money(view) or "There is more money.",
        lambda view: np.bool_(no_new_money(view)),
    ],
)
def test_an_invariant_may_return_a_sentence_or_numpys_boolean(invariant):
    assert exhaust(bank(Teller), invariant).ok
    assert exhaust(bank(Doubling), invariant).verdict.status == "violated"


def test_an_invariant_that_reads_a_node_that_is_down_is_told_so():
    with pytest.raises(DsvizError, match=r"view\['a'\] was None; test for that"):
        exhaust(bank(Teller), lambda view: view["a"].balance > 0, crashes=1)


def test_a_cluster_that_never_sends_is_stated():
    assert str(exhaust(bank(Node), lambda view: True)).endswith("No node sent a message.")
