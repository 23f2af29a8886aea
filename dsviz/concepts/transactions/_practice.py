"""Generated questions about isolation. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Generator, Mapping, Sequence
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check.serializability import dependencies, transactions
from dsviz.concepts.transactions import demos, system
from dsviz.concepts.transactions.checks import is_serializable
from dsviz.concepts.transactions.cluster import Session, read, write
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Steps, Table, those
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario

NAMES = ("Ann", "Bob", "Cy", "Dee", "Eve")
STEP = 50  # ms, which is enough for a session to send four statements

#: The step in which it is sent, the session, and "read ROW", "set ROW N", "add ROW N" or "commit".
Statement = tuple[int, str, str]
Arrow = tuple[str, str]


class _Scripted(Session):
    script: tuple[str, ...] = ()

    def transaction(self) -> Generator[Op, Any, None]:
        seen: dict[str, int] = {}
        for statement in self.script:
            match statement.split():
                case ["read", row]:
                    seen |= yield read(row)
                case ["set", row, value]:
                    yield write(row, int(value))
                case ["add", row, amount]:
                    yield write(row, seen[row] + int(amount))


def _run(level: type[Node], rows: Mapping[str, int], plan: Sequence[Statement]) -> Scenario:
    nodes: dict[str, Node] = {}
    for name in sorted({name for _, name, _ in plan}):
        own = [(STEP * step, text) for step, who, text in plan if who == name]
        turns, script = zip(*own, strict=True)
        nodes[name.lower()] = _Scripted(turns=turns, script=script)
    nodes["db"] = level(rows=tuple(rows.items()))
    end, network = STEP * (max(plan)[0] + 2), Network(demos.WIRE)
    made = Scenario("Transactions", nodes, end, network, checks=(is_serializable,), sync_ms=0.0)
    return Cast(__file__)(made)


class FinalBalance(Kind):
    """What do three interleaved deposits leave, at a given level?"""

    def draw(self, random: Random) -> None:
        self.isolated = random.random() < 0.5  # snapshot isolation, or else read committed
        self.first = random.randrange(100, 600, 100)
        # No two subsets of these have the same sum, so the answer shows which deposits count.
        amounts = random.choice(((10, 20, 40), (10, 30, 50), (20, 30, 40), (5, 20, 50)))
        self.amounts = dict(zip(NAMES, random.sample(amounts, 3), strict=False))
        # A write and its commit are never split by another write, so nobody waits for a lock.
        self.events: list[tuple[str, str]] = []
        for name in random.sample(NAMES[:3], 3):
            self.events += [(name, "write"), (name, "commit")]
        for name in self.amounts:
            latest = self.events.index((name, "write"))
            self.events.insert(random.randint(0, latest), (name, "read"))
        for name in self.amounts:
            at = self.events.index((name, "write"))
            if self.events[at + 1] == (name, "commit"):
                self.events[at : at + 2] = [(name, "both")]

    def _trace(
        self, aborts: bool, dirty: bool = False, failed_count: bool = False
    ) -> tuple[int, list[list[object]]]:
        """Return the final balance, and a row of the solution for each step."""
        balance = newest = self.first
        seen: dict[str, int] = {}
        stale: set[str] = set()
        rows: list[list[object]] = []
        for step, (name, action) in enumerate(self.events, 1):
            if action == "read":
                seen[name] = newest if dirty else balance
                text = self.say("saw", name=name, value=seen[name])
            elif aborts and name in stale:
                text = self.say("skipped" if action == "commit" else "aborted", name=name)
                if failed_count:
                    stale.update(seen)
            else:
                newest = seen[name] + self.amounts[name]
                text = self.say(f"did_{action}", name=name, value=newest)
                if action != "write":
                    balance = newest
                    stale.update(seen)
            rows.append([step, text, balance])
        return balance, rows

    def answer(self) -> Answer:
        return self._trace(self.isolated)[0]

    def mistake_serial(self) -> Answer:
        return self.first + sum(self.amounts.values())

    def mistake_no_abort(self) -> Answer:
        return self._trace(aborts=False)[0]

    def mistake_abort(self) -> Answer:
        return self._trace(aborts=True)[0]

    def mistake_dirty(self) -> Answer:
        return self._trace(self.isolated, dirty=True)[0]

    def mistake_overlap(self) -> Answer:
        return self._trace(self.isolated, failed_count=True)[0]

    def values(self) -> dict[str, object]:
        level = "snapshot" if self.isolated else "committed"
        balance, rows = self._trace(self.isolated)
        steps = [self.say(act, name=name, amount=self.amounts[name]) for name, act in self.events]
        return {
            "level": self.say(level),
            "rule": self.say(f"{level}_rule"),
            "first": self.first,
            "steps": Steps(steps),
            "trace": Table(self.say("trace").split("|"), rows),
            "balance": balance,
        }

    def scenario(self) -> Scenario:
        plan: list[Statement] = []
        for step, (name, action) in enumerate(self.events, 1):
            add = f"add balance {self.amounts[name]}"
            sent = {"read": ["read balance"], "write": [add], "both": [add, "commit"]}
            plan += [(step, name, text) for text in sent.get(action, ["commit"])]
        level = system.RepeatableRead if self.isolated else system.ReadCommitted
        return _run(level, {"balance": self.first}, plan)

    def observed(self) -> Answer:
        return int(demos.final_rows(self.scenario().run(0), {})["balance"])


def _on_cycles(arrows: Sequence[Arrow]) -> frozenset[str]:
    def returns(start: str) -> bool:
        reached = [after for before, after in arrows if before == start]
        for one in reached:  # the list grows as we follow the arrows
            reached += [after for before, after in arrows if before == one and after not in reached]
        return start in reached

    return those(NAMES, returns)


class DependencyCycle(Kind):
    """Which transactions lie on a cycle of the dependency graph?"""

    options = NAMES

    def draw(self, random: Random) -> None:
        times = random.sample(range(1, 11), 10)
        spans = sorted(sorted(times[n : n + 2]) for n in range(0, 10, 2))
        self.spans = dict(zip(NAMES, spans, strict=True))
        # Each row has one writer, so nobody is aborted, and each read gives exactly one arrow.
        self.row = dict(zip(NAMES, random.sample("uvxyz", 5), strict=True))
        # Aim for a cycle, because random reads rarely form one of more than two transactions.
        ring = random.sample(NAMES, random.choice((2, 3, 3, 4, 4)))
        arrows = zip(ring, [*ring[1:], ring[0]], strict=True)
        reads = {(b, a) if self._sees(b, a) else (a, b) for a, b in arrows}
        while len(reads) < 6:
            idle = [name for name in NAMES if all(name != reader for reader, _ in reads)]
            reader = random.choice(idle or NAMES)
            reads.add((reader, random.choice([name for name in NAMES if name != reader])))
        #: Pairs of a reader and the writer of the row that it reads.
        self.reads = sorted(reads, key=lambda pair: (pair[0], self.row[pair[1]]))

    def is_fair(self) -> bool:
        # The times have to matter, or the question would not test which version a read sees.
        return all(map(self._rows_read, NAMES)) and self.answer() != self.mistake_direction()

    def _sees(self, reader: str, writer: str) -> bool:
        return self.spans[writer][1] < self.spans[reader][0]

    def _arrows(self) -> list[Arrow]:
        return [(w, r) if self._sees(r, w) else (r, w) for r, w in self.reads]

    def _missed(self) -> list[Arrow]:
        return [pair for pair in self.reads if not self._sees(*pair)]

    def answer(self) -> Answer:
        return _on_cycles(self._arrows())

    def mistake_pairs(self) -> Answer:
        arrows = self._arrows()
        return frozenset(before for before, after in arrows if (after, before) in arrows)

    def mistake_only_rw(self) -> Answer:
        return _on_cycles(self._missed())

    def mistake_direction(self) -> Answer:
        return _on_cycles(self.reads)

    def mistake_in_and_out(self) -> Answer:
        arrows = self._arrows()
        return frozenset(before for before, _ in arrows) & {after for _, after in arrows}

    def _rows_read(self, name: str) -> list[str]:
        return [self.row[writer] for reader, writer in self.reads if reader == name]

    def values(self) -> dict[str, object]:
        history = [[n, *self.spans[n], ", ".join(self._rows_read(n)), self.row[n]] for n in NAMES]
        arrows = []
        for reader, writer in self.reads:
            phrase = "wr" if self._sees(reader, writer) else "rw"
            cells = self.say(phrase, reader=reader, writer=writer, row=self.row[writer])
            arrows.append(cells.split("|"))
        return {
            "history": Table(self.say("history").split("|"), history),
            "arrows": Table(self.say("arrows").split("|"), arrows),
            "members": joined(sorted(_on_cycles(self._arrows()))),
        }

    def scenario(self) -> Scenario:
        plan: list[Statement] = []
        for name, (start, end) in self.spans.items():
            plan += [(start, name, f"read {row}") for row in self._rows_read(name)]
            plan += [(start, name, f"set {self.row[name]} 1"), (end, name, "commit")]
        return _run(system.RepeatableRead, dict.fromkeys(sorted(self.row.values()), 0), plan)

    def observed(self) -> Answer:
        history = [txn for txn in transactions(self.scenario().run(0)) if txn.committed]
        paths = {(edge.before, edge.after) for edge in dependencies(history)}
        for via in (txn.name for txn in history):  # Warshall's transitive closure
            paths |= {(a, d) for a, b in paths for c, d in paths if b == via == c}
        return frozenset(first.title() for first, last in paths if first == last)


def protocol(system: Any, rows: Mapping[str, int], steps: Sequence[str]) -> Scenario:
    """Return the serializable database, and sessions that send steps such as "ann read x"."""
    parts = (step.partition(" ") for step in steps)
    plan = [(n, name, text) for n, (name, _, text) in enumerate(parts, 1)]
    return _run(system.Serializable, rows, plan)
