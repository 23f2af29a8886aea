"""Every number of lesson 06, at its default seed and over a sweep."""

from statistics import fmean, median

import pytest

from dsviz import laws
from dsviz.check.random_search.explore import hunt
from dsviz.concepts.load_balancing import hunts, runs
from dsviz.concepts.load_balancing.laws import any_slow, time_in_system
from dsviz.sim.faults import Crash, Restart, Slow
from dsviz.targets import targets

SEEDS = (1, 2, 3)


@pytest.mark.parametrize("seed", SEEDS)
def test_experiment_1_round_robin_balances_requests_and_not_work(seed):
    tail = {}
    for name, look_at in runs.NAMES.items():
        took = runs.took(runs.slow_server(look_at).run(seed), since=20_000)
        tail[name] = laws.percentile(took, 0.99) / 1000
    assert tail["round robin"] > 500
    assert tail["random"] > 450
    assert tail["two choices"] == pytest.approx(2.4, rel=0.3)
    assert tail["least connections"] == pytest.approx(1.0, rel=0.35)


@pytest.mark.parametrize("seed", SEEDS)
def test_experiment_2_the_server_that_fails_at_once_looks_best(seed):
    for rate, share in ((70, 25), (80, 28), (90, 32)):
        run = runs.black_hole(10, rate).run(seed)
        assert runs.share(run, "s1") == pytest.approx(share, abs=3)
        assert runs.failed(run) == pytest.approx(share, abs=3)
    assert runs.failed(runs.black_hole(2).run(seed)) == pytest.approx(16, abs=3)
    assert runs.failed(runs.black_hole(0).run(seed)) == pytest.approx(10, abs=1)


@pytest.mark.parametrize("seed", SEEDS)
def test_experiment_2_ejection_is_quicker_than_probes(seed):
    assert runs.failed(runs.black_hole(10, eject_after=5).run(seed), since=11_000) < 1
    probed = runs.black_hole(10, probe_every=2000).run(seed)
    assert runs.failed(probed, until=14_000) > 15
    assert runs.failed(probed, since=16_000) == 0


@pytest.mark.parametrize("seed", SEEDS)
def test_experiment_3_retries_outlive_their_cause(seed):
    flow = runs.flow(runs.storm().run(seed))
    tries, answered = dict(flow["tries"]), dict(flow["answered"])
    assert answered[20_000] == pytest.approx(70, abs=15)
    assert [answered[at] for at in range(80_000, 115_000, 5000)] == [0] * 7
    assert 200 < tries[100_000] <= 4 * 85


@pytest.mark.parametrize("fix", [{"budget": 0.1}, {"longest": 300}])
def test_experiment_3_a_budget_or_short_lines_let_it_recover(fix):
    for seed in SEEDS:
        answered = runs.flow(runs.storm(**fix).run(seed), 15_000)["answered"]
        assert all(count > 60 for at, count in answered if at >= 60_000)


def test_every_request_ends_within_its_tries():
    run = runs.storm().run(1)
    assert max(runs.took(run)) <= 4 * 500 + 10
    late = [op for op in run.history() if op.status is None and op.call_ms < run.duration - 2010]
    assert not late


def test_half_of_the_servers_stay_whatever_happens():
    faults = [Slow(f"s{i}", 50, at=1000) for i in range(1, 9)]
    run = runs.fleet("all slow", 20_000, faults, patience=500.0, eject_after=3).run(1)
    out = [len(names.split()) for _, names in run.shown("lb", "ejected")]
    assert max(out) == 5


def test_retries_stay_within_their_budget():
    run = runs.storm(budget=0.1).run(1)
    asked = sum(1 for _ in run.history())
    assert 0 < run.shown("lb", "tried_again")[-1][1] <= 10 + asked / 10


def test_no_line_is_longer_than_its_limit():
    run = runs.storm(longest=300).run(1)
    assert max(count for _, count in run.shown("s5", "queue")) == 4  # 300 ms, and itself


def test_with_a_budget_and_short_lines_it_always_recovers():
    [bad], [good] = (targets("load_balancing", name) for name in ("three retries", "correct"))
    assert hunt(bad.make, range(100), bad.schedules)
    assert not hunt(good.make, range(100), good.schedules)
    assert not hunt(lambda seed: hunts.small(seed, budget=0.1), range(60), hunts.SCHEDULE)


def test_a_request_that_outlasts_a_slowdown_is_not_taken_for_a_retry_storm():
    [good] = targets("load_balancing", "correct")
    scenario = good.make(751)
    faults = Crash("lb", at=3166), Restart("lb", at=7286), Slow("s5", 20, at=11253, duration=356)
    [verdict] = scenario.judge(scenario.run(751, faults))
    assert verdict.status == "undecided"
    assert "s5 was still serving a request" in verdict.sentence


def test_law_two_choices():
    published = {(0.9, 1): 10, (0.9, 2): 2.614, (0.9, 3): 2.028, (0.99, 1): 100, (0.99, 2): 5.432}
    for (load, choices), value in published.items():
        assert time_in_system(load, choices) == pytest.approx(value, abs=0.001)
    for choices in (1, 2, 3):
        mean = fmean(runs.crowd(0.9, choices, time=1000, seed=seed) for seed in range(6))
        assert mean == pytest.approx(time_in_system(0.9, choices), rel=0.05)


def test_law_old_news_makes_a_herd():
    new, old = ([runs.crowd(0.9, d, age, servers=50) for d in (1, 2, 50)] for age in (0, 10))
    assert new[0] > new[1] > new[2]
    assert old[2] > old[0] > old[1]


def test_law_the_fullest_bin():
    fullest = [median(runs.fullest(100_000, d, seed) for seed in range(5)) for d in (1, 2, 3)]
    assert fullest == pytest.approx([8, 4, 3], abs=1)


def test_law_one_slow_call_of_many():
    assert any_slow(100, 0.01) == pytest.approx(0.634, abs=0.0005)


def test_golden_transcript(golden):
    """Readable: after a change look at the difference, and commit only what you understand."""
    sick = runs.fleet("one of three is broken", 700, rate=15, size=3, breaks_at=200, eject_after=2)
    golden("one-of-three-is-broken", sick.run(1).transcript())
