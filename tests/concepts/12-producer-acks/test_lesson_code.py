"""What lesson 12 says about the classes that it defines."""

import pytest
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz import hunt, laws
from dsviz.concepts.producer_acks import _hunts, checks, demos, stops
from dsviz.draw.data import sections_at
from dsviz.narration import _locate
from dsviz.sim.faults import Crash, Partition

SLUG = "12-producer-acks"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "e1-fix", "e2-code", "e2-fix", "e3-fix", "e4-fix")
    return lesson_code(SLUG, *cells)


def at_stops(scenario, narration):
    """Return the length of each log, and the rows of the two tables, at each stop."""
    trace, found = scenario.run(1, views=True), []
    for at, _ in _locate(narration, trace):
        state = {}
        for section in sections_at(trace.views, at, places=20):
            if section["kind"] == "log":
                state["logs"] = [len(row["cells"]) for row in section["rows"]]
            else:
                state |= {row["cells"][0][0]: row["cells"][1][0] for row in section["rows"]}
        found.append(state)
    return found


def lost(scenario):
    return [op.value for op in checks.lost(scenario.run(1))]


def test_a_record_is_acknowledged_only_when_the_whole_isr_has_it(code):
    states = at_stops(demos.calm(code.Broker(), code.Controller()), stops.CALM)
    assert [state["logs"] for state in states] == [[2, 1, 1], [2, 2, 1], [2, 2, 2], [2, 2, 2]]
    assert [state["acked"] for state in states] == ["m0", "m0", "m0", "m0 m1"]


def test_a_leader_crash_loses_a_record_with_acks_1_but_not_with_acks_all(code):
    one, every = (demos.leader_crash(code.Broker(), code.Controller(), a) for a in (1, "all"))
    assert (lost(one), lost(every)) == (["m2"], [])
    assert at_stops(one, stops.LOST_RECORD)[0]["acked"] == "m0 m1 m2"
    waiting, retried, done = at_stops(every, stops.ACKS_ALL)
    assert (waiting["waiting"], retried["logs"]) == ("m2", [3, 3, 2])
    assert (done["acked"], done["ISR"]) == ("m0 m1 m2", "b2 b3")


def test_waiting_for_a_dead_replica_would_never_acknowledge_the_retry(code):
    class WaitsForEveryReplica(code.Broker):
        def replicated(self):
            return min(self.fetched.get(b, 0) for b in demos.BROKERS if b != self.name)

    history = demos.leader_crash(WaitsForEveryReplica(), code.Controller(), "all").run(1).history()
    assert [op.value for op in history if (op.f, op.status) == ("produce", "ok")] == ["m0", "m1"]


def test_an_isr_of_one_loses_records_unless_there_is_a_minimum(code):
    alone = demos.frozen_followers(code.Broker(), code.UncleanController())
    assert lost(alone) == ["m1", "m2"]
    states = at_stops(alone, stops.ISR_OF_ONE)
    assert [state["leader"] for state in states] == ["b1", "b1", "none", "b2"]
    assert [state["ISR"] for state in states[:2]] == ["b1 b2 b3", "b1"]
    safe = demos.frozen_followers(code.MinIsrBroker(), code.UncleanController())
    assert lost(safe) == []
    state = at_stops(safe, stops.MIN_ISR)[1]
    assert (state["waiting"], state["rejected"], state["logs"]) == ("m1", "m2", [2, 1, 1])


def test_the_last_replica_truncates_its_follower_unless_there_is_an_elr(code):
    unsafe = demos.last_replica(code.MinIsrBroker(), code.Controller())
    assert lost(unsafe) == ["m1", "m2"]
    logs = [state["logs"] for state in at_stops(unsafe, stops.LAST_REPLICA)]
    assert logs == [[3, 3, 1], [4, 3, 1], [1, 3, 1], [1, 1, 1]]
    safe = demos.last_replica(code.MinIsrBroker(), code.ElrController())
    assert lost(safe) == []
    left, down, recovered = at_stops(safe, stops.ELIGIBLE)
    assert (left["ELR"], down["ELR"], recovered["leader"]) == ("b2", "b2", "b2")
    assert recovered["logs"] == [3, 3, 3]


def test_a_record_that_timed_out_is_committed_later(code):
    scenario = demos.impatient_producer(code.MinIsrBroker(), code.Controller())
    assert at_stops(scenario, stops.TIMEOUT)[1]["unknown"] == "m1"
    assert checks.found(scenario.run(1)) == ("m0", "m1")


def test_only_the_idempotent_broker_recognizes_a_retry(code):
    kinds = (code.MinIsrBroker, code.IdempotentBroker)
    plain, idempotent = (demos.lost_acknowledgment(kind(), code.Controller()) for kind in kinds)
    assert at_stops(plain, stops.DUPLICATE)[0]["logs"] == [3, 3, 3]
    assert checks.found(plain.run(1)) == ("m0", "m1", "m2", "m2")
    assert checks.found(idempotent.run(1)) == ("m0", "m1", "m2")
    assert at_stops(idempotent, stops.DEDUPLICATED)[1]["acked"] == "m0 m1 m2"


def test_a_long_freeze_loses_four_seconds_of_records(code):
    assert run_cell(SLUG, "e2-reveal").outcomes == {f"{SLUG}/E2": 4000}
    assert checks.fates(code.safe) == {
        ("stored", "there"): 2000,
        ("refused", "not there"): 3800,
        ("unknown", "not there"): 200,
    }


def test_every_record_that_timed_out_is_in_the_log():
    cell = run_cell(SLUG, "e4-reveal")
    assert (cell.there, cell.gone) == (20, 0)


def test_an_isolated_leader_keeps_acknowledging_only_with_acks_1(code):
    cut = Partition(("b1",), ("b2", "b3", "ctl"), at=110)
    one, every = (
        demos._audited(code.Broker(), code.Controller(), a).branch(cut) for a in (1, "all")
    )
    assert len(lost(one)) > 1
    assert not lost(every)


def test_the_exercise_needs_two_racks_and_not_three_replicas(code):
    two, three = (
        demos.rack_report(code.MinIsrBroker(min_insync_replicas=n), code.UncleanController())
        for n in (2, 3)
    )
    assert ": 0 acknowledged" not in two
    assert "6 of 6" not in three
    printed = solved(SLUG, "e2-racks-fix", r"return len.*", code)
    assert "6 of 6" in printed
    assert ": 0 acknowledged" in printed


def test_the_recipe_survives_the_loss_of_one_broker():
    assert not hunt(_hunts.HUNTS["correct"], range(40), _hunts.SCHEDULE)


def test_a_stalled_high_watermark_is_not_a_loss(code):
    scenario = demos._audited(code.MinIsrBroker(min_insync_replicas=3), code.Controller(), 1)
    assert not lost(scenario.branch(Crash("b3", at=100)))


def test_the_formulas():
    assert pytest.approx(1 - laws.availability(3, 2, 0.99)) == 3 * 0.01**2 * 0.99 + 0.01**3
    rejected = [1 - laws.availability(3, minimum, 0.99) for minimum in (2, 3)]
    assert rejected == pytest.approx([0.0003, 0.03], rel=0.02)


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("if msg.acks == 1:", "if msg.acks != 0:")
    reveals = "e1-reveal"
