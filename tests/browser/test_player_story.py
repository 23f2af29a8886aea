"""The calm view: what it shows, what it keeps back, and what is one click away."""

import pytest
from browser_support import SETUP, Watched, audit
from lesson_code_support import lesson_code
from waiting import after_timers

from dsviz import Crash, Player, tour
from dsviz.concepts.failover import demos, stops


@pytest.fixture(scope="module")
def split_brain():
    lesson = lesson_code("03-failover", "idea-code")
    scenario = demos.partition(lesson.Database(), lesson.Monitor())
    return Player(scenario, seed=1, stops=stops.SPLIT_BRAIN)


@pytest.fixture
def saved(chromium, tmp_path):
    with chromium.new_context(viewport={"width": 950, "height": 768}) as context:
        page, errors = context.new_page(), []
        page.on("pageerror", lambda error: errors.append(str(error)))

        def opened(player, theme="light"):
            page.goto(player.save(tmp_path / "run.html", theme).as_uri())
            return Watched(page)

        yield opened
    assert not errors


def callouts(player):
    after_timers(player.page, 100)
    return player.root.evaluate("({ player }) => player.stage.callouts.map(({ text }) => text)")


def test_inspect_is_one_click_away_and_is_remembered(saved):
    player = saved(Player(tour.cluster(), seed=1))
    expert = [player.root.get_by_label("Seed"), player.root.locator(".ds-time")]
    assert not any(part.is_visible() for part in expert)
    player.inspect()
    assert all(part.is_visible() for part in expert)
    player.page.reload()
    assert Watched(player.page).button("Inspect").get_attribute("aria-expanded") == "true"
    player.button("play").focus()
    player.page.keyboard.press("i")
    assert not any(part.is_visible() for part in expert)


def test_a_narrated_player_starts_without_inspect_and_others_as_they_were_left(saved, split_brain):
    plain = Player(tour.cluster(), seed=1)
    saved(plain).inspect()
    narrated = saved(split_brain)
    assert narrated.button("Inspect").get_attribute("aria-expanded") == "false"
    assert narrated.root.locator(".ds-entry").first.is_visible()
    assert narrated.root.bounding_box()["height"] <= 600
    assert saved(plain).button("Inspect").get_attribute("aria-expanded") == "true"
    assert saved(split_brain).inspect().root.get_by_label("Seed").is_visible()


@pytest.mark.parametrize("inspect", [False, True])
def test_a_guided_run_does_not_give_away_its_ending(saved, split_brain, inspect):
    player = saved(split_brain).inspect(inspect)
    for told in (player.root.inner_text(), player.root.aria_snapshot()):
        assert "missing" not in told
        assert "violated" not in told.lower()
    assert player.root.evaluate("({ player }) => player.axis.shownViolations()") == []


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_lost_records_stay_in_the_picture_from_the_moment_they_are_lost(saved, split_brain, theme):
    player = saved(split_brain, theme)
    player.button("Stop 3: Healed").click()
    assert not [text for text in callouts(player) if "lost" in text]
    assert not player.root.locator("s").count()
    player.button("Next stop").click()
    assert callouts(player) == ["5 acknowledged writes lost"]
    assert player.root.locator("s").all_inner_texts() == ["x3", "x4", "x5", "x6", "x7"]
    assert "5 acknowledged writes lost" in player.node("c1").get_attribute("aria-label")
    audit(player.page, ".ds-player", "the calm view")


def test_a_stop_points_at_what_it_mentions_until_the_reader_moves_on(saved, split_brain):
    player = saved(split_brain)
    dimmed = "({ player: { stage } }) => stage.names.filter((_, i) => stage.dims(i))"
    assert player.root.evaluate(dimmed) == ["c2", "b", "monitor"]
    assert player.root.locator(".ds-pointed").evaluate_all("all => all.map(it => it.title)") == [
        "x3", "x4",
    ]  # fmt: skip
    player.scrub(400)
    assert player.root.evaluate(dimmed) == []
    assert not player.root.locator(".ds-pointed, .ds-dimmed").count()
    assert "still acknowledges" not in player.root.inner_text()


def test_a_stalled_request_is_labeled_and_is_not_green(saved, split_brain):
    player = saved(split_brain)
    player.scrub(400)
    assert "write stalled for 115\u00a0ms" in callouts(player)
    player.inspect()
    colors = player.root.evaluate(
        """({ player: { axis, run, colours } }) => {
          const [row] = run.stalled;
          const x = axis.x(run.ops.call[row] + 50);
          const y = axis.opsTop + 15 * axis.clients.indexOf(run.ops.client[row]) + 8;
          const pixel = [...axis.surface.ctx.getImageData(x, y, 1, 1).data].slice(0, 3);
          return ["#" + pixel.map((n) => n.toString(16).padStart(2, "0")).join(""), colours.amber];
        }"""
    )
    assert colors[0] == colors[1]


def test_a_request_that_timed_out_is_labeled_until_the_next_one_ends(saved):
    player = saved(Player(tour.cluster(), seed=1, faults=[Crash("leader", at=10)], at=260))
    assert callouts(player) == ["write timed out"]
    player.scrub(340)
    assert callouts(player) == []


def test_a_what_if_run_says_what_users_saw_and_leads_to_its_failure(saved):
    what_if = Player(tour.cluster(), seed=1, at=100)
    what_if.inject(Crash("leader", at=100))
    player = saved(what_if)
    said = player.root.locator(".ds-result").inner_text()
    assert ("Check fails" in said, callouts(player)) == (True, [])
    player.button("Details").click()
    assert "returned 0" in player.root.locator(".ds-details").inner_text()
    player.button("Show me").click()
    assert "read x → 0: stale" in callouts(player)
    assert "Check fails" in player.root.inner_text()


def test_the_axis_zooms_to_a_part_of_the_run(saved):
    faults = [Crash("leader", at=100), Crash("follower", at=380)]
    player = saved(Player(tour.cluster(), seed=1, faults=faults, zoom=(350, 400)))
    assert (player.time, player.chips()) == (350, ["crash follower"])
    assert callouts(player) == [], "the stale read came before"
    player.button("Whole run").click()
    assert "read x → 0: stale" in callouts(player)
    assert player.root.locator(".ds-chip").count() == 2


def test_a_fault_can_be_added_from_the_controls_and_rare_ones_are_folded(watch):
    player = watch(f"{SETUP}Player(scenario, at=25)", inspect=False)
    player.button("Add a fault").click()
    player.menu_item("r1").click()
    assert not player.menu_item("Let the clock drift").count()
    player.menu_item("More faults").click()
    assert player.menu_item("Let the clock drift").is_visible()
    player.menu_item("Crash").click()
    player.wait_for_run()
    assert player.chips() == ["crash r1"]
    assert player.root.bounding_box()["height"] <= 600
    player.button("Undo the last change").click()
    player.page.wait_for_function("() => !document.querySelector('.ds-chip')")
