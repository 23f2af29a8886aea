"""Where a player opens, and that its labels are whole on a phone."""

from dataclasses import replace

import pytest

from dsviz import Client, Network, Node, Op, Player, Scenario, Verdict

#: Collects every text that is drawn on a canvas.
RECORD_TEXTS = """
window.drawn = new Set();
const { fillText } = CanvasRenderingContext2D.prototype;
CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
  window.drawn.add(text);
  return fillText.call(this, text, ...place);
};"""
CHECK = "only the holder of the lease acknowledges writes"


class Stage(Node):
    shows = ("committed", "position", "generation")

    def on_start(self):
        self.committed, self.position, self.generation = 1200, 1234, 7

    def on_write(self, msg):
        self.reply(msg, "ok")


def pipeline():
    nodes = {f"n{i}": type(f"Stage{i}", (Stage,), {})() for i in range(5)}
    client = Client(operations=(Op("write", "x", 1, "n0", at=120),))
    checks = (lambda trace: Verdict(CHECK, "ok", "It holds."),)
    return Scenario("pipeline", {"c": client, **nodes}, 300, Network(5), checks=checks)


@pytest.fixture
def opened(chromium, tmp_path):
    with chromium.new_context(viewport={"width": 390, "height": 900}) as context:
        page = context.new_page()
        page.add_init_script(RECORD_TEXTS)

        def open_player(scenario):
            page.goto(Player(scenario).save(tmp_path / "run.html").as_uri())
            page.wait_for_function("window.drawn.has('n4')")
            return page

        yield open_player


def test_the_values_of_a_long_pipeline_are_whole_on_a_phone(opened):
    page = opened(pipeline())
    page.wait_for_function("[...window.drawn].some(text => text.endsWith('generation 7'))")
    drawn = " ".join(page.evaluate("[...window.drawn]"))
    assert "committed 1200" in drawn
    assert "position 1234" in drawn


def test_the_name_of_a_check_is_whole_on_a_phone(opened):
    page = opened(pipeline())
    assert CHECK in page.locator(".ds-result").inner_text()
    page.get_by_role("button", name="Inspect").click()
    name = page.locator(".ds-lamp > span")
    assert name.inner_text() == CHECK
    assert name.evaluate("it => it.scrollWidth <= it.clientWidth")
    assert name.evaluate("it => it.scrollHeight <= it.parentNode.clientHeight")


def test_a_run_without_faults_opens_at_its_first_request(opened):
    page = opened(replace(pipeline(), checks=()))
    assert page.evaluate("document.querySelector('.ds-player').player.t") == 120
