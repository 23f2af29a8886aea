"""A what-if in JupyterLab: its answer, its story, and the restart that it offers."""

import re

from browser_support import audit
from waiting import after_timers

KAFKA = """
from dsviz import Player
from dsviz.concepts.producer_acks import demos, system
player = Player(demos.calm(system.Broker(), system.Controller()), seed=1, at=80.1)
player
"""


def crash(player, node):
    player.node(node).click()
    player.menu_item("Crash").click()


def test_one_click_tells_the_story_of_a_crash(watch):
    player = watch(KAFKA, inspect=False)
    crash(player, "b1")
    player.wait_for_text("record m1 took 220 ms")
    assert (player.time, player.duration) == (80.1, 530)
    player.scrub(300)
    player.button("Explain").click()
    player.wait_for_text("Fault. Broker 1 crashes at 80.1 ms.")
    assert player.time == 80.1
    audit(player.page, ".ds-player", "a story")
    told = []
    for _ in range(player.root.locator(".ds-number").count() - 1):
        player.page.keyboard.press("Enter")  # Next has the focus
        after_timers(player.page, 100)
        told.append(player.root.locator(".ds-said").inner_text())
    assert any(text.startswith("New leader. Broker 2 becomes the leader.") for text in told)
    assert told[-1].startswith("Outcome. The producer's record m1 took 220 ms")


def test_one_click_restarts_the_node_that_progress_needs(watch):
    player = watch(KAFKA, inspect=False)
    crash(player, "c")
    player.wait_for_text("The consumer ends up down.")
    player.button("Restart at 530 ms").click()
    player.wait_for_text("No check fails")
    assert player.time == 530 < player.duration


def test_deleting_a_crash_deletes_its_restart(watch):
    player = watch(KAFKA, inspect=False)
    crash(player, "c")
    player.button("Restart at 530 ms").click()
    player.wait_for_text("restart consumer")
    assert player.chips() == ["crash consumer", "restart consumer"]
    player.root.locator(".ds-off").first.click()
    player.root.locator(".ds-chip").first.wait_for(state="detached")


def test_a_restart_without_a_crash_has_a_marker_that_deletes_it(watch):
    link = "Player(player._scenario, seed=1, what_if=[Restart('c', at=100)]).link"
    cell = f"{KAFKA}from dsviz import Restart\nPlayer(player._scenario, link={link}, at=100)"
    player = watch(cell, inspect=False)
    assert player.chips() == ["restart consumer · no effect"]
    assert "The consumer is already running" in player.caption
    player.root.locator(".ds-off").click()
    player.root.locator(".ds-chip").wait_for(state="detached")


def test_the_answer_is_short_and_its_details_take_no_room_from_the_picture(watch):
    player = watch(KAFKA, inspect=False)
    picture = player.root.locator(".ds-body")
    height = picture.bounding_box()["height"]
    for node in ("b1", "b2", "b3"):
        crash(player, node)
    player.wait_for_text("Broker 1, broker 2 and broker 3 end up down.")
    player.wait_for_text("Restart at")
    assert len(player.root.locator(".ds-result").inner_text().split()) <= 40
    player.wait_for_text("The run continued for", gone=True)
    player.button("Details").click()
    player.wait_for_text("The run continued for")
    assert picture.bounding_box()["height"] >= height - 1
    audit(player.page, ".ds-player", "the details")


UNSYNCED = KAFKA.replace(
    "\nplayer\n",
    """
at = player.trace.select("write", "b2")[-1].time + 0.5
Player(demos.calm(system.Broker(), system.Controller()), seed=1, stops=[(at, "Copy", "A copy.")])
""",
)


def test_the_picture_does_not_contradict_a_crash_or_a_power_loss(watch):
    player = watch(UNSYNCED, inspect=False)
    shows_disks = "root => root.player.guide.showsDisks"
    assert "leader" in player.node("b1").get_attribute("title")
    crash(player, "b1")
    player.wait_for_text("broker 1 (down)")
    assert re.search(r"high watermark \d+ \(erased\)", player.root.inner_text())
    assert "leader" not in player.node("b1").get_attribute("title")
    assert not player.root.evaluate(shows_disks), "nothing explains the badge yet"
    player.node("b2").click()
    player.menu_item("Lose power").click()
    player.wait_for_text("broker 2 (before power loss)")
    assert player.root.evaluate(shows_disks)


def test_memory_is_drawn_as_erased_and_the_disk_is_not(watch):
    player = watch("import dsviz\ndsviz.open_lab('00-your-first-node').demo()", inspect=False)
    memory, disk = (player.root.get_by_role("table", name=one) for one in ("in memory", "on disk"))
    look = "cell => getComputedStyle(cell).backgroundImage"
    for stop, is_down in ((3, True), (4, False)):
        player.root.get_by_role("button", name=f"Stop {stop}:").click()
        player.wait_for_text("s1 (erased)", gone=not is_down)
        assert ("gradient" in memory.locator(".ds-entry").first.evaluate(look)) == is_down
        assert "client-7" in memory.inner_text()
        assert disk.locator(".ds-entry").first.evaluate(look) == "none"
        assert "erased" not in disk.inner_text()


def test_old_data_is_marked_until_a_restarted_node_has_synced(watch):
    cell = """
from dsviz import Crash, Node, Player, Restart, Scenario, views
class Store(Node):
    def on_start(self):
        self.disk.append("starts", self.now)
        self.disk.sync()
    def data_views(self):
        return views.Log(self.disk.read("starts"))
faults = [Crash("db", 30), Restart("db", 50)]
player = Player(Scenario("store", {"db": Store()}, 100, faults=faults, sync_ms=20))
player
"""
    player = watch(cell, inspect=False)
    player.scrub(60)
    player.wait_for_text("db (before restart)")
    player.scrub(80)
    player.root.get_by_text("before restart").wait_for(state="detached")
