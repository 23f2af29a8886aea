"""Generated questions about sharding. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check.verdict import Verdict
from dsviz.concepts.database_sharding import cluster, demos, system
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Steps, Table, those
from dsviz.sim.faults import Crash, Cut, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_USERS = (*cluster.USERS, "amy", "ben", "eve", "gus", "ian", "joe", "lee", "max", "pam", "zoe")
_SHARDS = tuple(f"s{n}" for n in range(1, 8))
#: Real hashes, so that the lesson's ring can place the same keys.
_POSITIONS = {user: int(cluster.with_position(user).split()[1]) for user in _USERS}


def _name(shard: str) -> str:
    return f"shard {shard[1:]}"


def _shards(holds: Callable[[str], object]) -> frozenset[str]:
    """Return the options of `BlockedShards` for whose ids something holds."""
    return frozenset(_name(shard).capitalize() for shard in _SHARDS if holds(shard))


class _GivenRing(system.HashRing):
    """The lesson's ring, with points at given positions from 0 to 99."""

    def __init__(self, points: Mapping[int, str], shards: Sequence[str]) -> None:
        scaled = ((at * cluster.HASHES // 100, shard) for at, shard in points.items())
        self.points = sorted(point for point in scaled if point[1] in shards)


class _Shrinking(system.Router):
    """The lesson's router only adds shards."""

    placement: Any

    def on_remove_shard(self, msg: Any) -> None:
        self.shards = [shard for shard in self.shards if shard != msg.key]
        old, self.shard_map = self.shard_map, self.placement(self.shards)
        for key in self.keys:
            if old.shard_for(key) != self.shard_map.shard_for(key):
                self.move(key, old.shard_for(key), self.shard_map.shard_for(key))
        self.reply(msg, "ok")


class MovedKeys(Kind):
    """Which keys move when a shard joins or leaves a hash ring?"""

    def draw(self, random: Random) -> None:
        self.options = sorted(random.sample(_USERS, 7), key=_POSITIONS.__getitem__)
        self.joins = random.random() < 0.6
        self.shards = demos.SHARDS[:4]
        self.changed = "s4" if self.joins else random.choice(self.shards)
        taken = {_POSITIONS[key] for key in self.options}  # so that there are no ties
        free = [at for at in range(100) if at not in taken]
        self.points = dict(sorted(zip(random.sample(free, 8), self.shards * 2, strict=True)))
        self.own = [at for at, shard in self.points.items() if shard == self.changed]
        self.others = [at for at in self.points if at not in self.own]

    def is_fair(self) -> bool:
        return len(self._reaching(self.own)) in (2, 3, 4)

    def _next(self, key: str, points: Iterable[int], direction: int = 1) -> int:
        return min(points, key=lambda at: direction * (at - _POSITIONS[key]) % 100)

    def _reaching(self, points: Sequence[int], direction: int = 1) -> frozenset[str]:
        return those(self.options, lambda key: self._next(key, self.points, direction) in points)

    def answer(self) -> Answer:
        return self._reaching(self.own)

    def mistake_direction(self) -> Answer:
        return self._reaching(self.own, -1)

    def mistake_both_sides(self) -> Answer:
        return self._reaching(self.own) | self._reaching(self.own, -1)

    def mistake_wrap(self) -> Answer:
        return those(self._reaching(self.own), lambda key: _POSITIONS[key] < max(self.points))

    def mistake_one_point(self) -> Answer:
        return self._reaching(self.own[:1])

    def values(self) -> dict[str, object]:
        before, after = self.others, [*self.points]
        if not self.joins:
            before, after = after, before
        keys = self.options

        def owner(key: str, points: Sequence[int]) -> str:
            at = self._next(key, points)
            return self.say("point", shard=_name(self.points[at]), at=at)

        rows = [[key, _POSITIONS[key], owner(key, before), owner(key, after)] for key in keys]
        ring = [[self.say("shard"), *(self.points[at][1:] for at in before)]]
        event = "joins" if self.joins else "leaves"
        return {
            "ring": Table([self.say("position"), *before], ring),
            "keys": Table([self.say("key"), *keys], [[self.say("hash"), *(r[1] for r in rows)]]),
            "event": self.say(event, shard=_name(self.changed), points=joined(self.own)),
            "owners": Table(self.say("owners").split("|"), rows),
            "changed": _name(self.changed),
            "points": joined(self.own),
            "lowest": min(self.points),
        }

    def scenario(self) -> Scenario:
        work = [Op("put", key, to="r", at=10 + 20 * i) for i, key in enumerate(self.options)]
        work.append(Op("add_shard" if self.joins else "remove_shard", self.changed, to="r", at=220))
        first = self.shards[:3] if self.joins else self.shards
        router = _Shrinking(shards=first, placement=partial(_GivenRing, self.points))
        nodes: dict[str, Node] = {"c": demos._client(work), "r": router}
        nodes |= dict.fromkeys(self.shards, cluster.Shard(positions=True))
        return demos._routing(Scenario("The ring changes", nodes, 280, Network(10)))

    def observed(self) -> Answer:
        return frozenset(e.data.key for e in self.scenario().run(0).select("deliver", kind="row"))


@dataclass(frozen=True)
class _Transaction:
    """How far two-phase commit got before the coordinator crashed."""

    name: str
    votes: Mapping[str, str]  # "yes", "no", or "silent" if the prepare request was lost
    decision: str | None
    told: Sequence[str]


class _Directory:
    """Each shard has one account, which is named after it."""

    def __init__(self, shards: Sequence[str]) -> None:
        pass

    def shard_for(self, user: str) -> str:
        return user.split("/")[0]


class _Locking(system.AskingParticipant):
    shows = ("committed", "aborted", "locked")

    @property
    def locked(self) -> bool:
        return bool(self.prepared)


class BlockedShards(Kind):
    """Which participants are in doubt after the coordinator has crashed?"""

    options = tuple(_name(shard).capitalize() for shard in _SHARDS)

    def draw(self, random: Random) -> None:
        self.transactions, rest = [], list(_SHARDS)
        for n, size in enumerate(random.sample((2, 2, 3), 3), 1):
            shards, rest = rest[:size], rest[size:]
            odd = random.choice(("yes", "yes", "yes", "no", "no", "silent"))
            votes = dict.fromkeys(shards, "yes") | {random.choice(shards): odd}
            decision = {"yes": "commit", "no": "abort"}.get(odd) if random.random() < 0.7 else None
            told = sorted(random.sample(shards, random.randrange(size))) if decision else []
            self.transactions.append(_Transaction(f"T{n}", votes, decision, told))
        self.of = {shard: tx for tx in self.transactions for shard in tx.votes}
        self.restarted = random.choice([s for s, tx in self.of.items() if tx.votes[s] == "yes"])

    def is_fair(self) -> bool:
        return len(self._in_doubt()) <= 5 and any(tx.told for tx in self.transactions)

    def _state(self, shard: str) -> str:
        return "told" if shard in self.of[shard].told else self.of[shard].votes[shard]

    def _in_doubt(self) -> frozenset[str]:
        return _shards(lambda shard: self._state(shard) == "yes")

    def answer(self) -> Answer:
        return self._in_doubt()

    def mistake_uninformed(self) -> Answer:
        return _shards(lambda shard: self._state(shard) != "told")

    def mistake_recorded(self) -> Answer:
        return self._in_doubt() & _shards(lambda shard: not self.of[shard].decision)

    def mistake_doomed(self) -> Answer:
        return self._in_doubt() & _shards(lambda shard: {*self.of[shard].votes.values()} == {"yes"})

    def mistake_restart(self) -> Answer:
        return self._in_doubt() & _shards(lambda shard: shard != self.restarted)

    def _story(self, tx: _Transaction) -> str:
        votes = joined(self.say(f"vote_{vote}", shard=_name(s)) for s, vote in tx.votes.items())
        end = "reaches" if tx.told else "lost" if tx.decision else "undecided"
        ending = self.say(end, decision=tx.decision, told=joined(map(_name, tx.told)))
        return self.say("transaction", name=tx.name, votes=votes, ending=ending)

    def values(self) -> dict[str, object]:
        rows = [[shard[1:], *self.say(self._state(shard)).split("|")] for shard in _SHARDS]
        return {
            "transactions": Steps([self._story(tx) for tx in self.transactions]),
            "restarted": _name(self.restarted),
            "states": Table(self.say("states").split("|"), rows),
        }

    def scenario(self) -> Scenario:
        work, faults = [], [Crash("r1", 55), Crash(self.restarted, 70), Restart(self.restarted, 80)]
        cuts = []
        for tx in self.transactions:
            # A shard votes no if its account cannot pay.
            payer, *payees = sorted(tx.votes, key=lambda shard: tx.votes[shard] != "no")
            amount = 200 if tx.votes[payer] == "no" else 10
            changes = {f"{payer}/user": -amount * len(payees)}
            changes |= {f"{shard}/user": amount for shard in payees}
            work.append(Op("transfer", tx.name, changes, "r1", 10))
            for shard, vote in tx.votes.items():
                if shard not in tx.told:
                    cuts.append(Cut("r1", shard, 0 if vote == "silent" else 35))
            if not tx.decision and "silent" not in tx.votes.values():
                cuts.append(Cut(payees[0], "r1", 0))  # a lost vote prevents the decision
        router = system.RecoveringCoordinator(shards=_SHARDS, placement=_Directory)
        nodes: dict[str, Node] = {"c": demos._client(work), "r1": router}
        nodes |= {shard: _Locking(users=[f"{shard}/user"]) for shard in _SHARDS}
        made = Scenario("The coordinator crashes", nodes, 250, Network(10), (*cuts, *faults))
        return Cast(__file__, "blocked")(made)

    def observed(self) -> Answer:
        trace = self.scenario().run(0)
        return _shards(lambda shard: trace.shown(shard, "locked")[-1][1])


def _money_adds_up(trace: Trace) -> Verdict:
    """Judge the balances, because a shard that forgets a transfer never shows it as aborted."""
    name = "the money adds up"
    total = sum(trace.shown(shard, "total")[-1][1] for shard in ("s1", "s2"))
    if total != 300:
        return Verdict(name, "violated", f"The accounts hold {total} dollars instead of 300.")
    if trace.shown("s2", "total")[-1][1] < 0:
        return Verdict(name, "violated", "Ada's balance is negative.")
    return Verdict(name, "ok", "The accounts hold 300 dollars, and Ada's is not overdrawn.")


def protocol(system: Any, payments: Sequence[tuple[str, int, int]]) -> Scenario:
    """Return a run in which Ada pays others. A payment is a payee, an amount and a time."""

    class Accounts(system.AskingParticipant):  # type: ignore[misc]
        shows = ("committed", "aborted", "total")

        @property
        def total(self) -> int:
            return int(sum(self.balances.values()))

    work = [
        Op("transfer", f"T{n}", {"ada": -amount, payee: amount}, "r1", at)
        for n, (payee, amount, at) in enumerate(payments, 1)
    ]
    nodes: dict[str, Node] = {
        "c": demos._client(work),
        "r1": system.RecoveringCoordinator(shards=demos.SHARDS[:2]),
        "s1": Accounts(users=["bob", "dee"]),
        "s2": Accounts(users=["ada"]),
    }
    made = Scenario("Two-phase commit", nodes, 300, Network(10), checks=(_money_adds_up,))
    return Cast(__file__, "protocol")(made)
