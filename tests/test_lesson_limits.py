"""Edge cases of the lessons' budgets, limits and timeouts, which their experiments do not reach."""

from dataclasses import replace

import pytest
from lesson_code_support import run_cell

from dsviz import Pause
from dsviz.concepts.consumer_groups import system as groups
from dsviz.concepts.load_balancing import system as balancing
from dsviz.concepts.rate_limiting import checks, demos, system
from dsviz.sim.scenario import Scenario


def test_every_tenth_request_earns_a_retry(monkeypatch):
    monkeypatch.setattr(balancing.Retrying, "on_get", lambda *_: None)
    balancer = balancing.Budgeted()
    balancer.tokens = 0
    for number in range(1, 101):
        balancer.on_get(None)
        assert balancer.may_retry() == (number % 10 == 0)


class Uncapped(system.TokenBucket):
    def __init__(self, now):
        super().__init__(now)
        self.burst = float("inf")


@pytest.mark.parametrize(("bucket", "status"), [(system.TokenBucket, "ok"), (Uncapped, "violated")])
def test_a_quiet_client_cannot_save_up_more_than_a_burst(bucket, status):
    made = demos.one_burst(system.Gateway(algorithm=bucket), system.Backend())
    nodes = {**made.nodes, "ann": demos._client("ann", [10, *range(2000, 2015)])}
    assert checks.within_limit(replace(made, nodes=nodes, duration=3000).run(1)).status == status


def test_requests_that_a_pause_has_held_up_are_within_the_limit():
    made = demos.api(system.FailClosed(), system.Backend(), system.Store(), ann_per_s=30)
    pauses = [Pause(name, at=1020, duration=1000) for name in demos.GATEWAYS]
    assert checks.within_limit(made.run(1, pauses)).status == "ok"


@pytest.mark.parametrize(
    "consumer",
    [
        groups.Consumer,
        run_cell("16-consumer-groups", "e4-code-static").StaticConsumer,
    ],
)
def test_a_consumer_that_has_left_does_not_time_out(consumer):
    closing = consumer(closes=500, down_ms=60_000, max_poll_interval_ms=2000)
    nodes = dict.fromkeys(("c1", "c2", "c3"), closing) | {"coord": groups.Coordinator()}
    trace = Scenario("Leaving", nodes, 5000).run(1)
    assert not trace.select("crash")
    assert "poll_timeout" not in [one.data for one in trace.select("timer")]
