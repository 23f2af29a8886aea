"""The faults of lab 05, and the graded checks that are made of them."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.idempotence.lab._cluster import (
    APIS,
    KEEP,
    Sends,
    cluster,
    longer,
    reusing,
)
from dsviz.concepts.idempotence.lab._properties import PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Restart

_TEXT = feedback_text(__file__)

FINISHED = ("Checkout", "Customer")
PARTNERS = {"Customer": Sends}
RUNS = Setting(cluster, PROMISES, FINISHED, PARTNERS)
REUSING = Setting(reusing, PROMISES, FINISHED, PARTNERS)
LONG = Setting(longer, PROMISES, FINISHED, PARTNERS)

CALM = Situation(*_TEXT.situation("calm"))
DIES = Situation(
    *_TEXT.situation("dies"),
    lambda at, later: [
        fault for api in APIS for fault in (Crash(api, at + later), Restart(api, at + later + 20))
    ],
    after=(5, 7, 9, 11, 13, 15, 17),
)


def slow_link(api: str, at: float, twice: bool) -> list[Fault]:
    """Return faults that delay the writes of one server until their keys have expired."""
    late = Delay(KEEP + 100, api, "db", at, 80)
    return [late, Duplicate(1.0, api, "db", at, 80)] if twice else [late]


ONCE = situations(
    RUNS,
    "charged once",
    2,
    CALM,
    Situation(*_TEXT.situation("responses-to-app-lost"), lambda at: [Cut("api1", "app", at, 120)]),
    Situation(
        *_TEXT.situation("payments-arrive-twice"),
        lambda at: [Duplicate(1.0, "app", "api1", at, 120), Duplicate(1.0, "app", "api2", at, 120)],
    ),
    DIES,
    Situation(
        *_TEXT.situation("api1-crashes-and-stays-down"),
        lambda at, later: [Crash("api1", at + later)],
        after=(5, 9),
    ),
    *(
        Situation(
            f"{api} stays down, and a purchase comes between any two retries",
            _TEXT.hint("try-both-servers"),
            partial(lambda api, at: [Crash(api, at)], api),
            setting=replace(RUNS, cluster=partial(cluster, every=49)),
        )
        for api in APIS
    ),
)
SILENT = situations(
    RUNS,
    "no answer is no answer",
    1,
    Situation(
        _TEXT.name("provider-responses-lost"),
        _TEXT.hint("timeout-is-unknown"),
        lambda at: [Cut("psp", "api1", at, 130), Cut("psp", "api2", at, 130)],
    ),
    Situation(
        *_TEXT.situation("messages-to-database-lost"),
        lambda at: [Cut("api1", "db", at + 8, 130), Cut("api2", "db", at + 8, 130)],
    ),
    label="timeouts",
)
UNFINISHED = Situation(
    *_TEXT.situation("unfinished"), lambda at: [Cut("psp", api, at, 130) for api in APIS]
)
SMALLER = Situation(
    *_TEXT.situation("smaller"),
    setting=replace(REUSING, cluster=partial(reusing, amounts=(5002, 5001))),
)
REUSED = situations(
    REUSING,
    "a key is good for one purchase",
    1,
    CALM,
    DIES,
    UNFINISHED,
    SMALLER,
    label="reused keys",
)
FORGOTTEN = situations(
    LONG,
    "copies that are too old",
    1,
    Situation(
        _TEXT.name("duplicate-arrives-very-late"),
        _TEXT.hint("deleted-key"),
        lambda at: [Delay(KEEP + 100, "app", "api1", at, 60)],
    ),
    Situation(
        *_TEXT.situation("long-silence"),
        lambda at: [Cut(api, "app", at, KEEP + 100) for api in APIS],
    ),
    *(
        Situation(
            f"the writes of {api} reach db very late" + (", and twice" if twice else ""),
            _TEXT.hint("key-expires-in-flight"),
            partial(slow_link, api, twice=twice),
        )
        for api in APIS
        for twice in (False, True)
    ),
    label="expired keys",
)
GRADED = (ONCE, SILENT, REUSED, FORGOTTEN)
HIDDEN = hidden(
    RUNS, "mishaps of all kinds, hidden seeds", 3, *GRADED, label="random faults (hidden)"
)
