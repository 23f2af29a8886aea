"""Charts: captions made from the data, honest axes, nothing clipped or written over."""

import random

import pytest
import quorum_runs
from formulas import consumer_groups, quorum
from quorum_runs import inversion

from dsviz import laws
from dsviz.check.random_search.explore import wilson
from dsviz.draw import charts
from dsviz.draw.chart_types import dashboard as chart_dashboard
from dsviz.draw.plot import Scale, log_ticks, percent, share, ticks
from dsviz.draw.theme import contrast
from dsviz.errors import DsvizError
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.latency import WARS
from dsviz.trace import Trace
from dsviz.trace._history import History
from pictures import THEMES, check, words

CELLS = {(r, w): quorum.miss_probability(3, r, w) for r in (1, 2, 3) for w in (1, 2, 3)}


@pytest.fixture(scope="module")
def run():
    return quorum_runs.inversion().run(seed=0)


@pytest.fixture(scope="module")
def strict():
    return quorum_runs.sloppy_quorum(sloppy=False).run(seed=0)


@pytest.fixture(scope="module")
def latencies():
    rate = random.Random(7).expovariate
    return {f"W={w}": [w + rate(1 / w) for _ in range(2000)] for w in (1, 2, 3)}


# Runs -----------------------------------------------------------------------------------------


@THEMES
def test_history(run, theme):
    picture = charts.history(run, highlight=[3, 4], theme=theme)
    check(picture, 30_000)
    assert {"read → v2", "read → v1", "write v1", "write v2 ?", "?"} <= set(words(picture))
    assert picture.caption == (
        "The chart shows the history of 3 clients. Of 4 operations, 3 succeeded and 1 had an "
        "unknown outcome. The chart highlights A's read → v2 and B's read → v1."
    )


def test_a_history_without_times_has_an_axis_of_events(run):
    history = run.history()
    timeless = History.from_jsonl(
        "".join(
            line.replace('"time"', '"when"')
            for line in history.to_jsonl().splitlines(keepends=True)
        )
    )
    picture = charts.history(timeless)
    check(picture)
    assert any(word.startswith("order of events") for word in words(picture))


def test_a_crowded_history_leaves_labels_out_instead_of_piling_them_up(strict):
    check(charts.history(strict))


def run_of_clients():
    return quorum_runs.inversion().run(seed=0)


@THEMES
def test_availability(strict, theme):
    picture = charts.availability(strict, theme=theme)
    check(picture, 30_000)
    history = strict.history()
    ok = sum(op.status == "ok" for op in history)
    assert picture.caption.startswith(f"{ok} of {len(history)} operations succeeded (")
    assert "A target of 99.9 % allows" in picture.caption


def test_a_network_partition_is_named_by_its_groups_as_far_as_there_is_room(strict):
    names = [text for text in words(charts.availability(strict)) if "partition" in text]
    assert names == ["partition", "network partition k2, r1, r2 | h1, h2 + 2"]


def test_availability_without_a_failure(run):
    calm = quorum_runs.inversion().run(0, ())
    assert charts.availability(calm).caption == (
        "4 of 4 operations succeeded (100 %). A target of 99.9 % allows 0.004 of them to fail, "
        "and none of that error budget was used."
    )
    check(charts.availability(run))


# Numbers --------------------------------------------------------------------------------------


@THEMES
@pytest.mark.parametrize("nines", [False, True])
def test_cdf(latencies, theme, nines):
    picture = charts.cdf(latencies, nines=nines, theme=theme)
    check(picture, 40_000)
    assert set(latencies) <= set(words(picture)), "each curve has its name beside it"
    assert picture.caption.startswith("For “W=1”, p50 is 1.")
    assert "(2,000 samples)" in picture.caption


def test_cdf_of_few_of_zeros_and_on_a_linear_axis():
    check(charts.cdf({"one": [3.0], "zero": [0.0, 0.0, 1.0]}))
    check(charts.cdf({"alike": [2.0, 2.0], "again": [2.0, 2.0]}, log=False))
    assert str(charts.cdf({"few": [4.0, 2.0]})) == (
        "For “few”, p50 is 2.00 ms and p99 is 4.00 ms (2 samples)."
    )


def test_cdf_of_the_production_latencies():
    samples = {
        f"R={r}": quorum.wars(WARS["lnkd-disk"], 3, r, 1, trials=1000).reads for r in (1, 2, 3)
    }
    check(charts.cdf(samples))


@THEMES
@pytest.mark.parametrize("size", [3, 5, 7])
def test_heatmap(theme, size):
    sides = range(1, size + 1)
    values = {(r, w): quorum.miss_probability(size, r, w) for r in sides for w in sides}
    picture = charts.heatmap(values, theme=theme)
    check(picture)
    assert f"R + W = N + 1 = {size + 1}: smallest overlapping quorums" in words(picture)


def test_heatmap_caption_and_cells():
    picture = charts.heatmap(CELLS)
    assert picture.caption == (
        "The highest value of “P(stale read)” is 66.7 %, at R = 1, W = 1. It is 0 % wherever R "
        "+ W > N = 3."
    )
    assert words(picture).count("33.3 %") == 2
    plain = charts.heatmap({("a", "x"): 1.0, ("b", "x"): 3.0}, labels=("row", "col"), fmt="{:.0f}")
    check(plain)
    assert plain.caption == (
        "The highest value of “P(stale read)” is 3, at row = b, col = x. The lowest is 1, at "
        "row = a, col = x."
    )


@THEMES
def test_numbers_in_cells_can_be_read(theme):
    from dsviz.draw.figure import Sheet

    sheet = Sheet(10, 10, theme=theme)
    for step in range(21):
        fill = sheet.mix("fill_node", "blue", step / 20 * 0.92)
        best = max(contrast(sheet.colour(ink), fill) for ink in ("ink", "background"))
        assert best >= 3.0, (step, fill, best)  # bold, 13 px and more: large text


@THEMES
def test_law(theme):
    x = list(range(1, 11))
    theory = {f"W = {w}": [quorum.within_k_versions(3, 1, w, k) for k in x] for w in (1, 2)}
    simulated = {}
    for name, ys in theory.items():
        intervals = [wilson(round(400 * y), 400) for y in ys[:6]]
        shares = [round(400 * y) / 400 for y in ys[:6]]
        simulated[name] = (x[:6], shares, *map(list, zip(*intervals, strict=True)))
    picture = charts.law(x, theory, simulated, x_label="k", y_label="P(fresh)", theme=theme)
    check(picture)
    assert {"W = 1", "W = 2", "formula", "simulation, 95 % confidence interval"} <= set(
        words(picture)
    )
    assert picture.caption == (
        "The curve “W = 1” goes from 33.33 % at x = 1 to 98.27 % at x = 10. The curve “W = 2” "
        "goes from 66.67 % at x = 1 to 100 % at x = 10. The formula is within the simulation's "
        "confidence interval at 12 of 12 points, and the largest difference is 0.1 percentage "
        "points."
    )


def test_law_counts_in_whole_members():
    members = list(range(1, 15))
    law = {"law": [consumer_groups.useful_parallelism(12, n) for n in members]}
    shown = words(charts.law(members, law, x_label="members", shares=False))
    assert set(map(str, members)) <= set(shown)
    assert "2.5" not in shown


def test_law_with_curves_that_end_together_and_with_points_alone():
    same = {f"curve number {i}": [0.1, 0.5, 0.9 + i / 1000] for i in range(5)}
    check(charts.law([1, 2, 3], same))
    alone = charts.law(
        [1, 10, 100], {}, {"s": ([1, 10], [3, 4], [2, 3], [4, 5])}, shares=False, log=True
    )
    check(alone)
    assert alone.caption == ("The chart shows 2 simulated points.")


def test_law_names_points_that_have_no_curve():
    points = {"other": ([1, 2], [0.2, 0.3], [0.1, 0.2], [0.3, 0.4])}
    picture = charts.law([1, 2, 3], {"known": [0.5, 0.6, 0.7]}, points, shares=False)
    check(picture)
    assert {"known", "other"} <= set(words(picture))
    assert picture.caption.startswith(
        "The curve “known” goes from 0.5 at x = 1 to 0.7 at x = 3. "
        "The simulation “other” goes from 0.2 at x = 1 to 0.3"
    )


@THEMES
def test_bars(theme):
    values = {f"N = {n}": 100 * (1 - laws.majority_availability(n, 0.99)) for n in range(1, 8)}
    picture = charts.bars(values, unit="%", title="Unavailable", highlight=["N = 4"], theme=theme)
    check(picture, 30_000)
    assert "0.0592 % for “N = 4”" in picture.caption
    based = charts.bars({"a": 10, "b": 11}, base=9)
    check(based)
    assert "the axis starts at 9, not at 0" in words(based)
    check(charts.bars({"nothing": 0.0, "a name that is much too long for its place": 0.0}))


# Sets -----------------------------------------------------------------------------------------


# Bad input ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("draw", "message"),
    [
        (lambda: charts.history(History([])), "the history is empty"),
        (lambda: charts.availability(Trace("t", 0, 10, {"a": "node"})), "has no operations"),
        (lambda: charts.availability(run_of_clients(), target=1), "between 0 and 1"),
        (lambda: charts.cdf({}), "samples is empty"),
        (lambda: charts.cdf({"a": []}), r"samples\['a'\] is empty"),
        (lambda: charts.cdf({"a": [0.0]}), "use log=False"),
        (lambda: charts.heatmap({}), "values is empty"),
        (lambda: charts.heatmap(CELLS, rows=[9]), "is empty"),
        (lambda: charts.law([1, 2], {"a": [1.0]}), "has 1 values but x has 2"),
        (lambda: charts.law([1], {}), "both empty"),
        (lambda: charts.law([1], {}, {"a": ([1], [1])}), "must be"),
        (lambda: charts.bars({}), "values is empty"),
        (lambda: charts.bars({"a": 1}, theme="pink"), "the themes are dark and light"),
    ],
)
def test_bad_input(draw, message):
    with pytest.raises(DsvizError, match=message):
        draw()


# Axes -----------------------------------------------------------------------------------------


def test_ticks_are_round_and_inside():
    assert ticks(0, 500, 6) == [0, 100, 200, 300, 400, 500]
    assert ticks(0.31, 0.94, 5) == [0.4, 0.6, 0.8]
    assert log_ticks(0.05, 20) == [0.1, 1, 10]
    assert log_ticks(0.4, 6) == [0.5, 1, 2, 5]


def test_scales_map_ends_to_ends_and_keep_what_is_outside_at_the_edge():
    linear, log = Scale(0, 10, 100, 200), Scale(1, 100, 0, 100, log=True)
    assert (linear(0), linear(5), linear(10), linear(99)) == (100, 150, 200, 200)
    assert log(10) == pytest.approx(50)
    assert log(0) == 0


def test_percentages():
    assert (percent(0.9999), percent(0.5), share(0.0), share(1.0), share(1 / 3)) == (
        "99.99 %", "50 %", "0 %", "100 %", "33.3 %",
    )  # fmt: skip


@THEMES
def test_dashboard(run, theme):
    kept = {"reads are fresh": [60.0, 200.0], "nothing is lost": []}
    picture = charts.dashboard(
        run, 0, 300, lamps=kept, lines={"lag": [(0, 0), (9, 4)]}, theme=theme
    )
    check(picture, 40_000)
    assert {"responses", "max latency, ms", "lag", "nothing is lost"} <= set(words(picture))
    assert "reads are fresh: violated 2 times" in words(picture)
    assert picture.caption.startswith("Between 0 and 300 ms, ")


def test_a_dashboard_can_have_a_panel_for_each_kind_of_operation(run):
    def said(**responses):
        return set(words(charts.dashboard(run, 0, 300, responses=responses)))

    assert {"commits", "reads"} <= said(commits="write", reads="read")
    assert "responses" not in said(commits="write")
    assert said(responses="write") != said()


def test_on_a_dashboard_a_power_loss_lasts_until_its_last_restart():
    faults = PowerLoss(("r1", "r2"), 50), Restart("r1", 80), Restart("r2", 120)
    bars = chart_dashboard._faults(inversion().run(1, faults=faults), 0, 300)
    assert [(bar["at"], bar["ends"]) for bar in bars] == [(50, 120)]


def test_a_dashboard_without_operations_says_so(run):
    with pytest.raises(DsvizError, match="no operation began between 490 and 500 ms"):
        charts.dashboard(run, 490, 500)
