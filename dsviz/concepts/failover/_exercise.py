"""The goal of the exercise: a monitor that fails over only if that can help."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check._goals import require, run
from dsviz.concepts.failover import demos, system
from dsviz.sim.faults import Crash, Delay, Partition, Restart
from dsviz.sim.node import Node


def goal(monitor: Node) -> str:
    """A monitor that is cut off changes nothing, and each crashed leader is replaced."""
    cut_off = replace(demos.isolated_monitor(system.Database(), monitor), checks=())
    crash = replace(demos.crash(system.Database(), monitor), checks=())
    first = Crash("a", at=230), Restart("a", at=600)
    cut_off_later = *first, Partition(("monitor",), at=930, duration=1000)
    cases = [
        ("The monitor is cut off.", cut_off, 0),
        ("The leader crashes.", crash, 1),
        (
            "The leader crashes and comes back as the standby, and then the new leader crashes.",
            replace(crash, duration=1600, faults=(*first, Crash("b", at=930))),
            2,
        ),
        (
            "After one failover, the monitor is cut off.",
            replace(crash, duration=2100, faults=cut_off_later),
            1,
        ),
    ]
    for slower in (None, "b", "a"):
        for when, scenario, expected in cases:
            if slower:
                when += f" Heartbeats from database {slower} take 3 ms longer."
                scenario = scenario.branch(Delay(3, slower, "monitor"))
            count = demos.failovers(run(scenario, when))
            require(count == expected, f"{when} Failovers: {count}, instead of {expected}.")
    return "A monitor that is cut off changes nothing, and a crashed leader is still replaced."
