"""An interrupt during the first import of a drawing library arrives, and breaks nothing."""

import ast
import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
FRAGILE = re.compile(r"\s*(from|import) (PIL|contourpy|matplotlib|networkx|numpy)\b")

PLAYER = """
from dsviz import Player, tour

shown, _ = Player(tour.cluster(), seed=1)._repr_mimebundle_()
assert "image/png" in shown
"""
CHART = """
from dsviz import charts

charts.bars({"a": 1}).png()
"""
INTERRUPTED_ONCE = """
import signal, sys

code, module = sys.argv[1:]

class Interrupts:
    def find_spec(self, name, path=None, target=None):
        if name == module:
            sys.meta_path[:] = [one for one in sys.meta_path if one is not self]
            signal.raise_signal(signal.SIGINT)

signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job ignores it
sys.meta_path = [Interrupts(), *sys.meta_path]
try:
    exec(code)
except KeyboardInterrupt:
    print("interrupted")
exec(code)
assert signal.getsignal(signal.SIGINT) is signal.default_int_handler
"""


def printed_by(program, *arguments):
    command = [sys.executable, "-c", program, *arguments]
    done = subprocess.run(command, capture_output=True, text=True, check=False, cwd=ROOT)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@pytest.mark.parametrize(
    ("code", "module"),
    [(PLAYER, "numpy._core.numeric"), (CHART, "matplotlib.cm")],
    ids=["player", "chart"],
)
def test_the_interrupt_arrives_and_the_next_attempt_works(code, module):
    assert printed_by(INTERRUPTED_ONCE, code, module) == "interrupted"


def test_the_first_import_may_be_outside_the_main_thread():
    program = """
import sys
from concurrent.futures import ThreadPoolExecutor

ThreadPoolExecutor().submit(exec, sys.argv[1], {}).result()
"""
    printed_by(program, "import dsviz.draw.measure")


def unprotected(source):
    """Return the numbers of the lines that import such a library without deferring interrupts."""
    lines = {number for number, line in enumerate(source.split("\n"), 1) if FRAGILE.match(line)}
    for node in ast.walk(ast.parse(source)) if lines else ():
        if isinstance(node, ast.With) and ast.unparse(node.items[0]) == "deferred_interrupt()":
            lines -= set(range(node.lineno, node.end_lineno + 1))
    return sorted(lines)


def test_every_import_of_a_drawing_library_defers_interrupts():
    files = (ROOT / "dsviz").rglob("*.py")
    assert not [(file, line) for file in files for line in unprotected(file.read_text("utf-8"))]


def test_an_unprotected_import_is_found():
    source = "with deferred_interrupt():\n    import numpy\ndef f():\n    from PIL import Image"
    assert unprotected(source) == [4]
