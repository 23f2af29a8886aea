"""A transfer between two ranges. The notebook adds the handlers of two-phase commit.

Each range is one node that never fails, and stands for a Raft group. A message to it takes almost
a whole round of replication, and its response takes the rest.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from dsviz.check.verdict import Verdict
from dsviz.content._cast import Cast
from dsviz.content._wording import Narration
from dsviz.sim.faults import Fault
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Status, Table, View

_stop = Narration(__file__)
ACCOUNTS = {"r1": "Ada", "r2": "Bob"}
ROUND_MS = 62


class _App(Client):
    """Counts an aborted transfer as a failed one."""

    def on_ok(self, msg: Message) -> None:
        self.answer("fail" if msg.value == "aborted" else "ok", msg.value)


class BaseGateway(Node):
    """Forgets its transaction when it restarts, and can then no longer answer the client."""

    def on_start(self) -> None:
        self.request: Message | None = None
        self.prepared: set[str] = set()

    def reply(self, msg: Message | None, kind: str, /, **body: Any) -> None:
        if msg is not None:
            super().reply(msg, kind, **body)


class BaseRange(Node):
    """Holds one account. r1 also holds the transaction record."""

    __label__ = "range"
    role = "server"
    shows: ClassVar[Any] = ("balance",)

    def on_start(self) -> None:
        self.balance, self.intent, self.record = 100, 0, "pending"

    def data_views(self) -> list[View]:
        intent = f"{self.intent:+}" if self.intent else "none"
        row = (self.balance, intent, self.record if self.name == "r1" else "–")
        columns = ("account", "balance", "intent", "record")
        return [Table("Ranges", {ACCOUNTS[self.name]: row}, columns), Status()]


def total(trace: Trace) -> int:
    """Return the sum of both balances at the end of a run."""
    return sum(int(trace.shown(name, "balance")[-1][1]) for name in ACCOUNTS)


def _credited(trace: Trace) -> list[tuple[float, str]]:
    """Return when Bob got the money."""
    return [(at, "Bob") for at, balance in trace.shown("r2", "balance") if balance > 100]


def _holds_intent(trace: Trace, name: str) -> bool:
    """Return whether a range has prepared, and has neither learned nor guessed the outcome."""
    asked = {
        row.sent_at
        for row in trace.select(("deliver", "drop", "flight"), kind="decide")
        if row.data.src == name
    }
    holds = False
    for row in trace.select(("deliver", "timer", "start"), name):
        if row.what != "timer":
            holds = row.what == "deliver" and row.data.kind == "prepare"
        elif not any(sent >= row.time for sent in asked):
            holds = False
    return holds


def _doubt(trace: Trace) -> str:
    """Return why the balances do not tell whether the transfer is atomic, or ""."""
    holders = [name for name in ACCOUNTS if _holds_intent(trace, name)]
    if len(holders) == 2:
        return "both ranges still hold their intents, and have not learned the outcome"
    if holders and (total(trace) == 200 or (total(trace), holders) == (190, ["r2"])):
        return f"{holders[0]} still holds its intent, and has not learned the outcome"
    return ""


def transfer_is_atomic(trace: Trace) -> Verdict:
    """Check that the transfer neither created nor destroyed money."""
    name, said = "the transfer is atomic", f"The balances add up to {total(trace)}."
    if doubt := _doubt(trace):
        return Verdict(name, "undecided", f"The balances add up to {total(trace)}, but {doubt}.")
    decisions = trace.select(("deliver", "drop", "flight"), kind="decided")
    is_committed = any(row.data.outcome == "committed" for row in decisions)
    if total(trace) == 200 and is_committed and trace.shown("r2", "balance")[-1][1] == 100:
        said = "The record says committed, but both ranges have discarded their intents."
        return Verdict(name, "violated", said, trace.duration)
    if total(trace) == 200:
        return Verdict(name, "ok", said)
    said = f"The balances add up to {total(trace)} instead of 200."
    return Verdict(name, "violated", said, trace.duration)


def transfer(gateway: Node, one_range: BaseRange, faults: Sequence[Fault] = ()) -> Scenario:
    """Return the run in which a client asks, at 10 ms, to move 10 from Ada to Bob."""
    client = _App(operations=(Op("transfer", "Ada to Bob", 10, "gw", 10),))
    nodes = {"app": client, "gw": gateway, **dict.fromkeys(ACCOUNTS, one_range)}
    links = {(src, dst): ROUND_MS - 1.0 for src in nodes for dst in ACCOUNTS}
    network = Network(1, by_link=links)
    scenario = Scenario("A transfer", nodes, 600, network, tuple(faults), (transfer_is_atomic,))
    return Cast(__file__)(scenario)


GUESSED = (
    _stop.at("transactions-guessed.prepared", 74),
    _stop.at("transactions-guessed.committed", 140),
    _stop.at("transactions-guessed.lost", 380),
)
ASKED = (
    _stop.at("transactions-asked.asking", 380),
    _stop.at("transactions-asked.resolved", 500),
)
