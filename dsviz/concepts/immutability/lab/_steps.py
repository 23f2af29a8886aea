"""The check of each step of lab 01. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.immutability.lab import _invariants as invariants
from dsviz.concepts.immutability.lab._cluster import Send, scripted, shopping
from dsviz.concepts.immutability.lab._properties import PROMISES
from dsviz.concepts.immutability.lab._situations import CLASSES
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Check
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Delay, Duplicate, Reorder
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

MILK, TEA, BOTH = ("milk",), ("tea",), ("milk", "tea")


def read(at: float, version: int = 0) -> Send:
    """Return a read, by default of the newest version."""
    return Send(at, "read", version)


def done(at: float, version: int) -> Send:
    """Return the release of a pin."""
    return Send(at, "done", version)


def publish(at: float, version: int, items: tuple[str, ...]) -> Send:
    """Return the publication of a list that was built from `version`."""
    return Send(at, "publish", version, items)


@relies_on("write")
def every_write_is_acknowledged(trace: Trace) -> Verdict:
    """Check that the last write of each client gets its ok. It may have replaced earlier ones."""
    name, label = "goes on", "every write finishes"
    for op in {op.process: op for op in trace.history() if op.f == "write"}.values():
        if op.status != "ok":
            said = f"{op.process} asked to add {op.value} at {op.call_ms:,.0f} ms, and got no “ok”"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every write was acknowledged.", label=label)


STORE = Setting(
    partial(scripted, {"r1": (read(10),)}),
    (no_errors, invariants.replies_are_complete, invariants.replies_are_true),
    ("Store",),
)
WRITERS = Setting(
    partial(shopping, {"ann": {"milk": 20}}, 90),
    (*PROMISES, every_write_is_acknowledged, invariants.writers_release_pins),
    CLASSES,
)


def _script(name: str, advice: str, **scripts: tuple[Send, ...]) -> Situation:
    return Situation(name, advice, setting=replace(STORE, cluster=partial(scripted, scripts)))


def _writes(end: float, **writes: dict[str, float]) -> Setting:
    return replace(WRITERS, cluster=partial(shopping, writes, end))


def _store_step(id: str, cls: str, *chosen: Situation) -> Check:
    return step(id, STORE, {"Store": cls}, *chosen)


def _writer_step(id: str, cls: str, *chosen: Situation) -> Check:
    return step(id, WRITERS, {"Store": "Store", "Writer": cls}, *chosen)


ADDS_MILK = (publish(20, 1, MILK),)
ADDS_BOTH = (*ADDS_MILK, publish(40, 2, BOTH))
NO_ENTRY_FOR_HEAD = _TEXT.hint("no-entry-for-head")
PIN_KEYS = _TEXT.hint("pin-keys")

FIRST_READ = Situation(*_TEXT.situation("first-read"))
TWO_ITEMS = _script(*_TEXT.situation("two-items"), w1=ADDS_BOTH, r1=(read(10), read(30), read(50)))
SNAPSHOT = _script(*_TEXT.situation("snapshot"), w1=ADDS_BOTH, r1=(read(30), read(50, 2)))
EVERY_VERSION = _script(
    *_TEXT.situation("every-version"),
    w1=ADDS_BOTH,
    r1=(read(10, 1), read(30, 1), read(50, 3), read(55, 2), read(60, 1), read(65, 9), read(70)),
)
RACE = _script(*_TEXT.situation("race"), w1=ADDS_MILK, w2=(publish(25, 1, TEA),), r1=(read(35),))
RETRY = _script(
    *_TEXT.situation("retry"),
    w1=ADDS_MILK,
    w2=(publish(25, 1, TEA), publish(40, 2, BOTH), publish(50, 9, TEA)),
    r1=(read(35), read(60), read(65, 2)),
)
ABA = _script(
    *_TEXT.situation("aba"), w1=(*ADDS_MILK, publish(30, 2, ())), w2=(publish(40, 1, TEA),)
)
OLD_VERSIONS = _script(
    _TEXT.name("old-versions"), NO_ENTRY_FOR_HEAD, w1=ADDS_BOTH, r1=(read(190, 1),)
)
LONG_LIVED = _script(
    _TEXT.name("long-lived"),
    NO_ENTRY_FOR_HEAD,
    w1=(*ADDS_MILK, publish(180, 2, BOTH)),
    r1=(read(115, 1), read(165, 1), read(170, 2), read(275, 2), read(325, 2), read(330, 3)),
)
SLOW_READER = _script(
    _TEXT.name("slow-reader"),
    PIN_KEYS,
    w1=ADDS_MILK,
    r1=(read(10), read(170, 1), done(180, 1), read(230, 1)),
)
PINS = (
    _script(
        _TEXT.name("shared-pin"),
        PIN_KEYS,
        w1=ADDS_MILK,
        r1=(read(10), done(50, 1), done(55, 1)),
        r2=(read(15), read(150, 1), done(155, 1), read(205, 1)),
    ),
    _script(
        _TEXT.name("one-reader-pins-two-versions"),
        PIN_KEYS,
        w1=ADDS_BOTH,
        r1=(read(10), read(30), read(150, 1), done(155, 1), read(200, 1), read(205, 2)),
    ),
    _script(
        _TEXT.name("unpinned-reader"),
        PIN_KEYS,
        w1=ADDS_BOTH,
        r1=(read(25, 1), read(30, 2), read(170, 1), read(190, 2)),
    ),
    _script(
        _TEXT.name("reader-done-early"),
        PIN_KEYS,
        w1=ADDS_MILK,
        r1=(read(10), done(15, 1), read(115, 1), read(165, 1), read(170, 2)),
    ),
)
LEASE_ADVICE = _TEXT.hint("lease-advice")
DEAD_READER = replace(
    _script(
        _TEXT.name("reader-crashes-before-sends-done"),
        LEASE_ADVICE,
        w1=ADDS_MILK,
        r1=(read(10),),
        r2=(read(260, 1),),
    ),
    faults=lambda at: [Crash("r1", 30)],
)
LEASES = (
    _script(
        _TEXT.name("repeated-read"),
        LEASE_ADVICE,
        w1=(publish(160, 1, MILK),),
        r1=(read(10), read(150), read(345, 1), read(395, 1)),
    ),
    _script(
        _TEXT.name("read-at-lease-end"),
        LEASE_ADVICE,
        w1=ADDS_MILK,
        r1=(read(10), read(205, 1), read(255, 1)),
    ),
)

NOT_PENDING = _TEXT.hint("not-pending")
TOGETHER = _writes(70, ann={"milk": 20}, bob={"tea": 21})
COLLISION = Situation(_TEXT.name("collision"), NOT_PENDING, setting=TOGETHER)
SEVERAL = Situation(
    _TEXT.name("several"),
    NOT_PENDING,
    setting=_writes(170, ann={"milk": 20, "eggs": 60, "jam": 110}, bob={"tea": 21, "rice": 59}),
)
REPLIES_TWICE = Situation(
    _TEXT.name("replies-twice"), NOT_PENDING, lambda at: [Duplicate(1.0, "store", "w1", 0, 60)]
)
LATE_PAGE = Situation(
    _TEXT.name("late-page"),
    NOT_PENDING,
    lambda at: [Delay(240, "store", "w1", 23, 2)],
    setting=_writes(290, ann={"milk": 20, "eggs": 220}, bob={"tea": 60}),
)
DUPLICATE_PUBLISH = Situation(
    _TEXT.name("duplicate-publish"),
    NOT_PENDING,
    lambda at: [Duplicate(1.0, "w1", "store", 25, 2), Reorder(40, "store", "w1", 27, 2)],
    setting=_writes(100, ann={"milk": 20}, bob={"tea": 70}),
)
NOT_THE_LAST = replace(
    DUPLICATE_PUBLISH,
    name=_TEXT.name("not-the-last"),
    setting=_writes(120, ann={"milk": 20}, bob={"tea": 25}),
)
LATE_REPLY = Situation(
    _TEXT.name("late-reply"),
    NOT_PENDING,
    lambda at: [Delay(194, "store", "w1", 27, 2)],
    setting=_writes(260, ann={"milk": 20, "eggs": 220}, bob={"tea": 60}),
)
LATE_REPLY_TO_LOSER = replace(
    LATE_REPLY,
    name=_TEXT.name("late-reply-to-loser"),
    faults=lambda at: [Delay(197, "store", "w1", 27, 2)],
    setting=_writes(270, ann={"milk": 20, "eggs": 220}, bob={"tea": 219}),
)
APPENDS = (COLLISION, SEVERAL, REPLIES_TWICE)
DUPLICATES = (DUPLICATE_PUBLISH, NOT_THE_LAST, LATE_PAGE)

CHECKS = (
    _store_step("read", "BasicStore", FIRST_READ),
    _store_step("publish", "ListStore", TWO_ITEMS),
    _store_step("snapshot", "SnapshotStore", SNAPSHOT, EVERY_VERSION),
    _store_step("cas", "CasStore", RACE, RETRY, ABA),
    _store_step("retention", "CollectingStore", OLD_VERSIONS, LONG_LIVED),
    _store_step("pin", "PinningStore", SLOW_READER, *PINS),
    _store_step("lease", "Store", DEAD_READER, *LEASES, *PINS),
    _writer_step("append", "BasicWriter", *APPENDS, LATE_PAGE),
    _writer_step("duplicate", "CheckingWriter", *DUPLICATES, *APPENDS),
    _writer_step("late", "Writer", LATE_REPLY, LATE_REPLY_TO_LOSER, *DUPLICATES, *APPENDS),
)
