"""A design problem, solved from its first question to its debrief on its web page."""

import pytest
from browser_support import audit
from problems_support import PROBLEMS
from web_support import build_site, served

from benchmarks.lab_page import LabPage, checks_of, solution_of
from dsviz.grading._lab_data.designs import source_of

SLUG = "P1-url-shortener"
HOSTILE = "</textarea><img src=x onerror=alert(1)>"


def interview(lab):
    lab.run("set-up")
    for number in range(5):
        lab.cell("set-up").locator(".dd-questions button").first.click()
        lab.cell("set-up").get_by_text("You asked", exact=True).nth(number).wait_for()
    lab.cell("set-up").get_by_text("You asked 2 of the 5").first.wait_for()
    lab.run("sketch")
    for field in lab.cell("sketch").locator("textarea").all():
        field.fill(HOSTILE)
    lab.cell("sketch").get_by_role("button", name="Compare").click()
    lab.cell("sketch").get_by_text("A good answer covers").first.wait_for()


def checked(lab, check):
    lab.run(check)
    return lab.status(check)


def test_the_first_problem_is_solved_on_a_phone(chromium, tmp_path):
    build_site(tmp_path, f"labs/{SLUG}", "design-problems")
    phone = {"width": 390, "height": 844}
    with served(tmp_path) as site, chromium.new_context(viewport=phone) as context:
        lab = LabPage(context.new_page(), site, SLUG)
        interview(lab)
        assert checked(lab, "check-design") == "unfinished"
        lab.cell("design").get_by_role("textbox").fill(source_of(SLUG, "obvious"))
        assert checked(lab, "check-design") == "passed"
        assert checked(lab, "check-twist") == "failed"
        lab.run("twist-costs")
        assert lab.cell("twist-costs").locator("td.dd-over").count() == 1
        lab.cell("design").get_by_role("textbox").fill(source_of(SLUG, "b"))
        assert checked(lab, "check-twist") == "passed"
        lab.run("console")
        lab.cell("console").locator(".dc-row").first.wait_for()
        lab.run("debrief")
        lab.cell("debrief").get_by_role("button", name="Show the debrief").click()
        lab.cell("debrief").get_by_role("img").wait_for()
        audit(lab.page, ".dd-stage", "every stage")
        assert lab.page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        lab.run("sketch")
        assert lab.cell("sketch").locator("textarea").first.input_value() == HOSTILE
        problems = lab.page.locator(".bd-docs-nav li", has_text="Design problems")
        assert problems.locator(".done").text_content() == "1/2", "the first design is gone"
        assert checked(lab, "check-all") == "passed"
        problems.locator(".done", has_text="✓").wait_for(state="attached")


@pytest.mark.slow
@pytest.mark.parametrize("slug", PROBLEMS)
def test_every_problem_works_on_its_page(chromium, tmp_path, slug):
    build_site(tmp_path, f"labs/{slug}")
    with served(tmp_path) as site, chromium.new_context() as context:
        lab = LabPage(context.new_page(), site, slug)
        lab.open(solution_of(slug))
        assert {checked(lab, check) for check in checks_of(slug)} == {"passed"}
