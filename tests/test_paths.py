"""The paths through the course, and the times and lists that are generated for them."""

import json
import shutil
import subprocess

import nbformat
import pytest

from dsviz import DsvizError
from dsviz.authoring._listings import generated
from dsviz.authoring._times import minutes
from dsviz.authoring.lesson_files import read
from dsviz.content._paths import CHOSEN, POSITION, catalog
from dsviz.lesson import concept_map, next_step, practice
from dsviz.shipped import ROOT


@pytest.fixture(autouse=True)
def own_answers(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def test_the_times_and_lists_are_up_to_date():
    stale = [path.name for path, text in generated() if path.read_text("utf-8") != text]
    assert not stale, "run: python -m dsviz.authoring._listings"


def test_more_words_and_more_code_take_longer():
    lesson = read("05-idempotence")
    core, deeper = minutes(lesson)
    lesson.cells.insert(1, nbformat.v4.new_markdown_cell("word " * 1500, id="hook-more"))
    lesson.cells.append(nbformat.v4.new_code_cell("x = 1\n" * 120, id="law-more"))
    assert minutes(lesson) == (core + 10, deeper + 20)


def test_the_default_path_takes_less_than_eight_hours():
    known = catalog()
    default = known["paths"][0]
    assert default["title"] == "The essentials"
    assert sum(known["steps"][id]["minutes"] for id in default["steps"]) < 8 * 60


def test_every_step_is_a_page_that_leads_on():
    known = catalog()
    for id in {id for path in known["paths"] for id in path["steps"]}:
        address = known["steps"][id]["address"]
        cells = nbformat.read(ROOT / "course" / f"{address}.ipynb", 4).cells
        *_, ending = (one.source for one in cells if one.id in ("next", "summary-next", "submit"))
        assert f'next_step("{address}")' in ending or ending.endswith(("submit()", "step()"))


def test_a_new_path_starts_without_the_position_on_the_old_one():
    def saved_after(widget, **click):
        widget._on_message(None, click)
        return next_step("04-quorum").state()["path"]["answers"]

    assert saved_after(next_step("03-failover"), do="_visit", step="04") == {POSITION: "04"}
    assert saved_after(concept_map(), do="_follow", path="kafka") == {CHOSEN: "kafka"}
    assert saved_after(concept_map(), do="_follow", path="unknown") == {CHOSEN: "kafka"}
    assert saved_after(practice()._questions, do="_follow") == {CHOSEN: "placement"}


def test_an_unknown_page_is_explained():
    with pytest.raises(DsvizError, match="name a lesson"):
        next_step("quorum")


def test_the_first_lab_is_finished_for_a_path_after_its_four_faults():
    done = catalog()["steps"]["first-lab"]["done"]
    assert (len(done), done[-1]) == (6, "00-your-first-node/lab/power")


SHARE = """
const path = new LearningPath(JSON.parse(process.argv[1]));
console.log(path.step("first-lab").share);
"""


@pytest.mark.skipif(not shutil.which("node"), reason="needs Node.js")
@pytest.mark.parametrize(("passes", "share"), [(True, 1), (False, 0)])
def test_a_step_that_no_longer_passes_is_not_progress(passes, share):
    answers = dict.fromkeys(catalog()["steps"]["first-lab"]["done"], passes)
    state = json.dumps({"catalog": catalog(), "answers": answers, "shares": {}})
    script = (ROOT / "dsviz/widgets/kit/paths.js").read_text("utf-8") + SHARE
    command = ["node", "--input-type=module", "-e", script, state]
    assert float(subprocess.check_output(command, timeout=60)) == share
