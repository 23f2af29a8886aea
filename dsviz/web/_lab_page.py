"""A lab as a page. assets/lab.js adds the editors and the buttons of its cells."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from dsviz.grading.submission import MAX_BYTES
from dsviz.web.pages import _NEXT, Cell, Lesson, _anchor, _for_print, _source, coloured

_BUTTONS = (
    '<p class="notebook-buttons"><button type="button" class="download">Download the notebook'
    '</button> <button type="button" class="open">Open a notebook</button></p>'
)
_ABOUT = (
    '<div class="about-lab"><p class="told">Solve this lab right here, or '
    '<a href="../index.html#solving-a-lab">use JupyterLab</a>. A check runs the cells that it '
    "needs. Your code is saved as you type, but only in this browser, which "
    '<a href="../index.html#your-progress">can delete it</a>. Safari does so after a week without '
    f"a visit, so download the notebook when you stop.</p>{_BUTTONS}</div>"
)
_GRADE_IN_JUPYTER = "Run the next cell, and press **Save and grade** to see"
_GRADE_FROM_PAGE = (
    "Download the notebook, and submit that file if you are in a class. If you have "
    "[installed the course](../index.html#solving-a-lab), run "
    "`python -m dsviz grade --no-sandbox {}` to see"
)


class LabPage(Lesson):
    """Only the opening run is part of the page. All other output comes from the learner's code."""

    def __init__(self, notebook: Path, changed: bytes | None = None) -> None:
        """A class has its own `changed` content for some labs."""
        content = changed or notebook.read_bytes()
        self._file, self._notebook = notebook.name, json.loads(content)
        super().__init__(notebook, self._notebook["cells"])
        self.files[notebook.name] = content

    def body(self) -> str:
        return super().body().replace("</h1>", f"</h1>{_ABOUT}", 1)

    def data(self) -> dict[str, Any]:
        return super().data() | {"lab": {"notebook": self._notebook, "maxBytes": MAX_BYTES}}

    def _text_cell(self, cell: Cell) -> str:
        submits = _GRADE_IN_JUPYTER in _source(cell)
        text = _source(cell).replace(_GRADE_IN_JUPYTER, _GRADE_FROM_PAGE.format(self._file))
        heading, _, rest = text.partition("\n")
        source = f"{heading}\n\n{_BUTTONS}\n{rest}" if submits else text
        return super()._text_cell(cell | {"source": source})

    def _code_cell(self, cell: Cell, number: int) -> str:
        if _source(cell).endswith((".submit()", ".next_step()")):  # the page has its own buttons
            return f'<section class="text" id="{_anchor(cell)}">{_NEXT}</section>'
        opened = "" if cell["metadata"].get("jupyter", {}).get("source_hidden") else " open"
        code = f"<details{opened}><summary>Code</summary>{coloured(_source(cell))}</details>"
        is_alive = _source(cell).endswith(("lab.demo()", "lab.sketch()"))  # without being run
        shown = self._run(number, "widget") if is_alive else []
        outputs = "".join(f"<div {self._alive(widget)}></div>" for widget in shown)
        outputs += _for_print(self._missing_stills(shown, []))
        marks = f'class="cell lab" id="{_anchor(cell)}" data-cell="{number}"'
        return f'<section {marks}>{code}<div class="outputs">{outputs}</div></section>'
