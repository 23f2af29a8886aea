"""Stored pages and notebooks open. test_coming_back.py has a notebook of version 1.

The samples leave out the widgets' scripts, styles, state and pictures, which take 300 kB.
"""

import nbformat
import pytest
from browser_support import Watched
from notebook_tab import expect
from screen_support import Learner
from stored_samples import RELEASED

from dsviz.draw.export import PLAYER_STYLES, player_script

pytestmark = pytest.mark.guard


def saved_notebook(version):
    return nbformat.read(RELEASED / f"saved-notebook-{version}.json", 4)


def test_the_data_of_a_saved_page_plays_without_a_network(chromium, tmp_path):
    html = (RELEASED / "saved-page.html").read_text(encoding="utf-8")
    css = "".join(sheet.read_text(encoding="utf-8") for sheet in PLAYER_STYLES)
    html = html.replace("<style>", f"<style>{css}")
    html = html.replace('<script type="module">', f'<script type="module">{player_script()}')
    (tmp_path / "page.html").write_text(html, encoding="utf-8")
    with chromium.new_context(offline=True) as context:
        page = context.new_page()
        page.goto((tmp_path / "page.html").as_uri())
        player = Watched(page).inspect()
        assert player.chips() == ["crash b"]
        assert player.root.get_by_role("tab").count() == 2


def test_a_notebook_of_version_2_returns_to_its_incident(tab):
    saved = saved_notebook(2)
    notebook = tab(saved)
    notebook.run("pager")
    code = notebook.cell("pager").locator(".dc-share code")
    expect(code).to_contain_text(saved.cells[0].metadata.dsviz_bookmark)


def test_a_notebook_of_version_3_keeps_open_what_was_opened(tab):
    learner = Learner(tab(saved_notebook(3)))
    expect(learner.cell("e1-explain").locator(".ds-cover")).to_be_visible()
    learner.wheel_to(learner.cell("e2-explain"))
    expect(learner.cell("e2-explain").locator("p", has_text="lost update")).to_be_visible()


def test_a_notebook_of_version_4_knows_which_code_was_checked(tab):
    notebook, earlier = tab(saved_notebook(4)), "This result is for your earlier code"
    expect(notebook.cell("check-send")).to_contain_text(earlier)
    expect(notebook.cell("check-reply")).to_contain_text("Step 1 of 8 passed")
    expect(notebook.cell("check-reply")).not_to_contain_text(earlier)
