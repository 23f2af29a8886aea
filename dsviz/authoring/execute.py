"""Run the notebooks and store their outputs, ready to be compared and read.

``python -m dsviz.authoring`` runs the course's own notebooks in course/ and solutions/;
``python -m dsviz.authoring course/04-quorum.ipynb`` runs that one. What is stored is only what a
reader needs: no widget state (it blanks static pages), no time stamps, no kernel details.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import nbformat
from nbclient import NotebookClient

from dsviz import shipped
from dsviz.authoring import _system, stored
from dsviz.authoring.plumbing import is_plumbing

SECONDS_A_CELL = 180


def execute(path: Path) -> None:
    """Run a notebook in its folder and write it back with its outputs.

    When a cell raises, the file is left alone, and this raises nbclient's CellExecutionError, or
    CalledProcessError if a player of the course needs that cell.
    """
    notebook = nbformat.read(path, as_version=4)
    _system.write(path, notebook.cells)
    if path.resolve().is_relative_to(shipped.ROOT / "course"):
        _record_captions(path)
    client = NotebookClient(
        notebook,
        timeout=SECONDS_A_CELL,
        kernel_name="python3",
        resources={"metadata": {"path": str(path.parent)}},
        record_timing=False,
        store_widget_state=False,
    )
    with tempfile.TemporaryDirectory() as empty:
        # Stored outputs show what a learner sees who has not predicted anything yet, and no bars.
        client.execute(env=os.environ | {"DSVIZ_HOME": empty, "TQDM_DISABLE": "1"})
    tidy(notebook)
    nbformat.write(notebook, path)


def _record_captions(path: Path) -> None:
    """Accept the players' runs first, or the picture of a changed run would have no caption."""
    with tempfile.TemporaryDirectory() as empty:
        command = [sys.executable, "-m", "dsviz.authoring._captions", str(path)]
        subprocess.run(command, env=os.environ | {"DSVIZ_HOME": empty}, check=True)


def tidy(notebook: nbformat.NotebookNode) -> None:
    """Leave only what is the same on every machine and on every run."""
    own = notebook.metadata.get("dsviz")
    notebook.metadata = nbformat.from_dict(
        {
            "kernelspec": {"display_name": "Python 3", "language": "python", "name": "python3"},
            "language_info": {"name": "python"},
        }
        | ({"dsviz": own} if own else {})
    )
    for number, cell in enumerate(c for c in notebook.cells if c.cell_type == "code"):
        cell.execution_count = number + 1
        cell.metadata.pop("execution", None)
        cell.metadata.pop("dsviz_bookmark", None)  # the author's own grade or incident
        cell.outputs = _joined([out for out in map(_tidied, cell.outputs) if out is not None])
        if stored.OF_ONE_MACHINE in cell.source:
            cell.outputs = []

    _hide_answers(notebook)
    for cell in filter(is_plumbing, notebook.cells):
        cell.metadata["jupyter"] = {**cell.metadata.get("jupyter", {}), "source_hidden": True}


def _hide_answers(notebook: nbformat.NotebookNode) -> None:
    """Fold what answers a question, for JupyterLab: it unfolds an output when its cell is run.

    The code of a `reveal` is folded too, and stays so until it is clicked on.

    Of a folded output JupyterLab still shows the first line: what is plain text gets an empty one.
    Sites that run nothing do not know the mark, and show everything.
    """
    for cell in notebook.cells:
        cell.metadata.pop("jupyter", None)
        cell.metadata.pop("dsviz_opened", None)  # by the author
        cell.metadata.pop("dsviz_checked", None)
    for cell in stored.answers(notebook.cells):
        folded = {"source_hidden": True} if stored.reveals(cell) else {}
        cell.metadata["jupyter"] = {"outputs_hidden": True} | folded
        for output in cell.outputs[:1]:
            if output.output_type == "stream":
                output.text = _begun_empty(output.text)
            elif "text/markdown" in output.get("data", {}):
                output.data["text/markdown"] = _begun_empty(output.data["text/markdown"])


def _begun_empty(text: str) -> str:
    return text if text.startswith(stored.EMPTY_LINE) else stored.EMPTY_LINE + text


def _joined(outputs: list[nbformat.NotebookNode]) -> list[nbformat.NotebookNode]:
    """Join what was printed in pieces: where it is cut depends on the moment."""
    joined: list[nbformat.NotebookNode] = []
    for output in outputs:
        last = joined[-1] if joined else None
        if last and output.output_type == last.output_type == "stream" and output.name == last.name:
            last.text += output.text
        else:
            joined.append(output)
    return joined


def _tidied(output: nbformat.NotebookNode) -> nbformat.NotebookNode | None:
    data = output.get("data", {})
    view = "application/vnd.jupyter.widget-view+json"
    if view in data:
        del data[view]  # refers to a widget of a kernel that is gone
    if 'class="ds-exercise"' in data.get("text/html", ""):
        # Other sites would take these away.
        data["text/html"] = re.sub(r' (class|style)="[^"]*"', "", data["text/html"])
    output.get("metadata", {}).pop("dsviz", None)  # a check's record, which has the time
    output.get("metadata", {}).pop("dsviz_judged", None)  # its ids are those of this run
    if output.output_type == "execute_result":
        output.execution_count = None
    return output if data or output.output_type in ("stream", "error") else None


def main(arguments: list[str]) -> int:
    """Run the notebooks named, or all of them; return 0, or 2 when one of them cannot be meant."""
    root = Path(__file__).parents[2]
    paths = [Path(argument) for argument in arguments]
    for path in paths:
        if path.suffix != ".ipynb" or not path.is_file():
            print(f"there is no notebook {path}: name one as in course/04-quorum.ipynb")
            return 2
        if path.resolve().is_relative_to(root / "labs"):
            print(f"{path} is generated: edit and run the one in solutions/, then `make labs`")
            return 2
    if not paths:
        own = shipped.own_notebooks()
        labs = [path for path in own if path.is_relative_to(shipped.ROOT / "labs")]
        solutions = [shipped.ROOT / "solutions" / path.parent.name / path.name for path in labs]
        paths = sorted({*own, *solutions} - {*labs})
    for path in paths:
        execute(path)
        shipped.record([path])
        print(f"{path}: {path.stat().st_size // 1000} kB")
    return 0
