"""Finds submissions that are nearly identical, using copydetect's fingerprints.

A fingerprint is a hash of a short stretch of code in which names, comments and formatting have
been removed. Those that also occur in the unsolved lab are ignored.
"""

from __future__ import annotations

import ast
import struct
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import Any, NamedTuple
from zlib import crc32

from dsviz._cells.syntax import NOT_PYTHON, tree
from dsviz._interrupts import deferred_interrupt
from dsviz.classroom.submissions.copies import blank_cells
from dsviz.grading.kit import packed
from dsviz.grading.lab import lab_named
from dsviz.grading.submission import code_of

THRESHOLD = 0.8  # of the larger submission's fingerprints
FEWEST = 150  # fingerprints, or about ten lines: shorter answers are alike by necessity
_STRETCH = 25  # characters of normalized code, which is copydetect's default
_REFERENCE = ""  # no student has this name
_COLUMNS = 4096  # fingerprints that are compared at a time, to bound the memory
_LONGEST = 100_000  # characters of a cell that are compared


class Group(NamedTuple):
    """Students whose code is nearly identical. `lowest` and `highest` are of the matching pairs."""

    students: list[str]
    reference: bool  # whether the reference solution belongs to the group
    lowest: float
    highest: float


def fingerprints(cells: Iterable[str]) -> bytes:
    """Return the fingerprints of some code, as 32-bit numbers. Raises ImportError."""
    found: set[int] = set()
    for cell in cells:
        plain = _normalized(cell[:_LONGEST])
        # copydetect's own hashes differ between processes, so they could not be stored.
        found.update(crc32(plain[i : i + _STRETCH]) for i in range(len(plain) - _STRETCH + 1))
    return struct.pack(f"<{len(found)}I", *sorted(found))


@lru_cache(maxsize=128)  # given and unsolved cells are in many submissions
def _normalized(cell: str) -> bytes:
    from copydetect.utils import filter_code  # optional, and slow to import

    code = _reformatted(cell)
    plain: str = filter_code(code, "cell.py", "python")[0] if code.strip() else ""
    return plain.encode(errors="replace")


def similar(slug: str, prints: Mapping[str, bytes]) -> list[Group]:
    """Group the students by the `fingerprints` of their answers."""
    with deferred_interrupt():
        import numpy as np

    lab = lab_named(slug)
    given = np.frombuffer(fingerprints(code_of(lab, blank_cells(lab)).values()), "<u4")
    everyone = {_REFERENCE: fingerprints(packed.solution_of(lab).values()), **prints}
    own = {
        who: np.setdiff1d(np.frombuffer(one, "<u4"), given, assume_unique=True)
        for who, one in everyone.items()
    }
    names = [who for who in own if len(own[who]) >= FEWEST]
    if len(names) < 2:
        return []
    sizes = np.array([len(own[who]) for who in names])
    shares = _shared_counts([own[who] for who in names]) / np.maximum.outer(sizes, sizes)
    np.fill_diagonal(shares, 0)
    matches = shares >= THRESHOLD
    groups = []
    for members in _connected([{*np.flatnonzero(row).tolist()} for row in matches]):
        matching = shares[members][matches[members]]
        students = sorted(names[member] for member in members if names[member] != _REFERENCE)
        has_reference = len(students) < len(members)
        groups.append(Group(students, has_reference, float(matching.min()), float(matching.max())))
    return sorted(groups, key=lambda group: (-group.highest, group.students))


def _shared_counts(prints: Sequence[Any]) -> Any:
    """Return how many fingerprints each pair shares, as a product of a matrix with itself."""
    with deferred_interrupt():
        import numpy as np

    rows = np.repeat(np.arange(len(prints)), [len(one) for one in prints])
    _, columns, counts = np.unique(np.concatenate(prints), return_inverse=True, return_counts=True)
    is_shared = counts > 1
    rows, columns = (
        rows[is_shared[columns]],
        (np.cumsum(is_shared) - 1)[columns[is_shared[columns]]],
    )
    shared = np.zeros((len(prints), len(prints)))
    for start in range(0, int(is_shared.sum()), _COLUMNS):
        inside = (columns >= start) & (columns < start + _COLUMNS)
        block = np.zeros((len(prints), _COLUMNS), np.float32)
        block[rows[inside], columns[inside] - start] = 1
        shared += block @ block.T
    return shared


def _connected(neighbors: Sequence[set[int]]) -> Iterator[list[int]]:
    """Join pairs that overlap, so that ten copies of one solution make one group, not 45 pairs."""
    left = {one for one, others in enumerate(neighbors) if others}
    while left:
        members = [left.pop()]
        for member in members:
            members += neighbors[member] & left
            left -= neighbors[member]
        yield members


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
