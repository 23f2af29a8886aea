"""What the user docs and the notebooks of the last release show keeps working."""

import subprocess
import sys
from pathlib import Path

import pytest
from public_api import ROOT, notebooks, problem, shown, user_docs

from dsviz.commands.cli import _parser

pytestmark = pytest.mark.guard


RELEASED = Path(__file__).parent / "golden" / "public-api.txt"


def problems(lines):
    parser = _parser()
    return [found for line in lines if (found := problem(line, parser))]


def test_everything_that_the_last_release_showed_is_there():
    lines = RELEASED.read_text(encoding="utf-8").splitlines()
    assert len(lines) > 1000
    assert problems(lines) == []


def test_this_version_can_be_recorded():
    lines = shown(user_docs(ROOT), list(notebooks(ROOT)))
    assert "dsviz.doctor.report()" in lines
    assert problems(lines) == []


def test_only_what_is_shown_is_listed():
    page = "Call `hunt(scenario, seeds)` and `Trace`'s `history`. Run `dsviz replay --save FILE`."
    cells = ["from dsviz.concepts.quorum import demos as d", "%time 1\nd.wars('ymmr')"]
    assert [line.partition("(")[0] for line in shown([page], [cells])] == [
        "dsviz",
        "dsviz hunt",
        "dsviz replay",
        "dsviz replay --save VALUE",
        "dsviz.Trace",
        "dsviz.Trace.history",
        "dsviz.concepts.quorum.demos",
        "dsviz.concepts.quorum.demos.wars",
        "dsviz.hunt",
    ]


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("dsviz.systems.quorum", "is gone"),
        ("dsviz.Trace.story()", "is gone"),
        ("dsviz.__version__()", "cannot be called"),
        ("dsviz.hunt(scenario, speed=)", "unexpected keyword argument 'speed'"),
        ("dsviz.hunt()", "missing a required argument: 'scenario'"),
        ("dsviz.hunt(seeds, scenario)", "the order has changed"),
        ("dsviz chase", "is gone"),
        ("dsviz hunt --speed VALUE", "is gone"),
        ("dsviz hunt --seeds", "is gone"),
    ],
)
def test_each_kind_of_break_is_noticed(line, reason):
    assert reason in problems([line])[0]


def test_importing_the_package_installs_no_import_hook():
    program = "import sys; before = [*sys.meta_path]; import dsviz; assert sys.meta_path == before"
    subprocess.run([sys.executable, "-c", program], check=True)
