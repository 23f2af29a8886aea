"""Display labels, and how the course's clusters mark their leaders and leases."""

import pytest
from labels_support import assert_the_mark_moves, leaders, status

from dsviz import Client, Crash, DsvizError, Node, Restart, Scenario, views
from dsviz.concepts._targets import hunting_grounds, targets
from dsviz.dives.message_log import runs as message_log
from dsviz.dives.ordering_service import runs as ordering_service
from dsviz.dives.replicated_database import runs as database
from dsviz.dives.sharded_store import runs as sharded_store
from dsviz.dives.stream_processor import runs as stream_processor
from dsviz.dives.stream_processor.job import Job


class Broker(Node):
    __label__ = "broker"
    label = "an attribute of the learner's own"


def run_alone(node):
    return Scenario("one node", {"n": node}, 10).run(views=True)


def test_a_label_survives_a_restart_and_does_not_change_the_trace():
    faults = (Crash("n", at=2), Restart("n", at=4))
    plain = Scenario("one node", {"n": Broker()}, 10, faults=faults)
    renamed = plain.with_nodes(n=views.with_label("spare", plain.nodes["n"]))
    assert status(plain.run(views=True), "n", 0) == ("broker", "")
    assert status(renamed.run(views=True), "n", 9) == ("spare", "")
    assert renamed.run(views=True).digest() == plain.run().digest()
    assert not renamed.run().views


def test_a_label_is_not_an_option():
    assert repr(views.with_label("operator", Client(timeout=5))) == repr(Client(timeout=5))
    with pytest.raises(DsvizError, match="has no option '__label__'"):
        Broker(__label__="spare")


@pytest.mark.parametrize(
    ("declare", "expected", "kinds"),
    [
        (lambda self: views.Log("Logs", [1]), ("broker", ""), {"status", "log"}),
        (lambda self: views.Status(standing="leader"), ("broker", "leader"), {"status"}),
        (lambda self: views.Status("follower"), ("follower", ""), {"status"}),
        (lambda self: 1 / 0, ("broker", ""), {"status", "error"}),
    ],
)
def test_a_fixed_label_is_combined_with_the_declared_views(declare, expected, kinds):
    trace = run_alone(type("Viewed", (Broker,), {"data_views": declare}))
    assert status(trace, "n", 5) == expected
    assert {track["kind"] for track in trace.views} == kinds


def test_a_coordinator_does_not_inherit_the_controller_label():
    assert Job.__label__ == "coordinator"
    assert not hasattr(Job, "data_views")


DIVES = {
    "dive A": message_log.log,
    "dive B": database.database,
    "dive C": ordering_service.shop,
    "dive D": stream_processor.job,
    "dive E": sharded_store.store,
}


@pytest.mark.parametrize("system", [*hunting_grounds(), *DIVES])
def test_every_node_with_a_short_id_has_a_short_label(system):
    scenario = DIVES[system](system) if system in DIVES else targets(system)[0].make(1)
    trace = next(scenario.unfold(1, until=1, views=True))
    labels = {node: status(trace, node, 1)[0] for node in trace.nodes}
    assert [node for node, label in labels.items() if len(node) < 5 and not label] == []
    assert max(map(len, labels.values())) <= 14


@pytest.mark.parametrize(
    ("make", "first", "others"),
    [
        (lambda: message_log.log("log", ()), "b1", {"b2", "b3"}),
        (lambda: database.database("database", ()), "a", {"b", "c"}),
    ],
    ids=["dive A", "dive B"],
)
def test_the_mark_moves_to_the_new_leader_after_a_crash(make, first, others):
    assert_the_mark_moves(make(), first, others)


def test_the_servers_that_lead_a_shard_are_marked():
    trace = sharded_store.store("store", ()).run(1, views=True)
    servers = [node for node, role in trace.nodes.items() if role == "server"]
    leading = {node for node in servers if trace.shown(node, "leads")[-1][1]}
    assert set() < leading < set(servers)
    assert leaders(trace, trace.duration) == leading
