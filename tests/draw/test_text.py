"""Captions: what was run, what went wrong, what clients saw, what the judges say."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
import quorum_runs

from dsviz._prose import counted, joined
from dsviz.check.verdict import Verdict
from dsviz.draw.text import caption, clauses
from dsviz.sim.faults import Crash, Cut, Pause
from dsviz.trace import Trace

GOOD = Verdict("reads are fresh", "ok", "All fresh.")
BAD = Verdict("linearizable", "violated", "B read v1 after A had read v2.", 340.0)
OPEN = Verdict("linearizable", "undecided", "The budget ran out.")


@pytest.fixture(scope="module")
def run():
    return quorum_runs.inversion().run(seed=0)


def test_the_caption_of_the_lesson(run):
    assert caption(run, [BAD, GOOD]) == (
        "“One writer, two readers” (seed 0) runs for 500 ms with 3 clients, 2 coordinators and "
        "3 replicas. Faults injected: the link from k1 to r2 and r3 is cut from 90 ms onward; "
        "k1 crashes at 130 ms. Of 4 operations, 3 succeeded and 1 had an unknown outcome. The "
        "check “linearizable” is violated. B read v1 after A had read v2."
    )


def test_a_run_without_faults():
    calm = quorum_runs.inversion().run(0, ())
    assert caption(calm, GOOD) == (
        "“One writer, two readers” (seed 0) runs for 500 ms with 3 clients, 2 coordinators and "
        "3 replicas. No faults are injected. All 4 operations succeeded. The check “reads are "
        "fresh” passed."
    )


def test_verdicts(run):
    assert caption(run, OPEN).endswith("“linearizable” is undecided. The budget ran out.")
    assert caption(run, (GOOD, GOOD)).endswith(
        "The checks “reads are fresh” and “reads are fresh” passed."
    )
    assert caption(run, (GOOD, OPEN, BAD)).count("The check “linearizable”") == 2


def test_a_check_is_named_by_its_label(run):
    passed = Verdict("fresh", "ok", "All fresh.", label="no stale reads")
    assert caption(run, passed).endswith("The check “no stale reads” passed.")
    failed = Verdict("fresh", "violated", "B read v1.", label="no stale reads")
    assert caption(run, failed).endswith("The check “no stale reads” is violated. B read v1.")


def test_many_faults_are_counted():
    faults = [Pause("r1", at=t, duration=5) for t in (10, 20, 30, 40)] + [Crash("k1", at=50)]
    said = caption(quorum_runs.inversion().run(0, faults))
    assert "r1 is paused from 10 to 15 ms" in said
    assert "; and 2 more." in said


def test_like_faults_are_merged_unless_they_differ_in_the_subject():
    faults = [Cut("k1", "r1", at=5), Cut("k1", "r2", at=5), Crash("r1", at=50), Crash("r2", at=50)]
    said = caption(quorum_runs.inversion().run(0, faults))
    assert "the link from k1 to r1 and r2 is cut from 5 ms onward" in said
    assert "r1 crashes at 50 ms; r2 crashes at 50 ms" in said


def test_a_trace_read_from_a_file_has_the_same_caption(run):
    assert caption(Trace.from_jsonl(run.to_jsonl())) == caption(run)


def test_a_trace_of_nothing():
    assert caption(Trace("empty", 3, 10.0, {})) == (
        "“Empty” (seed 3) runs for 10 ms. No faults are injected."
    )


def test_words():
    assert caption(Trace("t", 0, 1.0, {}), Verdict("c", "violated", "no full stop")).endswith(
        "stop."
    )
    assert (counted(1, "reply", "replies"), counted(1200, "write")) == ("1 reply", "1,200 writes")
    assert (joined(["a"]), joined("ab"), joined("abc")) == ("a", "a and b", "a, b and c")
    assert clauses("At 5 ms: cut from a to b; cut from a to c; x is down; y is down") == (
        "At 5 ms: cut from a to b and c; x is down; y is down"
    )
    assert clauses("At 5 ms: messages to b are blocked; messages to c are blocked.") == (
        "At 5 ms: messages to b and c are blocked."
    )


def test_texts_are_the_same_in_another_process_and_under_another_hash_seed(run):
    code = (
        "import quorum_runs; from dsviz.draw import charts, cluster, spacetime;"
        "run = quorum_runs.inversion().run(seed=0);"
        "print(cluster.cluster(run, 113)); print(charts.history(run));"
        "print(spacetime.spacetime(run))"
    )
    told = [
        subprocess.run(
            [sys.executable, "-c", code],
            capture_output=True,
            check=True,
            cwd=Path(quorum_runs.__file__).parent,
            env={**os.environ, "PYTHONHASHSEED": seed, "PYTHONUTF8": "1"},
        ).stdout
        for seed in ("1", "2")
    ]
    assert told[0] == told[1]
    assert b"the history of 3 clients" in told[0]
