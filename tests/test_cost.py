"""`make test LESSON=…` finds what belongs to a concept, and the table says what each one costs."""

import os
import subprocess
import sys

from cost import ROOT, spent, table
from suite.results import Result


def steps(lesson, *steps):
    """Run tests/run.sh for a lesson."""
    env = os.environ | {"PY": sys.executable, "LESSON": lesson}
    command = ["bash", str(ROOT / "tests/run.sh"), *steps]
    return subprocess.run(command, env=env, capture_output=True, text=True)


def test_a_concept_that_does_not_exist_is_told_with_those_that_do():
    done = steps("04-quorums", "lint")
    assert done.returncode == 2
    assert done.stderr.startswith("there is no concept 04-quorums; there are: ")
    assert " 04-quorum " in done.stderr
    assert done.stderr.count("\n") == 1


def test_a_test_belongs_to_the_concept_whose_slug_is_in_its_name():
    found = [
        Result("tests/test_labs.py::test_hints[04-quorum-m1]", "unit", "passed", 2, 9),
        Result("course/04-quorum.ipynb", "notebook", "passed", 1, 9),
        Result("tests/test_laws.py::test_wars", "unit", "passed", 4, 9),
    ]
    assert [row.split() for row in table(found, ["04-quorum", "11-consensus"]).splitlines()] == [
        ["CPU-seconds", "unit", "notebook", "together"],
        ["04-quorum", "2", "1", "3"],
        ["all", "others", "4", "0", "4"],
        ["together", "6", "1", "7"],
    ]


def test_what_processes_below_this_one_compute_is_counted():
    before = spent()
    busy = "import time\nwhile time.process_time() < 0.3: pass"
    subprocess.run([sys.executable, "-c", busy], check=True)
    assert spent() - before > 0.25
