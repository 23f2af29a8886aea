"""An operation has failed only if every attempt was refused."""

import pytest
from small_bank import Store

from dsviz import Client, Cut, Network, Node, Op, Scenario, linearizable
from dsviz.sim.open_loop import OpenLoop


class Refusing(Node):
    def on_write(self, msg):
        self.reply(msg, "fail", reason="not the leader")


def run(base, first, retry_at, faults=()):
    class Retries(base):
        def on_start(self):
            super().on_start()
            self.set_timer("again", retry_at)

        def on_timer_again(self):
            self.ask_again("spare")

    work = Op("write", "x", 1, to=first, at=10), Op("read", "x", to="db", at=200)
    nodes = {"app": Retries(operations=work, timeout=100), "db": Store, "spare": Refusing}
    return Scenario("Retry", nodes, 300, Network(5)).run(1, faults)


@pytest.mark.parametrize("base", [Client, OpenLoop])
@pytest.mark.parametrize(
    ("first", "retry_at", "faults", "status"),
    [
        ("db", 50, [Cut("db", "app", at=0, duration=40)], "info"),
        ("db", 11, [], "ok"),
        ("spare", 11, [], "fail"),
        ("spare", 150, [], "fail"),
    ],
)
def test_the_outcome(base, first, retry_at, faults, status):
    trace = run(base, first, retry_at, faults)
    assert trace.history()[0].status == status
    assert linearizable(trace).ok
