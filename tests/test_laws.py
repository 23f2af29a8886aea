"""Closed forms against hand-computed values and against published tables."""

import pytest
from formulas import quorum

from dsviz import laws
from dsviz.errors import DsvizError
from dsviz.sim.latency import WARS


@pytest.mark.parametrize(
    ("N", "R", "W", "k", "expected"),
    [
        (3, 1, 1, 1, 0.333),
        (3, 1, 1, 2, 0.556),
        (3, 1, 1, 3, 0.704),
        (3, 1, 1, 5, 0.868),
        (3, 1, 1, 10, 0.983),
        (3, 1, 2, 1, 0.667),
        (3, 1, 2, 2, 0.889),
        (3, 1, 2, 3, 0.963),
        (3, 2, 2, 1, 1.0),
    ],
)
def test_k_staleness_as_published(N, R, W, k, expected):
    assert quorum.within_k_versions(N, R, W, k) == pytest.approx(expected, abs=0.0006)


def test_miss_probability_is_zero_exactly_where_sets_must_meet():
    for N in range(1, 8):
        for R in range(1, N + 1):
            for W in range(1, N + 1):
                assert (quorum.miss_probability(N, R, W) == 0) == laws.must_intersect(N, R, W)


def test_availability_of_majorities():
    assert laws.majority_availability(3, 0.99) == pytest.approx(0.999702, abs=1e-9)
    assert laws.majority_availability(4, 0.99) == pytest.approx(0.999408, abs=1e-6)
    assert laws.majority_availability(5, 0.99) == pytest.approx(0.99999015, abs=1e-8)
    assert laws.majority_availability(4, 0.99) < laws.majority_availability(3, 0.99)
    assert laws.availability(3, 0, 0.1) == pytest.approx(1.0)


# Bailis et al. 2012, table 4: 99.9th percentiles of reads and writes and t-visibility, in ms.
TABLE_4 = {
    ("lnkd-ssd", 1, 1): (0.66, 0.66, 1.85),
    ("lnkd-ssd", 2, 2): (1.62, 1.64, 0.0),
    ("lnkd-disk", 1, 1): (0.66, 10.99, 45.5),
    ("lnkd-disk", 1, 2): (0.65, 20.97, 43.3),
    ("lnkd-disk", 2, 1): (1.63, 10.9, 13.6),
    ("lnkd-disk", 2, 2): (1.64, 20.96, 0.0),
    ("ymmr", 1, 1): (5.58, 10.83, 1364.0),
    ("ymmr", 2, 2): (33.18, 428.11, 0.0),
}


@pytest.mark.parametrize("row", TABLE_4, ids=str)
def test_wars_reproduces_table_4_of_pbs(row):
    preset, R, W = row
    trial = quorum.wars(WARS[preset], 3, R, W, trials=100_000)
    reads, writes, visible = TABLE_4[row]
    assert laws.percentile(trial.reads, 0.999) == pytest.approx(reads, rel=0.08)
    assert laws.percentile(trial.writes, 0.999) == pytest.approx(writes, rel=0.08)
    # The paper took the first hit of a sweep, which comes out below the percentile.
    assert trial.visible() == pytest.approx(visible, rel=0.2, abs=0.05)


@pytest.mark.parametrize("seed", [0, 1, 2])
@pytest.mark.parametrize("preset", sorted(laws.PBS_AT_ONCE))
def test_wars_reproduces_the_share_of_fresh_reads(preset, seed):
    trial = quorum.wars(WARS[preset], 3, 1, 1, trials=40_000, seed=seed)
    assert 100 * trial.consistent() == pytest.approx(laws.PBS_AT_ONCE[preset].value, abs=1.5)


def test_percentile_is_a_value_that_enough_do_not_exceed():
    values = list(range(1, 1001))
    assert laws.percentile(values, 0.999) == 999
    assert laws.percentile(values, 0.5) == 500
    assert laws.percentile(values, 1.0) == 1000
    assert laws.percentile([7], 0.0) == 7


@pytest.mark.parametrize(
    "call",
    [
        lambda: laws.must_intersect(3, 0, 1),
        lambda: laws.must_intersect(3, 1, 4),
        lambda: laws.availability(3, 2, 1.5),
        lambda: laws.percentile([], 0.5),
    ],
)
def test_arguments_out_of_range_are_named(call):
    with pytest.raises(DsvizError, match=r"[=,]"):
        call()


def test_published_numbers_carry_their_source():
    for published in (*laws.PBS_AT_ONCE.values(), quorum.PBS_YMMR_VISIBLE):
        assert "PVLDB" in published.source
    assert str(quorum.PBS_YMMR_VISIBLE).startswith("1,364 ms (Bailis")
