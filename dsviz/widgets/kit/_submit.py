"""The end of a lab: a button that grades the notebook, and the next step on the path."""

from __future__ import annotations

import time
from collections.abc import Callable
from html import escape
from pathlib import Path
from typing import Any, NamedTuple

from dsviz.content._steps import is_problem
from dsviz.widgets.kit._path import NextStep
from dsviz.widgets.kit.base import script


class Grade(NamedTuple):
    """`status` is ``passed`` or ``failed``. `report` is preformatted, and `judged` names cells."""

    status: str
    title: str
    report: str
    judged: dict[str, Any]


#: Grades a file, and reports how many of how many checks are done.
Grader = Callable[[Path, Callable[[int, int], None]], Grade]


class Submit(NextStep):
    """Only a click grades, so *Run All* does not. The page saves first, and says which file."""

    _esm = script("paths", "path_links", "submit")
    verbs = (*NextStep.verbs, "_grade", "_restore")

    def __init__(self, slug: str, grader: Grader) -> None:
        self._command = f"%run -m dsviz grade {slug}.ipynb"
        self._grader, self._progress = grader, ""
        self._latest: dict[str, Any] | None = None  # a grade, with its time
        self._stopped = False
        self._is_last = not is_problem(slug)  # a problem goes on with its debrief
        super().__init__(f"../labs/{slug}/{slug}")

    def _grade(self, root: str, path: str, checked: Any = None) -> None:
        """Grade a file. `checked` is the extension's note of the code in it."""
        file = Path(root, path).expanduser()
        if not file.is_file():  # the kernel may see the files elsewhere than the server does
            file = Path(file.name)

        def show(done: int, total: int) -> None:
            self._progress = f"Grading {file.name}: {done} of {total} checks are done…"
            self.refresh()

        self._stopped, self._progress = False, f"Grading {file.name}…"
        try:
            self.refresh()
            grade = self._grader(file, show)._asdict()
            self._latest = grade | {"time": int(time.time()), "checked": checked}
        except KeyboardInterrupt:
            self._stopped = True
        finally:
            self._progress = ""
            self.refresh()

    def _restore(self, bookmark: Any) -> None:
        """Show the grade that the extension has kept in this cell's metadata."""
        match bookmark:
            case {"status": str(), "title": str(), "report": str(), "time": int()}:
                self._latest = self._latest or bookmark

    def state(self) -> dict[str, Any]:
        own = {"bookmark": self._latest, "progress": self._progress, "command": self._command}
        return super().state() | own | {"isLast": self._is_last, "stopped": self._stopped}

    def __repr__(self) -> str:
        return f"To see your grade, save the notebook and run this in a new cell: {self._command}"

    def static(self) -> str:
        return f"<p>{escape(repr(self))}</p>"
