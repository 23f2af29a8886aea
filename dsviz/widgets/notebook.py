"""What stands in the notebook that a kernel belongs to.

The kernel remembers more: the old text of a cell that was changed, and cells that are deleted.
JupyterLab says with every run which cell it is, and which ones were deleted since the last. In a
lab, the course's extension also sends all the cells as they are on the page.
"""

from __future__ import annotations

import sys
from typing import Any


class Notebook:
    """The text of each cell that was run, as it was run last, in the order of the first runs."""

    def __init__(self, shell: Any) -> None:
        self._shell = shell
        history = shell.history_manager.input_hist_raw[1:]
        # Recent versions of IPython count a cell before they run it, and older ones afterward.
        self._ahead = shell.execution_count - len(history)
        self._cells: dict[str, tuple[int, str]] = {
            f"run {count}": (count, source) for count, source in enumerate(history, 1)
        }
        if history:  # the last one is under way, and has an identity
            count, source = self._cells.popitem()[1]
            self._keep(self._about().get("cellId"), count, source)

    @classmethod
    def watched(cls) -> Notebook | None:
        """Return the notebook of this process, followed from now on; None if there is none."""
        ipython = sys.modules.get("IPython")
        shell = ipython.get_ipython() if ipython else None
        if shell is None:
            return None
        notebook = cls(shell)
        shell.events.register("pre_run_cell", notebook._begins)
        return notebook

    def cells(self) -> list[dict[str, Any]]:
        """Return the cells as they are on the page, or else as they last ran.

        They have the form that they have in a file, with `has_run` if this kernel has run them.
        """
        ran = {
            id: {"cell_type": "code", "id": id, "execution_count": count, "has_run": True}
            for id, (count, _) in self._cells.items()
        }
        page = self._page() or [{"id": id, "source": text} for id, (_, text) in self._cells.items()]
        return [cell | ran.get(cell["id"], {}) for cell in page]

    def _page(self) -> list[dict[str, Any]]:
        sent = self._about().get("dsviz_page")
        # A request also has its cell's metadata, in which a file could hide code. But no file can
        # know the session.
        if not isinstance(sent, dict) or "session" not in sent:
            return []
        is_genuine = sent["session"] == self._shell.get_parent()["header"]["session"]
        return sent["cells"] if is_genuine else []

    def _begins(self, info: Any) -> None:
        """Take note of a cell that is about to be run."""
        for name in self._about().get("deletedCells") or ():
            self._cells.pop(name, None)
        if info.store_history:
            count = self._shell.execution_count - self._ahead
            self._keep(getattr(info, "cell_id", None), count, info.raw_cell)

    def _keep(self, name: Any, count: int, source: str) -> None:
        self._cells[name if isinstance(name, str) else f"run {count}"] = (count, source)

    def _about(self) -> dict[str, Any]:
        """Return what the frontend has said about the run that is under way."""
        if not hasattr(self._shell, "get_parent"):  # IPython in a terminal
            return {}
        return self._shell.get_parent().get("metadata") or {}
