"""Which text waits for a folded result, and the table that tells JupyterLab."""

import json
import re

import nbformat
import pytest

from dsviz import _covers, lesson, shipped
from dsviz.authoring import stored
from dsviz.web.pages import Lesson, cells_of

FIX, PLAYER, QUESTION = "class Fixed: ...", "Player(run)", "predict('a/E2')"
EXPLANATION = "<details><summary>Explanation</summary>\n\n## Why\n\nBecause.\n\n</details>"


def text(source, id="text"):
    return {"cell_type": "markdown", "id": id, "source": source, "metadata": {}}


def code(source, id="code", folded=False, collapsed=False, outputs=("shown",)):
    metadata = {"jupyter": {"outputs_hidden": folded, "source_hidden": collapsed}}
    cell = {"cell_type": "code", "id": id, "source": source, "metadata": metadata}
    return cell | {"outputs": list(outputs)}


OUTCOME = code("reveal('a/E1', 5)", "outcome", folded=True, collapsed=True)


@pytest.mark.parametrize(
    ("source", "following", "keep"),
    [
        ("It failed.\n\nBadly.", text("## Next", "next"), 0),
        ("It failed. Watch.", code(PLAYER), 0),
        ("It failed.\n\nWatch.", code(PLAYER), 1),
        ("It failed.\n\nWatch.", code(PLAYER, folded=True), 0),
        ("It failed.\n\nThe fix:", code(FIX, folded=True), 1),
        ("It failed.", code(FIX, collapsed=True), 0),
        ("It failed.\n\nThe fix:\n\n```python\na\n\n# b\n```", code(FIX, collapsed=True), 2),
        ("It failed.\n\nNow this:\n\n| a |\n|---|", code(QUESTION, collapsed=True), 2),
        ("It failed.\n\n## Next\n\nThe fix:", code(FIX), 0),
        (f"{EXPLANATION}\n\nIt failed.", text("## Next", "next"), 0),
        ("The fix:", code(FIX), None),
        ("Now this.", code(QUESTION, collapsed=True), None),
        ("## Next\n\nIt failed.", code(PLAYER), None),
        (EXPLANATION, code(PLAYER), None),
    ],
)
def test_text_is_covered_up_to_a_heading_or_an_introduction(source, following, keep):
    found = _covers.covers([OUTCOME, text(source), following]).get("text")
    assert found == (None if keep is None else {"results": ["outcome"], "keep": keep})


def test_text_waits_for_the_output_above_and_for_the_outcome_of_its_section():
    cells = [OUTCOME, code(PLAYER, "watch", folded=True), text("Lost.", "one")]
    cells += [text("Really.\n\n## Next", "two"), text("Open.", "three")]
    cells += [code(PLAYER, "again", folded=True), text("Kept.", "four")]
    assert {id: cover["results"] for id, cover in _covers.covers(cells).items()} == {
        "watch": ["outcome"],
        "one": ["outcome", "watch"],
        "two": ["outcome", "watch"],
        "four": ["again"],
    }


@pytest.mark.parametrize("above", [code(PLAYER), code(FIX, folded=True, outputs=())])
def test_nothing_is_covered_without_a_folded_output(above):
    assert not _covers.covers([OUTCOME, above, text("It failed.")])


def test_the_table_is_up_to_date_and_each_title_names_one_notebook():
    table = _covers.table(shipped.own_notebooks())
    assert _covers.TABLE.read_text(encoding="utf-8") == table, (
        "run python -m dsviz.shipped NOTEBOOK"
    )
    titles = ["".join(cells_of(one)[0]["source"]).partition("\n")[0] for one in shipped.notebooks()]
    assert all(titles.count(title) == 1 for title in json.loads(table))


def test_the_web_edition_follows_the_same_table():
    page = Lesson(shipped.ROOT / "course/03-failover.ipynb")
    _, covers, _ = json.loads(_covers.TABLE.read_bytes())[f"# {page.title}"]
    assert covers["e1-explain"]["results"] == ["e1-reveal", "e1-watch"]
    assert {cell["id"] for cell in page.cells if page._cover(cell)} == set(covers)


START, USE, STOP = "pg = Postgres.open('a')", "print(pg.sql('a'))", "print(1)\npg.stop()"


@pytest.mark.parametrize(
    ("opening", "folded"),
    [
        ("## In production\n\nWhich one fails?", ["engine-use", "engine-stop"]),
        ("## In production\n\nWe start a server.", []),
        ("## In production\n\n<details>Which one fails?</details>", []),
    ],
)
def test_a_question_folds_its_answer_and_the_cell_that_stops_its_server(opening, folded):
    cells = [text(opening, "production"), code(START, "engine-start"), code(USE, "engine-use")]
    cells += [text("Now we repair it."), code(STOP, "engine-stop")]
    cells += [text("Another server."), code(START, "engine-again"), code(STOP, "engine-end")]
    assert [cell.id for cell in stored.answers(nbformat.from_dict(cells))] == folded


def test_a_server_that_a_button_starts_has_a_button_that_stops_it():
    for path in shipped.notebooks():
        is_running = False
        for cell in cells_of(path):
            if cell["cell_type"] == "code" and cell["id"].startswith("engine"):
                is_running |= _covers.is_folded(cell)
                if ".stop()" in "".join(cell["source"]):
                    assert _covers.is_folded(cell) == is_running, (path.name, cell["id"])
                    is_running = False
        assert not is_running, path.name


@pytest.mark.parametrize(
    ("name", "id", "result"),
    [
        ("03-failover", "engine-result", "engine-back"),
        ("11-consensus", "engine-result", "engine-heal"),
        ("20-database-sharding", "engine-explain", "engine-slots"),
        ("24-rate-limiting", "idea-refill", "idea-fixed"),
        ("deep-dives/B-replicated-database/0-design-it", "backups", "engine-cancel"),
    ],
)
def test_the_answer_to_a_question_in_the_text_is_covered(name, id, result):
    found = _covers.covers(cells_of(shipped.ROOT / f"course/{name}.ipynb"))
    assert found[id] == {"results": [result], "keep": 0}


def test_showing_a_player_does_not_tell_what_the_readers_own_fault_will_do():
    cells = {cell["id"]: cell for cell in cells_of(shipped.ROOT / "course/03-failover.ipynb")}
    solution, _, rest = "".join(cells["e1-sync"]["source"]).partition("</details>")
    assert solution.startswith("<details>")
    assert "`x2` is lost" in solution
    assert "x2" not in rest
    assert "**asynchronous replication**" in rest


def test_the_table_has_the_text_that_stays_open(tmp_path):
    cells = [text("# Title", "title"), OUTCOME, text("It failed.\n\nThe fix:", "kept")]
    cells += [code(FIX, folded=True), text("It works.", "whole")]
    (path := tmp_path / "lesson.ipynb").write_text(json.dumps({"cells": cells}), encoding="utf-8")
    _, covers, ids = json.loads(_covers.table([path]))["# Title"]
    assert ids == ["outcome", "code"]
    assert covers["kept"] == {"results": ["outcome"], "keep": 1, "ending": "\n\nThe fix:"}
    assert "ending" not in covers["whole"]


@pytest.mark.parametrize(
    ("question", "guess", "observed"),
    [({}, 5, 7), ({}, 5, "many"), ({"choices": ["yes", "no"]}, "yes", "no")],
)
def test_the_extension_recognizes_the_words_of_an_answered_prediction(
    question, guess, observed, tmp_path, monkeypatch
):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    script = _covers.TABLE.with_name("folds.js").read_text(encoding="utf-8")
    answered = re.compile(re.search(r"const ANSWERED = /(.*)/;", script)[1])
    assert answered.search("You predicted 5.")  # as earlier releases have saved it
    form = lesson.predict("x/E1", "What happens?", **question)
    assert not answered.search(repr(lesson.reveal("x/E1", observed)))
    form.commit(guess)
    assert answered.search(repr(lesson.reveal("x/E1", observed)))
