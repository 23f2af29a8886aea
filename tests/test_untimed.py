"""Untimed tests run in the background of the other steps, and count like all others."""

import os
import shutil
import subprocess
import sys

import pytest
from cost import ROOT

# Importing all installed plugins would take most of this test's time.
FEW_PLUGINS = {
    "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
    "PYTEST_ADDOPTS": "-p xdist.plugin -p pytest_timeout -p pytest_rerunfailures",
}
TESTS = """
import os
import pytest

def note(name):
    with open("ran", "a") as file:
        file.write(f"{name} {os.nice(0)}\\n")

def test_ordinary():
    note("ordinary")

@pytest.mark.untimed
def test_untimed():
    note("untimed")
    assert False, "on purpose"
"""


@pytest.mark.parametrize("steps", ["unit", "unit serial"])
def test_each_test_runs_once_and_a_failure_in_the_background_fails_the_unit_step(steps, tmp_path):
    (tmp_path / "tests").mkdir()
    for file in (
        "pyproject.toml",
        "tests/run.sh",
        "tests/cost.py",
        "tests/tiers.py",
        "tests/when_idle.py",
    ):
        shutil.copy(ROOT / file, tmp_path / file)
    (tmp_path / "tests/test_two.py").write_text(TESTS, encoding="utf-8")
    done = subprocess.run(
        ["bash", "tests/run.sh", *steps.split()],
        cwd=tmp_path,
        env=os.environ | {"PY": sys.executable, "LESSON": ""} | FEW_PLUGINS,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 1
    assert "AssertionError: on purpose" in done.stdout
    assert "\nFAILED: unit  " in done.stdout
    ran = sorted((tmp_path / "ran").read_text(encoding="utf-8").splitlines())
    priority = 19 if "serial" in steps else os.nice(0)
    assert ran == [f"ordinary {os.nice(0)}", f"untimed {priority}"]
