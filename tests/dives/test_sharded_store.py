"""Deep dive E: each number that its notebooks show, at their seed and over others."""

import io
import re
from collections import Counter
from contextlib import redirect_stdout
from itertools import combinations
from types import SimpleNamespace
from typing import Any

import pytest
from formulas.load_balancing import time_in_system
from lesson_engines_support import EngineTests

from dsviz.check.measures import latencies
from dsviz.check.random_search.explore import hunt
from dsviz.dives.sharded_store import hunts, runs
from dsviz.dives.sharded_store.placement import REGIONS, links, place, region, without_majority
from dsviz.dives.sharded_store.promises import broken, too_few, too_many
from dsviz.dives.sharded_store.runs import SHARDS, A, B, C, elections, store
from dsviz.engines import EtcdCluster
from dsviz.sim.faults import Crash, Partition, PowerLoss, Restart
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._history import History, Operation

SERVERS = tuple(server for name in REGIONS for server in region(name))


# Where replicas stand ---------------------------------------------------------------------------


def region_gone(**replica: Any) -> Scenario:
    """Return a run in which region a, which leads s1, is gone for good."""
    gone = [Crash(one, at=2000) for one in A]
    return store("region a is gone", gone, 4000, keys=("x",), rest=4000, **replica)


def taken_over(trace: Trace) -> str:
    """Return how long it took until all went on, and how often servers voted, as a sentence."""
    slowest = max(latencies(trace, "add"))
    return f"Max latency: {slowest:,.0f} ms. Elections: {elections(trace)[-1][1]:.0f}."


def taken(trace: Trace, shard: str) -> float:
    """Return when a shard was led by somebody else for the first time."""
    servers = (one for one in A + B + C if one != SHARDS[shard][0])
    return min(at for one in servers for at, led in trace.shown(one, "leads") if shard in led)


def first_wrong(trace: Trace) -> float:
    """Return when the first promise was broken."""
    return min(at for times in broken(trace).values() for at in times)


def test_each_server_has_ten_replicas_and_each_region_some_of_every_shard():
    placed = place(18)
    assert Counter(one for members in placed.values() for one in members) == dict.fromkeys(
        SERVERS, 10
    )
    for members in placed.values():
        assert len(set(members)) == 5
        assert sorted(Counter(one[0] for one in members).values()) == [1, 2, 2]


def test_which_losses_18_shards_survive():
    """Any region, any two servers; a region and one more server cost a third, whichever it is."""
    placed = place(18)
    for name in REGIONS:
        gone = region(name)
        assert without_majority(placed, gone) == []
        assert len(without_majority(place(18, spread=(3, 1, 1)), gone)) == 6
        more = [len(without_majority(placed, (*gone, one))) for one in SERVERS if one not in gone]
        assert more == [6] * 6
    assert not any(without_majority(placed, pair) for pair in combinations(SERVERS, 2))
    assert sum(one[0] == "a" for members in placed.values() for one in members) == 90 / 3


def test_with_45_servers_a_region_and_one_more_server_stop_about_7_percent():
    placed, gone = place(900, servers=15), region("a", servers=15)
    others = region("b", servers=15) + region("c", servers=15)
    stopped = [len(without_majority(placed, (*gone, one))) for one in others]
    assert round(100 * sum(stopped) / len(others) / len(placed)) == 7


def test_links_are_as_long_as_the_table_says():
    found = links(("ua", "a1", "b1", "c2"))
    assert (found["ua", "a1"], found["a1", "b1"], found["c2", "a1"]) == (0.5, 40, 60)
    assert found["b1", "c2"] == found["c2", "b1"] == 30


def test_a_write_waits_for_the_second_fastest_follower():
    calm = runs.store("calm", until=2500)
    found = runs.waits(calm.run(1))
    assert len(found) == 9
    assert [found[one, one] for one in "abc"] == pytest.approx([82, 62, 62])
    means = [round(sum(found[user, leader] for user in "abc") / 3) for leader in "abc"]
    assert means == [148, 108, 121]
    assert all(runs.waits(calm.run(seed)) == found for seed in range(2, 5))  # nothing is drawn


# Reads, names, room -----------------------------------------------------------------------------


def test_what_each_way_to_read_costs_and_is_worth():
    assert [runs.reading(way) for way in ("local", "read index", "lease", "any copy")] == [
        "local         1 ms in b,  60 ms in c, 26 stale reads",
        "read index   61 ms in b, 120 ms in c,  0 stale reads",
        "lease         1 ms in b,  60 ms in c,  0 stale reads",
        "any copy      1 ms in b,   1 ms in c, 50 stale reads",
    ]


def test_only_who_trusts_itself_answers_wrongly_when_cut_off():
    old = [len(too_few(runs.cut_off("local").run(seed))) for seed in range(1, 11)]
    assert sum(old) / 10 == pytest.approx(20, abs=6)  # 20 a second, for the second that is left
    for seed in range(2, 7):
        assert not too_few(runs.cut_off("lease").run(seed))
        assert not too_few(runs.cut_off("read index").run(seed))


def test_adds_count_twice_when_only_the_leader_knows_their_names():
    assert too_many(runs.answers_lost("memory").run(1)) == 21
    for seed in range(2, 7):  # 50 a second × 0.4 s
        assert too_many(runs.answers_lost("memory").run(seed)) in (20, 21)
        assert not any(broken(runs.answers_lost().run(seed)).values())


def test_two_regions_are_crowded_by_the_users_of_three():
    assert round(runs.crowded(servers=6)) == 950
    assert runs.crowded(servers=9) == pytest.approx(100 * time_in_system(0.6, 1), rel=0.1)
    assert runs.crowded(servers=6) == pytest.approx(100 * time_in_system(0.9, 1), rel=0.3)


@pytest.mark.parametrize("name", hunts.HUNTS)
def test_only_the_whole_store_survives_the_hunt(name):
    found = hunt(hunts.HUNTS[name], range(60), hunts.trouble, shrink_budget=0)
    assert bool(found) == (name != "whole"), found


@pytest.mark.parametrize(
    ("timeout", "lease", "told"),
    [
        (600, 500, "Max latency: 1,063 ms. Elections: 4."),
        (300, 250, "Max latency: 812 ms. Elections: 4."),
        (100, 80, "Max latency: 621 ms. Elections: 6."),
    ],
)
def test_what_one_finds_who_changes_the_timeout(timeout, lease, told):
    changed = region_gone(election_timeout=timeout, lease=lease)
    assert taken_over(changed.run(1)) == told


def test_a_lease_must_be_shorter_than_the_timeout():
    looks = {"ub": [runs.Op("read", "z", at=2000 + 50.0 * i) for i in range(60)]}
    alone = Partition(("b1", "ub"), at=2000, duration=2000)
    options = {"keys": ("z",), "more": looks, "check_quorum": False}
    assert too_few(runs.store("long", [alone], 5000, lease=1800, **options).run(1))
    assert not too_few(runs.store("short", [alone], 5000, **options).run(1))


# The judge can fail -----------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("returned", "wrong"),
    [(0, "reads lack no add"), (1, None), (2, None), (3, "an add counts once")],
)
def test_a_read_is_judged_by_what_was_done_before_and_had_begun(returned, wrong):
    """One add was done when the read began, another one is still under way."""
    times = {"add": (0, 1), "later": (2, 9), "read": (3, 4)}
    history = History(
        Operation(i, "u", "read" if what == "read" else "add", "x", None, begin, end, "ok",
                  returned if what == "read" else None, float(begin), float(end))
        for i, (what, (begin, end)) in enumerate(times.items())
    )  # fmt: skip
    found = broken(SimpleNamespace(history=lambda: history))
    assert [name for name, when in found.items() if when] == ([wrong] if wrong else [])


def test_a_region_may_lose_its_power_in_the_middle_of_a_write():
    for seed in range(1, 6):
        gone = [PowerLoss(runs.A, at=2000 + 7 * seed), *(Restart(one, 3500) for one in runs.A)]
        run = runs.store("power", gone, 4000, 60, rest=3000).run(seed)
        assert not any(broken(run).values())
        assert all(op.status == "ok" for op in run.history())


# The game day -----------------------------------------------------------------------------------

COST = {
    "G1": "Incorrect reads: 0. Max latency: s1 1,241 ms, s2 141 ms, s3 181 ms. Elections: 1.",
    "G2": "Incorrect reads: 0. Max latency: s1 3,950 ms, s2 141 ms, s3 181 ms. Elections: 1.",
    "G3": "Incorrect reads: 0. Max latency: s1 141 ms, s2 141 ms, s3 181 ms. Elections: 0.",
    "G4": "Incorrect reads: 0. Max latency: s1 142 ms, s2 1,187 ms, s3 181 ms. Elections: 0.",
    "G5": "Incorrect reads: 24. Max latency: s1 2,661 ms, s2 1,932 ms, s3 2,372 ms. Elections: 2.",
}


def test_what_each_incident_of_the_game_day_costs():
    run = runs.game_day().run(1)
    assert {incident: runs.cost(run, incident) for incident in runs.INCIDENTS} == COST


def test_the_game_day_goes_alike_whoever_wins_elections():
    for seed in range(2, 6):
        run = runs.game_day().run(seed)
        costs = {incident: runs.cost(run, incident) for incident in runs.INCIDENTS}
        assert {told.split(".")[0] for name, told in costs.items() if name != "G5"} == {
            "Incorrect reads: 0"
        }
        assert " s2 141 ms" in costs["G1"] or " s2 142 ms" in costs["G1"]  # only s1 waits
        assert costs["G3"].endswith("Elections: 0.")
        assert 15 <= len(broken(run)["reads lack no add"]) <= 30


def test_what_the_players_show_first():
    run = runs.game_day().run(1)
    assert 3600 < taken(run, "s1") < 4300
    assert 23_100 < first_wrong(run) < 24_000  # others lead, and b1 believes in its lease


def test_what_the_same_day_costs_without_a_rule():
    rash = runs.game_day(prevote=False, sticky=False).run(1)
    assert runs.cost(rash, "G3").endswith("Elections: 14.")
    asks = runs.game_day(reads="read index").run(1)
    told = "Incorrect reads: 0. Max latency: s1 2,661 ms, s2 2,870 ms, s3 2,372 ms. Elections: 2."
    assert runs.cost(asks, "G5") == told


def test_what_helps_against_a_hot_key():
    """8 entries each 62 ms are 129 a second, so 400 adds in 2 s wait for 1.1 s in the end."""
    assert runs.hottest() == pytest.approx(400 / 8 * 62 - 2000, abs=100)
    assert round(runs.hottest()) == 1187
    assert round(runs.hottest(hasty=True)) == 5604
    assert runs.hottest(batch=32) == runs.hottest(keys=("x", "y", "z")) == 201


class TestEtcd(EngineTests):
    lesson = "deep-dives/E-sharded-store/0-design-it"

    def test_without_the_far_region_writes_are_faster_and_two_of_five_refuse(self):
        told = self.stored("engine-run", "engine-more")
        before, after = map(int, re.findall(r"fastest write .*: (\d+) ms", told))
        assert before > after, "store these times again, on a quiet machine"
        assert "put y = 1 via e3: no answer within 2000 ms, outcome unknown" in told
        assert "serializable: 7 (possibly stale)" in told

    def test_in_the_recording_they_are_faster_by_the_difference_in_distance(self, monkeypatch):
        """Real latencies are not compared, because a busy machine can add anything to either."""
        monkeypatch.setattr(EtcdCluster, "available", lambda: "this test hides it.")
        names, cells = {}, self.cells()
        with redirect_stdout(io.StringIO()) as out:
            for id in ("setup", "engine-start", "engine-far", "engine-run"):
                exec(cells[id].source, names)
        names["etcd"].stop()
        before, after = map(int, re.findall(r"fastest write .*: (\d+) ms", out.getvalue()))
        assert 100 > before >= 80 > after >= 60
