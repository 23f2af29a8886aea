"""Makes the zip that Canvas's *Re-Upload Submissions* takes. See docs/gradebooks.md.

Canvas finds the student by the numbers in a file's name, and gives them the file under the name of
their own upload. So the feedback has to be of that type: a page named ``.ipynb`` would not open.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from io import BytesIO
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile

from nbformat import v4, writes

from dsviz.classroom.feedback import framed
from dsviz.classroom.gradescope import as_text
from dsviz.classroom.many import Row
from dsviz.classroom.packed import is_zip
from dsviz.classroom.platforms import ANONYMOUS, CANVAS, Submitter

_ABOUT = "# Feedback\n\nTo replay the failing runs, choose *Trust Notebook* in the command palette."


def feedback_zips(
    graded: Sequence[tuple[Submitter, Row]], out: Path
) -> Iterator[tuple[str, list[str], bytes]]:
    """Yield each lab with the names in its zip, and the zip."""
    labs: dict[str, dict[str, tuple[str, Row]]] = defaultdict(dict)
    for submitter, row in graded:
        if submitter.platform in (CANVAS, ANONYMOUS):
            labs[row["lab"]][submitter.label] = Path(submitter.named).name, row
    for lab, students in sorted(labs.items()):
        files = {name: _as_type_of(name, row, out) for name, row in students.values()}
        yield lab, [*files], _zipped(files)


def _as_type_of(name: str, row: Row, out: Path) -> str | bytes:
    page = (out / row["feedback"]).read_text(encoding="utf-8")
    if is_zip(name):
        return _zipped({"feedback.html": page})
    if ".ipynb" not in name.lower():
        return page if name.endswith(".html") else as_text(row)
    text = v4.new_output("stream", text=as_text(row))
    runs = v4.new_output("display_data", {"text/html": framed(page)})
    cells = [
        v4.new_markdown_cell(_ABOUT, id="about"),
        v4.new_code_cell(id="feedback", outputs=[text, runs]),
    ]
    return str(writes(v4.new_notebook(cells=cells))).encode(errors="backslashreplace")


def _zipped(files: dict[str, str | bytes]) -> bytes:
    content = BytesIO()
    with ZipFile(content, "w", ZIP_DEFLATED) as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return content.getvalue()
