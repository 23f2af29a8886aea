"""What lesson 20 says about the classes that it defines."""

from dataclasses import replace

import pytest
from lesson_code_support import EditTests, lesson_code, solved

from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.database_sharding import checks, cluster, demos, stops
from dsviz.draw.data import sections_at
from dsviz.narration import _locate, arrives
from dsviz.sim.faults import Crash, Delay, Pause, Restart

SLUG = "20-database-sharding"
KEYS, SHARES = "Keys on each shard", "Hash ring, from 0 to 100"
WRITES, MAPS = "Writes in the bucket", "Copies of the shard map"


@pytest.fixture(scope="module")
def code():
    cells = ("e3-code", "e3-fix", "e3-hurry-fix", "e5-code", "e5-timeout", "e5-fix")
    return lesson_code(SLUG, "idea-code", *cells, "e5-separate", "e4-code", "e4-fix")


def at_stops(scenario, narration, title):
    """Return the rows of one view at each stop, as {label: [the texts of its cells]}."""
    run, found = scenario.run(1, views=True), []
    for at, _ in _locate(narration, run):
        rows = {}
        for section in sections_at(run.views, at, places=20):
            for row in section["rows"] if section["title"] == title else ():
                rows.setdefault(row["label"], []).extend(cell[0] for cell in row["cells"])
        found.append(rows)
    return found


def test_mod_n_moves_keys_between_the_old_shards(code):
    before, after = at_stops(demos.add_shard_mod_n(code.Router), stops.HASH_MOD_N, KEYS)
    moved = [
        shard
        for shard in after
        for key in after[shard]
        if key in cluster.USERS and key not in before.get(shard, ())
    ]
    assert (len(moved), moved.count("s4")) == (4, 1)
    assert (len(before["s1"]), after["s4"]) == (5, ["dee"])
    run = demos.add_shard_mod_n(code.Router).run(1)
    assert demos.who_moved(run) == "Some, also between old shards"
    assert demos.who_moved(demos.add_shard(code.Router, 3).run(1)) == "Some, only to the new shard"


def test_a_country_moves_as_a_whole(code):
    before, after = at_stops(demos.add_shard_by_country(code.Router), stops.BY_COUNTRY, KEYS)
    assert before["s1"] == after["s4"] == ["bob", "cy", "dee", "hal", "kim", "tim"]
    assert (before["s2"], before["s3"]) == (["ada"], ["raj"])


def test_a_new_shard_takes_one_arc_as_in_the_figure(code):
    points = code.HashRing(demos.SHARDS[:4]).points
    places = {shard: 100 * at // cluster.HASHES for at, shard in points}
    assert places == {"s1": 6, "s2": 59, "s3": 32, "s4": 76}
    scenario = demos.add_shard(code.Router, 3)
    first, before, after = at_stops(scenario, stops.RING, KEYS)
    assert (first["s2"], len(before["s1"])) == (["ada 54"], 5)
    assert after == before | {"s1": ["dee 94", "hal 80", "kim 98"], "s4": ["bob 62", "tim 69"]}
    assert at_stops(scenario, stops.RING, SHARES)[1]["s1"] == ["47%"]


def test_an_unfenced_move_loses_the_writes_of_the_stale_router(code):
    scenario = demos.move_bucket(code.Shard(), code.Rebalancer())
    assert [op.value for op in checks.lost(scenario.run(1))] == ["b2", "b3"]
    run = scenario.run(1)
    assert [op.status for op in run.history() if op.f == "write"] == ["ok"] * 8
    (second,) = arrives("write", dst="r2", value="b2")(run)
    assert 0 < second - run.shown("map", "owner")[-1][0] < 10
    copied, stale, _ = at_stops(scenario, stops.TWO_OWNERS, WRITES)
    assert copied["s1"] == copied["s2"] == ["a1", "b1", "a2"]
    assert stale["s1"] == [*stale["s2"], "b2"]
    maps = at_stops(scenario, stops.TWO_OWNERS, MAPS)
    assert [one["map"][0] + one["r2"][0] for one in maps] == ["s1s1", "s2s1", "s2s2"]


def test_a_fenced_move_holds_a_write_and_redirects_it(code):
    scenario = demos.move_bucket(code.FencedShard(), code.FreezingRebalancer())
    run = scenario.run(1)
    assert checks.lost(run) == []
    assert [row.data.dst for row in run.select("deliver", kind="moved")] == ["r2"]
    copied, frozen, redirected = at_stops(scenario, stops.FENCED, WRITES)
    assert frozen == copied
    assert at_stops(scenario, stops.FENCED, "Not stored, not answered")[1] == {
        "s1": ["write b2", "r2"]
    }
    assert at_stops(scenario, stops.FENCED, "Last redirect")[-1] == {"s1": ["b2", "s2"]}
    assert redirected == copied | {"s2": ["a1", "b1", "a2", "b2"]}


def test_switching_before_the_freeze_is_confirmed_loses_a_write(code):
    scenario = demos.move_bucket(code.FencedShard(), code.MyRebalancer())
    found = code.hunt(lambda seed: scenario, range(50), demos.DELAYS)
    assert "Write b2 was acknowledged" in str(found)
    printed = solved(SLUG, "e3-hurry-fix", r"if msg.left == 0:.*", code)
    assert printed.startswith("The search found no violation in 50 runs")
    assert "raised" not in printed


def test_only_scatter_gather_waits_for_the_slow_shard(code):
    scatter, indexed = demos.search(code.ScatterRouter), demos.search(code.IndexRouter)
    asked = at_stops(scatter, stops.SCATTER, "Shards asked")
    assert [one["r"].count("waiting") for one in asked] == [4, 1, 0]
    assert asked[-1]["r"][-3:] == ["s4", "no match", "60 ms"]
    assert at_stops(indexed, stops.GLOBAL_INDEX, "Shards asked")[1]["r"] == ["s2", "bob", "12 ms"]
    assert "bob" in indexed.nodes["s1"].users
    assert [one.run(1).history()[0].result for one in (scatter, indexed)] == ["bob", "bob"]


def test_fencing_saves_eleven_writes(code):
    run = demos.long_move(code.Shard, code.Rebalancer).run(1)
    switched, lost = run.shown("map", "owner")[-1][0], checks.lost(run)
    assert (len(lost), sum(op.call_ms < switched for op in lost)) == (11, 1)
    fenced = demos.long_move(code.FencedShard, code.FreezingRebalancer).run(1)
    assert (demos.lost_writes(fenced), round(demos.longest(fenced))) == (0, 13)


def test_a_rebalancer_that_crashes_finishes_the_move(code):
    scenario = demos.long_move(code.FencedShard, code.FreezingRebalancer)
    for at in range(299, 460, 20):
        run = scenario.run(1, faults=(Crash("mv", at=at), Restart("mv", at=at + 60)))
        assert [verdict.status for verdict in scenario.judge(run)] == ["ok", "ok"]
        assert run.shown("map", "owner")[-1][1] == "s2"


def accounts(scenario, narration):
    last = at_stops(scenario, narration, "Accounts")[-1]
    return {shard: " ".join(filter(None, cells)) for shard, cells in last.items()}


def test_separate_commits_lose_ten_dollars(code):
    found = accounts(demos.separate_commits(code.PlainRouter), stops.HALF_PAID)
    assert found == {"s1": "bob 100 dee 100", "s2": "ada 90", "s3": "cy 100"}


@pytest.mark.parametrize(
    ("faults", "status"),
    [
        ((), "ok"),
        ((Crash("r1", at=5),), "ok"),
        ((Crash("s1", at=5),), "violated"),
        ((Delay(100, "r1", "s1", at=15),), "undecided"),
        ((Pause("s1", at=15, duration=100),), "undecided"),
    ],
)
def test_the_total_is_wrong_only_if_a_half_can_no_longer_arrive(code, faults, status):
    scenario = replace(demos.separate_commits(code.PlainRouter), faults=faults)
    assert scenario.judge(scenario.run(1))[0].status == status


def test_a_crashed_coordinator_blocks_only_the_prepared_row(code):
    scenario = demos.coordinator_crash(code.Coordinator, code.Participant, 3)
    assert demos.later_commits(scenario.run(1)) == "Only T2"
    assert accounts(scenario, stops.BLOCKED) == {
        "s1": "bob 100 dee 105",
        "s2": "ada 85",
        "s3": "cy 100",
    }


def test_a_timeout_loses_money(code):
    scenario = demos.coordinator_crash(code.Coordinator, code.ImpatientParticipant, 1)
    assert scenario.judge(scenario.run(1))[0].status == "violated"
    assert accounts(scenario, stops.TIMED_OUT) == {
        "s1": "bob 100 dee 100",
        "s2": "ada 90",
        "s3": "cy 100",
    }


def test_recovery_finishes_the_transfer(code):
    scenario = demos.coordinator_crash(code.RecoveringCoordinator, code.AskingParticipant, 4, 400)
    assert accounts(scenario, stops.RECOVERED) == {
        "s1": "bob 105 dee 105",
        "s2": "ada 85",
        "s3": "cy 105",
    }


def test_a_coordinator_that_crashes_before_deciding_aborts(code):
    scenario = demos.transfer(code.RecoveringCoordinator, code.AskingParticipant)
    run = scenario.run(1, faults=(Crash("r1", at=35), Restart("r1", at=80)))
    assert [run.shown(shard, "aborted")[-1][1] for shard in ("s1", "s2")] == ["abort T1"] * 2


def test_transfers_stay_atomic_under_random_faults(code):
    def search(shard):
        scenario = demos.transfer(code.RecoveringCoordinator, shard, 4)
        return code.hunt(lambda seed: scenario, range(400), Schedule())

    assert search(code.ImpatientParticipant)
    result = search(code.AskingParticipant)
    assert not result, result


def test_almost_half_of_the_searches_are_slow(code):
    assert round(sum(ms > 46 for ms in demos.search_times(code.ScatterRouter, 64, 300)) / 3) == 47


def test_virtual_nodes_even_out_the_ring(code):
    largest = [demos.measure_ring(code.HashRing, 10, vnodes)[0] for vnodes in (1, 16, 100)]
    assert largest == pytest.approx([0.27, 0.13, 0.12], abs=0.006)


def test_the_arithmetic(code):
    assert demos.measure_ring(code.HashRing, 4, 100)[1] == pytest.approx(1 / 5, abs=0.04)
    assert sum(n % 3 != n % 4 for n in range(12)) / 12 == 3 / 4
    assert 1000 / 0.2 == 5000
    assert round(100_000 / 50 / 3600, 1) == 0.6
    assert (round(0.99**64, 2), round(0.999**64, 3)) == (0.53, 0.938)


class TestEdit(EditTests):
    lesson = SLUG
    edit = (
        "a read or a write?\n        return True",
        "a read or a write?\n        return self.owner == self.name",
    )
    reveals = "e3-reveal"
