"""The run that lab 18 opens with, and the one in which its costs are counted."""

from __future__ import annotations

from dsviz.concepts.write_ahead_log.lab._cluster import rush
from dsviz.concepts.write_ahead_log.lab._steps import Run, outage
from dsviz.grading.kit import Benchmark, Demo
from dsviz.grading.lab import Classes
from dsviz.narration import Stop, answered, arrives, fault
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.scenario import Scenario

_RUN = Run("The finished database", "", (20, 95, 110), (150,), outage(113), checkpoint_every=60.0)


def _power_loss(classes: Classes) -> Scenario:
    return _RUN.scenario(classes["Database"])


def _busy(classes: Classes) -> Scenario:
    return rush(classes, 1).scenario


STOPS = (
    Stop(
        arrives("transfer"),
        "Append",
        "c1 moves 30 from A to B. Record 1 is only in the page cache. Step 10 explains +img.",
        delay=1,
    ),
    Stop(
        answered("c1"),
        "Commit",
        "The log is synced, so db has sent its ok, and c1 has no open request left.",
        delay=1,
    ),
    Stop(
        answered("c1"),
        "Checkpoint",
        "A checkpoint has written pages A and B to disk, so record 1 is no longer needed.",
        delay=55,
    ),
    Stop(
        fault(PowerLoss),
        "Power loss",
        "Record 2 is on disk and acknowledged. Record 3 is neither, and the power fails.",
    ),
    Stop(
        fault(Restart),
        "Restart",
        "Record 3 is gone, and the pages in the buffer pool date from the checkpoint.",
        delay=2,
    ),
    Stop(
        answered("auditor"),
        "Recovered",
        "Recovery has replayed record 2. The audit finds both acknowledged transfers.",
    ),
)
DEMO = Demo(_power_loss, STOPS)
BENCHMARK = Benchmark(_busy, "transfer")
