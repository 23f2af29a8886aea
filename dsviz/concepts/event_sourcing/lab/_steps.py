"""The check of each step of lab 09. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.event_sourcing.lab._cluster import (
    FEW,
    NEW,
    SMALL,
    App,
    Ledger,
    Post,
    request_id,
)
from dsviz.concepts.event_sourcing.lab._properties import (
    JUDGED,
    balances_are_true,
    events_say_all,
    no_debts,
    reads_little,
    told_what_happened,
)
from dsviz.concepts.event_sourcing.lab._situations import DECIDES, LATE_CONFIRMATION, MAILS, RUNS
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import (
    Setting,
    Situation,
    step,
)
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Cut, Delay, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)


def small_bank(work: Sequence[Op], classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run of the handlers alone, on one short stream."""
    nodes: dict[str, Node] = {"app": App(operations=tuple(work), timeout=300.0)}
    nodes |= {name: classes["Handler"]() for name in sorted({str(op.to) for op in work})}
    nodes["store"] = Ledger(history=tuple(FEW))
    last = max(over, *(op.at or 0 for op in work))
    return Scenario("one account", nodes, last + 30, Network(2.0), sync_ms=1.0)


def _deposits(count: int, classes: Classes, seed: int, over: float) -> Scenario:
    work = [Op("deposit", NEW, 101 + turn, "h1", 2 + 10 * turn) for turn in range(count)]
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(work), timeout=300.0),
        "h1": classes["Handler"](),
        "store": Ledger(),
        "m": classes["Mailer"](),
        "post": Post(),
    }
    return Scenario("deposits", nodes, max(over, 10 * count) + 105, Network(2.0), sync_ms=1.0)


def all_are_answered(trace: Trace) -> Verdict:
    """Check that every request of a small run has been answered by its end."""
    name, label = "goes on", "every request is answered"
    for op in trace.history():
        if op.status not in ("ok", "fail"):
            return broken(name, trace, f"{request_id(op)} was never answered", op, label=label)
    return Verdict(name, "ok", "Every request was answered.", label=label)


_HANDLER_PROPERTIES = (no_errors, events_say_all, no_debts, told_what_happened, balances_are_true)


def _commands(*work: tuple[str, int, str, float]) -> Setting:
    ops = [Op(kind, SMALL, amount, handler, at) for kind, amount, handler, at in work]
    properties = (*_HANDLER_PROPERTIES, all_are_answered)
    return Setting(partial(small_bank, ops), properties, ("Handler",), begin=0, spread=1)


def _emails(count: int) -> Setting:
    return replace(RUNS, cluster=partial(_deposits, count), begin=0)


def _handler(name: str) -> dict[str, str]:
    return {"Handler": name}


def _mailer(name: str) -> dict[str, str]:
    return {"Handler": "Handler", "Mailer": name}


QUERY = _commands(("balance", 0, "h1", 2))
ACCEPTED = _commands(("deposit", 10, "h1", 2), ("withdraw", 30, "h1", 17), ("balance", 0, "h1", 32))
LIMITS = _commands(("withdraw", 46, "h1", 2), ("withdraw", 45, "h1", 17), ("deposit", 70, "h1", 32))
RACE = _commands(("withdraw", 30, "h1", 2), ("withdraw", 35, "h2", 3), ("balance", 0, "h1", 30))
BOTH_FIT = _commands(("deposit", 10, "h1", 2), ("withdraw", 35, "h2", 3), ("balance", 0, "h1", 30))
DEPOSIT = _commands(("deposit", 10, "h1", 2), ("balance", 0, "h1", 45))
WITHDRAWAL = _commands(("withdraw", 40, "h1", 2), ("balance", 0, "h1", 45))
LAST_MOMENT = _commands(("withdraw", 45, "h1", 240), ("balance", 0, "h1", 295))
NEW_FEE = _commands(("withdraw", 10, "h1", 246), ("withdraw", 11, "h1", 262))

BALANCE = Situation(*_TEXT.situation("balance"))
ONE_AT_A_TIME = Situation(*_TEXT.situation("one-at-a-time"))
TOO_MUCH = Situation(*_TEXT.situation("too-much"))
AT_ONCE = Situation(*_TEXT.situation("at-once"))
LOST_REPLY = Situation(*_TEXT.situation("lost-reply"), lambda at: [Cut("store", "h1", 9, 4)])
LATE_APPEND = replace(DECIDES[-1], faults=lambda at: [Delay(40, "h1", "store", 245, 4)])
FEE_RISES = Situation(*_TEXT.situation("fee-rises"), setting=NEW_FEE)
LONG_STREAMS = Situation(*_TEXT.situation("long-streams"))
THREE_EVENTS = Situation(*_TEXT.situation("three-events"))
LOST_MAIL = replace(MAILS[1], faults=lambda at: [Cut("m", "post", 20, 10)])
POWER_FAILS = replace(
    MAILS[0],
    advice=_TEXT.hint("power-fails"),
    faults=lambda at: [PowerLoss("m", 135), Restart("m", 140)],
    after=(),
)

CHECKS = (
    step("replay", QUERY, _handler("ReplayingHandler"), BALANCE),
    step("record", ACCEPTED, _handler("RecordingHandler"), ONE_AT_A_TIME),
    step("invariant", LIMITS, _handler("CheckingHandler"), TOO_MUCH),
    step(
        "conflict", RACE, _handler("OptimisticHandler"), AT_ONCE, replace(AT_ONCE, setting=BOTH_FIT)
    ),
    step(
        "retry",
        DEPOSIT,
        _handler("IdempotentHandler"),
        LOST_REPLY,
        replace(LOST_REPLY, setting=WITHDRAWAL),
        replace(TOO_MUCH, setting=LIMITS),
    ),
    step("fee", LAST_MOMENT, _handler("DeterministicHandler"), LATE_APPEND, FEE_RISES),
    step(
        "snapshot",
        replace(RUNS, promises=(*JUDGED, reads_little)),
        _handler("Handler"),
        LONG_STREAMS,
    ),
    step("snapshot", RUNS, _handler("Handler"), DECIDES[2], *DECIDES[5:7]),
    step("mail", _emails(3), _mailer("BasicMailer"), THREE_EVENTS, replace(MAILS[3], setting=RUNS)),
    step("confirm", _emails(3), _mailer("ConfirmingMailer"), LOST_MAIL),
    step("confirm", RUNS, _mailer("ConfirmingMailer"), *MAILS[2:], LATE_CONFIRMATION),
    step("checkpoint", _emails(11), _mailer("Mailer"), POWER_FAILS),
)
