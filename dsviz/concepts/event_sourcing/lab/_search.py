"""What the search may do to the bank of lab 09."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.event_sourcing.lab._cluster import (
    KNOWN,
    NEW,
    OLD,
    PRICES,
    RAISED,
    SETTLED,
    App,
    cluster,
)
from dsviz.concepts.event_sourcing.lab._properties import JUDGED, balance_before, one_mail_each
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Cut, Duplicate, Loss
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

HANDLERS = ("h1", "h2")
_FAULTS = ("Crash", "Pause")
_LINK_FAULTS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
COMMANDS = FaultModel(
    (
        Nodes(HANDLERS, (*_FAULTS, "PowerLoss"), 60),
        Nodes(("store",), _FAULTS, 60),
        Links(between(HANDLERS, ("store",)), _LINK_FAULTS, 120),
    ),
    since=170,  # the commands come around the time at which the fee rises
    until=280,
    timeouts=(25,),
)
EMAILS = FaultModel(
    (
        Nodes(("m",), (*_FAULTS, "PowerLoss"), 60),
        Nodes(("post",), _FAULTS, 60),
        Links(between(("m",), ("store", "post")), _LINK_FAULTS, 300),
    ),
    until=150,
    timeouts=(10,),
)


def _commands(random: Random) -> Iterator[Op]:
    """Yield commands for one or two accounts. Withdrawals take about all the money, or half."""
    accounts = random.sample(("a", "b", NEW), random.choice((1, 1, 2)))
    balances, used = {account: balance_before(account) for account in accounts}, set()
    times = random.choices(range(COMMANDS.since, COMMANDS.until, 4), k=random.randint(3, 9))
    for at in sorted(times):
        account, fee = random.choice(accounts), PRICES[at >= RAISED]
        kind = random.choice(("deposit", "withdraw", "withdraw", "balance"))
        amount = random.randint(1, 3000)
        if kind == "withdraw" and balances[account] > 2 * fee:
            amount = balances[account] // random.choice((1, 1, 2)) - fee + random.choice((0, 0, 1))
        if amount in used or amount < 1:  # the amount is part of the request's id
            continue
        used.add(amount)
        if kind == "deposit":
            balances[account] += amount
        elif kind == "withdraw" and amount + fee <= balances[account] and random.random() < 0.6:
            balances[account] -= amount + fee  # or else the next withdrawal competes for it
        yield Op(kind, account, amount, random.choice(HANDLERS), at)


def _bank(classes: Classes, work: list[Op], end: float, without: tuple[str, ...]) -> Scenario:
    run = cluster(classes, 0, 0)
    nodes = {**run.nodes, "app": App(operations=tuple(work), timeout=5000.0)}
    nodes = {name: node for name, node in nodes.items() if name not in without}
    return replace(run, nodes=nodes, duration=end)


def commands(classes: Classes, seed: int, over: float) -> Scenario:
    """Return competing commands, after which each handler has to report each balance."""
    work = list(_commands(Random(seed)))
    accounts = dict.fromkeys(op.key for op in work)
    last = [(account, handler) for account in accounts for handler in HANDLERS]
    work += [Op("balance", key, -n, to, over + 20) for n, (key, to) in enumerate(last)]
    run = _bank(classes, work, over + 25 + SETTLED / 2, without=("m", "post"))
    random, lasts = Random(f"{seed}/noise"), COMMANDS.until - COMMANDS.since
    for handler in HANDLERS if random.random() < 0.3 else ():  # then appends meet their own copies
        run = run.branch(
            Duplicate(0.6, handler, "store", COMMANDS.since, lasts),
            Loss(0.3, "store", handler, COMMANDS.since, lasts),
        )
    return run


def backlog(classes: Classes, seed: int, over: float, more: int = 0, gap: int = 10) -> Scenario:
    """Return many events for one account, while h1 does not hear about its own first one."""
    random, begin = Random(seed), COMMANDS.since
    count = random.choice((4, 12, 40)) + more
    work = [Op("deposit", NEW, 1, "h1", begin)]
    work += [Op("deposit", NEW, 2 + n, "h2", begin + gap * (n + 1)) for n in range(count)]
    healed = begin + gap * count + random.randint(15, 40)
    work += [Op("balance", NEW, -n, "h1", healed - 4 + 8 * n) for n in range(3)]
    run = _bank(classes, work, max(over, healed) + 25 + SETTLED / 2, without=("m", "post"))
    return run.branch(Cut("store", "h1", begin + 7, healed - begin - 7))


def emails(classes: Classes, seed: int, over: float, more: int = 0) -> Scenario:
    """Return commands, often more than the provider remembers, and time to catch up with them."""
    random = Random(seed)
    times = sorted(random.sample(range(1, EMAILS.until, 9), random.choice((2, 5, 13, 17))))
    times += range(EMAILS.until, EMAILS.until + 10 * more, 10)
    kinds = [("deposit", NEW)]
    if random.random() < 0.5:  # the feed mixes accounts and types of event
        kinds += [("withdraw", "a"), ("deposit", "b")]
    work = [Op(*random.choice(kinds), amount, "h1", at) for amount, at in enumerate(times, 1)]
    return _bank(classes, work, over + SETTLED / 2 + 20 * len(work), without=("h2",))


def checkpoint_keeps_up(trace: Trace) -> Verdict:
    """Check that a power loss at any moment would repeat only emails that the provider knows."""
    name, reached, durable = "one mail for each event", len(OLD), len(OLD)
    for step in (step for step in timeline(trace) if step.node == "m"):
        if step.what == "synced":
            durable = reached
        elif step.sends("mail") and isinstance(position := step.field("position"), int):
            reached = max(reached, position)
            if position > durable + KNOWN:
                but = f"but had synced nothing since email {durable}, and “post” remembers {KNOWN}"
                return step.violates(name, f"requested email {position}", but)
    return Verdict(name, "ok", "The checkpoint kept up with the emails.")


_MONEY = tuple(one for one in JUDGED if one is not one_mail_each)
_COMMANDS = Search("commands", commands, COMMANDS, _MONEY, runs=800)
_EMAILS = Search("emails", emails, EMAILS, (*JUDGED[:2], one_mail_each, checkpoint_keeps_up), 240)
_BACKLOG = Search("backlog", backlog, COMMANDS, _MONEY, runs=55)
SEARCHES = (
    _COMMANDS,
    _EMAILS,
    _BACKLOG,
    odd_values(_COMMANDS, 20, writes=("deposit", "withdraw"), values=(0,)),
    odd_values(_EMAILS, 5, writes=("deposit",), values=(0,)),
    # Commands that pile up conflict with each other, so they get no deadline.
    long_runs(
        replace(_BACKLOG, waived=("goes on",)),
        12,
        partial(backlog, more=105, gap=16),
        times=8,
        bursts=False,
    ),
    # Many late emails would push the recent ones out of the provider's memory.
    long_runs(_EMAILS, 12, partial(emails, more=105), times=8, late=False),
    long_outages(_COMMANDS, 15),
    long_outages(_EMAILS, 15, times=3),
)
