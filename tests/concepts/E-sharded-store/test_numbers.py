"""What the capstone asks about, measured: how long a write takes, and how many shards stop."""

from dataclasses import replace

import pytest
from marked import solution

from dsviz.dives.sharded_store.lab import _cluster, _properties
from dsviz.dives.sharded_store.lab._situations import STAYS
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import PowerLoss

DISK_MS = 5.0  # as the question says; other runs have faster disks


@pytest.fixture(scope="module")
def classes():
    return executed(compiled(solution(lab_named("E-sharded-store")).code()))


def waited(trace, leader, since=0.0):
    """Return how many ms a write takes from its arrival at this leader to the answer."""
    came = {row.data.id: row.time for row in trace.select("deliver", kind="add", since=since)}
    told = [row for row in trace.select("deliver", kind="ok") if row.data.src == leader]
    away = {client: _cluster.distance(leader, client) for client in ("app", "web")}
    return [
        row.time - away[row.data.dst] - came[row.data.re] for row in told if row.data.re in came
    ]


def test_a_write_led_from_a_takes_85_ms_and_65_from_b(classes):
    calm = replace(STAYS.case(classes, "calm", 1).scenario, sync_ms=DISK_MS).run(1)
    assert set(map(round, waited(calm, "a1"))) == {85}
    longer = replace(
        _cluster.cluster("ShardReplica", False, classes, 1, over=4000), sync_ms=DISK_MS
    )
    gone = longer.run(1, [PowerLoss(("a1", "a2"), 1000)])
    assert set(map(round, waited(gone, "b1", since=4000))) == {65}


def test_who_is_told_no_number_is_told_nothing_right(classes):
    class Silent(classes["ShardReplica"]):
        def apply(self, request):
            super().apply(request)

    trace = STAYS.case({"ShardReplica": Silent}, "calm", 1).scenario.run(1)
    verdict = _properties.counts_are_right(trace)
    assert verdict.status == "violated"
    assert "was told None at" in verdict.sentence


def test_a_region_and_one_server_more_stop_9_of_27_shards_on_average(classes):
    regions = {name: [f"{name}{n}" for n in (1, 2, 3)] for name in "abc"}
    placed = classes["Placement"]().place(27, regions)
    assert _properties.misplaced(27, regions, placed) == ""
    for region, gone in regions.items():
        others = [one for name in regions if name != region for one in regions[name]]
        stopped = [sum(len({*copies} - {*gone, more}) < 3 for copies in placed) for more in others]
        assert sum(stopped) / len(stopped) == 9


@pytest.mark.parametrize(
    ("copies", "problem"),
    [
        (["a1", "a2", "a3", "b1", "c1"], "without region a, shard 0 has 2 of 5 replicas left"),
        (["a1", "a2", "b1", "b2"], "not on five servers"),
        (["a1", "a1", "b1", "b2", "c1"], "not on five servers"),
        (["a1", "a2", "b1", "b2", "d1"], "not on five servers"),
        (7, "not on five servers"),
    ],
)
def test_a_wrong_place_is_named(copies, problem):
    regions = {name: [f"{name}{n}" for n in (1, 2, 3)] for name in "abc"}
    assert problem in _properties.misplaced(1, regions, [copies])
