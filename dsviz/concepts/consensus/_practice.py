"""Generated questions about Raft. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check.election import one_leader
from dsviz.check.linearizability import linearizable
from dsviz.concepts.consensus import demos, system
from dsviz.content._kinds import Answer, Kind, Table, those
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario

#: The term of each entry.
Terms = tuple[int, ...]
NEVER = (10_000, 10_000)  # an election timeout


class _Restored(system.Raft):
    """The lesson's server, starting from a given log."""

    terms: Terms = ()
    first_term = 0

    def on_start(self) -> None:
        super().on_start()  # type: ignore[no-untyped-call]
        log: list[system.Entry] = vars(self)["log"]  # the lesson's list hides `Node.log`
        if log:  # it has restarted, and has read its log from disk
            return
        self.term = self.first_term
        log.extend(system.Entry(term, "write", "x", n) for n, term in enumerate(self.terms, 1))


def _name(server: str) -> str:
    return f"server {server.removeprefix('s')}"


def _raft_order(log: Terms) -> tuple[int, int]:
    return (log[-1] if log else 0), len(log)


class Election(Kind):
    """Which servers can win the next election?"""

    options = tuple(map(_name, demos.FIVE))

    def draw(self, random: Random) -> None:
        # Let a few leaders append and replicate, so that the logs are ones that can occur.
        self.logs: dict[str, Terms] = dict.fromkeys(self.options, (1,))
        for term in sorted(random.sample(range(2, 8), 3)):
            leader = random.choice([one for one in self.options if len(self._votes(one)) > 2])
            log = self.logs[leader] = self.logs[leader] + (term,) * random.randint(1, 3)
            for follower in random.sample(self.options, random.randint(0, 3)):
                sent = log[: random.randint(2, len(log))]
                if self.logs[follower][: len(sent)] != sent:
                    self.logs[follower] = sent

    def is_fair(self) -> bool:
        return max(map(len, self.logs.values())) <= 7

    def _votes(self, candidate: str, order: Callable[[Terms], Any] = _raft_order) -> list[str]:
        own = order(self.logs[candidate])
        return [voter for voter, log in self.logs.items() if own >= order(log)]

    def _winners(self, needed: int = 3, order: Callable[[Terms], Any] = _raft_order) -> Answer:
        return those(self.options, lambda one: len(self._votes(one, order)) >= needed)

    def answer(self) -> Answer:
        return self._winners()

    def mistake_everyone(self) -> Answer:
        return self._winners(needed=5)

    def mistake_own_vote(self) -> Answer:
        return self._winners(needed=4)

    def mistake_length(self) -> Answer:
        return self._winners(order=len)

    def mistake_term(self) -> Answer:
        return self._winners(order=lambda log: log[-1])

    def values(self) -> dict[str, object]:
        width = max(map(len, self.logs.values()))
        logs = [[name, *log, *[""] * (width - len(log))] for name, log in self.logs.items()]
        votes = [[s, *_raft_order(log), joined(self._votes(s))] for s, log in self.logs.items()]
        return {
            "logs": Table([self.say("index"), *range(1, width + 1)], logs),
            "votes": Table(self.say("votes").split("|"), votes),
            "weakest": self._weakest(),
        }

    def _weakest(self) -> str:
        winners = [one for one in self.options if len(self._votes(one)) >= 3]
        return min(winners, key=lambda one: _raft_order(self.logs[one]))

    def _standing(self, candidate: str) -> Scenario:
        term = max(log[-1] for log in self.logs.values())
        timeouts = dict.fromkeys(self.options, NEVER) | {candidate: (50, 50)}
        nodes = {
            id: _Restored(terms=log, first_term=term, election_timeout=timeouts[name])
            for id, (name, log) in zip(demos.FIVE, self.logs.items(), strict=True)
        }
        title = f"{candidate.capitalize()} stands for election"
        return demos._named(Scenario(title, nodes, 95, Network(10)))

    def observed(self) -> Answer:
        ids = dict(zip(self.options, demos.FIVE, strict=True))
        return those(ids, lambda one: _state(self._standing(one), ids[one]) == "leader")

    def scenario(self) -> Scenario:
        return self._standing(self._weakest())


def _state(scenario: Scenario, node: str, attribute: str = "state") -> Any:
    return scenario.run(0).shown(node, attribute)[-1][1]


class _Leading(_Restored):
    shows = ("commit_index",)  # type: ignore[assignment]
    committed = 0

    def on_start(self) -> None:
        super().on_start()
        self.state, self.commit_index = "leader", self.committed
        self.start_leading()  # type: ignore[no-untyped-call]


class _Lagging(Node):
    role = "server"
    stored = 0

    def on_append_entries(self, msg: Any) -> None:
        self.reply(msg, "append_reply", term=msg.term, success=True, match_index=self.stored)


class CommitIndex(Kind):
    """How far can a leader commit, given its followers' progress?"""

    def draw(self, random: Random) -> None:
        self.committed = random.randint(3, 30)
        old, self.term = sorted(random.sample(range(2, 10), 2))
        self.log = (old,) * (self.committed + random.randint(2, 4))
        self.log += (self.term,) * random.randint(2, 4)
        self.followers = demos.servers_named(random.choice((4, 5, 5, 6, 7)))[1:]
        self.match = [random.randint(self.committed, len(self.log)) for _ in self.followers]
        self.majority = (len(self.followers) + 1) // 2 + 1

    def _stored_on(self, servers: int) -> int:
        """Return the highest index that so many servers have, with the leader."""
        return sorted([len(self.log), *self.match], reverse=True)[servers - 1]

    def _committed_with(self, servers: int) -> int:
        index = self._stored_on(servers)
        return index if self.log[index - 1] == self.term else self.committed

    def answer(self) -> Answer:
        return self._committed_with(self.majority)

    def mistake_old_term(self) -> Answer:
        return self._stored_on(self.majority)

    def mistake_leader(self) -> Answer:
        return self._committed_with(self.majority + 1)

    def mistake_too_few(self) -> Answer:
        return self._committed_with(self.majority - 1)

    def values(self) -> dict[str, object]:
        shown, index = range(self.committed, len(self.log) + 1), self._stored_on(self.majority)
        terms = [self.say("term"), *(self.log[n - 1] for n in shown)]
        is_own = self.log[index - 1] == self.term
        return {
            "size": len(self.followers) + 1,
            "term": self.term,
            "committed": self.committed,
            "log": Table([self.say("index"), *shown], [terms]),
            "match": Table(["", *map(_name, self.followers)], [["matchIndex", *self.match]]),
            "majority": self.majority,
            "highest": index,
            "conclusion": self.say("own" if is_own else "older", committed=self.committed),
        }

    def observed(self) -> Answer:
        leader = _Leading(terms=self.log, first_term=self.term, committed=self.committed)
        followers = {f: _Lagging(stored=n) for f, n in zip(self.followers, self.match, strict=True)}
        scenario = Scenario("Commit", {"s1": leader, **followers}, 100, Network(10))
        return int(_state(scenario, "s1", "commit_index"))


class _ToLeader(Client):
    """Sends a request that names no server to s2, or to s3 if s2 does not accept a write."""

    leader = "s2"

    def next_operation(self) -> Op | None:
        op = super().next_operation()
        return op and replace(op, to=op.to or self.leader)

    def on_fail(self, msg: Any) -> None:
        self.leader = "s3"
        self.ask_again(self.leader)

    def on_ok(self, msg: Any) -> None:
        self.answer("ok", msg.value)


def protocol(
    system: Any, timeouts: Sequence[int], requests: Sequence[Mapping[str, Any]] = ()
) -> Scenario:
    """Return three servers with fixed election timeouts, and a client."""
    servers, work = demos.servers_named(3), tuple(Op(**request) for request in requests)
    nodes: dict[str, Node] = {"client": _ToLeader(operations=work, timeout=150)}
    for name, ms in zip(servers, timeouts, strict=True):
        nodes[name] = system.LogReads(election_timeout=(ms, ms))
    checks = (linearizable, one_leader)
    return demos._named(Scenario("Three Raft servers", nodes, 1400, Network(10), checks=checks))
