"""The retired lessons' clusters still mark their leaders and leases."""

import pytest
from labels_support import assert_the_mark_moves, leaders, status

from dsviz.concepts.exactly_once import nodes as lesson_17
from dsviz.concepts.failover import runs as failover
from dsviz.concepts.leader_follower_replication import high_watermark
from dsviz.concepts.leader_follower_replication import runs as replication
from dsviz.concepts.producer_acks import runs as acks


def test_the_coordinator_of_lesson_17_does_not_inherit_the_controller_label():
    assert lesson_17.Coordinator.__label__ == "coordinator"
    assert not hasattr(lesson_17.Coordinator, "data_views")


def test_the_mark_moves_to_the_new_leader_after_a_crash():
    assert_the_mark_moves(failover.pair("lease", (), 9000, lease=1500.0), "a", {"b"})
    assert_the_mark_moves(acks.log("acks", (), 9000), "b1", {"b2", "b3"})


def test_the_leader_of_lesson_08_is_marked():
    trace = replication.shop().run(1, views=True)
    assert leaders(trace, 200) == {"L"}
    assert status(trace, "f1", 200) == ("follower", "")


def test_the_lease_of_lesson_03_is_a_ring_around_the_primary():
    trace = failover.pair("lease", (), 3000, lease=1500.0).run(1, views=True)
    rings = {t["node"]: t["frames"][-1]["countdown"] for t in trace.views if t["kind"] == "status"}
    start, end, _ = rings.pop("a")
    assert start <= trace.duration < end <= start + 1500
    assert not any(rings.values())


def test_the_lock_service_shows_the_lease_that_it_granted():
    trace = failover.zombie().run(1, views=True)
    (track,) = (one for one in trace.views if one["node"] == "lock")
    start, end, _ = next(frame["countdown"] for frame in track["frames"] if frame["countdown"])
    assert end - start == pytest.approx(failover.Careful.lease)


def test_the_broker_that_takes_over_in_lesson_08_is_marked():
    trace = high_watermark.kip101("truncates to the high watermark").run(1, views=True)
    assert leaders(trace, 20) == {"b2"}
    assert "b1" in leaders(trace, trace.duration)
