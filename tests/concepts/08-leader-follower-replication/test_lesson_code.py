"""What lesson 08 says about the classes that it defines."""

from random import Random
from statistics import fmean

import pytest
from formulas import leader_follower_replication as formulas
from lesson_code_support import EditTests, lesson_code, solved

from dsviz import hunt
from dsviz.concepts.leader_follower_replication import _hunts, demos
from dsviz.draw.data import sections_at
from dsviz.sim.faults import Crash, Cut, Restart

SLUG = "08-leader-follower-replication"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "e1-semi-sync", "e2-code", "e3-code", "e3-fix-compare", "e1-levels-code")
    return lesson_code(SLUG, *cells)


@pytest.fixture(scope="module")
def levels(code):
    """A crash and a power loss for each acknowledgment level."""
    kinds = (code.Replica, code.LazyReplica, code.SemiSyncReplica)
    return [[demos.busy_crash(kind(), power).run(1) for power in (False, True)] for kind in kinds]


@pytest.fixture(scope="module")
def query(code):
    return demos.busy_query(code.BusyReplica(waits_for=2, apply_ms=5)).run(1)


def logs(scenario, at):
    """Return how many entries each server has stored and applied."""
    tracks = [track for track in scenario.run(1, views=True).views if track["title"] == "Logs"]
    [section] = sections_at(tracks, at, places=20)
    return [(len(row["cells"]), row["solid"]) for row in section["rows"]]


def status(scenario):
    return scenario.judge(scenario.run(1))[0].status


def unanswered(trace):
    return [op.value for op in trace.history() if op.status != "ok"]


def test_the_followers_trail_and_catch_up(code):
    scenario = demos.calm(code.Replica())
    assert [stored for stored, _ in logs(scenario, 152)] == [4, 3, 2]
    assert logs(scenario, 340) == [(4, 4)] * 3


def test_both_leaders_take_w5_with_them_but_only_one_acknowledged_it(code):
    runs = [demos.crash(kind()) for kind in (code.Replica, code.SemiSyncReplica)]
    assert [logs(one, 260)[:2] for one in runs] == [[(5, 5), (4, 4)]] * 2
    assert [status(one) for one in runs] == ["violated", "ok"]
    assert unanswered(runs[1].run(1)) == ["w4", "w5"]


def test_experiment_1_what_each_promise_survives(levels):
    assert [[len(demos.lost(run)) for run in runs] for runs in levels] == [
        [19, 19],
        [0, 25],
        [0, 0],
    ]


def test_experiment_1_what_each_promise_costs(levels):
    none, written, flushed = (int(demos.write_latency(run).split()[0]) for run, _ in levels)
    assert flushed == written + 1 > 5 * none


def test_law_the_loss_is_rate_times_lag(levels):
    crash = levels[0][0]
    fetched = max(e.time for e in crash.select("deliver", kind="fetch") if e.peer == "f1")
    assert crash.faults[0].at - fetched == pytest.approx(40, abs=1)
    assert len(demos.lost(crash)) == pytest.approx(formulas.lost_at_failover(500, 40), abs=1)


def test_a_fixed_successor_is_unsafe_and_the_longest_log_is_safe(code):
    scenario = demos.promotion(code.SemiSyncReplica(), code.SemiSyncReplica(), lambda lsns: "f1")
    found = hunt(lambda seed: scenario, range(100), demos.CRASHES)
    assert "promoting server B would lose" in str(found)
    printed = solved(SLUG, "e1-promote-fix", r'return "f1".*', code)
    assert printed.startswith("The search found no violation in 100 runs")


@pytest.mark.parametrize("variant", ["asynchronous", "one follower", "not flushed"])
def test_a_hunt_finds_an_unsafe_promotion(variant):
    assert hunt(_hunts.HUNTS[variant], range(300), _hunts.SCHEDULE)


def test_experiment_2_flushed_and_not_yet_seen(query):
    acknowledged = {op.result: op.return_ms for op in query.history() if op.f == "write"}
    reads = [op for op in query.history() if op.f == "read"]
    assert all(acknowledged[op.value] < op.call_ms for op in reads)
    assert (demos.stale_reads(query), len(reads)) == (19, 39)


def test_the_close_up_reads_after_the_acknowledgment(code):
    scenario = demos.query_close_up(code.BusyReplica(waits_for=2, apply_ms=5))
    *earlier, read = scenario.run(1).history()
    assert all(op.return_ms < read.call_ms for op in earlier)
    assert (read.result, status(scenario)) == ("w1", "violated")


def test_the_verdict_calls_f1_the_leader_only_if_it_was_promoted(code):
    cut_off = demos._steady(code.SemiSyncReplica()).run(1, faults=(Cut("L", "f1", at=200),))
    assert "Promoting f1 would lose it" in str(demos.acked_writes_survive(cut_off))
    promoted = demos.two_crashes(code.CautiousReplica()).run(1)
    assert "f1, which is promoted at 210 ms, does not have it" in str(
        demos.acked_writes_survive(promoted)
    )


def test_law_a_backlog_drains(query):
    backlog = demos.backlog(query)
    assert max(count for _, count in backlog) == pytest.approx(100, abs=5)
    over = [at for at, count in backlog if count > 6][-1]
    assert over - 2000 == pytest.approx(formulas.drain_ms(100, 100, 200), rel=0.1)


def test_experiment_3_a_log_cut_at_the_commit_point(code):
    runs = [demos.two_crashes(kind()) for kind in (code.CautiousReplica, code.EpochReplica)]
    assert [one.run(1).history()[-1].result for one in runs] == ["w1", "w2"]
    assert [status(one) for one in runs] == ["violated", "ok"]


def test_the_cautious_follower_deletes_a_write_that_was_acknowledged(code):
    trace = demos.two_crashes(code.CautiousReplica()).run(1)
    assert [lsn for _, lsn in trace.shown("f1", "lsn")][-2:] == [2, 1]
    assert [op.value for op in demos.lost(trace)] == ["w2"]


@pytest.mark.parametrize("back", [190, 300], ids=["before w4", "after w4"])
def test_the_former_leader_truncates_only_w3(code, back):
    scenario = demos.two_crashes(code.EpochReplica(), rejoin=True)
    faults = (Crash("f1", 138), Crash("L", 170), Restart("f1", 180), Restart("L", back))
    trace = scenario.run(1, faults=faults)
    assert [lsn for _, lsn in trace.shown("L", "lsn")][-3:] == [3, 2, 3]
    assert unanswered(trace) == ["w3"]


def test_law_who_is_waited_for():
    random = Random(0)
    replies = [sorted(random.expovariate(0.1) for _ in range(3)) for _ in range(5000)]
    for count, ms in ((1, 3.3), (2, 8.3)):
        assert round(formulas.waits_for(count, 3, 10), 1) == ms
        assert fmean(times[count - 1] for times in replies) == pytest.approx(ms, rel=0.05)


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("self.log[msg.lsn :]", "self.log[msg.lsn : -1]")
    reveals = "e1-reveal"
