"""The goal of the exercise: a monitor that fails over only if that can help."""

from __future__ import annotations

from dataclasses import replace

from dsviz._prose import counted
from dsviz.check._goals import extra_test, require, run
from dsviz.concepts.failover import demos, system
from dsviz.sim.faults import Crash, Delay, Partition, Restart
from dsviz.sim.node import Node

_SKEWS = {
    "": "",
    "b": "West's heartbeats arrive 3 ms after East's",
    "a": "East's heartbeats arrive 3 ms after West's",
}


def goal(monitor: Node) -> str:
    """A monitor that is cut off changes nothing, and each crashed leader is replaced."""
    cut_off = replace(demos.isolated_monitor(system.Database(), monitor), checks=())
    crash = replace(demos.crash(system.Database(), monitor), checks=())
    require(not demos.failovers(run(cut_off)), "When it is cut off, the monitor still fails over.")
    require(demos.failovers(run(crash)), "When the leader crashes, the monitor never replaces it.")
    first = Crash("a", at=230), Restart("a", at=600)
    cut_off_later = *first, Partition(("monitor",), at=930, duration=1000)
    cases = [
        ("the monitor is cut off", cut_off, 0),
        ("the leader crashes", crash, 1),
        (
            "East crashes and comes back as the standby, and then West crashes",
            replace(crash, duration=1600, faults=(*first, Crash("b", at=930))),
            2,
        ),
        (
            "East crashes and comes back as the standby, and then the monitor is cut off",
            replace(crash, duration=2100, faults=cut_off_later),
            1,
        ),
    ]
    for slower, skew in _SKEWS.items():
        for what_happens, scenario, expected in cases:
            if slower:
                what_happens = f"{skew}, and {what_happens}"
                scenario = scenario.branch(Delay(3, slower, "monitor"))
            with extra_test(what_happens):
                count = demos.failovers(run(scenario))
                reason = f"That causes {counted(count, 'failover')} instead of {expected}."
                require(count == expected, reason)
    return "A monitor that is cut off changes nothing, and a crashed leader is still replaced."
