"""Makes the files in the zip that Canvas's *Re-Upload Submissions* takes. See docs/gradebooks.md.

Canvas finds the student by the numbers in a file's name, and gives them the file under the name of
their own upload. So the feedback has to be of that type: a page named ``.ipynb`` would not open.
"""

from collections.abc import Mapping
from typing import Any

from dsviz.classroom.course.edits import HIDDEN, KERNEL
from dsviz.classroom.platforms.gradescope import as_text
from dsviz.classroom.platforms.packed import is_zip, zipped
from dsviz.classroom.workers.feedback import framed

# The page is in hexadecimal, or our extension would take its JavaScript for the cell's code.
_SHOW = """# Run this cell to replay the failing runs.
display({{"text/html": bytes.fromhex("{}").decode()}}, raw=True)"""


def as_type_of(name: str, row: Mapping[str, Any], page: bytes) -> bytes:
    """Return the feedback in the form of the student's upload with this name."""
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
