"""The invariants that lesson 06 states, on its own classes."""

from collections import Counter

import pytest

from dsviz.concepts.load_balancing import demos, system


def attempts(balancer):
    """Return the number of first attempts, and that of retries, during an outage."""
    trace = demos.brief_outage(balancer).run(1)
    sent = (row.data for row in trace.select(("deliver", "drop"), kind="get"))
    counts = Counter(msg.retry for msg in sent if msg.src == "lb")
    return counts[False], counts[True]


def test_every_request_ends_within_its_tries():
    trace = demos.brief_outage(system.Retrying).run(1)
    limit = (1 + system.Retrying.max_retries) * system.Retrying.timeout + 5  # and the reply travels
    arrived = trace.select("deliver", "lb", "get", until=trace.duration - limit)
    answered = {row.data.re: row.time for row in trace.select("deliver", "users")}
    assert max(answered[row.data.id] - row.time for row in arrived) == pytest.approx(limit)


@pytest.mark.parametrize(("balancer", "is_limited"), [("Budgeted", True), ("Retrying", False)])
def test_retries_stay_within_their_budget(balancer, is_limited):
    first, retries = attempts(getattr(system, balancer))
    assert (0 < retries <= 10 + first / 10) == is_limited


def test_no_queue_exceeds_its_limit():
    def longest(server):
        trace = demos.brief_outage(system.Retrying, server).run(1)
        return max(length for n in range(1, 5) for _, length in trace.shown(f"s{n}", "queue"))

    assert longest(system.SheddingServer) == 4 < longest(demos.Server)
