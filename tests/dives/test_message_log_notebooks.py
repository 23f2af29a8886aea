"""What the notebooks of deep dive A say about the code on their pages."""

from itertools import product

import pytest
from game_day_support import INCIDENTS, check_the_player
from lesson_code_support import lesson_code

from dsviz.concepts.producer_acks.checks import lost, twice
from dsviz.dives.message_log import nodes, racks, runs, truncation
from dsviz.draw.data import sections_at

FOLDER = "deep-dives/A-message-log"


@pytest.fixture(scope="module")
def design():
    return lesson_code(f"{FOLDER}/0-design-it", "capacity", "storage-code", "storage-window")


@pytest.fixture(scope="module")
def build():
    cells = ("parts-code", "two-code", "three-code", "three-fix", "four-code", "four-fix")
    return lesson_code(f"{FOLDER}/1-build-it", *cells)


def logs_at(scenario, stops):
    """Return the values in each log, at each stop."""
    views, found = scenario.run(1, views=True).views, []
    for at, _, _ in stops:
        [log] = [one for one in sections_at(views, at, places=20) if one["kind"] == "log"]
        found.append([len(row["cells"]) for row in log["rows"]])
    return found


def test_the_capacity_estimate(design):
    assert list(design.brokers.values()) == [11, 2, 2]
    assert round(design.stored_tb / 12, 1) == 7.6
    assert design.cache_mb / design.written_mb / 60 == 16


def test_a_lookup_is_the_one_in_the_figure_and_its_scan_does_not_grow(design):
    log = design.filled(3000)
    assert [segment.base_offset for segment in log.segments] == [0, 1000, 2000]
    assert log.segments[1].index[:4] == [(1000, 0), (1032, 4096), (1064, 8192), (1096, 12_288)]
    assert log.find(1070)[1:] == (8960, 6)
    for size in (3000, 30_000):
        log = design.filled(size)
        assert max(log.find(offset)[2] for offset in range(size)) == 31


def test_the_first_player_appends_commits_and_consumes(build):
    scenario = build.order_log(nodes.Broker(), every=100, until=200)
    assert logs_at(scenario, [(203, "", ""), (216, "", "")]) == [[1, 0, 0], [1, 1, 1]]
    assert [one.time < 700 for one in runs.done(scenario.run(1))] == [True] * 4


def test_a_consumer_never_sees_what_acks_1_loses(build):
    faults = [build.Crash("b1", at=1500)]
    run = build.order_log(nodes.Broker(lag=100), acks=1, faults=faults).run(1)
    gone = {order.value for order in lost(run)}
    assert len(gone) == 10
    assert not gone & {order.value for order in runs.done(run)}


def test_retries_are_duplicated_unless_followers_keep_producer_state(build):
    faults = runs.lost_answers().faults
    brokers = (build.ForgetfulBroker(), nodes.Broker())
    assert [len(twice(build.order_log(b, faults=faults).run(1))) for b in brokers] == [21, 0]


def test_truncating_to_the_high_watermark_loses_a_record_and_epochs_keep_it(build):
    old = truncation.restart_then_failover(build.WatermarkReplica())
    new = truncation.restart_then_failover(build.EpochReplica())
    assert [one.run(1).history()[-1].result for one in (old, new)] == [
        ("m0", "m2"),
        ("m0", "m1", "m2"),
    ]
    assert [op.value for op in lost(old.run(1))] == ["m1"]
    assert logs_at(old, truncation.TRUNCATED) == [[2, 2], [2, 1], [2, 2]]
    assert logs_at(new, truncation.KEPT) == [[2, 2], [3, 3]]


def test_replicas_and_controllers_must_both_be_spread_over_the_racks(build):
    def stuck(placement, controllers="CBA"):
        run = racks.rack_failure(build.Controller, placement, controllers).run(1)
        return racks.unwritable(run, placement)

    assert stuck(build.in_order) == [0, 5]
    assert stuck(build.rack_aware) == []
    assert stuck(build.rack_aware, "CAA") == list(range(6))
    assert sum(build.rack_aware(p)[0] in racks.RACKS["A"] for p in range(6)) == 2


def test_three_replicas_in_two_racks_cannot_survive_both():
    for placement in product("AB", repeat=3):
        assert min(map(placement.count, "AB")) < racks.MIN_INSYNC


@pytest.mark.parametrize("incident", INCIDENTS)
def test_the_player_of_an_incident_shows_all_its_stops(incident):
    violated = {"G5": ["acked records survive"]}
    check_the_player(FOLDER, incident, violated.get(incident, ()))
