"""What the player draws: labels, crowds, arrows, chips, and how little is drawn anew."""

from __future__ import annotations

import re
from typing import Any

import pytest
from browser_support import SETUP
from waiting import after_timers


def test_pictures_fit_their_boxes_after_the_page_changed(watch: Any) -> None:
    """JupyterLab takes cells out of the page for a moment when it is resized."""
    player = watch()
    for width in (1700, 900, 1280):
        player.page.set_viewport_size({"width": width, "height": 1000})
        player.page.evaluate(
            """() => {
              const cell = document.querySelector(".ds-player").parentElement;
              cell.style.display = "none";
              requestAnimationFrame(() => { cell.style.display = ""; });
            }"""
        )
        player.page.wait_for_function(
            """() => [...document.querySelectorAll(".ds-player canvas")].every((canvas) =>
                 Math.abs(canvas.width / devicePixelRatio - canvas.clientWidth) <= 1)"""
        )


FAN = """
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.widgets.player import Player

class Caller(Node):
    shows = ("rounds",)
    def on_start(self):
        self.rounds = 0
        if self.name == "n0":
            self.set_timer("call", 5)
    def on_timer_call(self):
        self.rounds += 1
        for peer in self.peers[:{calls}]:
            self.send(peer, "append", term=3)
    def on_append(self, msg):
        self.reply(msg, "appended", index=12)
    def on_appended(self, msg):
        pass

names = [f"n{{i}}" for i in range({nodes})]
Player(Scenario("fan", {{name: Caller() for name in names}}, 40, Network("exact")))
"""


@pytest.mark.parametrize(("nodes", "calls"), [(4, 3), (7, 6), (25, 12)])
def test_labels_of_messages_can_be_read_from_the_first_moment_to_the_last(
    watch: Any, nodes: int, calls: int
) -> None:
    player = watch(FAN.format(nodes=nodes, calls=calls), width=1600)
    found = player.root.evaluate(
        """async ({ player }) => {
          const covered = [];
          const meet = (a, b) => Math.abs(a.x - b.x) < a.half.x + b.half.x && Math.abs(a.y - b.y) < a.half.y + b.half.y;
          for (const t of [5, 14.999, 15, 24.999]) {
            player.goTo(t);
            await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
            const { messages } = player.stage;
            if (messages.crowd) continue; // dots have no labels
            const labels = [...messages.labels.values()];
            labels.forEach((label, i) => {
              const others = [...player.stage.taken, ...labels.slice(i + 1)];
              covered.push(others.filter((other) => meet(label, other)).length);
            });
          }
          return covered;
        }"""  # noqa: E501
    )
    # A broadcast has one label, and each reply its own. At 15 ms there are both, or dots.
    assert len(found) == 2 + calls + (1 + calls if nodes < 25 else 0)
    assert sum(found) == 0


CROWD = """
from benchmarks.messages import cluster
from dsviz.widgets.player import Player
Player(cluster(600, nodes=9, tokens=40), seed=1)
"""


def test_many_messages_are_dots_where_they_are(watch: Any) -> None:
    player = watch(CROWD)
    player.root.evaluate("root => root.player.goTo(root.player.run.duration / 3)")
    found = player.root.evaluate(
        """async (root) => {
          await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
          const { stage, colours } = root.player;
          const { ctx, canvas } = stage.surface;
          const ratio = canvas.width / stage.width;
          const colour = colours[root.player.run.kinds[0].colour];
          const seen = stage.messages.rows.map((row) => {
            const { x, y } = stage.messages.message(row).place;
            const pixel = ctx.getImageData(Math.round(ratio * x), Math.round(ratio * y), 1, 1).data;
            return "#" + [...pixel].slice(0, 3).map((part) => part.toString(16).padStart(2, "0")).join("");
          });
          return [seen.length, seen.filter((each) => each === colour).length];
        }"""  # noqa: E501
    )
    assert found[0] > 16
    assert found[1] == found[0]
    spot = player.root.evaluate(
        """root => {
          const box = root.player.stage.surface.canvas.getBoundingClientRect();
          const { messages, spots, radius } = root.player.stage;
          const free = ({ x, y }) => spots.every((s) => Math.hypot(s.x - x, s.y - y) > radius + 12);
          const { place } = messages.rows.map((row) => messages.message(row)).find((m) => free(m.place));
          return [box.left + place.x, box.top + place.y];
        }"""  # noqa: E501
    )
    player.page.mouse.move(*spot)
    assert player.root.locator(".ds-stage .ds-tip").inner_text().startswith("token hops")


STREAM = """
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.widgets.player import Player

class Source(Node):
    def on_start(self):
        self.on_timer_next()
    def on_timer_next(self):
        self.send("to", "append", value=int(self.now))
        self.set_timer("next", {every})

class Sink(Node):
    def on_append(self, msg):
        pass

Player(Scenario("stream", {{"from": Source(), "to": Sink()}}, 40, Network(8.0)), at=20)
"""


@pytest.mark.parametrize(("every", "dots"), [(1, True), (8, False)])
def test_messages_one_behind_the_other_are_dots(watch: Any, every: int, dots: bool) -> None:
    player = watch(STREAM.format(every=every))
    assert player.root.evaluate("({ player }) => player.stage.messages.crowd") is dots


def test_among_dots_a_step_labels_the_message_it_is_about(watch: Any) -> None:
    player = watch(CROWD)
    labels = """async ({ player }, step) => {
      const { messages } = player.stage;
      const drawn = [];
      messages.drawPill = ({ message: m }) => drawn.push([m.label, player.run.names[m.dst]]);
      if (step) player.stepTo(1);
      else player.goTo(player.run.duration / 3);
      await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
      delete messages.drawPill;
      return messages.crowd && drawn;
    }"""
    assert player.root.evaluate(labels, False) == [], "nothing happens at this moment"
    for _ in range(3):
        found = player.root.evaluate(labels, True)
        node, kind = re.search(r"(\w+) receives .*?“(\w+)”", player.caption).groups()
        assert (kind, node) in [(label.split()[0], receiver) for label, receiver in found]


def test_a_step_shows_the_message_it_is_about(watch: Any) -> None:
    player = watch()
    shown = """({ player: { stage, run } }) => stage.messages.rows.map((row) =>
        [run.text(run.flights.label[row]), stage.messages.message(row).progress])"""
    player.button("Next event").click()
    after_timers(player.page, 100)
    assert "Node k receives a “write” message from client A" in player.caption
    assert sorted(player.root.evaluate(shown)) == [["store v0", 0], ["store v0", 0], ["write 0", 1]]
    player.scrub(10.5)
    assert len(player.root.evaluate(shown)) == 2, "what has arrived is gone"


def test_played_fast_links_glow_where_messages_went(watch: Any) -> None:
    player = watch()
    glowing = player.root.evaluate(
        """async ({ player }) => {
          const { echoes } = player.stage.messages;
          const frame = () => new Promise((done) => requestAnimationFrame(done));
          const seen = { fast: 0, slow: 0 };
          for (const [name, speed] of [["slow", 1], ["fast", 16]]) {
            player.goTo(5);
            player.setSpeed(speed);
            player.play();
            for (let i = 0; i < 25; i += 1) {
              await frame();
              seen[name] = Math.max(seen[name], echoes.at(player.t).length);
            }
            player.pause();
          }
          return [seen.slow, seen.fast, echoes.at(player.t).length];
        }"""
    )
    assert glowing[0] == 0, "slow messages are seen under way"
    assert glowing[1] >= 3
    assert glowing[2] == 0, "a picture that stands still shows its moment and nothing else"


def test_only_messages_are_drawn_while_nothing_else_changes(watch: Any) -> None:
    player = watch(CROWD)
    painted = player.root.evaluate(
        """async ({ player }) => {
          player.goTo(player.run.duration / 3);
          player.setSpeed(0.1);
          player.play();
          const frame = () => new Promise((done) => requestAnimationFrame(done));
          await frame();
          await frame();
          const counts = { messages: 0, nodes: 0, links: 0 };
          for (const [part, verb] of [["messages", "draw"], ["nodes", "refresh"], ["links", "refresh"]]) {
            const act = player.stage[part][verb];
            player.stage[part][verb] = function (...all) {
              counts[part] += 1;
              return act.apply(this, all);
            };
          }
          for (let i = 0; i < 12; i += 1) await frame();
          player.pause();
          return counts;
        }"""  # noqa: E501
    )
    assert painted["messages"] >= 10
    assert painted["nodes"] == painted["links"] == 0


def test_each_node_of_a_partition_stands_on_the_tint_of_its_side(watch: Any) -> None:
    setup = FAN.format(nodes=6, calls=5).replace("Player(Scenario", "player = Player(Scenario")
    inject = "from dsviz.sim.faults import Partition\nplayer.inject(Partition(('n1', 'n3'), at=6))"
    second = "player.inject(Partition(('n5',), at=10))"
    player = watch(f"{setup}\n{inject}\n{second}\nplayer")
    one, other = "side_one", "side_other"
    assert tints_at(player, 8) == [other, one, other, one, other, other]
    assert tints_at(player, 12) == ["", one, "", one, "", one]


def tints_at(player: Any, time: float) -> list[str]:
    player.scrub(time)
    return player.root.evaluate(
        """({ player: { stage, colours } }) => stage.spots.map(({ x, y }) => {
          const ratio = window.devicePixelRatio;
          const around = [0, 1, 2, 3, 4].map((turn) => {
            const [px, py] = [x + stage.radius * Math.cos(turn), y + stage.radius * Math.sin(turn)];
            const pixel = [...stage.links.layer.ctx.getImageData(ratio * px, ratio * py, 1, 1).data];
            return "#" + pixel.slice(0, 3).map((part) => part.toString(16).padStart(2, "0")).join("");
          });
          return ["side_one", "side_other"].filter((side) => around.includes(colours[side])).join();
        })"""  # noqa: E501
    )


def test_a_message_stays_on_its_link_wherever_its_label_goes(watch: Any) -> None:
    player = watch(FAN.format(nodes=7, calls=6))
    player.scrub(7)
    distances = player.root.evaluate(
        """({ player: { stage } }) => stage.messages.rows.map((row) => {
          const { src, dst, place: { x, y } } = stage.messages.message(row);
          const [a, b] = [stage.spots[src], stage.spots[dst]];
          const cross = (b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x);
          return Math.abs(cross) / Math.hypot(b.x - a.x, b.y - a.y);
        })"""
    )
    assert len(distances) == 6
    assert max(distances) < 4


def test_a_player_that_went_and_came_back_at_once_goes_on(watch: Any) -> None:
    player = watch()
    player.root.evaluate(
        "({ player }) => player.cameOrWent([{ isIntersecting: false }, { isIntersecting: true }])"
    )
    player.scrub(20)
    assert player.caption.startswith("20 ms"), "it stood still, in full view"


def test_what_comes_within_a_frame_is_drawn_once(watch: Any) -> None:
    player = watch()
    drawn = player.root.evaluate(
        """async ({ player }) => {
          let count = 0;
          const draw = player.drawNow;
          player.drawNow = function () {
            count += 1;
            return draw.call(this);
          };
          const { runs } = player;
          const view = { ...player.view, revision: player.view.revision + 1 };
          player.update({ runs, view: { ...view, pending: true, title: "first" } });
          player.update({ runs, view: { ...view, pending: false, title: "second" } });
          await new Promise((done) => requestAnimationFrame(done));
          return [count, player.story.title.textContent, player.root.dataset.pending];
        }"""
    )
    assert drawn == [1, "second", "false"]


def test_the_diagram_says_what_an_arrow_is(watch: Any) -> None:
    player = watch()
    player.scrub(60)
    spot = player.root.evaluate(
        """({ player: { spacetime: s, run } }) => {
          const { src, dst, sent, ended } = run.flights;
          const box = s.frame.getBoundingClientRect();
          const row = run.names[dst[0]] === "k" ? 0 : 1;
          const t = (sent[row] + ended[row]) / 2;
          return [box.left + (s.x(src[row]) + s.x(dst[row])) / 2, box.top + 4 + (t - s.top) * s.scale];
        }"""  # noqa: E501
    )
    player.page.mouse.move(*spot)
    tip = player.root.locator(".ds-time .ds-tip").inner_text()
    assert tip == "write 0: A → k, sent at 0 ms, arrives at 10 ms"


def test_a_lamp_shows_all_that_it_marks(watch: Any) -> None:
    player = watch(SETUP + "player = Player(scenario, faults=Crash('r1', at=25))\nplayer")
    player.root.get_by_label("Zoom in on the diagram").click()
    player.root.get_by_label("Zoom in on the diagram").click()
    player.root.locator(".ds-lamp").click()
    seen, begun = player.root.evaluate(
        """({ player: { spacetime: s, run, marked } }) => {
          const calls = [...marked.ops].map((op) => run.ops.call[op]);
          return [[s.top, s.top + s.span], Math.min(...calls)];
        }"""
    )
    assert seen[0] <= begun < player.violated_at() <= seen[1]
    wide = seen[1] - seen[0]
    player.root.locator(".ds-lamp").click()
    after_timers(player.page, 100)
    assert player.root.evaluate("({ player }) => player.spacetime.span") < wide, "as it was before"


def test_chips_keep_their_words_where_there_is_room_before_them(watch: Any) -> None:
    faults = "[Crash('r1', at=100), Crash('r2', at=100), Crash('k', at=105), Crash('A', at=112)]"
    player = watch(SETUP + f"player = Player(scenario, faults={faults})\nplayer")
    chips = player.root.locator(".ds-chip")
    assert chips.count() == 4
    assert player.root.locator(".ds-brief").count() == 0
    boxes = [chip.bounding_box() for chip in chips.all()]
    for i, one in enumerate(boxes):
        for other in boxes[i + 1 :]:
            apart = one["x"] + one["width"] <= other["x"] or other["x"] + other["width"] <= one["x"]
            assert apart or one["y"] != other["y"]


def test_steps_that_say_the_same_are_one_sentence(watch: Any) -> None:
    player = watch(FAN.format(nodes=4, calls=3))
    said = []
    for t in (5, 15, 25):
        player.scrub(t)
        said.append(player.caption.rpartition("ms")[2].strip())
    assert said == [
        "n0 sends an “append” message to n1, n2 and n3.",
        "n1, n2 and n3 each receive an “append” message from n0 and reply with “appended”.",
        "n0 receives the reply “appended” from each of n1, n2 and n3.",
    ]


def test_the_controls_stand_in_one_row_beside_an_open_file_browser(watch: Any) -> None:
    player = watch(inspect=False)
    for width in (1280, 1100):
        player.page.set_viewport_size({"width": width, "height": 900})
        after_timers(player.page, 300)
        assert player.root.locator(".ds-bar").bounding_box()["height"] < 70


@pytest.mark.parametrize(
    ("heading", "lines"),
    [("", ["applied 41", "refused 0"]), ("auditor", ["auditor", "applied 41"])],
)
def test_a_label_leaves_out_whole_attributes_where_it_has_no_room(
    watch: Any, heading: str, lines: list[str]
) -> None:
    written = watch().root.evaluate(
        """({ player: { stage } }, heading) => {
          const written = [];
          stage.nodes.write = (words) => written.push(words);
          Object.assign(stage.labelBoxes[0], { width: 80, lines: 2 });
          stage.nodes.drawLabel(0, { lines: ["applied 41 · refused 0"] }, heading, false);
          delete stage.nodes.write;
          return written;
        }""",
        heading,
    )
    assert written == lines


def test_a_name_stands_in_its_icon_only_where_there_is_room(watch: Any) -> None:
    inside = watch().root.evaluate(
        """({ player: { stage } }) => {
          const server = (name) => ({ name, role: name, shape: "server" });
          stage.fitNames(["audit", "the auditor"].map(server));
          return stage.nameInside;
        }"""
    )
    assert inside == [True, False]
