"""Invariants for lab 12, checked on messages and disk events, so that any design can be judged."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

from dsviz.check.timeline import Step, with_last_save
from dsviz.check.verdict import Verdict
from dsviz.trace import Trace

BROKERS, MIN = ("b1", "b2", "b3"), 2
ANSWERED_WITHIN = 450  # ms

ELIGIBLE = "only eligible brokers join the ISR"
EPOCHS = "each decision has a new, durable epoch"
SAFE = "only committed records are acknowledged"
WISHED = "a proposed follower counts"
CAUGHT_UP = "only a follower that has caught up joins"
TRUTH = "the producer reports what it knows"


@dataclass
class Broker:
    """What one broker knows about its role and its followers."""

    admitted: bool
    epoch: int = 0
    isr: tuple[str, ...] = ()
    asked: tuple[str, ...] = ()
    incarnation: Any = None  # as in its latest `restarted`


@dataclass
class Replication:
    """Works out from the brokers' messages which records have become safe."""

    brokers: dict[str, Broker] = field(default_factory=dict)
    logs: dict[Any, dict[int, Any]] = field(default_factory=lambda: defaultdict(dict))  # by epoch
    confirmed: dict[str, set[Any]] = field(default_factory=lambda: defaultdict(set))  # by follower
    on_the_list: set[Any] = field(default_factory=set)  # records that all on a list have confirmed
    safe: set[Any] = field(default_factory=set)  # those that the wished-for followers have too
    reported: set[Any] = field(default_factory=set)
    led: dict[str, set[Any]] = field(default_factory=lambda: defaultdict(set))  # got as the leader
    values: dict[int, Any] = field(default_factory=dict)  # by the id of a `produce`

    def follow(self, step: Step) -> Verdict | None:
        """Note a broker's step, and return the violation that it is, if any."""
        if step.what == "start":
            self.brokers[step.node] = Broker(admitted=step.node not in self.brokers)
        broker, msg = self.brokers[step.node], step.data
        if step.sends("restarted"):
            broker.incarnation = step.field("incarnation")
        elif step.receives("role"):
            is_current = step.field("incarnation") in (None, broker.incarnation)
            broker.admitted |= msg.re is not None and is_current
            if broker.admitted and msg.epoch > broker.epoch:
                broker.epoch, broker.isr, broker.asked = msg.epoch, tuple(msg.isr), ()
                self._advance(step.node)
        elif step.receives("produce"):
            self.values[msg.id] = step.field("value")
            self.led[step.node].add(step.field("value"))
        elif step.receives("fetch") and msg.epoch == broker.epoch:
            log = self.logs[msg.epoch]
            self._confirms(msg.src, msg.epoch, [log[place] for place in log if place < msg.offset])
            self._advance(step.node)
        elif step.sends("records"):
            self.logs[msg.epoch].update(enumerate((one[1] for one in msg.records), msg.offset))
        elif step.sends("alter_isr") and step.field("epoch") == broker.epoch:
            return self._wishes(step, broker)
        elif step.sends("stored") and msg.re in self.values:
            return self._reports(step, "reported {} as stored", [self.values[msg.re]])
        elif step.sends("ok"):
            return self._reports(step, "showed {} to a reader", msg.value)
        return None

    def _confirms(self, follower: str, epoch: int, values: list[Any]) -> None:
        self.confirmed[follower].update(values)

    def _advance(self, name: str) -> None:
        broker = self.brokers[name]
        if len(broker.isr) >= MIN and broker.isr[0] == name:
            held = set.intersection(*(self.confirmed[other] for other in broker.isr[1:]))
            self.on_the_list |= held
            self.safe |= held.intersection(*(self.confirmed[b] for b in broker.asked if b != name))

    def _wishes(self, step: Step, broker: Broker) -> Verdict | None:
        wish = tuple(step.field("isr") or ())
        for name in (name for name in wish if name not in (*broker.isr, *broker.asked)):
            lacking = self.reported - self.confirmed[name] - self.led[name]
            if lacking:
                but = f"although {name} never had the committed record {min(lacking)}"
                return step.violates(CAUGHT_UP, f"proposed adding {name} to the ISR", but)
        broker.asked = wish
        self._advance(step.node)
        return None

    def _reports(self, step: Step, did: str, values: Any) -> Verdict | None:
        broker = self.brokers[step.node]
        for value in (value for value in values if value not in self.safe):
            if value in self.on_the_list:
                but = f"before every member of its proposed ISR, {list(broker.asked)}, had it"
                return step.violates(WISHED, did.format(value), but)
            but = f"before every member of its ISR {list(broker.isr)} had confirmed it"
            if len(broker.isr) < MIN:
                but = f"with fewer than {MIN} brokers in its ISR"
            return step.violates(SAFE, did.format(value), but)
        self.reported.update(values)
        return None


@dataclass
class Decisions:
    """Follows the epochs that the controller announces."""

    lists: dict[int, tuple[str, ...]] = field(default_factory=lambda: {1: BROKERS})
    received: dict[int, Step] = field(default_factory=dict)  # by event
    #: The brokers on either list. None once a decision cannot be traced to one message.
    safe: set[str] | None = field(default_factory=lambda: set(BROKERS))

    def follow(self, step: Step, saved: float) -> Verdict | None:
        """Note a step of the controller, and return the violation that it is, if any."""
        if step.what == "deliver":
            self.received[step.event] = step
        elif step.what == "crash":
            self.safe = None
        if not step.sends("role") or not isinstance(step.field("epoch"), int):
            return None
        epoch, isr = step.data.epoch, tuple(step.field("isr") or ())
        did = f"announced epoch {epoch} with the ISR {list(isr)}"
        if epoch in self.lists:
            but = f"but that epoch had the ISR {list(self.lists[epoch])}"
            return step.violates(EPOCHS, did, but) if isr != self.lists[epoch] else None
        current, cause = max(self.lists), self.received.get(step.event)
        self.lists[epoch] = isr
        if cause is None:
            self.safe = None
            return None
        if saved < cause.time:
            return step.violates(EPOCHS, did, "before that was on its disk")
        if cause.receives("alter_isr") and cause.field("epoch") != current:
            return step.violates(EPOCHS, did, f"for a proposal from epoch {cause.field('epoch')}")
        if self.safe is None:
            return None
        if cause.receives("restarted"):
            self.safe = self.safe - {cause.data.src} or self.safe
        unsafe = [name for name in isr if name not in self.safe]
        if unsafe and not cause.receives("alter_isr"):
            return step.violates(
                ELIGIBLE, did, f"although {unsafe[0]} may have lost committed records"
            )
        self.safe = set(isr) if len(isr) >= MIN else self.safe | set(isr)
        return None


@dataclass
class Answers:
    """Compares the producer's answers with what it has heard. Keys are the values of records."""

    requests: dict[int, Step] = field(default_factory=dict)  # unanswered, by message id
    values: dict[Any, Any] = field(default_factory=dict)  # by sequence number
    tries: dict[Any, set[int]] = field(default_factory=lambda: defaultdict(set))
    refused: dict[int, float] = field(default_factory=dict)  # by try
    stored: dict[Any, float] = field(default_factory=dict)

    def follow(self, step: Step) -> Verdict | None:
        """Note a step of the producer, and return the violation that it is, if any."""
        if step.receives("write"):
            self.requests[step.data.id] = step
        elif step.sends("produce"):
            self.values[step.field("sequence")] = step.field("value")
            self.tries[step.field("value")].add(step.data.id)
        elif step.receives("refused"):
            self.refused.setdefault(step.data.re, step.time)
        elif step.receives("stored"):
            self.stored.setdefault(self.values.get(step.field("sequence")), step.time)
        elif step.sends("ok", "fail", "unknown") and step.data.re in self.requests:
            request = self.requests.pop(step.data.re)
            but = self._objection(step, request)
            did = f"answered “{step.data.kind}” for {request.data.value}"
            return step.violates(TRUTH, did, but) if but else None
        return None

    def _objection(self, step: Step, request: Step) -> str:
        value = request.data.value
        refusals = [self.refused.get(one) for one in self.tries[value]]
        if step.time > request.time + ANSWERED_WITHIN:
            return f"{step.time - request.time:,.0f} ms after the request"
        if step.sends("ok"):
            return "" if value in self.stored else "without having received “stored”"
        if self.stored.get(value, step.time) < step.time:
            return "although it had received “stored”"
        if step.sends("fail") and None in refusals:
            return f"although {refusals.count(None)} of its {len(refusals)} attempts had no refusal"
        if step.sends("unknown") and all(at is not None and at < step.time for at in refusals):
            return "although every attempt had been refused"
        return ""


def follows_the_protocol(trace: Trace, stand_ins: tuple[str, ...] = ()) -> Verdict:
    """Check each message of the brokers, the controller and the producer, except `stand_ins`."""
    return followed(trace, Replication(), Decisions(), stand_ins)


def followed(
    trace: Trace, replication: Replication, decisions: Decisions, stand_ins: tuple[str, ...] = ()
) -> Verdict:
    """Return the first violation that these observers, or that of the producer, find in a run."""
    answers = Answers()
    for step, saved in with_last_save(trace):
        found = None
        if step.node in BROKERS:
            found = replication.follow(step)
        elif step.node == "ctl" and "ctl" not in stand_ins:
            found = decisions.follow(step, saved)
        elif step.node == "p" and "p" not in stand_ins:
            found = answers.follow(step)
        if found is not None:
            return found
    for request in answers.requests.values():
        if request.time + ANSWERED_WITHIN < trace.duration:
            return request.violates(TRUTH, f"received {request.data.value}", "and never answered")
    return Verdict("follows the protocol", "ok", "Every message followed the rules.")
