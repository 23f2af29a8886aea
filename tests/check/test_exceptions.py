"""An exception in a handler fails a run, unless the node stops because of its disk."""

from dataclasses import replace

import pytest
from small_bank import Raising, Store, store

from dsviz import Crash, PowerLoss, Restart, faults, sweep


@pytest.mark.parametrize("checks", [None, ()])
def test_judge_calls_the_run_violated(checks):
    scenario = store(Raising) if checks is None else replace(store(Raising), checks=checks)
    [verdict] = scenario.judge(scenario.run())
    assert (verdict.status, verdict.at) == ("violated", 25)
    assert "KeyError: 'y'" in verdict.sentence


class Syncing(Store):
    def on_write(self, msg):
        self.disk.write("data", b"abc")
        self.disk.sync()
        super().on_write(msg)


class Refusing(Syncing):
    def on_start(self):
        if self.now:
            raise ValueError("the file is damaged")
        super().on_start()


class Stumbling(Syncing):
    def on_start(self):
        self.data = {0: {}}[self.now]


RESTART = Crash("db", at=60), Restart("db", at=70)


@pytest.mark.parametrize(
    ("server", "injected", "is_failure"),
    [
        (Syncing, [faults.DiskFailure("db", at=0)], False),
        (Refusing, [faults.BitRot("db", "data", at=50), *RESTART], False),
        (Refusing, [PowerLoss("db", at=60, torn=True), RESTART[1]], False),
        (Refusing, RESTART, True),
        (Refusing, [PowerLoss("app", at=50, torn=True), *RESTART], True),
        (Stumbling, [faults.BitRot("db", "data", at=50), *RESTART], True),
    ],
)
def test_only_a_node_that_refuses_its_damaged_disk_may_stop(server, injected, is_failure):
    scenario = store(server).branch(*injected)
    trace = scenario.run()
    assert any(crash.data for crash in trace.select("crash"))
    assert (scenario.judge(trace)[0].status == "violated") == is_failure
    assert bool(sweep(scenario, 1).failing) == is_failure
