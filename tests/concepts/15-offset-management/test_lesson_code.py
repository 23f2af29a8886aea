"""What lesson 15 says about the classes that it defines."""

import pytest
from lesson_code_support import EditTests, lesson_code, solved

from dsviz.concepts.offset_management import cluster, demos, playground, stops
from dsviz.draw.data import sections_at
from dsviz.narration import _locate
from dsviz.sim.faults import Crash, Restart

SLUG = "15-offset-management"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "e1-code", "e2-code", "e3-fix", "e4-code", "e4-fix", "e5-code", "e5-fix")
    return lesson_code(SLUG, *cells, "e2-fix")


def state_at(views, at):
    """Return the two offsets, and the text of every other row."""
    state = {"position": None, "committed": None}
    for section in sections_at(views, at, places=100):
        for row in section["rows"]:
            texts = [cell[0] for cell in row["cells"]]
            if section["kind"] == "table":
                state[texts[0]] = texts[1]
            else:
                state[row["label"]] = " ".join(texts)
                state |= {name.split()[0]: int(name.split()[1]) for name, _ in row["markers"]}
    return state


def at_stops(scenario, narration, *keys):
    run = scenario.run(1, views=True)
    states = [state_at(run.views, at) for at, _ in _locate(narration, run)]
    return [tuple(state.get(key) for key in keys) for state in states]


def offsets(scenario, narration):
    return at_stops(scenario, narration, "position", "committed")


def processed(scenario):
    return demos.processed(scenario.run(1))


def test_the_committed_offset_follows_the_position(code):
    scenario = demos.calm(code.Consumer)
    assert offsets(scenario, stops.CALM) == [(3, 0), (3, 3), (6, 3)]
    assert at_stops(scenario, stops.CALM, "db")[-1] == ("1× 1× 1× 1× – –",)
    assert all(verdict.ok for verdict in scenario.judge(scenario.run(1)))


def test_committing_first_skips_and_committing_afterward_repeats(code):
    first, after = demos.crash(code.CommitFirstConsumer), demos.crash(code.Consumer)
    assert offsets(first, stops.COMMIT_FIRST) == [(6, 6)] * 3
    assert processed(first) == [0, 1, 2, 3]
    assert offsets(after, stops.COMMIT_AFTER) == [(6, 3), (3, 3), (6, 6)]
    assert processed(after) == [0, 1, 2, 3, 3, 4, 5]
    verdicts = [[one.ok for one in each.judge(each.run(1))] for each in (first, after)]
    assert verdicts == [[False, True], [True, False]]


def test_the_highest_finished_offset_skips_the_slow_record(code):
    scenario = demos.slow_record(code.PoolConsumer)
    states = at_stops(scenario, stops.HIGHEST, "committed", "in progress")
    assert states == [(3, "m1 m3"), (6, "m1"), (6, "none")]
    assert processed(scenario) == [0, 2, 3, 4, 5]


def test_only_the_solution_of_the_exercise_skips_nothing(code):
    found = code.hunt(lambda seed: demos.uneven(code.PoolConsumer), range(50), demos.CRASHES)
    assert "skipped m1" in str(found)
    printed = solved(SLUG, "e2-lowest-fix", r"return max.*", code)
    assert printed.startswith("The search found no violation in 50 runs")
    assert "raised" not in printed


def test_after_the_offset_expires_latest_skips_and_earliest_repeats(code):
    latest, earliest = map(demos.long_absence, (code.Consumer, code.EarliestConsumer))
    assert offsets(latest, stops.LATEST) == [(2, 2), (2, None), (5, None)]
    resumed = at_stops(latest, stops.LATEST, "last commit", "reset to latest")
    assert resumed == [("2", None), ("deleted", None), ("deleted", "5")]
    assert processed(latest) == [0, 1, 5]
    assert offsets(earliest, stops.EARLIEST) == [(0, None), (6, 6)]
    assert processed(earliest) == [0, 1, 0, 1, 2, 3, 4, 5]


def test_only_librdkafka_commits_a_record_in_progress(code):
    java, librdkafka = map(demos.one_at_a_time, (code.JavaConsumer, code.LibrdkafkaConsumer))
    assert processed(java) == [0, 1, 2, 3]
    states = at_stops(librdkafka, stops.LIBRDKAFKA, "committed", "in progress")
    assert states[:2] == [(2, "m2"), (3, "m2")]
    assert processed(librdkafka) == [0, 1, 3]
    assert processed(demos.one_at_a_time(code.StoreAfterConsumer)) == [0, 1, 2, 3]


def test_a_poison_message_blocks_until_it_is_dead_lettered(code):
    blocked, fixed = map(demos.poisoned, (code.RetryingConsumer, code.DeadLetterConsumer))
    states = at_stops(blocked, stops.BLOCKED, "committed", "m3 failed")
    assert states == [(3, "1×"), (3, "5×"), (3, "9×")]
    assert processed(blocked) == [0, 1, 2]
    states = at_stops(fixed, stops.DEAD_LETTER, "committed", "m3 failed", "dlq", "in progress")
    assert states == [(3, "2×", None, "m3"), (3, "3×", "m3", "m4"), (6, "3×", "m3", "none")]
    assert processed(fixed) == [0, 1, 2, 4, 5]


def skipped_and_repeated(scenario):
    run = scenario.run(1)
    return demos.skipped(run), demos.repeated(run)


def test_experiment_1_before_skips_and_after_repeats(code):
    assert processed(demos.big_batches(code.CommitFirstConsumer)) == [
        *range(730),
        *range(1000, 1500),
    ]
    assert skipped_and_repeated(demos.big_batches(code.CommitFirstConsumer)) == (270, 0)
    assert skipped_and_repeated(demos.big_batches(code.Consumer)) == (0, 230)


def test_experiment_2_the_highest_finished_offset_loses_a_record(code):
    run = demos.busy_pool(code.PoolConsumer).run(1)
    assert set(range(1000)) - set(demos.processed(run)) == {100}
    assert demos._delivered(run, "committed")[-1][2] == 809
    assert demos.peak_lag(run) < 30
    safe = demos.busy_pool(code.SafePoolConsumer)
    assert skipped_and_repeated(safe) == (0, 708)
    assert demos.peak_lag(safe.run(1)) > 100


def test_experiment_3_a_missing_offset_is_a_decision(code):
    assert skipped_and_repeated(demos.holidays(code.Consumer)) == (801, 0)
    assert skipped_and_repeated(demos.holidays(code.EarliestConsumer)) == (0, 299)


def test_what_a_crash_repeats(code):
    node = cluster._connected(code.Consumer, 10)  # 100 per second, and a commit every 2 seconds
    broker = cluster.Broker(backlog=200, batch_size=200)
    runs = [demos._group("", node, broker, 5000, (at, at + 10)) for at in range(225, 2000, 400)]
    assert sum(skipped_and_repeated(run)[1] for run in runs) / len(runs) == 100


def test_catching_up(code):
    broker = cluster.Broker(backlog=400, arrivals=range(20, 10_000, 20), batch_size=500)
    run = demos._group("", cluster._connected(code.Consumer, 10), broker, 10_000, latency=1).run(1)
    caught_up = next(at for at, _, n in demos._delivered(run, "commit") if n >= 399 + at // 20)
    assert caught_up == pytest.approx(8000, rel=0.02)  # the backlog took 8 seconds to arrive


def test_a_fetch_from_before_a_crash_is_not_answered_after_it(code):
    scenario = playground.Setup({"": code.SafePoolConsumer}).scenario("", 4, 10, "latest", 2000)
    for at in range(400, 422):
        run = scenario.run(1, faults=(Crash("c", 399), Restart("c", at)))
        assert sorted(demos.processed(run)) == list(range(65))


class TestEdit(EditTests):
    lesson = SLUG
    edit = ('self.send("gc", "commit", offset=offset)', "pass")
    reveals = "e1-reveal"
