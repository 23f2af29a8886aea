"""A timer carries lists, sets and dictionaries as a message does, in every runtime."""

import inspect

import pytest

from dsviz import Node, Scenario, real
from dsviz.check.exhaustive.exhaust import exhaust
from dsviz.grading.run import bounded
from dsviz.grading.sandbox.judge import Host

EXPECTED = ["(1, 2) None", "(3,) {'a': frozenset({4})}", "(5,) None"]


class Batcher(Node):
    def on_start(self):
        self.seen = []
        self.set_timer("retry", 1, items=[1, 2])
        self.set_timer("retry", 5, items=[1, 2])  # replaces it
        self.set_timer("retry", 10, items=[3], by={"a": {4}})
        self.set_timer("retry", 15, items=[0])
        self.cancel_timer("retry", items=[0])
        self.disk.write("x", 1)
        self.disk.sync()  # what follows takes effect later, when the list has changed
        items = [5]
        self.set_timer("retry", 20, items=items)
        items.append(6)
        self.set_timer("retry", 25, items=items)
        self.cancel_timer("retry", items=items)
        items.clear()

    def on_timer_retry(self, items, by=None):
        self.seen.append(f"{items} {by}")
        self.log(self.seen[-1])


def scenario(node=Batcher):
    return Scenario("Batches", {"a": node()}, 1000)


def in_the_sandbox(_):
    with Host({"cell": inspect.getsource(Batcher)}) as host:
        return bounded(scenario(host.classes(["Batcher"])["Batcher"]), 1)[0]


@pytest.mark.parametrize(
    "run",
    [Scenario.run, in_the_sandbox, pytest.param(real.run, marks=pytest.mark.engine)],
    ids=["simulator", "sandbox", "processes"],
)
def test_a_timer_carries_a_copy(run):
    assert sorted(one.data for one in run(scenario()).select("log")) == EXPECTED


def test_the_exhaustive_search_sees_the_same_timers():
    seen = set()
    exhaust(scenario(), lambda view: not seen.update(view["a"].seen), timers=5)
    assert sorted(seen) == EXPECTED
