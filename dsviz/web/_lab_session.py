"""Runs the cells of a lab in a page, where a check always sees the code that is in the editors."""

from __future__ import annotations

import sys
from collections.abc import Callable, Sequence
from types import ModuleType, SimpleNamespace
from typing import Any, NamedTuple

from dsviz import lesson
from dsviz._cells.magics import parsable, python_of
from dsviz._cells.needs import needs
from dsviz.lesson import _frontend
from dsviz.web.session import Output, Session


class PageCell(NamedTuple):
    """A code cell. Its `number` stays the same when the learner adds a cell above it."""

    number: int
    id: str
    source: str


class LabSession(Session):
    """Before a cell runs, so do the cells that it needs, unless they are up to date."""

    def __init__(self, cells: Sequence[str], needs: Sequence[Sequence[int]]) -> None:
        super().__init__(cells, needs)
        self._module = ModuleType("__main__")
        vars(self._module).update(self.names)
        self.names = vars(self._module)
        self._page = [PageCell(number, "", source) for number, source in enumerate(cells)]

    def install(self, show_progress: Callable[[int, int], None]) -> None:
        """Become the notebook of this process, in which `check` finds the cells and classes."""
        sys.modules["__main__"] = self._module
        lesson._notebook = SimpleNamespace(cells=self._as_downloaded)  # type: ignore[assignment]
        _frontend.show_progress = show_progress

    def _as_downloaded(self) -> list[dict[str, Any]]:
        """Return the cells as the grader gets them, without execution counts."""
        return [{"cell_type": "code", "id": one.id, "source": one.source} for one in self._page]

    def update(self, page: Sequence[PageCell]) -> None:
        """Take the cells as they are now. From the first one that changed, all are out of date."""
        page = [cell._replace(source=python_of(cell.source)) for cell in page]
        unchanged = set()
        for old, new in zip(self._page, page, strict=False):
            if (old.number, old.source) != (new.number, new.source):
                break
            unchanged.add(new.number)
        self.ran &= unchanged
        self._page = page
        self._edited = {cell.number for cell in page}
        sources = {cell.number: cell.source for cell in page}
        self.cells = [sources.get(number, "") for number in range(max(sources) + 1)]

    def run(self, number: int, source: str | None = None) -> list[Output]:
        """Run a cell as the last `update` gave it, and return what it shows."""
        self.needs = [[]] * len(self.cells)
        self.needs[number] = self._needed_by(number)
        return super().run(number)

    def _needed_by(self, number: int) -> list[int]:
        place = [cell.number for cell in self._page].index(number)
        *above, own = (parsable(cell.source) for cell in self._page[: place + 1])
        # Listing the cells twice lets a method use a helper that is defined below its class.
        found = {index % place for index in needs([*above, *above, own])[-1]}
        return [self._page[index].number for index in sorted(found)]
