"""Makes the zip that Canvas's *Re-Upload Submissions* takes. See docs/gradebooks.md.

Canvas finds the student by the numbers in a file's name, and gives them the file under the name of
their own upload. So the feedback has to be of that type: a page named ``.ipynb`` would not open.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from pathlib import Path

from dsviz.classroom._edits import HIDDEN, KERNEL
from dsviz.classroom._imports import zipped
from dsviz.classroom.feedback import framed
from dsviz.classroom.gradescope import as_text
from dsviz.classroom.many import Row
from dsviz.classroom.packed import is_zip
from dsviz.classroom.platforms import ANONYMOUS, CANVAS, Submitter

# The page is in hexadecimal, or our extension would take its JavaScript for the cell's code.
_SHOW = """# Run this cell to replay the failing runs.
display({{"text/html": bytes.fromhex("{}").decode()}}, raw=True)"""


def feedback_zips(
    graded: Sequence[tuple[Submitter, Row]], out: Path
) -> Iterable[tuple[str, dict[str, bytes]]]:
    """Return each lab with the files of its zip: one for each student."""
    labs: dict[str, dict[str, bytes]] = defaultdict(dict)
    for submitter, row in {(one.label, row["lab"]): (one, row) for one, row in graded}.values():
        if submitter.platform in (CANVAS, ANONYMOUS):
            name = Path(submitter.named).name
            labs[row["lab"]][name] = _as_type_of(name, row, (out / row["feedback"]).read_bytes())
    return sorted(labs.items())


def _as_type_of(name: str, row: Row, page: bytes) -> bytes:
    from nbformat import v4, writes  # slow to import, and a learner's grade loads this module too

    if is_zip(name):
        return zipped({"feedback.html": page})
    if ".ipynb" not in name.lower():
        return page if name.endswith(".html") else as_text(row).encode(errors="replace")
    # A stored output would show only in a trusted notebook, and running its cell would erase it.
    code = _SHOW.format(framed(page.decode()).encode().hex())
    cells = [v4.new_raw_cell(as_text(row), id="a"), v4.new_code_cell(code, id="b", metadata=HIDDEN)]
    notebook = v4.new_notebook(cells=cells, metadata={"kernelspec": KERNEL})
    return str(writes(notebook)).encode(errors="backslashreplace")
