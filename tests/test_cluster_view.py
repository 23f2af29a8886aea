"""A cluster that can be read at a glance: its layout, leaders, timers, heartbeats, and why."""

import math
from itertools import combinations, permutations

import numpy
import pytest
from matplotlib.path import Path

from dsviz import Client, Crash, Network, Node, Op, Partition, Player, Scenario, views
from dsviz.concepts._targets import hunting_grounds, targets
from dsviz.concepts.consensus import demos, system
from dsviz.draw.frames import columns, frame
from dsviz.draw.layout import RING_LEFT, layout
from dsviz.draw.stage import Stage, spread
from dsviz.draw.walls import _outline


def raft():
    """Return five servers, of which s1 is elected, and a client that writes twice."""
    writes = (Op("write", "x", 1, "s1", 300), Op("write", "x", 2, "s1", 500))
    servers = demos.election(system.Raft).nodes
    return Scenario(
        "Raft", {"c1": Client(operations=writes, timeout=300), **servers}, 900, Network(10.0)
    )


@pytest.fixture(scope="module")
def calm():
    return raft().run(1, views=True)


def test_peers_stand_in_a_circle_beside_their_client(calm):
    places = layout(calm.nodes)
    assert places.pop("c1") == (0.0, 0.5)
    ring = [((x - RING_LEFT) / (1 - RING_LEFT), y) for x, y in places.values()]
    sides = [math.dist(ring[i - 1], ring[i]) for i in range(5)]
    assert max(sides) < 1.1 * min(sides)


@pytest.mark.parametrize("side", [("c1", "s2"), ("c1", "s2", "s4"), ("s1", "s3"), ("s2", "s3")])
def test_a_tint_covers_the_nodes_and_links_of_its_side_and_no_other_node(calm, side):
    box = (0, 0, 700, 420)
    stage = Stage(None, box, spread(layout(calm.nodes), box, 1.0), {})
    lines = _outline(stage, side, [name for name in calm.nodes if name not in side], None)

    def tinted(point):  # a line within another one is a hole
        return sum(Path(line).contains_point(point) for line in lines) % 2

    assert {name for name, place in stage.places.items() if tinted(place)} == set(side)
    for ends in combinations(side, 2):
        assert all(tinted(stage.along(*ends, share)) for share in numpy.linspace(0, 1, 30))


def test_a_link_bends_around_a_node_in_between():
    places = {"a": (50, 150), "b": (250, 150), "c": (450, 150)}
    stage = Stage(None, (0, 0, 500, 300), places, {})
    for src, dst, other in permutations(places):
        points = [stage.along(src, dst, share) for share in numpy.linspace(0, 1, 50)]
        assert min(math.dist(point, places[other]) for point in points) > stage.radius + 8
    assert stage.along("a", "b", 0.5) == (150, 150)
    assert stage.along("a", "c", 0.3) == pytest.approx(stage.along("c", "a", 0.7))


def test_only_the_leader_stands_out(calm):
    [leader] = [name for name, spans in demos.reigns(calm).items() if spans]
    standings = {node.name: node.standing for node in frame(calm, 800).nodes if node.standing}
    assert standings == {leader: "leader"}


def test_an_append_with_entries_is_not_a_heartbeat(calm):
    made = columns(calm)
    kinds = [made["kinds"][number]["name"] for number in made["flights"]["kind"]]
    appends = [event.data for event in calm.select(["deliver", "flight"], kind="append_entries")]
    assert kinds.count("append_entries") == sum(bool(one.entries) for one in appends) > 0
    assert kinds.count("heartbeat") == sum(not one.entries for one in appends) > 0


def test_a_timer_runs_down_until_it_is_canceled_and_a_lease_until_it_ends():
    class Waits(Node):
        lease = None

        def on_start(self):
            self.set_timer("long", 100)
            self.set_timer("short", 30)

        def on_timer_long(self):
            pass

        def on_timer_short(self):
            self.cancel_timer("long")

        def data_views(self):
            return views.Status("waiter", timers=("long",), lease_until=self.lease)

    trace = Scenario("timers", {"a": Waits(), "b": Waits(lease=80)}, 200).run(views=True)
    countdowns = [[one["countdown"] for one in track["frames"]] for track in trace.views]
    assert countdowns == [[[0, 100, 0], None], [[0, 80, 1]]]
    assert frame(trace, 10).nodes[0].called == "waiter"


def test_why_starts_with_the_crash_and_the_election(calm):
    [leader] = [name for name, spans in demos.reigns(calm).items() if spans]
    player = Player(raft(), 1, [Crash(leader, at=450)])
    player.why(player.trace.history()[1].id)
    assert player._why["origin"].startswith(f"{leader} crashed at 450 ms. Then s")
    assert " was elected leader at " in player._why["origin"]
    player.why(player.trace.history()[0].id)
    assert player._why["origin"] == ""


def test_why_names_the_partition_that_dropped_the_request():
    cut_off = Partition(("c1",), at=450, duration=100)
    player = Player(raft(), 1, [cut_off, Partition(("s1",), ("s2",), at=460, duration=100)])
    player.why(player.trace.history()[1].id)
    assert player._why["origin"] == f"It started with a fault: {cut_off}."


@pytest.mark.parametrize("system", hunting_grounds())
def test_no_cluster_inherits_a_view_that_fails(system):
    trace = targets(system)[0].make(1).run(1, views=True)
    assert [track["frames"] for track in trace.views if track["kind"] == "error"] == []
