"""What the capstone's given code and reference do beyond the graded rules."""

from dataclasses import replace

import pytest
from marked import solution

from dsviz.check.timeline import timeline
from dsviz.dives.your_own_etcd.lab import _situations as runs
from dsviz.dives.your_own_etcd.lab._cluster import SERVERS, bursts, mixed
from dsviz.dives.your_own_etcd.lab._properties import JUDGED
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Partition, PowerLoss, Restart

CODE = executed(compiled(solution(lab_named("F-your-own-etcd")).code()))
Entry, Log, Store = CODE["Entry"], CODE["Log"], CODE["Store"]


def sent(trace, kind):
    return [step for step in timeline(trace) if step.sends(kind)]


def test_a_compacted_log_keeps_its_indexes_and_tracks_changes():
    plain, log = [Entry(term, None) for term in range(1, 9)], Log()
    log += plain
    log.saved = 8
    log.compact(3)
    assert (len(log), log.compacted_term, log[3], log[-1]) == (8, 3, plain[3], plain[-1])
    for one in (plain, log):
        one.pop()
        del one[6:]
        one[5:] = [Entry(9, "a"), Entry(9, "b")]
    assert (log[3:], log[5:4], log.saved) == (plain[3:], [], 5)
    with pytest.raises(IndexError, match="entry 3 has been compacted"):
        log[2:]


def test_neither_a_dead_nor_a_healthy_follower_is_sent_a_snapshot():
    trace = mixed(CODE, 1, 600).run(1, [Crash("s3", 70)])
    assert not sent(trace, "install_snapshot")
    to_s3 = [step.data for step in sent(trace, "append_entries") if step.data.dst == "s3"]
    assert len(to_s3) <= trace.duration / 20
    assert not to_s3[-1].entries


def test_messages_and_an_isolated_leaders_log_are_bounded():
    for option in ("max_entries", "max_uncommitted"):
        scenario = bursts(CODE, 1, 0).with_nodes(s1=Store(**{option: 10}))
        trace = scenario.run(1, [Partition(("s1",), ("s2", "s3"), 90, 500)])
        assert max(len(step.data.entries) for step in sent(trace, "append_entries")) == 10


def test_a_crash_at_each_disk_call_of_an_install_and_a_later_power_loss_lose_nothing():
    case = next(runs.LEFT_BEHIND.cases(runs.RUNS, CODE, 1))
    [install] = case.scenario.run(1).select("deliver", kind="install_snapshot")
    for delay in (0.5, 1.5, 2.5):
        at = install.time + delay
        faults = (Crash("s3", at), Restart("s3", at + 1), PowerLoss(SERVERS, at + 30))
        scenario = case.scenario.branch(*faults, *(Restart(s, at + 31) for s in ("s2", "s3")))
        trace = replace(scenario, duration=at + 700).run(1)
        assert [one.sentence for judge in JUDGED if not (one := judge(trace)).ok] == []
