"""The web edition, as far as no browser is needed: which cells a cell needs, and text as HTML."""

import json
import re
import subprocess
import sys
from contextlib import closing
from html import unescape
from urllib.parse import unquote

import pytest
from stored_samples import version1_notebook

from dsviz import Crash
from dsviz._cells.needs import needs
from dsviz.concepts.consensus.demos import leaders
from dsviz.content import concepts, terms
from dsviz.draw.export import PLAYER_STYLES
from dsviz.errors import DsvizError
from dsviz.web import front_cluster
from dsviz.web._lab_page import LabPage
from dsviz.web._opening import opened
from dsviz.web.app import ROOT, _files
from dsviz.web.contents import labs_page
from dsviz.web.front import SEED
from dsviz.web.glossary import glossary_page
from dsviz.web.outline import page_of
from dsviz.web.pages import KEPT, Lesson, cells_of, coloured, prose
from dsviz.web.review import sheet
from dsviz.web.search import _records
from dsviz.web.session import Session


@pytest.mark.parametrize(
    ("cells", "above"),
    [
        (["import x", "y = x.one()", "y"], [0, 1]),
        (["run = 1", "for run in (2, 3):\n    print(run)", "run = 4\nrun"], []),
        (["n = 1", "m = 2", "[n for n in range(m)]"], [1]),
        (["n = 1", "n = n + 1", "n"], [0, 1]),
        (["a = 1", "def f(b=a):\n    return b", "f()"], [0, 1]),
        (["a = 1", "class A:\n    a = 2", "A.a"], [1]),
    ],
)
def test_a_cell_needs_those_that_make_its_names(cells, above):
    assert needs(cells)[-1] == above


def test_links_lead_to_pages_and_formulas_are_mathml():
    made = prose("See [04](04-quorum.ipynb) and [KIP](https://example.org/a.ipynb): $R + W > N$.")
    assert 'href="04-quorum.html"' in made
    assert 'href="https://example.org/a.ipynb"' in made
    assert "<math" in made
    assert "$" not in made


@pytest.mark.parametrize(
    ("notebook", "kept"),
    [
        ("interview/R1-ride-matching", "How many location updates"),
        ("games/adversary", "The best known solution"),
        ("deep-dives/A-message-log/2-game-day", "What happened"),
        ("04-quorum", "Predict."),
    ],
)
def test_a_widgets_stored_output_does_not_ask_to_run_a_cell(notebook, kept):
    page = Lesson(ROOT / f"course/{notebook}.ipynb")
    outputs = [one for cell in page.cells for one in cell.get("outputs", ())]
    html = "".join(page._stored(one, "0", iter(())) for one in outputs)
    assert kept in html
    assert not re.search("run th(is|e) cell", html, re.IGNORECASE)


def test_the_search_leaves_out_sources_that_have_no_heading():
    sources = f'<section class="text" id="cell-sources">{prose("**Sources** Lamport")}</section>'
    [record] = _records(page_of("course/11-consensus.html", prose("# Raft\n\nVotes") + sources))
    assert ("Votes" in record, "Lamport" in record) == (True, False)


def test_money_is_no_formula():
    assert "<math" not in prose("It costs $5 or $6.")


def test_code_is_escaped():
    assert "&lt;" in coloured("1 < 2")


@pytest.fixture
def session():
    cells = ["a = 1", "b = 1 / 0", "2"]
    with closing(Session(cells, needs(cells))) as made:
        yield made


@pytest.mark.parametrize(
    ("code", "kind", "says"),
    [
        ("a + 41", "text", "42"),
        ("b", "error", "This cell depends on an earlier one, which failed"),
        ("a\nprint(", "error", "Line 2: '(' was never closed"),
        ("c = a\nc.nope", "error", "Line 2: c.nope\nAttributeError"),
        ("!pip install x", "error", "Line 1: commands that start with ! or % need JupyterLab"),
        ("raise SystemExit", "error", "Line 1: raise SystemExit"),
        ("import nowhere", "error", "Cannot import nowhere in the browser"),
    ],
)
def test_changed_code_has_the_names_above_or_hears_why_not(session, code, kind, says):
    (shown,) = session.run(2, code)
    assert shown["kind"] == kind
    assert shown["text"].startswith(says)


def test_a_lessons_function_is_not_mistaken_for_the_widget_of_the_same_name():
    def kept(name):
        cells = cells_of(ROOT / f"course/{name}.ipynb")
        return {cell["id"] for cell in cells if KEPT.search("".join(cell["source"]))}

    assert kept("22-transactions").isdisjoint({"e2-code", "e2-fix"})
    assert {"first", "pager"} <= kept("on-your-own/on-call")


def test_a_file_is_offered_by_the_cell_that_wrote_it(session):
    shown = session.run(2, "import pathlib\n_ = pathlib.Path('a.txt').write_text('x')")
    assert shown == [{"kind": "file", "name": "a.txt", "data": b"x"}]
    assert session.run(0) == []


@pytest.mark.parametrize("lab", sorted(ROOT.glob("labs/[!.]*/*.ipynb")), ids=lambda lab: lab.stem)
def test_a_labs_page_does_not_ask_for_a_shell_command_in_a_cell(lab):
    page = LabPage(lab)
    text = "".join(page._text_cell(one) for one in page.cells if one["cell_type"] == "markdown")
    assert "Download the notebook, and submit that file" in text
    assert f"<code>python -m dsviz grade --no-sandbox {lab.name}</code>" in text
    assert "%run" not in text


def test_a_labs_diagram_is_a_list_and_its_link_reaches_the_reference():
    first, raft = (
        LabPage(ROOT / "labs" / slug / f"{slug}.ipynb").body()
        for slug in ("00-your-first-node", "11-consensus")
    )
    assert "<li>s1 → s2: <code>request_vote(term=1)</code></li>" in raft
    assert "sequenceDiagram" not in raft
    assert "00-your-first-node.html#Reference" in raft
    assert 'id="Reference"' in page_of("labs/first.html", first).body


def test_only_a_notebook_of_todays_version_is_opened():
    page = json.loads((ROOT / "labs/04-quorum/04-quorum.ipynb").read_bytes())

    def open_as(notebook, **about):
        content = json.dumps(notebook | {"metadata": {"dsviz": about}}).encode()
        return opened(content, "04-quorum.ipynb", page)

    helper = {"cell_type": "code", "source": "class Replica: ...", "metadata": {}}  # an old name
    for about in ({}, {"lab": "04-quorum"}):
        assert len(open_as(page | {"cells": [*page["cells"], helper]}, **about)["added"]) == 1
        with pytest.raises(DsvizError, match="version 1 of this lab"):
            open_as(version1_notebook(), **about)
    with pytest.raises(DsvizError, match="version 3"):
        open_as(page, version=3)


def test_without_a_package_the_labs_page_says_how_to_run_from_a_clone():
    body = labs_page([]).body
    assert 'id="solving-a-lab"' in body
    assert "make course" in body
    assert "download" not in body.lower()


def test_headings_get_unique_links_and_keep_the_ids_that_jupyter_gives_them():
    page = page_of("a.html", prose("# A `b`\n\n## 1. The idea\n\none\n\n## 1. The idea\n\ntwo"))
    assert page.title == "A b"
    assert [one.id for one in page.sections] == ["a-b", "1-the-idea", "1-the-idea-2"]
    assert "two" in page.sections[2].html
    assert 'href="#1-the-idea-2"' in page.body
    assert page.body.count('id="1.-The-idea"') == 1


@pytest.mark.parametrize("concept", concepts(), ids=lambda one: one.slug)
def test_a_review_sheet_has_the_five_parts_of_its_lesson(concept):
    page = page_of("a.html", sheet(concept, cells_of(ROOT / f"course/{concept.slug}.ipynb")))
    opening, answer, *trade_offs, summary = page.sections
    assert "<blockquote>" in opening.html
    assert (ROOT / "review" / re.search('src="(.+?)"', opening.html)[1]).resolve().is_file()
    assert "minute" in answer.html
    assert len(answer.html.split("<blockquote>")[1].split()) > 60
    assert len("".join(one.html for one in trade_offs).split()) > 40
    assert summary.html.count("<li>") >= 4
    assert "Further reading" not in summary.html


def test_a_review_sheet_follows_its_lesson_and_reports_a_missing_part():
    concept, cells = concepts()[4], cells_of(ROOT / "course/05-idempotence.ipynb")

    def edited(old, new):
        return [cell | {"source": "".join(cell["source"]).replace(old, new)} for cell in cells]

    assert "A deadline means" in sheet(concept, edited("- A timeout means", "- A deadline means"))
    with pytest.raises(DsvizError, match=r"05-idempotence needs .* 'When to use it'"):
        sheet(concept, edited("### When to use it", "### Uses"))


def test_the_glossary_has_every_term_once_and_links_to_lessons():
    body = glossary_page().body
    assert len(set(re.findall('<dt id="(.+?)"', body))) == len(terms())
    assert '<a href="course/17-exactly-once.html">17</a>' in body


def test_the_front_page_s_cluster_recovers_whenever_its_leader_is_crashed():
    scenario = front_cluster.cluster()
    assert leaders(scenario.run(seed=SEED)) == [front_cluster.LEADER]
    for at in front_cluster.CRASH_TIMES:
        trace = scenario.run(seed=SEED, faults=[Crash(front_cluster.LEADER, at=at)])
        assert len(leaders(trace)) > 1, at
        assert trace.history()[-1].status == "ok", at


def has_anchor(html, fragment):
    """A browser looks for a fragment as it is written, and then percent-decoded."""
    ids = set(map(unescape, re.findall(r'id="([^"]*)"', html)))
    return not ids.isdisjoint({unescape(fragment), unquote(unescape(fragment))})


@pytest.mark.parametrize(
    ("id", "fragment", "is_found"),
    [("Raft's", "Raft%27s", True), ("Raft's", "Raft", False), ("100%25,", "100%,", False)],
)
def test_an_anchor_is_found_as_a_browser_finds_it(id, fragment, is_found):
    assert has_anchor(f'<span id="{id}">', fragment) == is_found


@pytest.mark.slow
def test_the_whole_site_is_built_and_no_link_leads_nowhere(tmp_path):
    subprocess.run([sys.executable, "-m", "dsviz.web", str(tmp_path)], cwd=ROOT, check=True)
    assert len(list(tmp_path.glob("course/*.html"))) == len(list(ROOT.glob("course/*.ipynb")))
    for page in tmp_path.rglob("*.html"):
        base, text = page.parent, page.read_text(encoding="utf-8")
        text = re.sub(r'\?(v|digest)=\w+"', '"', text)  # the theme's files have a version
        for file, anchor in re.findall(r'(?:href|src|data-state)="([^":#]+)#?([^":]*)"', text):
            assert (base / unquote(file)).is_file(), (page, file)
            assert not anchor or has_anchor((base / file).read_text(encoding="utf-8"), anchor)
        for anchor in re.findall(r'href="#([^"]+)"', text):
            assert has_anchor(text, anchor), (page, anchor)


def test_the_browser_gets_the_bundled_player_and_its_icons_but_not_its_sources():
    names = {name for name, _ in _files()}
    assert {"dsviz/draw/node_icons.json", "dsviz/widgets/player.bundle.js"} <= names
    assert {f"dsviz/widgets/{sheet.name}" for sheet in PLAYER_STYLES} <= names
    assert not [name for name in names if "player_parts" in name]
