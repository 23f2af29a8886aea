"""Data views and guided runs in a browser, on a saved page and in JupyterLab."""

import pytest
from browser_support import SETUP, Watched, audit
from lesson_code_support import code_cells
from playwright.sync_api import expect
from views_support import SCENARIO
from waiting import after_timers

from dsviz import Player
from dsviz._cells.needs import needs
from dsviz.draw.data import sections_at

STOPS = [(25, "Agreed", "Both logs are equal."), (155, "Wrong", "Entry 7 <i>is</i> wrong.")]


@pytest.fixture
def saved(chromium, tmp_path):
    with chromium.new_context() as context:
        page, errors = context.new_page(), []
        page.on("pageerror", lambda error: errors.append(str(error)))

        def opened(width=1200, theme="light"):
            page.set_viewport_size({"width": width, "height": 900})
            page.goto(Player(SCENARIO, stops=STOPS).save(tmp_path / "run.html", theme).as_uri())
            return Watched(page)

        yield opened
    assert not errors


def drawn(player, title):
    rows = player.root.get_by_role("table", name=title).locator(".ds-data-row:has(> b)")
    return rows.evaluate_all(
        "rows => rows.map(row => [...row.querySelectorAll('.ds-entry[title]')].map(it => it.title))"
    )


def settled(player):
    player.page.evaluate("() => new Promise(done => requestAnimationFrame(() => setTimeout(done)))")


@pytest.mark.parametrize("t", [0, 25, 55, 145, 200])
def test_the_player_draws_what_a_still_draws(saved, t):
    player, trace = saved(), SCENARIO.run(views=True)
    player.scrub(t)
    settled(player)
    places = player.root.locator(".ds-log-view .ds-column").count()
    for section in sections_at(trace.views, t, SCENARIO.judge(trace), places):
        expected = [[cell[0] for cell in row["cells"] if cell] for row in section["rows"]]
        assert drawn(player, section["title"]) == expected
    assert places >= min(t // 10, 6)
    assert player.root.locator(".ds-offending").count() == (t >= 150)


def test_the_diagram_is_one_click_away(saved):
    player = saved()
    data, diagram = player.root.locator(".ds-data"), player.root.locator(".ds-time")
    assert (data.is_visible(), diagram.is_visible()) == (True, False)
    player.inspect()
    assert (data.is_visible(), diagram.is_visible()) == (False, True)
    player.button("data").click()
    assert data.get_by_text("<b>x</b>").is_visible()


def test_stops_are_stepped_through_by_button_and_key(saved):
    player = saved()
    guide = player.root.locator(".ds-story")
    assert player.time == 25
    player.button("Next stop").click()
    guide.get_by_text("Entry 7 <i>is</i> wrong.").wait_for()
    assert player.time == 155
    player.page.keyboard.press("p")
    guide.get_by_text("Both logs are equal.").wait_for()
    player.button("Stop 2: Wrong").click()
    assert player.time == 155


@pytest.mark.parametrize(("width", "theme"), [(1200, "light"), (390, "dark")])
def test_the_views_fit_and_pass_an_accessibility_audit(saved, width, theme):
    player = saved(width, theme)
    player.scrub(200)
    settled(player)
    assert player.page.evaluate("document.documentElement.scrollWidth") <= width
    assert player.root.locator(".ds-data").evaluate("it => it.scrollWidth <= it.clientWidth")
    audit(player.page, ".ds-player", "data views")


def test_a_click_removes_the_narration_that_no_longer_applies(watch):
    stops = "[(20, 'One', 'First.'), (120, 'Two', 'Second.')]"
    player = watch(f"{SETUP}Player(scenario, stops={stops})")
    assert player.root.locator(".ds-stops button").count() == 2
    player.scrub(60)
    player.node("r1").click()
    player.menu_item("Crash").click()
    player.wait_for_run()
    assert player.root.locator(".ds-stops button").count() == 1
    assert not player.root.locator(".ds-switch").is_visible()


RAFT = """from dsviz import *
from dsviz.concepts.consensus import demos, system
client = Client(operations=(Op("write", "x", 1, "s1", 380), Op("write", "x", 2, "s1", 500)))
election = demos.election(system.Raft)
calm = Scenario("Raft", {"c1": client, **election.nodes}, 900, Network(10), (), election.checks)
"""


def test_heartbeats_and_the_legend_are_hidden_until_they_are_asked_for(watch):
    player = watch(f"{RAFT}Player(calm, 1, [Crash('s3', at=450)])")
    assert 400 < player.time < 450  # the last event before the fault

    def hidden():
        return player.root.evaluate("({ player }) => [...player.hidden].sort()")

    assert hidden() == ["heartbeat", "heartbeat reply"]
    player.button("show heartbeats").click()
    assert hidden() == []
    assert not player.button("append_entries").is_visible()
    player.button("legend").click()
    assert player.button("append_entries").is_visible()


def test_the_result_of_a_click_is_in_view_without_scrolling(watch):
    player = watch(f"{RAFT}Player(calm, 1, at=450)", inspect=False)
    player.page.set_viewport_size({"width": 1400, "height": 900})
    player.node("s3").click()
    player.menu_item("Crash").click()
    player.wait_for_run()
    result = player.root.locator(".ds-result", has_text="Explain")
    box = result.bounding_box()
    assert 0 < box["y"] < box["y"] + box["height"] <= 900


def wheel_over(part, px):
    """Turn the wheel over an element, and return how far it has moved up in the window."""
    box = part.bounding_box()
    part.page.mouse.move(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)
    part.page.mouse.wheel(0, px)
    after_timers(part.page, 400)
    return box["y"] - part.bounding_box()["y"]


@pytest.mark.parametrize("size", [(1366, 768), (1920, 1080)])
def test_the_wheel_scrolls_the_page_and_not_the_player_in_its_output(open_notebook, size):
    sources = list(code_cells("05-idempotence").values())
    place = next(n for n, source in enumerate(sources) if "stops.DUPLICATED" in source)
    above = "\n".join(sources[n] for n in needs(sources)[place])
    cells = [f"{above}\npass", sources[place], "#\n" * 80]
    page = open_notebook(cells, run=False, width=size[0], height=size[1])
    page.evaluate("localStorage.clear()")  # Inspect starts closed, with its diagram not drawn yet
    page.run_all()
    player = Watched(page)
    output = page.locator(".jp-OutputArea-output", has=player.root)
    assert wheel_over(player.root.locator(".ds-stage"), 40) == pytest.approx(40, abs=1)
    assert output.evaluate("it => it.scrollTop") == 0
    for name in ("Add a fault", "Inspect", "Add a fault", "Inspect"):
        player.button(name).click()
        settled(player)
        assert output.evaluate("it => it.scrollHeight - it.clientHeight") == 0
        if name == "Add a fault":
            expect(player.root.locator(".ds-menu")).to_be_in_viewport(ratio=0.99)


def test_the_wheel_still_scrolls_data_that_does_not_fit(saved):
    player = saved()
    player.scrub(200)
    player.page.add_style_tag(content=".ds-body { max-height: 80px; min-height: 0 !important }")
    settled(player)
    data = player.root.locator(".ds-data")
    data.evaluate("it => { it.scrollTop = 0; }")
    assert wheel_over(data, 20) == 0
    assert data.evaluate("it => it.scrollTop") == 20
