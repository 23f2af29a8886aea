"""The player's menus: which faults come first, and what the suggested numbers do."""

import pytest

from dsviz import Partition, Pause
from dsviz.concepts.failover import system
from dsviz.concepts.failover.playground import CONTROLS, Setup
from dsviz.widgets.menus import menus


def test_the_common_faults_are_marked_and_come_first():
    offered = menus(1000, 10)
    common = [one["fault"] for entries in offered.values() for one in entries if one["common"]]
    assert common == ["Crash", "Restart", "Pause", "PowerLoss", "Cut", "Loss", "Delay", "Partition"]
    for entries in offered.values():
        marks = [entry["common"] for entry in entries]
        assert all(isinstance(mark, bool) for mark in marks)
        assert marks == sorted(marks, reverse=True)


@pytest.mark.parametrize("at", [100, 400, 700])
@pytest.mark.parametrize("fault", ["Partition", "Pause"])
def test_the_suggested_duration_causes_a_failover_in_the_playground_of_03_failover(fault, at):
    defaults = {name: one[0] if isinstance(one, list) else one[3] for name, one in CONTROLS.items()}
    scenario = Setup({"no lease": system.Database}, system.Monitor).scenario(**defaults)
    offered = menus(scenario.duration, 10)
    entry = next(one for one in offered["node"] + offered["group"] if one["fault"] == fault)
    timing = {"at": at, "duration": entry["fields"][0]["default"]}
    made = Partition(["a"], **timing) if fault == "Partition" else Pause("a", **timing)
    trace = scenario.run(seed=1, faults=[made])
    assert "leader" in [state for _, state in trace.shown("b", "state")]
