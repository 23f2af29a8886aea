"""In a lesson, *Continue* gives a cell the inputs that it has when the notebook is run in order."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping

from dsviz._cells.magics import parsable, python_of
from dsviz._cells.namespace import EVERYTHING, Kind, follow
from dsviz._cells.needs import needs
from dsviz._resume.cells import CodeCell, Kernel


def cells_in_lesson(cells: list[CodeCell], target: CodeCell, kernel: Kernel) -> list[CodeCell]:
    """Return the cells to run, ending with the target.

    It adds a needed cell for as long as a chosen one would find a wrong input. So a server that has
    gone past the target is traced back, one cell at a time, to the cell that starts it.
    """
    sources = [cell.python for cell in cells[: target.place + 1]]
    expected = follow(sources)[1]
    history, failed = _history(cells, kernel)
    chosen = [target.place]
    while True:
        found = follow([*history, *(sources[place] for place in chosen)], failed)[1][len(history) :]
        missing, is_right = set[int](), True
        for place, inputs in zip(chosen, found, strict=True):
            names = {one.name for one in expected[place]}
            present = {one.signature for one in inputs if one.name in names}
            is_right &= present == {one.signature for one in expected[place]}
            for one in expected[place]:
                is_gone = one.makers[0] not in chosen and not _is_usable(one.name, kernel)
                if is_gone or one.signature not in present:
                    missing |= {*one.makers} - {*chosen}
        if not missing:
            # An object can still refer to an earlier version of another, such as its base class.
            places = chosen if is_right else [*needs(sources)[-1], target.place]
            return [cells[place] for place in places]
        chosen = sorted([*chosen, max(missing)])  # it may bring the others along


def _history(cells: list[CodeCell], kernel: Kernel) -> tuple[list[str], set[int]]:
    """Return what the kernel has run, as Python, and which of those runs ended in an error."""
    last_runs = {source: number for number, source in enumerate(kernel.history)}
    failed = {last_runs.get(cell.source.strip(), -1) for cell in cells if cell.has_failed}
    return [parsable(python_of(source)) for source in kernel.history], failed


def _is_usable(name: str, kernel: Kernel) -> bool:
    value = kernel.names.get(name) if isinstance(kernel.names, Mapping) else None
    is_stopped = getattr(value, "stopped", False) is True
    return name == EVERYTHING or (name in kernel.names and not is_stopped)


def servers_started_by(chosen: Container[str], cells: list[CodeCell]) -> Iterator[str]:
    """Yield the names that the cells with these ids bind to new servers."""
    sources = [cell.python for cell in cells]
    for cell in cells:
        if cell.id in chosen:  # the server's class may come from any cell above
            for name, value in follow(sources[: cell.place + 1])[0].items():
                if value.kind is Kind.SERVER and value.makers[0] == cell.place:
                    yield name
