"""The short runs of lab 21. Each has one purpose, and is small enough to follow in the player."""

from __future__ import annotations

from dsviz.concepts.time_and_order.demos import HOUR
from dsviz.concepts.time_and_order.lab._cluster import SERVERS, Script, post, reads
from dsviz.concepts.time_and_order.lab._properties import PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation
from dsviz.sim.faults import ClockSkew, Delay, Duplicate, Fault, Loss, PowerLoss, Restart

_TEXT = feedback_text(__file__)


def _run(name: str, advice: str, script: Script, *faults: Fault) -> Situation:
    return Situation(name, advice, lambda at: faults, setting=Setting(script, PROMISES, ()))


def reboot(server: str, at: float) -> tuple[Fault, ...]:
    """Return a power failure that lasts for 10 ms."""
    return PowerLoss(server, at), Restart(server, at + 10)


FAST = ClockSkew("a", 300)
QUESTION, REPLY = post("Lunch?", "a", 10), post("Yes!", "b", 40)
LAST_READS = reads(SERVERS, 560)  # late enough for the deadline of rule 6

STEP_BACK = _run(
    *_TEXT.situation("step-back"),
    Script(reads("a", 30, 30, 50, 70, 110)), ClockSkew("a", -40, 45)
)  # fmt: skip
BURST = _run(
    *_TEXT.situation("burst"),
    Script(reads("a", *[10] * 14, 30, 40))
)  # fmt: skip
READS = _run(
    *_TEXT.situation("reads"), Script(reads("a", *range(5, 205, 5)))
)  # fmt: skip
CALL = _run(
    *_TEXT.situation("call"),
    Script((QUESTION, *reads("b", 60)), (REPLY,), call=True), FAST
)  # fmt: skip
SAME_TIME = _run(
    *_TEXT.situation("same-time"),
    Script(reads("b", 70), reads("b", 10, 25, 40, 55), ((300, 4), (300, 9), (300, 2), (200, 30)))
)  # fmt: skip
RUNAWAY = _run(
    *_TEXT.situation("runaway"),
    Script((QUESTION, post("Noon?", "a", 70)), (post("Yes!", "a", 40),), ((HOUR, 0),))
)  # fmt: skip
CREEPING = _run(
    *_TEXT.situation("creeping"),
    Script(reads("b", 70, 600), reads("b", 10, 30, 50), ((520, 0), (530, 0), (900, 0)))
)  # fmt: skip
RESTART = _run(
    *_TEXT.situation("restart"),
    Script(reads("a", 90, 110, 160)), *reboot("a", 130), ClockSkew("a", -100, 135)
)  # fmt: skip
RESTARTS = _run(
    *_TEXT.situation("restarts"),
    Script(reads("a", 170, 290, 295, 340, 345, 390)),
    *reboot("a", 310), ClockSkew("a", -300, 315), *reboot("a", 360)
)  # fmt: skip
PULLED_AHEAD = _run(
    *_TEXT.situation("pulled-ahead"),
    Script(reads("b", 10, 80), reads("b", 30), ((480, 3),)), *reboot("b", 50)
)  # fmt: skip
CONVERSATION = _run(
    *_TEXT.situation("conversation"),
    Script((QUESTION, *LAST_READS), (*reads("b", 25), REPLY)), FAST
)  # fmt: skip
OLDER_LAST = _run(
    *_TEXT.situation("older-last"),
    Script((QUESTION, *reads("c", 50)), (post("Coffee?", "b", 10),)),
    FAST, Delay(15, "b", "c", 0, 30)
)  # fmt: skip

_WATCHED = Script((QUESTION, *reads("c", 60), *LAST_READS), (*reads("b", 25), REPLY))
OVERTAKEN = _run(
    *_TEXT.situation("overtaken"),
    _WATCHED, Delay(70, "a", "c", 0, 30)
)  # fmt: skip
REVERSED = _run(
    *_TEXT.situation("reversed"),
    Script((QUESTION, post("Noon?", "a", 20), post("Pizza?", "a", 30), *reads("c", 45, 70),
            *LAST_READS)),
    Delay(70, "a", "c", 12, 10), Delay(35, "a", "c", 23, 10)
)  # fmt: skip
DUPLICATED = _run(
    *_TEXT.situation("duplicated"),
    _WATCHED, Delay(70, "a", "c", 0, 30), Duplicate(1.0, "b", "c", 0, 90),
    Duplicate(1.0, "a", "b", 0, 90)
)  # fmt: skip
CONCURRENT = _run(
    *_TEXT.situation("concurrent"),
    Script((QUESTION, *LAST_READS), (post("Coffee?", "b", 10),))
)  # fmt: skip
LOST = _run(
    *_TEXT.situation("lost"),
    _WATCHED, Loss(1.0, "a", "c", 0, 30)
)  # fmt: skip
ORPHANED = _run(
    *_TEXT.situation("orphaned"),
    _WATCHED, Loss(1.0, "a", "c", 0, 30), PowerLoss("a", 35)
)  # fmt: skip
BOTH_LOST = _run(
    *_TEXT.situation("both-lost"),
    Script((QUESTION, *reads("c", 130, 180, 230, 640)), (*reads("b", 25), REPLY)),
    Loss(1.0, "a", "c", 0, 240), Loss(1.0, "b", "c", 0, 70)
)  # fmt: skip
FORGOTTEN = _run(
    *_TEXT.situation("forgotten"),
    Script((QUESTION, *reads("a", 55, 85), post("Noon?", "a", 100), *LAST_READS), (REPLY,)),
    *reboot("a", 70)
)  # fmt: skip
REPLAYED = _run(
    *_TEXT.situation("replayed"),
    Script((QUESTION, *reads("b", 60, 100), *LAST_READS)), *reboot("b", 40), *reboot("b", 80)
)  # fmt: skip
INTERRUPTED = Situation(
    *_TEXT.situation("interrupted"),
    lambda at, delay: reboot("a", 15 + delay),
    after=(0.5, 1.5, 2.5),
    setting=Setting(Script((QUESTION, post("Noon?", "a", 40), *LAST_READS)), PROMISES, ()),
)
