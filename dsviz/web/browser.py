"""The Python side of a page: runs in the browser, and tells the page what to draw."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import anywidget  # the stand-in, as the next one
import ipywidgets

from dsviz.answers import current
from dsviz.content import content, lessons
from dsviz.web.session import Output, Session, leave_out_pictures
from dsviz.widgets.kit.prediction import Outcome
from dsviz.widgets.kit.progress import counted
from dsviz.widgets.kit.run_book import RunBook
from dsviz.widgets.pasting import use_names

ANSWERS = Path("/answers/answers.json")


class Page:
    """A notebook in a page. `post` is given plain data for JavaScript."""

    def __init__(self, lesson: str, answers: str, post: Callable[[Any], None]) -> None:
        leave_out_pictures()
        os.environ["DSVIZ_HOME"] = str(ANSWERS.parent)
        ANSWERS.parent.mkdir(exist_ok=True)
        ANSWERS.write_text(answers or "{}", encoding="utf-8")
        self._answers = answers or "{}"
        self._post = post
        self._sent: set[str] = set()  # JavaScript modules that the page has by now
        about = json.loads(lesson)
        self.session = Session(about["cells"], about["needs"])
        use_names(self.session.names)
        anywidget.AnyWidget.page = self._changed
        ipywidgets.VBox.page = self._changed_box

    def run(self, number: int, source: str | None = None) -> list[Output]:
        """Run a cell, and return what the page has to show for it."""
        shown = [self._for_page(output) for output in self.session.run(number, source)]
        self._keep_answers()
        return shown

    def prepare(self, number: int) -> str:
        """Make the widgets of a stored cell, unless they are there; return what went wrong.

        The page is told their state: what is stored knows nothing of this reader's answers.
        """
        shown = [] if number in self.session.ran else self.session.run(number)
        for name, widget in self.session.widgets.items():
            if name.startswith(f"{number}."):
                self._post({"made": name, "state": _for_javascript(widget.get_state())})
        return "".join(one["text"] for one in shown if one["kind"] == "error")

    def hear(self, name: str, message: str) -> None:
        """Take a click on a widget whose cell has been prepared or run."""
        self.session.widgets[name].hear(json.loads(message))
        self._keep_answers()

    def progress(self, answers: str) -> dict[str, Any]:
        """Return how far a reader with these saved answers is in each lesson."""
        saved = json.loads(answers)
        found = {slug: counted(content(slug), current(saved, f"{slug}/")) for slug in lessons()}
        return {
            slug: {
                "share": one.share,
                "parts": [[name, *count] for name, count in vars(one).items()],
            }
            for slug, one in found.items()
        }

    def _for_page(self, output: Output) -> Output:
        if output["kind"] != "widget":
            return output
        widget, module = output["widget"], output["module"]
        found = {"kind": "widget", "name": output["name"], "module": module}
        found["state"] = _for_javascript(widget.get_state())
        if module not in self._sent:
            self._sent.add(module)
            found |= {"esm": output["esm"], "css": output["css"]}
        return found

    def _changed(self, widget: Any, names: list[str]) -> None:
        for known in (known for known, one in self.session.widgets.items() if one is widget):
            state = {name: getattr(widget, name) for name in names}
            self._post({"changed": known, "state": _for_javascript(state)})

    def _changed_box(self, box: Any) -> None:
        if id(box) in self.session.boxes:
            gone, new = self.session.changed(box)
            self._post({"gone": gone, "new": [self._for_page(one) for one in new]})

    def _keep_answers(self) -> None:
        answers = ANSWERS.read_text(encoding="utf-8")
        if answers != self._answers:
            self._answers = answers
            self._post({"answers": answers})
            # In a notebook their cells would be run again.
            for widget in self.session.widgets.values():
                if isinstance(widget, Outcome) or (isinstance(widget, RunBook) and widget.happened):
                    widget.refresh()


def _for_javascript(state: dict[str, Any]) -> dict[str, Any]:
    """Return bytes as they are, and all else as JSON: widgets expect what a notebook sends."""
    data = {name: value for name, value in state.items() if isinstance(value, bytes)}
    rest = {name: value for name, value in state.items() if name not in data}
    return {**data, "$json": json.dumps(rest)}
