"""Whole pages of the web edition under axe (WCAG 2.1 A and AA), and what axe cannot see."""

import re
import subprocess
import sys

import pytest
from browser_support import Watched
from web_support import ROOT, build_site, code_in, served

from benchmarks.lab_page import LabPage, checks_of
from dsviz.content._steps import FIRST_LAB, steps_of

LESSON, SHEET = "course/22-transactions.html", "review/22-transactions.html"
ON_CALL = "course/on-your-own/on-call.html"
#: The themes differ only in color, so the second one repeats only the rules that depend on it.
RULES = {
    "light": ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"],
    "dark": ["color-contrast", "link-in-text-block"],
}
RUN_AXE = "async runOnly => (await axe.run({ runOnly, resultTypes: ['violations'] })).violations"
MOUNT_ALL = """async () => {
  const script = document.querySelector("script[src$='app/page.js']");
  if (!script) return;
  const { allCells, unfold } = await import(new URL("cells.js", script.src));
  const { mountStored } = await import(new URL("widgets.js", script.src));
  allCells().forEach(unfold);
  await Promise.allSettled(allCells().map(mountStored));
}"""
UNMOUNTED = ".widget:is([data-state], [data-name]):not(:has(.ds-player canvas, .ds-kit > *))"
SET_THEME = """async theme => {
  document.documentElement.dataset.theme = theme;
  for (const _ of [1, 2]) await new Promise(requestAnimationFrame);
  for (const one of document.getAnimations()) if (one instanceof CSSTransition) one.finish();
}"""
#: Dims every node, and returns the least contrast of a label with what is under it.
LEAST_CONTRAST = """({ player }) => {
  const { nodes, c } = player.stage, { ctx } = nodes.surface;
  const rgb = (hex) => [1, 3, 5].map((i) => parseInt(hex.slice(i, i + 2), 16));
  const over = (top, alpha, under) => under.map((v, i) => alpha * top[i] + (1 - alpha) * v);
  const linear = (v) => (v <= 10 ? v / 3294.6 : ((v / 255 + 0.055) / 1.055) ** 2.4);
  const light = ([r, g, b]) => 0.05 + 0.2126 * linear(r) + 0.7152 * linear(g) + 0.0722 * linear(b);
  const ratios = [];
  nodes.write = (text, x, y) => {
    const { data } = ctx.getImageData(x, y - 4, 1, 1);
    const ground = over(data, data[3] / 255, rgb(c.background));
    const ratio = light(over(rgb(ctx.fillStyle), ctx.globalAlpha, ground)) / light(ground);
    ratios.push(Math.max(ratio, 1 / ratio));
  };
  player.stage.dims = () => true;
  nodes.key = null;
  nodes.refresh();
  return ratios.length && Math.min(...ratios);
}"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    notebooks = [path.replace(".html", ".ipynb") for path in (LESSON, ON_CALL)]
    build_site(folder, *notebooks, f"labs/{FIRST_LAB}")
    with served(folder) as address:
        yield address


@pytest.fixture
def page(chromium):
    """A page that saves data, so that Python starts only at a click that needs it."""
    options = {"reduced_motion": "reduce", "service_workers": "block"}
    with chromium.new_context(viewport={"width": 1280, "height": 900}, **options) as context:
        context.set_default_timeout(90_000)
        context.add_init_script(
            "Object.defineProperty(navigator, 'connection', { value: { saveData: true } })"
        )
        errors = []
        context.on("weberror", lambda one: errors.append(str(one.error)))
        yield context.new_page()
    assert not errors


def violations(page):
    """Show a page's results and explanations, and return what axe finds, by theme and rule."""
    axe = pytest.importorskip("axe_playwright_python.sync_playwright", reason="no axe-core here")
    page.evaluate(MOUNT_ALL)
    assert not page.locator(UNMOUNTED).count(), f"a widget is not mounted on {page.url}"
    page.locator(".text details").evaluate_all("all => all.forEach(it => it.open = true)")
    page.evaluate(axe.Axe().axe_script)
    found = {}
    for theme in ("light", "dark"):
        page.evaluate(SET_THEME, theme)
        assert not page.locator(f":is(.ds-player, .ds-kit):not([data-theme={theme}])").count()
        for rule in page.evaluate(RUN_AXE, RULES[theme]):
            nodes = [(node["target"], node["failureSummary"]) for node in rule["nodes"]]
            found[theme, rule["id"]] = nodes
    return found


def has_focus(locator):
    return locator.evaluate("it => it === document.activeElement")


def test_the_front_page_and_its_dimmed_labels(page, site):
    page.goto(f"{site}/index.html")
    player = Watched(page)
    assert not violations(page)
    player.scrub(player.duration)  # there is a leader, which has another fill
    for theme in ("light", "dark"):
        page.evaluate(SET_THEME, theme)
        assert player.root.evaluate(LEAST_CONTRAST) >= 4.5


def test_a_lesson(page, site):
    page.goto(f"{site}/{LESSON}")
    assert not violations(page)


@pytest.mark.slow
def test_a_lesson_announces_its_results(page, site):
    page.goto(f"{site}/{LESSON}")
    page.locator("#cell-e1-predict").scroll_into_view_if_needed()
    form, result = page.locator("#cell-e1-predict .ds-kit"), page.locator("#cell-e1-reveal")
    form.get_by_role("radio").first.check()
    form.get_by_role("button", name="Save prediction").press("Enter")
    form.get_by_text("The result is below.").wait_for()
    result.get_by_role("button", name="Show what happens").press("Enter")
    said = page.locator("#announcement", has_text="Observed:").text_content()
    assert said.startswith(("Correct. Predicted:", "Incorrect. Predicted:"))
    assert has_focus(result.locator(".outputs"))
    assert not violations(page)
    step = page.locator(".dk-interleaving th button").first
    name = step.text_content().removeprefix("Run ")
    step.press("Enter")
    page.locator(".dk-live", has_text=f"{name} ran ").first.wait_for()


def test_a_lab_with_a_failed_check(page, site):
    lab = LabPage(page, site, FIRST_LAB)
    cell = lab.cell(steps_of(FIRST_LAB)[0].id)
    code = re.sub("raise NotImplementedError.*", "pass", code_in(cell))
    cell.get_by_role("textbox", name="Editor for your code under").fill(code)
    cell.locator("button.run").press("Enter")
    check = checks_of(FIRST_LAB)[0]
    assert lab.status(check) == "failed"
    assert has_focus(cell.locator("button.run"))
    Watched(lab.cell(check))
    assert not violations(page)


def test_on_call(page, site):
    page.goto(f"{site}/{ON_CALL}")
    assert not violations(page)
    assert page.locator(".dc-desk").count()


def test_a_review_sheet_passes_until_it_is_damaged(page, site):
    page.goto(f"{site}/{SHEET}")
    assert not violations(page)
    append = "(article, html) => article.insertAdjacentHTML('beforeend', html)"
    article = page.locator(".bd-article")
    article.evaluate(append, "<button></button><p style='color: #333'>Gray text</p>")
    expected = {("light", "button-name"), ("dark", "color-contrast")}
    assert set(violations(page)) == expected
    article.evaluate(append, "<div class='widget' data-state='missing.json'></div>")
    with pytest.raises(AssertionError, match="not mounted"):
        violations(page)


def test_widgets_follow_the_text_size(page, site):
    page.goto(f"{site}/index.html")
    player = Watched(page)
    page.locator(".ds-kit").first.wait_for(state="attached")
    zoomed = """zoom => [...document.querySelectorAll('.ds-player, .ds-kit')]
      .every(it => getComputedStyle(it).zoom == zoom)"""
    assert page.evaluate(zoomed, 1)
    page.evaluate("document.documentElement.style.fontSize = '200%'")
    page.wait_for_function(zoomed, arg=2)
    canvas = player.root.locator(".ds-stage canvas").first
    assert canvas.evaluate("it => it.width") == pytest.approx(canvas.bounding_box()["width"], abs=2)
    assert page.evaluate("document.documentElement.scrollWidth") <= 1280


@pytest.mark.slow
@pytest.mark.timeout(5400)
def test_every_page(page, tmp_path):
    subprocess.run([sys.executable, "-m", "dsviz.web", str(tmp_path)], cwd=ROOT, check=True)
    found = {}
    with served(tmp_path) as address:
        for file in sorted(tmp_path.rglob("*.html")):
            path = file.relative_to(tmp_path).as_posix()
            page.goto(f"{address}/{path}")
            if page.locator(".about-lab").count():
                page.locator("html[data-lab='ready']").wait_for(state="attached")
            found[path] = violations(page)
    assert LESSON in found
    assert not {path: rules for path, rules in found.items() if rules}
