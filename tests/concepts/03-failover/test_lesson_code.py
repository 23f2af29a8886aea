"""What lesson 03 says about the classes that it defines."""

from dataclasses import replace

import pytest
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz import Crash
from dsviz.concepts.failover import demos
from dsviz.draw.data import sections_at


@pytest.fixture(scope="module")
def code():
    cells = "idea-code", "e1-fix", "e1-sync-fix", "e2-list", "e2-fenced", "e2-code"
    return lesson_code("03-failover", *cells)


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


def test_each_app_sends_five_orders_during_the_partition(code):
    scenario = demos.partition(code.Database(), code.Monitor())
    [cut] = scenario.faults
    for app in ("c1", "c2"):
        assert sum(0 < op.at - cut.at < cut.duration for op in scenario.nodes[app].operations) == 5
    assert run_cell("03-failover", "e1-reveal").outcomes == {"03-failover/E4": 5}


def test_both_countdowns_start_from_the_same_heartbeat(code):
    class Shown(code.Monitor):
        shows = ("epoch",)

    trace = demos.partition(code.LeasedDatabase(), Shown()).run(1)
    beats = trace.select("deliver", kind="heartbeat", until=410)
    assert [(e.data.sent, e.time) for e in beats if e.data.src == "a"][-1] == (200, 210)
    assert trace.shown("monitor", "epoch")[1] == (410, 2)
    assert 300 + code.LeasedDatabase.lease == 450


def test_a_crash_just_after_the_acknowledgment_loses_x2(code):
    scenario = demos.healthy(code.LeasedDatabase(), code.Monitor())
    [acked] = [op.return_ms for op in scenario.run(1).history() if op.value == "x2"]
    assert lost(scenario) == []
    assert lost(replace(scenario, faults=(Crash("a", at=acked),))) == ["x2"]


def test_a_frozen_leader_overwrites_the_list_unless_it_is_fenced(code):
    plain, fenced = (
        demos.freeze(code.PackingDatabase(), code.Monitor(), kind()).run(1)
        for kind in (code.Storage, code.FencedStorage)
    )
    assert [demos.last_writer(one) for one in (plain, fenced)] == ["a", "b"]
    assert [demos.tokens_never_decrease(one).status for one in (plain, fenced)] == [
        "violated",
        "ok",
    ]
    lists = plain.select("deliver", "storage", "write")
    assert [(e.data.content, e.data.token) for e in lists] == [("x1 and y1", 2), ("x1", 1)]
    assert plain.select("deliver", "a", "write")[0].time == 95
    assert (plain.faults[0].duration, lists[-1].time - demos.HOP) == (400, 502)


def test_only_the_fenced_storage_refuses_the_late_write(code):
    plain, fenced = (
        demos.shared_storage(code.LockService(), code.Worker, kind())
        for kind in (code.Storage, code.FencedStorage)
    )
    assert [demos.last_writer(one.run(1)) for one in (plain, fenced)] == ["h1", "h2"]
    trace = plain.run(1, views=True)
    checked = next(at for at, now in trace.shown("h1", "doing") if now == "trusts its lease")
    assert round(checked) == 42
    assert int(trace.select("deliver", kind="write")[-1].time) == 346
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


def test_a_long_partition_loses_200_writes(code):
    kinds = (code.Database, code.LeasedDatabase, code.SynchronousDatabase)
    plain, leased, sync = (demos.long_partition(kind(), code.Monitor()).run(1) for kind in kinds)
    assert [len(demos.lost(one)) for one in (plain, leased, sync)] == [200, 1, 0]
    (_, ends, _), (begins, _, _) = demos.leaders(plain)
    assert 19_500 < ends - begins < 20_000
    acks = [op.return_ms for op in sync.history() if op.status == "ok"]
    assert min(at for at in acks if at > begins) > ends


def test_false_alarms_in_an_hour(code):
    def alarms(timeout, burst=0):
        nodes = code.Database(interval=500), code.Monitor(timeout=timeout)
        return demos.failovers(demos.lossy_network(*nodes, burst=burst).run(2))

    assert run_cell("03-failover", "e3-reveal").outcomes == {"03-failover/E3": 61}
    assert alarms(1600) == pytest.approx(6.5, abs=4)
    assert [alarms(2100), alarms(2100, burst=2000)] == [0, 180]


def test_detection_takes_the_timeout_less_half_an_interval(code):
    class Shown(code.Monitor):
        shows = ("epoch",)

    run = demos.crash(code.Database(), Shown()).run
    took = [run(1, [Crash("a", at)]).shown("monitor", "epoch")[1][0] - at for at in (215, 225, 235)]
    assert sum(took) / 3 == 200 - 50 / 2 + demos.HOP


def test_the_exercise_fails_and_its_solution_passes(code):
    given = run_cell("03-failover", "e3-standby-fix").MyMonitor()
    assert demos.failovers(demos.isolated_monitor(code.Database(), given).run(1)) == 5
    printed = solved("03-failover", "e3-standby-fix", r"promote = True.*", code)
    assert "0 (goal: 0)" in printed
    assert "1 (goal: 1)" in printed


class TestEdit(EditTests):
    lesson = "03-failover"
    edit = ('self.reply(msg, "ok")', "pass")
    reveals = "e1-reveal"
