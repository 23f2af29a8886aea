"""The web edition: how soon a lesson's text and first player are there, and how long checks take.

``make site`` builds what is measured. It is served from this machine, and each lesson is opened
with an empty cache in a headless browser. Text counts from the start of the navigation to the first
paint. A click counts as in `benchmarks.player`, until the new run is painted; each crashes a node
at another moment, these are spread over the run, and the very first click is among them.

Each lab is opened in the same way and given its solution. A check counts from the click on *Run*
until its result is there. The first one also loads the lab's grader.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from statistics import median
from typing import Any

from benchmarks.lab_page import LabPage, checks_of, solution_of
from benchmarks.player import ROOT, _chromium, _missing
from benchmarks.table import Row, reaching

SITE = ROOT / "build" / "site"
TEXT_MS, CLICK_MS = 1000, 100
STEP_S, COMPLETE_S = 5, 20
MOMENTS = (0.5, 0.1, 0.9, 0.3, 0.7)  # shares of the run

FIRST_PAINT = "performance.getEntriesByName('first-contentful-paint')[0]?.startTime"
CRASH = """async (root, [number, share]) => {
  const { player } = root;
  const click = (message) => new Promise((done) => {
    delete root.dataset.latency;
    delete root.dataset.judged;
    new MutationObserver((_, watch) => {
      if (!root.dataset.latency || !root.dataset.judged) return;
      watch.disconnect();
      done([Number(root.dataset.latency), Number(root.dataset.judged)]);
    }).observe(root, { attributes: true });
    player.send(message);
  });
  const servers = player.run.nodes.filter((node) => node.role !== "client");
  const node = servers[number % servers.length].name;
  player.goTo(player.tidy(player.run.duration * share));
  await new Promise((done) => setTimeout(done, 300));
  const times = await click({ do: "inject", fault: { fault: "Crash", node, at: player.now() } });
  if (player.view.problem) throw new Error(player.view.problem);
  await click({ do: "undo" });
  return times;
}"""


@dataclass(frozen=True)
class Visit:
    """How many ms a reader of one lesson has waited, and for what."""

    text: float
    python: float
    pictures: list[float]
    verdicts: list[float]


def web(quick: bool) -> list[Row]:
    """Return two rows for each lesson and lab; without a site or a browser one row that says so."""
    lessons = [
        page.stem for page in sorted(SITE.glob("course/[0-9]*.html")) if page.stem[:2] != "00"
    ]
    labs = [page.stem for page in sorted(SITE.glob("labs/*/*.html"))]
    why = _missing() if lessons or labs else "there is no site yet: make site"
    if why:
        return [Row("web edition", "ms", None, goal=f"≤ {CLICK_MS}", note=why)]
    rows = []
    with served() as site, _chromium() as browser:
        for lesson in lessons[:1] if quick else lessons:
            rows += _rows(lesson, visit(browser, f"{site}/course/{lesson}.html"))
        for lab in labs[:1] if quick else labs:
            rows += _lab_rows(browser, site, lab)
    return rows


def _lab_rows(browser: Any, site: str, slug: str) -> list[Row]:
    with browser.new_context(viewport={"width": 1200, "height": 900}) as context:
        started = time.perf_counter()
        lab = LabPage(context.new_page(), site, slug)
        lab.open(solution_of(slug))
        seconds, first_pass = {}, 0.0
        for check in checks_of(slug):
            seconds[check] = lab.run(check)
            if lab.status(check) != "passed":
                raise RuntimeError(f"the solution of lab {slug} does not pass {check} on its page")
            first_pass = first_pass or time.perf_counter() - started
    complete = seconds.pop("check-all")
    slowest = max(seconds, key=seconds.__getitem__)
    note = f"{slowest}; the first check passes {first_pass:.1f} s after the page is opened"
    return [
        reaching(f"web: lab {slug}, slowest step", "s", seconds[slowest], "≤", STEP_S, note),
        reaching(f"web: lab {slug}, complete check", "s", complete, "≤", COMPLETE_S, ""),
    ]


def visit(browser: Any, address: str, width: int = 1200) -> Visit:
    """Open a lesson in a browser of Playwright, go to its first player, and crash nodes there."""
    with browser.new_context(viewport={"width": width, "height": 900}) as context:
        page = context.new_page()
        page.goto(address)
        text = page.wait_for_function(FIRST_PAINT).json_value()
        first = page.locator(".cell", has=page.locator(".code", has_text="Player(")).first
        for button in first.locator(".reveal").all():
            button.click()
        place = first.locator(".widget").last
        place.scroll_into_view_if_needed()
        place.and_(page.locator("[data-prepared='yes']")).wait_for(timeout=120_000)
        python = page.evaluate("performance.now()")
        player = place.locator(".ds-player")
        clicks = [player.evaluate(CRASH, list(click)) for click in enumerate(MOMENTS)]
    return Visit(text, python, [ms for ms, _ in clicks], [ms for _, ms in clicks])


def _rows(lesson: str, seen: Visit) -> list[Row]:
    loaded = f"the first player takes faults after {seen.python / 1000:.1f} s"
    clicks = (
        f"median of {len(MOMENTS)}; the first {seen.pictures[0]:.0f} ms, "
        f"the slowest {max(seen.pictures):.0f} ms; verdicts after {median(seen.verdicts):.0f} ms"
    )
    return [
        reaching(f"web: {lesson}, text", "ms", seen.text, "≤", TEXT_MS, loaded),
        reaching(f"web: {lesson}, click", "ms", median(seen.pictures), "≤", CLICK_MS, clicks),
    ]


class _Quiet(SimpleHTTPRequestHandler):
    def log_message(self, *_: Any) -> None:
        """Say nothing of each file that is served."""


@contextmanager
def served() -> Iterator[str]:
    """Serve the site, and yield its address."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Quiet, directory=str(SITE))) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
