"""NumPy's integers work wherever Python's do."""

from dataclasses import replace

import numpy as np
import pytest
from small_bank import Store, store

from dsviz import Client, Crash, Delay, Network, Op, Pause, Schedule, exhaust, hunt, sweep


class Waiting(Store):
    pause = 0

    def on_write(self, msg):
        self.set_timer("done", self.pause, value=self.pause)
        super().on_write(msg)

    def on_timer_done(self, value):
        self.disk.write("value", value)


def scenario(n):
    client = Client(operations=[Op("write", "x", n(1), "db", at=n(10))], timeout=n(50))
    nodes = {"app": client, "db": Waiting(pause=n(3))}
    return replace(store(Store), nodes=nodes, duration=n(100), network=Network(n(5)), sync_ms=n(1))


USES = {
    "run": lambda n: scenario(n).run(n(1), [Crash("db", at=n(90)), Delay(n(2))]).to_jsonl(),
    "fault": lambda n: repr(Pause("db", n(5), n(7))),
    "sweep": lambda n: sweep(scenario(n), n(3)),
    "seeds": lambda n: hunt(store(Store), [n(1), n(2), n(3)] * 20).code,
    "hunt": lambda n: hunt(store(Store), n(30), Schedule("Crash", n(2)), shrink_budget=n(9)).code,
    "exhaust": lambda n: exhaust(scenario(n), crashes=n(1), timers=n(2), max_states=n(999)),
}


@pytest.mark.parametrize("use", USES)
def test_the_result_is_the_same(use):
    assert str(USES[use](np.int64)) == str(USES[use](int))
