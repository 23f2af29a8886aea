"""Lab 09 · An account made of events.

The learner writes a handler that decides commands, and a mailer that tells customers once.
"""

from __future__ import annotations

from dataclasses import replace
from random import Random
from typing import Any, NamedTuple

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.event_sourcing import pictures
from dsviz.concepts.event_sourcing.nodes import Event, Store
from dsviz.grading.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Rule, Setting, Situation, hidden, lab, number, situations
from dsviz.grading.kit.deeds import SENT
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.history import Operation
from dsviz.sim.faults import Crash, Cut, Delay, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import View

ACCOUNTS = ("a", "b")
NEW = "c"  # an account without old events, and with only one customer
ROUND, SETTLED = 40, 200  # ms: between deposits; until all is as before after a fault
RAISED, PRICES = 250.0, (5, 9)  # ms; what a withdrawal costs until then, and afterwards
EVENT_OF = {"deposit": "deposited", "withdraw": "withdrawn"}
KNOWN = 10  # so many numbers of mails does the post remember

#: What is there from the beginning. Withdrawals were free then, and requests had no names.
OLD: list[tuple[str, Event]] = [
    (account, {"type": kind, "amount": amount + turn})
    for turn in range(15)
    for account in ACCOUNTS
    for kind, amount in (("deposited", 1160), ("withdrawn", 1000))
]


class Ledger(Store):
    """The store. Whoever reads all events asks for the next ones."""

    role = "store"

    def on_start(self) -> None:
        super().on_start()
        for account, event in [*OLD, *self.disk.read("events", default=[])]:
            super().add(account, event)

    def add(self, stream: str, event: Event) -> None:
        super().add(stream, event)
        self.disk.append("events", (stream, event))

    def on_fetch(self, msg: Message) -> None:
        self.reply(msg, "news", after=msg.after, events=self.all[msg.after : msg.after + 5])

    def data_views(self) -> list[View]:
        return pictures.store(self.all)


class Post(Node):
    """Sends mails, and none twice whose number is among the last that it has seen."""

    def on_start(self) -> None:
        self.known: list[int] = self.disk.read("known", default=[])

    def on_mail(self, msg: Message) -> None:
        if msg.number not in self.known:
            self.known = [*self.known[1 - KNOWN :], msg.number]
            self.disk.write("known", self.known)
            self.log(f"{msg.number} {msg.amount}")
        self.reply(msg, "sent", number=msg.number)


class App(OpenLoop):
    """Asks for each thing once, and gives each request a name."""

    def request_fields(self, op: Op) -> dict[str, Any]:
        return super().request_fields(op) | {"request": _name(op)}


def _name(op: Op | Operation) -> str:
    return f"{op.f[0]}{op.value}"


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two handlers, a mailer, and customers who often withdraw at the same moment."""
    until = int(over) + SETTLED
    draw = Random(f"{seed}/customers")
    amounts = iter(draw.sample(range(3000, 6000), 3 * (until // ROUND + 1)))
    # Each account has 2,400: to take 2,395 leaves it empty, to take 2,396 is 1 too much.
    work = [Op("withdraw", "a", 2395, "h1", 5), Op("withdraw", "b", 2396, "h2", 5)]
    for turn, at in enumerate(range(30, until, ROUND)):
        account, handlers = ACCOUNTS[turn % 2], draw.sample(("h1", "h2"), 2)
        work.append(Op("deposit", account, next(amounts), handlers[0], at))
        for handler in handlers:
            when = at + 14 + draw.randrange(3)
            work.append(Op("withdraw", account, next(amounts), handler, when))
        work.append(Op("balance", account, turn, handlers[1], at + 33))
    # Enough for the old price, not for the new one: it is asked for just before the price rises.
    work += [Op("deposit", NEW, 2800, "h2", 222), Op("withdraw", NEW, 2795, "h1", 240)]
    work.sort(key=lambda op: op.at or 0)
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(work), timeout=300.0),
        "h1": classes["Handler"](),
        "h2": classes["Handler"](),
        "store": Ledger(),
        "m": classes["Mailer"](),
        "post": Post(),
    }
    return Scenario("two handlers", nodes, until + SETTLED / 2, Network(2.0), sync_ms=1.0)


# Promises -------------------------------------------------------------------------------------


class Added(NamedTuple):
    """An event that the store has taken."""

    at: float
    account: str
    event: Event

    def __str__(self) -> str:
        return f"{self.event.get('request')}, appended to {self.account} at {self.at:,.0f} ms,"

    @property
    def change(self) -> int:
        """By how much it changes the balance."""
        amount: int = self.event["amount"]
        return amount if self.event["type"] == "deposited" else -amount - self.event["fee"]


def added(trace: Trace) -> list[Added]:
    """Return the events that the store has taken, in order."""
    messages = (row[5] for row in trace.rows if row[2] in SENT and row[5].kind == "appended")
    said = {m.id: m for m in messages if m.src == "store"}
    return [Added(m[4], m.stream, event) for _, m in sorted(said.items()) for event in m.events]


def balance_before(account: str) -> int:
    """Return what the old events of an account add up to."""
    mine = (event for stream, event in OLD if stream == account)
    return sum(e["amount"] if e["type"] == "deposited" else -e["amount"] for e in mine)


def _price(at: float) -> int:
    return PRICES[at >= RAISED]


@labeled("events are complete")
def events_say_all(trace: Trace) -> Verdict:
    """Judge: events have the fields that were agreed on, and the price of their time."""
    name, asked = "events say all", {_name(op): op for op in trace.history()}
    received: dict[str, set[int]] = {}  # by request: the price whenever a handler received it
    for event in trace.select("deliver", kind="withdraw"):
        received.setdefault(event.data.request, set()).add(_price(event.time))
    for one in added(trace):
        kind, op = one.event.get("type"), asked.get(str(one.event.get("request")))
        wanted = {"type", "amount", "request"} | ({"fee"} if kind == "withdrawn" else set())
        if op is None or kind not in ("deposited", "withdrawn") or not wanted <= one.event.keys():
            said = f"an event has the fields {', '.join(map(str, one.event))}"
            return Verdict(name, "violated", f"{said}; see the table of events", one.at)
        if (kind, one.account, one.event["amount"]) != (EVENT_OF.get(op.f), op.key, op.value):
            said = f"{one} says “{kind}” with the amount {one.event['amount']}, but the request"
            return broken(name, trace, f"{said} was “{op.f}” with {op.value} for {op.key}", op)
        fees = received.get(_name(op), set(PRICES))
        if kind == "withdrawn" and one.event["fee"] not in fees:
            cost = f"has the fee {one.event['fee']}, but the fee on arrival was {min(fees)}"
            return broken(name, trace, f"{one} {cost}", op)
    return Verdict(name, "ok", "The events say all.")


@labeled("no account is below zero")
def no_debts(trace: Trace) -> Verdict:
    """Judge: no account is ever below zero."""
    balance = {account: balance_before(account) for account in (*ACCOUNTS, NEW)}
    asked = {_name(op): op for op in trace.history()}
    for one in added(trace):
        balance[one.account] += one.change
        if balance[one.account] < 0:
            said = f"{one} leaves it at {balance[one.account]}"
            return broken("no debts", trace, said, asked[one.event["request"]])
    return Verdict("no debts", "ok", "No account was below zero.")


@labeled("answers match the events")
def told_what_happened(trace: Trace) -> Verdict:
    """Judge: what was done is in the events once, and what was refused is not."""
    name, there = "told what happened", [one.event["request"] for one in added(trace)]
    for op in trace.history():
        count = there.count(_name(op))
        if op.f == "balance" or (count < 2 and (op.status, count) not in (("ok", 0), ("fail", 1))):
            continue
        told = {"ok": "reported as done", "fail": "refused"}.get(op.status, "asked for once")
        times = {0: "not", 1: "once"}.get(count, f"{count} times")
        return broken(name, trace, f"{_name(op)} was {told}, and is {times} in the events", op)
    return Verdict(name, "ok", "All were told what happened.")


def balances_during(op: Operation, events: list[Added]) -> list[int]:
    """Return what its account had when somebody asked for this, and since then until the answer."""
    found = [balance_before(op.key)]
    for one in events:
        if one.account == op.key and one.at <= (op.return_ms or 0.0):
            since = found if one.at > (op.call_ms or 0.0) else []
            found = [*since, found[-1] + one.change]
    return found


def balances_are_true(trace: Trace) -> Verdict:
    """Judge: a balance is what the events added up to at a moment while somebody asked for it, and
    only those are refused who asked for more."""
    name, events = "balances are true", added(trace)
    for op in trace.history():
        had = balances_during(op, events)
        if op.f == "balance" and op.status == "ok" and op.result not in had:
            said = f"at {op.return_ms:,.0f} ms a customer was told that {op.key} has {op.result}"
            return broken(name, trace, f"{said}, and its events add up to {had[-1]}", op)
        if op.status == "fail" and (
            op.f != "withdraw" or op.value + _price(op.return_ms or 0.0) <= min(had)
        ):
            said = f"{_name(op)} was refused at {op.return_ms:,.0f} ms"
            return broken(name, trace, f"{said}, and {op.key} had {min(had)}", op)
    return Verdict(name, "ok", "Each balance was that of the events.")


def _mails(trace: Trace) -> list[list[str]]:
    """Return the number and the amount of each mail that went out.

    A repeat that later mails overtook in the network is left out: no mailer can prevent it.
    """
    logged = {event.cause: event.data.split() for event in trace.select("log", "post")}
    mails: list[list[str]] = []
    newest = 0
    for event in trace.select("deliver", "post", "mail"):
        mail = logged.pop(event.seq, None)
        if mail and not (event.data.id < newest and mail in mails):
            mails.append(mail)
        newest = max(newest, event.data.id)
    return mails


def one_mail_each(trace: Trace) -> Verdict:
    """Judge: customers get one mail for each event, and none for old ones."""
    name, mails = "one mail for each event", _mails(trace)
    for place, one in enumerate(added(trace), len(OLD) + 1):
        got = [amount for number, amount in mails if number == str(place)]
        due = one.at + SETTLED / 2 < trace.duration
        if got != [str(one.event["amount"])] and (got or due):
            many = (
                f"{len(got)} mails"
                if len(got) > 1
                else f"a mail about {got[0]}"
                if got
                else "no mail"
            )
            said = f"for event {place}, {one} the customer got {many}"
            return Verdict(name, "violated", said, one.at)
    if any(int(number) <= len(OLD) for number, _ in mails):
        return Verdict(name, "violated", "a customer got a mail for an old event", trace.duration)
    if any(int(number) > len(OLD) + len(added(trace)) for number, _ in mails):
        return Verdict(name, "violated", "a customer got a mail for no event", trace.duration)
    return Verdict(name, "ok", "There was one mail for each event.")


@labeled("requests are answered after recovery")
def goes_on(trace: Trace) -> Verdict:
    """Judge: what is asked when nothing goes wrong any more is answered."""
    since = last_fault(trace)
    for op in trace.history():
        asked = op.call_ms or 0.0
        if since <= asked < trace.duration - SETTLED / 2 and op.status not in ("ok", "fail"):
            said = f"{_name(op)}, sent at {asked:,.0f} ms, was not answered"
            return broken("goes on", trace, said, op)
    return Verdict("goes on", "ok", "It went on.")


@labeled("snapshots are used")
def reads_little(trace: Trace) -> Verdict:
    """Judge: a handler does not read a long history again and again."""
    loads = [event.data for event in trace.select("deliver", "store", "load")]
    for handler in ("h1", "h2"):
        for account in ACCOUNTS:
            whole = [m for m in loads if (m.src, m.stream) == (handler, account) and m.since < 20]
            if len(whole) > 4:
                said = f"{handler} has read the old events of {account} {len(whole)} times"
                return Verdict("reads little", "violated", said, whole[4][0])
    return Verdict("reads little", "ok", "Snapshots were used.")


class Tells(Node):
    """A mailer for the first step."""

    def on_start(self) -> None:
        self.position = len(OLD)
        self.on_timer_ask()

    def on_timer_ask(self) -> None:
        self.send("store", "fetch", after=self.position)
        self.set_timer("ask", 5)

    def on_news(self, msg: Message) -> None:
        for place, event in enumerate(msg.events, msg.after + 1):
            if place == self.position + 1:
                self.position = place
                self.send("post", "mail", number=place, amount=event["amount"])

    def on_sent(self, msg: Message) -> None:
        pass


WRITTEN = {"Handler": "handler", "Mailer": "mailer"}
HANDLER = ("Handler",)
JUDGED = (
    no_errors,
    events_say_all,
    no_debts,
    told_what_happened,
    balances_are_true,
    one_mail_each,
    goes_on,
)
RULES = {
    "no debts": Rule(1),
    "told what happened": Rule(2),
    "balances are true": Rule(3),
    "reads little": Rule(4, "Do you save snapshots, and start the replay from them?", cost=True),
    "events say all": Rule(5, "Compare this event with the table of events."),
    "one mail for each event": Rule(6),
    "goes on": Rule(7),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
# Each situation begins with a deposit, at every seed: it is a matter of single ms.
RUNS = Setting(cluster, JUDGED, tuple(WRITTEN), {"Mailer": Tells}, begin=150.0, spread=1)

# What can go wrong ----------------------------------------------------------------------------

CALM = Situation(
    "nothing goes wrong",
    "Another handler can append after you load the stream. How do you detect that?",
)
DECIDES = (
    CALM,
    Situation(
        "the store's replies are lost",
        "An append without a reply may have succeeded. How can the stream tell you?",
        lambda at, longer: [Cut("store", "h1", at, longer)],
        after=(20, 60, 110),
    ),
    Situation(
        "one reply from the store is lost",
        "A snapshot may already include your event. Does it record which requests are done?",
        lambda at: [Cut("store", "h1", at + 7, 3), Cut("store", "h2", at + 7, 3)],
    ),
    Situation(
        "the confirmation of a withdrawal gets lost",
        "The stream already has the event for this request. Do you check that before the balance?",
        lambda at: [Cut("store", "h1", 12, 10)],
    ),
    Situation(
        "the store's replies are delayed",
        "A reply can belong to an earlier attempt. What may have changed since then?",
        lambda at: [Delay(40, "store", "h2", at, 80)],
    ),
    Situation(
        "a handler crashes",
        "Does your snapshot include only events that the store has accepted?",
        lambda at, later: [Crash("h1", at + later), Restart("h1", at + later + 5)],
        after=(7, 19),
    ),
    Situation(
        "a handler loses power and its snapshots",
        "The handler replays the whole stream. Does it get the same balance as before?",
        lambda at: [PowerLoss("h1", at + 120), Restart("h1", at + 125)],
    ),
    Situation(
        "the fee rises while an append is in flight",
        "An earlier append may still arrive. Does your retry use the same fee?",
        lambda at: [Delay(40, "h1", "store", at + 95, 8)],
    ),
)
MAILS = (
    Situation(
        "the mailer loses power",
        "Do you save the checkpoint only after the provider has confirmed the email?",
        lambda at, later: [PowerLoss("m", at + later), Restart("m", at + later + 10)],
        after=(0, 2, 4, 6, 8, 100),
    ),
    Situation(
        "the mailer cannot reach the email provider",
        "A request for an email can be lost. Do you retry until it is confirmed?",
        lambda at: [Cut("m", "post", at, 50)],
    ),
    Situation(
        "the email provider's replies are delayed",
        "Retries cause duplicate confirmations. Do you check the number in each one?",
        lambda at: [Delay(35, "post", "m", at, 60)],
    ),
    Situation(
        "fetched events are delayed",
        "A late reply can contain events that you have processed. Do you check msg.after?",
        lambda at: [Delay(35, "store", "m", at, 60)],
    ),
)
_LATE_CONFIRMATION = Situation(
    "a late confirmation arrives while the next email is lost",
    "This confirmation answers a retry of an earlier email. Which number does it confirm?",
    lambda at, later: [Delay(35, "post", "m", at, 60), Cut("m", "post", at + later, 40)],
    after=(30, 45),
)
STORM = Schedule(
    ("Crash", "Pause", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    (1, 3),
    ("h1", "h2", "store", "m", "post"),
    since=0.2,
    until=0.6,
    longest=0.3,
)

ANSWERS = ("loaded", "appended", "conflict")
STORE = ("append", *ANSWERS)
AT_HANDLERS = Adversary(
    ("h1", "h2"),
    (Lose(ANSWERS), Late(STORE, (30, 90)), Repeat(ANSWERS[1:]), Kill((2, 40), power=True)),
    cases=12,
    until=260,
    reach=50,
)
AT_MAILER = Adversary(
    ("m",), (Lose(), Late(ms=(30, 90)), Repeat(), Kill((2, 40), power=True)), cases=6, reach=50
)

MONEY = situations(
    RUNS, "the money is right", 3, *DECIDES, Attack(AT_HANDLERS), label="balances are correct"
)
ONCE = situations(
    RUNS,
    "one mail for each event",
    1,
    *MAILS,
    Attack(AT_MAILER),
    _LATE_CONFIRMATION,
    label="one email per event",
)

LAB = lab(
    "09-event-sourcing",
    "An account made of events",
    WRITTEN,
    checks=(
        situations(
            RUNS, "it decides", 0, *DECIDES[:2], step="handler", needs=HANDLER, label="handler"
        ),
        situations(RUNS, "it tells", 0, CALM, *MAILS[:1], step="mailer", label="mailer"),
        MONEY,
        ONCE,
        situations(
            replace(RUNS, promises=(no_errors, reads_little)),
            "reads little",
            1,
            CALM,
            label="snapshots are used",
        ),
        hidden(
            RUNS,
            "mishaps by chance, hidden seeds",
            3,
            STORM,
            MONEY,
            ONCE,
            label="random faults (hidden)",
        ),
    ),
    numbers=(
        number(
            "percent in conflict",
            25.9,
            0.5,
            "1 - e^(-λT), with λ = 10 per second and T = 30 ms",
            near={
                30: "λT is the mean number of other events, but two of them make only one conflict"
            },
        ),
        number(
            "events between snapshots",
            4,
            0.1,
            "√(2C / r), where C is the cost of a snapshot and r is the loads per event",
            near={8: "that is right if an account is loaded once for each event"},
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
