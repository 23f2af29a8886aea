"""Copies a lesson's code into its concept's ``system.py``, which the hunts and games import.

The notebook is the source. The copy has those classes and functions of the cells tagged ``system``
that the package uses, and whatever they need.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import dsviz
from dsviz._cells.needs import needs
from dsviz.authoring.lesson_files import Lesson
from dsviz.authoring.plumbing import statements
from dsviz.concepts import name_of

TAG = "system"
DEFINITIONS = (ast.ClassDef, ast.FunctionDef)
RUNS = ("reveal(", "Player(", "Playground(")


def is_tagged(cell: Any) -> bool:
    """Return whether a cell holds part of the lesson's system."""
    return TAG in cell.metadata.get("tags", ())


def path_of(slug: str, root: Path) -> Path:
    """Return where the copy of a lesson's code belongs."""
    return root / "dsviz" / "concepts" / name_of(slug) / "system.py"


def _words_in_users(slug: str, root: Path) -> set[str]:
    """Return every word in the concept's other files, and in those that import from the copy."""
    copy = path_of(slug, root)
    texts = {
        path: path.read_text(encoding="utf-8")
        for pattern in ("*/*.py", f"{copy.parent.name}/*/*.py", "*/practice.toml")
        for path in copy.parents[1].glob(pattern)
        if path != copy
    }
    module = f"{copy.parent.name}.system"
    users = [text for path, text in texts.items() if copy.parent in path.parents or module in text]
    return set(re.findall(r"\w+", " ".join(users)))


def module_text(slug: str, cells: Sequence[Any], root: Path) -> str:
    """Return the text of ``system.py`` for a lesson's cells."""
    pieces = [
        (text, node)
        for cell in cells
        if cell.id == "setup" or is_tagged(cell)
        for node in statements(cell.source)
        for text in _texts(node, cell.source)
    ]
    # Listing everything twice also finds a name that is assigned below the class that uses it.
    needed = needs([text for text, _ in pieces] * 2)[len(pieces) :]
    used = _words_in_users(slug, root)
    used.update(name for cell in cells for name in re.findall(r"\bsystem\.(\w+)", cell.source))
    names = [node.name if isinstance(node, DEFINITIONS) else "" for _, node in pieces]
    roots = {n for n, name in enumerate(names) if name in used}
    kept = [pieces[n] for n in sorted(roots | {m % len(pieces) for n in roots for m in needed[n]})]
    imports = {text for text, node in kept if isinstance(node, ast.Import | ast.ImportFrom)}
    header = f'"""Generated from course/{slug}.ipynb by `make notebooks`. Do not edit."""'
    top = "\n".join([header, "", *sorted(imports)])
    return "\n\n\n".join([top, *(text for text, _ in kept if text not in imports)]) + "\n"


def _texts(node: ast.stmt, source: str) -> Iterator[str]:
    if isinstance(node, ast.ImportFrom):
        for alias in node.names:
            # Inside the package, a name is imported from the module that defines it.
            home = dsviz._HOME.get(alias.name, "dsviz") if node.module == "dsviz" else node.module
            yield f"from {home} import {ast.unparse(alias)}"
    elif isinstance(node, (*DEFINITIONS, ast.Import, ast.Assign)):
        first = min(one.lineno for one in (node, *getattr(node, "decorator_list", ())))
        yield "\n".join(source.splitlines()[first - 1 : node.end_lineno])


def write(notebook: Path, cells: Sequence[Any]) -> None:
    """Update the copy of a lesson's code. Any other notebook is ignored."""
    root = notebook.resolve().parents[1]
    path = path_of(notebook.stem, root)
    if path.parent.is_dir() and any(map(is_tagged, cells)):
        path.write_text(module_text(notebook.stem, cells, root), encoding="utf-8")


def the_package_has_the_lessons_code(lesson: Lesson) -> Iterator[str]:
    """The concept's ``system.py`` is the code on the page."""
    path = path_of(lesson.slug, Path())
    if lesson.texts.get(str(path)) != module_text(lesson.slug, lesson.cells, lesson.root):
        yield f"{path} differs from the notebook: run make notebooks NB=course/{lesson.slug}.ipynb"


def results_come_from_the_page(lesson: Lesson) -> Iterator[str]:
    """Every prediction, player and playground depends on code that the reader can edit."""
    code = [cell for cell in lesson.cells if cell.cell_type == "code"]
    # One player may show a failure before its code is on the page, by running `system.py`.
    first = next((cell for cell in code if "Player(" in cell.source), None)
    preview = first if first and re.search(r"\bsystem(\.| import )", first.source) else None
    for cell, above in zip(code, needs([cell.source for cell in code]), strict=True):
        if cell is preview:
            continue
        used = [cell, *(code[number] for number in above)]
        if any(call in cell.source for call in RUNS) and not any(map(is_tagged, used)):
            yield f"cell {cell.id} uses nothing from a cell with the tag {TAG!r}"


def excerpts_match_the_code(lesson: Lesson) -> Iterator[str]:
    """A listing that begins with ``# From CLASS`` has lines of that class. ``...`` skips some."""
    classes = {
        node.name: _unindented(text)
        for cell in filter(is_tagged, lesson.cells)
        for node in statements(cell.source)
        if isinstance(node, DEFINITIONS)
        for text in _texts(node, cell.source)
    }
    for cell in lesson.cells:
        for name, excerpt in re.findall(r"(?s)```python\n# From (\w+)[^\n]*(.*?)```", cell.source):
            pieces = re.split(r"(?m)^ *(?:\.\.\..*)?$", excerpt)
            if not all(_unindented(piece) in classes.get(name, "") for piece in pieces):
                yield f"cell {cell.id}: the excerpt differs from the code of {name}"


def _unindented(code: str) -> str:
    return "".join(f"{line.strip()}\n" for line in code.strip().splitlines())


RULES = (the_package_has_the_lessons_code, results_come_from_the_page, excerpts_match_the_code)
