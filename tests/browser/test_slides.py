"""A deck in a real browser, opened from a file as an instructor would open it."""

import pytest
from slides_support import need_reveal

from dsviz.slides import make_slides

GO_TO = """selector => {
  const { h, v } = Reveal.getIndices(document.querySelector(selector).closest("section"));
  Reveal.slide(h, v, -1);
}"""
OVERFLOWING = """() => Reveal.getSlides().filter(slide => {
  const { h, v } = Reveal.getIndices(slide);
  Reveal.slide(h, v);
  return [...slide.querySelectorAll("h3, .body, .caption")].some(box =>
    box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1);
}).map(slide => slide.textContent.slice(0, 80))"""
INSPECT = "dsviz.player.inspect"
TIME = "document.querySelector('.ds-player').player.t"


@pytest.fixture
def page(chromium):
    context = chromium.new_context(viewport={"width": 1600, "height": 900})
    yield context.new_page()
    context.close()


def test_a_deck_can_be_presented_offline(page, tmp_path):
    from playwright.sync_api import expect

    need_reveal()
    make_slides(tmp_path, ["04-quorum"])
    requests, problems = [], []
    page.context.on("request", lambda request: requests.append(request.url))
    page.on("pageerror", lambda error: problems.append(str(error)))
    page.add_init_script(f"if (window === top) localStorage.setItem('{INSPECT}', 'true')")
    page.goto((tmp_path / "index.html").as_uri())
    page.get_by_role("link", name="Quorum").click()
    page.wait_for_function("window.Reveal?.isReady()")
    slide = page.locator("section.present:not(.stack) > .slide")
    assert not [url for url in requests if "player" in url], "players load only when shown"

    # The question comes first, and its answer only after a key press.
    page.evaluate(GO_TO, ".question .choices")
    expect(slide.locator(".question")).to_be_visible()
    expect(slide.locator(".right")).to_be_hidden()
    page.keyboard.press("ArrowRight")
    expect(slide.locator(".right")).to_be_visible()
    expect(slide.locator(".right")).to_have_text("Ann: v2, Bob: v1")
    expect(slide.locator(".question")).to_be_hidden()
    expect(slide.locator(".setup")).to_be_visible()

    # The arrow keys go through the stops of a player, and K plays it.
    page.evaluate(GO_TO, ".player")
    stops = slide.locator("..").locator("aside li > b").all_text_contents()
    player = page.frame_locator("iframe")
    expect(player.locator(".ds-said")).to_contain_text(stops[0])
    page.keyboard.press("ArrowRight")
    expect(player.locator(".ds-said")).to_contain_text(stops[1])
    frame = page.frames[-1]

    # The player is enlarged, and stays calm although this browser remembers Inspect.
    assert page.locator("iframe").bounding_box()["width"] > 1.6 * frame.evaluate("innerWidth")
    frame.evaluate("document.querySelector('.ds-player').player.toggleInspect()")
    expect(player.locator(".ds-inspector")).to_be_hidden()
    expect(player.get_by_role("button", name="Inspect")).to_be_hidden()
    expect(player.locator(".ds-data")).to_be_visible()
    assert frame.evaluate(f"localStorage.getItem('{INSPECT}')") == "true"

    start = frame.evaluate(TIME)
    page.keyboard.press("k")
    frame.wait_for_function(f"{TIME} > {start}")
    frame.wait_for_function("document.body.offsetHeight <= innerHeight + 1")

    # After a click on the player, a clicker still reaches the deck, and leaves the slide.
    player.get_by_role("button", name="pause").click()
    page.keyboard.press("PageDown")
    expect(player.locator(".ds-said")).to_contain_text(stops[2])
    for _ in stops[2:]:
        page.keyboard.press("PageDown")
    expect(page.locator("iframe")).to_have_count(0)

    page.evaluate(GO_TO, ".slide.title")
    with page.expect_popup() as opened:
        page.keyboard.press("s")
    expect(opened.value.locator(".speaker-controls-notes")).to_contain_text("PagerDuty")
    opened.value.close()

    assert page.evaluate(OVERFLOWING) == []
    assert problems == []
    assert [url for url in requests if not url.startswith(tmp_path.as_uri())] == []
