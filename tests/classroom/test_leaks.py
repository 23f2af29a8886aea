"""What an instructor meant to keep is in nothing that students get, or the command stops."""

import json
import re
import subprocess
import sys
from pathlib import Path
from random import Random

import pytest
from bs4 import BeautifulSoup
from classroom.test_nbgrader import command
from classroom.test_students import put
from labtools import ROOT
from nbconvert.filters.markdown_mistune import markdown2html_mistune
from nbformat.v4 import new_code_cell, new_markdown_cell
from own_course import NO_SYNC, OWN, edit, new_course, rewrite, source, with_store

from dsviz.classroom.course.creating import secret_in
from dsviz.classroom.course.folder import Course, CourseError
from dsviz.classroom.course.pictures import with_attachments_inlined
from dsviz.classroom.course.regions import regions_in
from dsviz.commands.cli import main
from dsviz.errors import DsvizError
from dsviz.grading.sandbox import _visible, nursery
from dsviz.student_package.contents import student_files
from dsviz.student_package.edition import edition_in

pytestmark = pytest.mark.guard


OURS = "00-your-first-node"
PRIVATE = re.compile("self\\.data|self\\.disk|NeverSyncs|power_loss_after")
READ = '        self.reply(msg, "ok", value=self.data.get(msg.key))\n'


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.chdir(new_course(tmp_path / "fall"))
    return Path.cwd()


def add(course, cell, slug=OWN):
    edit(course, slug, lambda notebook, _: notebook.cells.append(cell))


def handout(course, slug=OWN):
    return json.dumps(Course(course).handout(slug))


# Markers ----------------------------------------------------------------------------------------


def damaged(marker, random):
    """Return a marker with one mistake that people make."""
    signs, edge, kind = marker.split(" ", 2)
    text = f"{edge} {kind}"
    at = random.randrange(len(text) - 1)
    options = [
        text[:at] + text[at + 1 :],
        text[:at] + text[at + 1] + text[at] + text[at + 2 :],
        text[:at] + random.choice("ABNOX") + text[at:],
        text.replace(" ", random.choice(["_", "-", "", "  ", "\xa0", "\t", "\u200b", "\u3000"])),
        random.choice([str.lower, str.title])(text),
        f"{kind} {edge}",
        text.replace("BEGIN", "START").replace("END", "END OF"),
        f"{text}S",
    ]
    return f"{random.choice([signs, '#', '##'])}{random.choice([' ', ''])}{random.choice(options)}"


def test_no_damage_to_the_markers_hands_out_a_line_of_the_solution(course):
    random, original, outcomes = Random(145), source(course, OWN).read_bytes(), set()

    def change(notebook, _):
        cell = notebook.cells[random.choice([2, 2, 5])]
        lines = cell.source.split("\n")
        markers = [number for number, line in enumerate(lines) if "###" in line]
        first = random.randrange(0, len(markers), 2)
        pair = random.sample(markers[first : first + 2], 2)
        for number in pair[: random.choice([1, 2])]:
            indent, _, rest = lines[number].partition("###")
            lines[number] = indent + damaged(f"###{rest}", random)
        if random.random() < 0.2:
            lines[pair[1]] = random.choice(["", f"{lines[pair[1]]}\n{lines[pair[1]]}"])
        cell.source = "\n".join(lines)

    for _ in range(300):
        source(course, OWN).write_bytes(original)
        edit(course, OWN, change)
        try:
            given = handout(course)
        except CourseError as error:
            outcomes.add("refused" if re.search(r"cell \d+, line \d+", str(error)) else str(error))
        else:
            outcomes.add(source(course, OWN).read_text("utf-8") if PRIVATE.search(given) else "cut")
    assert outcomes == {"refused", "cut"}


def test_every_route_stops_at_an_end_without_its_begin(course, capsys):
    put(course, {"course.toml": f'steps = [{{ lab = "{OWN}" }}]'})
    rewrite(course, OWN, f"        ### BEGIN SOLUTION\n{READ}", READ)
    said = [command(course, "nbgrader", "generate_assignment", OWN, status=1)]
    assert main(["student-package", "handout"]) == 2
    said.append(capsys.readouterr().err)
    said.append(command(course, "dsviz.web", "site", "--course", "course.toml", status=2))
    assert all("cell 3, line 18 has a `### END SOLUTION` without its BEGIN" in one for one in said)
    assert not [*course.glob("release/*/*"), *course.glob("handout/*"), *course.glob("site/*")]


@pytest.mark.parametrize(
    "line",
    [
        "## Begin solving",
        "## Begin your solution here",
        "# YOUR SOLUTION",
        "# Solution",
        "## A second solution",
        "# Write the solution below",
        "The solution ends with a sync.",
        "end = solution",
        "solution.start()",
        "## Hidden tests",
        "## Hidden state",
        "## Start the solution below",
        "# Send so that the client knows",
        "# Start isolation",
        "# Solution: begin with a dict",
        "x = 1  # end of resolution",
        "self.reply(msg)  # send the answer",
    ],
)
def test_ordinary_text_is_no_marker(line):
    assert regions_in(line, 1) == []


@pytest.mark.parametrize(
    "form",
    ["{} solution: your code here", "{} YOUR SOLUTION", "{}_MODEL_SOLUTION", "My solution {}S"],
)
def test_two_comments_like_markers_may_enclose_only_a_real_region(form):
    begin, end = (f"### {form.format(edge)}" for edge in ("BEGIN", "END"))
    with pytest.raises(DsvizError, match=r"line 1: .* looks like a misspelled marker"):
        regions_in(f"{begin}\nx = 1\n{end}", 1)
    assert regions_in(f"{begin}\n### BEGIN SOLUTION\nx = 1\n### END SOLUTION\n{end}", 1)


def test_a_mark_scheme_in_an_answer_need_not_be_python(course):
    scheme = "### BEGIN MARK SCHEME\nTwo points if it's synced.\n### END MARK SCHEME\n"
    rewrite(course, OWN, "class Store(", f"{scheme}class Store(")
    assert "Two points" not in handout(course)


def test_our_own_notebooks_have_only_exact_markers():
    cells = (
        c for p in ROOT.glob("solutions/*/*.ipynb") for c in json.loads(p.read_bytes())["cells"]
    )
    assert sum(len(regions_in("".join(cell["source"]), 1)) for cell in cells) > 100


def test_a_region_inside_a_statement_is_refused_and_the_advice_works(course):
    call = '        self.reply(\n            msg, "ok",\n{}            value=self.data.get(msg.key),\n{}        )\n'  # noqa: E501
    begin, end = "        ### BEGIN SOLUTION\n", "        ### END SOLUTION"
    rewrite(course, OWN, begin + READ + end, inner := call.format(begin, f"{end}\n"))
    with pytest.raises(CourseError, match="cell 3 would not compile without its lines 19 to 21"):
        handout(course)
    rewrite(course, OWN, inner, begin.lstrip() + call.format("", "") + end.lstrip())
    compile(Course(course).handout(OWN).cells[2].source, "cell", "exec")
    assert not PRIVATE.search(handout(course))


def test_a_dictionary_is_removed_whole(course):
    add(course, new_code_cell('### BEGIN SOLUTION\nSTATES = {"secret": 1}\n### END SOLUTION'))
    edit(course, OWN, lambda notebook, _: notebook.cells[-1].metadata.update(tags=["starter"]))
    assert "secret" not in handout(course)


@pytest.mark.parametrize(
    "cell",
    [
        new_code_cell("### BEGIN HIDDEN TESTS\nassert 'secret'\n### END HIDDEN TESTS"),
        new_markdown_cell("Why?\n=== BEGIN MARK SCHEME ===\nsecret\n=== END MARK SCHEME ==="),
    ],
)
def test_nbgraders_other_regions_are_removed(course, cell):
    add(course, cell)
    assert "secret" not in handout(course) + json.dumps(Course(course).master(OWN))


@pytest.mark.parametrize("make", [new_markdown_cell, new_code_cell])
def test_the_advice_for_a_written_question_releases_no_model_answer(course, make):
    about = {"grade": True, "solution": True, "grade_id": "why", "points": 2}
    add(course, make("# secret", metadata={"nbgrader": about}))
    with pytest.raises(CourseError, match=r"cell 7 is a written question.*Delete the cell"):
        handout(course)


@pytest.mark.parametrize(
    "marker", ["### BEGIN_SOLUTION\n{}", "# BEGIN SOLUTION\n{}\n# END SOLUTION"]
)
def test_a_solution_that_is_added_to_one_of_our_labs_is_refused(course, marker):
    add(course, new_code_cell(marker.format("mine = 1")), OURS)
    with pytest.raises(CourseError, match="cell"):
        handout(course, OURS)


# Files ------------------------------------------------------------------------------------------


@pytest.mark.parametrize("slug", [OWN, OURS])
@pytest.mark.parametrize("name", ["{}.py", "{}.ipynb.bak", "old/_copy.ipynb", "answer.png"])
def test_another_file_that_may_have_the_solution_is_refused(course, slug, name):
    put(course / "source" / slug, {name.format(slug): "x"})
    Course(course).lab(slug)  # grading goes on
    for route in (Course(course).handout, Course(course).require_ready):
        with pytest.raises(CourseError, match=f"students would get {name.format(slug)}"):
            route(slug)


def test_a_picture_reaches_the_students_or_is_named(course):
    add(course, new_markdown_cell('![plan](images/plan.svg) <img src="a%20b.png">'), OURS)
    with pytest.raises(CourseError, match=r"shows images/plan\.svg, which students would not get"):
        handout(course, OURS)
    pictures = {"images/plan.svg": b"<svg/>", "a b.png": b"png"}
    put(course / "source" / OURS, pictures | {".ipynb_checkpoints/old.ipynb": ""})
    command(course, "nbgrader", "generate_assignment", OURS)
    files = student_files(edition=edition_in(course))
    for name, content in pictures.items():
        assert (course / "release" / OURS / name).read_bytes() == content
        assert files[f"dsviz/notebooks/labs/{OURS}/{name}"] == content


def test_a_pasted_picture_shows_on_the_site(course):
    pasted = {"a.png": {"image/png": "AAAA"}, "unused.png": {"image/png": "BBBB"}}
    add(course, new_markdown_cell("![](attachment:a.png)", attachments=pasted))
    page = with_attachments_inlined(handout(course).encode())
    assert (b"![](data:image/png;base64,AAAA)" in page, b"BBBB" in page) == (True, False)


# Pages and the sandbox --------------------------------------------------------------------------


def test_a_checks_name_stays_text_and_the_report_says_that_it_is_private(course):
    name = "acked<durable> *$1$* [x](y)"
    rewrite(course, OWN, "never refuses", name)
    code = NO_SYNC.replace(
        'self.reply(msg, "ok", v', 'self.reply(msg, "fail" if msg.key == "y" else "ok", v'
    )
    code = code.replace('"fail" if msg.key == "y"', '"fail" if self.at').replace(
        "def on_start(self):", "def on_start(self):\n        self.at = self.now"
    )
    put(course, {f"in/ada/{OWN}.ipynb": with_store(course, code)})
    assert main(["grade", "in", "--quick", "--jobs", "1"]) == 0
    [rules] = (
        cell.source for cell in Course(course).handout(OWN).cells if cell.id == "dsviz-grading"
    )
    report, lecture = (
        Path(f"graded/preview/{one}.html").read_text("utf-8") for one in ("report", "lecture")
    )
    for html in (markdown2html_mistune(rules), report, lecture):
        page = BeautifulSoup(html, "html.parser")
        assert (name in page.text, page("durable"), page("a", href="y")) == (True, [], [])
    assert ("This page is private" in report, "This page is private" in lecture) == (True, False)


@pytest.mark.skipif(nursery.best_isolation() != nursery.FULL, reason="it needs the full sandbox")
def test_the_sandbox_shows_only_python_and_its_libraries(tmp_path, monkeypatch):
    """A prefix of its own stands for a container's, with a course and our package inside."""
    prefix = put(tmp_path, {"fall/course.secret": "", "lib/site/dsviz/x": "", "lib/libssl.so": ""})
    shown = _visible._visible()
    monkeypatch.setattr(sys, "base_prefix", str(prefix))
    shown += _visible._visible()
    monkeypatch.setattr(_visible, "_visible", lambda: [*dict.fromkeys(shown)])
    monkeypatch.setattr(_visible, "PACKAGE", prefix / "lib/site/dsviz")
    words = nursery._bubblewrapped(3)
    paths = [*map(str, prefix.rglob("*.s*")), f"{prefix}/lib/site/dsviz/x", "/usr/bin/env"]
    program = f"import os; print(*filter(os.path.exists, {paths}))"
    words[words.index("--") + 2 :] = ["-S", "-c", program]
    assert subprocess.check_output(words, text=True).split() == [f"{prefix}/lib/libssl.so"]

    put(prefix, {f"{folder}/course.secret": "x" * 20 for folder in ("fall", "lib/fall")})
    assert secret_in(prefix / "fall/course.secret")
    with pytest.raises(DsvizError, match="submissions can read"):
        secret_in(prefix / "lib/fall/course.secret")
    with pytest.raises(DsvizError, match="submissions can read"):
        Course(prefix / "lib/fall")
