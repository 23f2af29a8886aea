"""What lesson 23 says about the classes that it defines."""

from dataclasses import replace

import pytest
from formulas import caching as formulas
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz import Crash, hunt
from dsviz.concepts._targets import targets
from dsviz.concepts.caching import checks, demos

CORE = ("idea-stores", "idea-watch", "e1-setup", "e1-fix", "e1-leased", "e2-setup", "e2-fix")
RESTART = ("e3-code", "e3-fix")
DEEPER = ("deeper-lost-delete", "deeper-fix")


@pytest.fixture(scope="module")
def code():
    return lesson_code("23-caching", *CORE, *RESTART, *DEEPER)


def arrivals(trace, kind):
    return [event.time for event in trace.select("deliver", kind=kind)]


def prices(trace):
    return [op.result for op in trace.history() if op.f == "read"]


def test_a_miss_a_hit_and_a_miss_after_the_write(code):
    trace = code.shop.run(1)
    assert prices(trace) == ["$10", "$10", "$12"]
    assert (len(arrivals(trace, "hit")), checks.queries(trace)) == (1, 2)


def test_a_stale_set_lasts_until_it_expires(code):
    plain, leased = (shop.run(1, [code.pause]) for shop in (code.race, code.leased))
    assert (arrivals(plain, "delete"), arrivals(plain, "set")[0]) == ([90], 147)
    assert prices(plain) == ["$10"] * 6 + ["$12"] * 5
    assert prices(leased) == ["$10"] + ["$12"] * 10
    assert [checks.stale_reads(trace) for trace in (plain, leased)] == [5, 0]


def test_a_stampede_is_the_rate_times_the_refill_time(code):
    plain, coalesced = code.hot.run(1), code.coalesced.run(1)
    refill_ms = arrivals(plain, "set")[1] - (arrivals(plain, "miss")[1] - demos.WIRE)
    assert refill_ms == 70
    assert checks.queries(plain, since=1000) == formulas.stampede_size(200, refill_ms) == 14
    assert checks.queries(coalesced, since=1000) == 1
    assert set(prices(coalesced)) == {"$10"}


def test_the_lease_of_a_crashed_holder_expires_after_ten_seconds(code):
    trace = replace(code.coalesced, duration=10_500).run(1, [Crash("app1", at=30)])
    first, second = arrivals(trace, "miss")
    assert second - first == pytest.approx(10_000, abs=30)
    assert len(arrivals(trace, "set")) == 1


def test_leases_do_not_replace_a_lost_delete(code):
    assert checks.invalidated(code.lost.run(1)).ok
    verdicts = code.lost.judge(code.lost.run(1, [Crash("app2", at=82)]))
    assert [verdict.status for verdict in verdicts] == ["ok", "violated"]


def test_a_cold_cache_recovers_only_with_load_shedding(code):
    stuck = code.restart.run(1)
    assert len({fill.data.key for fill in stuck.select("deliver", kind="set", since=2000)}) == 29
    assert checks.hit_percent(stuck, since=3000) == 25
    assert [fault.at for fault in code.restart.faults] == [2000, 2010]
    assert checks.hit_percent(stuck, since=4000) < 30
    assert max(arrivals(stuck, "set")) < 3000
    assert sum(3000 <= at < 4000 for at in arrivals(stuck, "row")) == 100
    assert 170 < checks.queries(stuck, since=4000) < 200
    ratios = dict(checks.hit_percent_over_time(code.shedding.run(1), since=1250))
    assert (ratios[2000], ratios[2250] < 30) == (100, True)
    assert all(ratio > 90 for at, ratio in ratios.items() if at >= 4000)


def test_the_database_shows_the_other_products_only_where_users_read_them(code):
    nodes = code.TimeoutApp(), code.Cache(), code.Database()
    cold, tea = (
        repr(replace(shop(*nodes), duration=100, faults=()).run(1, views=True).views)
        for shop in (demos.cold_start, demos.price_change)
    )
    assert "p0 to p99" in cold
    assert "tea" in tea
    assert "p0 to p99" not in tea


def test_each_point_of_hit_ratio_costs_more_memory():
    at_10, at_20, at_50, at_100 = run_cell("23-caching", "law-plot").by_size.values()
    assert at_20 == pytest.approx(46, abs=3)
    assert (at_20 - at_10) / 10 > (at_50 - at_20) / 30 > (at_100 - at_50) / 50 > 0


def test_the_exercise_fails_and_its_solution_survives(code):
    assert code.my_search()
    printed = solved("23-caching", "deeper-fix", r"self.reply.*# change this", code)
    assert printed.startswith("The search found no violation in 200 runs")


def test_a_hunt_finds_stale_reads_only_without_leases():
    hunts = targets("caching", None)
    found = {one.variant for one in hunts if hunt(one.make, range(300), one.schedules)}
    assert found == {"no leases"}


def test_the_figures_in_the_text():
    loads = [formulas.database_load(50_000, ratio) for ratio in (0.99, 0.98, 0.96, 0.95, 0.9, 0)]
    assert loads == pytest.approx([500, 1000, 2000, 2500, 5000, 50_000])
    assert formulas.stampede_size(10_000, 1000) == 10_000


class TestEdit(EditTests):
    lesson = "23-caching"
    edit = ("self.now + self.ttl_ms", "self.now + 100")
    reveals = "e1-reveal"
