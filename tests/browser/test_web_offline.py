"""Later visits to the web edition: Python's snapshot, pages without a network, and updates."""

import shutil
import subprocess
import sys
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
from web_support import ROOT, QuietServer, need_npm, served

from benchmarks.lab_page import LabPage, checks_of, solution_of
from dsviz.content._steps import FIRST_LAB
from dsviz.web._offline import stamp

LESSON = "course/04-quorum"
#: The student package takes long to build, and no page here needs it.
BUILD = """
import importlib, pathlib, sys
web = importlib.import_module("dsviz.web.build")
web._write_package = lambda *_: ""
web.build(pathlib.Path(sys.argv[1]), sys.argv[2:])
"""
SNAPSHOT_HAS = "async text => (await (await caches.match('/app/snapshot')).text()).includes(text)"
DAMAGE = """async () => {
  const cache = await caches.open((await caches.keys()).find(name => name.startsWith("dsviz ")));
  const saved = await cache.match("/app/snapshot");
  const bytes = new Uint8Array(await saved.arrayBuffer());
  bytes[20e6] ^= 1;
  await cache.put("/app/snapshot", new Response(bytes, saved));
}"""
FETCH = "name => fetch(name).then(found => found.text(), () => null)"


@contextmanager
def browsing(chromium, folder, caching):
    state = SimpleNamespace(is_online=True, asked=[], errors=[])

    class Server(QuietServer):
        has_service_worker = True

        def do_GET(self):
            state.asked.append(self.path)
            del self.headers["If-Modified-Since"]  # two builds can have the same second
            if state.is_online:
                super().do_GET()

        def end_headers(self):
            self.send_header("Cache-Control", caching)
            super().end_headers()

    with served(folder, Server) as state.site, chromium.new_context() as state.context:
        state.context.set_default_timeout(60_000)
        state.context.on("weberror", lambda one: state.errors.append(str(one.error)))
        yield state
    assert not state.errors


def status(page, name):
    return page.locator(f"html[data-{name}]").get_attribute(f"data-{name}")


def printed(page, expression):
    cell = page.locator(".cell").first
    cell.locator("details").evaluate("code => { code.open = true; }")
    if not cell.get_by_role("textbox").count():
        cell.locator("button.change").dispatch_event("click")
    cell.get_by_role("textbox").fill(f"import random; print({expression})")
    cell.get_by_role("button", name="Run").click()
    return cell.locator("pre.text").inner_text()


@pytest.fixture(scope="module")
def offline(chromium, tmp_path_factory):
    """A browser that has opened a lab and the top of a lesson, and then lost its network."""
    need_npm()
    folder = tmp_path_factory.mktemp("offline")
    command = [sys.executable, "-c", BUILD, folder, LESSON, f"labs/{FIRST_LAB}"]
    subprocess.run(command, cwd=ROOT, check=True, timeout=280)
    with browsing(chromium, folder, "no-store") as state:
        with state.context.new_page() as page:
            cell = LabPage(page, state.site, FIRST_LAB).page.locator(".cell:has(.cm-editor)").first
            cell.get_by_role("textbox").fill("print('my private words')")
            cell.locator("button.run").click()
            assert (status(page, "start"), status(page, "snapshot")) == ("plain", "ready")
            page.evaluate("localStorage.clear()")
            page.goto(f"{state.site}/{LESSON}.html")
            assert status(page, "offline") == "ready"
        state.is_online = False
        yield state
    assert "/app/course.zip" in state.asked
    assert "/app/networkx.zip" not in state.asked


@pytest.fixture
def page(offline):
    with offline.context.new_page() as page:
        yield page
        page.evaluate("localStorage.clear()")


def test_a_lab_is_checked_offline_from_a_snapshot_without_the_readers_code(offline, page):
    lab, check = LabPage(page, offline.site, FIRST_LAB), checks_of(FIRST_LAB)[0]
    lab.open(solution_of(FIRST_LAB))
    lab.run(check)
    assert (status(page, "start"), lab.status(check)) == ("snapshot", "passed")
    assert page.evaluate(SNAPSHOT_HAS, "LabSession")
    assert not page.evaluate(SNAPSHOT_HAS, "my private words")


def test_the_unread_part_of_a_lesson_works_offline_with_new_random_numbers(offline, page):
    page.goto(f"{offline.site}/{LESSON}.html")
    page.evaluate("Promise.all([...document.images].map(i => (i.loading = 'eager', i.decode())))")
    page.locator(".widget[data-state]:visible").last.scroll_into_view_if_needed()
    page.locator(".widget[data-prepared='yes']").first.wait_for()
    first = float(printed(page, "random.random()"))
    page.evaluate("localStorage.clear()")
    page.goto(f"{offline.site}/{LESSON}.html?again")
    assert float(printed(page, "random.random()")) != first
    assert status(page, "start") == "snapshot"


def test_a_damaged_snapshot_gives_way_to_a_plain_start(offline, page):
    page.goto(f"{offline.site}/{LESSON}.html")
    page.evaluate(DAMAGE)  # so this is the last test with the fixture
    page.reload()
    assert int(printed(page, "6 * 7")) == 42
    assert status(page, "start") == "plain"


def publish(folder, version):
    """Write a site of one page, with a file that is saved and one that is fetched on demand."""
    shutil.copytree(ROOT / "dsviz/web/assets", folder / "app", dirs_exist_ok=True)
    (folder / "app/service-worker.js").replace(folder / "service-worker.js")
    (folder / "index.html").write_text(f"<head><title>{version}</title></head>")
    for name in ("app/saved.css", "later.txt"):
        (folder / name).write_text(version)
    stamp(folder)


def test_an_update_shows_at_once_and_mixes_with_no_open_tab_or_other_site(chromium, tmp_path):
    def seen(page):
        return [page.title(), *(page.evaluate(FETCH, f) for f in ("app/saved.css", "later.txt"))]

    publish(tmp_path / "fall", "old")
    publish(tmp_path / "spring", "other")
    with browsing(chromium, tmp_path, "max-age=600") as state:
        old, new, other = (state.context.new_page() for _ in range(3))
        old.goto(f"{state.site}/fall/")
        other.goto(f"{state.site}/spring/")
        assert status(old, "offline") == status(other, "offline") == "ready"
        publish(tmp_path / "fall", "new")
        new.goto(f"{state.site}/fall/")
        assert seen(new) == ["new", "new", "new"]
        assert seen(old) == ["old", "old", None]
        old.close()
        new.reload()
        assert status(new, "offline") == "ready"
        assert sum(name.startswith("dsviz ") for name in new.evaluate("caches.keys()")) == 2
        state.is_online = False
        new.reload()
        other.reload()
        assert (seen(new), seen(other)) == (["new", "new", "new"], ["other", "other", None])
