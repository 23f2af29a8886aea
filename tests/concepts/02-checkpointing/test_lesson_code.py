"""What lesson 02 says about the classes that it defines."""

from dataclasses import replace
from math import sqrt
from random import Random

import pytest
from lesson_code_support import EditTests, lesson_code, run_cell

from dsviz.concepts.checkpointing import checks, demos, playground, stops
from dsviz.concepts.checkpointing.lab._cluster import cluster
from dsviz.draw.data import sections_at
from dsviz.narration import Stop, _locate
from dsviz.sim.node import Node

CELLS = [
    "idea-code",
    "idea-barriers",
    "e1-code",
    "e1-fix",
    "e2-code",
    "e2-marker",
    "e2-fix",
    "e3-code",
    "e4-code",
    "e4-fix",
    "e5-code",
]


@pytest.fixture(scope="module")
def code():
    return lesson_code("02-checkpointing", *CELLS)


def times(narration, trace):
    return [at for at, _ in _locate(narration, trace)]


def at_stops(scenario, narration, title):
    """Return the texts of a view's cells, row by row, at each stop."""
    trace = scenario.run(1, views=True)
    found = []
    for at in times(narration, trace):
        [section] = [one for one in sections_at(trace.views, at) if one["title"] == title]
        found.append([[cell[0] for cell in row["cells"]] for row in section["rows"]])
    return found


def value(trace, node, name, at):
    return [shown for time, shown in trace.shown(node, name) if time <= at][-1]


def test_the_counter_goes_back_to_its_checkpoint_and_catches_up(code):
    scenario = demos.power_loss(code.WordCounter(), at=15_000)
    tables = at_stops(scenario, stops.RECOVERY, "State and position")
    assert [int(table[0][1]) for table in tables] == [101, 150, 100, 157]
    assert all(table[1] == ["file: checkpoint", "100", "100"] for table in tables)
    assert demos.total(scenario.run(1)) == 200


def test_the_barriers_fill_the_checkpoint_in_order(code):
    scenario = demos.job(code.Source, code.Count())
    tables = at_stops(scenario, stops.BARRIERS, "Checkpoint 1")
    assert [row[1] for row in tables[-1]] == ["offset 3"] * 2 + ["cat 3, dog 3"] * 2
    channels = at_stops(scenario, stops.BARRIERS, "Channels")
    assert channels[0][0] == ["cat", "cat", "cat", "B1"]
    assert value(scenario.run(1), "count", "counts", 295) == {"cat": 3, "dog": 3}


def test_without_alignment_two_cats_are_counted_twice(code):
    trace = demos.job(code.Source, code.NoAlignment(), crash_at=400).run(1)
    cats = [value(trace, "count", "counts", at)["cat"] for at in times(stops.NOT_ALIGNED, trace)]
    assert cats == [5, 6, 5, 8]
    assert checks.total(trace) == 14


@pytest.mark.parametrize("crash_at", range(30, 460, 25))
def test_with_alignment_any_crash_leaves_the_counts_exact(code, crash_at):
    trace = demos.job(code.Source, code.Count(), crash_at=crash_at).run(1)
    assert trace.shown("sink", "counts")[-1][1] == {"cat": 6, "dog": 6}


def test_two_files_duplicate_or_skip_records(code):
    counters = (code.TwoFiles, code.OffsetFirst, code.WordCounter)
    totals = [demos.total(demos.power_loss(one(), 10_150, rate=100).run(1)) for one in counters]
    assert totals == [3000, 1000, 2000]
    tables = at_stops(
        demos.power_loss(code.TwoFiles(), 10_150), stops.TWO_FILES, "State and position"
    )
    assert [table[0][1:] for table in tables] == [["100", "100"], ["100", "0"], ["300", "200"]]


def test_uncoordinated_snapshots_create_or_lose_money(code):
    assert demos.snapshot_total(demos.bank(code.Account, 500, 650).run(1)) == 1020
    assert demos.snapshot_total(demos.bank(code.Account, 550, 550).run(1)) == 980


def test_a_marker_stops_double_counting_but_misses_money_in_flight(code):
    trace = demos.bank(code.MarkerAccount, 500).run(1, views=True)
    assert demos.snapshot_total(trace) == 1000
    assert times(stops.ONE_MARKER, trace) == [550, 602, 702]
    assert demos.snapshot_total(demos.bank(code.MarkerAccount, 500, b_pays=True).run(1)) == 970


def busy_bank(account, seed):
    """Return a run with 40 random payments, in which A starts a snapshot at 500 ms."""
    draw = Random(seed)

    def pays(to):
        return tuple((draw.uniform(0, 1000), to, draw.randint(1, 20)) for _ in range(20))

    nodes = {"A": account(pays=pays("B"), saves=500), "B": account(pays=pays("A"))}
    return replace(demos.bank(account, 500), nodes=nodes, duration=1300)


def test_chandy_lamport_records_the_payment_in_flight(code):
    scenario = demos.bank(code.ChandyLamport, 500, b_pays=True)
    table = at_stops(scenario, stops.MARKERS, "Balances and snapshots")[-1]
    assert [row[1] for row in table] == ["510", "500", "30", "490", "470", "0"]
    for seed in range(200):
        assert demos.snapshot_total(busy_bank(code.ChandyLamport, seed).run(seed)) == 1000


def test_only_sync_then_rename_always_keeps_a_checkpoint(code):
    def offsets(counter):
        scenario = demos.power_loss(counter(), at=20_025, torn=True)
        return {demos.goes_on_from(scenario.run(seed)) for seed in range(12)}

    assert offsets(code.Overwrite) == {0}
    assert 0 in offsets(code.RenameOnly)
    assert offsets(code.SyncThenRename) == {100}


def test_one_failure_loses_eight_seconds(code):
    trace = demos.interrupted(code.BatchCounter(interval=10)).run(1)
    assert [value(trace, "job", "offset", at) for at in times(stops.REDONE, trace)] == [10, 18, 10]


def test_useful_work_peaks_at_youngs_interval(code):
    spent = {s: demos.time_spent(code.BatchCounter(interval=s)) for s in (1, 5, 7, 14, 20, 28, 100)}
    work = {s: parts["work"] for s, parts in spent.items()}
    assert work[round(sqrt(2 * 1 * 100))] == max(work.values()) == 85
    assert [work[s] for s in (1, 5, 20, 100)] == pytest.approx([49, 79, 84, 56], abs=1)
    assert [work[7], work[28]] == pytest.approx([82, 82], abs=1)
    assert spent[14]["lost"] == pytest.approx(spent[14]["checkpoints"], abs=1)
    assert spent[100]["lost"] == pytest.approx(40, abs=2)


def test_the_worked_examples():
    mtbf = 54 * 86_400 / 419
    assert (round(mtbf / 3600), round(sqrt(2 * 30 * mtbf) / 60)) == (3, 14)
    assert [60 * 1000 / (rate - 1000) for rate in (5000, 1250)] == [15, 240]


class TestEdit(EditTests):
    lesson = "02-checkpointing"
    edit = ("(self):\n        self.recorded = self.balance", "(self):\n        self.recorded = 0")
    reveals = "e2-reveal-in-flight"

    def test_a_counter_that_never_saves_does_no_useful_work(self):
        edit = ('self.write_file("checkpoint", (self.counts, self.offset))', "pass")
        assert {work for _, work in run_cell(self.lesson, "e5-reveal", edit).measured} == {0}


def test_the_playground_shows_channel_state(code):
    scenario = playground.Setup(code.Account, code.ChandyLamport).scenario(400, 500, 100, True)
    [table] = at_stops(scenario, [Stop(700, "", "")], "Balances and snapshots")
    assert table[2] == ["in flight", "50"]


def test_the_lab_shows_what_was_announced():
    class Announcer(Node):
        def on_start(self):
            self.send("sink", "barrier", n=1, sums={})
            self.send("coord", "saved", n=1)

    scenario = cluster({"Operator": Announcer}, 1, 0)
    assert at_stops(scenario, [Stop(50, "", "")], "Announced checkpoints") == [
        [["barrier 1"], ["saved 1"]]
    ]
