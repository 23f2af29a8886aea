"""Labs in the web edition: typed, checked, saved, stopped, downloaded and opened in a browser."""

import json
import re
import subprocess
import sys
import textwrap
import zipfile

import labtools
import nbformat
import pytest
from browser_support import Watched
from labtools import guided_labs
from other_browsers import opened
from selenium.webdriver import Keys
from stored_samples import RELEASED, STORAGE, sample, version1_notebook
from web_support import ROOT, build_site, code_in, served, type_over

from benchmarks.lab_page import LabPage, checks_of, solution_of
from dsviz.content._steps import FIRST_LAB, steps_of
from dsviz.grading.grade import grade
from dsviz.grading.submission import read_submission

SAMPLE = "04-quorum"
SOLVED = read_submission(solution_of(FIRST_LAB)).cells
PLACEHOLDER = "raise NotImplementedError"
BLOCK = re.compile(r"### BEGIN SOLUTION\n(.*?)\n *### END SOLUTION", re.DOTALL)
VERDICT = ("title", "sentences", "rows", "details", "note")
FILL_STORAGE = """() => {
    for (let size = 1 << 23, key = 0; size; size >>= 1) {
        try { localStorage.setItem(key++, "x".repeat(size)); } catch {}
    }
}"""

#: Runs a notebook's code in IPython up to its complete check, and prints that check's outcome.
IN_IPYTHON = """
import json, sys
from IPython import InteractiveShell
shell, shown = InteractiveShell.instance(), []
shell.display_formatter.active_types = ["text/plain"]
from dsviz.lesson import _frontend
_frontend.display = shown.append
for cell in json.load(open(sys.argv[1], encoding="utf-8"))["cells"]:
    skipped = cell["id"].startswith(("check-", "break-")) and cell["id"] != "check-all"
    if cell["cell_type"] == "code" and not skipped and not shown:
        code = "".join(cell["source"]) + ";" * (cell["id"] in ("set-up", "check-all"))
        shell.run_cell(code, store_history=True, cell_id=cell["id"]).raise_error()
print(json.dumps(shown[0].outcome._asdict()))
"""


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    folder = tmp_path_factory.mktemp("labs")
    build_site(folder / "course-site", "course/00", f"labs/{FIRST_LAB}", f"labs/{SAMPLE}")
    return folder


@pytest.fixture(scope="module")
def site(built):
    """Serve two labs below a path, as GitHub Pages does."""
    with served(built) as address:
        yield f"{address}/course-site"


@pytest.fixture(scope="module")
def whole_site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("all-labs")
    build_site(folder, "labs/")
    with served(folder) as address:
        yield address


@pytest.fixture
def context(chromium):
    """A browser profile that asks nothing of another host."""
    asked, errors = [], []
    with chromium.new_context(viewport={"width": 1280, "height": 900}) as made:
        made.on("request", lambda one: asked.append(one.url))
        made.on("weberror", lambda one: errors.append(str(one.error)))
        yield made
    assert not errors
    assert [url for url in asked if not url.startswith(("http://127.0.0.1:", "blob:"))] == []


def without_python(context):
    context.route("**/worker.js", lambda route: route.fulfill(content_type="text/javascript"))


def answer_dialog(page, accept):
    """Answer the page's next question, and return a list that will hold its text."""
    asked = []

    def answer(dialog):
        asked.append(dialog.message)
        dialog.accept() if accept else dialog.dismiss()

    page.once("dialog", answer)
    return asked


def type_step(lab, step):
    cell = lab.cell(step.id)
    for block in BLOCK.findall(SOLVED[step.id]):
        type_over(cell, PLACEHOLDER, textwrap.dedent(block).splitlines())
    lab.page.keyboard.press("Shift+Enter")
    assert lab.status(f"check-{step.id}") == "passed", code_in(cell)


def write(lab, id, code):
    """Put code into a cell, and press its button."""
    lab.cell(id).get_by_role("textbox").fill(code)
    lab.cell(id).locator("button.run").click()


def downloaded(page, folder, button="Download the notebook"):
    with page.expect_download() as download:
        page.get_by_role("button", name=button).first.click()
    path = folder / download.value.suggested_filename
    download.value.save_as(path)
    return path


@pytest.mark.parametrize("width", [390, pytest.param(1280, marks=pytest.mark.slow)])
def test_the_first_lab_is_typed_continued_downloaded_and_graded(site, chromium, tmp_path, width):
    def launch():
        size = {"width": width, "height": 844}
        profile = tmp_path / "profile"
        return chromium.browser_type.launch_persistent_context(
            profile, viewport=size, **chromium.launch_options
        )

    steps = steps_of(FIRST_LAB)
    with launch() as browser:
        page = browser.new_page()
        page.goto(f"{site}/")
        page.locator("a.continue").click()
        page.get_by_role("link", name="Next: Lab 00").click()
        page.wait_for_url(f"**/{FIRST_LAB}.html")
        lab = LabPage(page, site, FIRST_LAB)
        for step in steps[:4]:
            type_step(lab, step)
    with launch() as browser:  # the same profile, after the browser was closed
        lab = LabPage(browser.new_page(), site, FIRST_LAB)
        assert lab.page.locator(".bd-docs-nav .done").text_content() == "4/8"
        assert lab.page.locator(".page-toc .done").count() == 4
        for step in steps[4:]:
            type_step(lab, step)
        lab.run("check-all")
        assert lab.status("check-all") == "passed"
        assert lab.page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        notebook = downloaded(lab.page, tmp_path)
    nbformat.validate(nbformat.read(notebook, 4))
    assert grade(read_submission(notebook)).points == 10


def passes_and_fails_as_in_jupyter(lab, folder):
    lab.open(solution_of(lab.slug))
    for check in checks_of(lab.slug):
        lab.run(check)
        assert lab.status(check) == "passed", check
    for picture in ("finish", "playground"):
        lab.run(picture)
        assert not lab.cell(picture).locator(".error").count()
    wrong = next(one for one in labtools.answers("wrong", lab.slug) if one.name.startswith("m1"))
    notebook = labtools.written(folder, labtools.notebook(lab.slug, wrong.cells), "wrong.ipynb")
    answer_dialog(lab.page, accept=True)
    lab.open(notebook)
    lab.run("check-all")
    assert lab.status("check-all") == "failed"
    result = lab.cell("check-all")
    result.locator(".ds-player", has_text="Your code").wait_for()
    assert not result.get_by_role("button", name="Which method is at fault?").count()
    shown = result.locator(".widget").first.evaluate("place => place.model.get('_view')")
    command = [sys.executable, "-c", IN_IPYTHON, str(notebook)]
    printed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    expected = json.loads(printed.splitlines()[-1])
    assert {key: shown[key] for key in VERDICT} == {key: expected[key] for key in VERDICT}


def test_a_solution_passes_and_a_wrong_answer_shows_its_run(context, site, tmp_path):
    lab = LabPage(context.new_page(), site, SAMPLE)
    lab.cell("check-all").evaluate("""cell => {
        self.shares = [];
        const note = ([{ target }]) => target.matches("progress") && shares.push(target.value);
        new MutationObserver(note).observe(cell, { subtree: true, attributeFilter: ["value"] });
    }""")
    passes_and_fails_as_in_jupyter(lab, tmp_path)
    first, second, *_ = lab.page.evaluate("shares")
    assert 0 < first < second <= 1


def test_the_search_reports_its_progress_and_ends_in_a_run(context, site, tmp_path):
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    bug = next(one for one in labtools.answers("rare", FIRST_LAB) if "gives_up" in one.name)
    lab.open(labtools.written(tmp_path, labtools.notebook(FIRST_LAB, bug.cells)))
    lab.cell("search").evaluate("""cell => {
        self.shares = [];
        const note = ([{ target }]) => target.matches("progress") && shares.push(target.value);
        new MutationObserver(note).observe(cell, { subtree: true, attributeFilter: ["value"] });
    }""")
    lab.run("search")
    assert lab.status("search") == "failed"
    lab.cell("search").locator(".ds-player", has_text="Your code: random faults").wait_for()
    assert len(set(lab.page.evaluate("shares"))) > 10


def test_a_finished_lab_asks_about_the_learners_own_code(context, site):
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    lab.open(solution_of(FIRST_LAB))
    lab.run("check-all")
    quiz = lab.cell("check-all").locator(".dk-own-code")
    quiz.get_by_role("button", name="Ask me a question").click()
    for choices in ("It can break", "It takes"):
        quiz.get_by_role("group", name=choices).get_by_role("radio").first.check()
    quiz.get_by_role("button", name="Check my answer").click()
    quiz.get_by_role("button", name="Next question").wait_for()
    lab.cell("check-all").locator(".ds-player", has_text="Your code with the change").wait_for()


@pytest.mark.slow
@pytest.mark.parametrize("slug", guided_labs())
def test_every_lab_works_on_its_page(context, whole_site, tmp_path, slug):
    passes_and_fails_as_in_jupyter(LabPage(context.new_page(), whole_site, slug), tmp_path)


def test_a_stuck_learner_gets_marked_lines_hints_and_the_solution(context, site, tmp_path):
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    cell, check = lab.cell("reply"), lab.cell("check-reply")
    start = "class BasicServer(ServerBase):\n    def on_add(self, msg):\n        "
    for line, where, said in (
        ("self.total +=", cell, "Line 3: invalid syntax"),
        ("self.total += msg.amont", check, "has no field"),
        ("while not self.total: pass", check, "BasicServer.on_add has not returned after 5 sec"),
    ):
        write(lab, "reply", start + line)
        where.locator(".outputs").get_by_text(said).first.wait_for()
        assert cell.locator(".error-line").inner_text().strip() == line
    for name in ("Hint 1", "Hint 2", "Hint 3", "Show the solution"):
        check.get_by_role("button", name=name).click()
    check.get_by_text("self.total += msg.amount").last.wait_for()

    write(lab, "reply", f"{start}pass pass")
    lab.run("check-send")  # a later check names the cell that is broken
    lab.cell("check-send").get_by_role("link", name="your code under “Step 1").wait_for()

    answer_dialog(lab.page, accept=True)
    lab.open(solution_of(FIRST_LAB))
    lab.run("finish")
    assert "class Server(" in downloaded(lab.page, tmp_path, "Save as a file").read_text()
    lab.run("processes")
    lab.cell("processes").get_by_text("a recording of the reference solution").first.wait_for()
    assert "Holding so far" in Watched(lab.cell("processes")).root.inner_text()
    lab.run("playground")
    player = Watched(lab.cell("playground"))
    player.node("client").click()
    player.menu_item("Crash").click()
    player.root.locator(".ds-chip", has_text="crash client").wait_for()


def test_the_editor_completes_indents_undoes_and_lets_the_keyboard_leave(context, site):
    without_python(context)
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    cell, keyboard = lab.cell("reply"), lab.page.keyboard
    before = code_in(cell)
    assert cell.locator(".tok-keyword").first.inner_text() == "class"
    type_over(cell, PLACEHOLDER, ["if self.total:", "    self.disk.sy"])
    cell.get_by_role("option", name="sync(*names, then=None)").wait_for()
    keyboard.press("Tab")
    keyboard.type("(); self.other_t")
    cell.get_by_role("option", name="other_totals").wait_for()  # from the given code
    keyboard.press("Tab")
    typed = "        if self.total:\n            self.disk.sync(); self.other_totals"
    assert code_in(cell).endswith(typed)
    for _ in range(12):
        keyboard.press("Control+z")
    assert code_in(cell) == before
    keyboard.press("Escape")
    keyboard.press("Tab")
    assert lab.page.evaluate("document.activeElement.textContent") == "Run and check"


@pytest.mark.parametrize(
    ("before", "keys", "leaves"),
    [
        ("", ["Tab"], True),
        ("", ["Shift+Tab"], True),
        ("self.disk.sy", ["Tab"], True),  # Esc also closes the completions
        ("", ["ArrowLeft", "Tab"], False),
        ("", ["click", "Tab"], False),
        ("", ["Tab", "Shift+Tab", "Tab"], False),  # out and back in
    ],
)
def test_tab_leaves_the_editor_however_long_after_esc(context, site, before, keys, leaves):
    without_python(context)
    context.clock.install()
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    cell, keyboard = lab.cell("reply"), lab.page.keyboard
    type_over(cell, PLACEHOLDER, [before])
    if before:
        cell.get_by_role("option").first.wait_for()
    code = code_in(cell)
    keyboard.press("Escape")
    context.clock.fast_forward("05:00")
    for key in keys:
        cell.locator(".cm-line").first.click() if key == "click" else keyboard.press(key)
    assert cell.evaluate("cell => cell.editor.view.hasFocus") != leaves
    assert (code_in(cell) == code) == leaves


def reminded(page, after):
    """Let a time such as "15:00" pass, and return whether the page asks for a backup."""
    page.clock.run_for(1000)
    page.clock.fast_forward(after)
    page.clock.run_for(1000)
    return page.get_by_role("complementary", name="Backup reminder").is_visible()


#: Counts the requests for persistent storage, and passes them on to the browser.
COUNT_REQUESTS = """if (window.StorageManager) {
    const persist = StorageManager.prototype.persist;
    StorageManager.prototype.persist = function () {
        sessionStorage.requests = Number(sessionStorage.requests ?? 0) + 1;
        return persist.call(this);
    };
}"""


def test_work_that_is_in_no_file_brings_a_reminder_that_does_not_nag(context, site, tmp_path):
    without_python(context)
    context.clock.install()
    context.add_init_script(COUNT_REQUESTS)
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    page, editor = lab.page, lab.cell("reply").get_by_role("textbox")
    assert "Safari" in page.locator(".about-lab").inner_text()
    assert not reminded(page, "48:00:00")
    assert page.evaluate("sessionStorage.requests") is None
    editor.fill("first = 1")
    assert not reminded(page, "10:00")
    assert reminded(page, "06:00")
    reminder, article = (page.locator(one).bounding_box() for one in ("#backup", ".bd-article"))
    assert reminder["y"] + reminder["height"] <= article["y"]
    assert lab.cell("reply").evaluate("cell => cell.editor.view.hasFocus")
    page.get_by_role("button", name="Not today").click()
    LabPage(page, site, FIRST_LAB)
    assert not reminded(page, "23:00:00")
    assert reminded(page, "02:00:00")
    assert page.evaluate("sessionStorage.requests") == "1"
    assert "first = 1" in downloaded(page, tmp_path, "Export my progress").read_text("utf-8")
    editor.fill("second = 2")
    assert not reminded(page, "50:00")
    assert reminded(page, "15:00")
    downloaded(page, tmp_path)
    assert not reminded(page, "48:00:00")


@pytest.mark.parametrize(
    ("key", "value", "needs_export"),
    [
        ("dsviz.draft course/04-quorum setup", {"source": "x = 1"}, True),
        (f"dsviz.draft labs/{FIRST_LAB}/{FIRST_LAB} removed", {"source": "x = 1"}, True),
        ("dsviz.answers", {f"04-quorum/E{n}": {"choice": "b"} for n in range(15)}, True),
        ("dsviz.answers", {"on-call/checkouts/slow-disk": True}, False),
        ("dsviz.answers", {f"{FIRST_LAB}/lab/reply": True}, False),
        ("dsviz.backup", "not ours", False),
    ],
)
def test_a_notebook_is_a_backup_of_its_own_cells_only(
    context, site, tmp_path, key, value, needs_export
):
    without_python(context)
    context.clock.install()
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    lab.page.evaluate("([key, text]) => localStorage.setItem(key, text)", [key, json.dumps(value)])
    lab.cell("reply").get_by_role("textbox").fill("mine = 1")
    assert reminded(lab.page, "16:00")
    downloaded(lab.page, tmp_path)
    assert reminded(lab.page, "02:00:00") == needs_export


def test_an_export_ends_the_reminder_in_other_tabs_and_an_import_brings_none(
    context, site, tmp_path
):
    without_python(context)
    context.clock.install()
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    lab.cell("reply").get_by_role("textbox").fill("mine = 1")
    assert reminded(lab.page, "16:00")
    page = context.new_page()
    page.goto(f"{site}/labs/index.html")
    assert "Safari deletes them" in page.locator(".bd-article").inner_text()
    assert page.locator("#your-progress").count() == 1  # a lab links to it
    exported = downloaded(page, tmp_path, "Export my progress")
    lab.page.locator("#backup").wait_for(state="hidden")
    page.evaluate("localStorage.clear()")  # as Safari does
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Import progress").click()
    chooser.value.set_files(exported)
    lab.cell("reply").get_by_text("mine").wait_for()
    page.locator(".transfer", has_text="Imported").wait_for()
    assert not reminded(page, "48:00:00")


@pytest.fixture
def editions(context, built, tmp_path):
    """The addresses of three editions on one host, the last of which is above the others."""
    without_python(context)
    host = tmp_path / "host"
    host.mkdir()
    for path in (built / "course-site").iterdir():
        (host / path.name).symlink_to(path)
    for name in ("fall", "spring"):
        (host / name).symlink_to(built / "course-site")
    with served(host) as origin:
        yield f"{origin}/fall", f"{origin}/spring", origin


def work_in(context, edition, folder):
    with context.new_page() as page:
        page.goto(f"{edition}/labs/index.html")
        return json.loads(downloaded(page, folder, "Export my progress").read_bytes())


def answer_in(page, answers):
    """Replace all answers, as the page does when Python reports such changes."""
    page.evaluate(
        """async text => {
            const { keepAnswers, loadAnswers } = await import("../../app/answers.js");
            const removed = Object.keys(JSON.parse(loadAnswers())).map((name) => [name, null]);
            keepAnswers(JSON.stringify({ ...Object.fromEntries(removed), ...JSON.parse(text) }));
        }""",
        json.dumps(answers),
    )


def import_progress(page, content, said):
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Import progress").click()
    file = {"name": "p.json", "mimeType": "text/plain", "buffer": json.dumps(content).encode()}
    chooser.value.set_files(file)
    page.locator(".transfer", has_text=said).wait_for()


def test_editions_on_one_host_keep_their_work_apart(context, editions, tmp_path):
    labs = [LabPage(context.new_page(), edition, FIRST_LAB) for edition in editions]
    for number, lab in enumerate(labs):
        assert PLACEHOLDER in code_in(lab.cell("reply"))
        lab.cell("reply").get_by_role("textbox").fill(f"mine = {number}")
        answer_in(lab.page, {"both": number, f"only {number}": True})
    for number, edition in enumerate(editions):
        work = work_in(context, edition, tmp_path)
        assert work["answers"] == {"both": number, f"only {number}": True}
        assert list(work["drafts"].values()) == [{"source": f"mine = {number}"}]
        assert code_in(labs[number].cell("reply")) == f"mine = {number}"
    owners = {key.partition(" ")[0] for key in stored_in(labs[0].page)}
    assert owners == {"/fall/", "/spring/", "/"}  # the theme's keys too


def test_stored_work_is_in_every_edition_until_it_is_reset_there(context, editions, tmp_path):
    fall, spring, _ = editions
    lab, progress = with_stored_work(context, fall), sample("progress.json")
    assert work_in(context, fall, tmp_path) == progress
    answer_dialog(lab.page, accept=True)
    lab.cell("store").get_by_role("button", name="Reset").click()
    answer_in(lab.page, {})
    lab.page.goto(f"{fall}/labs/index.html")
    import_progress(lab.page, progress | {"answers": {"new": 1}, "drafts": {}}, "Imported 1 answer")
    assert "mine" not in code_in(LabPage(lab.page, fall, SAMPLE).cell("store"))
    drafts = {name: one for name, one in progress["drafts"].items() if not name.endswith(" store")}
    assert work_in(context, fall, tmp_path) == progress | {"answers": {"new": 1}, "drafts": drafts}
    assert code_in(LabPage(lab.page, spring, SAMPLE).cell("store")) == "mine = 1"
    assert work_in(context, spring, tmp_path) == progress


def test_work_from_a_tab_of_an_earlier_release_still_arrives(context, site, tmp_path):
    without_python(context)
    lab = with_stored_work(context, site)
    answer_in(lab.page, {"new": 1})
    earlier = context.new_page()
    earlier.goto(f"{site}/app/licenses.txt")  # it has none of today's scripts
    write = "([key, value]) => localStorage.setItem(key, JSON.stringify(value))"
    earlier.evaluate(write, [f"dsviz.draft labs/{SAMPLE}/{SAMPLE} store", {"source": "late = 1"}])
    earlier.evaluate(write, ["dsviz.answers", {"04-quorum/adversary": 2, "late": 1}])
    lab.cell("store").get_by_text("late").wait_for()
    assert work_in(context, site, tmp_path)["answers"] == {"new": 1, "late": 1}


def test_stored_work_survives_a_full_storage_and_a_failed_import(context, site, tmp_path):
    without_python(context)
    page, progress = context.new_page(), sample("progress.json")
    page.goto(f"{site}/app/licenses.txt")
    page.evaluate(
        "stored => { Object.assign(localStorage, stored, { room: 'x'.repeat(300) }); }", STORAGE
    )
    page.evaluate(FILL_STORAGE)
    page.evaluate("delete localStorage.room")
    page.goto(f"{site}/labs/index.html")
    drafts = {
        f"labs/{SAMPLE}/{SAMPLE}?older :notebook": {"source": ""},
        "a b": {"source": "x" * 999},
    }
    answer_dialog(page, accept=True)
    import_progress(page, progress | {"drafts": drafts}, "nothing was imported")
    assert work_in(context, site, tmp_path) == progress


@pytest.mark.guard
def test_stored_keys_of_an_edition_are_read_by_that_edition_only(context, editions, tmp_path):
    fall, spring, _ = editions
    page, progress = context.new_page(), sample("progress.json")
    page.goto(f"{fall}/app/licenses.txt")
    stored = STORAGE | sample("local-storage-2.json")
    page.evaluate("stored => { Object.assign(localStorage, stored); }", stored)
    assert work_in(context, spring, tmp_path) == progress
    del progress["drafts"][f"labs/{SAMPLE}/{SAMPLE} store"]
    progress["drafts"]["course/04-quorum setup"] = {"source": "x = 1"}
    assert work_in(context, fall, tmp_path) == progress | {
        "answers": {"04-quorum/E1": {"choice": "b"}}
    }


@pytest.mark.guard
def test_two_tabs_share_their_drafts_and_progress_moves_to_another_browser(
    context, chromium, site, tmp_path
):
    without_python(context)
    one, two = (LabPage(context.new_page(), site, FIRST_LAB) for _ in range(2))
    one.cell("reply").get_by_role("textbox").fill("first = 1")
    two.cell("reply").get_by_text("first").wait_for()
    two.cell("send").get_by_role("textbox").fill("second = 'é'")
    two.cell("send").get_by_role("button", name="Add a cell").click()
    two.page.locator(".cell[id*=added]").get_by_role("textbox").fill("third = 3")
    one.page.locator(".cell[id*=added]").get_by_text("third").wait_for()
    answers = json.dumps({f"{FIRST_LAB}/lab/reply": True})
    one.page.evaluate("answers => localStorage.setItem('dsviz.answers', answers)", answers)
    one.page.goto(f"{site}/labs/index.html")
    exported = downloaded(one.page, tmp_path, "Export my progress")

    with chromium.new_context() as other:
        without_python(other)
        lab = LabPage(other.new_page(), site, FIRST_LAB)
        lab.cell("reply").get_by_role("textbox").fill("mine = 0")
        page = other.new_page()
        page.goto(f"{site}/labs/index.html")

        def give(content, said):
            with page.expect_file_chooser() as chooser:
                page.get_by_role("button", name="Import progress").click()
            chooser.value.set_files({"name": "p.json", "mimeType": "text/plain", "buffer": content})
            page.locator(".transfer", has_text=said).wait_for()

        text = exported.read_text(encoding="utf-8")
        give(text.encode()[:-20], "is not JSON, or is incomplete")
        give(text.encode("cp1252"), "is not UTF-8 or UTF-16 text")
        give(solution_of(FIRST_LAB).read_bytes(), "is a notebook")
        give(text.replace('"version": 1', '"version": 2').encode(), "from a newer release")
        asked = answer_dialog(page, accept=False)
        give(text.encode("utf-16"), "Imported 1 answer and the code of 2 cells")
        assert "differ in 1 cell" in asked[0]
        assert page.locator(".bd-article .done").inner_text() == "1/8"
        lab.cell("send").get_by_text("'é'").wait_for()
        assert code_in(lab.cell("reply")) == "mine = 0"
        answer_dialog(page, accept=True)
        give(text.encode("utf-8-sig"), "the code of 3 cells")
        lab.cell("reply").get_by_text("first").wait_for()


def test_a_browser_that_refuses_to_save_says_so_at_once(context, site, tmp_path):
    without_python(context)
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    lab.page.evaluate(FILL_STORAGE)
    lab.cell("reply").get_by_role("textbox").fill("unsaved = 1")
    lab.page.locator("#python", has_text="not saving your code").wait_for()
    assert "unsaved = 1" in downloaded(lab.page, tmp_path).read_text(encoding="utf-8")
    other = LabPage(context.new_page(), site, FIRST_LAB)
    assert "not saving your code" in other.page.locator("#python").inner_text()


def test_stop_and_the_time_limit_replace_python_and_name_the_cell(context, site):
    page = context.new_page()
    page.clock.install()
    lab = LabPage(page, site, FIRST_LAB)
    write(lab, "reply", SOLVED["reply"])
    assert lab.status("check-reply") == "passed"
    page.evaluate("self.isSamePage = true")
    lab.cell("send").get_by_role("textbox").fill(f"import time\ntime.sleep(99)\n{SOLVED['send']}")
    check, stop = lab.cell("check-send"), page.get_by_role("button", name="Stop", exact=True)
    check.locator("button.run").click()
    stop.click()
    check.get_by_text("You stopped your code under “Step 2 · Send a message”").wait_for()
    lab.cell("check-reply").get_by_role("button", name="Compare with the solution").click()
    lab.cell("check-reply").get_by_text("Yours").wait_for()  # a result from before still works
    check.locator("button.run").click()
    stop.wait_for()
    page.clock.run_for(61_000)
    check.get_by_text("stopped after 60 seconds in your code under “Step 2").wait_for()
    assert page.evaluate("self.isSamePage")


def test_an_opened_notebook_keeps_its_cells_and_runs_only_when_asked(context, site, tmp_path):
    lab = LabPage(context.new_page(), site, SAMPLE)
    first = steps_of(SAMPLE)[0].id
    lab.cell(first).get_by_role("textbox").fill("mine = 1")
    lab.choose(solution_of(FIRST_LAB))
    lab.page.locator("#python", has_text=f"belongs to lab {FIRST_LAB}").wait_for()
    lab.choose(ROOT / "dsviz/laws.py")
    lab.page.locator("#python", has_text="it is Python source").wait_for()

    made = labtools.notebook(SAMPLE, read_submission(solution_of(SAMPLE)).cells)
    marker = "from dsviz import answers\nanswers.keep('ran', 1)"
    note = "My note <img src=x onerror=alert(1)> ![a](http://example.invalid/a.png)"
    made["cells"][:0] = [nbformat.v4.new_code_cell(marker), nbformat.v4.new_markdown_cell(note)]
    with lab.page.expect_event("dialog") as asked:
        lab.choose(labtools.written(tmp_path, made, "mine.ipynb"))
    assert "replaces your work in 1 cell" in asked.value.message
    asked.value.accept()
    lab.page.get_by_text("My note <img").wait_for()
    lab.run(f"check-{first}")
    assert "ran" not in json.loads(lab.page.evaluate("localStorage.getItem('dsviz.answers')"))
    sources = [cell.source for cell in nbformat.read(downloaded(lab.page, tmp_path), 4).cells]
    assert sources[1:3] == [marker, note]


def stored_in(page):
    return page.evaluate("({ ...localStorage })")


def with_stored_work(context, site):
    """Open the lab in a browser that has the sample's drafts."""
    page = context.new_page()
    page.goto(f"{site}/labs/index.html")
    page.evaluate("stored => { Object.assign(localStorage, stored); }", STORAGE)
    return LabPage(page, site, SAMPLE)


@pytest.mark.guard
def test_a_draft_of_version_1_is_shown_downloaded_and_exported(context, site, tmp_path):
    without_python(context)
    lab = with_stored_work(context, site)
    page = lab.page
    page.get_by_role("link", name="See your notebook from an older release").click()
    page.get_by_text("version 1 of this lab, whose checks have been removed").wait_for()
    article = page.get_by_role("article")
    assert "commit 75bfdb57" in article.inner_text()
    assert article.get_by_role("button").all_inner_texts() == ["Download the notebook"]
    assert not article.locator("img, b, .cm-editor").count()
    lesson = article.get_by_role("link", name="04 · Quorum").first
    assert lesson.get_attribute("href") == f"{site}/course/{SAMPLE}.html"

    expected = version1_notebook()
    sources = [cell["source"] for cell in expected["cells"]]
    sources[2:3] = [
        'class Replica(Node):\n    """My <b>own</b> replica."""\n',
        "helper = 1",
        "My note <img src=x onerror=alert(1)>",
    ]
    shown = article.locator("section").all_text_contents()
    assert [text.strip() for text in shown[1:]] == [source.strip() for source in sources[1:]]
    notebook = nbformat.read(downloaded(page, tmp_path), 4)
    nbformat.validate(notebook)
    assert [cell.source for cell in notebook.cells] == sources
    assert [cell.cell_type for cell in notebook.cells[3:5]] == ["code", "markdown"]
    assert notebook.metadata == expected["metadata"]

    page.get_by_role("link", name="Go to the current lab").click()
    lab.wait_for("lab")
    assert code_in(lab.cell("store")) == "mine = 1"
    assert code_in(page.locator(".cell[id*=added]")) == "added = 2"
    assert not page.locator(".leftover").count()
    page.goto(f"{site}/labs/index.html")
    exported = downloaded(page, tmp_path, "Export my progress")
    assert json.loads(exported.read_bytes()) == sample("progress.json")


def test_without_a_draft_of_version_1_its_address_opens_todays_lab(context, site):
    without_python(context)
    lab = LabPage(context.new_page(), site, SAMPLE)
    lab.page.goto(f"{lab.page.url}?older")
    lab.wait_for("lab")
    assert not lab.page.get_by_text("older release").count()


def test_a_file_of_version_1_is_refused_and_replaces_nothing(context, site, tmp_path):
    lab = with_stored_work(context, site)
    old = version1_notebook()
    for name, metadata in (("old.ipynb", old["metadata"]), ("bare.ipynb", {})):
        lab.choose(labtools.written(tmp_path, old | {"metadata": metadata}, name))
        said = lab.page.locator("#python", has_text=f"{name} is not run because it is version 1")
        assert "commit 75bfdb57" in said.inner_text()
    assert code_in(lab.cell("store")) == "mine = 1"
    read = "keys => keys.map(key => localStorage.getItem(key))"
    work = {key: text for key, text in STORAGE.items() if key != "dsviz.backup"}
    assert lab.page.evaluate(read, list(work)) == list(work.values())
    assert STORAGE.items() <= stored_in(lab.page).items()


def test_stored_progress_is_imported(context, site):
    page = context.new_page()
    page.goto(f"{site}/labs/index.html")
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Import progress").click()
    chooser.value.set_files(RELEASED / "progress.json")
    page.locator(".transfer", has_text="Imported 1 answer and the code of 6 cells").wait_for()
    work = {key: text for key, text in STORAGE.items() if re.match(r"dsviz\.(draft|answers)", key)}
    expected = {f"/course-site/ {key}": text for key, text in work.items()}
    assert expected.items() <= stored_in(page).items()


def test_a_stored_reminder_knows_what_was_exported_and_a_download_counts(context, site, tmp_path):
    without_python(context)
    context.clock.install(time=json.loads(STORAGE["dsviz.backup"])["quietUntil"] / 1000)
    lab = with_stored_work(context, site)
    page = lab.page
    assert not reminded(page, "48:00:00")
    page.evaluate("localStorage.removeItem('dsviz.backup')")
    page.reload()
    lab.wait_for("lab")  # until then, its buttons do nothing
    assert reminded(page, "16:00")
    downloaded(page, tmp_path)
    assert reminded(page, "02:00:00")  # that file lacks the draft of version 1
    page.get_by_role("link", name="See your notebook from an older release").click()
    page.locator(".older-notebook").wait_for()
    downloaded(page, tmp_path)
    assert not reminded(page, "48:00:00")


def test_the_labs_page_offers_a_package_that_runs_the_notebooks(context, site):
    without_python(context)
    page = LabPage(context.new_page(), site, SAMPLE).page
    page.get_by_role("link", name="use JupyterLab").click()
    with page.expect_download() as package:
        page.get_by_role("link", name="Download the course").click()
    name = package.value.suggested_filename
    assert f'pip install "./{name}"' in page.get_by_role("article").inner_text()
    with zipfile.ZipFile(package.value.path()) as wheel:
        assert f"dsviz/notebooks/labs/{SAMPLE}/{SAMPLE}.ipynb" in wheel.namelist()
        assert not [one for one in wheel.namelist() if "/solutions/" in one]


def test_a_site_for_a_class_checks_answers_but_offers_no_solution(context, tmp_path):
    slug = "05-idempotence"
    build_site(tmp_path, "--class", "--hints", "1", f"labs/{slug}")
    with served(tmp_path) as address:
        lab = LabPage(context.new_page(), address, slug)
        first = checks_of(slug)[0]
        lab.run(first)
        lab.cell(first).get_by_role("button", name="Hint 1").click()
        lab.cell(first).get_by_text("ask your instructor").wait_for()
        lab.open(solution_of(slug))
        for check in (first, "check-numbers"):
            lab.run(check)
            assert lab.status(check) == "passed"
        assert not lab.page.get_by_role("button", name="solution").count()


@pytest.mark.slow
def test_the_first_lab_is_typed_in_firefox(site, tmp_path):
    notebook = tmp_path / f"{FIRST_LAB}.ipynb"
    with opened("firefox", tmp_path) as firefox:
        for step in steps_of(FIRST_LAB):
            if step.number in (1, 5):  # the second time, the first four steps are drafts
                firefox.driver.get(f"{site}/labs/{FIRST_LAB}/{FIRST_LAB}.html")
            firefox.click(f"#cell-{step.id} .cm-line")
            firefox.press("a", holding=Keys.CONTROL)
            for line in filter(str.strip, SOLVED[step.id].splitlines()):
                firefox.press(line + Keys.ENTER)
                # The next line replaces the editor's indentation.
                firefox.press(Keys.HOME, holding=Keys.SHIFT)
            firefox.press(Keys.ENTER, holding=Keys.SHIFT)
            result = firefox.find(f"#cell-check-{step.id} .dk-check")
            assert result.get_attribute("data-status") == "passed", result.text
            firefox.find(f"#cell-check-{step.id} .ds-player")
        firefox.click("#cell-check-all .run")
        assert "7 of 7 points" in firefox.find("#cell-check-all .dk-check").text
        firefox.click("button.download")
        firefox.wait(lambda: notebook.exists() and notebook.read_bytes(), "the download")
    assert grade(read_submission(notebook)).points == 10
