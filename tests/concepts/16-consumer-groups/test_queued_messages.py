"""A coordinator may queue messages and answers briefly, but a queue does not excuse a bug."""

import pytest
from labtools import answers

from dsviz.concepts.consumer_groups.lab._assignment_properties import balanced
from dsviz.concepts.consumer_groups.lab._cluster import SLOW_SYNC, Partner, coordinated
from dsviz.concepts.consumer_groups.lab._coordinator_properties import commits, one_owner
from dsviz.concepts.consumer_groups.lab._history import told
from dsviz.concepts.consumer_groups.lab._search_properties import even_shares
from dsviz.grading.source import compiled, executed
from dsviz.sim.node import Op

RIGHT = {one.name: one for one in answers("right", "16-consumer-groups")}
HOLD = "self.held.append((msg, status))"


def classes(answer, old="", new=""):
    code = RIGHT[answer].code()
    assert any(old in source for source in code.values())
    return executed(compiled({cell: source.replace(old, new) for cell, source in code.items()}))


def replay(name, seed, answer, *change):
    [search] = [one for one in RIGHT[answer].lab._searches if one.name == name]
    case = search.case(classes(answer, *change), (seed,))
    return case.scenario.run(seed=case.seed)


@pytest.mark.parametrize(
    ("answer", "seed", "old", "new"),
    [
        ("holds_answers", 276951, HOLD, f"if len(self.held) < 10: {HOLD}"),
        ("holds_answers", 276951, HOLD, "self.store_offset = lambda msg: None"),
        ("queues_commits", 1693187, "self.queue += (msg,)", "self.queue = (msg, *self.queue)"),
    ],
    ids=["the answers stop", "the disk is idle", "it is overtaken"],
)
def test_a_commit_may_wait_behind_a_backlog_of_syncs_unless(answer, seed, old, new):
    assert commits(replay("restarts", seed, answer)).ok
    assert "was never answered" in commits(replay("restarts", seed, answer, old, new)).sentence


@pytest.mark.parametrize("seed", [427813, 519209])
def test_a_queued_join_is_a_second_change_but_single_changes_are_still_judged(seed):
    run = "changes", seed, "queues_everything"
    assert balanced(replay(*run)).ok
    assert "would do" in balanced(replay(*run, "[: quota[member]]", "[:0]")).sentence


def test_a_queued_member_may_have_nothing_only_during_its_rebalance():
    run = "coordinator", 184670, "queues_everything"
    assert even_shares(replay(*run)).ok
    assert "c3 has 0" in even_shares(replay(*run, "if moving:", "if False:")).sentence


class Outdated(Partner):
    """A member whose outdated heartbeat arrives just before its handover."""

    def on_revoke(self, msg):
        self.send("coord", "heartbeat", generation=0)
        super().on_revoke(msg)


def handover(*change):
    members = {"c1": Outdated(), "c2": Partner(starts=700)}
    return coordinated(classes("queues_everything", *change), "handover", members, 900).run()


def test_an_assignment_may_be_repeated_while_its_release_is_queued():
    trace = handover()
    assert commits(trace).ok
    assert one_owner(trace).ok


def test_the_next_owner_still_waits_for_the_release_and_gets_its_offset():
    assert "still held it" in one_owner(handover("if not any(", "if True or any(")).sentence
    assert "from offset 0" in commits(handover("self.offsets.get(p, 0)", "0")).sentence


class Flooder(Partner):
    """A member whose last commit waits behind 600 ms of syncs and another member's leave."""

    def on_assign(self, msg):
        super().on_assign(msg)
        if msg.generation == 2:
            self.set_timer("flood", 1000 - self.now, offsets=tuple(range(100, 130)))
            self.set_timer("flood", 1004 - self.now, offsets=(130,))

    def on_timer_flood(self, offsets):
        for offset in offsets:
            self.commit({0: offset})


@pytest.mark.parametrize(("wait", "accepted"), [(8, True), (520, False)])
def test_a_commit_may_become_stale_behind_syncs_but_not_in_an_idle_queue(wait, accepted):
    timer = '"drain", 8', f'"drain", {wait} if self.now > 1000 else 8'
    members = {"c1": Flooder(), "c2": Partner(starts=100, commits=False)}
    leave = Op("go", "", to="c2", at=997)
    made = classes("queues_everything", *timer)
    trace = coordinated(made, "flood", members, 3000, ops=[leave], sync_ms=SLOW_SYNC).run()
    assert any(act.msg.status == "stale_generation" for act in told(trace, "committed"))
    assert commits(trace).ok == accepted
