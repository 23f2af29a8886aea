"""The invariants and the formula that lesson 05 states, on its own classes."""

import pytest
from formulas import idempotence as formulas

from dsviz import Duplicate
from dsviz.concepts.idempotence import demos, system


@pytest.mark.parametrize(("server", "is_safe"), [("IdempotentServer", True), ("Server", False)])
def test_a_confirmed_payment_is_made_once_on_a_lossy_network(server, is_safe):
    scenario = demos.lossy(system.Customer(), getattr(system, server)(), 0.3)
    statuses = {demos.paid_once(scenario.run(seed)).status for seed in range(60)}
    assert "ok" in statuses
    assert ("violated" not in statuses) == is_safe


@pytest.mark.parametrize(("server", "different"), [("IdempotentServer", 1), ("Server", 2)])
def test_the_same_key_gets_the_same_answer(server, different):
    scenario = demos.one_payment(system.Customer(), getattr(system, server)())
    answers = [row.data for row in scenario.run(1, [Duplicate(1.0)]).select("deliver", kind="ok")]
    assert len({one.id for one in answers}) == 2
    assert len({repr(one.body) for one in answers}) == different


def test_the_false_positives_of_a_bloom_filter():
    assert formulas.false_positives(10, 7) == pytest.approx(0.0082, abs=1e-4)
