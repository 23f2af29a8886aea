"""The class report: scores, broken rules with a run to play, and similar submissions."""

import json
import re

import pytest
from class_grading import AtOnce, grade_folder
from classroom.test_students import put
from labtools import answers, notebook
from marked import solution

from dsviz.classroom.reports.report import rule_texts
from dsviz.classroom.reports.similarity import fingerprints, similar
from dsviz.classroom.workers.feedback import page as feedback_page
from dsviz.draw.export import PLAYER_STYLES
from dsviz.grading.lab import Result, all_labs, lab_named

SLUG = "05-idempotence"
HOSTILE = "<img onerror=alert(1)>"


def code_of(cells, slug=SLUG):
    return [cells[cell] for cell in dict.fromkeys(lab_named(slug).classes.values())]


def disguised(source):
    source = re.sub(r"\bmsg\b", "request", source).replace("self.", "this.")
    return "# my own work\n" + re.sub(r"\(self\b", "(this", source)


@pytest.fixture(scope="module")
def page(tmp_path_factory):
    root, out = tmp_path_factory.mktemp("class"), tmp_path_factory.mktemp("graded")
    wrong = dict(answers("wrong", SLUG)[0].cells)
    cell = next(iter(lab_named(SLUG).classes.values()))
    wrong[cell] += f"\n# </pre></script>{HOSTILE}\n"
    work = {HOSTILE: json.dumps(notebook(SLUG, wrong)), "ben": json.dumps(notebook(SLUG, {}))}
    put(root, {f"{who}/{SLUG}.ipynb": text for who, text in (work | {"cleo": "oops"}).items()})
    rows = grade_folder(root, out, AtOnce())
    return rows, *((out / name).read_text("utf-8") for name in ("report.html", "lecture.html"))


def test_the_scores_are_counted(page):
    rows, html, _ = page
    assert "0 of 3 passed" in html
    assert 'aria-label="0 points: 2"' in html
    assert f'aria-label="{max(row["points"] for row in rows)} points: 1"' in html


def test_the_report_and_the_feedback_have_all_of_the_players_styles(page):
    result = Result(SLUG, ())
    for html in (page[1], feedback_page(result, "Lab", "ada", "lab.ipynb")):
        assert all(sheet.read_text("utf-8") in html for sheet in PLAYER_STYLES)


def test_each_broken_rule_has_a_run_to_play(page):
    rows, html, _ = page
    reports = [check["report"] for row in rows for check in row["checks"] if "report" in check]
    broken = {report["rule"] for report in reports} - {None}
    assert broken
    assert {int(n) for n in re.findall(r"Rule (\d+), broken by 1 of 3", html)} == broken
    runs = re.findall(r'<script type="application/json">(.*?)</script>', html)
    assert [len(json.loads(run)["runs"]) for run in runs] == [1] * len(broken)


def test_students_are_named_only_in_the_closed_part_and_their_text_stays_text(page):
    public, _, private = page[1].partition('<details class="box private">')
    assert "onerror" not in public
    assert "&lt;img onerror=alert(1)&gt; and the reference solution" in private
    assert HOSTILE not in private


def test_the_page_for_the_lecture_has_the_runs_but_no_name_and_no_code(page):
    rows, report, lecture = page
    assert lecture.count('<script type="application/json">') == report.count("broken by 1 of 3") > 0
    for private in ("onerror", "def on_", "Similar", rows[0]["feedback"], "cleo"):
        assert private not in lecture
    assert "def on_" in report


@pytest.mark.parametrize(
    ("line", "has_player"),
    [
        ("self.log('by Zebulon Quaye')", True),
        ("self.send(self.name, 'zebulon')", False),
        ("self.send(self.name, 'zebulon', key='quayezebulon-1')", False),
    ],
)
def test_a_run_that_quotes_its_author_is_not_played_in_the_lecture(line, has_player, tmp_path):
    cells = dict(answers("wrong", SLUG)[0].cells)
    name, cell = list(lab_named(SLUG).classes.items())[-1]
    cells[cell] += (
        f"\nclass {name}({name}):\n    def on_zebulon(self, msg): pass\n"
        f"    def on_start(self):\n        super().on_start()\n        {line}\n"
    )
    root = put(tmp_path / "in", {f"Zebulon Quaye/{SLUG}.ipynb": json.dumps(notebook(SLUG, cells))})
    rows = grade_folder(root, out := tmp_path / "out", AtOnce())
    lecture = (out / "lecture.html").read_text("utf-8")
    assert (
        "zebulon"
        in (out / rows[0]["feedback"]).read_text("utf-8").partition('id="runs"')[2].lower()
    )
    assert "zebulon" not in lecture.lower()
    assert ("broken by 1 of 1" in lecture, 'application/json">' in lecture) == (True, has_player)


@pytest.mark.parametrize("slug", all_labs())
def test_every_rule_has_its_text(slug):
    assert {rule.number for rule in lab_named(slug).rules.values()} <= set(rule_texts(slug))


def test_a_disguised_copy_is_found_and_untouched_labs_are_not():
    lab = lab_named(SLUG)
    own = code_of(answers("independent", SLUG)[0].cells)
    blank = {c["id"]: "".join(c["source"]) for c in notebook(SLUG, {})["cells"]}
    code = {
        "ada": own,
        "ben": [*map(disguised, own)],
        "cleo": [*map(disguised, code_of(solution(lab).cells))],
        "dan": code_of(blank),
        "eve": code_of(blank),
    }
    prints = {who: fingerprints(cells) for who, cells in code.items()}
    groups = [(group.students, group.reference) for group in similar(SLUG, prints)]
    assert sorted(groups) == [(["ada", "ben"], False), (["cleo"], True)]
