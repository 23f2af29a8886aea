"""CI runs the guards and the tests of what has changed, and the pieces together run every test."""

import os
import shutil
import subprocess
import sys
import tomllib
from fnmatch import fnmatchcase

import pytest

from suite import ROOT, catalog, changes, durations, pieces, selection
from suite.affected import TABLE, Affected
from suite.catalog import Entry
from suite.changes import Change
from suite.durations import Durations
from suite.results import Result

FILES = sorted(path.relative_to(ROOT).as_posix() for path in ROOT.glob("tests/**/test_*.py"))
QUORUM, CACHING = (
    f"tests/grading/test_labs.py::test[{one}]" for one in ("04-quorum", "23-caching")
)


@pytest.fixture(scope="module")
def project():
    """The real table and imports, with one test for each file instead of a collection."""
    tests = [Entry(f"{file}::test", "unit") for file in FILES]
    tests += [Entry(QUORUM, "unit"), Entry(CACHING, "unit")]
    return Affected.of_project(ROOT, tests)


def reached(affected, path):
    return {
        test.name for rank in affected.by(path) for one in rank for test in affected.groups[one]
    }


@pytest.mark.parametrize(
    ("path", "test", "other"),
    [
        ("dsviz/concepts/quorum/system.py", QUORUM, CACHING),
        ("course/04-quorum.ipynb", "concepts/04-quorum/test_missions.py", CACHING),
        ("tests/concepts/04-quorum/wrong.toml", QUORUM, "sim/test_kernel.py"),
        ("dsviz/dives/sharded_store/runs.py", "dives/test_sharded_store.py", QUORUM),
        ("dsviz/sim/mail.py", "sim/test_message_faults.py", "engines/test_proxy.py"),
        ("dsviz/widgets/player_parts/chips.js", "browser/test_player.py", "sim/test_kernel.py"),
        ("dsviz/web/assets/drafts.js", "browser/test_web_labs.py", "browser/test_keys.py"),
        ("tests/waiting.py", "browser/test_keys.py", "sim/test_kernel.py"),  # through two helpers
        ("tests/browser/conftest.py", "browser/test_keys.py", "sim/test_kernel.py"),
        ("tests/sim/test_disk.py", "sim/test_disk.py", "sim/test_kernel.py"),
    ],
)  # fmt: skip
def test_what_a_path_reaches(project, path, test, other):
    def full(name):
        return name if "::" in name else f"tests/{name}::test"

    assert full(test) in reached(project, path)
    assert full(other) not in reached(project, path)


def test_every_word_of_the_table_fits_a_file_and_every_part_of_the_package_has_tests(project):
    tracked = subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines()
    for paths, ranks in tomllib.loads((ROOT / TABLE).read_text(encoding="utf-8")).items():
        for word in paths.split():
            assert any(fnmatchcase(path, f"{word}*") for path in tracked), word
        for word in " ".join(ranks).split():
            assert any(fnmatchcase(file, f"tests/{word}*") for file in FILES), word
    for path in {one.split("/")[1]: one for one in tracked if one.startswith("dsviz/")}.values():
        assert reached(project, path), path


def test_the_quick_tests_exist_and_include_the_essential_lessons():
    names = [one.name for one in selection.quick(ROOT, Durations.stored(ROOT))]
    assert ("course/04-quorum.ipynb" in names, "course/11-consensus.ipynb" in names) == (
        True,
        False,
    )
    for name in names:
        path, _, function = name.partition("[")[0].partition("::")
        assert (ROOT / path).exists()
        assert not function or f"def {function}(" in (ROOT / path).read_text(encoding="utf-8")


def test_only_a_notebook_with_code_is_a_test():
    names = {one.name for one in catalog.notebooks(ROOT)}
    assert "course/04-quorum.ipynb" in names
    assert "course/interview/more-designs.ipynb" not in names


def test_only_a_lesson_with_an_optional_server_runs_a_second_time():
    twice = {one.name[7:9] for one in catalog.notebooks(ROOT) if one.kind == "recorded"}
    assert twice & {"01", "05", "06", "12"} == {"06", "12"}


# The budget ---------------------------------------------------------------------------------------

SECONDS = {"a": 10, "b": 20, "c": 40, "guard": 30, "quick": 5}
SMALL = [Entry(f"tests/test_{name}.py::test", "unit", name == "guard") for name in SECONDS]
SMALL += [Entry("course/a.ipynb", "notebook")]
STORED = Durations({f"tests/test_{name}.py": {"test": s} for name, s in SECONDS.items()})


def small():
    return Affected(SMALL, {"near": ["test_c", "test_a"], "all": ["test_"]}, [], {})


@pytest.mark.parametrize(
    ("changed", "budget", "chosen", "left_out"),
    [
        ([], 1000, "", ""),
        (["all"], 1000, "a b c", ""),
        (["all"], 70, "a b", "c"),
        (["all"], 0, "", "a b c"),
        (["near"], 75, "c", "a"),  # the closest first
        (["tests/test_b.py", "near"], 75, "b a", "c"),  # the newest first
        (["near", "tests/test_b.py"], 75, "c", "a b"),
    ],
)
def test_the_guards_always_run_and_the_changes_fill_the_budget(changed, budget, chosen, left_out):
    commits = [Change(path, (path,)) for path in changed]
    quick = [Entry("tests/test_quick.py", "unit")]
    plan = selection.plan(small(), quick, commits, STORED, budget)
    names = [one.file.removeprefix("tests/test_").removesuffix(".py") for one in plan.tests]
    assert names == ["course/a.ipynb", "guard", *chosen.split()]
    log = "\n".join(selection.described(plan, STORED))
    assert all(f"tests/test_{name}.py" in log.partition("left out")[2] for name in left_out.split())
    assert ("left out" in log) == bool(left_out)


@pytest.mark.parametrize(("budget", "chosen"), [(70, ["c.py::short"]), (40, ["a.py::test"])])
def test_a_long_close_group_is_split_unless_little_time_is_left(budget, chosen):
    stored = {"tests/test_a.py": {"test": 36}, "tests/test_c.py": {"long": 99, "short": 35}}
    tests = [Entry(f"{file}::{name}", "unit") for file in stored for name in stored[file]]
    affected = Affected(tests, {"near": ["test_c", "test_a"]}, [], {})
    plan = selection.plan(affected, [], [Change("", ("near",))], Durations(stored), budget)
    assert [one.name.removeprefix("tests/test_") for one in plan.tests] == chosen


def test_durations_are_refreshed_only_for_what_has_passed():
    measured = [
        Result("tests/test_a.py::test", "unit", "passed", cpu=3, wall=4),
        Result("tests/test_b.py::test", "unit", "skipped", cpu=0, wall=0),
        Result("tests/test_c.py::test", "untimed", "passed", cpu=0.2, wall=900),
    ]
    new = Durations(tomllib.loads(durations.refreshed(STORED, SMALL[:3], measured)))
    assert [new.of(one) for one in SMALL[:3]] == [2, 20, 0.1]
    assert "tests/test_guard.py" not in new.files


def test_the_pieces_have_every_test_once(monkeypatch):
    monkeypatch.setattr(pieces, "SECONDS", 40)
    divided = pieces.divided(small(), SMALL, STORED)
    assert sorted(test for piece in divided for test in piece) == sorted(SMALL)
    assert [STORED.total(piece) for piece in divided] == [40, 35, 35]


# With git and pytest ------------------------------------------------------------------------------


def git(folder, *words, time="2020-01-01T12:00:00Z"):
    who = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
    dates = {"GIT_AUTHOR_DATE": time, "GIT_COMMITTER_DATE": time}
    subprocess.run(["git", "-C", folder, *who, *words], check=True, env=os.environ | dates)


def test_the_changes_are_those_of_the_day_before_the_last_commit_or_since_a_base(tmp_path):
    git(tmp_path, "init", "-q")
    for name, time in {"old": "01T10", "mid": "01T13", "new": "02T12"}.items():
        (tmp_path / name).touch()
        git(tmp_path, "add", name)
        git(tmp_path, "commit", "-qm", name, time=f"2020-01-{time}:00:00Z")

    def paths(base=None):
        return [path for change in changes.recent(tmp_path, base) for path in change.paths]

    assert (paths(), paths("HEAD~"), paths("HEAD")) == (["new", "mid"], ["new"], [])
    (tmp_path / "draft").touch()
    assert paths("HEAD~") == ["draft", "new"]
    assert (changes.exists(tmp_path, "HEAD~"), changes.exists(tmp_path, "0" * 40)) == (True, False)


NOTING = """
import os
import pytest

@pytest.mark.{mark}
def test_it():
    with open("build/ran", "a") as file:
        file.write(f"{name} {{os.nice(0)}}\\n")
    assert {passes}, "on purpose"
"""
# Importing all installed plugins would take most of the time.
FEW_PLUGINS = {
    "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
    "PYTEST_ADDOPTS": "-p xdist.plugin -p pytest_timeout -p pytest_rerunfailures",
}


def test_a_second_run_repeats_only_what_failed_or_has_changed(tmp_path):
    shutil.copytree(
        ROOT / "tests/suite", tmp_path / "tests/suite", ignore=shutil.ignore_patterns("test_*")
    )
    for file in (
        "pyproject.toml",
        ".gitignore",
        "tests/run.sh",
        "tests/cost.py",
        "tests/when_idle.py",
    ):
        shutil.copy(ROOT / file, tmp_path / file)
    (tmp_path / "build").mkdir()

    def write(name, mark="guard", passes="True"):
        text = NOTING.format(name=name, mark=mark, passes=passes)
        (tmp_path / f"tests/test_{name}.py").write_text(text, encoding="utf-8")

    def run():
        (tmp_path / "build/ran").write_text("")
        command = [sys.executable, "-m", "tests.suite", "all"]
        environment = os.environ | FEW_PLUGINS | {"LESSON": ""}
        done = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True
        )
        return (
            done.returncode,
            sorted((tmp_path / "build/ran").read_text().splitlines()),
            done.stdout,
        )

    write("same"), write("edited"), write("slow", "slow"), write("absent", "skip(reason='no tool')")
    write("background", "untimed", passes="os.path.exists('build/fixed')")
    git(tmp_path, "init", "-q"), git(tmp_path, "add", "."), git(tmp_path, "commit", "-qm", "all")
    status, ran, said = run()
    assert (status, ran) == (1, ["background 19", f"edited {os.nice(0)}", f"same {os.nice(0)}"])
    assert "AssertionError: on purpose" in said
    (tmp_path / "build/fixed").touch()
    write("edited", passes="1")
    status, ran, said = run()
    assert (status, ran) == (0, ["background 19", f"edited {os.nice(0)}"])
    assert "skipped: no tool\n    tests/test_absent.py::test_it" in said
    assert not (tmp_path / pieces.UNFINISHED).exists()
