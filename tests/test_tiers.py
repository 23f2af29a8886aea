"""The quick, extended and weekly tiers together run every test, and run it once."""

import os
import shutil
import subprocess
import sys
import tomllib

import pytest
from cost import ROOT
from tiers import SANDBOXED, TIERS, tier_of


@pytest.mark.parametrize("entry", [*TIERS, *SANDBOXED])
def test_every_entry_exists(entry):
    path, _, function = entry.partition("[")[0].partition("::")
    assert list(ROOT.glob(path))
    assert not function or f"def {function}(" in (ROOT / path).read_text(encoding="utf-8")


def test_the_essential_lessons_are_quick_and_ci_runs_the_others_too():
    paths = tomllib.loads((ROOT / "dsviz/concepts/paths.toml").read_text("utf-8"))["paths"]
    for lesson in ROOT.glob("course/*.ipynb"):
        is_essential = lesson.name[:2] in ("00", *paths["essentials"]["steps"])
        assert tier_of(f"course/{lesson.name}::Cell 1") == ("quick" if is_essential else "extended")


def test_only_a_lesson_with_an_optional_server_runs_a_second_time():
    def repeated(tier):
        lessons = (str(next(ROOT.glob(f"course/{n}-*"))) for n in ("01", "05", "06", "12"))
        listed = run_tier(ROOT, tier, "-p", "nbval.plugin", "--nbval", "--co", *lessons)
        return {line[:9] for line in listed.splitlines() if line.startswith("course/")}

    assert (repeated("tools"), repeated("recorded")) == ({"course/06"}, {"course/12"})


def run_tier(folder, tier, *options):
    return subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "tiers", f"--tier={tier}", "-q", *options],
        cwd=folder,
        env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
    ).stdout


def test_each_test_is_in_one_tier_and_a_skipped_quick_one_runs_again(tmp_path):
    solution = "tests/grading/test_labs.py::test_the_solution_gets_every_point"
    skipped = "tests/sim/test_new.py::test_skipped"
    expected = {
        "quick": ["tests/sim/test_new.py::test_new", skipped],
        "extended": ["tests/concepts/04-quorum/test_new.py::test_new", solution],
        "weekly": ["tests/concepts/04-quorum/test_missions.py::test_new", f"{solution}_twice"],
    }
    for name in (name for names in expected.values() for name in names):
        path, _, function = name.partition("::")
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        with open(tmp_path / path, "a", encoding="utf-8") as file:
            body = "import pytest; pytest.skip()" if name == skipped else "pass"
            file.write(f"def {function}(): {body}\n")
    for file in ("pyproject.toml", "tests/tiers.py"):
        shutil.copy(ROOT / file, tmp_path / file)
    assert "1 passed, 1 skipped" in run_tier(tmp_path, "quick")
    for tier, names in (expected | {"tools": [skipped]}).items():
        listed = run_tier(tmp_path, tier, "--co").splitlines()
        assert [line for line in listed if "::" in line] == names
