"""Generated questions about caching. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import accumulate
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check.verdict import Verdict
from dsviz.concepts.caching import checks, demos, system
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Steps, Table
from dsviz.sim.faults import Delay
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

STEPS = 8
STEP_MS = 100  # long enough for all the messages of one step
_named = Cast(__file__, "practice")


class StaleEntry(Kind):
    """After which steps of an interleaving does the cache hold an old price?"""

    def draw(self, random: Random) -> None:
        self.options = [self.say("step", n=n) for n in range(1, STEPS + 1)]
        self.leases = random.random() < 0.7  # fewer of these are fair
        readers, writers = self.say("readers").split("|"), self.say("writers").split("|")
        prices = (f"${n}" for n in sorted(random.sample(range(11, 20), 2)))
        self.prices = dict(zip(writers, prices, strict=True))
        order = random.sample([*readers, *writers] * 2, STEPS)
        self.steps: list[tuple[str, str]] = []
        for n, who in enumerate(order):
            # People enter in a fixed order of names, which is easier to follow.
            group = readers if who in readers else writers
            first, second = ("miss", "set") if who in readers else ("commit", "delete")
            name = group[sorted(group, key=order.index).index(who)]
            self.steps.append((second if who in order[:n] else first, name))

    def is_fair(self) -> bool:
        # A miss needs an empty cache. Products differ on two readers that hold leases at once.
        cached, holders = False, set[str]()
        for event, who in self.steps:
            if event == "miss":
                if cached or (self.leases and holders):
                    return False
                holders.add(who)
            elif event == "set":
                cached = cached or not self.leases or who in holders
            elif event == "delete":
                cached, holders = False, set()
        # Leases must make a difference, so that the learner has to notice which design it is.
        return self.mistake_late_set() != self.mistake_not_revoked()

    def _states(
        self, leases: bool, clears: str = "delete", reloads: bool = False
    ) -> list[tuple[str, str]]:
        """Return the database's price and the cache's after each step."""
        stored, cached, states = "$10", "", []
        loaded: dict[str, str] = {}  # by the readers whose sets the cache would accept
        for event, who in self.steps:
            if event == "miss":
                loaded[who] = stored
            elif event == "commit":
                stored = self.prices[who]
            elif event == "set" and who in loaded:
                cached = stored if reloads else loaded[who]
            if event in ("delete", clears):
                cached = ""
            if event in ("delete", clears) and leases:
                loaded.clear()
            states.append((stored, cached))
        return states

    def _stale(self, states: list[tuple[str, str]]) -> frozenset[str]:
        pairs = zip(self.options, states, strict=True)
        return frozenset(step for step, (stored, cached) in pairs if cached not in ("", stored))

    def answer(self) -> frozenset[str]:
        return self._stale(self._states(self.leases))

    def mistake_late_set(self) -> Answer:
        return self._stale(self._states(leases=True))

    def mistake_not_revoked(self) -> Answer:
        return self._stale(self._states(leases=False))

    def mistake_commit(self) -> Answer:
        return self._stale(self._states(self.leases, clears="commit"))

    def mistake_current(self) -> Answer:
        return self._stale(self._states(self.leases, reloads=True))

    def values(self) -> dict[str, object]:
        states, rows = self._states(self.leases), []
        for n, ((event, _), (stored, cached)) in enumerate(zip(self.steps, states, strict=True)):
            ignored = event == "set" and self._is_revoked(n)
            note = "ignored" if ignored else "stale" if cached not in ("", stored) else ""
            rows.append([n + 1, stored, cached or self.say("empty"), note and self.say(note)])
        steps = [self.say(event, who=who, price=self.prices.get(who)) for event, who in self.steps]
        return {
            "design": self.say("leases" if self.leases else "plain"),
            "rule": self.say("leases_rule" if self.leases else "plain_rule"),
            "steps": Steps(steps),
            "states": Table(self.say("states").split("|"), rows),
        }

    def _is_revoked(self, step: int) -> bool:
        since = self.steps.index(("miss", self.steps[step][1]))
        return self.leases and any(event == "delete" for event, _ in self.steps[since:step])

    def scenario(self) -> Scenario:
        app, cache = (
            (system.LeaseApp, system.LeaseCache) if self.leases else (system.App, system.Cache)
        )
        order = [who for _, who in self.steps]
        nodes: dict[str, Node] = {}
        faults = []
        for number, who in enumerate(dict.fromkeys(order), 1):
            first, second = (n * STEP_MS + 10 for n, one in enumerate(order) if one == who)
            server, price = f"app{number}", self.prices.get(who)
            op = Op("write" if price else "read", "tea", price, server, first)
            nodes |= {who.lower(): Client(operations=(op,)), server: app()}
            # This begins after a reader's lookup, so it holds up only the set or the delete.
            faults.append(Delay(second - first, server, "cache", first + 20, 30))
        nodes |= {"cache": cache(), "db": system.Database()}
        duration, network = STEPS * STEP_MS, Network(demos.WIRE)
        made = Scenario("Four users", nodes, duration, network, faults=tuple(faults), sync_ms=0.0)
        return _named(made)

    def observed(self) -> Answer:
        scenario = self.scenario()

        def price(node: Any) -> str:
            if node.role == "database":
                return str(node.disk.read("tea", default="$10"))
            return str(node.entries.get("tea", ("",))[0])

        stores = {}
        for name in ("cache", "db"):
            shown = {"shows": ("price",), "price": property(price)}
            stores[name] = type("Watched", (type(scenario.nodes[name]),), shown)()
        trace = replace(scenario, nodes={**scenario.nodes, **stores}).run(0)

        def after(step: int, name: str) -> Any:
            return [value for at, value in trace.shown(name, "price") if at < step * STEP_MS][-1]

        steps = enumerate(self.options, 1)
        return frozenset(one for n, one in steps if after(n, "cache") not in ("", after(n, "db")))


class DatabaseQueries(Kind):
    """How many queries do bursts of reads cause, with expiry, eviction and stampedes?"""

    def draw(self, random: Random) -> None:
        self.ttl, self.coalesces = random.choice((5, 10)), random.random() < 0.3
        times = accumulate(random.randint(1, self.ttl // 2 + 1) for _ in range(7))
        keys = random.sample(self.say("keys").split("|"), 3)
        self.bursts = [
            (at, random.choices(keys, (3, 2, 1))[0], random.randint(2, 6)) for at in times
        ]
        self.needs_lru = random.random() < 0.7  # by chance, the order of eviction rarely matters

    def _walk(self, lru: bool = True, renews: bool = False) -> list[tuple[str, dict[str, int]]]:
        """Return each burst's outcome, and the entries' expiry times after it."""
        entries: dict[str, int] = {}
        rows = []
        for at, key, _ in self.bursts:
            outcome = "absent" if key not in entries else "hit" if at < entries[key] else "expired"
            if outcome != "hit" or lru:
                expires = entries.pop(key, 0)
                entries[key] = expires if outcome == "hit" and not renews else at + self.ttl
            entries = dict(list(entries.items())[-2:])
            rows.append((outcome, dict(entries)))
        return rows

    def is_fair(self) -> bool:
        if self.needs_lru and self.mistake_oldest() == self.answer():
            return False
        rows = self._walk()
        for (at, key, _), (_, before) in zip(self.bursts[1:], rows, strict=False):
            # Products differ at the instant of expiry, and some evict expired entries first.
            live = [at < expires for expires in before.values()]
            if at in before.values() or (key not in before and live == [True, False]):
                return False
        return sum(outcome == "hit" for outcome, _ in rows) >= 2

    def _queries(self, coalesces: bool, lru: bool = True, renews: bool = False) -> list[int]:
        pairs = zip(self.bursts, self._walk(lru, renews), strict=True)
        return [0 if row[0] == "hit" else 1 if coalesces else burst[2] for burst, row in pairs]

    def answer(self) -> Answer:
        return sum(self._queries(self.coalesces))

    def mistake_one_query(self) -> Answer:
        return sum(self._queries(coalesces=True))

    def mistake_every_read(self) -> Answer:
        return sum(self._queries(coalesces=False))

    def mistake_oldest(self) -> Answer:
        return sum(self._queries(self.coalesces, lru=False))

    def mistake_renewed(self) -> Answer:
        return sum(self._queries(self.coalesces, renews=True))

    def values(self) -> dict[str, object]:
        rows = []
        walk = zip(self.bursts, self._walk(), self._queries(self.coalesces), strict=True)
        for (at, key, _), (outcome, entries), queries in walk:
            held = joined(f"{name} ({expires})" for name, expires in entries.items())
            rows.append([at, key, self.say(outcome), queries, held])
        return {
            "ttl": self.ttl,
            "design": self.say("coalesced" if self.coalesces else "plain"),
            "rule": self.say("coalesced_rule" if self.coalesces else "plain_rule"),
            "bursts": Table(self.say("bursts").split("|"), self.bursts),
            "walk": Table(self.say("walk").split("|"), rows),
            "total": self.answer(),
        }

    def scenario(self) -> Scenario:
        app = system.WaitingApp if self.coalesces else system.App
        cache = system.CoalescingCache if self.coalesces else system.Cache
        reads = [
            Op("read", key, to="app", at=1000 * at) for at, key, n in self.bursts for _ in range(n)
        ]
        nodes = {
            "users": OpenLoop(operations=tuple(reads)),
            "app": app(),
            "cache": cache(ttl_ms=1000 * self.ttl, capacity=2),
            "db": system.Database(),
        }
        return _named(
            Scenario("Bursts", nodes, 1000 * self.bursts[-1][0] + 200, Network(demos.WIRE))
        )

    def observed(self) -> Answer:
        return checks.queries(self.scenario().run(0))


def _one_load(trace: Trace) -> Verdict:
    """Only a write or a restart removes the entry, because the stories end before its TTL."""
    removals = len([*trace.select("deliver", kind="update"), *trace.select("crash", node="cache")])
    queries = checks.queries(trace)
    status = "ok" if queries <= 1 + removals else "violated"
    return Verdict("no stampede", status, f"Read queries at the database: {queries}.")


def protocol(system: Any, users: Mapping[str, Sequence[Mapping[str, Any]]]) -> Scenario:
    """Return two app servers and a coalescing cache, with each user's requests for one price."""
    nodes: dict[str, Node] = {
        name: Client(operations=tuple(Op(key="tea", **request) for request in requests))
        for name, requests in users.items()
    }
    nodes |= {name: system.WaitingApp() for name in demos.APPS}
    nodes |= {"cache": system.CoalescingCache(), "db": system.Database()}
    rules = (checks.fresh, _one_load)
    made = Scenario("A cached price", nodes, 600, Network(demos.WIRE), checks=rules, sync_ms=0.0)
    return _named(made)
