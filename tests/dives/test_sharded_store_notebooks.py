"""What the notebooks of deep dive E say about the code on their pages."""

import pytest
from dives.test_sharded_store import first_wrong
from game_day_support import INCIDENTS, check_the_player
from lesson_code_support import lesson_code

from dsviz.dives.sharded_store import follower_reads, runs, splitting, transactions
from dsviz.dives.sharded_store.placement import shard_of
from dsviz.dives.sharded_store.promises import too_few
from dsviz.sim.faults import Crash

FOLDER = "deep-dives/E-sharded-store"


@pytest.fixture(scope="module")
def build():
    return lesson_code(
        f"{FOLDER}/1-build-it",
        "parts-code",
        "split-code",
        "split-fix",
        "txn-code",
        "txn-reveal",
        "txn-fix",
        "txn-sweep",
        "follower-code",
        "follower-fix",
    )


def shown_at(trace, node, name, at):
    return [value for time, value in trace.shown(node, name) if time <= at][-1]


def test_the_capacity_estimate():
    design = lesson_code(f"{FOLDER}/0-design-it", "capacity")
    assert (design.for_disk, design.for_load, design.servers) == (18, 43, 45)
    assert (design.utilization, design.ranges) == (0.5, 20_000)


def test_the_slowest_write_is_from_c_to_a_leader_in_a():
    waits = runs.waits(runs.store("calm", until=2500).run(1))
    assert round(max(waits.values())) == round(waits["c", "a"]) == 201


def test_three_shards_commit_independently_and_the_lease_serves_a_read(build):
    assert build.SHARDS == runs.SHARDS
    assert [shard_of(key, 3) for key in "xzy"] == ["s1", "s2", "s3"]
    history = build.geo_store(build.work).run(1).history()
    done = {(op.f, op.key): round(op.return_ms) for op in history}
    assert done == {("add", "x"): 1082, ("add", "y"): 1062, ("add", "z"): 1062, ("read", "x"): 1101}


def test_only_a_split_among_the_busy_keys_ends_the_overload(build):
    keys = splitting.skewed()
    assert sum(key >= 800 for key in keys) / len(keys) * splitting.RATE == 144
    by_size, by_load = (
        splitting.overload(server, keys).run(1)
        for server in (build.SplitBySize(), build.SplitByLoad())
    )
    assert (splitting.throughput(by_size), splitting.throughput(by_load)) == (116, 166)
    assert shown_at(by_size, "n2", "queued", 1400) > 50
    assert all(shown_at(by_load, name, "queued", 1400) < 5 for name in ("n1", "n2"))


def test_sequential_keys_need_a_prefix(build):
    keys = splitting.sequential()
    spread = [int(f"{key:03}"[::-1]) for key in keys]
    assert len(set(spread)) == len(keys)
    assert max(spread) < splitting.KEYS
    before, after = (
        splitting.throughput(splitting.overload(build.SplitByLoad(), one).run(1))
        for one in (keys, spread)
    )
    assert before == 100
    assert after >= 155


def test_a_transfer_is_atomic_only_if_participants_ask_the_record(build):
    assert build.done.return_ms - build.done.call_ms == 2 * transactions.ROUND_MS + 2
    guessed, asked = (
        transactions.transfer(build.Gateway(), one, [Crash("gw", at=100)]).run(1)
        for one in (build.Range(), build.AskingRange())
    )
    assert (transactions.total(guessed), transactions.total(asked)) == (190, 200)
    assert [shown_at(guessed, "r1", "balance", at) for at, _, _ in transactions.GUESSED] == [
        100,
        90,
        90,
    ]
    assert [shown_at(asked, "r2", "balance", at) for at, _, _ in transactions.ASKED] == [100, 110]
    assert build.wrong == {"Range": 26, "AskingRange": 0}


def test_a_follower_read_is_consistent_only_below_the_closed_timestamp(build):
    def read(follower, timestamp):
        return follower_reads.result(follower_reads.report(follower, timestamp).run(1))

    assert read(build.Follower(), 250) == (190, 1)
    safe = [read(build.SafeFollower(), timestamp) for timestamp in (250, 150, 50)]
    assert safe == [(200, 160.5), (200, 60.5), (200, 1)]


def test_who_leads_on_the_game_day_and_who_reads_stale_values():
    run = runs.game_day().run(1)
    assert shown_at(run, "b2", "leads", 6000) == "s1"
    assert [shown_at(run, name, "leads", 12_000) for name in runs.A] == ["", ""]
    assert shown_at(run, "b1", "leads", 22_000) == "s1 s2"
    assert [shown_at(run, name, "leads", 23_300) for name in ("a2", "c1")] == ["s1", "s2"]
    assert [shown_at(run, name, "leads", 23_250) for name in ("a2", "c1")] == ["", ""]
    stale = too_few(run)
    assert {read.process for read in stale} == {"ub"}
    assert max(read.return_ms for read in stale) - first_wrong(run) == 1000


@pytest.mark.parametrize("incident", INCIDENTS)
def test_the_player_of_an_incident_shows_all_its_stops(incident):
    violated = {"G5": ["promises are kept"]}
    check_the_player(FOLDER, incident, violated.get(incident, ()))
