"""What lesson 06 says about the classes that it defines."""

import pytest
from formulas.load_balancing import time_in_system
from lesson_code_support import EditTests, lesson_code

from dsviz import laws
from dsviz.concepts.load_balancing import checks, demos, stops
from dsviz.draw.data import described, sections_at
from dsviz.widgets.guide import Guide


@pytest.fixture(scope="module")
def code():
    idea = ("idea-code", "idea-watch", "idea-least", "idea-algorithms-code", "idea-p99")
    fixes = ("e2-fix", "e3-code", "e3-waiting", "e3-fix", "e3-shedding")
    deeper = ("idea-health-code", "e2-compare-run", "e3-backoff-code")
    return lesson_code("06-load-balancing", *idea, *fixes, *deeper)


def queues(scenario, narration):
    """Return the length of each server's queue at each stop."""
    run = scenario.run(1)
    return [
        list(checks.lines(run, at).values())
        for at, *_ in Guide(narration, scenario, scenario.faults, 1).stops
    ]


def rows(scenario, narration, server):
    """Return the balancer's in-flight count and state for one server at each stop."""
    views, found = scenario.run(1, views=True).views, []
    for at, *_ in Guide(narration, scenario, scenario.faults, 1).stops:
        [table] = [s for s in sections_at(views, at) if s["title"] == "What the balancer knows"]
        cells = [[cell[0] for cell in row["cells"]] for row in table["rows"]]
        found += [" ".join(row[1:]) for row in cells if row[0] == server]
    return found


def test_round_robin_queues_requests_while_servers_are_idle(code):
    found = queues(demos.four_healthy(code.RoundRobin), stops.ROUND_ROBIN)
    assert found[1:] == [[0, 3, 1, 0], [0, 1, 3, 0]]


def test_the_p99_of_each_algorithm_with_healthy_servers(code):
    assert list(code.p99.values()) == [980, 1510, 810, 720]
    ten = (checks.took(demos.healthy(lb).run(1)) for lb in code.algorithms.values())
    found = [round(laws.percentile(took, 0.99), -1) for took in ten]
    assert found == [760, 1020, 610, 470]


def test_health_checks_remove_a_crashed_server_and_bring_it_back(code):
    found = rows(demos.four_with_crash(code.HealthChecked), stops.HEALTH_CHECK, "s2")
    assert found == ["2 up", "3 up", "2 down", "1 up"]


def test_load_aware_algorithms_avoid_a_slow_server(code):
    for balancer, p99 in (
        (code.RoundRobin, 561.6),
        (code.TwoChoices, 2.6),
        (code.LeastConnections, 0.8),
    ):
        took = checks.took(demos.slow_server(balancer).run(1), since=20_000)
        assert round(laws.percentile(took, 0.99) / 1000, 1) == p99
    found = queues(demos.four_with_slow_server(code.RoundRobin), stops.SLOW)
    assert (found[1], found[2][0]) == ([5, 0, 1, 0], 16)
    assert queues(demos.four_with_slow_server(code.TwoChoices), stops.SLOW_AVOIDED)[1][0] == 4


def test_a_server_that_fails_fast_attracts_traffic(code):
    found = [checks.failed(demos.failing_server(lb).run(1)) for lb in code.algorithms.values()]
    assert found == pytest.approx([10, 9, 16, 25], abs=0.5)
    small = demos.four_with_failing_server(code.LeastConnections).run(1)
    assert checks.share(small, "s1", since=500) == pytest.approx(40, abs=3)


def test_the_breaker_goes_through_its_states(code):
    found = rows(demos.four_with_failing_server(code.CircuitBreaker), stops.BREAKER, "s1")
    assert found == ["0 closed", "0 open", "1 half-open", "0 open"]


def test_the_breaker_reacts_faster_than_active_checks(code):
    checked = demos.failing_server(code.CheckedEveryTwoSeconds, 18_000).run(1)
    assert checks.failed(checked, 15_000, 16_000) > 15
    assert checks.failed(checked, 16_010) == 0
    assert checks.failed(demos.failing_server(code.CircuitBreaker, 18_000).run(1), 11_000) < 1


def test_jitter_lowers_the_peak_but_not_the_total(code):
    plain, jittered = ([count for _, count in line] for line in code.arrivals.values())
    assert plain.count(1000) == 4
    assert max(jittered) < 300
    assert sum(jittered) == 4000


@pytest.mark.parametrize("seed", [1, 2])
def test_only_a_budget_or_load_shedding_ends_the_storm(code, seed):
    for name, balancer, server in (
        ("none", code.Retrying, demos.Server),
        ("backoff with jitter", code.BackingOff, demos.Server),
        ("retry budget", code.Budgeted, demos.Server),
        ("load shedding", code.Retrying, code.SheddingServer),
    ):
        shop = demos.brief_outage(balancer, server).run(seed)
        flow = checks.flow(demos.outage(balancer, server, 70_000).run(seed), 10_000)
        attempts, successes = flow["tries"][6][1], flow["answered"][6][1]
        if name in ("retry budget", "load shedding"):
            assert successes > 55
            assert checks.failed(shop, 12_000) < 10
            assert checks.flow(shop, 4000)["answered"][-1][1] > 24
        else:
            assert successes == 0
            assert attempts > 200
            assert checks.failed(shop, 12_000) == 100


def test_least_connections_shortens_the_same_queues(code):
    found = queues(demos.four_healthy(code.LeastConnections), stops.SHORTEST_QUEUE)
    assert found == [[1, 2, 0, 1], [0, 1, 0, 0]]


def test_the_shops_black_hole(code):
    balancers = (code.LeastConnections, code.RoundRobin, code.CircuitBreaker)
    runs = [demos.four_with_failing_server(lb).run(1) for lb in balancers]
    assert [round(checks.failed(run, 500, 3300)) for run in runs] == [43, 24, 12]


def test_the_pictures_have_the_numbers_of_their_captions(code):
    def drawn(scenario, narration):
        views = scenario.run(1, views=True).views
        return [
            " ".join(map(described, sections_at(views, at)))
            for at, *_ in Guide(narration, scenario, scenario.faults, 1).stops
        ]

    *_, hole = drawn(demos.four_with_failing_server(code.LeastConnections), stops.BLACK_HOLE)
    assert "s1: 34 answered, 33 failed" in hole
    closed, opened, *_ = drawn(demos.four_with_failing_server(code.CircuitBreaker), stops.BREAKER)
    assert "s1 4 < threshold 5" in closed
    assert "s1 5 ≥ threshold 5" in opened
    spent, recovered = drawn(demos.brief_outage(code.Budgeted), stops.WITHIN_BUDGET)
    assert "tokens left 0.1 <" in spent
    assert "20 ok, 0 failed" in recovered


def test_the_shops_retry_storm(code):
    for balancer in (code.Retrying, code.BackingOff):
        flow = checks.flow(demos.brief_outage(balancer).run(1), 4000)
        assert flow["tries"][-1][1] == pytest.approx(112, abs=10)
        assert flow["answered"][-1][1] == 0
    _, overload, restart, end = queues(demos.brief_outage(code.Retrying), stops.RETRY_STORM)
    assert min(overload[2:]) > 10
    assert min(restart) > 5
    assert min(end) > 100
    outage, recovered = queues(demos.brief_outage(code.Budgeted), stops.WITHIN_BUDGET)
    assert max(outage + recovered) <= 6


def test_breakers_do_not_end_the_storm(code):
    class Both(code.CircuitBreaker, code.Retrying):
        choose = code.TwoChoices.choose

    assert checks.failed(demos.brief_outage(Both).run(1), 12_000) == 100


def test_the_latency_of_two_choices():
    assert [round(time_in_system(0.9, d), 1) for d in (1, 2, 3)] == [10, 2.6, 2]


class TestEdit(EditTests):
    lesson = "06-load-balancing"
    edit = ("self.in_flight[server] -= 1", "pass")
    reveals = "e2-reveal"
