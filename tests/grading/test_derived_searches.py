"""Lost kinds of message and long backlogs catch what breaks a deadline, and nothing else."""

from dataclasses import replace

import pytest
from labtools import answers
from marked import solution
from search import find, replayed, wrong_answers

from dsviz import Crash, Loss, Restart
from dsviz.check.explorer.mutations import Observed
from dsviz.check.explorer.recipes import SEEDS
from dsviz.errors import DsvizError
from dsviz.grading._diagnosis.blame import with_classes
from dsviz.grading._search import FaultModel, backlogs, lost_kinds
from dsviz.grading.lab import lab_named
from dsviz.grading.run import bounded
from dsviz.grading.source import compiled, executed
from dsviz.grading.variant import variant


def alone(slug, name):
    lab = lab_named(slug)
    return replace(lab, _searches=tuple(one for one in lab._searches if one.name == name))


LOSSES = alone("04-quorum", "repairs, lost kinds")
BACKLOGS = alone("08-leader-follower-replication", "recovery, backlogs")
BUGS = pytest.mark.parametrize(
    ("lab", "name"),
    [(LOSSES, "read_repair_not_retried"), (BACKLOGS, "backs_off_one_entry_per_heartbeat")],
    ids=["lost kinds", "backlogs"],
)


def seeds(lab):
    return [variant(lab, f"a course secret number {n}").hidden_seeds[-1] for n in range(1, 5)]


def reference(lab):
    return executed(compiled(solution(lab).code()))


@BUGS
def test_the_bug_is_found_with_every_secret(lab, name):
    code = wrong_answers(lab)[name]
    assert all(find(lab, code, seed)[1] for seed in seeds(lab))


@BUGS
def test_it_breaks_rule_5_in_a_run_that_the_reference_passes(lab, name):
    code = wrong_answers(lab)[name]
    mark = replayed(lab, code, *find(lab, code, 1)[1:])
    assert (mark.breach, lab.rule(mark.verdict).number) == (True, 5)
    scenario = with_classes(mark.counterexample.scenario, reference(lab))
    trace = bounded(scenario, mark.counterexample.seed)[0]
    assert all(judge(trace).ok for judge in lab._searches[0].properties)


@pytest.mark.parametrize(
    ("lab", "name"),
    [(LOSSES, "backoff_up_to_300_ms"), (LOSSES, "slow_retries"), (BACKLOGS, "unhurried_repair")],
    ids=["backoff", "slow retries", "unhurried repair"],
)
def test_slow_code_that_keeps_the_deadline_passes(lab, name):
    [code] = [one.code() for one in answers("right", lab.slug) if one.name == name]
    assert not any(find(lab, code, seed)[1] for seed in seeds(lab))


def test_every_message_of_a_kind_is_lost_for_the_whole_stretch():
    [search], classes, lost = LOSSES._searches, reference(LOSSES), set()
    calm = search.first(SEEDS)
    scenario = search.scenario(classes, calm)
    seen = Observed(scenario, bounded(scenario, 1)[0], ())
    for seed in range(40):
        plan = search.after(calm, seen, seed)
        (kind, request), [first, *_] = plan.change[1], plan.faults
        assert all(isinstance(fault, Loss) for fault in plan.faults)
        arrived = bounded(search.scenario(classes, plan), 1)[0].select("deliver", kind=kind)
        assert not any(first.at <= one.sent_at < first.ends for one in arrived)
        lost.add((kind, request))
    assert {("store", "read"), ("store", "write")} <= lost


@pytest.mark.parametrize("may_stay_down", [False, True])
def test_after_a_backlog_a_node_stays_down_only_if_the_model_allows_it(may_stay_down):
    [search] = BACKLOGS._searches
    groups = tuple(replace(one, may_stay_down=may_stay_down) for one in search.model.groups)
    search = backlogs(replace(search, model=replace(search.model, groups=groups)), 1)
    for seed in range(20):
        kinds = [type(fault) for fault in search.first(seed).faults]
        assert kinds.count(Crash) - kinds.count(Restart) == may_stay_down


@pytest.mark.parametrize("derive", [backlogs, lost_kinds])
def test_a_model_without_the_fault_is_refused(derive):
    with pytest.raises(DsvizError, match="lets no"):
        derive(replace(LOSSES._searches[0], model=FaultModel((), 10)), 1)
