"""The check of each step of lab 12. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from dsviz.concepts.producer_acks import pictures
from dsviz.concepts.producer_acks.lab import _invariants as invariants
from dsviz.concepts.producer_acks.lab import _step_properties as checks
from dsviz.concepts.producer_acks.lab._cluster import BROKERS, Agrees, App, Reader, Watch
from dsviz.concepts.producer_acks.lab._situations import ELECTS, IS_ALONE, NO_PRODUCER, RESTARTS
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, promises, step
from dsviz.grading.lab import Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Pause, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message
from dsviz.views import View

_TEXT = feedback_text(__file__)


class SimpleController(Agrees):
    """Stands in for the learner's controller, and shows its ISR."""

    role = "controller"
    shows = ("epoch",)

    def tell(self) -> None:
        self.broadcast((*BROKERS, "p"), "role", epoch=self.epoch, isr=self.isr)

    def data_views(self) -> list[View]:
        return pictures.controller(self.isr[0] if self.isr else "", self.isr)


class SimpleProducer(Node):
    """Stands in for the learner's producer. It never gives up, and reports only success."""

    role = "producer"
    retries = True

    def on_start(self) -> None:
        self.leader, self.sequence = BROKERS[0], 0
        self.waiting: dict[int, Message] = {}

    def on_role(self, msg: Message) -> None:
        self.leader = msg.isr[0] if msg.isr else self.leader

    def on_write(self, msg: Message) -> None:
        self.sequence += 1
        self.waiting[self.sequence] = msg
        self.on_timer_retry(self.sequence)

    def on_timer_retry(self, sequence: int) -> None:
        if sequence in self.waiting:
            self.send(self.leader, "produce", sequence=sequence, value=self.waiting[sequence].value)
            if self.retries:
                self.set_timer("retry", 50, sequence=sequence)

    def on_stored(self, msg: Message) -> None:
        if msg.sequence in self.waiting:
            self.reply(self.waiting.pop(msg.sequence), "ok")

    def on_refused(self, msg: Message) -> None:
        pass


def small(
    writes: Sequence[float],
    end: float,
    classes: Classes,
    seed: int = 1,
    over: float = 0,
    *,
    retries: bool = True,
    asks: str = "read",
) -> Scenario:
    """Return a run that is small enough to follow. At `end`, a reader `asks` the leader."""
    sent = tuple(Op("write", "t", f"w{n}", "p", at) for n, at in enumerate(writes, 1))
    reader = Reader if asks == "read" else OpenLoop
    nodes: dict[str, Node] = {
        "app": App(operations=sent, timeout=1000.0),
        "p": classes["Producer"]() if "Producer" in classes else SimpleProducer(retries=retries),
        **dict.fromkeys(BROKERS, classes["Broker"]()),
        "ctl": classes.get("Controller", SimpleController)(),
        "watch": Watch(),
    }
    if asks:
        nodes["reader"] = reader(operations=(Op(asks, "t", to="b1", at=end),), timeout=60.0)
    return Scenario("three brokers", nodes, end + 10, Network(2.0))


def _checking(*checked: Property) -> Setting:
    return Setting(partial(small, THREE, 140), (no_errors, *checked), ("Broker",))


def _situation(
    name: str,
    writes: Sequence[float],
    end: float,
    *faults: Fault,
    retries: bool = True,
    asks: str = "read",
) -> Situation:
    runs = Setting(partial(small, writes, end, retries=retries, asks=asks), (), ("Broker",))
    advice = _TEXT.hint("no-faults")
    return Situation(name, advice, lambda at: faults, setting=runs)


_inspected = partial(_situation, retries=False, asks="get_fetched")
_sent_once = partial(_situation, retries=False)


def _isolated(at: float, ms: float) -> list[Fault]:
    """Return faults that lose what b1 sends to its followers."""
    return [Cut("b1", follower, at, ms) for follower in BROKERS[1:]]


def _frozen(at: float, ms: float) -> list[Fault]:
    return [Pause(follower, at, ms) for follower in BROKERS[1:]]


THREE = (10, 50, 90)
CALM = _situation(_TEXT.name("calm"), THREE, 260)

FETCHES = (
    _inspected("no faults", THREE, 130),
    _inspected(
        "a fetch from a crashed follower arrives in a later epoch",
        (10,), 230, Delay(150, "b2", "b1", 35, 10), Crash("b2", 45),
    ),
)  # fmt: skip
COMMITS = (
    _sent_once("the leader crashes before w2 is fetched", (10, 45, 170), 210, Crash("b1", 55)),
    _sent_once("no faults", THREE, 130),
    _sent_once("records arrive close together", (10, 12, 14, 16), 70),
    _sent_once("one follower is slow", THREE, 170, Pause("b3", 45, 70)),
    _sent_once("a follower crashes, and a new epoch begins", (10, 170), 210, Crash("b3", 35)),
)
EARLY_READ = _sent_once("a consumer reads before the commit", THREE, 130, Pause("b3", 45, 95))
ALONE = _sent_once("both followers crash", (10, 170), 210, Crash("b2", 35), Crash("b3", 35))
RETRIES = (
    _situation(_TEXT.name("acknowledgment-lost"), (10, 50), 160, Cut("b1", "p", 45, 40)),
    _situation(_TEXT.name("older-record-retried"), (10, 30, 50), 140, Cut("b1", "p", 5, 30)),
    _situation(_TEXT.name("retry-arrives-before-commit"), (10, 50), 170, Pause("b3", 45, 70)),
    _situation(
        _TEXT.name("retry-reaches-new-leader"),
        (10, 50),
        270,
        Cut("b1", "p", 45, 40),
        Crash("b1", 75),
    ),
    _situation(
        _TEXT.name("overtaken-record"),
        (10, 20), 190, Cut("p", "b1", 5, 10), Pause("b3", 55, 70)
    ),
)  # fmt: skip
SHRINKS = (
    _situation(_TEXT.name("leader-cannot-reach-b2"), (10, 50), 320, Cut("b1", "b2", 45, 300)),
    _situation(_TEXT.name("leader-cannot-reach-b3"), (10, 50), 320, Cut("b1", "b3", 45, 300)),
    _situation(_TEXT.name("follower-briefly-behind"), (10, 170), 320, Cut("b1", "b2", 165, 80)),
    _situation(
        _TEXT.name("first-proposals-lost"),
        (10, 50), 380, Cut("b1", "b2", 45, 360), Cut("b1", "ctl", 45, 220)
    ),
    CALM,
)  # fmt: skip
OLD_FETCHES = replace(
    _situation(
        _TEXT.name("fetch-in-old-epoch"),
        (10,), 400, Crash("b3", 35), Cut("ctl", "b2", 45, 360)
    ),
    advice=_TEXT.hint("old-fetches")
)  # fmt: skip
BOTH_ARE_SLOW = _situation(_TEXT.name("both-are-slow"), (10, 50, 270), 300, *_isolated(45, 280))
ONE_RETURNS = _situation(_TEXT.name("one-returns"), (10, 50), 300, *_isolated(45, 170))
REJOINS = (
    _situation(_TEXT.name("both-followers-freeze-for-while"), (10, 250), 350, *_frozen(35, 170)),
    _situation(
        _TEXT.name("follower-catches-up-late"),
        (10, 50, 170), 400, Pause("b2", 35, 170), Cut("b1", "b2", 35, 260)
    ),
    _situation(
        _TEXT.name("answer-to-proposal-lost-in-step"),
        (10, 250), 450, Pause("b2", 35, 170), Cut("ctl", "b1", 200, 120), Cut("b1", "b2", 245, 90)
    ),
    _situation(
        _TEXT.name("proposal-lost-and-follower-stays"),
        (10, 250), 400, Pause("b2", 35, 170), Cut("b1", "ctl", 200, 100)
    ),
    _situation(
        _TEXT.name("proposal-to-remove-follower-lost"),
        (10, 50), 400, Cut("b1", "b2", 45, 250), Cut("b1", "ctl", 45, 220)
    ),
)  # fmt: skip
STALLS = _situation(
    _TEXT.name("stalls"),
    (10, 170, 270), 480, Pause("b2", 35, 170), Cut("b1", "ctl", 200, 50), Crash("b2", 235)
)  # fmt: skip
RIVALS = _situation(
    _TEXT.name("rivals"),
    (10, 250), 420, *_frozen(35, 170), Cut("b1", "ctl", 200, 80)
)  # fmt: skip
DECISIONS = (
    _situation(
        _TEXT.name("power-loss-after-decision"),
        (10, 50, 270), 340, Cut("b1", "b2", 45, 320), PowerLoss("ctl", 230), Restart("ctl", 240)
    ),
    _situation(
        _TEXT.name("proposal-arrives-in-later-epoch"),
        (10, 50), 400, Cut("b1", "b2", 45, 200), Delay(120, "b1", "ctl", 195, 10)
    ),
)  # fmt: skip
ELECTIONS = (
    _situation(
        _TEXT.name("last-member-of-isr-loses-power"),
        (10, 50, 290), 560, Cut("b1", "b2", 45, 415), Cut("b1", "b3", 280, 180),
        PowerLoss("b1", 455), Restart("b1", 465)
    ),
    _situation(
        _TEXT.name("only-outdated-broker-alive"),
        (10, 50), 560, Cut("b1", "b2", 45, 415), Pause("b1", 275, 190), Pause("b3", 275, 190)
    ),
    _situation(
        _TEXT.name("power-loss-with-empty-isr"),
        (10, 300), 450, *_frozen(35, 220), Pause("b1", 35, 220), PowerLoss("ctl", 170),
        Restart("ctl", 180)
    ),
)  # fmt: skip
OUTCOMES = (
    _situation(_TEXT.name("leader-replies-lost"), (10, 50), 520, Cut("b1", "p", 45, 480)),
    _situation(_TEXT.name("both-followers-freeze"), (10, 50, 170), 640, *_frozen(45, 620)),
    _situation(
        _TEXT.name("duplicate-refusals"),
        (10, 50, 170), 640, *_frozen(45, 620), Duplicate(1.0, "b1", "p", 45, 620)
    ),
    _situation(_TEXT.name("records-refused-at-first"), (10, 170), 640, *_frozen(35, 170)),
)  # fmt: skip

BROKERS_ARE_SAFE = partial(invariants.follows_the_protocol, stand_ins=("ctl", "p"))
ELECTIONS_ARE_SAFE = partial(invariants.follows_the_protocol, stand_ins=("p",))
SURVIVE, ACKNOWLEDGED = promises.acked_records_survive, checks.records_are_acknowledged
PROPOSING = (BROKERS_ARE_SAFE, checks.proposals_are_justified, checks.slow_followers_are_removed)
BOTH = {"Broker": "Broker", "Controller": "Controller"}

CHECKS = (
    step(
        "fetch",
        _checking(
            checks.stale_fetches_are_ignored,
            checks.fetches_are_answered,
            checks.offsets_are_recorded,
        ),
        {"Broker": "Leader"},
        *FETCHES,
    ),
    step(
        "commit",
        _checking(
            SURVIVE,
            BROKERS_ARE_SAFE,
            checks.acknowledged_once,
            checks.high_watermark_rises,
            ACKNOWLEDGED,
        ),
        {"Broker": "AcksAllLeader"},
        *COMMITS,
    ),
    step("commit", _checking(BROKERS_ARE_SAFE), {"Broker": "AcksAllLeader"}, EARLY_READ),
    step("commit", _checking(), {"Broker": "AcksAllLeader"}, ALONE),
    step("commit", _checking(checks.acknowledged_at_once), {"Broker": "AcksAllLeader"}, COMMITS[2]),
    step(
        "retry",
        _checking(promises.no_record_twice, BROKERS_ARE_SAFE, ACKNOWLEDGED, SURVIVE),
        {"Broker": "IdempotentBroker"},
        *RETRIES,
    ),
    step(
        "shrink",
        _checking(*PROPOSING, ACKNOWLEDGED),
        {"Broker": "ShrinkingLeader"},
        *SHRINKS,
        OLD_FETCHES,
    ),
    step(
        "minimum",
        _checking(checks.small_isr_commits_nothing, BROKERS_ARE_SAFE, checks.small_isr_refuses),
        {"Broker": "MinIsrBroker"},
        BOTH_ARE_SLOW,
        ONE_RETURNS,
    ),
    step(
        "minimum",
        _checking(checks.small_isr_refuses, ACKNOWLEDGED),
        {"Broker": "MinIsrBroker"},
        SHRINKS[0],
    ),
    step(
        "rejoin",
        _checking(*PROPOSING, checks.followers_rejoin, ACKNOWLEDGED),
        {"Broker": "ExpandingLeader"},
        *REJOINS,
    ),
    step(
        "repeat",
        _checking(
            checks.proposals_are_repeated,
            checks.proposals_are_settled,
            checks.one_proposal_per_epoch,
            *PROPOSING,
            ACKNOWLEDGED,
        ),
        {"Broker": "Broker"},
        STALLS,
        RIVALS,
        SHRINKS[3],
        REJOINS[2],
    ),
    step(
        "decide",
        _checking(ELECTIONS_ARE_SAFE, checks.controller_keeps_its_word, ACKNOWLEDGED),
        BOTH | {"Controller": "DurableController"},
        *DECISIONS,
    ),
    step("elect", _checking(ELECTIONS_ARE_SAFE, SURVIVE, ACKNOWLEDGED), BOTH, *ELECTIONS),
    step("elect", NO_PRODUCER, BOTH, IS_ALONE, *ELECTS[:2], ELECTS[6], *RESTARTS),
    step(
        "report",
        _checking(invariants.follows_the_protocol),
        BOTH | {"Producer": "Producer"},
        *OUTCOMES,
    ),
)
