"""The course's stops are shown only on their own run, and an unedited player always has them."""

import json
import math
import random
import subprocess
import sys
from contextlib import closing
from dataclasses import replace

import nbformat
import pytest
from labtools import ROOT
from lesson_code_support import code_cells

from dsviz import Crash, Node, Player, Scenario, tour
from dsviz._cells.needs import needs
from dsviz.authoring._captions import code_of, guided_players, runs_of
from dsviz.web.session import Session
from dsviz.widgets import _captions

CURRENT = json.loads(_captions.CURRENT.read_text(encoding="utf-8"))
NOTEBOOKS = sorted(
    path.relative_to(ROOT).as_posix()
    for path in ROOT.glob("course/**/*.ipynb")
    if ".ipynb_checkpoints" not in path.parts
)
CRASH = [Crash("leader", at=100)]


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def stops_of(player):
    return player._view["stops"][0]


def edited_and_undone(slug, cell, old, new, shown_in):
    """Return the player in a cell before an edit, after it, and after the edit is undone."""
    cells = code_cells(slug)
    ids, code = list(cells), list(cells.values())
    assert cells[cell].count(old) == 1
    players = []
    with closing(Session(code, needs(code))) as session:
        for number, source in enumerate(code):  # the edit may use a class from further down
            if f"class {new.partition('(')[0]}(" in source:
                session.run(number)
        for source in (cells[cell], cells[cell].replace(old, new), cells[cell]):
            session.run(ids.index(cell), source)
            players.append(session.run(ids.index(shown_in))[-1]["widget"])
    return players


@pytest.mark.parametrize(
    "edit",
    [
        ("03-failover", "e1-fix", "= 150, 0", "= 300, 0", "e1-fix"),
        ("05-idempotence", "e2-code", '"make_payment", 10', '"make_payment", 2', "e2-watch"),
        ("10-cqrs", "e1-watch", "WriteModel()", "OutboxWriteModel()", "e1-watch"),
        ("13-producer-batching", "e2-fix", "linger_ms=25", "linger_ms=10", "e2-fix"),
        ("23-caching", "e1-setup", "duration=100", "duration=10", "e1-watch"),
    ],
    ids=lambda edit: edit[0],
)
def test_an_edit_turns_the_captions_off_until_it_is_undone(edit):
    before, edited, undone = edited_and_undone(*edit)
    assert stops_of(before) == stops_of(undone) != []
    assert before._view["captionsOff"] == undone._view["captionsOff"] == ""
    assert _captions.NOTICE in repr(edited)
    unguided = Player(edited._scenario, 1, edited.faults)
    assert edited._view == unguided._view | {"captionsOff": _captions.NOTICE}


@pytest.mark.parametrize(
    "edit",
    [
        ("03-failover", "e1-fix", "self.now >= self.lease_until", "self.lease_until <= self.now"),
        ("11-consensus", "idea-election-watch", "seed=1", "seed=2"),
    ],
    ids=lambda edit: edit[0],
)
def test_an_edit_that_changes_no_event_keeps_the_captions(edit):
    before, edited, _ = edited_and_undone(*edit, shown_in=edit[1])
    assert stops_of(edited) == stops_of(before) != []
    assert _captions.NOTICE not in repr(edited)


def test_a_comment_above_a_line_that_raises_keeps_the_captions():
    slug, line = "18-write-ahead-log", "class Database("
    [cell] = [id for id, source in code_cells(slug).items() if line in source]
    before, edited, _ = edited_and_undone(slug, cell, line, f"# My note.\n{line}", "e2-fix")
    assert edited.trace != before.trace
    assert stops_of(edited) == stops_of(before) != []


def test_another_exception_is_another_run():
    class Failing(Node):
        error = None

        def on_start(self):
            raise self.error

    runs = (Scenario("s", {"n": Failing(error=one)}, 10).run() for one in (KeyError, ValueError))
    assert len(set(map(_captions.digest_of, runs))) == 2


@pytest.mark.parametrize(
    ("log", "same"),
    [(lambda x: math.nextafter(math.log(x), 0), True), (lambda x: math.log(x) * 1.0001, False)],
    ids=["the last bit", "the fifth digit"],
)
def test_the_last_bit_of_log_does_not_matter_in_06_load_balancing(log, same, monkeypatch):
    notebook = "course/06-load-balancing.ipynb"
    monkeypatch.setattr(random, "_log", log)
    runs = runs_of(code_of((ROOT / notebook).read_text(encoding="utf-8")))
    assert (runs == CURRENT[notebook]) == same


def test_plain_tuples_of_a_deep_dive_are_checked_too():
    notebook = ROOT / "course/deep-dives/A-message-log/1-build-it.ipynb"
    player = next(guided_players(code_of(notebook.read_text(encoding="utf-8"))))
    scenario, seed = player._scenario, player.trace.seed
    stops = [tuple(stop) for stop in player._guide.stops]
    assert len(stops_of(Player(scenario, seed, player.faults, stops=stops))) == len(stops)
    crash = Crash(next(iter(scenario.nodes)), at=1)
    assert stops_of(Player(scenario, seed, [*player.faults, crash], stops=stops)) == []


def test_another_list_keeps_the_stops_whose_conditions_hold():
    own = [replace(tour.STOPS[0], text="My own words."), *tour.STOPS[1:]]
    player = Player(tour.cluster(), 1, CRASH, stops=own)
    assert stops_of(player)[0]["text"] == "My own words."
    assert (player._view["captionsOff"], player._view["untrue"] > 0) == ("", True)
    assert stops_of(Player(tour.cluster(), 1, CRASH, stops=tour.STOPS)) == []


def test_a_recorded_trace_is_not_compared():
    player = Player.of(tour.cluster().run(1, CRASH, views=True), stops=tour.STOPS)
    assert stops_of(player)
    assert not player._view["captionsOff"]


def test_a_what_if_or_a_link_is_not_an_edit():
    late = [Crash("leader", at=120)]
    what_if = Player(tour.cluster(), 1, stops=tour.STOPS, what_if=late)
    linked = Player(tour.cluster(), 1, stops=tour.STOPS, link=Player(tour.cluster(), 1, late).link)
    assert len(stops_of(what_if)) == len(tour.STOPS)
    for player in (what_if, linked):
        assert [stop["name"] for stop in player._view["stops"][-1]] == [tour.STOPS[0].name]
        assert not player._view["captionsOff"]


@pytest.mark.parametrize("notebook", NOTEBOOKS)
def test_the_recorded_runs_are_todays(notebook):
    path = ROOT / notebook
    runs = runs_of(code_of(path.read_text(encoding="utf-8")), path.parent)
    assert runs == CURRENT.get(notebook, {}), f"run: make notebooks NB={notebook}"


def test_the_table_has_nothing_that_is_gone():
    assert set(CURRENT) <= set(NOTEBOOKS)


RECORD = """
import sys
from pathlib import Path
from dsviz.authoring import _captions as recorder

recorder.ROOT = Path(sys.argv[1])
recorder._captions.CURRENT = recorder.ROOT / "captions.json"
recorder.main([recorder.ROOT / "lesson.ipynb"])
"""
PLAYER = """from dsviz import Crash, Player, tour
Player(tour.cluster(), 1, [Crash("leader", at=at)], stops=[(1, "Start", "It starts.")])"""


def record(folder, *code):
    """Run the recorder of `make notebooks` on a notebook in `folder`, and return its digests."""
    cells = [nbformat.v4.new_code_cell(source) for source in code]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), folder / "lesson.ipynb")
    (folder / "captions.json").write_text("{}")
    command = [sys.executable, "-P", "-c", RECORD, folder]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    runs = json.loads((folder / "captions.json").read_text()).get("lesson.ipynb", {})
    return [digest for digests in runs.values() for digest in digests]


def test_a_notebook_with_commands_and_no_player_has_no_runs(tmp_path):
    assert record(tmp_path, "%timeit 1 + 1", "!ls", "%%bash\nfor x in 1; do :; done") == []


@pytest.mark.parametrize(
    "cell",
    [
        "!ls\nat = 100\n%timeit at + 1",
        "%%time\nat = 100",
        "lines = !echo 100\nat = int(lines[0])",
        "at = int(open('at.txt').read())",
        "from beside import at",
    ],
)
def test_a_player_can_depend_on_commands_and_on_files_beside_its_notebook(cell, tmp_path):
    (tmp_path / "at.txt").write_text("100")
    (tmp_path / "beside.py").write_text("at = 100")
    assert record(tmp_path, cell, PLAYER) == [_captions.digest_of(tour.cluster().run(1, CRASH))]


def test_a_player_that_fails_is_still_reported(tmp_path):
    with pytest.raises(AssertionError, match=r"(?s)code cell 2 failed.*missing\.txt"):
        record(tmp_path, "at = int(open('missing.txt').read())", PLAYER)
