"""On the web, no verdict is green for code that fails, and no click erases work."""

import json

import pytest
from exercises_support import edited, printed_solution
from notebook_tab import expect
from web_support import build_site, code_in, served

from benchmarks.lab_page import LabPage, solution_of
from dsviz.content import content
from dsviz.content._steps import FIRST_LAB
from dsviz.grading.submission import read_submission

LESSON, PROBLEM = "04-quorum", "P1-url-shortener"
EARLIER = "This result is for your earlier code"
SOLVED = read_submission(solution_of(FIRST_LAB)).cells
# The page saves Python's opinion of a verdict, with the ids of the cells that it is for.
IS_REVIEWED = """() => {
  const reviews = Object.values(localStorage).join().match(/"review":\\{"of":"[^}]*/g) ?? [];
  const cells = [...document.querySelectorAll(".cell[data-cell*=added]")];
  return reviews.some((review) => cells.every(({ dataset }) => review.includes(dataset.cell)));
}"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    build_site(folder, f"course/{LESSON}", "course/05", f"labs/{FIRST_LAB}", f"labs/{PROBLEM}")
    with served(folder) as address:
        yield address


@pytest.fixture
def context(chromium):
    errors = []
    with chromium.new_context(viewport={"width": 1280, "height": 900}) as made:
        made.set_default_timeout(90_000)
        made.on("weberror", lambda one: errors.append(str(one.error)))
        yield made
    assert not errors


def lesson(context, site):
    page = context.new_page()
    page.goto(f"{site}/course/{LESSON}.html")
    return page


def test_a_lab_is_green_and_ticked_only_while_its_code_passes(context, site):
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    lab.open(solution_of(FIRST_LAB))
    tick = lab.page.locator(f".bd-docs-nav a[href$='{FIRST_LAB}.html'], .bd-docs-nav a.current")
    tick = tick.locator(".done").first
    lab.cell("reply").get_by_role("button", name="Add a cell").click()
    helper = lab.page.locator(".cell[id*=added]")
    helper.get_by_role("textbox").fill("def same(x):\n    return x")
    helped = SOLVED["reply"].replace("msg.amount", "same(msg.amount)")
    lab.cell("reply").get_by_role("textbox").fill(helped)
    for id in ("check-reply", "check-all"):
        lab.run(id)
        assert lab.status(id) == "passed"
    expect(tick).to_have_text("✓")
    lab.cell("power").get_by_role("textbox").fill(SOLVED["power"].replace("self.disk.sync()", "0"))
    expect(lab.cell("check-all")).to_contain_text(EARLIER)
    expect(lab.cell("check-reply")).not_to_contain_text(EARLIER)
    expect(tick).to_have_text("1/8")
    lab.cell("power").get_by_role("textbox").fill(SOLVED["power"])
    expect(lab.cell("check-all")).not_to_contain_text(EARLIER)
    expect(tick).to_have_text("✓")
    lab.page.once("dialog", lambda dialog: dialog.accept())
    helper.get_by_role("button", name="Delete").click()
    expect(lab.cell("check-reply")).to_contain_text(EARLIER)
    expect(tick).to_have_count(0)
    lab.run("check-reply")
    expect(lab.cell("check-reply")).to_contain_text("name 'same' is not defined")


def test_solved_is_marked_after_an_edit_and_restoring_asks_first(context, site):
    page = lesson(context, site)
    cell, right = page.locator("#cell-e2-skip-fix"), edited(LESSON, printed_solution(LESSON))
    cell.get_by_role("button", name="Change the code").click()
    cell.get_by_role("textbox").fill(right)
    cell.get_by_role("button", name="Run").click()
    expect(cell.locator(".ds-verdict")).to_have_text("✓ Solved.")
    expect(cell).not_to_contain_text(EARLIER)
    cell.get_by_role("textbox").fill(looping := right.replace("self.store(op)", "while 1: pass"))
    expect(cell).to_contain_text(EARLIER)
    cell.get_by_role("button", name="Run").click()
    expect(cell).to_contain_text("Your code did not return")
    page.once("dialog", lambda dialog: dialog.dismiss())
    cell.get_by_role("button", name="Restore the original code").click()
    assert code_in(cell) == looping


def test_only_code_that_the_grader_takes_marks_a_verdict_also_after_a_download(
    context, site, tmp_path
):
    lab = LabPage(context.new_page(), site, FIRST_LAB)
    lab.open(solution_of(FIRST_LAB))
    count = lab.page.locator(".bd-docs-nav a.current .done").first
    lab.cell("reply").get_by_role("button", name="Add a cell").click()
    added = lab.page.locator(".cell[id*=added]").get_by_role("textbox")
    added.fill(helper := "def same(x):\n    return x")
    helped = SOLVED["reply"].replace("msg.amount", "same(msg.amount)")
    lab.cell("reply").get_by_role("textbox").fill(helped)
    lab.run("check-reply")
    for harmless in (True, False, True):
        added.fill(f"{helper}  # a note\nhelp(BasicServer)" if harmless else f"{helper} + 1")
        expect(lab.cell("check-reply").get_by_text(EARLIER)).to_have_count(0 if harmless else 1)
        expect(count).to_have_count(1 if harmless else 0)
    with lab.page.expect_download() as download:
        lab.page.get_by_role("button", name="Download the notebook").first.click()
    download.value.save_as(file := tmp_path / f"{FIRST_LAB}.ipynb")
    lab.page.once("dialog", lambda dialog: dialog.accept())
    lab.open(file)
    lab.page.wait_for_function(IS_REVIEWED)
    expect(lab.cell("check-reply")).not_to_contain_text(EARLIER)
    lab.page.reload()
    expect(count).to_have_text("1/8")


def test_a_step_that_passed_in_an_earlier_release_stops_counting_when_it_is_emptied(context, site):
    page = lesson(context, site)
    saved = {
        "dsviz.answers": {f"{FIRST_LAB}/lab/reply": True},
        f"dsviz.draft labs/{FIRST_LAB}/{FIRST_LAB} reply": {"source": SOLVED["reply"]},
    }
    store = "all => Object.keys(all).forEach(k => localStorage.setItem(k, JSON.stringify(all[k])))"
    page.evaluate(store, saved)
    lab = LabPage(page, site, FIRST_LAB)
    count = page.locator(".bd-docs-nav a.current .done")
    expect(count.first).to_have_text("1/8")
    lab.cell("reply").get_by_role("textbox").fill("")
    expect(count).to_have_count(0)


def test_a_mark_names_the_edited_cell_that_has_to_run_first(context, site):
    page = context.new_page()
    page.goto(f"{site}/course/05-idempotence.html")
    exercise = page.locator(".cell", has_text="your_turn(")
    needs = "cell => JSON.parse(lesson.textContent).needs[cell.dataset.cell].at(-1)"
    code = page.locator(f"[data-cell='{exercise.evaluate(needs)}']")
    code.evaluate("cell => cell.querySelector('details').open = true")
    code.get_by_role("button", name="Change the code").click()
    code.get_by_role("textbox").press("Control+End")
    page.keyboard.type("  # a note")
    page.reload()
    for cell, is_marked in ((exercise, True), (code, True), (exercise, False)):
        cell.locator(".run").dispatch_event("click")
        expect(cell.locator(".run")).to_be_enabled()
        expect(exercise.locator(".earlier")).to_have_count(int(is_marked))
        if cell is exercise and is_marked:
            link = exercise.locator(".earlier a")
            expect(link).to_have_attribute("href", f"#{code.get_attribute('id')}")


def test_a_sketch_is_shown_after_a_reload(context, site):
    lab = LabPage(context.new_page(), site, PROBLEM)
    lab.run("sketch")
    lab.cell("sketch").locator("textarea").first.fill("POST /links")
    lab.page.wait_for_function("localStorage.getItem('dsviz.answers')?.includes('POST')")
    lab.page.reload()
    lab.cell("sketch").scroll_into_view_if_needed()
    expect(lab.cell("sketch").locator("textarea").first).to_have_value("POST /links")


def test_two_tabs_keep_each_others_quiz_answers(context, site):
    right = content(LESSON).questions[0].right
    pages = [lesson(context, site) for _ in range(2)]
    for page in pages:
        page.locator("#cell-quiz").scroll_into_view_if_needed()
        page.locator("#cell-quiz .widget[data-prepared]").wait_for()
    first, second = (page.locator(".dk-question").first.locator(".dk-answer") for page in pages)
    first.nth(right).click()
    expect(second.nth(right)).to_have_attribute("data-state", "right")
    second.nth(right - 1).click()
    for options in (first, second):
        expect(options.nth(right - 1)).to_have_attribute("data-state", "wrong")
        expect(options.nth(right)).to_have_attribute("data-state", "right")


def test_a_sketch_is_shared_by_tabs_and_travels_in_the_download(chromium, context, site, tmp_path):
    labs = [LabPage(context.new_page(), site, PROBLEM) for _ in range(2)]
    for lab in labs:
        lab.run("sketch")
    first, second = (lab.cell("sketch").locator("textarea") for lab in labs)
    first.first.fill(text := "POST /links\n<b>```")
    expect(second.first).to_have_value(text)
    second.nth(1).press("x")
    expect(first.nth(1)).to_have_value("x")
    expect(first.first).to_have_value(text)
    with labs[0].page.expect_download() as download:
        labs[0].page.get_by_role("button", name="Download the notebook").first.click()
    download.value.save_as(file := tmp_path / f"{PROBLEM}.ipynb")
    [cell] = [one for one in json.loads(file.read_bytes())["cells"] if one["id"] == "your-sketch"]
    assert "    POST /links\n    <b>```" in cell["source"]
    with chromium.new_context() as other:
        lab = LabPage(other.new_page(), site, PROBLEM)
        lab.run("sketch")
        lab.open(file)
        expect(lab.cell("sketch").locator("textarea").first).to_have_value(text)
        assert lab.page.locator("[id*=added]").count() == 0


@pytest.mark.parametrize(("words", "found"), [("zzqx", ""), ("quorom", "uorum"), ("quor", "uorum")])
def test_the_search_corrects_a_typo_and_finds_no_nonsense(context, site, words, found):
    page = lesson(context, site)
    page.get_by_role("button", name="Search").click()
    page.get_by_placeholder("Search the course").fill(words)
    if found:
        expect(page.locator("#search li").first).to_contain_text(found)
    else:
        expect(page.locator("#search .message")).to_contain_text("No results")
