"""The student wheel: nothing in it gives a lab away, and the lessons and checks still work."""

import ast
import base64
import csv
import gzip
import hashlib
import html
import io
import json
import math
import os
import re
import shutil
import subprocess
import sys
import tomllib
from functools import cache
from pathlib import Path
from zipfile import ZipFile

import pytest
from exercises_support import EXERCISES, program_for
from labtools import ROOT, answers
from web_support import build_site

from dsviz import __version__, shipped
from dsviz.concepts import name_of
from dsviz.errors import DsvizError
from dsviz.grading.kit.keys import NumberKey
from dsviz.grading.lab import all_labs
from dsviz.grading.submission import read_submission
from dsviz.student_package import build_student_package, contents
from dsviz.student_package.wheel import PATTERN, SHARED_DATA

LABS = all_labs()
QUESTIONS = [(slug, one) for slug in LABS for group in LABS[slug].questions for one in group.items]


@cache  # not read on import, because each step of a test run imports this file
def solution_of(slug):
    return read_submission(ROOT / "solutions" / slug / f"{slug}.ipynb")


@pytest.fixture(scope="module")
def wheel(tmp_path_factory):
    folder = tmp_path_factory.mktemp("built") / "new folder"
    said = build_student_package(folder)
    (built,) = folder.iterdir()
    assert built.match(PATTERN)
    assert str(built) in said
    return built


def install(wheel, target):
    command = [sys.executable, "-m", "pip", "install", "--no-deps", "--no-index", "--no-compile"]
    subprocess.run([*command, "--target", target, wheel], check=True, capture_output=True)
    return target


@pytest.fixture(scope="module")
def site(wheel, tmp_path_factory):
    return install(wheel, tmp_path_factory.mktemp("site"))


def python(site, *words, given=None):
    """Run Python with the package in `site` instead of the checkout."""
    home = site / "home"
    home.mkdir(exist_ok=True)
    env = os.environ | {"PYTHONPATH": str(site), "JUPYTER_DATA_DIR": str(home)}
    env |= {"XDG_DATA_HOME": str(home), "PYTHONDONTWRITEBYTECODE": ""}  # compile each file once
    return subprocess.run(
        [sys.executable, *words], input=given, cwd=home, env=env, capture_output=True, text=True
    )


def printed(site, program, given=None):
    """Return what a program prints. It finds `given` in GIVEN."""
    start = (
        "import ast, sys, dsviz\n"
        "assert dsviz.__version__.endswith('+student')\n"
        "GIVEN = ast.literal_eval(sys.stdin.read())\n"
    )
    done = python(site, "-c", start + program, given=repr(given))
    assert done.returncode == 0, done.stderr
    return done.stdout


# Searching the files ------------------------------------------------------------------------------


def strings_in(value):
    if isinstance(value, str):
        yield value
    elif isinstance(value, (dict, list)):
        for one in value.values() if isinstance(value, dict) else value:
            yield from strings_in(one)


def texts_of(name, data):
    """Yield (name, text) for a file, or for every file in it if it is an archive."""
    if data.startswith(b"PK"):
        with ZipFile(io.BytesIO(data)) as archive:
            for inner in archive.namelist():
                yield from texts_of(f"{name}/{inner}".lstrip("/"), archive.read(inner))
    elif name.endswith(".json.gz"):
        yield name, "\n".join(strings_in(json.loads(gzip.decompress(data))))
    elif name.endswith(".ipynb"):  # sources, outputs and metadata
        yield name, "\n".join(strings_in(json.loads(data)))
    else:  # decoding fails for a binary file, which this search could not read
        yield name, re.sub(r'"\n\s*f?"', "", data.decode())  # joins a string that spans lines


@pytest.fixture(scope="module")
def student(wheel):
    return dict(texts_of("", wheel.read_bytes()))


@pytest.fixture(scope="module")
def full():
    """The files of the full package that hold solutions and answers."""
    places = (
        "dsviz/*/*/cells.zip",
        "dsviz/*/*/lab/*.py",
        "dsviz/*/*/lab/questions.toml",
        "solutions/*/*.ipynb",
    )
    paths = [path for place in places for path in ROOT.glob(place)]
    named = ((path.relative_to(ROOT).as_posix(), path.read_bytes()) for path in paths)
    return {name: text for file in named for name, text in texts_of(*file)}


def lines_of(text):
    """Return the lines that are long enough to be recognized, without comments."""
    lines = (line.partition("#")[0].strip() for line in text.splitlines())
    return {line for line in lines if len(line) >= 16}


def solution_cells():
    """Return the lines that students have to write, by lab and cell."""
    found = {}
    for slug in LABS:
        handed_out = read_submission(ROOT / "labs" / slug / f"{slug}.ipynb").code()
        known = lines_of("\n".join(handed_out.values()))
        for cell in LABS[slug].classes.values():
            found[slug, cell] = lines_of(solution_of(slug).cells[cell]) - known
    # A step may be very short, or consist of a line that dozens of files have.
    common = {"self.disk.sync()", "super().on_start()"}
    return {place: lines for place, lines in found.items() if lines - common}


def copies(texts):
    """Return (lab, cell, file) wherever one file has most of the lines of a solution cell."""
    files = {name: lines_of(text) for name, text in texts.items()}
    return {
        (*place, name)
        for place, lines in solution_cells().items()
        for name, has in files.items()
        if len(lines & has) > len(lines) / 2
    }


# These steps rebuild what their lessons show, before the labs go beyond them.
REBUILT = {
    "01-immutability": ("snapshot", "cas", "retention"),
    "02-checkpointing": ("rename", "sync", "wait"),
    "06-load-balancing": ("choose", "respond", "trial"),
    "07-eventual-consistency": ("add", "remove"),
    "09-event-sourcing": ("confirm",),
    "11-consensus": ("vote", "win", "remember", "repair", "restrict", "commit"),
    "12-producer-acks": ("fetch", "retry"),
    "16-consumer-groups": ("session",),
    "18-write-ahead-log": ("corruption", "images"),
    "23-caching": ("read", "write", "lease", "coalesce"),
}
# The same lines are also in a lesson's model, or in the code that another lab gives.
ELSEWHERE = {
    ("02-checkpointing", "rename"): ("concepts/checkpointing/cluster.py",),
    ("02-checkpointing", "sync"): ("concepts/checkpointing/cluster.py",),
    ("03-failover", "open"): ("dives/replicated_database/_monitor.py",),
    ("09-event-sourcing", "confirm"): ("dives/ordering_service/_event_nodes.py",),
    ("14-topic-partitioning", "metadata"): ("notebooks/course/04-quorum.ipynb",),
    ("16-consumer-groups", "persist"): ("dives/message_log/_coordinator.py",),
    ("18-write-ahead-log", "group"): ("concepts/write_ahead_log/cluster.py",),
    ("18-write-ahead-log", "redo-point"): ("concepts/write_ahead_log/cluster.py",),
    ("20-database-sharding", "map"): ("concepts/database_sharding/cluster.py",),
    ("20-database-sharding", "put"): ("concepts/database_sharding/cluster.py",),
    ("20-database-sharding", "poll"): (
        "concepts/checkpointing/cells.zip/given",
        "notebooks/labs/02-checkpointing/02-checkpointing.ipynb",
    ),
    ("23-caching", "expire"): ("notebooks/course/23-caching.ipynb",),
    ("A-message-log", "fence"): ("notebooks/labs/12-producer-acks/12-producer-acks.ipynb",),
    ("A-message-log", "read"): (
        "concepts/producer_acks/cells.zip/given",
        "notebooks/labs/12-producer-acks/12-producer-acks.ipynb",
    ),
    ("A-message-log", "truncate"): (
        "notebooks/course/deep-dives/A-message-log/1-build-it.ipynb",
        "dives/message_log/truncation.py",
    ),
}
# The capstone starts from a working Raft, which lacks lab 11's steps for retries and reads.
CAPSTONE = "dsviz/notebooks/labs/F-your-own-etcd/F-your-own-etcd.ipynb"
STARTER = ("vote", "win", "remember", "replicate", "commit")
TAUGHT = {
    *(("11-consensus", step, CAPSTONE) for step in STARTER),
    *(
        (slug, step, f"dsviz/notebooks/course/{slug}.ipynb")
        for slug, steps in REBUILT.items()
        for step in steps
    ),
    *((*step, f"dsviz/{name}") for step, names in ELSEWHERE.items() for name in names),
}


def origin_of(name):
    """Return the lesson's notebook for a copy of its code."""
    path = Path(name)
    if path.name != "system.py":
        return name
    (slug,) = (slug for slug in LABS if name_of(slug) == path.parent.name)
    return f"dsviz/notebooks/course/{slug}.ipynb"


@pytest.mark.guard
def test_no_file_has_the_code_of_a_solution(student):
    assert {(slug, step, origin_of(name)) for slug, step, name in copies(student)} == TAUGHT


@pytest.mark.parametrize("place", ["cells.zip/", "solutions/"])
def test_the_search_finds_every_solution_in_the_full_package(full, place):
    found = {(slug, cell) for slug, cell, name in copies(full) if place in name}
    assert found == set(solution_cells())


def test_a_step_keeps_two_hints_and_opens_with_the_recorded_run(site, student):
    everything = "\n".join(student.values())
    for step in (step for lab in LABS.values() if lab._guide for step in lab._guide.steps):
        question, approach, outline = (json.dumps(h, ensure_ascii=False) for h in step.hints)
        assert question in everything
        assert approach in everything
        assert outline not in everything
        assert step.hints[2] not in everything
    program = "print(len(dsviz.open_lab(GIVEN).demo()._guide.stops))"
    assert printed(site, program, "11-consensus") == "7\n"


@pytest.mark.parametrize(("hints", "solutions"), [(0, False), (3, True)])
def test_the_instructor_chooses_the_help(hints, solutions):
    files = contents.student_files(hints, solutions)
    folder = "dsviz/concepts/consensus"
    steps = tomllib.loads(files[f"{folder}/lab/steps.toml"].decode())
    assert len(steps["ask"].keys() & {"question", "approach", "outline"}) == hints
    with ZipFile(io.BytesIO(files[f"{folder}/cells.zip"])) as cells:
        assert ("ask" in cells.namelist()) is solutions


@pytest.mark.parametrize("solutions", [False, True])
def test_debriefs_and_reference_designs_count_as_solutions(solutions):
    secret = [path.read_bytes() for path in ROOT.glob("dsviz/problems/*/lab/debrief/*.*")]
    files = set(contents.student_files(3, solutions).values())
    assert {one in files for one in secret} == {solutions}


def test_a_design_problem_has_the_references_costs_but_no_debrief(site):
    program = """
lab = dsviz.open_lab("P1-url-shortener")
exec(GIVEN)
print(lab.costs(Server), lab.debrief())
"""
    said = printed(site, program, "\n".join(solution_of("P1-url-shortener").code().values()))
    assert "Reference B" in said
    assert "Ask your instructor" in said


def answers_in(texts):
    """Return (lab, question, file) wherever a question's name is followed by a right answer."""
    found = set()
    for slug, question in QUESTIONS:
        value = r"""(\(\d+, \d+\)|\d[\d_.e]*(?: [*/] [\d_.e(]+\)?)*|"[^"\n]*"|'[^'\n]*')"""
        between = r"""["'](?:\s*[:,]\s*(?:\w+=)?|\]\nanswer = )"""  # in Python or in TOML
        pattern = re.compile(re.escape(question.name) + between + value)
        for name, text in texts.items():
            for match in pattern.finditer(text):
                is_points = "points=" in match[0]
                if not is_points and question.problem(eval(match[1])) is None:  # or a calculation
                    found.add((slug, question.name, name))
    return found


@pytest.mark.guard
def test_no_file_has_an_answer(student):
    assert answers_in(student) == set()


@pytest.mark.parametrize("place", ["dsviz/", "solutions/"])
def test_the_search_finds_every_answer_in_the_full_package(full, place):
    found = {(slug, question) for slug, question, name in answers_in(full) if place in name}
    assert found == {(slug, question.name) for slug, question in QUESTIONS}


def test_remarks_on_wrong_answers_can_be_read_only_in_the_full_package(student, full):
    """One such as "give the answer in millions", next to 17,280,000, gives the answer away."""
    keys = [question.wrong for _, question in QUESTIONS]
    remarks = {near.text for key in keys if isinstance(key, NumberKey) for near in key.near}
    remarks |= {"then even a short pause aborts a healthy transaction", "stop when two are down"}

    def found(texts):
        everything = "\n".join(texts.values())
        return {remark for remark in remarks if remark in everything}

    assert found(full) == remarks
    assert found(student) == set()


def test_archives_hold_only_what_the_labs_give(student):
    assert {name.rpartition("/")[2] for name in student if ".zip/" in name} == {"given"}
    assert not [name for name in student if re.search("solutions/|__pycache__|checkpoints/", name)]


def site_texts(folder):
    """Return the text of what a site has about dsviz: pages, states, archives and search index."""
    texts = {}
    for path in folder.rglob("*.*"):
        name, theirs = path.relative_to(folder).as_posix(), {"_static", "pyodide"} & {*path.parts}
        if path.is_dir() or theirs or path.suffix in (".png", ".pagefind", ".pf_index", ".pf_meta"):
            continue
        data = path.read_bytes()
        if path.suffix == ".html":
            page = data.decode()
            embedded = re.findall(r'application/json"[^>]*>(.*?)</script>', page)
            strings = strings_in([json.loads(one) for one in embedded])
            data = "\n".join([html.unescape(re.sub("<[^>]+>", "", page)), *strings]).encode()
        elif path.suffix == ".json":
            data = "\n".join(strings_in(json.loads(data))).encode()
        texts |= texts_of(name, gzip.decompress(data) if path.suffix == ".pf_fragment" else data)
    return texts


@pytest.mark.parametrize("labs", ["labs/05", pytest.param("labs/", marks=pytest.mark.slow)])
def test_a_site_for_a_class_has_no_more_than_the_student_package(tmp_path, labs):
    build_site(tmp_path, "--class", labs)
    texts = site_texts(tmp_path)
    assert "app/grader.zip/dsviz/concepts/consensus/cells.zip/given" in texts
    assert {place[:2] for place in copies(texts)} <= {place[:2] for place in TAUGHT}
    assert answers_in(texts) == set()
    assert not [name for name in texts if "/debrief/" in name]
    assert {name.rpartition("/")[2] for name in texts if re.search("/cells.*zip/", name)} == {
        "given"
    }
    everything = "\n".join(texts.values())
    for step in (step for lab in LABS.values() for step in lab._guide.steps):
        assert step.hints[2] not in everything
        assert json.dumps(step.hints[2], ensure_ascii=False) not in everything


def test_labs_have_no_stored_outputs(site):
    labs = list(site.glob("dsviz/notebooks/labs/*/*.ipynb"))
    assert len(labs) == len(LABS)
    cells = (cell for path in labs for cell in json.loads(path.read_bytes())["cells"])
    assert not any(cell.get("outputs") for cell in cells)


# Using the package --------------------------------------------------------------------------------


def around(value):
    """Return a number, the integers next to it, and the three floats on either side of it."""
    found = [value, math.floor(value), math.ceil(value)]
    for direction in (-math.inf, math.inf):
        found += [math.nextafter(value, direction)]
        found += [math.nextafter(found[-1], direction)]
        found += [math.nextafter(found[-1], direction)]
    return found


def attempts(key):
    odd = [None, True, "4", 0, -0.0, -1, 1e308, 10**400, 2**70, [], {}, (1, 5.0), (0, 5), (1, 2, 3)]
    if not isinstance(key, NumberKey):
        return [*odd, *key.options, *(list(option) for option in key.options)]
    edges = (i.center + side * i.within for i in (key.right, *key.near) for side in (-1, 0, 1))
    return [*odd, *(value for edge in edges for value in around(edge))]


def test_every_question_gives_the_same_verdicts_and_feedback(site):
    tried = [(slug, one.name, attempts(one.wrong)) for slug, one in QUESTIONS]
    program = """
from dsviz.grading.lab import lab_named
said = []
for slug, name, attempts in GIVEN:
    (one,) = (q for group in lab_named(slug).questions for q in group.items if q.name == name)
    said.append((one.points, one.formerly, [one.problem(answer) for answer in attempts]))
print(ascii(said))
"""
    said = ast.literal_eval(printed(site, program, tried))
    for (slug, one), (*_, values), theirs in zip(QUESTIONS, tried, said, strict=True):
        ours = [one.problem(value) for value in values]
        assert None in ours, (slug, one.name)
        assert theirs == (one.points, one.formerly, ours), (slug, one.name)


CHECK = """
from dsviz.grading.lab import lab_named
from dsviz.grading.practice import check
from dsviz.grading.source import compiled, executed
lab = lab_named(GIVEN["lab"])
names = executed(compiled({"given": lab.given, **GIVEN["cells"]}))
needed = dict.fromkeys(name for one in lab.checks for name in one.needs)
for step in GIVEN["steps"]:
    check(*(names[name] for name in needed), lab=lab.slug, step=step)
for group in lab.questions:
    check(names[group.variable], lab=lab.slug)
"""


def checked(site, slug, cells, steps=(None,)):
    wanted = [*LABS[slug].classes.values(), *(group.cell for group in LABS[slug].questions)]
    given = {"lab": slug, "cells": {name: cells[name] for name in wanted}, "steps": list(steps)}
    return printed(site, CHECK, given)


@pytest.mark.parametrize(
    "slug",
    [s if s == "10-cqrs" else pytest.param(s, marks=pytest.mark.slow) for s in LABS],
)
def test_the_solution_passes_all_visible_checks(site, slug):
    checks = LABS[slug].checks
    steps = dict.fromkeys(one.step for one in checks if one.visible)
    said = checked(site, slug, solution_of(slug).cells, steps)
    points = sum(one.points for one in checks if one.visible)
    assert f"{points} of {points} points from the visible checks" in said
    assert said.count("All answers are correct") == len(LABS[slug].questions)
    assert not re.search("Failed|[Nn]ot yet", said)


def test_wrong_code_gets_a_report_without_a_comparison_to_the_solution(site):
    said = checked(site, "10-cqrs", answers("wrong", "10-cqrs")[0].cells)
    assert "Failed: " in said
    assert "Code that breaks a rule cannot pass" in said
    assert "replaced by a correct one" not in said


def test_a_lesson_runs(site):
    program = """
import json
from IPython.core.interactiveshell import InteractiveShell
from dsviz.commands.course import notebooks_of
shell = InteractiveShell.instance()
for cell in json.loads((notebooks_of("course") / GIVEN).read_bytes())["cells"]:
    if cell["id"].startswith("e2"):
        break
    if cell["cell_type"] == "code":
        shell.run_cell("".join(cell["source"]), store_history=True).raise_error()
        print("ran", cell["id"])
"""
    assert "ran e1-reveal" in printed(site, program, "10-cqrs.ipynb")


def test_every_exercise_is_judged(site):
    verdicts = printed(site, "exec(GIVEN)", "".join(map(program_for, EXERCISES)))
    assert verdicts.splitlines() == [f"{lesson}: Not yet: Solved" for lesson in EXERCISES]


def test_the_course_is_copied_and_trusted(site):
    program = """
from pathlib import Path
from dsviz.commands.course import put
from dsviz.trust import sign_notebooks
put(Path("mine"))
print(sign_notebooks(Path("mine")), len(list(Path("mine").rglob("*.svg"))))
"""
    counts = len(list(shipped.notebooks())), len(list((ROOT / "course").rglob("*.svg")))
    assert printed(site, program).split() == [str(count) for count in counts]


@pytest.mark.parametrize(
    ("words", "reason"),
    [("course x --solutions", "this is the student package"), ("classroom x", "solutions")],
)
def test_commands_for_instructors_say_why_they_cannot_work(site, words, reason):
    done = python(site, "-m", "dsviz", *words.split())
    assert done.returncode == 2
    assert reason in done.stderr
    assert "clone of the repository" in done.stderr
    assert not (site / "home/x").exists()


# The wheel and its build --------------------------------------------------------------------------


def test_the_wheel_has_its_own_version_and_a_correct_record(wheel):
    version = wheel.name.split("-")[1]
    info = f"dsviz-{version}.dist-info"
    assert version.startswith(f"{__version__}+student.")
    with ZipFile(wheel) as archive:
        assert f"\nVersion: {version}\n" in archive.read(f"{info}/METADATA").decode()
        rows = list(csv.reader(archive.read(f"{info}/RECORD").decode().splitlines()))
        assert [name for name, _, _ in rows] == archive.namelist()
        for name, digest, size in rows[:-1]:
            data = archive.read(name)
            decoded = base64.urlsafe_b64decode(digest.removeprefix("sha256=") + "=")
            assert (decoded, int(size)) == (hashlib.sha256(data).digest(), len(data))


def test_jupyterlab_gets_the_same_files_as_from_the_full_package(site):
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    assert project["tool"]["hatch"]["build"]["targets"]["wheel"]["shared-data"] == SHARED_DATA
    assert all((site / target).exists() for target in SHARED_DATA.values())


def test_a_lab_that_was_solved_in_place_stops_the_build(monkeypatch, tmp_path):
    labs = shutil.copytree(ROOT / "labs", tmp_path / "labs")
    shutil.copy(ROOT / "solutions/10-cqrs/10-cqrs.ipynb", labs / "10-cqrs")
    monkeypatch.setattr(contents, "notebooks_of", {"labs": labs, "course": ROOT / "course"}.get)
    with pytest.raises(DsvizError, match=r"10-cqrs\.ipynb is missing or has changed"):
        build_student_package(tmp_path / "out")
    assert not (tmp_path / "out").exists()


def test_a_stray_file_stops_the_build(monkeypatch, tmp_path):
    (tmp_path / "lab.py.orig").write_text("number('tries', 27, 0, '')")
    monkeypatch.setattr(contents, "PACKAGE", tmp_path)
    with pytest.raises(DsvizError, match=r"lab\.py\.orig contains solutions; move it"):
        build_student_package(tmp_path / "out")


@pytest.mark.parametrize("name", ["questions", "steps"])
@pytest.mark.parametrize("copy", ["old.toml", "backup.txt"])
def test_a_copy_of_the_answers_or_the_last_hints_stops_the_build(monkeypatch, tmp_path, name, copy):
    shutil.copy(ROOT / f"dsviz/concepts/caching/lab/{name}.toml", tmp_path / copy)
    monkeypatch.setattr(contents, "PACKAGE", tmp_path)
    with pytest.raises(DsvizError, match=f"{copy} contains solutions; move it"):
        contents.student_files()


def test_a_file_in_place_of_the_folder_is_left_alone(tmp_path):
    (tmp_path / "notes").write_text("mine")
    with pytest.raises(DsvizError, match="choose a folder"):
        build_student_package(tmp_path / "notes")
    assert (tmp_path / "notes").read_text() == "mine"


@pytest.mark.slow
def test_an_installed_full_package_builds_the_same_wheel(student, tmp_path):
    command = [sys.executable, "-m", "pip", "wheel", "--no-deps", "--wheel-dir", tmp_path, ROOT]
    done = subprocess.run(command, capture_output=True, text=True)
    if "No matching distribution found for hatchling" in done.stderr:
        pytest.skip("NOT TESTED, hatchling cannot be fetched here to build the full package")
    (whole,) = tmp_path.glob("*.whl")
    program = "import pathlib, dsviz.student_package as s; s.build_student_package(pathlib.Path())"
    done = python(install(whole, tmp_path / "site"), "-c", program)
    assert done.returncode == 0, done.stderr
    built = dict(texts_of("", next(Path(tmp_path, "site/home").glob(PATTERN)).read_bytes()))
    kept, own = ({re.sub(r"\+student\.h\w+", "", name) for name in one} for one in (built, student))
    assert kept == own  # the hash in the version differs, because each build has new salts
    assert {(slug, step, origin_of(name)) for slug, step, name in copies(built)} == TAUGHT
    assert answers_in(built) == set()
    everything = dict(texts_of("", whole.read_bytes()))
    left_out = (
        "/solutions/|/debrief/|cells.zip/|/example_lab.txt"
        r"|/lab/questions\.toml$"
        "|/rounds/(url_shortener|home_timeline|chat|web_crawler|file_sync|top_ten)/answer/"
        r"|/interview-cards\."  # exported by a game, if the notebooks have been run in this folder
    )
    assert not [name for name in set(everything) - kept if not re.search(left_out, name)]
