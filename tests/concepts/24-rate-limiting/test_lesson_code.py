"""Every number of lesson 24, on the classes that it defines."""

from statistics import fmean, median

import pytest
from lesson_code_support import EditTests, lesson_code, solved

from dsviz import Partition, hunt
from dsviz.concepts._targets import targets
from dsviz.concepts.rate_limiting import checks, demos

CELLS = ("idea-bucket", "idea-code", "e1-fix", "e2-reveal", "e2-fix", "e3-code", "e3-fix")


@pytest.fixture(scope="module")
def code():
    return lesson_code("24-rate-limiting", *CELLS, "idea-fixed", "idea-sliding-code")


def latency(trace, status):
    ended = (op for op in trace.history() if op.status == status and op.call_ms > 3000)
    return fmean(op.return_ms - op.call_ms for op in ended)


@pytest.mark.parametrize(("ms", "most"), [(0, 5), (1000, 15), (60_000, 605)])
def test_a_bucket_admits_the_burst_plus_the_rate(code, ms, most):
    bucket = code.TokenBucket(-60_000)  # idle for a minute, which saves no more than the burst
    waits = [bucket.take(now) for now in range(0, ms + 1, 50) for _ in range(10)]
    assert waits.count(0) == most
    assert waits[-1] == 100


def test_a_clock_that_jumps_backward_takes_no_tokens_away(code):
    assert code.TokenBucket(10_000).take(0) == 0


def test_five_are_admitted_two_are_rejected_and_the_last_finds_tokens(code):
    trace = demos.one_burst(code.Gateway(), code.Backend()).run(1)
    assert [op.status for op in trace.history()] == ["ok"] * 5 + ["fail"] * 2 + ["ok"]
    rejections = [event.data for event in trace.select("deliver", kind="fail")]
    assert [one.reason for one in rejections] == [429, 429]
    # The wait is rounded up, so that a client never returns too early.
    assert [one.retry_after_ms for one in rejections] == pytest.approx([50.5, 40.5], abs=0.5)


def test_local_buckets_triple_the_limit(code):
    local = demos.api(code.Gateway(), code.Backend()).run(1)
    assert checks.admitted_per_s(local, "ann", 1000, 3000) == 30
    assert checks.admitted_per_s(code.shared, "ann", 1000, 3000) == 10
    assert [checks.within_limit(one).status for one in (local, code.shared)] == ["violated", "ok"]


def test_failing_open_fills_the_queue_within_a_second(code):
    queue = code.opened.shown("backend", "queue")
    early, late = (max(length for at, length in queue if at <= ms) for ms in (3000, 11_000))
    assert (late - early) / 8 == pytest.approx(25, abs=1)
    assert checks.succeeded(code.opened, "bob", 2000, 11_000) == 0
    assert 0 < checks.succeeded(code.opened, "bob", 1000, 11_000) <= 10


@pytest.mark.parametrize(
    ("policy", "ann", "bob", "verdicts"),
    [
        ("SharedGateway", 60, 0, ["violated", "violated"]),
        ("FailClosed", 0, 0, ["ok", "violated"]),
        ("LocalFallback", 30, 100, ["violated", "ok"]),
    ],
)
def test_the_three_policies_without_the_store(code, policy, ann, bob, verdicts):
    scenario = demos.api(getattr(code, policy)(), code.Backend(), code.Store(), until=5000)
    trace = scenario.run(1, [Partition("store", at=1000)])
    assert checks.admitted_per_s(trace, "ann", 2000, 5000) == pytest.approx(ann, abs=0.5)
    assert checks.succeeded(trace, "bob", 2000) == bob
    assert [verdict.status for verdict in scenario.judge(trace)] == verdicts


@pytest.fixture(scope="module")
def crowds(code):
    kinds = (code.Backend, code.DeadlineBackend, code.MarginBackend, code.BoundedBackend)
    return [demos.crowd(code.Gateway(), kind()).run(1) for kind in kinds]


def test_goodput_needs_a_margin_or_a_short_queue(crowds):
    goodputs = [checks.goodput(trace, 3000, 10_000) for trace in crowds]
    assert goodputs == pytest.approx([0, 2, 40, 40], abs=2)
    assert goodputs[0] == 0
    assert all(checks.goodput(trace, 2000, 3000) < 5 for trace in crowds[:2])
    for trace in crowds[2:]:
        assert checks.succeeded(trace, "users", 3000, 9000) == pytest.approx(50, abs=4)


def test_the_oldest_unexpired_request_has_too_little_time_left(crowds):
    deadlines = {e.data.number: e.data.deadline for e in crowds[1].select("deliver", kind="work")}
    responses = crowds[1].select("deliver", kind="ok")
    done = [e for e in responses if e.node == "g1" and e.time > 3000]
    assert len(done) / 7 == pytest.approx(40, abs=0.5)
    left = [deadlines[e.data.number] - (e.sent_at - 25) for e in done]
    assert median(left) == pytest.approx(12, abs=3)


def test_a_short_queue_answers_sooner_than_a_margin(crowds):
    margin, bounded = crowds[2:]
    assert latency(margin, "ok") > 450
    assert latency(bounded, "ok") < latency(margin, "ok") / 2
    assert latency(bounded, "fail") == pytest.approx(20)


@pytest.mark.parametrize(("per_s", "success"), [(15, 0), (5, 100)])
def test_recovery_needs_a_third_of_the_capacity(code, per_s, success):
    trace = demos.stall(code.Gateway(), code.Backend(), per_s).run(1)
    assert checks.succeeded(trace, "users", until=1500) == 100
    assert checks.succeeded(trace, "users", 25_000) == success


@pytest.mark.parametrize(("per_s", "grows"), [(15, True), (12, False)])
def test_the_queue_shrinks_only_below_a_third_of_the_capacity(code, per_s, grows):
    queue = (
        demos.stall(code.Gateway(), code.Backend(), per_s, 20_000).run(1).shown("backend", "queue")
    )
    after_the_cut = next(length for at, length in queue if at > 6500)
    assert (queue[-1][1] > after_the_cut) == grows


def test_the_exercise_fails_and_its_solution_recovers(code):
    unsolved = demos.stall(code.Gateway(), code.BoundedBackend(max_queue=100), until=12_000)
    assert checks.succeeded(unsolved.run(1), "users", 6000) < 5
    printed = solved("24-rate-limiting", "e4-fix", r"max_queue = 100.*", code)
    assert int(printed.partition("%")[0]) > 95


def test_a_fixed_window_admits_twice_the_limit_and_a_sliding_one_does_not(code):
    for algorithm, count, status in (
        (code.FixedWindow, 20, "violated"),
        (code.SlidingWindow, 10, "ok"),
        (code.TokenBucket, 6, "ok"),
    ):
        scenario = demos.at_the_boundary(code.Gateway(algorithm=algorithm), code.Backend())
        trace = scenario.run(1)
        assert len(checks.admitted(trace, "ann")) == count
        assert [verdict.status for verdict in scenario.judge(trace)] == [status]


def test_a_sliding_window_weights_the_previous_one(code):
    window = code.SlidingWindow(900)
    assert [window.take(900) for _ in range(10)] == [0] * 10
    assert window.take(1050) > 0
    assert window.used(1050) == 9.5


def test_the_numbers_in_the_quiz_and_the_cards(code):
    bucket = type("Large", (code.TokenBucket,), {"burst": 50})(-60_000)
    assert [bucket.take(now) for now in range(0, 2001, 50) for _ in range(50)].count(0) == 70
    per_minute = {"limit": 100, "window_ms": 60_000}
    fixed = type("Fixed", (code.FixedWindow,), per_minute)(0)
    assert [fixed.take(now) for now in range(59_000, 61_000)].count(0) == 200
    sliding = type("Sliding", (code.SlidingWindow,), per_minute)(0)
    for now in [0] * 80 + [75_000] * 30:
        sliding.take(now)
    assert sliding.used(75_000) == 90


@pytest.mark.parametrize("variant", ["local buckets", "fail open", "local fallback"])
def test_a_hunt_gets_ann_over_her_limit(variant):
    [target] = targets("rate_limiting", variant)
    assert hunt(target.make, range(20), target.schedules)


class TestEdit(EditTests):
    lesson = "24-rate-limiting"
    edit = ("rate, burst = 10, 5", "rate, burst = 5, 5")
    reveals = "e1-reveal"
