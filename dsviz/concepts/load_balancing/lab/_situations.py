"""The faults of lab 06, and its graded checks."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.load_balancing.lab._cluster import cluster
from dsviz.concepts.load_balancing.lab._invariants import SERVERS, follows_the_rules
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Restart, Slow

_TEXT = feedback_text(__file__)

RUNS = Setting(cluster, (no_errors, follows_the_rules), ("Balancer",))


def failing(**ill: float) -> Setting:
    """Return the setting in which these servers fail fast, each for so many ms."""
    return replace(RUNS, cluster=partial(cluster, ill=ill))


CALM = Situation(*_TEXT.situation("calm"))
SLOW = Situation(*_TEXT.situation("slow"), lambda at: [Slow("s2", 8, at, 200)])
AWAY = Situation(*_TEXT.situation("away"), lambda at: [Crash("s3", at), Restart("s3", at + 180)])
ILL = Situation(*_TEXT.situation("ill"))
MANY = Situation(*_TEXT.situation("many"))
# It lasts long: servers are drawn by chance, and few choices show that only two were looked at.
TWO_LEFT = Situation(
    _TEXT.name("two-left"),
    MANY.advice,
    lambda at: [
        fault for s in SERVERS[:4] for fault in (Crash(s, at + 200), Restart(s, at + 1400))
    ],
)
AIMED = Attack(
    Adversary(
        SERVERS,
        (Lose(), Late(ms=(25, 60)), Repeat(), Kill((60, 160)), Freeze((60, 160))),
        cases=8,
        since=120,
        until=300,
        reach=40,
    )
)
# With exactly three servers ready, a miscount changes whether the others may be asked.
THREE_LEFT = Situation(_TEXT.name("three-left"), "", setting=failing(s1=500.0, s2=500.0, s3=500.0))

BUSY = situations(RUNS, "the less busy of two", 2, CALM, SLOW, label="two choices")
RESTS = situations(
    failing(s1=220.0), "who fails gets a rest", 1, ILL, AIMED, label="circuit breakers"
)
HALF = situations(
    failing(s1=200.0, s2=200.0, s3=200.0, s4=200.0, s5=200.0),
    "half of them go on",
    1,
    MANY,
    TWO_LEFT,
    THREE_LEFT,
    label="panic threshold",
)
AGAIN = situations(RUNS, "another try, if it can help", 1, AWAY, label="retries")

GRADED = (BUSY, RESTS, HALF, AGAIN)
HIDDEN = hidden(
    failing(s6=150.0), "mishaps by chance, hidden seeds", 3, *GRADED,
    label="random faults (hidden)"
)  # fmt: skip
