"""What lesson 05 says about the classes that it defines."""

import pytest
from formulas import idempotence as formulas
from lesson_code_support import EditTests, lesson_code, solved

from dsviz import Crash, Loss
from dsviz.concepts.idempotence import demos
from dsviz.narration import holds

CELLS = ("idea-code", "idea-watch", "e1-fix", "e2-code", "e2-fix", "e3-code", "e3-fix", "e4-code")


@pytest.fixture(scope="module")
def code():
    return lesson_code("05-idempotence", *CELLS, "e4-fix", "e4-job")


def entries(code, server, faults, seed=1, provider=None):
    scenario = demos.one_payment(code.Customer(), server(), provider)
    return demos.ledger_entries(scenario.run(seed, faults))


def test_a_lost_response_is_retried_and_only_stored_keys_survive_a_crash(code):
    trace = demos.one_payment(code.Customer(), code.IdempotentServer()).run(1, [code.lost_response])
    assert [at for at, _ in trace.shown("server", "ledger")] == [0, 25]
    assert trace.shown("customer", "status")[-1] == (230, "paid")
    servers = (code.Server, code.InMemoryServer, code.IdempotentServer)
    assert [entries(code, one, [code.lost_response]) for one in servers] == [2, 1, 1]
    assert [entries(code, one, code.faults) for one in servers] == [2, 2, 1]


@pytest.mark.parametrize("seed", range(5))
def test_neither_order_of_two_steps_is_safe(code, seed):
    expected = {code.PaymentFirst: [2, 2], code.KeyFirst: [1, 0], code.IdempotentServer: [1, 1]}
    for server, counts in expected.items():
        assert [entries(code, server, f, seed) for f in (code.two_copies, code.crash)] == counts


def test_the_exercise_fails_and_its_solution_survives(code):
    assert code.my_search()
    printed = solved("05-idempotence", "e2-fix", r"if self.*# change.*", code)
    assert printed.startswith("The search found no violation in 200 runs")


def test_a_late_update_wins_unless_updates_are_numbered(code):
    plain, numbered = (demos.late_update(card()).run(1) for card in (code.Card, code.SequencedCard))
    assert plain.shown("card", "limit")[-1] == (3025, 50)
    assert numbered.shown("card", "limit")[-1][1] == 80
    assert [demos.last_update_wins(one).ok for one in (plain, numbered)] == [False, True]


def test_the_provider_charges_twice_unless_it_gets_the_same_key(code):
    provider, crash = code.Provider(), code.crash_during_call
    assert entries(code, code.Checkout, crash, provider=provider) == 2
    assert entries(code, code.SafeCheckout, crash, provider=provider) == 1


@pytest.mark.parametrize("lost", [[], [Loss(1.0, src="server", dst="provider", duration=100)]])
def test_only_the_background_job_finishes_an_abandoned_payment(code, lost):
    for server, finished in ((code.SafeCheckout, []), (code.ResumingCheckout, [410])):
        payment = demos.one_payment(code.ImpatientCustomer(), server(), code.Provider())
        trace = payment.run(1, [*code.crash_during_call, *lost], views=True)
        assert trace.shown("customer", "status")[-1] == (220, "gave up")
        assert list(holds("server", "r1")(trace)) == finished
        assert demos.ledger_entries(trace) == (1 if finished or not lost else 0)


def test_a_payment_without_a_response_is_undecided(code):
    trace = demos.one_payment(code.Customer(), code.Server()).run(1, [Crash("server", at=5)])
    assert demos.paid_once(trace).status == "undecided"


def test_a_tenth_of_the_payments_is_duplicated(code):
    lossy = demos.lossy(code.Customer(), code.Server(), 0.1)
    assert demos.duplicates(lossy, 1000) == pytest.approx(111, abs=25)


class TestEdit(EditTests):
    lesson = "05-idempotence"
    edit = ('self.cancel_timer("send")', "pass")
    reveals = "e1-reveal"


def test_the_figures_in_the_text():
    assert formulas.keys_kept(1000, 24 * 3600 * 1000) == 86.4e6
    assert formulas.keys_kept(1e6, 7 * 24 * 3600 * 1000) == pytest.approx(600e9, rel=0.01)
