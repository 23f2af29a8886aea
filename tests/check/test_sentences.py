"""The sentences of checks and transcripts, on the fixed runs of a quorum store."""

from pathlib import Path

import pytest
import quorum_runs

from dsviz.check.invariants import Agree, fresh_reads
from dsviz.check.random_search.explore import sweep, wilson
from dsviz.errors import DsvizError
from dsviz.sim.faults import Crash
from dsviz.trace._transcript import milliseconds
from dsviz.widgets.differences import differences

GOLDEN = Path(__file__).with_name("golden")
NEVER_BACK = quorum_runs.CHECKS[-1]


def test_a_stale_read_is_told_with_the_time_that_the_player_shows():
    verdict = fresh_reads(quorum_runs.staleness(trials=8).run(2))
    assert verdict.sentence.startswith(f"A read nothing at {verdict.at:.1f} ms, although")
    assert "acknowledged at 3.1 ms" in verdict.sentence


@pytest.mark.parametrize(
    ("ms", "said"),
    [
        (0, "0 ms"),
        (0.4257, "0.426 ms"),
        (3.54, "3.5 ms"),
        (10, "10 ms"),
        (60.7852, "60.8 ms"),
        (2070, "2,070 ms"),
    ],
)
def test_times_are_written_as_the_player_writes_them(ms, said):
    assert milliseconds(ms) == said


def test_two_futures_say_that_a_read_returned_nothing():
    scenario = quorum_runs.staleness(trials=8)
    names = ("original", "what-if 1")
    told = differences(scenario.run(2), scenario.run(2, (Crash("k1", at=3.2),)), names)
    start = "A's read x: in the original run it returns nothing at 3.5 ms; in what-if 1 "
    assert any(sentence.startswith(start) for sentence in told)


def test_the_new_old_inversion():
    scenario = quorum_runs.inversion()
    trace = scenario.run(1)
    assert [str(op) for op in trace.history()] == [
        "C write x = v1",
        "C write x = v2 (outcome unknown)",
        "A read x → v2",
        "B read x → v1",
    ]
    linearizable, fresh, versions = scenario.judge(trace)
    assert linearizable.status == "violated"
    assert linearizable.at == 340.0
    assert "v1" in linearizable.sentence
    assert "v2" in linearizable.sentence
    assert fresh.ok
    assert versions.ok


def test_the_fix_holds_in_200_of_200_seeds_and_only_the_fix_does():
    broken = sweep(quorum_runs.inversion("off", network="lnkd-disk"), range(200))
    better = sweep(quorum_runs.inversion("async", network="lnkd-disk"), range(200))
    mended = sweep(quorum_runs.inversion("write-back", network="lnkd-disk"), range(200))
    assert len(mended.failing) == len(mended.undecided) == 0
    assert mended.runs == 200
    assert len(broken.failing) > len(better.failing) > 0
    assert str(mended) == (
        "One of the checks “linearizable”, “reads are fresh” and “versions never go back” failed "
        "in 0 of 200 runs (0.0%; 95% confidence interval 0.0% to 1.9%). 600 of 800 operations "
        "succeeded (read and write). In 200 runs, some were unfinished at the end."
    )


def test_replicas_never_go_back_even_when_they_crash():
    scenario = quorum_runs.staleness(trials=50)
    trace = scenario.run(0, [Crash("r1", at=20)])
    assert NEVER_BACK(trace).ok


def test_a_regression_would_be_seen():
    class Forgetful(quorum_runs.Replica):
        def on_fetch(self, msg):
            super().on_fetch(msg)
            self.data.clear()

    scenario = quorum_runs.inversion().with_nodes(r2=Forgetful())
    verdict = NEVER_BACK(scenario.run(1))
    assert verdict.status == "violated"
    assert verdict.sentence.startswith("r2 sent version")


def test_disagreement_at_the_end_would_be_seen():
    scenario = quorum_runs.inversion()
    verdict = Agree("replicas agree", role="replica", shown="holds")(scenario.run(1))
    assert (verdict.status, verdict.at) == ("violated", 500)
    assert verdict.sentence == (
        "The nodes disagree at the end of the run: r1 has x = v2; r2 has x = v1; r3 has x = v1."
    )


def test_wilson_interval():
    # Worked example in Wilson's style: 8 of 10 at 95 %.
    assert wilson(8, 10) == (pytest.approx(0.4902, abs=1e-3), pytest.approx(0.9433, abs=1e-3))
    assert wilson(0, 0) == (0.0, 1.0)


def test_unknown_names_are_refused_with_those_that_exist():
    with pytest.raises(DsvizError, match="there is no node 'k9'"):
        quorum_runs.inversion().with_nodes(k9=quorum_runs.Coordinator())


@pytest.mark.parametrize("name", ["off", "write-back"])
def test_golden_transcripts(name, request):
    """Readable traces: after a change look at the diff, and commit only what you understand."""
    text = quorum_runs.inversion(name).run(1).transcript()
    path = GOLDEN / f"inversion-{name}.txt"
    if request.config.getoption("--update-golden"):
        path.write_text(text, encoding="utf-8")
    assert text == path.read_text(encoding="utf-8")
