"""Deep dive A: each number that its notebooks show, at their seed and over others."""

from dataclasses import replace

import pytest
from lesson_engines_support import EngineTests

from dsviz.check.measures import latencies
from dsviz.check.random_search.explore import hunt
from dsviz.concepts.producer_acks import checks
from dsviz.dives.message_log import hunts, runs
from dsviz.dives.message_log.nodes import CONSUMERS, Broker, Consumer
from dsviz.sim.faults import Crash, Restart

SEEDS = range(1, 6)
STAYS, ONCE, DONE, REPLACED = runs.broken(runs.log("names", until=100).run(1))


@pytest.mark.parametrize(
    ("make", "without", "with_it", "promise", "times"),
    [
        (runs.leader_dies, 1, "all", STAYS, 10),  # 100 a second × 100 ms behind
        (runs.lost_answers, False, True, ONCE, 21),  # 100 a second × 200 ms, and one on its way
        (runs.two_leaders, False, True, STAYS, 100),  # p1 sends 50 a second, for 2 s
        (runs.consumer_dies, True, False, DONE, 10),  # 20 in hand, and 10 of them done
        (runs.consumer_sleeps, False, True, REPLACED, 10),
    ],
)
def test_what_breaks_without_a_piece_and_never_with_it(make, without, with_it, promise, times):
    for seed in SEEDS:
        assert len(runs.broken(make(without).run(seed))[promise]) == times
        assert not any(runs.broken(make(with_it).run(seed)).values())


def test_no_consumer_has_seen_what_the_leader_took_with_it():
    run = runs.leader_dies(acks=1).run(1)
    known = {one.value for one in runs.done(run)}
    assert not known & {op.value for op in checks.lost(run)}


def test_two_leaders_also_double_as_many_orders_as_they_lose():
    assert len(runs.broken(runs.two_leaders(epochs=False).run(1))[ONCE]) == 100


def test_who_takes_over_does_again_what_was_not_committed():
    assert len(runs.again(runs.consumer_dies().run(1))) == 50
    assert not runs.again(runs.consumer_dies(early=True).run(1))


@pytest.mark.parametrize("name", hunts.HUNTS)
def test_only_the_whole_log_survives_the_hunt(name):
    found = hunt(hunts.HUNTS[name], range(60), hunts.SCHEDULE, shrink_budget=0)
    assert bool(found) == (name != "whole"), found


@pytest.mark.parametrize(
    ("options", "never", "again"),
    [
        ({}, 0, 50),
        ({"broker": Broker(min_insync=3)}, 71, 50),
        ({"broker": Broker(min_insync=1)}, 0, 50),
        ({"consumer": Consumer(commit_every=100)}, 0, 11),
        ({"consumer": Consumer(commit_every=2000)}, 0, 128),
    ],
)
def test_what_one_finds_who_changes_the_log(options, never, again):
    faults = [Crash("b1", at=1500), Crash("c1", at=1500)]
    run = runs.log("mine", faults, **options).run(1)
    assert not any(runs.broken(run).values())
    assert sum(op.status == "info" for op in run.history()) == never
    assert len(runs.again(run)) == again


# The game day


@pytest.fixture(scope="module")
def day():
    return runs.game_day().run(1)


COST = {
    "G1": "Lost: 0. Slowest acknowledgment: 819 ms. Reprocessed: 0.",
    "G2": "Lost: 0. Slowest acknowledgment: 2,017 ms. Reprocessed: 0.",
    "G3": "Lost: 0. Slowest acknowledgment: 2,634 ms. Reprocessed: 0.",
    "G4": "Lost: 0. No order was processed for 995 ms. Reprocessed: 8.",
    "G5": "Lost: 16. Slowest acknowledgment: 815 ms. Reprocessed: 0.",
}


def test_what_each_incident_of_the_game_day_costs(day):
    assert {incident: runs.cost(day, incident) for incident in runs.INCIDENTS} == COST


def test_only_a_power_loss_of_all_breaks_a_promise():
    *_, (_, _, power) = runs.INCIDENTS.values()
    for seed in SEEDS:
        run = runs.game_day().run(seed)
        broken = runs.broken(run)
        assert 0 < len(broken[STAYS]) <= 20 * Broker.flush_every / 1000
        assert min(broken[STAYS]) > power[0].at - Broker.flush_every
        assert not any(times for promise, times in broken.items() if promise != STAYS)


def confirmed(run, since, until, producer="p"):
    told = (op for op in runs.stored(run) if op.value.startswith(producer))
    return sum(since <= op.return_ms < until for op in told)


def messages(run, kind, *nodes):
    rows = (row for row in run.rows if row[2] == "deliver" and row[5].kind == kind)
    return [(row[0], row[5]) for row in rows if row[3] in nodes or row[4] in nodes]


def test_the_dead_leader_follows_and_is_in_sync_again(day):
    """G1: in one new epoch, and before the dashboard ends."""
    until = runs.INCIDENTS["G1"][1]
    assert [leader for at, leader in day.shown("ctl", "leader") if at < until] == ["", "b1", "b2"]
    in_sync = [names for at, names in day.shown("ctl", "in_sync") if at < until]
    assert in_sync[1:] == ["b2 b3", "b2 b3 b1"]


def test_nobody_confirms_alone(day):
    """G2: b3's disk takes nothing, and b1 is dead. G3: b2 is cut off with p1."""
    assert confirmed(day, 8510, 10_500) == 0
    assert messages(day, "fail", "b2")[0][1].reason == "not enough in-sync replicas"
    assert confirmed(day, 14_010, 16_500, producer="p1") == 0
    assert confirmed(day, 14_810, 16_500, producer="p2") > 0
    (at, cut) = messages(day, "cut", "b2")[0]
    assert at == 16_608  # where the player opens
    had = max(end for time, end in day.shown("b2", "end") if time <= at)
    assert had - cut.offset == 27  # 10 a second, until it hears who leads


def test_the_disk_of_the_leader_stops_everything_and_nobody_takes_over():
    run = runs.slow_leader().run(1)
    assert [leader for _, leader in run.shown("ctl", "leader")] == ["", "b1"]
    assert max(latencies(run, "produce")) == 3014


def test_who_slept_is_refused_twice(day):
    """G4: the coordinator takes no position from it, and the database no order."""
    assert len(messages(day, "stale", "c1")) == 1
    assert day.shown("db", "refused")[-1][1] == 1


def moved_back(trace):
    """Return the distance of each commit that moved an offset back."""
    lines = (event.data.split() for event in trace.select("log", node="coord"))
    return [int(words[5]) - int(words[7]) for words in lines if "back" in words]


def test_the_group_never_goes_back_and_repeats_what_was_not_committed():
    run = runs.game_day("G4").run(1)
    assert not moved_back(run)
    assert 0 < len(runs.again(run)) <= 20 * Consumer.commit_every / 1000


def test_after_the_power_loss_the_consumer_is_ahead_of_the_log(day):
    lost = len(checks.lost(day))
    at, _ = messages(day, "cut", *CONSUMERS)[0]
    assert at > runs.INCIDENTS["G5"][2][0].at
    assert 0 < sum(moved_back(day)) <= lost


def test_ten_of_the_lost_orders_were_on_a_disk_but_not_on_that_of_the_next_leader(day):
    def end(broker, at):
        return [end for time, end in day.shown(broker, "end") if time <= at][-1]

    assert day.shown("ctl", "leader")[-1][1] == "b3"
    assert [end(one, 25_799) - end(one, 26_303) for one in ("b1", "b2", "b3")] == [6, 16, 16]


def test_a_log_that_waits_for_its_disks_loses_nothing():
    run = runs.game_day(broker=Broker(flushes=True)).run(1)
    assert not any(runs.broken(run).values())
    assert runs.cost(run, "G5").startswith("Lost: 0.")


def test_a_consumer_that_starts_while_the_old_leader_is_dead_finds_the_new_one():
    faults = (Crash("b1", at=500), Crash("c1", at=600), Crash("c2", at=600), Restart("c2", at=2500))
    assert not any(runs.broken(runs.log("late", faults, 1000).run(1)).values())


def test_two_quick_changes_of_the_leader_leave_one_log():
    """KIP-279: b2 leads for a moment, and has then a record of an epoch that b3 never saw."""
    scenario = hunts.short(20)
    run = replace(scenario, faults=hunts.SCHEDULE(scenario, 20)).run(20)
    leaders = [leader for _, leader in run.shown("ctl", "leader")]
    assert leaders[1:4] == ["b1", "b2", "b3"]
    assert not any(runs.broken(run).values())


def test_what_a_disk_that_is_waited_for_costs_an_order():
    memory, disks = runs.game_day("G1"), runs.game_day("G1", broker=Broker(flushes=True))
    assert [min(latencies(one.run(1), "produce")) for one in (memory, disks)] == [15, 17]


def test_the_consumer_had_processed_every_order_that_the_power_loss_erased():
    run = runs.game_day().run(1)
    gone = {order.value for order in checks.lost(run)}
    assert len(gone & {order.value for order in runs.done(run)}) == len(gone) == 16


class TestKafka(EngineTests):
    lesson = "deep-dives/A-message-log/0-design-it"

    def test_the_partitions_of_a_dead_broker_get_new_leaders_and_keep_their_records(self):
        assert "leaders: b1 b2 b3" in self.stored("engine-topic")
        assert "leaders: b2 b2 b3" in self.stored("engine-failover")
        assert "read 600 records, 600 of them distinct" in self.stored("engine-failover")
