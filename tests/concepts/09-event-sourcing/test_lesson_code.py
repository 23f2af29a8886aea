"""What lesson 09 says about the classes that it defines."""

from types import SimpleNamespace

import pytest
from lesson_code_support import EditTests, lesson_code, solved

from dsviz.concepts.event_sourcing import checks, stops
from dsviz.widgets.guide import Guide

SLUG = "09-event-sourcing"


@pytest.fixture(scope="module")
def code():
    idea = ("idea-replay", "idea-code", "idea-handler", "idea-projection", "idea-reverse")
    experiments = ("e1-code", "e1-resend", "e1-retry-fix", "e2-code", "e2-fix", "e3-code", "e3-fix")
    return lesson_code(SLUG, *idea, *experiments, "e3-snapshot-code")


def balances(scenario, narration):
    trace = scenario.run(1)
    return [
        checks.balance(trace, at)
        for at, _, _ in Guide(narration, scenario, scenario.faults, 1).stops
    ]


def test_a_rebuild_passes_through_the_past_balances(code):
    assert balances(code.bank.one_account(), stops.CALM) == [100, 100, 50, 50, 0, 20, 50]


def test_a_compensating_event_corrects_the_balance(code):
    assert balances(code.bank.typo(code.CorrectingHandler()), stops.TYPO) == [400, 100, 130]


def test_a_deposit_is_reversed_only_once(code):
    decide, command = code.CorrectingHandler().decide, SimpleNamespace(kind="reverse", value=1)
    history = [code.deposit, code.deposit]
    [reversal] = decide(command, history)
    assert decide(command, [*history, reversal]) == []


def test_the_expected_version_prevents_the_overdraft(code):
    checked = code.bank.withdrawals(code.Handler(), count=2, amount=80, apart=5)
    assert balances(code.race, stops.RACE) == [100, 20, -60]
    assert balances(checked, stops.CONFLICT) == [100, 20, 20, 20]
    assert [op.status for op in checked.run(1).history()] == ["ok", "ok", "fail"]


def test_the_exercise_fails_until_it_is_solved(code):
    assert next(code.my_search())
    printed = solved(SLUG, "e1-retry-fix", r"if True.*", code)
    assert printed.startswith("The search found no violation")
    assert printed.endswith("deposits: 4\n")
    assert code.bank.loads_for_deposits(code.Handler(), 4) == 10


def test_a_rebuild_repeats_only_the_emails_of_a_projection(code):
    def sent(**options):
        return checks.mails(code.bank.emails(**options).run(1))

    assert sent(v=code.EmailingProjection()) == 1000
    assert sent(v=code.EmailingProjection(), short=True) == 6
    assert sent(m=code.Mailer(), short=True) == 3
    assert sent(m=code.Mailer()) == 500
    assert sent(m=code.Mailer(), power_loss=True) == 501
    assert sent(m=code.Mailer(), power_loss=True, dedupe=True) == 500


def test_looking_up_the_fee_changes_the_past(code):
    trace = code.bank.fees(v=code.FeeLookupProjection()).run(1)
    assert (checks.balance(trace, 29_999), checks.balance(trace)) == (2600, 2400)
    short = code.bank.fees(v=code.FeeLookupProjection(raised_at=70), short=True)
    assert balances(short, stops.NEW_FEE) == [18, 26, 8, 24]


def test_upcasting_and_versioned_snapshots_preserve_the_past(code):
    assert balances(code.fixed, stops.UPCAST) == [26, 9, 26]
    assert code.from_snapshot(code.stream, code.snapshot) == 3200
    assert code.load_balance(code.stream, code.snapshot) == 3400


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("if command.value <= replay(history):", "if command.value > replay(history):")
    reveals = "e1-reveal"
