"""The quorum lesson in a real JupyterLab: its own cells, clicked and typed into like a learner."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import nbformat
import pytest
from browser_support import Watched, audit, restart_kernel
from waiting import after_timers

from dsviz.authoring.execute import execute

LESSON = Path(__file__).parents[2] / "course" / "04-quorum.ipynb"
# The lesson's own cells would also open players above the playground.
CLASSES = "from dsviz.concepts.quorum.system import *\ncluster = demos.Store(Replica)\n"


def cell(name: str) -> str:
    """Return the source of the lesson's cell with this id."""
    cells = nbformat.read(LESSON, as_version=4).cells
    source = next(cell.source for cell in cells if cell.id == name)
    if name != "missions-explore":
        return source
    code = "\n".join(one.source for one in cells if one.cell_type == "code")
    others = re.findall(r"(?m)^class (?:BackgroundRepair|Sloppy).*(?:\n(?: .*)?)*", code)
    return "\n".join([CLASSES, *others, source])


@pytest.fixture
def lesson(open_notebook: Any) -> Any:
    def open_cells(*names: str, **options: Any) -> Watched:
        return Watched(open_notebook([cell("setup"), *map(cell, names)], **options))

    return open_cells


@pytest.fixture
def page(open_notebook: Any) -> Any:
    """Return ``page(*cells)``: a page with these cells of the lesson and their kit widgets."""

    def opened(*names: str, forget: bool = True, **options: Any) -> Any:
        first = cell("setup") + ("\nfrom dsviz.lesson import forget\nforget()" if forget else "")
        shown = open_notebook([first, *map(cell, names)], **options)
        shown.locator(".ds-kit").nth(len(names) - 1).wait_for(timeout=60_000)
        return shown

    return opened


def cells_of(page: Any) -> int:
    """Return how many cells the notebook on the page has."""
    return page.evaluate("window.jupyterapp.shell.currentWidget.content.widgets.length")


def test_crashing_a_replica_by_a_click_changes_the_verdict(lesson: Any) -> None:
    player = lesson("idea-code", "e2-watch")
    player.scrub(player.duration)
    assert player.inspect().lamp_states() == ["violated", "ok"]
    player.scrub(180)
    player.node("r1").click()
    player.menu_item("Crash").click()
    player.wait_for_run()
    assert "Crash('r1', at=180)])" in player.root.inner_text()
    player.scrub(player.duration)
    assert player.lamp_states() == ["ok", "ok"]  # nobody saw v2, so nothing went back
    assert not player.page.errors


def test_the_lamp_leads_to_the_moment_of_violation(lesson: Any) -> None:
    player = lesson("idea-code", "e2-watch")
    player.inspect().root.locator(".ds-lamp").first.click()
    after_timers(player.page, 200)
    assert player.time == pytest.approx(340, abs=1)


def test_the_playground_follows_its_controls_and_a_mission_ticks_itself_off(lesson: Any) -> None:
    player = lesson("missions-explore")
    page = player.page
    page.get_by_text("R + W > N: read and write sets overlap").wait_for()
    assert "N=3 R=1 W=1" in player.root.inner_text()
    setting = page.locator(".dk-settings").get_by_label
    for name, times, title in (("N", 2, "N=5 R=1"), ("R", 2, "N=5 R=3"), ("W", 2, "N=5 R=3 W=3")):
        for _ in range(times):
            setting(name, exact=True).press("ArrowRight")
        page.get_by_text(title).first.wait_for(timeout=15_000)
    page.locator(".dk-missions li[data-done='true']").first.wait_for(timeout=15_000)
    assert page.get_by_text("1 of 5 done").is_visible()
    page.locator(".dk-live").first.filter(has_text="Mission 2 done").wait_for(state="attached")
    assert "✓ Mission 2 done." in player.root.get_by_role("group", name="Tasks").inner_text()


def test_settings_are_typed_and_what_cannot_be_is_explained(lesson: Any) -> None:
    player = lesson("missions-explore")
    page = player.page
    settings = page.locator(".dk-settings")
    settings.get_by_label("read delay, ms, typed").fill("57")
    settings.get_by_label("read delay, ms, typed").press("Enter")
    settings.get_by_text("was 50.0 %").wait_for()
    assert (
        settings.get_by_label("read delay, ms", exact=True).get_attribute("aria-valuetext") == "57"
    )
    settings.get_by_label("R, typed").fill("7")
    settings.get_by_label("R, typed").press("Enter")
    settings.get_by_role("alert").wait_for()
    assert "N=3 R=1 W=1" in player.root.inner_text(), "the last picture stays"
    settings.get_by_label("R, typed").fill("many")
    settings.get_by_label("R, typed").press("Enter")
    assert settings.get_by_label("R, typed").input_value() == "7"
    settings.get_by_label("N, typed").fill("20")
    settings.get_by_label("N, typed").press("Enter")
    settings.get_by_text("N can be 1 to 7, not 20").wait_for()
    settings.get_by_label("N, typed").fill("7")
    settings.get_by_label("N, typed").press("Enter")
    page.get_by_text("N=7 R=7 W=1").first.wait_for()
    assert settings.get_by_role("alert").count() == 0


@pytest.mark.parametrize("dark", [False, True])
def test_an_accessibility_audit_of_what_a_lesson_asks(page: Any, dark: bool) -> None:
    shown = page("e2-predict", "missions-explore", "interview-cards", "quiz", dark=dark)
    shown.locator(".dk-settings").wait_for()
    audit(shown, ".ds-kit", "a lesson")


def test_a_prediction_is_kept_and_shown_beside_the_outcome(lesson: Any) -> None:
    page = lesson("idea-code", "e2-predict", "e2-reveal", "e2-watch").page
    page.get_by_label("Ann: v2, Bob: v1").check()
    page.get_by_role("button", name="Save prediction").click()
    page.get_by_text("The result is below").first.wait_for()
    page.evaluate("window.jupyterapp.commands.execute('notebook:run-all-cells')")
    page.get_by_text("You predicted “Ann: v2, Bob: v1”, which is correct.").wait_for(timeout=30_000)
    assert page.get_by_label("Ann: v2, Bob: v1").is_checked()


UNPREDICTED = [
    "from dsviz.lesson import forget, predict, reveal\nforget()",
    "predict('x/E1', 'How many are lost?')",
    "display(reveal('x/E1', 7.5, because='The lag.'))\nprint('the', 'details')",
]


def result_is_shown(page: Any) -> list[bool]:
    shown = page.locator(".jp-OutputArea:has(.dk-outcome)").inner_text()
    return [text in shown for text in ("7.5", "The lag.", "the details")]


def test_run_all_keeps_an_outcome_folded_until_it_is_asked_for(open_notebook: Any) -> None:
    page = open_notebook(UNPREDICTED)
    page.get_by_text("You have not made a prediction yet").wait_for()
    page.locator(".jp-OutputArea").get_by_text("the details").wait_for(state="attached")
    assert result_is_shown(page) == [False] * 3
    page.get_by_role("button", name="Show the result").press("Enter")
    assert result_is_shown(page) == [True] * 3
    assert page.evaluate("document.activeElement.closest('.dk-outcome') !== null")


def test_a_prediction_unfolds_its_outcome_and_gets_a_verdict(open_notebook: Any) -> None:
    page = open_notebook(UNPREDICTED)
    page.get_by_text("You have not made a prediction yet").wait_for()
    for guess, verdict in (("9", "✗ Too high"), ("7.5", "✓ Correct")):
        page.locator(".dk-prediction input").fill(guess)
        page.get_by_role("button", name="Save prediction").click()
        page.locator(".dk-verdict", has_text=verdict).wait_for(timeout=15_000)
    assert result_is_shown(page) == [True] * 3


def test_an_error_is_not_folded_with_the_outcome(open_notebook: Any) -> None:
    page = open_notebook([UNPREDICTED[0], "display(reveal('x/E1', 7.5))\n1 / 0"])
    page.get_by_role("button", name="Show the result").wait_for()
    page.locator(".jp-OutputArea").get_by_text("division by zero").first.wait_for(timeout=5000)


def test_each_prediction_keeps_its_own_choice(open_notebook: Any) -> None:
    asked = [f"predict('mine/{n}', 'Which?', choices=['a{n}', 'b{n}'])" for n in (1, 2)]
    page = open_notebook([cell("setup"), *asked])
    page.get_by_label("a1", exact=True).check()
    page.get_by_label("b2", exact=True).check()
    assert page.get_by_label("a1", exact=True).is_checked()


def test_an_answer_cannot_be_read_before_its_cell_is_run(open_notebook: Any, tmp_path: Any) -> None:
    imports = "from dsviz.lesson import predict, reveal"
    sources = {"setup": imports, "e1-predict": "predict('x/E1', 'How many are lost?')"}
    sources |= {"e1-reveal": "reveal('x/E1', 7.5)", "e1-fix": "print('with the fix: none')"}
    cells = [nbformat.v4.new_code_cell(source, id=id) for id, source in sources.items()]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), tmp_path / "stored.ipynb")
    execute(tmp_path / "stored.ipynb")

    page = open_notebook(tmp_path / "stored.ipynb", run=False)
    shown = page.locator(".jp-Notebook .jp-Cell-outputArea, .jp-Notebook .jp-OutputPlaceholder")
    page.locator(".jp-InputPlaceholder").nth(2).wait_for()  # the code holds the outcome as well
    assert not any(text in "".join(shown.all_inner_texts()) for text in ("7.5", "the fix: none"))
    page.run_all()
    page.get_by_role("button", name="Show the result").click()
    page.locator(".ds-kit").get_by_text("7.5").wait_for(timeout=30_000)
    page.locator(".jp-OutputArea-output").get_by_text("with the fix: none").wait_for()


def test_an_answer_that_nobody_hears_is_not_lost_in_silence(page: Any) -> None:
    shown = page("e2-predict")
    shown.get_by_label("Ann: v2, Bob: v1").check()
    restart_kernel(shown)
    shown.locator(".ds-saved").first.wait_for()
    shown.get_by_role("button", name="Save prediction").click()
    shown.get_by_text("Click Continue first").wait_for(timeout=10_000)
    assert shown.get_by_label("Ann: v2, Bob: v1").is_checked(), "the answer still stands there"


def test_what_is_said_to_screen_readers_makes_no_scrollbar(page: Any) -> None:
    shown = page("e1-predict")
    output = shown.locator(".jp-OutputArea-output:has(.ds-kit)").first
    assert output.evaluate("it => it.querySelectorAll('.dk-live').length") == 1
    # Wherever on the page it stands: whether a pixel is too much depends on the rounding.
    for top in (0, 0.25, 0.5, 0.75):
        more = output.evaluate(
            "(it, top) => { it.style.marginTop = `${top}px`;"
            " return it.scrollHeight - it.clientHeight; }",
            top,
        )
        assert more == 0, top


def test_typing_and_arrows_stay_in_the_widget(page: Any) -> None:
    shown = page("e1-predict")
    before = cells_of(shown)
    field = shown.get_by_label("How many of 100 such reads")
    field.focus()
    shown.keyboard.type("b43")  # alone, "b" would insert a cell
    shown.keyboard.press("Enter")
    shown.get_by_text("Saved: 43 of 100").first.wait_for(timeout=15_000)
    assert cells_of(shown) == before
    assert not shown.errors


def test_the_quiz_by_keyboard_with_feedback_and_a_hint(page: Any) -> None:
    shown = page("quiz")
    before = cells_of(shown)
    first = shown.locator(".dk-question").first
    wrong = [first.get_by_role("button", name=text) for text in ("a) 1", "b) 3", "d) 2")]
    wrong[1].focus()
    shown.keyboard.press("Enter")
    first.get_by_text("One replica alone can never know").wait_for(timeout=15_000)
    assert shown.get_by_text("Hint.").count() == 0
    shown.keyboard.press("ArrowDown")  # the focus is kept after the answer
    shown.keyboard.press("ArrowDown")
    shown.keyboard.press("Space")
    first.get_by_text("How many of four replicas form a majority?").wait_for(timeout=15_000)
    wrong[0].click()
    shown.get_by_text("1 of 2 correct").wait_for(timeout=15_000)
    assert "Correct." in shown.locator(".dk-live").first.inner_text()
    assert cells_of(shown) == before
    assert not shown.errors


def test_interview_cards_fold_and_ratings_stay(page: Any) -> None:
    shown = page("interview-cards", "interview-more-cards")
    assert shown.get_by_text("Any two majorities of").count() == 0
    shown.get_by_role("button", name="use a majority").click()
    shown.get_by_text("Any two majorities of").wait_for(timeout=15_000)
    shown.get_by_label("2f + 1 nodes").check()
    shown.get_by_text("1 of 3", exact=True).wait_for(timeout=15_000)
    shown.get_by_role("button", name="Show an answer").click()
    shown.get_by_text("then W has to be a majority").wait_for(timeout=15_000)
    shown.get_by_role("button", name="use a majority").click()
    assert shown.get_by_text("Any two majorities of").count() == 0
    shown.get_by_role("button", name="session store").click()
    shown.get_by_label("Level 3").check()
    shown.get_by_text("level 3", exact=True).wait_for(timeout=15_000)
    assert not shown.errors


SKETCH = """
from dsviz.lesson import axis, predict, reveal
load, wait = axis("load", 0, 100, "tx/s"), axis("wait", 0, 20, "ms")
predict("x/L1", "How does it grow?", x=load, y=wait, at=[0, 50, 100])
"""
SHOWN = 'reveal("x/L1", [[0, 5], [50, 10], [100, 15]], x=load, y=wait)'


def test_points_are_dragged_and_moved_by_keys_and_drawn_beside_the_outcome(
    open_notebook: Any,
) -> None:
    page = open_notebook([SKETCH, SHOWN])
    plot = page.locator(".dk-prediction .dk-plot")
    plot.wait_for(timeout=60_000)
    plot.scroll_into_view_if_needed()
    box = plot.bounding_box()
    page.mouse.move(box["x"] + box["width"] * 0.9, box["y"] + box["height"] * 0.5)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] * 0.9, box["y"] + box["height"] * 0.06)
    page.mouse.up()
    points = page.get_by_role("slider")
    assert float(points.nth(2).get_attribute("aria-valuenow")) == pytest.approx(20, abs=0.5)
    points.nth(0).focus()
    for _ in range(4):
        page.keyboard.press("ArrowDown")
    assert float(points.nth(0).get_attribute("aria-valuenow")) == pytest.approx(8, abs=0.01)
    page.get_by_role("button", name="Save prediction").click()
    page.get_by_text("The result is below").first.wait_for(timeout=15_000)
    page.evaluate("window.jupyterapp.commands.execute('notebook:run-all-cells')")
    page.get_by_text("● predicted").wait_for(timeout=30_000)
    assert page.locator(".dk-outcome circle").count() == 3
    assert page.locator(".dk-outcome rect").count() == 3
    assert not page.errors


def test_the_map_is_walked_by_arrow_keys(open_notebook: Any) -> None:
    page = open_notebook(["from dsviz.lesson import concept_map, forget\nforget()\nconcept_map()"])
    page.get_by_role("button", name="01 Immutability").wait_for(timeout=60_000)
    page.get_by_role("button", name="01 Immutability").focus()
    for key, then in (("Right", "02"), ("Down", "03"), ("Right", "04"), ("Left", "03")):
        page.keyboard.press(f"Arrow{key}")
        chosen = page.locator(f".dk-station[aria-pressed=true][data-key='{then}']:focus")
        chosen.wait_for(timeout=30_000)
        link = page.get_by_role("link", name="Open the lesson")
        assert link.is_visible() == any(LESSON.parent.glob(f"{then}-*.ipynb"))
    page.get_by_text("03 Failover:").wait_for(timeout=30_000)
    assert not page.errors
