"""The cluster of lab 05: a buyer, a database and a payment provider around the learner's nodes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import Log, Table

APIS = ("api1", "api2")
KEEP = 800.0  # ms, as the notebook gives it
SETTLED = 300.0  # ms after the last fault, after which all goes on
BEGIN = 150.0  # ms: when situations begin


def _in_words(row: Any) -> str:
    return ", ".join(f"{k} {v}" for k, v in row.items()) if isinstance(row, Mapping) else str(row)


class Db(Node):
    """Compares and writes rows, and books in the same transaction."""

    role = "service"  # shared with the provider, so that both are drawn in one column
    __label__ = "database"

    def on_start(self) -> None:
        self.rows: dict[str, Any] = {}
        self.ledger: list[tuple[int, str]] = []

    def data_views(self) -> list[Log | Table]:
        return [
            Log("Amounts", self.ledger, row="ledger"),
            Table("Rows in db", {key: _in_words(row) for key, row in self.rows.items()}),
        ]

    def on_write(self, msg: Message) -> None:
        row = self.rows.get(msg.key)
        if row != msg.expected:
            self.reply(msg, "conflict", request=msg.request, row=row)
            return
        self.rows[msg.key] = msg.row
        if msg.ledger_entry is not None:
            self.ledger.append(msg.ledger_entry)
            self.set_timer("forget", KEEP, key=msg.key)
        self.reply(msg, "written", request=msg.request, row=msg.row)

    def on_timer_forget(self, key: str) -> None:
        del self.rows[key]

    def on_read(self, msg: Message) -> None:
        self.reply(msg, "ok", value=tuple(self.ledger))


class Psp(Node):
    """Charges cards, and knows all keys that it has seen."""

    role = "service"
    __label__ = "payment provider"

    def on_start(self) -> None:
        self.receipts: dict[str, str] = {}
        self.charges: list[int] = []

    def data_views(self) -> Log:
        return Log("Amounts", self.charges, row="charges")

    def on_charge(self, msg: Message) -> None:
        if msg.key not in self.receipts:
            self.charges.append(msg.amount)
            self.receipts[msg.key] = f"r{len(self.charges)}"
        self.reply(msg, "charged", request=msg.request, receipt=self.receipts[msg.key])

    def on_read(self, msg: Message) -> None:
        self.reply(msg, "ok", value=tuple(self.charges))


class Buyer(OpenLoop):
    """Buys, and waits for the receipt."""

    shows = ()  # type: ignore[assignment]

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"amount": op.value}

    def on_ok(self, msg: Message) -> None:
        self.answer("ok", getattr(msg, "receipt", None), msg.re)


class Auditor(OpenLoop):
    """Reads the ledger and the charges at the end of a run."""

    shows = ()  # type: ignore[assignment]


class Careless(Buyer):
    """An app of somebody else, which uses a key for two payments. It tries again as well."""

    __label__ = "other app"
    refusal_is_final = True

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        self.set_timer("again", 50, request=max(self.waiting))

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"key": op.key, "amount": op.value, "created_at": op.at}

    def on_timer_again(self, request: int) -> None:
        if request in self.waiting:
            self.ask_again(self.random.choice(APIS), request)
            self.set_timer("again", 50, request=request)


class Sends(Node):
    """An app for the first step."""

    role = "app"

    def on_start(self) -> None:
        self.open: dict[str, tuple[Message, float]] = {}

    def on_buy(self, msg: Message) -> None:
        self.open[f"k{msg.id}"] = msg, self.now
        self.on_timer_again(f"k{msg.id}")

    def on_timer_again(self, key: str) -> None:
        if key in self.open:
            msg, created_at = self.open[key]
            to = self.random.choice(APIS)
            self.send(to, "pay", key=key, amount=msg.amount, created_at=created_at)
            self.set_timer("again", 50, key=key)

    def on_ok(self, msg: Message) -> None:
        if msg.key in self.open:
            self.reply(self.open.pop(msg.key)[0], "ok", receipt=msg.receipt)

    def on_fail(self, msg: Message) -> None:
        if msg.key in self.open:
            self.reply(self.open.pop(msg.key)[0], "fail")


def cluster(classes: Classes, seed: int, over: float, every: int = 35) -> Scenario:
    """Buyers, an app and two APIs; in the end all is read. Somebody buys when situations begin."""
    until = int(over + SETTLED) + 60
    buys = tuple(
        Op("buy", "", 10 + i - (i % 4 == 1), "app", at)  # now and then two for the same amount
        for i, at in enumerate(range(int(BEGIN) - 140 + seed % 20, until, every))
    )
    end = until + SETTLED
    reads = (Op("read", "ledger", to="db", at=end), Op("read", "charges", to="psp", at=end))
    nodes: dict[str, Node] = {
        "buyer": Buyer(operations=buys, timeout=5000.0),
        "app": classes["Customer"](),
        **dict.fromkeys(APIS, classes["Checkout"]()),
        "db": Db(),
        "psp": Psp(),
        "audit": Auditor(operations=reads),
    }
    return Scenario("a shop", nodes, end + 20, Network(2.0))


def reusing(
    classes: Classes, seed: int, over: float, amounts: tuple[int, int] = (5001, 5002)
) -> Scenario:
    """Return the same with an app that uses a key again, for another amount."""
    made, at = cluster(classes, seed, over), BEGIN + seed % 20
    first = Op("pay", "x1", amounts[0], "api1", at)
    second = Op("pay", "x1", amounts[1], "api2", at + 45)
    other = Careless(operations=(first, second), timeout=5000.0)
    return replace(made, nodes={**made.nodes, "other": other})


def longer(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same, long enough for a copy to come when its key is forgotten."""
    return cluster(classes, seed, over + KEEP + 250)
