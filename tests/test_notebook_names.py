"""No cell overwrites a name that an earlier player, playground or prediction still needs.

A reader scrolls back and runs such a cell again. And every click in a player runs the notebook's
functions and classes again, which then look up their global names.
"""

import ast
import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from dsviz._cells.names import _Names

COURSE = Path(__file__).resolve().parent.parent / "course"
NOTEBOOKS = sorted(path for path in COURSE.rglob("*.ipynb") if path.parent.name[0] != ".")
WIDGETS = {"Player", "Playground", "missions", "predict", "reveal"}


def names_in(node: ast.AST) -> _Names:
    names = _Names()
    names.visit(node)
    return names


def read_when_called(node: ast.AST) -> set[str]:
    """Return the global names that the functions and methods in a statement read."""
    if isinstance(node, ast.FunctionDef | ast.Lambda):
        return names_in(node).needed
    return set().union(*map(read_when_called, ast.iter_child_nodes(node)))


def bindings(statement: ast.stmt) -> dict[str, object]:
    """Return a value for each name that a statement binds, which is equal only for equal code."""
    if isinstance(statement, ast.Import | ast.ImportFrom):
        module = getattr(statement, "module", None)
        return {one.asname or one.name: (module, one.name) for one in statement.names}
    return dict.fromkeys(names_in(statement).made, statement)


def overwritten(cells: dict[str, str]) -> Iterator[str]:
    """Yield a sentence for each name that a cell takes away from an earlier widget."""
    values: dict[str, object] = {}
    reads: dict[str, set[str]] = {}  # the global names that the value of a name may read later
    needed_by: dict[str, str] = {}
    for cell, source in cells.items():
        tree = ast.parse(source)
        reached: set[str] = set()
        for statement in tree.body:
            later = read_when_called(statement)
            later = later.union(*(reads.get(name, ()) for name in names_in(statement).needed))
            reached |= later
            for name, value in bindings(statement).items():
                if name in needed_by and values.get(name, value) != value:
                    yield f"{cell} overwrites {name}, which {needed_by[name]} needs"
                values[name], reads[name] = value, later
        if WIDGETS & {node.id for node in ast.walk(tree) if isinstance(node, ast.Name)}:
            needed_by = dict.fromkeys(names_in(tree).needed | reached, cell) | needed_by


@pytest.mark.parametrize("path", NOTEBOOKS, ids=lambda path: path.relative_to(COURSE).as_posix())
def test_no_cell_overwrites_a_name_that_an_earlier_player_needs(path: Path) -> None:
    cells = json.loads(path.read_text(encoding="utf-8"))["cells"]
    code = {one["id"]: "".join(one["source"]) for one in cells if one["cell_type"] == "code"}
    found = list(overwritten(code))
    assert not found, "\n".join(found)


@pytest.mark.parametrize(
    ("first", "watch", "last", "is_found"),
    [
        ("topic = 1", "Player(topic)", "for topic, count in pairs: pass", True),
        ("topic = 1", "Player(topic)", "with open(file) as topic: pass", True),
        ("from a import topic", "Player(topic)", "from b import topic", True),
        ("topic = 1\ndef run(): return topic", "Playground(run)", "topic = 2", True),
        ("topic = 1\nclass A:\n def f(self): topic\na = A()", "Player(a)", "topic = 2", True),
        ("", "topic = 1\nPlayground(lambda: topic)", "topic = 2", True),
        ("", "topic = 1\nPlayer(topic)", "topic = 2", False),
        ("from a import topic", "Player(topic)", "from a import other, topic", False),
        ("topic = 1", "Player(topic)", "[topic for topic in topics]", False),
        ("topic = 1", "print(topic)", "topic = 2", False),
    ],
)
def test_an_overwritten_name_is_found(first: str, watch: str, last: str, is_found: bool) -> None:
    found = list(overwritten({"first": first, "watch": watch, "last": last}))
    assert found == (["last overwrites topic, which watch needs"] if is_found else [])
