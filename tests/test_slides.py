"""Slides are generated from the lessons, and need nothing but their own folder."""

import json
import re
import shutil
import sys
from itertools import takewhile

import pytest
from bs4 import BeautifulSoup
from nbformat import write
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from slides_support import need_reveal

from dsviz.content import content
from dsviz.errors import DsvizError
from dsviz.slides import make_slides, reveal
from dsviz.slides.build import notebooks
from dsviz.slides.code import LINES, code_blocks
from dsviz.slides.notebook import Notebook
from dsviz.slides.players import run_players
from dsviz.slides.sentences import key_sentences, plain, sentences
from dsviz.slides.text import elements
from dsviz.web.pages import cells_of

NO_PLAYERS = "A-message-log/0"  # the fastest kind of deck to build
LESSONS = {name: path for name, path in notebooks().items() if name[0].isdigit()}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    need_reveal()
    folder = tmp_path_factory.mktemp("slides")
    assert make_slides(folder, ["04-quorum"]).startswith("Built 1 deck with ")
    return folder


@pytest.fixture(scope="module")
def deck(folder):
    return BeautifulSoup((folder / "04-quorum.html").read_text("utf-8"), "html.parser")


@pytest.fixture
def stored(monkeypatch):
    """Nothing is run, so a player's stored picture takes its slide."""
    monkeypatch.setattr("dsviz.slides.notebook.run_players", lambda *_: {})


def core_path(lesson):
    return list(takewhile(lambda cell: cell["id"] != "deeper", cells_of(LESSONS[lesson])))


def missing_from_notes(lesson, slides):
    notes = plain("".join(note for slide in slides for note in slide.notes))
    texts = ["".join(c["source"]) for c in core_path(lesson) if c["cell_type"] == "markdown"]
    prose = [tag for text in texts for tag in elements(text) if not re.match(r"h\d", tag.name)]
    return [tag.text for tag in prose if tag.text.strip() not in notes]


def slides_of(tmp_path, *cells, name="A-dive"):
    """Return the slides after the title for a notebook of these cells; a string is Markdown."""
    made = [new_markdown_cell(c) if isinstance(c, str) else c for c in ("# 99 · Test", *cells)]
    write(new_notebook(cells=made), tmp_path / "test.ipynb")
    return Notebook(tmp_path / "test.ipynb", name)._slides()[1:]


def test_the_default_is_every_lesson_and_deep_dive():
    names = list(notebooks())
    assert (len(names), names[0], names[-1]) == (
        39,
        "01-immutability",
        "E-sharded-store-2-game-day",
    )


def test_names_select_by_the_path_inside_the_course():
    assert list(notebooks(["CQRS", "course/04-quorum.ipynb"])) == ["04-quorum", "10-cqrs"]
    assert len(notebooks(["message-log"])) == 3


def test_a_name_that_matches_nothing_is_an_error_before_anything_is_written(tmp_path):
    with pytest.raises(DsvizError, match="'qorum'"):
        make_slides(tmp_path / "out", ["cqrs", "qorum"])
    assert not (tmp_path / "out").exists()


@pytest.mark.parametrize("out", [".", "index.html"])
def test_other_files_are_not_overwritten(tmp_path, out):
    (tmp_path / "index.html").write_text("mine")
    with pytest.raises(DsvizError, match="new or empty folder"):
        make_slides(tmp_path / out, ["cqrs"])
    assert [file.read_text() for file in tmp_path.iterdir()] == ["mine"]


def test_a_second_build_adds_to_the_folder_and_its_index(folder, tmp_path):
    copy = shutil.copytree(folder, tmp_path / "copy")
    (copy / "plan.txt").write_text("mine")
    make_slides(copy, [NO_PLAYERS])
    links = re.findall(r'<a href="(.+?)"', (copy / "index.html").read_text("utf-8"))
    assert links == ["04-quorum.html", "A-message-log-0-design-it.html"]
    assert all((copy / link).exists() for link in links)
    assert (copy / "plan.txt").read_text() == "mine"


@pytest.mark.parametrize("name", ["04-quorum.html", "index.html", "assets/slides.css"])
def test_an_edited_file_stops_the_build_before_it_writes(folder, tmp_path, name):
    copy = shutil.copytree(folder, tmp_path / "copy")
    (copy / name).write_text("mine")
    before = {path: path.stat().st_mtime_ns for path in copy.rglob("*")}
    with pytest.raises(DsvizError, match="was edited"):
        make_slides(copy, [NO_PLAYERS, "04-quorum"])
    assert {path: path.stat().st_mtime_ns for path in copy.rglob("*")} == before


def test_without_npm_the_error_says_what_to_do(tmp_path, monkeypatch):
    monkeypatch.setattr(reveal, "cached_package", lambda: tmp_path / "reveal.tgz")
    (tmp_path / "reveal.tgz").write_bytes(b"a damaged download")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(DsvizError, match=r"Install Node\.js, or run `npm pack reveal"):
        make_slides(tmp_path / "out", [NO_PLAYERS])
    assert not (tmp_path / "out").exists()


def test_the_cached_reveal_needs_no_npm(folder, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    assert reveal.reveal_files()["reveal.js"] == (folder / "assets/reveal.js").read_bytes()


def test_everything_that_a_deck_loads_is_in_its_folder(folder, deck):
    loaded = [tag.get("src") or tag["href"] for tag in deck.select("[src], link[rel=stylesheet]")]
    loaded += [f"assets/{tag['data-run']}.js" for tag in deck.select(".player")]
    assert len(loaded) > 7
    assert [name for name in loaded if not (folder / name).is_file()] == []


def test_a_deck_has_the_figures_charts_and_players_of_the_core_path(tmp_path):
    need_reveal()
    make_slides(tmp_path, ["03-failover"])
    deck = BeautifulSoup((tmp_path / "03-failover.html").read_text("utf-8"), "html.parser")
    cells = core_path("03-failover")
    text = "".join("".join(cell["source"]) for cell in cells)
    pictures = [
        "".join(output["data"]["text/plain"])
        for cell in cells
        for output in cell.get("outputs", ())
        if "image/png" in output.get("data", {})
    ]
    players = sum(caption.startswith("Player(") for caption in pictures)
    assert len(deck.select(".player")) == players > 0
    assert len(deck.select("img[src$='.png']")) == len(pictures) - players > 0
    assert len(deck.select("img[src$='.svg']")) == text.count(".svg)") > 0


def test_every_prediction_is_asked_beside_its_setup_and_then_answered(deck):
    asked = deck.select(".prediction")
    declared = {i.predict["question"]: i.predict for i in content("04-quorum").items if i.predict}
    assert len(asked) == sum(c["id"].endswith("-predict") for c in core_path("04-quorum")) > 1
    for slide in asked:
        choices = declared[slide.select_one(".asked").text].get("choices", {})
        assert [li.text for li in slide.select(".question li")] == list(choices.values())
        (answer,) = slide.select(".right, .observed")
        assert answer.find_parent(class_="fragment")
    assert any("Only replica 1 has received v2" in setup.text for setup in deck.select(".setup"))


def test_the_quiz_and_the_cards_are_asked_with_their_answers_in_the_notes(deck):
    quiz = deck.select(".slide:has(.label:-soup-contains(Quiz))")
    assert len(quiz) > 1
    for slide in quiz:
        right = [li.has_attr("class") for li in slide.select(".fragment li")]
        verdicts = slide.find_next("aside").select("li")
        assert right == [li.text.startswith("Correct.") for li in verdicts]
    cards = deck.select_one(".body > .asked ~ .asked").parent
    assert "Common mistake" in cards.find_next("aside").text
    assert "Common mistake" not in cards.text


@pytest.mark.parametrize("lesson", LESSONS)
def test_a_core_path_has_about_25_slides_and_all_of_its_prose_in_the_notes(lesson, stored):
    slides = Notebook(LESSONS[lesson], lesson)._slides()
    assert missing_from_notes(lesson, slides) == []
    if any(cell["id"] == "deeper" for cell in cells_of(LESSONS[lesson])):
        assert 18 <= len(slides) <= 32


def test_lost_notes_are_noticed(stored):
    assert missing_from_notes("04-quorum", Notebook(LESSONS["04-quorum"], "04")._slides()[1:])


def test_a_deck_ends_at_going_deeper(tmp_path):
    deeper = new_markdown_cell("## Going deeper\n\nOptional.", id="deeper")
    (slide,) = slides_of(tmp_path, "### Law\n\nSaid.\n\n$$a = b$$", deeper, "Optional.", name="99")
    assert "<math" in slide.html()
    assert "Said." not in slide.html()
    assert "Optional." not in slide.html() + "".join(slide.notes)


def test_a_long_setup_is_shown_in_full_even_if_the_deck_is_too_long(tmp_path):
    topics = [f"### Topic {n}\n\nA remark." for n in range(40)]
    setup = "### Experiment\n\n" + ("fact " * 70 + "\n\n") * 4 + "- One thing. And a fact."
    cells = [c for c in core_path("04-quorum") if c["id"].endswith(("-predict", "-reveal"))][:2]
    shown = [new_output("display_data", cell["outputs"][0]["data"]) for cell in cells]
    slides = slides_of(tmp_path, *topics, setup, new_code_cell(outputs=shown), name="99")
    assert len(slides) == 24
    assert len(re.findall(r"\bfact\b", "".join(slide.html() for slide in slides))) == 281


def test_a_player_has_a_step_for_each_stop_after_its_first(folder, deck):
    for player in deck.select(".player"):
        script = (folder / f"assets/{player['data-run']}.js").read_text("utf-8")
        view = json.loads(script.partition(" = ")[2].rstrip(";\n"))["view"]
        assert len(player.select(".fragment")) == len(view["stops"][0]) - 1 > 0


def test_building_leaves_the_chart_module_of_this_process_alone(folder):
    from dsviz.draw import charts

    assert charts.__file__.endswith("charts.py")
    assert sys.modules["dsviz.draw.charts"] is charts


def test_cells_neither_see_nor_change_the_answers_of_the_user(tmp_path, monkeypatch):
    from dsviz.answers import keep

    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    keep("mine/E1", 7)
    before = (tmp_path / "answers.json").read_bytes()
    cell = "from dsviz.answers import keep, kept\nassert not kept()\nkeep('mine/E1', 8)"
    assert run_players("test", [cell], [0]) == {0: []}
    assert (tmp_path / "answers.json").read_bytes() == before


def test_a_cell_that_fails_is_reported():
    with pytest.raises(DsvizError, match=r"(?s)players of test.*cell 2.*ZeroDivisionError"):
        run_players("test", ["n = 0", "1 / n"], [1])


def test_a_cell_that_needs_an_engine_is_not_run(tmp_path):
    start = new_code_cell("from dsviz.engines import Postgres\npg = 1 / 0")
    stored = new_output("execute_result", {"text/plain": "Player('recorded')"})
    slides = slides_of(tmp_path, start, new_code_cell("pg.player()", outputs=[stored]))
    assert "Player('recorded')" in plain(slides[0].html())


def test_a_deep_dives_prose_is_cut_down_and_kept_whole_in_the_notes(tmp_path):
    text = "### Lag\n\nOpening.\n\nAn aside. Reads trail writes. "
    text += "This is called **lag** by most of the people who run one. More."
    (slide,) = slides_of(tmp_path, text)
    assert "Reads trail writes. This is called lag" in plain(slide.html())
    for cut in ("An aside.", "More."):
        assert cut not in slide.html()
        assert cut in "".join(slide.notes)


def test_a_hidden_result_and_what_follows_it_wait_for_a_key_press(tmp_path):
    cell = new_code_cell("print(6 * 7)", outputs=[new_output("stream", text="42\n")])
    cell.metadata["jupyter"] = {"outputs_hidden": True}
    (slide,) = slides_of(tmp_path, "### Guess\n\nWhat is printed?", cell, "It is **42**.")
    before, after = slide.html().split('<div class="fragment">')
    assert "What is printed?" in before
    assert "42" not in before
    assert after.count("42") == 2


def test_a_long_table_is_split_and_repeats_its_header(tmp_path):
    rows = "".join(f"| row {n} | text |\n" for n in range(30))
    slides = slides_of(tmp_path, f"### Table\n\n| Name | Value |\n|---|---|\n{rows}")
    assert len(slides) > 1
    assert all("<th>Name</th>" in slide.html() for slide in slides)
    assert re.findall(r"row (\d+)", "".join(s.html() for s in slides)) == list(map(str, range(30)))


def test_long_code_is_split_between_methods_and_loses_no_line():
    methods = [f"    def m{n}(self):\n        a = {n}\n        return a" for n in range(20)]
    source = "class Long:\n" + "\n\n".join(methods)
    first, *others = (plain(block.html).splitlines() for block in code_blocks(source))
    assert others
    assert all(part[0] == "# class Long, continued" and "def " in part[1] for part in others)
    assert all(len(part) <= LINES + 1 for part in (first, *others))
    shown = [*first, *(line for part in others for line in part[1:])]
    assert list(filter(None, shown)) == list(filter(None, source.splitlines()))


def test_sentences_do_not_end_inside_an_element_or_after_an_abbreviation():
    parts = ["See Ongaro et al. on <code>a. b</code> in 3.5.", "<em>Is it? Yes.</em>", "Done."]
    assert sentences(" ".join(parts)) == parts


def test_the_name_of_a_button_is_not_a_key_term():
    assert key_sentences("Press <strong>play</strong> to watch the run.") == []
