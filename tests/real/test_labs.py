"""The labs' solutions run unchanged as real processes, and the web edition has a recording."""

from pathlib import Path

import nbformat
import pytest
from labtools import guided_labs
from real_support import CAPSTONE, reference

from dsviz import DsvizError, open_lab
from dsviz.grading._lab_data.deployment import situation
from dsviz.grading.lab import all_labs, lab_named
from dsviz.lesson import _frontend
from dsviz.lesson._lab import _real_runs

ROOT = Path(__file__).parents[2]
EXACT_TIMERS = {"06-load-balancing"}  # its checks expect timers to fire at an exact moment
LABS = sorted(set(all_labs()) - EXACT_TIMERS)
IN_CI = ("00", "01", "04", "05", "07", "08", "11", "12", "17", "18", "19", "F-", "P1")


def cell_of(slug):
    notebook = nbformat.read(ROOT / "labs" / slug / f"{slug}.ipynb", as_version=4)
    return next(cell.source for cell in notebook.cells if cell.id == "processes")


@pytest.fixture
def shown(monkeypatch):
    results = []
    monkeypatch.setattr(_frontend, "display", results.append)
    return results


@pytest.mark.engine
@pytest.mark.parametrize(
    "slug", [one if one[:2] in IN_CI else pytest.param(one, marks=pytest.mark.slow) for one in LABS]
)
def test_the_solution_passes_as_real_processes(slug, shown):
    classes = reference(slug)
    player = eval(cell_of(slug), classes | {"lab": open_lab(slug)})
    assert shown[0].outcome.status == "passed", shown[0]
    case = situation(lab_named(slug), classes)
    assert len(player.trace) > len(case.scenario.run(case.seed)) / 2


@pytest.mark.engine
def test_a_bug_is_reported_with_what_the_simulator_says(shown):
    raft = reference("11-consensus")["Raft"]
    raft.persist = lambda self: self.disk.write("state", (self.term, self.voted_for, self.log))
    open_lab("11-consensus").run_as_processes(raft, situation="no faults", time_scale=2)
    assert shown[0].outcome.status == "failed"
    assert "also fails in the simulator" in shown[0].outcome.sentences[1]
    with pytest.raises(DsvizError, match="there is no situation 'storm'"):
        open_lab("11-consensus").run_as_processes(raft, situation="storm")
    with pytest.raises(DsvizError, match="only the simulator allows"):
        open_lab(CAPSTONE).run_as_processes(reference(CAPSTONE)["Store"], situation="40 puts")


@pytest.mark.parametrize("slug", sorted(set(guided_labs()) - EXACT_TIMERS))
def test_without_processes_the_cell_shows_a_current_recording(slug, shown, monkeypatch):
    monkeypatch.setattr(_real_runs, "has_processes", lambda: False)
    trace = eval(cell_of(slug), reference(slug) | {"lab": open_lab(slug)}).trace
    assert "recording of the reference" in shown[0].outcome.title
    scenario = situation(lab_named(slug), reference(slug)).scenario
    current = list(scenario.nodes), [fault.label for fault in scenario.faults]
    assert (list(trace.nodes), [one.label for one in trace.faults]) == current, "make real-runs"


def test_without_processes_the_capstone_shows_recorded_figures(shown, monkeypatch, capsys):
    monkeypatch.setattr(_real_runs, "has_processes", lambda: False)
    assert open_lab(CAPSTONE).serve() is None
    assert "need an installation" in repr(shown[0])
    open_lab(CAPSTONE).compare_with_etcd()
    assert "Reference   etcd" in capsys.readouterr().out
