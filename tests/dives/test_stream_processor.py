"""Deep dive D: each number that its notebooks show, at their seed and over others."""

from statistics import fmean

import pytest
from lesson_engines_support import EngineTests

from dsviz.check.random_search.explore import hunt
from dsviz.concepts.event_sourcing.checks import SENT
from dsviz.dives.stream_processor import hunts, runs
from dsviz.dives.stream_processor.job import Job
from dsviz.dives.stream_processor.nodes import Results, Worker
from dsviz.dives.stream_processor.runs import job, waits
from dsviz.sim.faults import Crash, Cut, Restart
from dsviz.trace import Trace

RATE = 0.05  # payments a ms


def read_again(trace: Trace) -> int:
    """Return how many payments were dealt out more than once."""
    dealt = [
        (row.data.src, row.data.offset)
        for row in trace
        if row.what in SENT and row.data.kind == "payment"
    ]
    return len(dealt) - len({*dealt})


def intervals(every: float) -> tuple[float, float]:
    """Return (ms until a result is seen, payments read again after a crash), on average.

    `every` is the time between two checkpoints. The crashes are spread over one such time.
    """
    calm = job("calm", until=6000, rest=every + 500, ctl=Job(every=every)).run(seed=1)
    moments = [2 * every + 100 + every * place / 10 for place in range(10)]
    crashes = (
        job(
            "crash",
            [Crash("ctl", at), Restart("ctl", at + 10)],
            at + 200,
            100,
            ctl=Job(every=every),
        )
        for at in moments
    )
    return waits(calm), fmean(read_again(one.run(seed=1)) for one in crashes)


def count(scenario, promise, seed=1):
    return len(runs.broken(scenario.run(seed))[promise])


@pytest.mark.parametrize(
    ("make", "promise", "times"),
    [
        (runs.crash, "a payment has one result", 27),
        (runs.slow_source, "a payment has one result", 10),
        (runs.slow_source, "each count is right", 3),
        (runs.deaf_log, "no payment is left out", 4),  # half of 50 a second × 0.2 s
        (runs.silent_job, "no payment is left out", 25),  # one checkpoint: 50 a second × 0.5 s
    ],
)
def test_what_is_wrong_without_a_piece_and_never_with_it(make, promise, times):
    assert count(make(False), promise) == times
    for seed in range(1, 4):
        assert count(make(False), promise, seed)
        assert not any(runs.broken(make(True).run(seed)).values())


@pytest.mark.parametrize("at", range(2100, 2500, 100))
def test_results_are_doubled_that_came_since_the_checkpoint(at):
    """w1 writes half of them until it dies; w2 goes on until the job begins anew."""
    doubled = count(runs.crash(False, at), "a payment has one result")
    begins = next(
        time for time, epoch in runs.crash(at=at).run(1).shown("ctl", "epoch") if epoch == 2
    )
    expected = RATE / 2 * (at - 2000) + RATE / 2 * (begins - 2000)
    assert abs(doubled - expected) <= 3


@pytest.mark.parametrize(
    ("every", "wait", "again"), [(100, 114, 6), (500, 312, 18), (2000, 1054, 54)]
)
def test_half_of_the_time_between_checkpoints_is_the_price(every, wait, again):
    """A result waits for its checkpoint, and after a crash what came since is read again."""
    found = intervals(every)
    assert tuple(map(round, found)) == (wait, again)
    assert 0 < found[0] - every / 2 < 70
    assert 0 < found[1] - RATE * every / 2 < 6


@pytest.mark.parametrize("name", hunts.HUNTS)
def test_only_the_whole_job_survives_the_hunt(name):
    found = hunt(hunts.HUNTS[name], range(40), hunts.trouble, shrink_budget=0)
    assert bool(found) == (name != "whole"), found


def test_what_one_finds_who_changes_the_job():
    crashes = [Crash("w1", at=2450), Crash("w2", at=2700)]
    alone = runs.job("one worker is left", crashes).run(1)
    assert (len(runs.seen(alone)), len(alone.history())) == (97, 147)
    assert round(runs.waits(runs.job("often", ctl=Job(every=50)).run(1))) == 84


CORRECT = "Missing results: 0. Duplicates: 0. Wrong counts: 0."
COST = {
    "G1": f"{CORRECT} Slowest result: 1,054 ms.",
    "G2": f"{CORRECT} Slowest result: 554 ms.",
    "G3": f"{CORRECT} Slowest result: 1,954 ms.",
    "G4": f"{CORRECT} Slowest result: 1,354 ms.",
    "G5": "Missing results: 75. Duplicates: 0. Wrong counts: 0. No result arrived for 3,450 ms. "
    "Slowest result: 2,004 ms.",
}


def test_what_each_incident_of_the_game_day_costs():
    run = runs.game_day().run(2)
    assert {incident: runs.cost(run, incident) for incident in runs.INCIDENTS} == COST
    torn, *lost = [row[5] for row in run.rows if row[2] == "log"]
    assert torn == "a checkpoint file failed its checksum"
    assert lost[0] == "results of checkpoint 42, part 0, are lost"
    assert len(lost) == 6  # three checkpoints of two workers: 75 payments


@pytest.mark.parametrize(
    ("incident", "other", "told"),
    [
        (
            "G1",
            {"worker": Worker(transactions=False)},
            "0. Duplicates: 22. Wrong counts: 0. Slowest result: 154 ms.",
        ),
        ("G3", {"ctl": Job(gives_up=700)}, f"{CORRECT} Slowest result: 2,554 ms."),
        (
            "G4",
            {"ctl": Job(keeps=1)},
            "0. Duplicates: 922. Wrong counts: 0. Slowest result: 1,374 ms.",
        ),
        ("G5", {"out": Results(limit=60_000)}, f"{CORRECT} Slowest result: 3,504 ms."),
    ],
)
def test_what_the_same_day_costs_another_job(incident, other, told):
    assert runs.cost(runs.game_day(**other).run(2), incident).endswith(told)


def test_the_results_of_a_worker_that_was_replaced_are_refused():
    run = runs.game_day().run(2)
    written = [row for row in run.rows if row[2] == "deliver" and row[5].kind == "produce"]
    late = [row[5].value for row in written if row[5].src == "w2" and 9800 < row[0] < 9810]
    assert late
    assert {result.transaction[1] for result in late} == {2}  # and epoch 3 has begun
    known = {(one.payment, one.uses) for _, one in runs.seen(run)}
    assert len(known) == len(runs.seen(run))


def test_the_power_fails_in_checkpoint_35_and_the_job_takes_the_one_before():
    run = runs.game_day().up_to(19_400).run(2)
    assert run.shown("ctl", "checkpoint")[-2:] == [(18_508, 34), (19_300, 34)]


def test_the_age_of_the_checkpoint_is_known_in_the_quiet_moment():
    ages = runs.dashboard(runs.game_day().up_to(5000).run(2), "G1")["lines"]["checkpoint age, ms"]
    assert ages[0][0] <= 1000


@pytest.mark.parametrize(("outage", "loses"), [(1000, False), (2100, True)])
def test_an_outage_of_the_limit_less_two_checkpoints_loses_nothing(outage, loses):
    for at in (1001, 1010, 1300, 1490):
        cut = runs.job("cut", [Cut("ctl", "out", at, outage)], 4000, out=Results(limit=2000))
        assert bool(count(cut, "no payment is left out")) == loses


class TestPostgres(EngineTests):
    lesson = "deep-dives/D-stream-processor/2-game-day"

    def test_a_prepared_transaction_outlives_the_server(self):
        told = self.stored("engine-prepare")
        assert "PREPARE TRANSACTION" in told
        assert "killed: ok · started: ok" in told
        assert told.rstrip().endswith("checkpoint 7")

    def test_it_is_committed_once(self):
        told = self.stored("engine-commit")
        assert "COMMIT PREPARED" in told
        assert "does not exist" in told
