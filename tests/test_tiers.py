"""`make test` and `make test-extended` together run every test, and run it once."""

import os
import shutil
import subprocess
import sys

import pytest
from cost import ROOT
from tiers import EXTENDED, QUICK, tier_of


@pytest.mark.parametrize("entry", [*EXTENDED, *QUICK])
def test_every_entry_exists(entry):
    path, _, function = entry.partition("::")
    assert (ROOT / path).exists()
    assert not function or f"def {function}(" in (ROOT / path).read_text(encoding="utf-8")


def test_every_lesson_is_quick():
    lessons = [path.relative_to(ROOT).as_posix() for path in ROOT.glob("course/*.ipynb")]
    assert {tier_of(f"{lesson}::Cell 1") for lesson in lessons} == {"quick"}


def test_each_test_is_collected_in_exactly_one_tier(tmp_path):
    solution = "test_the_solution_gets_every_point"
    expected = {
        "quick": ["tests/grading/test_labs.py::" + solution, "tests/sim/test_new.py::test_new"],
        "extended": [
            f"tests/grading/test_labs.py::{solution}_twice",
            "tests/grading/test_new.py::test_new",
        ],
    }
    for name in (*expected["quick"], *expected["extended"]):
        path, _, function = name.partition("::")
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        with open(tmp_path / path, "a", encoding="utf-8") as file:
            file.write(f"def {function}(): pass\n")
    for file in ("pyproject.toml", "tests/tiers.py"):
        shutil.copy(ROOT / file, tmp_path / file)
    for tier, names in expected.items():
        listed = subprocess.run(
            [sys.executable, "-m", "pytest", "-p", "tiers", f"--tier={tier}", "--co", "-q"],
            cwd=tmp_path,
            env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
            capture_output=True,
            text=True,
        )
        assert [line for line in listed.stdout.splitlines() if "::" in line] == names
