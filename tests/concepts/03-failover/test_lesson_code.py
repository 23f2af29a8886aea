"""What lesson 03 says about the classes that it defines."""

from dataclasses import replace

import pytest
from lesson_code_support import lesson_code, solved

from dsviz import Crash, hunt
from dsviz.concepts.failover import demos, missions
from dsviz.draw.data import sections_at


@pytest.fixture(scope="module")
def code():
    return lesson_code("03-failover", "idea-code", "e1-fix", "e1-sync-fix", "e2-code", "e2-fix")


def lost(scenario):
    return [op.value for op in demos.lost(scenario.run(1))]


def test_a_crash_costs_220_ms_and_loses_only_what_was_not_replicated(code):
    scenario = demos.crash(code.Database(), code.Monitor())
    acks = [op.return_ms for op in scenario.run(1).history() if op.return_ms > 230]
    assert min(acks) - 230 == pytest.approx(220, abs=5)
    assert lost(scenario) == []
    assert lost(replace(scenario, faults=(Crash("a", at=190),))) == ["x2"]


def test_a_lease_ends_the_split_brain_and_synchronous_replication_the_loss(code):
    kinds = (code.Database, code.LeasedDatabase, code.SynchronousDatabase)
    scenarios = [demos.partition(kind(), code.Monitor()) for kind in kinds]
    assert [lost(one) for one in scenarios] == [["x3", "x4", "x5", "x6", "x7"], ["x3"], []]
    assert [one.judge(one.run(1))[1].status for one in scenarios] == ["violated", "ok", "ok"]
    assert (350, "lease expired") in scenarios[1].run(1).shown("a", "state")


def test_the_exercise_fails_and_its_solution_passes(code):
    class Late(code.LeasedDatabase):
        def on_heard(self, msg):
            super().on_heard(msg)
            self.lease_until = self.now + self.lease

    found = hunt(
        lambda seed: demos.without_faults(Late(), code.Monitor()), range(100), demos.PAUSES
    )
    assert "a acknowledged a write" in str(found)
    printed = solved("03-failover", "e1-lease-fix", r"self.lease_until = .*", code)
    assert printed.startswith("No violation found in 100 runs")


def test_only_the_fenced_storage_refuses_the_late_write(code):
    plain, fenced = (demos.paused_worker(kind()) for kind in (code.Storage, code.FencedStorage))
    assert [demos.last_writer(one.run(1)) for one in (plain, fenced)] == ["h1", "h2"]
    trace = plain.run(1, views=True)
    sections = sections_at(trace.views, trace.duration, plain.judge(trace))
    [row] = next(one for one in sections if one["title"] == "Accepted writes")["rows"]
    assert [row["cells"][place][0] for place in row["bad"]] == ["h1, token 1"]


def test_only_the_short_timeout_fails_over_after_two_lost_heartbeats(code):
    short = demos.lost_heartbeats(code.LeasedDatabase(lease=90), code.Monitor(timeout=110))
    usual = demos.lost_heartbeats(code.LeasedDatabase(), code.Monitor())
    assert [one.run(1).shown("b", "state")[-1][1] for one in (short, usual)] == [
        "leader",
        "standby",
    ]


def test_the_playground_shows_both_logs():
    trace = missions.playground(250, 50, 2, False, False, 20).run(1, views=True)
    [logs] = sections_at(trace.views, 1000)
    assert [row["label"] for row in logs["rows"]] == ["a", "b"]
