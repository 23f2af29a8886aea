"""The check of each step of lab 05. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.idempotence.lab import _invariants as invariants
from dsviz.concepts.idempotence.lab._cluster import (
    APIS,
    KEEP,
    SETTLED,
    Auditor,
    Buyer,
    Careless,
    cluster,
)
from dsviz.concepts.idempotence.lab._properties import PROMISES, receipts_are_good
from dsviz.concepts.idempotence.lab._situations import (
    CALM,
    DIES,
    RUNS,
    SMALLER,
    UNFINISHED,
    slow_link,
)
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Pause, Restart
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = feedback_text(__file__)

FIRST = 20.0  # ms: the first purchase
BOTH_UP = 60.0  # ms for which the first attempt of each purchase is affected by a fault


def shop(classes: Classes, seed: int, over: float, amounts: tuple[int, ...] = (30,)) -> Scenario:
    """Return a run that is small enough to follow, with a purchase every 20 ms."""
    made = cluster(classes, seed, over)
    buys = tuple(Op("buy", "", n, "app", FIRST + 20 * i) for i, n in enumerate(amounts))
    end = max(over, buys[-1].at or 0) + 130
    reads = (Op("read", "ledger", to="db", at=end), Op("read", "charges", to="psp", at=end))
    changed = {"buyer": Buyer(operations=buys, timeout=5000.0), "audit": Auditor(operations=reads)}
    return replace(made, nodes={**made.nodes, **changed}, duration=end + 10)


def _without_ledger(classes: Classes, seed: int, over: float, amounts: tuple[int, ...]) -> Scenario:
    made = shop(classes, seed, over, amounts)
    return replace(
        made, nodes={n: one for n, one in made.nodes.items() if n not in ("db", "audit")}
    )


def _reusing(
    classes: Classes, seed: int, over: float, amounts: tuple[int, int] = (70, 90)
) -> Scenario:
    made = shop(classes, seed, over + 60)
    first = Op("pay", "x1", amounts[0], "api1", FIRST + 20)
    second = Op("pay", "x1", amounts[1], "api2", FIRST + 45)
    other = Careless(operations=(first, second), timeout=5000.0)
    return replace(made, nodes={**made.nodes, "other": other})


def _long(classes: Classes, seed: int, over: float) -> Scenario:
    return shop(classes, seed, over + KEEP + 100, (30, 40))


def every_purchase_is_answered(trace: Trace) -> Verdict:
    """Check that the buyer has a response for every purchase at the end of the run."""
    name, label = "it goes on", "every purchase gets a response"
    for op in trace.history():
        if op.f == "buy" and op.status not in ("ok", "fail"):
            said = f"the purchase for {op.value} dollars at {op.call_ms:,.0f} ms got no response"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every purchase got a response.", label=label)


def _early(*amounts: int) -> Setting:
    """Return a setting for the steps that do not use the database yet."""
    properties = (
        no_errors,
        invariants.retries_repeat_the_request,
        invariants.one_charge_per_key,
        invariants.unknown_is_not_failed,
        invariants.buyer_is_answered_once,
        receipts_are_good,
        every_purchase_is_answered,
    )
    build = partial(_without_ledger, amounts=amounts)
    return replace(RUNS, cluster=build, promises=properties, begin=FIRST, spread=1)


ONE, THREE = _early(30), _early(30, 30, 45)
FINISHING: tuple[Property, ...] = (*PROMISES[:-1], every_purchase_is_answered)
BOOKING = replace(ONE, cluster=partial(shop, amounts=(30, 40)), promises=FINISHING)
REUSING = replace(BOOKING, cluster=_reusing, promises=(*FINISHING, invariants.reused_keys_fail))
# A request that has grown too old gets no response.
EXPIRING = replace(BOOKING, cluster=_long, promises=PROMISES[:-1])

FOLLOW_ONE = Situation(*_TEXT.situation("follow-one"))
LOST_REQUEST = Situation(
    *_TEXT.situation("lost-request"),
    lambda at: [Cut("app", api, at, 10) for api in APIS],
    setting=ONE,
)
LOST_TWICE = Situation(
    *_TEXT.situation("lost-twice"), lambda at: [Cut("app", api, at, 60) for api in APIS]
)
STAYS_DOWN = tuple(
    Situation(
        f"{api} is down",
        _TEXT.hint("api1-down"),
        partial(lambda api, at: [Crash(api, 1), Cut("app", api, 1, SETTLED)], api),
        setting=_early(30, 40),
    )
    for api in APIS
)
LOST_RESPONSE = Situation(
    *_TEXT.situation("lost-response"), lambda at: [Cut(api, "app", at, 25) for api in APIS]
)
DUPLICATE_RESPONSES = Situation(
    *_TEXT.situation("duplicate-responses"),
    lambda at: [Duplicate(1.0, api, "app", at, BOTH_UP) for api in APIS],
)
SILENT_PROVIDER = Situation(
    _TEXT.name("silent-provider"),
    _TEXT.hint("timeout-is-unknown"),
    lambda at: [Cut("psp", api, at, 25) for api in APIS],
)
TWO_SERVERS = Situation(
    *_TEXT.situation("two-servers"), lambda at: [Delay(48, "app", api, at, 10) for api in APIS]
)
SECOND_WRITER = replace(LOST_RESPONSE, advice=TWO_SERVERS.advice)
DUPLICATE_REQUESTS = Situation(
    *_TEXT.situation("duplicate-requests"),
    lambda at: [Duplicate(1.0, "app", api, at, BOTH_UP) for api in APIS],
)
CRASH_AFTER_CHARGE = Situation(
    *_TEXT.situation("crash-after-charge"),
    lambda at: [f for api in APIS for f in (Crash(api, at + 11), Restart(api, at + 30))],
)
PAUSED = Situation(
    *_TEXT.situation("paused"),
    lambda at: [Pause(api, at + 9, ms) for api, ms in zip(APIS, (90, 30), strict=True)],
)
SMALLER_AMOUNT = replace(
    SMALLER, setting=replace(REUSING, cluster=partial(_reusing, amounts=(90, 70)))
)
LATE_REQUEST = Situation(
    _TEXT.name("late-request"),
    _TEXT.hint("deleted-key"),
    lambda at: [Delay(KEEP + 100, "app", api, at, 10) for api in APIS],
)
LATE_WRITE = Situation(
    *_TEXT.situation("late-write"),
    lambda at: [Delay(KEEP + 100, api, "db", at, 10) for api in APIS],
)
LATE_WRITES_TWICE = tuple(
    replace(
        LATE_WRITE,
        name=f"the writes of {api} reach db very late, and twice",
        faults=partial(slow_link, api, twice=True),
    )
    for api in APIS
)


def _with(checkout: str, customer: str = "Customer") -> dict[str, str]:
    return {"Checkout": checkout, "Customer": customer}


CHECKS = (
    step("charge", ONE, {"Checkout": "BasicCheckout"}, FOLLOW_ONE),
    step(
        "send",
        THREE,
        _with("BasicCheckout", "BasicCustomer"),
        FOLLOW_ONE,
        DUPLICATE_RESPONSES,
    ),
    step(
        "retry",
        replace(
            THREE, promises=(*THREE.promises[:2], invariants.retries_alternate, *THREE.promises[2:])
        ),
        _with("BasicCheckout"),
        LOST_REQUEST,
        *STAYS_DOWN,
        LOST_TWICE,
        FOLLOW_ONE,
    ),
    step("key", ONE, _with("KeyedCheckout"), LOST_RESPONSE, replace(CALM, setting=THREE)),
    step("timeout", ONE, _with("PatientCheckout"), SILENT_PROVIDER),
    step(
        "ledger", BOOKING, _with("LedgerCheckout"), SECOND_WRITER, TWO_SERVERS, DUPLICATE_REQUESTS
    ),
    step(
        "start",
        REUSING,
        _with("RecordingCheckout"),
        replace(FOLLOW_ONE, name=_TEXT.name("another-app-reuses-key")),
        SMALLER_AMOUNT,
        SECOND_WRITER,
        DUPLICATE_REQUESTS,
    ),
    step(
        "resume",
        BOOKING,
        _with("ResumingCheckout"),
        CRASH_AFTER_CHARGE,
        PAUSED,
        DIES,
        replace(UNFINISHED, setting=REUSING),
        SMALLER_AMOUNT,
    ),
    step("expire", EXPIRING, _with("ExpiringCheckout"), LATE_REQUEST),
    step(
        "expire",
        BOOKING,
        _with("ExpiringCheckout"),
        replace(LOST_RESPONSE, advice=_TEXT.hint("response-lost")),
    ),
    step("recheck", EXPIRING, _with("Checkout"), LATE_WRITE, *LATE_WRITES_TWICE),
    step(
        "recheck",
        BOOKING,
        _with("Checkout"),
        replace(CRASH_AFTER_CHARGE, advice=_TEXT.hint("recent-request")),
    ),
)
