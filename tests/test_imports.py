"""Imports point down only: the house of CONTRIBUTING.md, read from the code itself."""

import ast
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

import pytest

from dsviz.concepts import name_of
from dsviz.content import concepts

ROOT = Path(__file__).resolve().parent.parent

# What each part may import, besides its own part. The ground floor lies under everything else.
GROUND = {
    "errors", "texts", "trace", "laws", "views", "narration", "content", "_interrupts",
    "_files", "_prose",
}  # fmt: skip
MAY_IMPORT = {
    "_interrupts": set(),
    "_files": {"errors"},
    "_prose": set(),
    "errors": {"_prose"},
    "views": set(),
    "notices": set(),
    "laws": {"errors"},
    "texts": {"errors"},
    "trace": {"errors", "_prose"},
    "narration": {"errors", "trace"},
    "content": {"errors", "narration", "__version__"},
    "answers": {"content", "notices", "_files"},
    "sim": GROUND - {"content"},
    # A cluster says what it promises, so it names the checks that hold it to that.
    "concepts": GROUND | {"sim", "check"},
    # A deep dive is put together from the nodes of the lessons.
    "dives": GROUND | {"sim", "check", "concepts"},
    "lab": GROUND | {"sim", "check", "concepts", "dives", "grading"},
    "problems": GROUND | {"sim", "check", "grading", "Node"},
    # A follow-up runs a small model, which reuses the nodes of lessons and design problems.
    "rounds": GROUND | {"sim", "check", "concepts", "problems", "grading"},
    "tour": GROUND | {"sim", "check"},
    "targets": GROUND | {"sim", "concepts"},
    "check": GROUND - {"content"},
    "draw": GROUND - {"content"},
    # A click makes a fault and runs again, a lamp shows a verdict: both lie below the pictures.
    "_what_if": GROUND | {"draw", "sim", "check"},
    "widgets": GROUND | {"answers", "notices", "draw", "sim", "check", "_what_if"},
    "engines": GROUND - {"content"},
    "grading": GROUND | {"check", "sim", "concepts", "dives", "problems", "shipped", "_cells"},
    "shipped": {"_covers"},
    "_covers": set(),
    "_npm": {"errors", "_files"},
    "_cells": set(),
    # The second runtime reuses the engines' workspaces and the sandbox's encoding of values.
    "real": GROUND | {"sim", "engines", "grading", "notices", "__version__"},
}
# The roof: what people call. It may use the whole house, except `commands`, which calls it.
ROOF = {
    "__init__", "__main__", "authoring", "classroom", "commands", "lesson", "slides",
    "student_package", "trust", "web", "oncall", "doctor", "practice", "_resume",
}  # fmt: skip

# The one place each where a lower part reaches up, and why.
EXCEPTIONS: dict[tuple[str, str], str] = {
    # Judges read traces and nothing else. A search *makes* runs, so it stands on the simulator.
    ("dsviz.check.random_search", "sim"): "makes up faults, and runs them",
    ("dsviz.check.explorer", "sim"): "aims faults at what the nodes do",
    ("dsviz.sim.scenario", "check"): "judges a handler's exception, which is a check of every run",
    ("dsviz.check.exhaustive.exhaust", "sim"): "accepts other libraries' integers",
    ("dsviz.check.exhaustive.counterexample", "sim"): "the crashes on the way are faults that play",
    ("dsviz.check.exhaustive.search", "sim"): "shows nodes to invariants",
    ("dsviz.check.exhaustive.steps", "sim"): "knows clients from other nodes",
    ("dsviz.check.exhaustive.stage", "sim"): "stands in for the kernel",
    ("dsviz.check.exhaustive.world", "sim"): "runs the handlers of nodes, one delivery at a time",
    ("dsviz.grading._declared.declaration", "__init__"): "gives a declaration the package's names",
    # A player is given its scenario. A challenge names it, so that a link can be short.
    ("dsviz.widgets.adversary", "concepts"): "makes the system that a challenge names",
    ("dsviz.widgets.adversary", "targets"): "makes the variant that a challenge names",
}

# Drawing and notebooks only: a simulation must run, be judged and be graded without them.
HEAVY = {"IPython", "anywidget", "ipywidgets", "matplotlib", "networkx", "numpy"}
MAY_DRAW = {"draw", "widgets", "lesson", "authoring", "web", "oncall", "practice"}
LAZY = {
    ("dsviz._cells.magics", "IPython"),  # for a cell that is no Python, if there is one
    (
        "dsviz.classroom.reports.similarity",
        "numpy",
    ),  # compares a class for its report, as copydetect does
    ("dsviz.check.serializability", "networkx"),  # for the cycles of a dependency graph
}


def part_of(module: str) -> str:
    """Return the part of the house a module is in: ``dsviz.sim.node`` is in ``sim``.

    The lab of a concept is a part of its own: ``dsviz.concepts.quorum.lab.hints`` is in ``lab``.
    """
    parts = [*module.split("."), "__init__"]
    if parts[1:3] == ["concepts", "_targets"]:
        return "targets"
    in_lab = parts[3:4] == ["lab"]
    return "lab" if parts[1] in ("concepts", "dives") and in_lab else parts[1]


@cache
def import_statements(source: str) -> list[ast.Import | ast.ImportFrom]:
    found = ast.walk(ast.parse(source))
    return [node for node in found if isinstance(node, ast.Import | ast.ImportFrom)]


def imported(source: str, module: str, is_package: bool) -> Iterator[tuple[int, str]]:
    """Yield (line, imported module) for every import, those inside functions included."""
    for node in import_statements(source):
        if isinstance(node, ast.Import):
            yield from ((node.lineno, alias.name) for alias in node.names)
        else:
            base = absolute(node, module, is_package)
            # "from dsviz import trace" and "from dsviz.sim import node" may each name a module.
            yield from ((node.lineno, f"{base}.{alias.name}") for alias in node.names)


def absolute(node: ast.ImportFrom, module: str, is_package: bool) -> str:
    """Return the module that a ``from`` import names, also when it is relative."""
    if node.level == 0:
        return node.module or ""
    up = node.level - 1 if is_package else node.level
    package = module.split(".")[: len(module.split(".")) - up]
    return ".".join([*package, *([node.module] if node.module else [])])


def upward(source: str, module: str, is_package: bool = False) -> list[str]:
    """Return a sentence for each import that points up, or that drags drawing into the cellar."""
    part = part_of(module)
    problems = []
    for line, name in imported(source, module, is_package):
        top = name.split(".")[0]
        if top in HEAVY and part not in MAY_DRAW and (module, top) not in LAZY:
            problems.append(f"{module}:{line} imports {top}, which only draw/ and above may")
        if top == "dsviz" and not allowed(part, module, name):
            problems.append(f"{module}:{line} imports {name}, which lies above {part}")
    return problems


def allowed(part: str, module: str, name: str) -> bool:
    """Tell whether ``module``, in ``part``, may import ``name``."""
    target = part_of(name)
    if target == "commands":
        return part in ("commands", "__main__", "doctor")
    if target == "classroom" and module.startswith("dsviz.classroom.record"):
        return name.startswith("dsviz.classroom.record")  # the rules know no file of a platform
    if target == "dives" and module.startswith("dsviz.concepts."):
        return False
    places = (module, module.rpartition(".")[0])
    if part in ROOF or target == part or any((one, target) in EXCEPTIONS for one in places):
        return True
    if part not in MAY_IMPORT:
        return False
    return target in MAY_IMPORT[part]


def modules() -> Iterator[tuple[str, Path]]:
    """Yield (dotted name, file) for every module of the package."""
    for path in sorted((ROOT / "dsviz").rglob("*.py")):
        parts = path.relative_to(ROOT).with_suffix("").parts
        yield ".".join(parts[:-1] if parts[-1] == "__init__" else parts), path


def test_imports_point_down():
    problems = []
    for module, path in modules():
        source = path.read_text(encoding="utf-8")
        problems += upward(source, module, path.name == "__init__.py")
    assert not problems, "\n".join(problems)


def circle(planted: dict[str, str]) -> list[str]:
    """Return modules that import each other in a circle, one after the other; none if none do.

    `planted` is code to think at the end of a module.
    """
    files, graph = dict(modules()), {}
    for module, path in files.items():
        source = path.read_text("utf-8") + planted.get(module, "")
        names = (name for _, name in imported(source, module, path.name == "__init__.py"))
        graph[module] = {
            name if name in files else name.rpartition(".")[0]  # "from module import name"
            for name in names
            if name.startswith("dsviz")
        }
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        return error.args[1]
    return []


def test_no_files_import_each_other_in_a_circle():
    """Nor inside functions, nor for types only."""
    found = circle({})
    assert not found, " → ".join(found)


@pytest.mark.parametrize("line", ["import dsviz.trace", "def f():\n    from dsviz import trace"])
def test_a_planted_circle_is_found(line):
    assert {"dsviz.errors", "dsviz.trace"} <= set(circle({"dsviz.errors": f"\n{line}\n"}))


def across(module: str, name: str) -> str | None:
    """Return what is wrong with an import from one concept into another, if anything is.

    A concept stands on those that the learner had before it, by the map.
    """
    here, there = module.split(".")[2:3], name.split(".")[2:3]
    if not module.startswith("dsviz.concepts.") or not name.startswith("dsviz.concepts."):
        return None
    if here == there or {name_of(slug) for slug in before(here[0])} >= set(there):
        return None
    return f"{module} imports {name}, which the map does not put before it"


def before(name: str) -> set[str]:
    """Return the lessons that the map puts before a concept, near or far."""
    by_number = {one.number: one for one in concepts()}
    found, left = set(), [one for one in concepts() if name_of(one.slug) == name]
    while left:
        one = left.pop()
        after = [by_number[number] for number in (*one.after, *one.helped_by)]
        left += [other for other in after if other.slug not in found]
        found |= {other.slug for other in after}
    return found


def test_concepts_stand_on_those_before_them():
    problems = [
        across(module, name)
        for module, path in modules()
        for _, name in imported(path.read_text("utf-8"), module, path.name == "__init__.py")
    ]
    assert not list(filter(None, problems)), "\n".join(filter(None, problems))


def test_an_import_against_the_map_is_found():
    assert across("dsviz.concepts.quorum.nodes", "dsviz.concepts.consensus.nodes")
    assert not across("dsviz.concepts.consensus.nodes", "dsviz.concepts.quorum.nodes")


def test_every_part_has_its_place():
    parts = {part_of(module) for module, _ in modules()}
    unknown = parts - ROOF - set(MAY_IMPORT)
    assert not unknown, f"say in this file what {sorted(unknown)} may import"


def test_no_exception_has_gone_stale():
    used = {
        (place, part_of(name))
        for module, path in modules()
        for place in (module, module.rpartition(".")[0])
        for _, name in imported(path.read_text("utf-8"), module, path.name == "__init__.py")
        if name.startswith("dsviz")
    }
    assert set(EXCEPTIONS) <= used


@pytest.mark.parametrize(
    ("module", "source"),
    [
        ("dsviz.trace", "from dsviz.sim.node import Node"),
        ("dsviz.trace", "import dsviz.sim"),
        ("dsviz.trace", "import networkx as nx"),
        ("dsviz.laws", "from dsviz.trace import Trace"),
        ("dsviz.history", "from dsviz import lesson"),
        ("dsviz.sim.node", "def f():\n    from dsviz.draw import theme"),
        ("dsviz.sim.node", "from ..concepts import quorum"),
        ("dsviz.sim.node", "from .. import widgets"),
        ("dsviz.sim.node", "if True:\n    import matplotlib.pyplot"),
        ("dsviz.check.verdict", "from dsviz.sim.scenario import Scenario"),
        ("dsviz.draw.frames", "from dsviz.widgets.player import Player"),
        ("dsviz.engines.etcd", "from dsviz.sim.network import Network"),
        ("dsviz.grading.sandbox.judge", "from dsviz.draw.cluster import picture"),
        ("dsviz.concepts.quorum.nodes", "from numpy import array"),
        ("dsviz.concepts.cqrs.lab", "from dsviz.dives.message_log import nodes"),
        ("dsviz.sim.node", "from dsviz.content import content"),
        ("dsviz.grading.lab", "from dsviz.concepts._targets import targets"),
        ("dsviz.slides.build", "from dsviz.commands.course import put"),
        ("dsviz.classroom.record.people", "from dsviz.classroom.platforms.roster import Roster"),
        ("dsviz.brandnew", "from dsviz.trace import Trace"),
    ],
)
def test_a_planted_arrow_is_found(module, source):
    assert upward(source, module)


@pytest.mark.parametrize(
    ("module", "source"),
    [
        ("dsviz.sim.node", "from .kernel import Kernel\nfrom ..trace import Event"),
        ("dsviz.concepts.quorum.nodes", "from dsviz.sim.node import Node"),
        ("dsviz.widgets.player", "import anywidget\nfrom dsviz.draw import theme"),
        ("dsviz.grading.lab", "from dsviz import concepts"),
        ("dsviz.lesson", "from dsviz.widgets.player import Player"),
    ],
)
def test_a_downward_arrow_is_fine(module, source):
    assert not upward(source, module)


def test_relative_imports_of_a_package_start_at_itself():
    assert not upward("from .node import Node", "dsviz.sim", is_package=True)
    assert upward("from ..draw import theme", "dsviz.sim", is_package=True)


def loaded_by(statement: str) -> set[str]:
    """Return the top-level modules that a fresh Python holds after one statement."""
    code = f"import sys; {statement}; print(*{{name.split('.')[0] for name in sys.modules}})"
    run = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True, cwd=ROOT
    )
    return set(run.stdout.split())


def test_importing_dsviz_loads_no_drawing_code():
    assert not loaded_by("import dsviz, dsviz.check.serializability") & HEAVY


def test_that_a_loaded_module_would_be_seen():
    assert "networkx" in loaded_by("import dsviz, networkx")


def test_the_cells_of_a_lab_can_be_run_a_second_time():
    """The first check loads the package `dsviz.check`, which has the name of the function."""
    program = "from dsviz import check; check(); from dsviz import check; check()"
    run = subprocess.run(
        [sys.executable, "-c", program], capture_output=True, text=True, check=False, cwd=ROOT
    )
    assert run.returncode == 0, run.stderr
    said = run.stdout.splitlines()
    assert said[: len(said) // 2] == said[len(said) // 2 :] != []


def test_the_player_needs_neither_numpy_nor_matplotlib():
    """As in a browser's Python, where they are a large download or not there."""
    program = """
import sys

class Refuses:
    def find_spec(self, name, path=None, target=None):
        if name.split(".")[0] in ("numpy", "matplotlib", "PIL"):
            raise ImportError(f"{name} is not here")

sys.meta_path.insert(0, Refuses())
from dsviz.sim.faults import Crash
from dsviz.tour import cluster
from dsviz.widgets.player import Player

player = Player(cluster(), seed=1)
player.inject(Crash([*cluster().nodes][-1], at=50))
player._repr_mimebundle_()
assert "ds-player" in player.to_html()
"""
    run = subprocess.run(
        [sys.executable, "-c", program], capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stderr
