"""The web edition as a reader has it: a folder of files, a web server, and no network beyond."""

import gzip
import io
import json
import re
from pathlib import Path
from urllib.parse import urlencode

import pytest
from browser_support import Watched
from exercises_support import EXERCISES, program_for
from PIL import Image
from stored_samples import EARLIER_CHALLENGE, LINKS, STORAGE
from totals import CARDS
from waiting import after_timers
from web_support import QuietServer, build_site, served

from dsviz import Crash
from dsviz.answers import current
from dsviz.authoring._captions import code_of
from dsviz.content import content, lessons
from dsviz.widgets import _captions
from dsviz.widgets.kit.progress import counted
from dsviz.widgets.links import encoded

ROOT = Path(__file__).parents[2]
GAME, ADVERSARY, PRACTICE = "games/phase-diagrams", "games/adversary", "games/interview-practice"
LESSONS = ("04-quorum", "05-idempotence", "17-exactly-once")
TRANSACTIONS = "22-transactions"
SEARCHED = ("03-failover", "14-topic-partitioning")
PYTHON_SECONDS = 90  # on a machine that is busy with other tests
JS = "text/javascript"
FALLBACK_PAGE = b"<!doctype html><title>Not found</title>"
EMPTY_WASM = b"\0asm\1\0\0\0"
#: By the first part of a path: the file that is replaced below it, and what is served instead.
DAMAGED = {
    "wasm-is-html": ("pyodide.asm.wasm.gz", FALLBACK_PAGE),
    "wasm-is-truncated": ("pyodide.asm.wasm.gz", gzip.compress(EMPTY_WASM)[:-10]),
    "wasm-is-another-module": ("pyodide.asm.wasm.gz", EMPTY_WASM),
    "stdlib-is-html": ("python_stdlib.zip", FALLBACK_PAGE),
}


class AwkwardServer(QuietServer):
    """Knows no .mjs, as nginx. Below /declared/ it says that .gz is compressed, as some do; below
    /lacking/ it has none. Below the names in DAMAGED it serves one wrong file with status 200."""

    def do_GET(self):
        prefix = self.path.split("/")[1]
        if prefix not in DAMAGED:
            return super().do_GET()
        name, body = DAMAGED[prefix]
        self.path = self.path.removeprefix(f"/{prefix}")
        if not self.path.endswith(name):
            return super().do_GET()
        self.send_response(200)
        self.end_headers()
        return self.wfile.write(body)

    def guess_type(self, path):
        return "application/octet-stream" if path.endswith(".mjs") else super().guess_type(path)

    def translate_path(self, path):
        path = path.removeprefix("/declared")
        return super().translate_path(
            path if path.endswith(".gz") else path.removeprefix("/lacking")
        )

    def end_headers(self):
        if self.path.startswith("/declared/") and self.path.endswith(".gz"):
            self.send_header("Content-Encoding", "gzip")
        super().end_headers()


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """Build six lessons and the games, and serve them."""
    folder = tmp_path_factory.mktemp("site")
    pages = (*LESSONS, *SEARCHED, TRANSACTIONS, GAME, ADVERSARY, PRACTICE)
    build_site(folder, *(f"course/{one}" for one in pages))
    with served(folder, AwkwardServer) as address:
        yield address


@pytest.fixture
def read(site, chromium):
    """Open a lesson; in the end nothing was asked of any other address."""
    elsewhere, errors = [], []
    context = chromium.new_context(viewport={"width": 1200, "height": 900})
    context.set_default_timeout(PYTHON_SECONDS * 1000)
    page = context.new_page()
    page.on("request", lambda one: elsewhere.append(one.url))
    page.on("pageerror", lambda error: errors.append(str(error)))

    def opened(lesson, below=""):
        page.goto(f"{site}{below}/course/{lesson}.html")
        return page

    yield opened
    context.close()
    assert not errors
    assert [url for url in elsewhere if not url.startswith((site, "blob:", "data:"))] == []


def with_python(page):
    ready = "document.documentElement.dataset.python === 'ready'"
    page.wait_for_function(ready, timeout=PYTHON_SECONDS * 1000)


def cell(page, text):
    """Return the code cell with this text."""
    return page.locator(".cell").filter(has=page.locator(".code", has_text=text)).first


def run_instead(page, code):
    """Run code in the place of the first cell, and return that."""
    place = page.locator(".cell").first
    if not place.get_by_role("textbox").count():
        place.locator("details").evaluate("code => { code.open = true; }")
        place.get_by_role("button", name="Change the code").click()
    place.get_by_role("textbox").fill(code)
    place.get_by_role("button", name="Run").click()
    return place


def inspected(place):
    """Return the player in a place, with Inspect open."""
    player = Watched(place)
    if player.button("Inspect").get_attribute("aria-expanded") != "true":
        player.button("Inspect").click()
    return player


def copied_address(player):
    player.root.evaluate(
        "() => { navigator.clipboard.writeText = async (t) => { self.copied = t; }; }"
    )
    inspected(player.page).button("copy link").click()
    return player.root.evaluate("() => self.copied")


def open_as_somebody_else(page, address):
    page.evaluate("localStorage.clear()")
    page.goto("about:blank")
    page.goto(address)


def test_a_fault_is_injected_and_a_second_future_opened(read):
    page = read("04-quorum")
    place = page.locator("#cell-e2-watch")
    place.scroll_into_view_if_needed()
    place.get_by_role("button", name="Show what happens").click()
    player = Watched(place)
    player.button("play").wait_for()  # without waiting for Python
    place.locator("[data-prepared='yes']").wait_for()  # before a click
    inspected(place).button("+ what if").click()
    player.root.get_by_role("tab", name="what-if 1").wait_for()
    player.node("r1").click()
    player.menu_item("Crash").click()
    player.root.get_by_role("tab", name="crash replica 1").wait_for()
    player.button("why …").click()
    player.root.locator(".ds-menu .ds-item button").first.click()
    player.root.locator(".ds-why .ds-step").first.wait_for()
    # The line below the player runs in a cell.
    line = player.root.locator(".ds-line code").first.inner_text()
    other = run_instead(page, f"{line}\nprint('pasted')")
    other.locator("pre.text", has_text="pasted").wait_for()


def test_a_prediction_is_kept_and_compared(read):
    page = read("17-exactly-once")
    asked = page.locator("#cell-e1-predict")
    asked.scroll_into_view_if_needed()
    asked.locator("input").fill("2")
    asked.get_by_role("button", name="Save prediction").click()
    asked.locator(".dk-said", has_text="Saved: 2 charges").wait_for()
    page.reload()
    asked.scroll_into_view_if_needed()
    asked.locator(".dk-said", has_text="Saved: 2 charges").wait_for()
    shown = cell(page, "crashed = demo.crash(")
    shown.get_by_role("button", name="Show what happens").click()
    shown.get_by_text("You predicted 2 charges").wait_for()


def test_a_prediction_that_comes_late_or_changes_is_compared(read):
    page = read("17-exactly-once")
    shown, asked = cell(page, "crashed = demo.crash("), page.locator("#cell-e1-predict")
    shown.get_by_role("button", name="Show what happens").click()
    shown.get_by_text("You have not made a prediction yet").wait_for()
    asked.scroll_into_view_if_needed()
    asked.locator("input").fill("2")
    asked.get_by_role("button", name="Save prediction").click()
    shown.get_by_text("You predicted 2 charges").wait_for()
    asked.locator("input").fill("7")
    asked.locator(".dk-btn").first.click()
    shown.get_by_text("You predicted 7 charges").wait_for()


def test_quiz_and_missions_are_kept_and_the_map_knows(read, site):
    page = read("04-quorum")
    quiz, play = page.locator("#cell-quiz"), page.locator("#cell-missions-explore")
    quiz.scroll_into_view_if_needed()
    quiz.get_by_role("button", name="a) 1", exact=True).click()
    quiz.get_by_text("1 of 2 correct").wait_for()
    play.scroll_into_view_if_needed()
    for name, value in (("N", 5), ("R", 3), ("W", 3)):
        play.get_by_label(f"{name}, typed", exact=True).fill(str(value))
        page.keyboard.press("Enter")
        play.locator(".ds-player", has_text=f"{name}={value}").wait_for()
    play.get_by_text("1 of 5 done").wait_for()
    address = copied_address(Watched(play))
    page.reload()
    for place, kept in ((quiz, "1 of 2 correct"), (play, "1 of 5 done")):
        place.scroll_into_view_if_needed()
        place.get_by_text(kept).wait_for()
    page.goto(site)
    page.get_by_role("button", name="04 Quorum, 25 % done").click()
    page.get_by_text("quiz 1 of 2").wait_for()
    open_as_somebody_else(page, address)
    play.locator(".ds-player", has_text="N=5 R=3 W=3").wait_for()


@pytest.mark.guard
def test_answers_that_the_release_saved_are_there_after_the_rewrite(read, site):
    page = read("05-idempotence")
    saved = (ROOT / "tests/released/answers-9be3350.json").read_text(encoding="utf-8")
    page.evaluate("saved => { localStorage['dsviz.answers'] = saved; }", saved)
    page.reload()
    assert json.loads(saved)["05-idempotence/E2"] == "neither"
    shown = {"e2-predict": "Saved: Neither", "quiz": "2 of 2 correct"}
    for id, text in (shown | {"interview-cards": "2 of 3 rated"}).items():
        page.locator(f"#cell-{id}").scroll_into_view_if_needed()
        page.locator(f"#cell-{id} .ds-kit").get_by_text(text).wait_for()
    page.goto(site)
    page.get_by_role("button", name="04 Quorum, done").wait_for()
    page.get_by_role("button", name="05 Idempotence, done").wait_for()  # despite a new card


def test_the_address_of_a_retired_player_is_shown_and_todays_plays(read, site):
    page = read("04-quorum")
    page.goto(f"{site}/{LINKS['retired player URL']}")
    note = page.get_by_role("note", name="Contents of the link")
    why, _, *contents = note.inner_text().splitlines()
    assert "no longer has its player, but commit 75bfdb57" in why
    assert contents == [
        "Scenario: playground",
        "Seed: 0",
        'Settings: {"key":"ignored","again_ms":150,"keeps_ms":2000,"loss_percent":0}',
        "Faults (original): none",
        "Faults (what-if 1):",
        "    Crash('api1', at=30)",
        "Faults (what-if 2):",
        "    Crash('api1', at=30)",
        "    Restart('api1', at=90)",
        "Shown: what-if 2, compared with what-if 1, at 100 ms",
    ]
    assert 0 < note.bounding_box()["y"] < 300
    page.evaluate("address => { location.href = address; }", f"{site}/{LINKS['player URL']}")
    place = page.locator("#cell-idea-watch")
    inspected(place).root.get_by_role("tab", name="crash server at 30").wait_for()
    place.locator(".ds-now", has_text="40").wait_for()
    assert not note.count()


def test_a_link_without_its_player_stays_text_and_runs_on_no_other(read):
    page, markup = read("05-idempotence"), "<img src=x onerror=alert(1)>"
    note = page.get_by_role("note", name="Contents of the link")
    # A cell without a player, a text, and a second player of a cell that has one.
    for seed, (id, player) in enumerate([("setup", 0), ("hook", 0), ("idea-watch", 1)]):
        assert page.locator(f"#cell-{id}").count()
        link = encoded(markup, seed, (), [(Crash(markup, at=30),)], 1, 0)
        parts = urlencode({"cell": id, "player": player, "settings": json.dumps({"a": markup})})
        page.evaluate("hash => { location.hash = hash; }", f"{parts}&link={link}")
        note.get_by_text(f"Seed: {seed}").wait_for()
        assert note.inner_text().count(markup) == 3
        assert not note.locator("*").count()
    assert not page.locator("#cell-idea-watch .ds-chip", has_text="img").count()


def test_a_link_to_an_earlier_challenge_is_shown_above_the_readers_own_faults(read):
    page = read(ADVERSARY)
    place = page.locator("#cell-play-04")
    place.scroll_into_view_if_needed()
    player = Watched(place)
    player.node("r1").click()
    player.menu_item("Crash").click()
    player.root.locator(".ds-chip", has_text="crash replica 1").wait_for()
    follow = "link => { location.hash = `cell=play-04&link=${link}`; }"
    page.evaluate(follow, f"{EARLIER_CHALLENGE}@130")
    text = place.locator(".ds-link-text", has_text="commit 75bfdb57")
    for part in ("Seed: 1", "Cut('k1', 'r2', at=120, duration=30)", "at 130 ms"):
        assert part in text.inner_text()
    place.locator(".ds-player[data-pending='false']").wait_for()
    after_timers(page, 1000)  # the player grows, and must not push the text out of the window
    assert 0 < text.bounding_box()["y"] < 300
    assert player.chips() == ["crash replica 1"]
    assert "130" not in place.locator(".ds-now").inner_text()
    page.evaluate(follow, LINKS["adversary 2"]["04-quorum"])
    place.get_by_text("You broke it with 2 faults").wait_for()
    text.wait_for(state="hidden")


def test_text_that_was_uncovered_in_a_stored_visit_is_open(read):
    page = read("03-failover")
    without_python(page)
    page.locator("#cell-e1-explain .ds-cover").wait_for()
    page.evaluate("stored => { Object.assign(localStorage, stored); }", STORAGE)
    page.reload()
    page.locator("#cell-e1-timing .ds-cover").wait_for()
    assert page.get_by_text("Five customers have").is_visible()


def keep_answer(page, name):
    code = f"from dsviz import answers\nanswers.keep({name!r}, 1)\nprint({name!r})"
    run_instead(page, code).locator("pre.text", has_text=name).wait_for()


def test_two_open_lessons_keep_each_others_answers(read, site):
    one = read("04-quorum")
    keep_answer(one, "first")
    other = one.context.new_page()
    other.goto(f"{site}/course/05-idempotence.html")
    keep_answer(other, "second")
    keep_answer(one, "third")
    kept = one.evaluate("JSON.parse(localStorage.getItem('dsviz.answers'))")
    assert kept == {"first": 1, "second": 1, "third": 1}


def test_python_runs_in_a_browser_without_storage_and_idle_callbacks(read):
    page = read("04-quorum")
    page.add_init_script("""
        delete window.requestIdleCallback;
        Object.defineProperty(window, "localStorage", { get() { throw new Error("denied"); } });
    """)
    page.reload()
    page.locator("[data-state]").first.scroll_into_view_if_needed()
    with_python(page)
    keep_answer(page, "first")
    assert "allow this site to store data" in page.locator("#python").inner_text()


def test_code_is_changed_and_run_also_where_the_server_declares_gzip(read):
    page, asked = read("05-idempotence", below="/declared"), []
    page.on("request", lambda one: asked.append(one.url.rpartition("/")[2]))
    page.reload()
    run_instead(page, "print(6 * 7)").locator("pre.text", has_text="42").wait_for()
    assert "course.zip" in asked
    assert not {"grader.zip", "networkx.zip"} & {*asked}
    marked = run_instead(page, "a = 1\nb = a / 0").locator(".error-line")
    assert marked.inner_text() == "b = a / 0"


def test_an_edit_turns_the_captions_off_until_it_is_undone(read):
    page = read("05-idempotence")
    code = "from dsviz import Crash, Player, tour\nPlayer(tour.cluster(), 1, {}, stops=tour.STOPS)"
    place = run_instead(page, code.format("[Crash('leader', at=100)]"))
    place.get_by_text(_captions.NOTICE).wait_for()
    assert place.get_by_role("button", name="Stop 1:").count() == 0
    run_instead(page, code.format("[]")).get_by_role("button", name="Stop 1:").wait_for()
    assert place.get_by_text(_captions.NOTICE).count() == 0


COUNTS_CAPTIONS = """
from dsviz._cells.needs import needs
from dsviz.web.session import Session

code = {code!r}
session = Session(code, needs(code))
shown = [one for n, source in enumerate(code) if "Player(" in source for one in session.run(n)]
guides = [getattr(one.get("widget"), "_guide", None) for one in shown]
print({name!r}, sum(bool(guide and guide._key and guide.stops) for guide in guides))
"""


def test_every_unedited_player_keeps_its_captions_in_pyodide(read):
    page = read(TRANSACTIONS)  # only this page loads networkx
    for name, runs in json.loads(_captions.CURRENT.read_text(encoding="utf-8")).items():
        code = code_of((ROOT / name).read_text(encoding="utf-8"))
        place = run_instead(page, COUNTS_CAPTIONS.format(code=code, name=name))
        printed = place.locator("pre.text", has_text=name).inner_text()
        assert printed == f"{name} {sum(map(len, runs.values()))}"


def test_every_exercise_is_judged_in_pyodide(read):
    page = read(TRANSACTIONS)
    for lesson in EXERCISES:
        printed = run_instead(page, program_for(lesson)).locator("pre.text", has_text=lesson)
        assert printed.inner_text() == f"{lesson}: Not yet: Solved"


def test_two_transactions_are_interleaved_and_their_cycle_is_found(read):
    page = read(TRANSACTIONS)
    cell(page, "interleaving(on_call").get_by_role("button", name="Show what happens").click()
    with_python(page)
    widget = page.locator(".dk-interleaving").first
    for count, name in enumerate(("ann", "bob") * 3):
        widget.get_by_role("button", name=f"Run {name}").click()
        widget.locator("tbody tr").nth(count).wait_for()
    widget.get_by_text("Not serializable.").wait_for()
    assert widget.locator("svg text").all_text_contents() == ["rw", "rw", "ann", "bob"]
    widget.get_by_label("Isolation level").select_option("serializable")
    widget.get_by_text("The abort prevented the dashed cycle.").wait_for()


def test_a_recording_is_shown_although_code_above_it_was_changed(read):
    page = read("04-quorum")
    page.locator(".cell").evaluate_all("all => all.forEach(one => { one.dataset.changed = ''; })")
    place = page.locator(".cell", has_text="kill e3: ok")
    place.get_by_role("button", name="Show what happens").click()
    assert place.get_by_text("kill e3: ok").is_visible()


@pytest.mark.parametrize("problem", ["lacking", *DAMAGED])
def test_python_that_cannot_be_loaded_is_said(site, chromium, problem):
    with chromium.new_context() as context:
        page = context.new_page()
        page.goto(f"{site}/{problem}/course/05-idempotence.html")
        run_instead(page, "1")
        page.locator("#python", has_text="reload the page").wait_for()


def test_a_long_run_is_stopped_without_losing_code_or_what_if_runs(read):
    page, code = read("04-quorum"), "import time\ntime.sleep(60)"
    watch = page.locator("#cell-e2-watch")
    watch.get_by_role("button", name="Show what happens").click()
    player = inspected(watch)
    player.button("+ what if").click()
    player.root.get_by_role("tab", name="what-if 1").wait_for()
    page.evaluate("self.isSamePage = true")
    place = run_instead(page, code)
    page.get_by_role("button", name="Stop", exact=True).click()
    place.get_by_text("You stopped the cell under “").wait_for()
    player.button("+ what if").click()
    player.root.get_by_role("tab", name="what-if 2").wait_for()
    assert page.evaluate("self.isSamePage")
    page.reload()
    place.get_by_text("Your edits were restored").wait_for()
    assert place.evaluate("cell => cell.editor.text") == code
    page.once("dialog", lambda dialog: dialog.accept())
    place.get_by_role("button", name="Restore the original code").click()
    place.get_by_text("Your edits were restored").wait_for(state="hidden")
    assert "from dsviz import" in place.get_by_role("textbox").inner_text()


@pytest.mark.guard
def test_drafts_of_an_earlier_release_are_kept(read):
    page, asked = read("04-quorum"), []
    without_python(page)
    page.on("request", lambda one: asked.append(one.url))
    page.reload()
    assert not [url for url in asked if "codemirror" in url]
    first = page.locator(".cell").first
    page.evaluate(
        """id => {
            sessionStorage[`dsviz.code ${location.pathname} ${id}`] = "in_a_tab = 1";
            localStorage["dsviz.draft course/04-quorum gone"] = '{"source": "<b>old</b>"}';
        }""",
        first.get_attribute("id"),
    )
    page.reload()
    assert first.get_by_role("textbox").inner_text() == "in_a_tab = 1"
    assert page.locator(".leftover pre").inner_text() == "<b>old</b>"
    assert "in_a_tab" in page.evaluate("Object.values(localStorage).join()")


def test_a_phase_diagram_opens_the_run_of_a_cell(read):
    page = read(GAME)
    place = cell(page, "fresh = phase_diagram(")
    place.scroll_into_view_if_needed()
    place.get_by_role("button", name="Show what happens").click()
    place.locator(".ds-player", has_text="R = 1").wait_for()
    place.locator("[aria-label^='R 5, W 1']").click()
    place.locator(".ds-player", has_text="R = 5").wait_for()
    player = inspected(place)
    player.button("+ what if").click()
    player.root.get_by_role("tab", name="what-if 1").wait_for()
    open_as_somebody_else(page, copied_address(player))
    place.locator(".ds-player", has_text="R = 5").wait_for()
    inspected(place).root.get_by_role("tab", name="what-if 1").wait_for()


def test_a_lesson_leads_to_its_challenge(read):
    page = read("04-quorum")
    page.get_by_role("article").get_by_role("link", name="adversary").click()
    cell(page, 'adversary("04-quorum")').locator(
        ".ds-task", has_text="Use at most 3 faults"
    ).wait_for()


def test_a_score_is_kept_and_its_address_plays(read):
    page = read(ADVERSARY)
    place = page.locator("#cell-play-02")
    place.scroll_into_view_if_needed()
    player = Watched(place)
    for at, fault in ((1000, "Crash"), (1100, "Restart")):
        player.root.locator(".ds-scrub").fill(str(at))
        player.node("sink").click()
        player.menu_item(fault).click()
        player.root.locator(".ds-chip", has_text=fault.lower()).wait_for()
    place.get_by_text("You broke it with 1 fault").wait_for()
    address = copied_address(player)
    page.reload()
    place.scroll_into_view_if_needed()
    place.get_by_text("Your best: 1 fault").wait_for()
    open_as_somebody_else(page, address)
    place.get_by_text("You broke it with 1 fault").wait_for()
    place.locator(".ds-now", has_text="1,100").wait_for()
    # The restart violates the check, so the narration names the failure.
    caption = place.locator(".ds-caption").text_content()
    assert caption
    assert caption in place.locator(".ds-result.ds-bad").text_content()
    assert page.evaluate("localStorage.getItem('dsviz.answers')") is None
    page.evaluate("address => { location.href = address; }", address[:-40])
    place.get_by_text("part of it is missing").wait_for()
    page.evaluate("location.hash = 'cell=play-99&link=dsviz1.x'")
    page.locator("#python", has_text="copied the whole link").wait_for()


def test_the_cards_for_anki_are_downloaded(read):
    page = read(PRACTICE)

    def lines_of(name):
        with page.expect_download() as download:
            page.get_by_role("link", name=f"Download {name}").click()
        lines = download.value.path().read_text(encoding="utf-8").splitlines()
        return sum(not line.startswith("#") for line in lines)

    assert lines_of("interview-cards.txt") == CARDS
    run_instead(page, "from dsviz.lesson import anki_cards\nanki_cards('mine.txt', '04-quorum')")
    assert lines_of("mine.txt") == 6


def test_text_reads_on_a_phone(site, chromium):
    context = chromium.new_context(viewport={"width": 390, "height": 844})
    page = context.new_page()
    for lesson in LESSONS:
        page.goto(f"{site}/course/{lesson}.html")
        assert page.evaluate("document.documentElement.scrollWidth") <= 390
        assert page.locator("h1").inner_text().startswith(lesson[:2])
    page.goto(f"{site}/course/05-idempotence.html")
    figure = page.get_by_alt_text("The client sends a payment with key k1")
    assert figure.evaluate("it => it.naturalWidth > 0 && it.width >= 350")
    assert page.locator("#cell-idea-code .code").is_visible()
    assert not page.locator("#cell-setup .code").is_visible()
    assert not page.locator("#cell-e1-predict .code").count()
    context.close()


def test_a_phone_shows_the_whole_diagram_and_the_buttons_beside_the_cluster(read):
    page = read(GAME)
    page.set_viewport_size({"width": 360, "height": 740})
    place = page.locator("#cell-election-diagram")
    place.get_by_role("button", name="Show what happens").click()
    player = Watched(place)
    assert place.locator(".dk-field-of-cells").evaluate("it => it.scrollWidth <= it.clientWidth")
    player.root.evaluate("root => root.scrollIntoView()")
    assert player.button("play").bounding_box()["y"] < 700
    assert page.evaluate("document.documentElement.scrollWidth") <= 360


NEAR_ONES_ARE_DRAWN = """() => [...document.querySelectorAll(".widget")].every((widget) => {
  const { top, bottom, height } = widget.getBoundingClientRect();
  return !height || bottom < -200 || top > innerHeight + 200 || widget.matches(".live");
})"""


def without_python(page):
    """Make every later page of this browser wait for Python forever."""
    page.context.route("**/app/worker.js", lambda route: route.fulfill(body="", content_type=JS))


@pytest.mark.parametrize(
    ("words", "lesson", "heading"),
    [
        ("split brain", "03-failover", "3. Leases and split brain"),
        ("hot partition", "14-topic-partitioning", "Experiment 1: skewed keys and a hot partition"),
        ("idempotency key", "05-idempotence", "How it works: idempotency keys"),
    ],
)
def test_a_search_leads_to_the_section_that_explains_the_term(read, site, words, lesson, heading):
    page = read(GAME, below="/declared")  # from a subfolder, and with the site below a path
    without_python(page)
    page.get_by_role("button", name="Search").click()
    page.get_by_placeholder("Search the course").fill(words)
    results = page.locator("#search li")
    results.nth(2).get_by_role("link").wait_for()
    results.get_by_role("link").filter(has_not_text="Glossary").first.click()
    page.wait_for_url(f"{site}/declared/course/{lesson}.html#*")
    target = page.locator(":target")
    assert target.inner_text().startswith(heading)
    page.wait_for_function(NEAR_ONES_ARE_DRAWN)
    after_timers(page)  # they must not push it away
    assert 0 < target.bounding_box()["y"] < 300


def test_what_is_typed_while_the_search_loads_is_searched_for(read):
    page, held = read(GAME), []
    without_python(page)
    page.context.route("**/pagefind.js", lambda route: held.append(route))
    with page.expect_request("**/pagefind.js"):
        page.get_by_role("button", name="Search").click()
    page.keyboard.type("split ")
    held[0].continue_()
    page.locator("#search li").first.wait_for()
    page.keyboard.type("brain")
    assert page.get_by_placeholder("Search the course").input_value() == "split brain"


def test_the_text_about_a_result_waits_for_it_and_stays_open(read):
    page = read("03-failover")
    without_python(page)
    answer, covered = page.get_by_text("Five customers have"), page.locator(".ds-covered")
    assert answer.evaluate("one => one.hidden") == "until-found"
    assert answer.bounding_box()["height"] == 0
    assert page.get_by_text("We cannot send it a message").is_visible()
    assert not page.get_by_text("SPLIT_BRAIN").first.is_visible()
    for id in ("e1-reveal", "e1-watch"):
        assert not answer.is_visible()
        page.locator(f"#cell-{id} .reveal").click()
    assert answer.is_visible()
    assert page.get_by_text("SPLIT_BRAIN").first.is_visible()
    page.locator("#cell-e1-timing .ds-cover").click()
    page.get_by_role("button", name="Search").click()
    page.get_by_placeholder("Search the course").fill('"saved the data and closed the shop"')
    page.locator("#search li").get_by_role("link").first.click()
    page.locator("#cell-e1-result .ds-cover").wait_for(state="detached")
    left = covered.count()
    page.reload()
    answer.wait_for()
    assert covered.count() == left > 0


#: A browser without the feature has no such event, and takes any value of `hidden` as plain hidden.
WITHOUT_UNTIL_FOUND = """
delete HTMLElement.prototype.onbeforematch;
const style = new CSSStyleSheet();
style.replaceSync(":where([hidden='until-found']) { content-visibility: visible; display: none; }");
document.adoptedStyleSheets = [style];
"""


@pytest.mark.parametrize("has_until_found", [True, False])
def test_covered_text_is_hidden_except_on_paper_in_any_browser(read, has_until_found):
    page = read("03-failover")
    without_python(page)
    if not has_until_found:
        page.add_init_script(WITHOUT_UNTIL_FOUND)
    page.reload()
    answer = page.get_by_text("Five customers have")
    button = page.locator("#cell-e1-explain .ds-cover")
    button.wait_for()
    assert not answer.is_visible()
    # The browser's own search passes over what has no box.
    assert (answer.bounding_box() is not None) == has_until_found
    page.emulate_media(media="print")
    assert answer.is_visible()
    page.emulate_media(media="screen")
    button.click()
    assert answer.is_visible()


def test_the_sidebar_counts_progress_as_the_notebook_does_without_python(read):
    page = read("05-idempotence")
    without_python(page)
    saved = json.loads((ROOT / "tests/released/answers-9be3350.json").read_text(encoding="utf-8"))
    first, second, *_ = content("03-failover")._part("core").questions
    saved[f"03-failover/{first.id}"] = {"tried": [first.answer_ids[first.right]]}
    saved[f"03-failover/{second.id}"] = {"tried": [second.answer_ids[second.right - 1]]}
    page.evaluate("saved => localStorage.setItem('dsviz.answers', saved)", json.dumps(saved))
    page.reload()
    found = page.evaluate("import('../app/progress.js').then(module => module.progress())")
    for slug in lessons():
        expected = counted(content(slug), current(saved, f"{slug}/"))
        assert found[slug]["parts"] == [[name, *pair] for name, pair in vars(expected).items()]
    sidebar = page.locator(".bd-docs-nav")
    assert sidebar.get_by_role("link", name=re.compile(r"03 · Failover 8\d%")).is_visible()
    assert sidebar.get_by_role("link", name="04 · Quorum ✓").is_visible()
    assert sidebar.get_by_text("Part 2: Event streaming").is_visible()
    page.locator(".bd-toc").get_by_role("link", name="When to use it").click()
    assert page.locator(":target .headerlink").is_visible()


def test_the_leader_is_crashed_without_python_which_later_takes_over(read, site):
    page, asked = read("04-quorum"), []
    page.on("request", lambda one: asked.append(one.url))
    page.goto(site)
    player = Watched(page.locator("#cell-cluster"))
    player.button("pause").wait_for()  # it plays by itself
    page.get_by_role("button", name="Crash the leader").click()
    player.root.locator(".ds-chip", has_text="crash s1").wait_for()
    inspected(player.page).root.get_by_role("tab", name="crash s1").wait_for()
    player.button("pause").wait_for()
    assert not [url for url in asked if "worker.js" in url]
    player.node("s2").click()
    player.menu_item("Crash").click()
    for node in ("s2", "s1"):
        player.root.locator(".ds-chip", has_text=f"crash {node}").wait_for()
    page.get_by_role("button", name="Undo the crash").click()
    player.root.locator(".ds-chip").first.wait_for(state="detached")


def test_the_front_pages_player_is_sharp_and_fits_a_laptop(read, site):
    page = read("04-quorum")
    page.set_viewport_size({"width": 1280, "height": 768})
    page.goto(site)
    player = Watched(page.locator("#cell-cluster"))
    player.button("pause").click()
    for canvas in player.root.locator(".ds-stage canvas, .ds-axis canvas").all():
        assert canvas.evaluate("it => it.width === it.clientWidth")
    assert player.root.evaluate("it => it.getBoundingClientRect().bottom + scrollY") <= 768


def test_the_front_page_has_linked_paths_and_its_map_opens_lessons(read, site):
    page = read("04-quorum")
    page.goto(site)
    page.get_by_label("Your path:").select_option("kafka")
    page.locator(".dk-path").get_by_role("link", name="17 Exactly-once").wait_for()
    assert page.locator("#for-a-12-week-term tbody tr").count() == 12
    page.get_by_role("button", name="04 Quorum").click()
    with page.expect_popup() as opened:
        page.get_by_role("link", name="Open the lesson").click()
    opened.value.wait_for_url(f"{site}/course/04-quorum.html")


def test_next_and_continue_follow_the_chosen_path(read, site):
    page = read("17-exactly-once")
    page.get_by_role("link", name="Begin your path: Start here").first.wait_for()
    page = read("03-failover")
    without_python(page)
    page.get_by_role("link", name="Next: 04 Quorum").click()
    page.get_by_role("link", name="Next: 05 Idempotence").click()
    page.get_by_text("step 5 of 9 on your path, “The essentials”").wait_for()
    page.goto(site)
    page.locator(".hero > :first-child", has_text="Continue: 05 Idempotence").wait_for()
    page.get_by_label("Your path:").select_option("kafka")
    page.locator(".dk-path").get_by_role("link", name="05 Idempotence").click()
    page.get_by_role("link", name="Next: 07 Eventual consistency").wait_for()
    assert "/07-eventual" in page.locator("a.right-next").get_attribute("href")
    read("17-exactly-once").get_by_role("link", name="Next: Where to go from here").wait_for()
    page = read(TRANSACTIONS)
    page.get_by_text("This page is not on your path").wait_for()
    assert page.locator(".path-next a.next").first.inner_text().startswith("Back to your path: ")
    assert "Back to your path" in page.locator("a.right-next").text_content()
    advice = {"placement": {"04-quorum": "skip"}, "path/chosen": "placement"}
    page.evaluate("text => localStorage.setItem('dsviz.answers', text)", json.dumps(advice))
    read("03-failover").get_by_role("link", name="Next: 05 Idempotence").wait_for()


def test_a_guided_run_plays_while_python_loads_and_the_status_covers_no_text(read):
    page = read("04-quorum")
    without_python(page)
    page.set_viewport_size({"width": 390, "height": 844})
    place = read("05-idempotence").locator("#cell-idea-watch")
    place.locator(".outputs").scroll_into_view_if_needed()
    place.get_by_role("button", name="next stop").click()
    place.locator(".ds-kicker", has_text="2 of").wait_for()
    status, bar = (page.locator(one).bounding_box() for one in ("#python", ".bd-header-article"))
    assert page.locator("#python progress").is_visible()
    assert bar["y"] <= status["y"] < status["y"] + status["height"] <= bar["y"] + bar["height"] < 60


def test_the_download_of_python_reports_its_progress(read):
    page = read("05-idempotence")
    page.evaluate("""() => {
        const line = document.getElementById("python");
        self.shares = [];
        const note = () => shares.push(line.querySelector("progress")?.value);
        new MutationObserver(note).observe(line, { childList: true });
    }""")
    page.locator("#cell-quiz").scroll_into_view_if_needed()
    page.locator("#python", has_text="Starting Python").wait_for()
    shares = [share for share in page.evaluate("shares") if share]
    assert len(shares) > 1
    assert shares == sorted(shares)


def test_a_printed_lesson_has_results_explanations_and_stills(read):
    page = read("04-quorum")
    without_python(page)
    read("05-idempotence").locator("#cell-idea-watch .outputs").scroll_into_view_if_needed()
    page.locator("#cell-idea-watch .ds-player").wait_for()
    page.emulate_media(media="print")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    text = page.get_by_role("article").inner_text()
    assert "Observed: 102 duplicates" in text
    assert "A lost request does no harm" in text
    assert content("05-idempotence").cards[0].ask in text
    assert "Show what happens" not in text
    for id in ("idea-watch", "e1-watch", "missions-explore"):  # drawn, never opened, a playground
        assert page.locator(f"#cell-{id} img").is_visible()
    assert not page.locator("#cell-idea-watch .ds-player").is_visible()


def test_covered_code_is_printed_but_collapsed_code_is_not(read):
    page = read("03-failover")
    without_python(page)
    page.reload()
    page.locator("#cell-e1-explain .ds-cover").wait_for()
    covered, collapsed = (page.locator(f"#cell-{id} .code") for id in ("e1-watch", "e1-reveal"))
    assert not covered.is_visible()
    page.emulate_media(media="print")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    assert covered.is_visible()
    assert not collapsed.is_visible()
    page.evaluate("dispatchEvent(new Event('afterprint'))")
    page.emulate_media(media="screen")
    assert not covered.is_visible()


def test_a_chart_fits_a_phone_until_a_tap_restores_its_size(read):
    page = read("03-failover")
    page.set_viewport_size({"width": 390, "height": 844})
    page.evaluate("document.querySelectorAll('.hidden').forEach(it => it.className = 'cell')")
    chart = page.locator(".outputs > .picture").first
    assert chart.evaluate("it => it.scrollWidth == it.clientWidth")
    chart.click()
    assert chart.locator("img").evaluate("it => it.width == it.getAttribute('width')")
    assert chart.evaluate("it => { it.scrollLeft = 200; return it.scrollLeft; }") == 200
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


def test_the_text_about_a_result_waits_for_it_and_the_prediction_gets_a_verdict(read):
    page = read("03-failover")
    text, place = page.get_by_text("The bars show when"), page.locator("#cell-e1-reveal")
    assert not text.is_visible()
    page.emulate_media(media="print")
    assert text.is_visible()
    page.emulate_media(media="screen")
    place.get_by_role("button", name="Show what happens").click()
    assert text.is_visible()
    place.locator(".dk-outcome").get_by_text("5 orders").wait_for()  # no second click
    asked = page.locator("#cell-e1-predict")
    asked.scroll_into_view_if_needed()
    for guess, verdict in (("0", "✗ Too low"), ("5", "✓ Correct")):
        asked.locator("input").fill(guess)
        asked.get_by_role("button", name="Save prediction").click()
        place.locator(".dk-verdict", has_text=verdict).wait_for()


def test_a_paragraph_keeps_its_distance_from_the_table_above_it(read):
    page = read("03-failover")
    while (covers := page.locator(".ds-cover:visible")).count():  # a covered table takes no room
        covers.first.click()
    gaps = page.locator(".wide:has(table) + p").evaluate_all(
        """all => all.map(it => it.getBoundingClientRect().top
            - it.previousElementSibling.firstChild.getBoundingClientRect().bottom)"""
    )
    assert min(gaps) >= 16


@pytest.mark.parametrize("path", ["course/03-failover", "review/03-failover"])
def test_a_dark_figure_has_the_background_of_the_page(read, site, path):
    page = read("03-failover")
    page.emulate_media(color_scheme="dark")
    page.goto(f"{site}/{path}.html")
    figure = page.locator(".picture img[src$='.svg']").first
    figure.scroll_into_view_if_needed()
    box = figure.bounding_box()
    edge = {"x": box["x"] - 4, "y": box["y"] + 8, "width": 7, "height": 1}
    pixels = Image.open(io.BytesIO(page.screenshot(clip=edge))).convert("RGB")
    assert pixels.getpixel((6, 0)) == pytest.approx(pixels.getpixel((0, 0)), abs=1)
