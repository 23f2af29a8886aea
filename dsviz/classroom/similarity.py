"""Finds submissions that are nearly identical, using copydetect's fingerprints.

A fingerprint is a hash of a short stretch of code in which names, comments and formatting have
been removed. Those that also occur in the unsolved lab are ignored.
"""

from __future__ import annotations

import ast
import io
from collections.abc import Iterable, Mapping
from itertools import combinations
from typing import NamedTuple

from dsviz._cells.syntax import NOT_PYTHON, tree
from dsviz.classroom._copies import blank_cells
from dsviz.grading.kit import packed
from dsviz.grading.lab import lab_named
from dsviz.grading.submission import code_of

THRESHOLD = 0.8  # of the larger submission's fingerprints
FEWEST = 150  # fingerprints, or about ten lines: shorter answers are alike by necessity
_STRETCH = 25  # characters of normalized code, which is copydetect's default
_REFERENCE = ""  # no student has this name
_LONGEST = 100_000  # characters of a cell that are compared


class Group(NamedTuple):
    """Students whose code is nearly identical. `lowest` and `highest` are of the matching pairs."""

    students: list[str]
    reference: bool  # whether the reference solution belongs to the group
    lowest: float
    highest: float


def similar(lab: str, code: Mapping[str, list[str]]) -> list[Group]:
    """Group the students by the cells of their answers. Raises ImportError without copydetect."""
    given = _fingerprints(code_of(of := lab_named(lab), blank_cells(of)).values())
    cells: dict[str, Iterable[str]] = {_REFERENCE: packed.solution_of(of).values()}
    cells.update(code.items())
    prints = {who: _fingerprints(own) - given for who, own in cells.items()}
    matches = {}
    for one, other in combinations([who for who in prints if len(prints[who]) >= FEWEST], 2):
        share = len(prints[one] & prints[other]) / max(len(prints[one]), len(prints[other]))
        if share >= THRESHOLD:
            matches[one, other] = share
    groups = []
    for members in _connected(matches):
        shares = [share for (one, _), share in matches.items() if one in members]
        students = sorted(members - {_REFERENCE})
        groups.append(Group(students, _REFERENCE in members, min(shares), max(shares)))
    return sorted(groups, key=lambda group: (-group.highest, group.students))


def _connected(pairs: Iterable[tuple[str, str]]) -> list[set[str]]:
    """Join pairs that overlap, so that ten copies of one solution make one group, not 45 pairs."""
    groups: list[set[str]] = []
    for pair in pairs:
        joined = set(pair).union(*(group for group in groups if not group.isdisjoint(pair)))
        groups = [*(group for group in groups if group.isdisjoint(pair)), joined]
    return groups


def _fingerprints(cells: Iterable[str]) -> set[int]:
    from copydetect import CodeFingerprint  # optional, and slow to import

    found: set[int] = set()
    for cell in cells:
        code = _reformatted(cell[:_LONGEST])
        if code.strip():
            made = CodeFingerprint("cell.py", _STRETCH, 1, language="python", fp=io.StringIO(code))
            found.update(map(int, made.hashes))
    return found


def _reformatted(source: str) -> str:
    """Remove what is easy to vary without changing the code: names, quotes, types, docstrings."""
    try:
        module = tree(source)
        for node in ast.walk(module):
            kinds = (ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef)
            if isinstance(node, kinds) and ast.get_docstring(node):
                node.body = node.body[1:] or [ast.Pass()]
            elif isinstance(node, ast.Name):  # copydetect would keep "self" and builtins' names
                node.id = "name"
            elif isinstance(node, ast.arg):
                node.arg, node.annotation = "name", None
        return ast.unparse(module)
    except NOT_PYTHON:
        return source
