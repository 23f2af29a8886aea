"""The title, zoom and narration of each incident's player on game day D."""

from dsviz.dives._incidents import guided
from dsviz.dives.stream_processor.nodes import SOURCES
from dsviz.narration import Stop, arrives, dropped, fault, holds, in_flight, sent, shows
from dsviz.sim.faults import Crash, Cut, Delay, Pause, PowerLoss

_FIRST_ABORT = ("out", 1409)  # the marker of the first transaction that times out

G1 = guided(
    "A worker crashes",
    (3200, 4200),
    Stop(
        fault(Crash),
        "Crash",
        "w1 has crashed and lost its counts. The results since the last checkpoint are in the "
        "output topic, but are not committed.",
        delay=50,
        highlight=["w1", "out"],
    ),
    Stop(
        in_flight("begin", checkpoint=6),
        "Restore",
        "w1 is back, so ctl restores both workers from checkpoint 6, and rewinds the sources.",
        highlight=["ctl", "w1", "w2", *SOURCES, "begin", "replay"],
    ),
    Stop(
        in_flight("payment", epoch=2),
        "Replay",
        "The output topic has aborted the open transactions. The sources resend their payments.",
        highlight=["out", "w1", "w2", *SOURCES, "payment", ("out", "✗")],
        given=[holds("out", "✗")],
    ),
    Stop(
        in_flight("results", counts=bool),
        "Committed",
        "Checkpoint 7 is complete, so the bank reads a whole second of results, each of them once.",
        highlight=["bank", "ctl", "out", "results"],
        given=[shows("ctl", checkpoint=7)],
    ),
)
G2 = guided(
    "A worker freezes",
    (8100, 10_100),
    Stop(
        fault(Pause),
        "Frozen",
        "w2 is frozen. It processes no payments, and sends ctl no heartbeats.",
        delay=130,
        highlight=["w2", "ctl"],
        unless=[sent("begin")],
    ),
    Stop(
        in_flight("begin", dst="w3", epoch=3),
        "Replaced",
        "ctl restores the job in epoch 3, and gives w2's cards to the spare worker w3.",
        highlight=["ctl", "w2", "w3", "begin"],
    ),
    Stop(
        in_flight("produce", src="w2", epoch=2),
        "Zombie",
        "w2 has woken up, and is sending results from epoch 2 to the output topic.",
        highlight=["w2", "out", "produce"],
        given=[fault(Pause, ends=True)],
    ),
    Stop(
        in_flight("replaced", dst="w2"),
        "Fenced",
        "The output topic has rejected those results, because their epoch is old. ctl tells w2 "
        "that it has been replaced.",
        highlight=["ctl", "w2", "out", "replaced"],
        unless=[sent("written", dst="w2")],
    ),
)
G3 = guided(
    "A slow source",
    (13_000, 15_700),
    Stop(
        in_flight("barrier", src="s1", checkpoint=26),
        "Barriers",
        "Both sources have sent the barrier of checkpoint 26, but the one from s2 is delayed.",
        highlight=[*SOURCES, "w1", "w3", "barrier"],
        given=[fault(Delay), sent("barrier", src="s2", checkpoint=26)],
    ),
    Stop(
        arrives("barrier", src="s1"),
        "Alignment",
        "w1 and w3 buffer the payments from s1 while they wait for the barrier from s2. Nothing "
        "is committed, so the bank gets no results.",
        delay=490,
        highlight=["bank", *SOURCES, "w1", "w3", "barrier"],
        unless=[arrives("barrier", src="s2"), arrives("results", counts=bool)],
    ),
    Stop(
        in_flight("results", counts=bool),
        "Late checkpoint",
        "Checkpoint 26 has completed 900 ms late, and the bank reads its results.",
        highlight=["bank", "ctl", "out", "results"],
        given=[shows("ctl", checkpoint=26)],
    ),
    Stop(
        in_flight("results", sent_at=lambda ms: ms > 14_500),
        "Late again",
        "The next barrier was delayed too, so some of these results have taken almost 2 seconds.",
        highlight=["bank", "out", "results"],
        given=[shows("ctl", checkpoint=27)],
    ),
)
G4 = guided(
    "A power loss during a checkpoint",
    (18_800, 20_000),
    Stop(
        in_flight("saved", number=35),
        "Checkpoint 35",
        "The workers send their counts to ctl, which is about to write checkpoint 35.",
        highlight=["ctl", "w1", "w3", "saved"],
    ),
    Stop(
        fault(PowerLoss),
        "Power loss",
        "ctl lost power in the middle of that write, so it has sent the output topic no commit.",
        delay=200,
        highlight=["ctl", "out"],
        unless=[sent("decided")],
    ),
    Stop(
        in_flight("begin", checkpoint=34),
        "Restore",
        "ctl is back. "
        "The torn file fails its checksum, so ctl restores the job from checkpoint 34.",
        highlight=["ctl", "w1", "w2", *SOURCES, "begin", "replay"],
    ),
    Stop(
        in_flight("results", counts=bool),
        "Committed",
        "The payments have been replayed, and a new checkpoint 35 is complete. The bank reads "
        "the delayed results.",
        highlight=["bank", "ctl", "out", "results"],
        given=[shows("ctl", checkpoint=35)],
    ),
)
G5 = guided(
    "The commits do not arrive",
    (23_000, 26_700),
    Stop(
        dropped("decided"),
        "Commit lost",
        "Checkpoint 42 is complete, but the commit from ctl does not reach the output topic.",
        highlight=["ctl", "out", "decided"],
        given=[fault(Cut), shows("ctl", checkpoint=42)],
    ),
    Stop(
        shows("ctl", checkpoint=44),
        "No results",
        "ctl keeps completing checkpoints, but its commits are lost, so the bank gets no results.",
        delay=100,
        highlight=["bank", "ctl", "out"],
        unless=[arrives("results", counts=bool)],
    ),
    Stop(
        holds("out", "✗"),
        "Timeout",
        "The output topic has aborted a transaction of checkpoint 42, after 2 seconds of waiting.",
        delay=1,
        highlight=["out", _FIRST_ABORT],
    ),
    Stop(
        arrives("results", counts=bool),
        "Results lost",
        "The link is back, but too late for checkpoints 42 to 44. The bank has read newer results, "
        "and will never get those of 75 payments.",
        delay=1,
        highlight=["bank", "ctl", "out", _FIRST_ABORT],
        given=[arrives("noted", lost=lambda lost: len(lost) == 6)],
    ),
)
