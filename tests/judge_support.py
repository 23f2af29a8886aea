"""For the tests of the judge: a lab to run, and one node that tries something."""

from __future__ import annotations

import small_lab

from dsviz.grading.run import bounded
from dsviz.grading.sandbox.judge import Host
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

LAB = small_lab.LAB
SOLUTION = small_lab.solution().code()

START = "class Bad(Node):\n    def on_write(self, msg):\n"


def cells(body: str, before: str = "") -> dict[str, str]:
    """Return a submission whose only node, `Bad`, has this handler of writes."""
    lines = "\n".join(f"        {line}" for line in body.splitlines())
    return {"bad": before + START + lines}


def one_write(host: Host) -> Trace:
    """Let `Bad` handle one write. Raises Stopped when the judge ends it."""
    bad = host.classes(["Bad"])["Bad"]
    client = Client(operations=(Op("write", "x", "w1", "k1", 0),), timeout=50)
    return bounded(Scenario("bad", {"c": client, "k1": bad()}, 200), 1)[0]


def run(body: str, before: str = "") -> Trace:
    """Run one node with this handler; return the trace. Raises Stopped when the judge ends it."""
    with Host(cells(body, before)) as host:
        return one_write(host)
