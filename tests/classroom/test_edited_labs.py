"""An edit to one of our labs counts, or is refused. Each test uses a real course folder."""

import json
import shutil
from pathlib import Path
from zipfile import ZipFile

import nbformat
import pytest
from classroom.test_nbgrader import command, exported
from classroom.test_students import put
from labtools import ROOT, released_lab
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from own_course import answered, edit, new_course, rewrite, scale, source

from dsviz.classroom.course import edits as _edits
from dsviz.classroom.course.folder import Course, CourseError
from dsviz.commands.cli import main
from dsviz.grading._declared.labs import is_answer
from dsviz.grading.lab import all_labs
from dsviz.grading.submission import read_submission

SLUG = "13-producer-batching"
NB = f"{SLUG}.ipynb"
SOLVED = read_submission(ROOT / "solutions" / SLUG / NB).cells
OWN_WORK = SOLVED | {"numbers": SOLVED["numbers"] + "\n# my own"}
GUIDE = '"A lab of your own" in docs/own-course.md'


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.chdir(new_course(tmp_path / "fall"))
    return Path.cwd()


def nbgrader(course, *words, status=0):
    return command(course, "nbgrader", *words, status=status)


def test_doubled_points_double_the_grade(course):
    scale(course, SLUG, 2)
    nbgrader(course, "generate_assignment", SLUG)
    work = {"ada": OWN_WORK, "ben": {"numbers": SOLVED["numbers"]}}
    put(course, {f"submitted/{s}/{SLUG}/{NB}": answered(course, SLUG, work[s]) for s in work})
    nbgrader(course, "autograde", SLUG)
    nbgrader(course, "export")
    assert exported(course) == {"ada": "20.0", "ben": "4.0"}
    assert exported(course, "max_score")["ada"] == "20.0"

    scale(course, SLUG, 2)
    assert "has changed since" in nbgrader(course, "export", status=1)
    assert "generate_assignment" in nbgrader(course, "autograde", SLUG, status=1)


def test_a_changed_question_and_answer_stop_every_command(course, capsys):
    nbgrader(course, "generate_assignment", SLUG)
    put(course, {f"submitted/ada/{SLUG}/{NB}": (course / "release" / SLUG / NB).read_bytes()})
    rewrite(course, SLUG, "1,200 records", "2,400 records")
    rewrite(course, SLUG, '"records per batch": 4', '"records per batch": 7')
    for words in (["student-package", "handout"], ["grade", "submitted"]):
        assert main(words) == 2
        said = capsys.readouterr().err
        assert (said.count("\n") <= 2, "'questions'" in said, GUIDE in said) == (True,) * 3
    for words in (["generate_assignment", SLUG, "--force"], ["autograde", SLUG]):
        said = nbgrader(course, *words, status=1)
        assert ("'questions'" in said, "Traceback" in said) == (True, False)
    assert not [*course.glob("handout/*"), *course.glob("autograded/*")]
    assert not [*course.glob("graded/*.csv"), *course.glob("graded/facts/results")]
    assert "1,200 records" in (course / "release" / SLUG / NB).read_text("utf-8")


def test_an_ordinary_assignment_is_refused_and_never_gets_0(course):
    about = {"grade_id": "sum", "schema_version": 3, "locked": False, "solution": False}
    test = new_code_cell(
        "assert x == 1", metadata={"nbgrader": about | {"grade": True, "points": 5}}
    )
    text = nbformat.writes(new_notebook(cells=[new_code_cell("x = 1"), test]))
    put(course, {"source/ps1/ps1.ipynb": text, "submitted/ada/ps1/ps1.ipynb": text})
    for step in ("generate_assignment", "autograde"):
        assert GUIDE in nbgrader(course, step, "ps1", status=1)
    nbgrader(course, "export")
    assert "0" not in "".join(exported(course).values())
    assert main(["grade", "submitted"]) == 2


def test_weights_apply_to_each_graded_cell_and_never_to_a_saved_result(course, capsys):
    def graded():
        assert main(["grade", "in", "--quick", "--jobs", "1"]) == 0
        (row,) = json.loads(Path("graded/preview/marks.json").read_bytes())
        assert row["notes"] == [f"Your course scales these 10 points to a total of {row['max']}"]
        assert row["checks"][0]["sentence"][:40] in capsys.readouterr().out
        return row["points"], row["max"]

    half = SOLVED["numbers"].replace("26.8", "1")
    edit(course, SLUG, lambda _, cells: cells["check-numbers"].metadata.nbgrader.update(points=5))
    put(course, {f"in/ada/{NB}": answered(course, SLUG, {"numbers": half})})
    assert graded() == (2.5, 13)
    scale(course, SLUG, 2)
    assert graded() == (5, 26)


@pytest.mark.parametrize("is_reworded", [False, True])
def test_students_are_told_of_changed_points(course, is_reworded):
    def told():
        handout = Course(course).handout(SLUG)
        return [one.source for one in handout.cells if "scales" in one.source] if handout else []

    edit(course, SLUG, extend("title", " Work in pairs." * is_reworded))
    assert told() == []
    scale(course, SLUG, 2)
    (text,) = told()
    assert ("to 20 points" in text, "out of 10" in text) == (True, True)


def test_explanations_reach_the_students_by_every_route(course):
    said = "Ask in the forum if you are stuck."
    edit(course, SLUG, lambda notebook, _: notebook.cells.insert(2, new_markdown_cell(said)))
    rewrite(course, SLUG, "In this lab you build", "This week you build")
    nbgrader(course, "generate_assignment", SLUG)
    assert main(["student-package", "handout"]) == 0
    with ZipFile(next(course.glob("handout/*.whl"))) as wheel:
        packaged = wheel.read(f"dsviz/notebooks/labs/{SLUG}/{NB}").decode()
    for text in (packaged, (course / "release" / SLUG / NB).read_text("utf-8")):
        assert said in text
        assert "This week you build" in text
        assert "26.8" not in text


def append(cell):
    return lambda notebook, _: notebook.cells.append(cell)


def extend(id, text):
    return lambda _, cells: cells[id].update(source=cells[id].source + text)


def reword(id, old, new):
    def change(_, cells):
        assert old in cells[id].source
        cells[id].source = cells[id].source.replace(old, new, 1)

    return change


def split(id):
    def change(notebook, cells):
        cells[id].source, _, rest = cells[id].source.rpartition("\n\n")
        notebook.cells.insert(notebook.cells.index(cells[id]) + 1, new_markdown_cell(rest))

    return change


def remove(id):
    return lambda notebook, cells: notebook.cells.remove(cells[id])


@pytest.mark.parametrize(
    "change",
    [
        append(new_code_cell("import math\nprint(math.pi)")),
        append(new_code_cell("lab.search(Producer)")),
        extend("given", "\n\n# Read this twice."),
        extend("rules", "\n"),
        extend("title", " Work in pairs."),
        extend("task-retry", " We discuss `retries` in lecture 7."),
        reword("task-retry", "without waiting longer than 40 ms", "and wait up to 40 ms"),
        reword("title", "75 minutes", "90 minutes"),
        split("task-retry"),
        reword("given", "(Node):", "(Node):  # it's given"),
        lambda notebook, _: notebook.metadata.update(kernelspec={"name": "x", "display_name": "x"}),
    ],
)
def test_an_edit_that_changes_no_grade_is_accepted(course, change):
    edit(course, SLUG, change)
    assert Course(course).lab(SLUG).worth == 10


@pytest.mark.parametrize(
    ("change", "named"),
    [
        (extend("rules", " Batches may hold 5 records."), "'rules'"),
        (extend("given", "\nLIMIT = 5"), "'given'"),
        (extend("numbers", "\nNUMBERS['more'] = 1"), "'numbers'"),
        (extend("check-all", "\nassert False"), "'check-all'"),
        (extend("title", "\n\n> **Rule 11.** Be quick."), "'title'"),
        (reword("task-retry", "40 ms", "80 ms"), "'task-retry'.* 40,"),
        (reword("step-retry", "numbers 0, 1, 2", "numbers 1, 2, 3"), "'step-retry'.* 0,"),
        (reword("step-send", "`self.in_flight`", "`self.sent`"), "'step-send'.*self.in_flight"),
        (remove("step-retry"), "'step-retry'"),
        (extend("title", "\n### BEGIN SOLUTION\nA note.\n### END SOLUTION"), "'title'"),
        (reword("numbers", '"records per batch"', '"records # per batch"'), "'numbers'"),
        (remove("questions"), "'questions'"),
        (remove("check-numbers"), "'check-numbers'"),
        (append(new_code_cell("Producer.linger = 5", id="mine")), "'mine'"),
        (lambda _, cells: cells["numbers"].metadata.nbgrader.update(solution=False), "'numbers'"),
        (lambda _, cells: cells["check-all"].metadata.nbgrader.update(points=-1), "'check-all'"),
    ],
)
def test_an_edit_that_the_grader_cannot_follow_names_its_cell(course, change, named):
    edit(course, SLUG, change)
    with pytest.raises(CourseError, match=named):
        Course(course).lab(SLUG)
    assert Course(course).lab("04-quorum").worth == 10


def test_every_untouched_lab_is_ours_and_every_question_and_task_is_guarded(course):
    folder = Course(course)
    for slug, lab in all_labs().items():
        assert (folder.handout(slug), folder.lab(slug).worth) == (None, lab.points)
        cells = folder.master(slug).cells
        for place in ([cell.id for cell in cells].index(one.cell) for one in lab.questions):
            *_, text = (cell for cell in cells[:place] if cell.cell_type == "markdown")
            assert _edits.GRADED_TEXT.fullmatch(text.id)
        for place in (place for place, cell in enumerate(cells) if is_answer(cell)):
            task = cells[place - 1].id
            is_guarded = _edits.GRADED_TEXT.fullmatch(task) or _edits._TASK.fullmatch(task)
            assert is_guarded or "starter" in cells[place].metadata.get("tags", ())


def test_an_untouched_lab_of_an_earlier_release_is_no_edit(course):
    slug = "00-your-first-node"
    shutil.copy(ROOT / "tests/released/solution-00-75bfdb57.json", source(course, slug))
    assert Course(course).handout(slug) is None
    scale(course, slug, 3)
    assert Course(course).lab(slug).worth == 30
    put(course, {"old.ipynb": json.dumps(released_lab(3))})
    assert main(["grade", "old.ipynb", "--quick"]) == 0
    rewrite(course, slug, "self.disk.sync()", "pass")
    with pytest.raises(CourseError):
        Course(course).lab(slug)
