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


@pytest.mark.parametrize("base", [Client, OpenLoop])
def test_a_refusal_is_final_where_the_servers_recognize_a_retry(base):
    final = type("Final", (base,), {"refusal_is_final": True})
    trace = run(final, "db", 50, [Cut("app", "db", at=0, duration=40)])
    assert trace.history()[0].status == "fail"


@pytest.mark.parametrize("base", [Client, OpenLoop])
def test_a_refusal_counts_although_an_override_has_handled_it(base):
    class AsksTheOther(base):
        def on_fail(self, msg):
            if msg.src == "a":
                self.ask_again("b")
            else:
                super().on_fail(msg)

    nodes = {"app": AsksTheOther(operations=Op("write", "x", 1, "a")), "a": Refusing, "b": Refusing}
    assert Scenario("Both refuse", nodes, 100, Network(5)).run().history()[0].status == "fail"
