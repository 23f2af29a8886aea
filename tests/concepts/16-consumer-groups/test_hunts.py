"""``dsviz hunt consumer_groups``: each missing rule is found, and nothing where none is missing."""

import pytest

from dsviz.check.random_search.explore import hunt
from dsviz.concepts.consumer_groups import hunts, runs
from dsviz.concepts.consumer_groups.member import Member
from dsviz.sim.faults import Cut, Pause, PowerLoss

BREAKS = {
    "forgets its generation": "one assignee",
    "takes commits of old generations": "offsets never go back",
    "never evicts": "the group gets on",
    "commits what it fetched": "each record is applied",
    "no fence at the sink": "only the owner acts",
}


def test_each_variant_has_its_rule():
    assert hunts.HUNTS.keys() == {"correct", *BREAKS}


@pytest.mark.parametrize("variant", BREAKS)
def test_a_missing_rule_is_found(variant):
    found = hunt(hunts.HUNTS[variant], range(200), hunts.SCHEDULE, shrink_budget=100)
    assert found.verdict.check == BREAKS[variant]


def test_nothing_is_found_in_the_correct_one():
    assert not hunt(hunts.group, range(60), hunts.SCHEDULE)


@pytest.mark.slow
def test_nothing_is_found_in_the_correct_one_in_two_thousand_runs():
    assert not hunt(hunts.group, range(2000), hunts.SCHEDULE)


# What the hunt has found in the correct one, each by its story ----------------------------------


def violated(*faults, **variant):
    scenario = hunts.group(0, **variant).branch(*faults)
    return [verdict.sentence for verdict in scenario.judge(scenario.run(0)) if not verdict.ok]


def test_who_was_evicted_and_comes_back_may_not_commit_for_its_old_generation():
    assert violated(Pause("c1", at=241, duration=3244), Pause("c1", at=3480, duration=4332)) == []


def test_the_answer_to_an_earlier_join_is_not_taken_for_the_last_one():
    assert violated(Pause("c1", at=240, duration=7818)) == []


def test_a_lost_answer_of_the_broker_is_asked_for_again():
    assert violated(Cut("b", "c3", at=9636, duration=4149)) == []


def test_progress_is_not_asked_for_before_the_only_living_member_is_due_to_join():
    assert violated(PowerLoss(("c1", "c2"), at=2336)) == []
    assert not hunt(hunts.group, [1532], hunts.SCHEDULE)


class NeverJoinsLate(Member):
    def on_timer_begin(self):
        if not self.starts:
            super().on_timer_begin()


@pytest.mark.parametrize(
    ("lost", "variant", "since"),
    [
        (("c1", "c2"), {"coordinator": hunts.NeverEvicts}, "8,000"),
        (("c1", "c2"), {"member": NeverJoinsLate}, "8,000"),
        (("c1",), {"coordinator": hunts.NeverEvicts}, "2,336"),
    ],
)
def test_a_stall_counts_from_when_a_living_member_is_due_to_join(lost, variant, since):
    (sentence,) = violated(PowerLoss(lost, at=2336), **variant)
    assert f"for more than 6,500 ms, starting at {since} ms" in sentence


def test_progress_is_not_asked_for_while_a_fault_lasts():
    broken = Cut("b", "c1", at=5000, duration=24_900)
    scenario = runs.unheard().branch(broken)
    assert all(verdict.ok for verdict in scenario.judge(scenario.run(0, faults=(broken,))))
