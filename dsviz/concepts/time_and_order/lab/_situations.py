"""The faults in the busy chat of lab 21, and its graded checks."""

from __future__ import annotations

from dsviz.concepts.time_and_order.lab import _scripts as scripts
from dsviz.concepts.time_and_order.lab._clock_properties import reads_rarely_sync
from dsviz.concepts.time_and_order.lab._cluster import SERVERS, busy_chat
from dsviz.concepts.time_and_order.lab._properties import CLOCKS, PROMISES
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, hidden, situations
from dsviz.sim.faults import ClockSkew, Partition

_TEXT = feedback_text(__file__)

RUNS = Setting(busy_chat, PROMISES, ("Server",), begin=100.0)
READ_ONLY = Setting(busy_chat, (*CLOCKS, reads_rarely_sync), ("Server",))

SKEWED = Situation(
    *_TEXT.situation("skewed"),
    lambda at: [scripts.FAST, ClockSkew("b", 120), ClockSkew("a", -100, at)],
)
PARTITION = Situation(
    *_TEXT.situation("partition"), lambda at: [Partition("c", ("a", "b"), at - 60, 280)]
)
BLACKOUT = Situation(
    *_TEXT.situation("blackout"),
    lambda at: [
        scripts.FAST,
        *(fault for server in SERVERS for fault in scripts.reboot(server, at)),
        ClockSkew("a", -100, at + 5),
    ],
)

TIMESTAMPS = situations(
    RUNS, "hybrid logical clocks", 2,
    scripts.CALL, scripts.STEP_BACK, scripts.BURST, scripts.SAME_TIME, scripts.RUNAWAY,
    scripts.CREEPING, scripts.RESTART, scripts.RESTARTS, scripts.PULLED_AHEAD,
)  # fmt: skip
DELIVERY = situations(
    RUNS, "causal delivery", 2,
    scripts.CONVERSATION, scripts.OVERTAKEN, scripts.REVERSED, scripts.DUPLICATED,
    scripts.CONCURRENT, scripts.OLDER_LAST, scripts.ORPHANED, scripts.BOTH_LOST,
    scripts.FORGOTTEN, scripts.REPLAYED, scripts.INTERRUPTED, SKEWED, PARTITION, BLACKOUT,
)  # fmt: skip
GRADED = (TIMESTAMPS, DELIVERY, situations(READ_ONLY, "cheap reads", 1, scripts.READS))
HIDDEN = hidden(RUNS, "all rules, hidden seeds", 3, TIMESTAMPS, DELIVERY)
