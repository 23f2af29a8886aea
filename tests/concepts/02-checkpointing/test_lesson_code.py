"""What lesson 02 says about the classes that it defines."""

import pytest
from lesson_code_support import lesson_code

from dsviz.concepts.checkpointing import demos, lab, laws, missions, pipeline, runs, stops
from dsviz.draw.data import sections_at
from dsviz.sim.node import Node

CELLS = [
    "idea-code",
    "idea-barriers",
    "e1-code",
    "e1-fix",
    "e2-code",
    "e2-fix",
    "e3-code",
    "e4-code",
    "e4-fix",
]


@pytest.fixture(scope="module")
def code():
    return lesson_code("02-checkpointing", *CELLS)


def at_stops(scenario, narration, title):
    """Return the texts of a view's cells, row by row, at each stop."""
    recorded = scenario.run(1, views=True).views
    found = []
    for at, *_ in narration:
        [section] = [one for one in sections_at(recorded, at) if one["title"] == title]
        found.append([[cell[0] for cell in row["cells"]] for row in section["rows"]])
    return found


def value(trace, node, name, at):
    return [shown for time, shown in trace.shown(node, name) if time <= at][-1]


def test_the_counter_goes_back_to_its_checkpoint_and_catches_up(code):
    scenario = demos.power_loss(code.WordCounter(), at=15_000)
    tables = at_stops(scenario, stops.RECOVERY, "State and position")
    assert [int(table[0][1]) for table in tables] == [101, 150, 100, 157]
    assert all(table[1] == ["file: checkpoint", "100", "100"] for table in tables)
    assert runs.total(scenario.run(1)) == 200


def test_the_barriers_fill_the_checkpoint_in_order(code):
    scenario = pipeline.job(code.Source, code.Count())
    tables = at_stops(scenario, stops.BARRIERS, "Checkpoint 1")
    assert [row[1] for row in tables[-1]] == ["offset 3"] * 2 + ["cat 3, dog 3"] * 2
    channels = at_stops(scenario, stops.BARRIERS, "Channels")
    assert channels[0][0] == ["cat", "cat", "cat", "B1"]
    assert value(scenario.run(1), "count", "counts", stops.BARRIERS[2][0]) == {"cat": 3, "dog": 3}


def test_without_alignment_two_cats_are_counted_twice(code):
    trace = pipeline.job(code.Source, code.NoAlignment(), crash_at=400).run(1)
    cats = [value(trace, "count", "counts", at)["cat"] for at, *_ in stops.NOT_ALIGNED]
    assert cats == [5, 6, 5, 8]
    assert pipeline.total(trace) == 14


@pytest.mark.parametrize("crash_at", range(30, 460, 25))
def test_with_alignment_any_crash_leaves_the_counts_exact(code, crash_at):
    trace = pipeline.job(code.Source, code.Count(), crash_at=crash_at).run(1)
    assert trace.shown("sink", "counts")[-1][1] == {"cat": 6, "dog": 6}


def test_two_files_duplicate_or_skip_records(code):
    counters = (code.TwoFiles, code.OffsetFirst, code.WordCounter)
    totals = [runs.total(demos.power_loss(one(), 10_150, rate=100).run(1)) for one in counters]
    assert totals == [3000, 1000, 2000]
    tables = at_stops(
        demos.power_loss(code.TwoFiles(), 10_150), stops.TWO_FILES, "State and position"
    )
    assert [table[0][1:] for table in tables] == [["100", "100"], ["100", "0"], ["300", "200"]]


def test_uncoordinated_snapshots_create_or_lose_money(code):
    assert demos.snapshot_total(demos.bank(code.Account, 500, 650).run(1)) == 1020
    assert demos.snapshot_total(demos.bank(code.Account, 550, 550).run(1)) == 980


def test_chandy_lamport_records_the_payment_in_flight(code):
    scenario = demos.bank(code.ChandyLamport, 500, b_pays=True)
    table = at_stops(scenario, stops.MARKERS, "Balances and snapshots")[-1]
    assert [row[1] for row in table] == ["510", "500", "30", "490", "470", "0"]
    for seed in range(200):
        assert demos.snapshot_total(demos.busy_bank(code.ChandyLamport, seed).run(seed)) == 1000


def test_only_sync_then_rename_always_keeps_a_checkpoint(code):
    def offsets(counter):
        scenario = demos.power_loss(counter(), at=20_025, torn=True)
        return {runs.goes_on_from(scenario.run(seed)) for seed in range(12)}

    assert offsets(code.Overwrite) == {0}
    assert 0 in offsets(code.RenameOnly)
    assert offsets(code.SyncThenRename) == {100}


def test_one_failure_loses_eight_seconds():
    trace = demos.one_failure(every=10).run(1)
    assert [value(trace, "job", "done", at) for at, *_ in stops.LOST_WORK] == [10, 18, 10]


def test_half_or_twice_the_best_interval_costs_about_three_points():
    half, best, twice = (laws.useful_work(every, 1, 100, 2) for every in (7, 14, 28))
    assert [best - half, best - twice] == pytest.approx([0.03, 0.03], abs=0.006)
    assert round(laws.young_interval(30, 54 * 86_400 / 419) / 60) == 14


def test_the_playground_shows_channel_state():
    scenario = missions.playground(400, 500, 100, markers=True)
    [table] = at_stops(scenario, [(700,)], "Balances and snapshots")
    assert table[2] == ["in flight", "50"]


def test_the_lab_shows_what_was_announced():
    class Announcer(Node):
        def on_start(self):
            self.send("sink", "barrier", n=1, sums={})
            self.send("coord", "saved", n=1)

    scenario = lab.cluster({"Operator": Announcer}, 1, 0)
    assert at_stops(scenario, [(50,)], "Announced checkpoints") == [[["barrier 1"], ["saved 1"]]]
