"""Every number of lesson 09, at its default seed and over a sweep."""

from itertools import accumulate

import pytest

from dsviz.check.random_search.explore import hunt
from dsviz.concepts._targets import targets
from dsviz.concepts.event_sourcing import hunts, laws, runs
from dsviz.concepts.event_sourcing.nodes import apply


def outcomes(run):
    return [op.result or op.status for op in run.history() if op.f == "withdraw"]


def test_experiment_1_two_withdrawals():
    for seed in range(20):
        both, checked = (runs.two_withdrawals(expects).run(seed) for expects in (False, True))
        assert (runs.balance(both), outcomes(both)) == (-60, ["ok", "ok"])
        assert (runs.balance(checked), outcomes(checked)) == (20, ["ok", "not enough money"])
        assert [value for _, value in checked.shown("h2", "conflicts")] == [0, 1]


def test_experiment_2_mails_are_sent_again():
    ways = {
        (): 1000,  # the view sends them
        (True,): 500,  # a mailer with a position of its own
        (True, 10_000): 501,  # which loses its power between a mail and the position
        (True, 10_000, True): 500,  # and the post knows what it has sent
    }
    for how, mails in ways.items():
        assert runs.mails(runs.rebuilt(*how).run(1)) == mails, how


def test_experiment_3_a_replay_with_new_prices():
    run = runs.new_prices().run(1)
    assert runs.balance(run, at=29_999) == 200 * 9 + 100 * 8
    assert runs.balance(run, at=30_020) == 300 * 8
    assert runs.balance(run) == 200 * 8  # the old events have no price


def test_experiment_3_holds_at_every_seed():
    right = 200 * 9 + 200 * 8
    for seed in (1, 2, 3):
        assert runs.balance(runs.new_prices(True).run(seed)) == right
        assert runs.balance(runs.new_prices(True, "at a snapshot").run(seed)) == 400 * 8
        assert runs.balance(runs.new_prices(True, "at its own snapshot").run(seed)) == right


def test_state_at_each_version_is_the_fold_so_far():
    run = runs.day(writers=6).run(1)
    [events] = runs.appended(run).values()
    states = accumulate((event for _, event in events), apply, initial=0)
    assert [value for _, value in run.shown("v", "balance")] == list(states)


def test_law_conflicts():
    thinks, shares, lows, highs = runs.conflicts([20, 100])
    for think, share, low, high in zip(thinks, shares, lows, highs, strict=True):
        law = laws.conflicts(20, think)
        assert share == pytest.approx(law, abs=0.01)
        assert low < law < high


def test_law_snapshots():
    best = laws.best_snapshot(snapshot=50, event=1)
    assert best == 10
    costs = {}
    for every in (7, 10, 14):
        read, kept = runs.reading(every, events=700)
        assert read == pytest.approx(laws.to_read(every), rel=0.03)
        costs[every] = read + 50 * kept / 700
    assert min(costs, key=costs.get) == best


@pytest.mark.parametrize("variant", ["no version", "decides once"])
def test_each_missing_rule_is_found(variant):
    [target] = targets("event_sourcing", variant, 1)
    assert hunt(target.make, range(300), target.schedules)


def test_who_decides_again_never_makes_debts():
    assert not hunt(hunts.HUNTS["correct"], range(200), hunts.SCHEDULE)


def test_golden_transcript(golden):
    """Readable: after a change look at the difference, and commit only what you understand."""
    golden("two-withdrawals", runs.two_withdrawals(True).run(1).transcript(since=100))
