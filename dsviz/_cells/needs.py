"""Which cells a cell needs: those that make or change what it uses, and what these need."""

from __future__ import annotations

from collections.abc import Sequence

from dsviz._cells.namespace import follow


def needs(cells: Sequence[str]) -> list[list[int]]:
    """Return for each cell the numbers of the cells that have to run before it, in order.

    A name comes from the last cell above that makes it, and from those that change it afterward.
    So a reader can begin anywhere, and waits for no experiment but this one.
    """
    found: list[list[int]] = []
    for inputs in follow(cells)[1]:
        above = {maker for one in inputs for maker in one.makers}
        found.append(sorted(above.union(*(found[one] for one in above))))
    return found
