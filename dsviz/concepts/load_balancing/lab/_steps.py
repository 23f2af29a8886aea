"""The check of each step of lab 06. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.concepts.load_balancing.lab._cluster import Server, cluster
from dsviz.concepts.load_balancing.lab._invariants import SERVERS, follows_the_steps
from dsviz.concepts.load_balancing.lab._situations import AWAY, RUNS, SLOW, failing
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, step
from dsviz.grading.lab import Check, Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Loss, Restart
from dsviz.sim.latency import Constant
from dsviz.sim.scenario import Scenario

_TEXT = feedback_text(__file__)


def _step(number: int, id: str, name: str, *chosen: Situation) -> Check:
    rules = partial(follows_the_steps, step=number, spread=True)
    # The rules come first, because a balancer without a panic threshold later runs out of servers.
    return step(id, replace(RUNS, promises=(rules, no_errors)), {"Balancer": name}, *chosen)


def _fast(name: str, setting: Setting) -> Situation:
    return Situation(name, "", setting=setting)


def _steady(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a cluster whose servers never take long, so that only a fault causes a timeout."""
    made = cluster(classes, seed, over)
    return replace(
        made, nodes={**made.nodes, **{name: Server(work=Constant(8)) for name in SERVERS}}
    )


STEADY = replace(RUNS, cluster=_steady)
ONE_FAILS = _fast("a server fails fast", failing(s1=220.0))
BRIEFLY = _fast("a server fails for a moment", failing(s1=30.0))
THREE_FAIL = _fast("three servers fail fast", failing(**dict.fromkeys(SERVERS[:3], 300.0)))
FOUR_FAIL = _fast("four servers fail fast", failing(**dict.fromkeys(SERVERS[:4], 900.0)))
FIVE_FAIL = _fast("five servers fail fast", failing(**dict.fromkeys(SERVERS[:5], 200.0)))
FLAKY = Situation(_TEXT.name("flaky"), "", lambda at: [Loss(0.15, "s2", "lb", 1, 800)])
ONE_LOST = Situation(
    _TEXT.name("one-lost"), "", lambda at: [Cut("s3", "lb", at, 20)], setting=STEADY
)
DOWN = replace(AWAY, faults=lambda at: [Crash("s3", at), Restart("s3", at + 500)])
FOUR_DOWN = Situation(
    _TEXT.name("four-down"),
    "",
    lambda at: [fault for s in SERVERS[:4] for fault in (Crash(s, at), Restart(s, at + 1000))],
)

CHECKS = (
    _step(1, "respond", "RandomBalancer", BRIEFLY),
    _step(2, "choose", "TwoChoices", SLOW, BRIEFLY),
    _step(3, "timeout", "TimingOut", replace(AWAY, setting=STEADY), SLOW),
    _step(4, "eject", "Ejecting", ONE_FAILS, AWAY, FLAKY),
    _step(5, "cooldown", "CoolingDown", ONE_FAILS, DOWN, FLAKY),
    _step(6, "trial", "CircuitBreaker", DOWN, ONE_FAILS, SLOW),
    _step(7, "panic", "Panicking", FIVE_FAIL, THREE_FAIL, FOUR_FAIL, FOUR_DOWN),
    _step(8, "retry", "Retrying", ONE_LOST, ONE_FAILS, THREE_FAIL),
    _step(9, "deadline", "DeadlineAware", FOUR_DOWN, ONE_LOST, ONE_FAILS),
    _step(10, "budget", "Balancer", FIVE_FAIL, FOUR_DOWN, ONE_LOST, AWAY),
)
