"""A handler that is paused halfway has not done the rest, whatever happens next."""

import pytest

from dsviz import Crash, Node, Pause, PowerLoss, Restart, Scenario


class Writer(Node):
    shows = ("found",)

    def on_start(self):
        self.found = self.disk.read("log", default=[])
        if not self.found:
            self.set_timer("save", 10)

    def on_timer_save(self):
        for record in "abc":
            self.disk.append("log", record)
            self.disk.sync()


@pytest.mark.parametrize("stop", [Crash, PowerLoss])
@pytest.mark.parametrize(("pause_ms", "kept"), [(50, "a"), (5, "abc")])
def test_only_the_writes_in_the_trace_are_on_the_disk(stop, pause_ms, kept):
    faults = [Pause("n", 10.5, pause_ms), stop("n", 20), Restart("n", 21)]
    trace = Scenario("paused", {"n": Writer()}, 100, sync_ms=1).run(1, faults)
    assert "".join(trace.shown("n", "found")[-1][1]) == kept
    assert [one.what for one in trace.select(("write", "synced"))] == ["write", "synced"] * len(
        kept
    )
