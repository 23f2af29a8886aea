"""State outside a node survives a crash, so every search refuses it. A fixed table is allowed."""

from types import ModuleType

import numpy as np
import pytest
from small_bank import Store, store

from dsviz import DsvizError, Schedule, exhaust, hunt, sweep
from dsviz.concepts.quorum import system
from dsviz.lesson._exercises import verdict_on

SEARCHES = [
    lambda scenario: hunt(scenario, 20),
    lambda scenario: hunt(scenario, 20, Schedule("Pause")),
    lambda scenario: sweep(scenario, 3),
    exhaust,
]
SHARING = {
    "class attribute `Mine.kept`": "    kept = {}\n    def data_of(self): return self.kept",
    "global variable `KEPT`": "    def data_of(self): return KEPT\nKEPT = {}",
    "default argument of `data_of`": "    def data_of(self, kept={}): return kept",
    "outer variable `kept`": "    data_of = (lambda kept: lambda self: kept)({})",
    "class attribute `Mine.last`": (
        "    last = None\n    def data_of(self):\n        Mine.last = 1\n        return {}"
    ),
    "global variable `LAST`": (
        "    def data_of(self):\n        global LAST\n        LAST = 1\n        return {}\nLAST = 0"
    ),
    "class attribute `Mine.top`": (
        "    top = 0\n"
        "    def data_of(self):\n        Mine.top = max(Mine.top, 1)\n        return {}"
    ),
    "global variable `LOW`": (
        "    def data_of(self):\n"
        "        global LOW\n        LOW = min(LOW, 1)\n        return {}\nLOW = 9"
    ),
    "outer variable `top`": (
        "def make(top):\n    def data_of(self):\n"
        "        nonlocal top\n        top = max(top, 1)\n        return {}\n"
        "    return data_of\nMine.data_of = make(0)"
    ),
    "variable `helper.DATA`": "    def data_of(self): return helper.DATA",
    "class attribute `Mine.counts`": (
        "    counts = np.zeros(5000)\n"
        "    def data_of(self):\n        self.counts[2500] += 1\n        return {}"
    ),
    "class attribute `Mine.starts`": (
        "    starts = 0\n    def data_of(self):\n        Mine.starts += 1\n        return {}"
    ),
}


def defined(body):
    helper = ModuleType("helper")
    vars(helper).update(__file__="helper.py", DATA={})
    names = {"Store": Store, "helper": helper, "np": np, "__name__": "__main__"}
    exec(f"class Mine(Store):\n    def on_start(self): self.data = self.data_of()\n{body}", names)
    return names["Mine"]


@pytest.mark.parametrize("search", SEARCHES)
@pytest.mark.parametrize("has_run", [False, True])
@pytest.mark.parametrize("name", SHARING)
def test_the_variable_is_named(search, has_run, name):
    scenario = store(defined(SHARING[name]))
    if has_run:  # then no further run changes what it holds
        scenario.run()
    with pytest.raises(DsvizError, match=name.replace("class attribute", "").strip(" `")):
        search(scenario)


@pytest.mark.parametrize("search", SEARCHES)
def test_a_table_that_is_only_read_is_allowed_and_left_as_it_was(search):
    node = defined("    table = {'x': 0}\n    def data_of(self): return {'y': self.table['x']}")
    assert search(store(node)).verdict.status != "undecided"
    assert node.table == {"x": 0}


@pytest.mark.parametrize("search", SEARCHES)
def test_a_default_that_a_node_overrides_for_itself_is_allowed(search):
    node = defined("    last = 0\n    def data_of(self):\n        self.last = 1\n        return {}")
    assert search(store(node)).verdict.status != "undecided"
    assert node.last == 0


def test_constants_that_cannot_be_set_or_emptied_are_allowed():
    node = defined(
        "    def data_of(self): return {'y': Size.ONE.value + TABLE['x']}\n"
        "from enum import Enum\nfrom dsviz.sim.values import FrozenDict\n"
        "class Size(Enum): ONE = 1\nTABLE = FrozenDict(x=0)"
    )
    assert hunt(store(node), 20, faults=[]).ok


def test_an_exercise_is_not_solved_with_it():
    class Remembering(system.Coordinator):
        seen = []  # noqa: RUF012

        def on_start(self):
            super().on_start()
            self.seen.append(self.name)

    said = str(verdict_on("04-quorum", Remembering()))
    assert said.startswith("Not yet. Your nodes change the class attribute `Remembering.seen`")
    assert "Your nodes change" not in str(verdict_on("04-quorum", system.Coordinator()))
