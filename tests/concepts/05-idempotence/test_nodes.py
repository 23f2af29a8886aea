"""Every number of lesson 05, at its default seed and over a sweep."""

from statistics import fmean

import pytest

from dsviz.check.random_search.explore import hunt
from dsviz.concepts._targets import targets
from dsviz.concepts.idempotence import checks, laws, runs
from dsviz.sim.faults import Duplicate


def booked(scenario, seed=1):
    return sum(checks.bookings(scenario.run(seed)).values())


def test_experiment_1_every_lost_answer_is_a_second_booking():
    assert checks.extra(runs.lost_replies().run(1)) == pytest.approx(111, abs=25)
    found = [checks.extra(runs.lost_replies().run(seed)) for seed in range(10, 18)]
    assert fmean(found) == pytest.approx(111, abs=12)


def test_experiment_1_a_memory_of_its_own_helps_half_the_time():
    found = [checks.extra(runs.lost_replies(remembers=True).run(seed)) for seed in range(1, 9)]
    assert fmean(found) == pytest.approx(53, abs=8)


def test_experiment_1_key_and_booking_together_are_exact():
    for seed in range(1, 9):
        times = checks.bookings(runs.lost_replies(["note_and_book"]).run(seed))
        assert len(times) == 1000
        assert set(times.values()) == {1}


@pytest.mark.parametrize(
    ("order", "times"), [("booking first", (2, 2)), ("key first", (1, 0)), ("both at once", (1, 1))]
)
def test_experiment_2_no_order_survives_both_mishaps(order, times):
    assert [runs.mishaps(order, seed) for seed in range(5)] == [times] * 5


def test_experiment_3_a_late_copy_brings_an_old_value_back():
    for seed in range(3):
        assert runs.late_wish().run(seed).shown("card", "limit")[-1][1] == 50
        assert runs.late_wish(compares=True).run(seed).shown("card", "limit")[-1][1] == 80


@pytest.mark.parametrize(("after", "times"), [(59_000, 1), (61_000, 2)])
def test_experiment_3_a_key_must_outlive_every_copy(after, times):
    assert [booked(runs.late_copy(after, keeps=60_000), seed) for seed in range(3)] == [times] * 3


@pytest.mark.parametrize(("charge", "times"), [("charge", 2), ("charge_once", 1)])
def test_experiment_4_the_psp_needs_a_key_of_its_own(charge, times):
    assert [booked(runs.card_charged(charge), seed) for seed in range(5)] == [times] * 5


def test_the_same_key_gets_the_same_answer():
    twice = [Duplicate(1.0, src="c1")]
    trace = runs.shop("twice", ["note_and_book"], twice, payments=20, loss=0.3).run(1)
    answers = {}
    for event in trace.select("deliver", kind="done"):
        answers.setdefault(event.data.books, event.data.value)
    told = [op for op in trace.history() if op.status == "ok"]
    assert len(told) == 20
    assert all(op.result == answers[op.key] for op in told)


def test_a_key_is_good_for_one_payment():
    scenario = runs.shop("reused", ["note_and_book"], payments=2)
    client = scenario.nodes["c1"]
    first, second = client.operations
    reused = type(second)("pay", first.key, 90, "api2", second.at)
    client.operations = (first, reused)
    trace = scenario.run(1)
    assert [op.status for op in trace.history()] == ["ok", "fail"]
    assert checks.bookings(trace) == {first.key: 1}


@pytest.mark.parametrize("variant", ["correct", "correct charge"])
def test_the_correct_ones_survive_faults_made_by_chance(variant):
    [target] = targets("idempotence", variant, 1)
    assert not hunt(target.make, range(60), target.schedules)


@pytest.mark.parametrize(
    "variant",
    ["no key", "key in memory", "booking first", "key first", "charge without a key"],
)
def test_each_missing_rule_is_found(variant):
    [target] = targets("idempotence", variant, 1)
    assert hunt(target.make, range(400), target.schedules)


@pytest.mark.parametrize("loss", [0.05, 0.1, 0.2])
def test_law_a_request_is_done_until_an_answer_arrives(loss):
    _, [mean], [low], [high] = runs.repeated([loss], payments=10_000)
    law = laws.executions(loss) - 1
    assert mean == pytest.approx(law, rel=0.1)
    assert low < law < high


def test_law_published_values():
    repeats = [laws.executions(loss) - 1 for loss in (0.01, 0.05, 0.1, 0.2)]
    assert repeats == pytest.approx([0.0101, 0.0526, 0.111, 0.25], abs=5e-4)
    assert laws.attempts(0.1) == pytest.approx(1.235, abs=1e-3)
    assert laws.false_positives(10, 7) == pytest.approx(0.0082, abs=1e-4)


@pytest.mark.parametrize("keeps", [500, 2000])
def test_law_keys_are_rate_times_time(keeps):
    most = max(count for _, count in runs.keys_over_time(keeps))
    assert most == pytest.approx(laws.keys_kept(50, keeps), rel=0.05)


def test_golden_transcript(golden):
    """Readable: after a change look at the difference, and commit only what you understand."""
    golden("a-lost-answer", runs.one_lost_reply().run(1).transcript())
    golden("the-card-is-charged", runs.card_charged().run(1).transcript(until=700))
