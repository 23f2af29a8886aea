"""A sync that names its files does in a search what it does in the simulator."""

from dataclasses import replace

import pytest

from dsviz.check.exhaustive.exhaust import exhaust
from dsviz.errors import DsvizError
from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario


def scenario(work):
    """Return one node that does `work` with its disk, and notes what it finds there later."""

    class Writer(Node):
        def on_start(self):
            self.seen = None
            if self.disk.read("started"):
                self.seen = "".join(name for name in "abc" if self.disk.read(name))
                self.log(f"found {self.seen}.")
                return
            self.disk.write("started", True)
            self.disk.sync()
            work(self.disk)

        def on_disk_flushed(self, result):
            self.seen = (result, self.disk.unsynced)

    return Scenario("disk", {"n": Writer()}, 300)


def seen_in_search(work, **limits):
    seen = set()
    result = exhaust(
        scenario(work), lambda v: not seen.add(getattr(v["n"], "seen", None)), **limits
    )
    assert result.verdict.ok, result.verdict.sentence
    return seen - {None}


def one_of_two(disk):
    disk.write("a", 1)
    disk.write("b", 1)
    disk.sync("b")


def replaced(disk):
    disk.write("a", 1)
    disk.write("b", 1)
    disk.sync("b")
    disk.rename("b", "c")
    disk.sync("c")


@pytest.mark.parametrize(("work", "left"), [(one_of_two, "b"), (replaced, "c")])
def test_a_power_loss_leaves_the_files_that_were_named(work, left):
    assert seen_in_search(work, power_losses=1) == {left}
    faults = (PowerLoss("n", at=100), Restart("n", at=200))
    run = replace(scenario(work), faults=faults).run(0)
    assert f"found {left}." in str(run.rows)


def test_a_blocking_sync_passes_one_in_the_background():
    def work(disk):
        for name in "abcc":
            disk.append(name, 1)
        disk.sync("c", then="flushed")
        disk.sync("b")

    assert seen_in_search(work) == {(2, 1)}


def test_the_callback_may_be_given_by_position():
    def work(disk):
        disk.write("a", 1)
        disk.sync(None)
        disk.write("b", 1)
        disk.sync("flushed")

    assert seen_in_search(work) == {(1, 0)}


def test_a_rename_that_would_pass_its_content_is_explained():
    def work(disk):
        disk.write("a", 1)
        disk.rename("a", "b")
        disk.sync("b")

    with pytest.raises(DsvizError, match="'a': name that file in the sync too"):
        exhaust(scenario(work))
