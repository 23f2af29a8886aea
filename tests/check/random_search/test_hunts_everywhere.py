"""What a lesson calls correct holds wherever a learner clicks: on every node, with any usual fault.

The hunts of the lessons look where the lesson does; a player lets its learner break everything.
"""

from dataclasses import replace
from functools import partial
from random import Random

import pytest

from dsviz.check.random_search.chaos import USUAL, Schedule
from dsviz.check.random_search.explore import hunt
from dsviz.check.random_search.reduce import parts_of, reduced
from dsviz.check.verdict import holds_for_any_workload
from dsviz.concepts._targets import hunting_grounds, targets
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.lab import Case
from dsviz.sim.node import Client

#: What a promise rests on there, and why it may break.
LEFT_OUT = {
    "consumer_groups": "members do not wait for the sink, which never fails in lesson 16",
    "offset_management": "nor does the consumer of lesson 15",
    "topic_partitioning": "in lesson 14 consumers begin anew after a crash",
    "producer_acks": "Kafka syncs later, so a power loss of all brokers loses records",
    "producer_batching": "the broker of lesson 13 has no disk, and knows only one producer",
}
CORRECT = [
    pytest.param(target, id=f"{target.system}-{target.variant}")
    for system in hunting_grounds()
    if system not in LEFT_OUT
    for target in targets(system)
    if target.variant.startswith("correct")
]


def has_no_disk(target):
    """The store of lesson 01 keeps its list in memory, so a restart does lose it."""
    return (target.system, target.variant) == ("immutability", "correct list")


def unless_erased(check, trace):
    verdict = check(trace)
    return replace(verdict, status="undecided") if verdict.tag == "change lost" else verdict


def as_promised(target, seed):
    """Lesson 07's replicas have no disks. A crash may erase a last copy, but do no other harm."""
    scenario = target.make(seed)
    if target.system != "eventual_consistency":
        return scenario
    return replace(scenario, checks=tuple(partial(unless_erased, one) for one in scenario.checks))


def found(target, seeds):
    stops = ("Crash", "PowerLoss") if has_no_disk(target) else ()
    kinds = tuple(kind for kind in USUAL if kind not in stops)
    return hunt(partial(as_promised, target), seeds, Schedule(kinds, (1, 3), until=0.6))


@pytest.mark.parametrize("target", CORRECT)
def test_what_is_correct_survives_faults_everywhere(target):
    result = found(target, range(50))
    assert not result, result


@pytest.mark.slow
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("target", CORRECT)
def test_what_is_correct_survives_many_faults_everywhere(target):
    assert not found(target, range(1000))


#: Of a site of lesson 07 a crash leaves nothing: it has no disk to recover from.
RECOVERING = [
    one
    for one in CORRECT
    if one.values[0].system != "eventual_consistency" and not has_no_disk(one.values[0])
]


@pytest.mark.parametrize("target", RECOVERING)
def test_what_is_correct_survives_failed_syncs_and_interrupted_recoveries(target):
    recovery = min(25, target.make(0).duration / 40)
    stops = Schedule(("Crash", "PowerLoss", "DiskFailure"), (1, 3), until=0.6, recovery=recovery)
    result = hunt(target.make, range(80), stops)
    assert not result, result


@pytest.mark.parametrize("seeds", [15, pytest.param(1000, marks=pytest.mark.slow)])
@pytest.mark.parametrize("target", RECOVERING)
def test_what_is_correct_survives_torn_writes(target, seeds):
    recovery = min(25, target.make(0).duration / 40)
    tears = Schedule(("PowerLoss",), (1, 3), until=0.6, recovery=recovery, torn=True)
    result = hunt(target.make, range(seeds), tears)
    assert not result, result


@pytest.mark.parametrize("target", CORRECT)
def test_a_check_that_declares_any_workload_holds_for_any_part_of_one(target):
    for seed in range(30):
        random, scenario = Random(seed), target.make(seed)
        scenario = scenario.branch(*target.schedules(scenario, seed) if target.schedules else ())
        parts = (one for one in parts_of(scenario) if one[0] == "fault" or random.random() < 0.6)
        part = reduced(scenario, tuple(parts)).up_to(random.uniform(0.05, 1) * scenario.duration)
        trace = part.run(seed)
        for check in filter(holds_for_any_workload, part.checks):
            assert check(trace).status != "violated", seed


def aimed_at(target, seeds):
    """Return the first violation that the labs' adversary finds, with two faults at each seed."""
    for seed in seeds:
        scenario = target.make(seed)
        short, long = scenario.duration / 100, scenario.duration / 8
        victims = tuple(n for n, node in scenario.nodes.items() if not isinstance(node, Client))
        moves = (Lose(), Repeat(), Late(ms=(short, long)), Freeze((short, long)))
        moves += (Kill((short, long)), Kill((short, long), power=True, torn=True))
        adversary = Adversary(victims, moves, cases=1, until=0.3 * scenario.duration, reach=short)
        [case] = adversary.upon([Case("as scripted", scenario, seed)])
        trace, step = scenario.run(seed), 0
        while attacked := case.attack(trace, step):
            trace, step = attacked.run(seed), step + 1
            for verdict in attacked.judge(trace):
                if verdict.status == "violated":
                    return f"seed {seed}, {trace.faults}: {verdict}"
    return None


@pytest.mark.parametrize("seeds", [12, pytest.param(1000, marks=pytest.mark.slow)])
@pytest.mark.parametrize("target", RECOVERING)
def test_what_is_correct_survives_faults_aimed_at_its_events(target, seeds):
    assert aimed_at(target, range(seeds)) is None


def test_aimed_faults_break_what_is_not_correct():
    [target] = targets("idempotence", "no key")
    assert aimed_at(target, range(12))


def test_such_a_hunt_finds_what_is_not_correct():
    [target] = targets("idempotence", "no key")
    assert found(target, range(12))


def test_lesson_07_reports_an_erased_write_and_no_other_loss_is_excused():
    [correct] = targets("eventual_consistency", "correct")
    erased = hunt(correct.make, range(50), Schedule(USUAL, (1, 3), until=0.6))
    assert "every replica that had it has crashed" in str(erased)
    [skewed] = targets("eventual_consistency", "wall clocks")
    scenario = as_promised(skewed, 0)
    statuses = {one.check: one.status for one in scenario.judge(scenario.run(0))}
    assert statuses["the later write stays"] == "violated"
