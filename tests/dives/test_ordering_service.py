"""Deep dive C: each number that its notebooks show, at their seed and over others."""

from statistics import fmean

import pytest
from lesson_engines_support import EngineTests

from dsviz.check.measures import latencies
from dsviz.check.random_search.explore import hunt
from dsviz.dives.ordering_service import hunts, runs
from dsviz.dives.ordering_service.nodes import Cashier, Desk
from dsviz.sim.faults import Crash, PowerLoss, Restart

SEEDS = range(1, 6)


def doubled(scenario, promise, seed=1):
    return len(runs.broken(scenario.run(seed))[promise])


@pytest.mark.parametrize(
    ("make", "promise", "times"),
    [
        (runs.at_once, "a seat is sold once", 20),  # one for each pair
        (runs.silent_psp, "an order is charged once", 6),  # 20 a second × 0.3 s
    ],
)
def test_what_is_done_twice_without_a_piece_and_never_with_it(make, promise, times):
    for seed in SEEDS:
        assert doubled(make(False), promise, seed) == times
        assert not any(runs.broken(make(True).run(seed)).values())


def test_lost_answers_sell_as_many_seats_too_many_as_theory_says():
    """Each order is asked for 1 / (1 - 0.3) times on average: 17 of 40 are too many."""
    promise = "an order is sold once"
    assert doubled(runs.lost_answers(once=False), promise) == 15
    found = [doubled(runs.lost_answers(once=False), promise, seed) for seed in range(40)]
    assert abs(fmean(found) - 40 * 0.3 / 0.7) < 2.5
    assert not doubled(runs.lost_answers(), promise)


def test_a_page_that_mails_mails_again_when_it_is_made_again():
    assert doubled(runs.made_again(mails=True), "a mail is sent once") == 40
    assert not doubled(runs.made_again(), "a mail is sent once")


@pytest.mark.parametrize("name", hunts.HUNTS)
def test_only_the_whole_shop_survives_the_hunt(name):
    found = hunt(hunts.HUNTS[name], range(100), hunts.SCHEDULE)
    assert bool(found) == (name != "whole"), found


def test_what_one_finds_who_changes_the_shop():
    slow = runs.shop("slow", desk=Desk(think=50)).run(1)
    assert round(max(latencies(slow, "order"))) == 864
    assert runs.asked(runs.shop("eager", cashier=Cashier(again=10)).run(1)) == 266
    gives_up = runs.shop("gives up", desk=Desk(think=50, tries=5))
    assert doubled(gives_up, "who is refused does not pay") == 2


@pytest.mark.parametrize("fault", [Crash, PowerLoss])
@pytest.mark.parametrize("node", ["store", "psp", "cashier"])
def test_each_order_is_sold_charged_and_mailed_once_whenever_a_part_restarts(node, fault):
    for at in range(50, 115):  # the whole way of the first two orders
        run = runs.shop("restart", [fault(node, at=at), Restart(node, at=at + 100)], 4).run(1)
        assert not any(runs.broken(run).values()), at
        shown = (("page", "sold"), ("psp", "booked"), ("post", "sent"))
        assert [run.shown(*one)[-1][1] for one in shown] == [4, 4, 4], at


def test_a_mail_comes_twice_if_the_power_fails_before_it_is_noted():
    sent, _ = runs.mailed(runs.shop("calm", number=4).run(1))[0]
    faults = [PowerLoss("mailer", at=sent + 1), Restart("mailer", at=sent + 100)]
    assert doubled(runs.shop("power", faults, 4), "a mail is sent once") == 1


class TestPostgres(EngineTests):
    lesson = "deep-dives/C-ordering-service/2-game-day"

    def test_each_constraint_refuses_one_sale(self):
        told = self.stored("engine-run")
        assert "d2 sells seat 1 to o2: p: answered" in told
        assert "hall_pkey" in told
        assert "o1 is retried: p: answered" in told
        assert "hall_buyer_key" in told
