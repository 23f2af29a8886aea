"""The Raft cluster on the front page."""

from __future__ import annotations

from dsviz.check.election import one_leader
from dsviz.check.linearizability import linearizable
from dsviz.dives.sharded_store._raft.client import RaftClient
from dsviz.dives.sharded_store._raft.nodes import RaftNode
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

LEADER = "s1"
SERVERS = (LEADER, "s2", "s3")
OPENS_AT = 130  # ms: the leader has just been elected
#: When the button can crash the leader. Each time leaves room for an election and another write.
CRASH_TIMES = range(150, 1300, 50)


class Server(RaftNode):
    """Shows only what a first-time visitor needs."""

    shows = ("state", "term", "commit")  # type: ignore[assignment]  # fewer than its base class


def cluster() -> Scenario:
    """Return three servers and a client that keeps writing. `LEADER` wins the first election."""
    writes = tuple(Op("write", "x", n + 1, at=160 + 250 * n) for n in range(7))
    nodes: dict[str, Node] = {"client": RaftClient(servers=SERVERS, operations=writes)}
    nodes |= {name: Server(eager=name == LEADER, randomness=80.0) for name in SERVERS}
    checks = (one_leader, linearizable)
    return Scenario("Three servers running Raft", nodes, 2000, Network(15), checks=checks)
