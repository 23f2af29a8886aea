"""What the notebooks of deep dive D say about the code on their pages."""

from collections import Counter

import pytest
from game_day_support import INCIDENTS, check_the_player
from lesson_code_support import lesson_code, solved

from dsviz.dives.stream_processor import backpressure, runs, sink, windows
from dsviz.dives.stream_processor.job import Job
from dsviz.dives.stream_processor.nodes import WORKERS
from dsviz.sim.faults import Delay

FOLDER = "deep-dives/D-stream-processor"


@pytest.fixture(scope="module")
def design():
    cells = ("capacity", "capacity-checkpoints", "rescale-code", "rescale-fix", "limit-code")
    return lesson_code(f"{FOLDER}/0-design-it", *cells)


@pytest.fixture(scope="module")
def build():
    cells = ("parts-code", "time-code", "idle-fix", "pressure-code", "overtake-code")
    return lesson_code(f"{FOLDER}/1-build-it", *cells, "overtake-fix", "commit-code", "commit-fix")


@pytest.fixture(scope="module")
def day():
    return runs.game_day().run(2)


def shown_at(trace, node, name, at):
    return [value for time, value in trace.shown(node, name) if time <= at][-1]


def test_the_capacity_estimate(design):
    assert [round(design.recovery_seconds(n) / 60, 1) for n in (12, 16, 20)] == [12.2, 4.4, 2.8]
    assert round(design.state_mb / 12 / design.download_mb) == 83
    assert (design.state_mb, design.state_mb / 16) == (200_000, 12_500)
    assert design.state_mb / design.tasks / design.upload_mb == 62.5
    assert design.latency == 16


def test_the_default_heartbeat_timeout_misses_the_requirement(design, monkeypatch):
    monkeypatch.setitem(design.recovery_seconds.__globals__, "restart", 50)
    assert round(design.recovery_seconds(16) / 60, 1) == 5.3


def test_key_groups_keep_a_restore_small_and_limit_the_parallelism(design):
    owners = (design.by_modulo, design.by_key_group)
    assert [design.files_needed(owner, 16, 17) for owner in owners] == [16, 2]
    assert design.busiest_share(64) == design.busiest_share(100) == 2 / 128
    groups = Counter(group * 100 // 128 for group in range(128))
    assert Counter(groups.values()) == {1: 72, 2: 28}
    assert design.busiest_share(100, 720) / design.busiest_share(64, 720) == pytest.approx(2 / 3)


def test_results_wait_for_their_checkpoint(build):
    run = build.card_counter().run(1)
    assert [shown_at(run, "out", "stable", at) for at in (499, 503, 515)] == [0, 0, 22]
    barriers = run.select("deliver", kind="barrier")
    assert [event.time for event in barriers][:4] == [504] * 4
    waits = [runs.waits(build.card_counter(every, 6000).run(1)) for every in (500, 2000)]
    assert [round(wait) for wait in waits] == [312, 1054]


def test_the_bound_trades_latency_for_completeness(build):
    traces = [windows.payments(build.WindowCounter(bound=n)).run(1) for n in (0, 5, 10)]
    assert [windows.results(one)[0] for one in traces] == [(0, 4, 12), (0, 5, 17), (0, 6, 22)]
    assert [shown_at(traces[1], "op", "watermark", at) for at, _, _ in windows.LATE] == [6, 10, 10]


def test_allowed_lateness_corrects_the_first_window(build):
    said = solved(f"{FOLDER}/1-build-it", "own-fix", r"self\.dropped.*# change this", build)
    assert said.splitlines()[:2] == [
        "second 17: the window from 0 to 10 has 5 payments",
        "second 19: the window from 0 to 10 has 6 payments",
    ]


def test_an_idle_partition_holds_the_watermark_until_it_is_left_out(build):
    stuck = windows.payments(build.WindowCounter(), idle=True).run(1)
    assert windows.results(stuck) == []
    assert [shown_at(stuck, "op", "watermark", at) for at, _, _ in windows.STUCK] == [0, 1]
    assert [second for _, _, second in build.fired] == [17, 27]


def test_a_barrier_waits_in_the_queue_or_must_save_what_it_overtakes(build):
    operators = (*build.operators.values(), build.OvertakingOperator())
    traces = [backpressure.slow_operator(operator).run(1) for operator in operators]
    assert [backpressure.duration(one) for one in traces] == [496, 96, 6, 6]
    assert [backpressure.counted(one) for one in traces] == [20, 20, 20, 10]
    counts = [shown_at(traces[0], "op", "count", at) for at, _, _ in backpressure.ALIGNED]
    assert counts == [4, 9, 14]
    for at, _, _ in backpressure.OVERTAKEN:
        assert shown_at(traces[3], "op", "count", at) == 4
    assert [event.data.offset for event in traces[3].select("deliver", kind="offset")] == [14]


def test_a_restored_sink_must_commit_what_the_checkpoint_names(build):
    sinks = (build.TwoPhaseSink(), build.RecoveringSink())
    lossy, right = (sink.crash_before_commit(one).run(1) for one in sinks)
    assert [shown_at(lossy, "out", "visible", at) for at, _, _ in sink.ABORTED] == [3, 3, 6]
    assert [shown_at(right, "out", "visible", at) for at, _, _ in sink.RECOVERED] == [6, 9]
    written = [event.data.tx for event in right.select("deliver", kind="write")]
    assert written == ["a1"] * 3 + ["a2"] * 3 + ["a3"] + ["b1"] * 3


def test_what_the_dashboards_show(day):
    lines = runs.dashboard(day, "G5")["lines"]

    def oldest(since, until):
        return max(age for at, age in lines["checkpoint age, ms"] if since <= at < until)

    assert oldest(1000, 3000) < 500
    assert oldest(7000, 11_000) < 500
    assert round(oldest(18_000, 21_000), -2) == 1300
    assert oldest(22_500, 28_000) < 500
    assert [shown_at(day, "ctl", "epoch", end) - 1 for _, end, _ in runs.INCIDENTS.values()] == [
        1,
        2,
        2,
        3,
        3,
    ]
    times = [at for at, _ in runs.seen(day)]
    gap = min(at for at in times if at > 23_200) - max(at for at in times if at <= 23_200)
    assert gap == 3450


def test_a_delay_above_the_checkpoint_timeout_causes_a_restart_loop():
    slow = [Delay(900, "s2", worker, 0, 6000) for worker in WORKERS]
    run = runs.job("slow", slow, 4000, ctl=Job(gives_up=700)).run(1)
    assert run.shown("ctl", "checkpoint")[-1][1] == 0
    assert run.shown("ctl", "epoch")[-1][1] > 3


@pytest.mark.parametrize("incident", INCIDENTS)
def test_the_player_of_an_incident_shows_all_its_stops(incident):
    violated = {"G5": ["results are right"]}
    check_the_player(FOLDER, incident, violated.get(incident, ()))
