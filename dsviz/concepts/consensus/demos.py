"""Scenarios and measurements for the Raft that lesson 11 defines, which is passed in as a class."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any

from dsviz.check.election import one_leader
from dsviz.check.linearizability import linearizable
from dsviz.check.verdict import Verdict, any_workload
from dsviz.concepts.consensus.cluster import _eager, _Seeker
from dsviz.content._cast import Cast
from dsviz.sim.faults import Crash, Cut, Fault, Partition, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.views import Entry, Log, Status, View, with_label

_named = Cast(__file__, "store")


def servers_named(n: int) -> tuple[str, ...]:
    """Return ``("s1", …, "s<n>")``."""
    return tuple(f"s{number}" for number in range(1, n + 1))


DELAY_MS = 10.0
FIVE = servers_named(5)


def picture(server: Any) -> list[View]:
    """Return the views of a server: its log, and its election timer."""
    legend = "color and corner number: term; dashed: not known to be committed"
    log = Log("Logs", server.log, _as_cell, solid=server.commit_index, legend=legend)
    status = Status("server", timers=() if server.state == "leader" else ("election",))
    return [log if hasattr(server, "commit") else _votes(server), status]


def _votes(server: Any) -> Log:
    """Return the votes of a server that only holds elections, and a blank for each it lacks."""
    votes = [] if server.state == "follower" else sorted(server.votes)
    needed = (n for n in range(1, len(server.peers) + 2) if server.is_majority(n))
    blanks = ["?"] * (next(needed, 0) - len(votes)) if votes else []
    legend = "dashed: still needed"
    return Log("Votes received", [*votes, *blanks], solid=len(votes), legend=legend)


def _as_cell(entry: Any) -> Entry:
    return Entry(_command(entry), entry.term)


def _command(entry: Any) -> str:
    return f"{entry.key}={entry.value}" if entry.op == "write" else entry.op


@any_workload
def committed_entries_survive(trace: Trace) -> Verdict:
    """Judge: no leader sends an entry for an index at which another one was announced committed."""
    name = "commits are final"
    sent: dict[tuple[str, int], dict[int, Any]] = {}  # by the leader and its term, then by index
    committed: dict[tuple[int, Any], int] = {}  # the term of the commit, by index and entry
    received: set[tuple[str | None, int, int]] = set()  # (server, index, the entry's term)
    writes: dict[int, Any] = {}
    newest = None
    for event in trace.select("deliver"):
        message = event.data
        if message.kind == "write":
            writes[message.id] = message
        elif message.kind == "ok" and message.re in writes:
            # The leader may crash before it tells its followers what it has told the client.
            committed = _acknowledged(sent, message.src, writes[message.re]) | committed
        if message.kind != "append_entries":
            continue
        newest = message if newest is None or message.term >= newest.term else newest
        own = sent.setdefault((message.src, message.term), {})
        for index, entry in enumerate(message.entries, message.prev_log_index + 1):
            own[index] = entry
            received.add((event.node, index, entry.term))
            for (at, old), term in committed.items():
                # A deposed leader may still send its own entries, which a majority rejects.
                if at == index and old != entry and message.term >= term:
                    sentence = (
                        f"{_command(old)} was committed at index {index}, but "
                        f"{message.src} is replacing it with {_command(entry)}."
                    )
                    cells = tuple((s, index) for s in FIVE if (s, index, old.term) in received)
                    tag = f"committed {_command(old)} lost"
                    return Verdict(
                        name, "violated", sentence, event.time, (event.seq,), entries=cells, tag=tag
                    )
        for index, entry in own.items():
            if index <= message.leader_commit:
                committed.setdefault((index, entry), message.term)
    for (index, entry), term in committed.items():
        if newest and term < newest.term and newest.prev_log_index + len(newest.entries) < index:
            sentence = (
                f"{_command(entry)} was committed at index {index}, but {newest.src} was elected "
                "without it. No entry has replaced it yet."
            )
            return Verdict(name, "undecided", sentence)
    return Verdict(name, "ok", "No committed entry was replaced.")


def _acknowledged(
    sent: Mapping[tuple[str, int], Mapping[int, Any]], leader: str, write: Any
) -> dict[tuple[int, Any], int]:
    """Return the index and entry of a write that a leader has acknowledged, with its term."""
    for (server, term), entries in reversed([*sent.items()]):
        for index, entry in sorted(entries.items()):
            if server == leader and entry == (term, "write", write.key, write.value):
                return {(index, entry): term}
    return {}


def _cluster(
    name: str,
    server: type[Node],
    timeouts: Mapping[str, tuple[float, float]],
    clients: Mapping[str, Sequence[Op]],
    duration: float,
    faults: Iterable[Fault] = (),
    checks: Sequence[Any] = (one_leader, committed_entries_survive),
) -> Scenario:
    nodes: dict[str, Node] = {
        client: with_label("client", Client(operations=tuple(work), timeout=150.0))
        for client, work in clients.items()
    }
    nodes |= {one: server(election_timeout=timeout) for one, timeout in timeouts.items()}
    return _named(Scenario(name, nodes, duration, Network(DELAY_MS), tuple(faults), tuple(checks)))


def _s1_first(size: int = 5) -> dict[str, tuple[float, float]]:
    """Return timeouts with which s1 wins the first election, and s2 the second."""
    return dict.fromkeys(servers_named(size), (240.0, 300.0)) | {"s1": (150, 150), "s2": (200, 200)}


def election(server: type[Node]) -> Scenario:
    """Return five servers that elect a leader, and another one after it crashes."""
    crash = [Crash("s1", at=300)]
    return _cluster("Electing a leader", server, _s1_first(), {}, 600, crash, [one_leader])


def replication(server: type[Node]) -> Scenario:
    """Return two writes, of which s5 misses the second, and a new leader that repairs its log."""
    work = [Op("write", "x", 1, "s1", 230), Op("write", "y", 2, "s1", 330)]
    faults = [Cut("s1", "s5", at=320, duration=120), Crash("s1", at=410)]
    timeouts = _s1_first() | {"s5": (400, 400)}
    return _cluster("Replicating a log", server, timeouts, {"client": work}, 800, faults)


def same_timeouts(server: type[Node]) -> Scenario:
    """Return five servers whose election timers all run out together."""
    timeouts = dict.fromkeys(FIVE, (150.0, 150.0))
    return _cluster("Equal timeouts", server, timeouts, {}, 700, checks=[one_leader])


def _three_writes(successor: str) -> dict[str, list[Op]]:
    return {
        "c1": [Op("write", "x", 1, "s1", 230), Op("write", "y", 2, "s1", 330)],
        "c2": [Op("write", "z", 3, successor, 560)],
    }


def minority_write(server: type[Node]) -> Scenario:
    """Return a write that reaches only s1 and s2, while the other three elect s3."""
    cut = Partition(("c1", *FIVE[:2]), ("c2", *FIVE[2:]), at=320, duration=330)
    timeouts = _s1_first() | {"s3": (220, 220)}
    return _cluster("A write on two servers", server, timeouts, _three_writes("s3"), 800, [cut])


def missed_write(server: type[Node]) -> Scenario:
    """Return a write that s5 misses, and a crash of the leader after which s5 campaigns first."""
    faults = [Cut("s1", "s5", at=320, duration=120), Crash("s1", at=410)]
    timeouts = _s1_first() | {"s5": (180, 180)}
    return _cluster("A candidate is behind", server, timeouts, _three_writes("s5"), 800, faults)


def deposed_leader(server: type[Node]) -> Scenario:
    """Return a partition that leaves the leader s1 alone with the client c1, and then heals."""
    c1 = [Op("write", "x", 1, "s1", 230), Op("write", "y", 9, "s1", 400)]
    clients = {
        "c1": [*c1, Op("read", "x", to="s1", at=700)],
        "c2": [Op("write", "x", 2, "s2", 600)],
    }
    faults = [Partition(("s1", "c1"), (*FIVE[1:], "c2"), at=350, duration=550)]
    checks = (one_leader, linearizable)
    return _cluster("A deposed leader", server, _s1_first(), clients, 1100, faults, checks)


def figure8(server: type[Node]) -> Scenario:
    """Return figure 8 of the Raft paper. The timeouts let s1 campaign first, and then s5."""
    timeouts = dict.fromkeys(FIVE, (700.0, 700.0)) | {"s1": (120, 120), "s5": (200, 200)}
    timeouts["s2"] = (500, 500)
    clients = {"c1": [Op("write", "x", 1, "s1", 200)], "c2": [Op("write", "y", 2, "s5", 440)]}
    faults = [
        *(Cut("s1", to, at=205, duration=30) for to in FIVE[2:]),  # x reaches s2 only
        Crash("s1", at=235),
        *(Cut("s5", to, at=445, duration=30) for to in FIVE[1:4]),  # y reaches nobody
        Crash("s5", at=475),
        Restart("s1", at=480),
        Cut("s1", "s4", at=480, duration=440),  # x reaches s3, but not s4
        Crash("s1", at=900),
        Restart("s5", at=910),
    ]
    return _cluster("Figure 8", server, timeouts, clients, 1700, faults)


def deaf_follower(server: type[Node]) -> Scenario:
    """Return a cluster in which s5 can send messages, but receives none from 350 ms on."""
    faults = [Cut(name, "s5", at=350) for name in FIVE[:4]]
    client = {"client": [Op("write", "x", 1, "s1", 230), Op("write", "y", 2, "s1", 360)]}
    return _cluster("A one-way link failure", server, _s1_first(), client, 1500, faults)


def partial_partition(server: type[Node]) -> Scenario:
    """Return three servers of which s1 and s3 cannot reach each other from 350 ms on."""
    faults = [Partition(("s1",), ("s3",), at=350)]
    client = {"client": [Op("write", "x", 1, "s1", 230)]}
    return _cluster("A partial partition", server, _s1_first(3), client, 1500, faults)


def leaders(trace: Trace) -> list[str]:
    """Return the winner of each election, in order."""
    changes = trace.select("state")
    return [str(event.node) for event in changes if event.data.get("state") == "leader"]


def fate_of_x(trace: Trace) -> str:
    """Return who leads at the end of `figure8`, and whether x is still in its log."""
    leader = leaders(trace)[-1]
    appends = trace.select("deliver", kind="append_entries")
    first = [e.data.entries[0] for e in appends if e.data.entries and not e.data.prev_log_index]
    return f"{leader} leads, and x {'survives' if first[-1].key == 'x' else 'is overwritten'}"


def ending(trace: Trace) -> str:
    """Return `fate_of_x` with the leader's display name."""
    return "Server " + fate_of_x(trace).removeprefix("s")


def anns_answers(trace: Trace) -> str:
    """Return what becomes of c1's two requests during the partition of `deposed_leader`."""
    write = next(op for op in trace.history() if op.key == "y")
    read = trace.history()[-1]
    words = {"ok": "succeeds", "fail": "is refused", "info": "times out"}
    answer = f"returns {read.result}" if read.status == "ok" else words[read.status]
    return f"The write {words[write.status]}, and the read {answer}"


Span = tuple[float, float, str]


def reigns(trace: Trace) -> dict[str, list[Span]]:
    """Return for each server when it led, with its term: ``(from, to, "term 3")``."""
    spans: dict[str, list[Span]] = {}
    for name in sorted(node for node, role in trace.nodes.items() if role == "server"):
        news = [(e.time, "" if e.what == "crash" else e.data.get("state")) for e in trace.select(
            ["state", "crash"], node=name) if e.what == "crash" or "state" in e.data]  # fmt: skip
        terms = [(e.time, e.data["term"]) for e in trace.select("state", node=name)
                 if "term" in e.data]  # fmt: skip
        spans[name] = [
            (at, until, f"term {max(term for since, term in terms if since <= at)}")
            for (at, state), (until, _) in pairwise([*news, (trace.duration, "")])
            if state == "leader"
        ]
    return spans


def _lasting_leader(trace: Trace) -> list[tuple[float, int]]:
    """Return the last election as a unit of work, if its winner still leads at the end."""
    spans = sorted(span for one in reigns(trace).values() for span in one)
    return [(since, 0) for since, until, _ in spans[-1:] if until == trace.duration]


def _elections(trace: Trace) -> list[tuple[float, int]]:
    """Return the time and the number of each election that had a winner."""
    times = sorted(span[0] for one in reigns(trace).values() for span in one)
    return [(time, number) for number, time in enumerate(times)]


def led(trace: Trace, since: float, until: float) -> float:
    """Return the share of a time in which some server led."""
    spans = sorted(span[:2] for one in reigns(trace).values() for span in one)
    total, at = 0.0, since
    for begin, end in spans:
        begin, end = max(begin, at), min(end, until)
        if end > begin:
            total, at = total + end - begin, end
    return total / (until - since)


def answered(trace: Trace, since: float, until: float) -> int:
    """Return how many operations were answered within a time."""
    ends = [op.return_ms for op in trace.history() if op.status == "ok" and op.return_ms]
    return sum(since <= end < until for end in ends)


def _writer(times: Iterable[int], servers: tuple[str, ...] = FIVE) -> Node:
    writes = tuple(Op("write", "x", n, at=at) for n, at in enumerate(times, 1))
    return _Seeker(servers=servers, operations=writes)


def _reader(times: Iterable[int], servers: tuple[str, ...] = FIVE) -> Node:
    return _Seeker(servers=servers, operations=tuple(Op("read", "x", at=at) for at in times))


def _led_by(first: str, server: type[Node], **options: Any) -> dict[str, Node]:
    return {name: (_eager(server) if name == first else server)(**options) for name in FIVE}


def long_partition(server: type[Node]) -> Scenario:
    """Return the leader s1 and the reader c1, cut off from 1,000 to 6,000 ms while c2 writes."""
    clients = {"c1": _reader(range(1000, 6000, 50), FIVE[:1]), "c2": _writer(range(900, 6000, 50))}
    cut = Partition(("s1", "c1"), (*FIVE[1:], "c2"), at=1000, duration=5000)
    nodes = clients | _led_by("s1", server)
    return Scenario("A long partition", nodes, 6000, Network("lan"), (cut,))


def deaf_server(server: type[Node], seconds: int, leader: str = "s1") -> Scenario:
    """Return ten writes per second, from 1,000 ms on, while s5 receives nothing."""
    end = 1000 + 1000 * seconds
    nodes = {"c1": _writer(range(1000, end, 100))} | _led_by(leader, server)
    cuts = tuple(Cut(name, "s5", at=1000) for name in (*FIVE[:4], "c1"))
    return Scenario("A server that receives nothing", nodes, end, Network("lan"), cuts)


def two_against_three(server: type[Node]) -> Scenario:
    """Return a write on the side of a partition with s1 and s2, and a later read on the other."""
    clients = {"c1": [Op("write", "x", 1, "s1", 400)], "c2": [Op("read", "x", to="s3", at=700)]}
    cut = Partition(("c1", *FIVE[:2]), ("c2", *FIVE[2:]), at=350)
    timeouts = _s1_first() | {"s3": (220, 220)}
    return _cluster("Two against three", server, timeouts, clients, 900, [cut], [linearizable])


def _failovers(server: type[Node], delay: float, runs: int, **options: Any) -> list[float]:
    """Return the ms from a leader's crash to the next leader, in the runs that elect one in 1 s."""
    nodes, took = _led_by("s1", server, **options), []
    for seed in range(runs):
        at = 150 + 50 * (seed + 0.5) / runs
        run = Scenario("A failover", nodes, at + 1000, Network(delay), (Crash("s1", at=at),))
        changes = run.run(seed).select("state", since=at)
        took += [e.time - at for e in changes if e.data.get("state") == "leader"][:1]
    return took


def leader_crash(server: type[Node], delay_ms: float, **options: Any) -> Scenario:
    """Return three servers whose first leader crashes at 1,000 ms, and a write just afterward."""
    write = Op("write", "x", 1, at=1050)
    client = _Seeker(servers=("s2", "s3"), operations=(write,), timeout=5000.0)
    nodes = {"c": client, "s1": _eager(server)(**options)}
    nodes |= dict.fromkeys(("s2", "s3"), server(**options))
    return Scenario("A leader crashes", nodes, 2300, Network(delay_ms), (Crash("s1", at=1000),))


def written_within_a_second(trace: Trace) -> Verdict:
    """Check that the write of `leader_crash` succeeds in time, however often it is refused."""
    name = "done within a second"
    if any(op.status == "ok" and (op.return_ms or 0) <= 2050 for op in trace.history()):
        return Verdict(name, "ok", "The write succeeded within a second of its first attempt.")
    return Verdict(name, "violated", "The write has not succeeded after a second.", 2050)
