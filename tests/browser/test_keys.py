"""Shift+Enter shows each stop, and what is typed goes to the widget that has just opened."""

import pytest
from notebook_tab import expect
from screen_support import Learner, shipped

SETUP = {"setup": "from dsviz import Player, tour\nfrom dsviz.lesson import *"}
PLAYER = SETUP | {"player": "Player(tour.cluster(), seed=1, stops=tour.STOPS)", "end": ""}
NUMBER = SETUP | {
    "question": "predict('mine/E1', 'How many?')",
    "result": "reveal('mine/E1', 7)",
    "end": "",
}
QUIZ = SETUP | {"quiz": "quiz('03-failover', part='core')", "end": ""}


def opened(tab, cells):
    """Return a learner who has run the first two cells with Shift+Enter."""
    learner = Learner(tab(cells))
    learner.press("Shift+Enter", "Shift+Enter")
    return learner


def stop(learner):
    return learner.page.locator(".ds-number[aria-pressed='true']").inner_text()


def hold(learner, times):
    keyboard = learner.page.keyboard
    keyboard.down("Shift")
    for _ in range(times):
        keyboard.down("Enter")  # after the first, each is a repeat
        learner.page.wait_for_timeout(35)
    keyboard.up("Enter")
    keyboard.up("Shift")
    learner.look()


def test_a_guided_player_shows_each_stop_and_then_goes_on(tab):
    learner = opened(tab, PLAYER)
    for number in "123":
        expect(learner.page.locator(".ds-next")).to_be_focused()
        assert (stop(learner), learner.selected) == (number, "player")
        learner.press("Shift+Enter")
    assert learner.selected == "end"


@pytest.mark.parametrize("action", ["play", "fault", "escape"])
def test_a_reader_who_takes_over_goes_on_at_once(tab, action):
    learner = opened(tab, PLAYER)
    count = learner.tab.js("return cell.model.executionCount", "player")
    if action == "fault":
        learner.click(learner.page.locator(".ds-node[data-node='leader']"))
        learner.click(learner.page.locator(".ds-menu").get_by_role("button", name="Crash"))
        expect(learner.cell("player")).to_contain_text("ends up down")
    else:
        learner.press(*{"play": "kk", "escape": ["Escape"]}[action])
    learner.press("Shift+Enter")
    assert learner.selected == "end"
    assert learner.tab.js("return cell.model.executionCount", "player") == count


@pytest.mark.parametrize("cells", [PLAYER, NUMBER, QUIZ], ids=["player", "prediction", "quiz"])
def test_a_held_key_stops_at_a_widget(tab, cells):
    learner = Learner(tab(cells))
    learner.press("Shift+Enter")
    hold(learner, 120)
    assert learner.is_inside(list(cells)[1])
    assert cells is not PLAYER or stop(learner) == "1"


def test_editing_and_rerunning_a_player_is_as_in_jupyter(tab):
    learner = opened(tab, PLAYER)
    editor = learner.cell("player").locator(".cm-content")
    for key, selected in (("Shift+Enter", "end"), ("Control+Enter", "player")):
        before = learner.tab.js("return cell.model.executionCount", "player")
        learner.reach(editor, (0.6, 0.5))
        learner.press("Space", key)
        assert learner.tab.js("return cell.model.executionCount", "player") == before + 1
        assert (learner.selected, learner.is_inside("player")) == (selected, False)
    learner.press("Shift+Enter", "Escape", "Enter", "Space", "Escape", "Shift+Enter")
    assert learner.tab.js("return cell.model.executionCount", "player") == before + 3


@pytest.mark.parametrize("action", ["key", "click"])
def test_the_focus_stays_with_a_reader_who_has_gone_on(tab, action):
    slow = PLAYER | {"player": f"import time; time.sleep(2)\n{PLAYER['player']}"}
    learner = Learner(tab(slow))
    learner.press("Shift+Enter")
    learner.page.keyboard.press("Shift+Enter")
    if action == "key":
        learner.press("Enter")
    else:
        learner.click(learner.cell("end").locator(".cm-content"))
    expect(learner.page.locator(".ds-player")).to_be_attached()
    learner.press("7")
    assert learner.tab.js("return cell.model.sharedModel.getSource()", "end") == "7"


def test_a_number_is_typed_but_never_entered_by_scrolling(tab):
    learner = opened(tab, NUMBER | {"end": "#\n" * 60})
    field = learner.cell("question").locator("input")
    expect(field).to_be_focused()
    learner.press("ArrowDown", "ArrowUp")
    field.hover()
    learner.page.mouse.wheel(0, 30)
    learner.look()
    assert field.input_value() == ""
    learner.press("6", "ArrowUp", "Shift+Enter")
    expect(learner.cell("result")).to_contain_text("Correct")
    learner.select("question")
    learner.press("Shift+Enter", "9")  # it has an answer now
    expect(learner.cell("question").locator(".ds-kit")).to_be_focused()
    assert field.input_value() == "7"


def test_a_letter_moves_to_an_option_and_enter_chooses_it(tab):
    learner = opened(tab, QUIZ)
    quiz = learner.cell("quiz")
    chosen = quiz.locator(".dk-answer[aria-pressed='true']")
    learner.press("Enter", "a", "x", "B")
    assert (learner.focus.get_attribute("data-key"), chosen.count()) == ("0-1", 0)
    for letter in "abcd":
        if not quiz.locator("[data-done='true']").count():
            learner.press(letter, "Enter")
            expect(quiz.locator(".dk-answer:focus + .dk-why")).to_be_in_viewport(ratio=0.9)
    count = chosen.count()
    learner.press("c")
    assert learner.focus.get_attribute("data-key") == "1-2"
    expect(learner.focus).to_be_in_viewport()
    learner.press("Shift+Enter")
    assert (learner.selected, chosen.count()) == ("end", count)
    assert learner.tab.js("return content.widgets.length") == len(QUIZ)


@pytest.mark.parametrize("gesture", ["key", "button"])
def test_a_result_need_not_be_in_the_next_cell(tab, gesture):
    learner = Learner(tab(shipped("course/deep-dives/D-stream-processor/0-design-it.ipynb")))
    learner.select("capacity-predict")
    learner.press("b", "ArrowUp")  # a scratch cell
    learner.press("Shift+Enter", "5")
    if gesture == "key":
        learner.press("Shift+Enter")
    else:
        learner.use("capacity-reveal", "Show the result")
    expect(learner.cell("capacity-reveal").get_by_text("You predicted 5")).to_be_in_viewport()
    expect(learner.cell("capacity").get_by_text("12 tasks catch up")).to_be_visible()
    assert learner.tab.js("return cell.outputHidden", "capacity-checkpoints")


def test_an_input_method_keeps_its_keys(tab):
    learner = opened(tab, SETUP | {"form": "run_book('A-message-log/G1')", "end": ""})
    form, devtools = learner.cell("form"), learner.page.context.new_cdp_session(learner.page)
    learner.press("Tab")
    for key in ("Enter", "Shift+Enter"):
        devtools.send(
            "Input.imeSetComposition", {"text": "にほん", "selectionStart": 3, "selectionEnd": 3}
        )
        learner.press(key)
        devtools.send("Input.insertText", {"text": "日本"})
    learner.look()
    assert (learner.selected, "Saved" in form.inner_text()) == ("form", False)
    learner.press("Enter")
    expect(form).to_contain_text("Saved")


def test_a_refused_number_is_explained_on_a_small_screen(tab):
    learner = Learner(tab(NUMBER | {"end": "#\n" * 60}))
    learner.press("Shift+Enter")
    learner.page.set_viewport_size({"width": 683, "height": 320})
    learner.press("Shift+Enter", "7", "Enter")
    expect(learner.cell("question").locator(".dk-said")).to_contain_text("Saved")
    learner.press("0", "0", "Enter")
    expect(learner.page.get_by_text("between 0 and 100")).to_be_in_viewport(ratio=0.9)
    expect(learner.cell("question").locator(".dk-said")).to_have_text("")


def test_shift_enter_goes_on_from_a_heading_in_the_table_of_contents(tab):
    learner = Learner(tab(shipped("course/04-quorum.ipynb")))
    learner.click(learner.page.locator(".lm-TabBar-tab[title='Table of Contents']"))
    learner.click(learner.page.locator(".jp-TableOfContents").get_by_text("Let the read finish"))
    assert learner.selected == "e2-explain"
    offset = learner.offset
    for _ in range(4):
        if learner.selected == "e2-explain":
            learner.press("Shift+Enter")
    assert (learner.selected, learner.offset >= offset) == ("e2-fix", True)
    assert learner.look()["e2-explain"]["covered"]
