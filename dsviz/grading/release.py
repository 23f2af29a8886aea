"""Cuts the labs that learners get out of the masters: ``python -m dsviz.grading.release``.

nbgrader does the cutting, with its own converter and format: ``solutions/NN-slug/NN-slug.ipynb``
becomes ``labs/NN-slug/NN-slug.ipynb``. Only the cells with short answers are treated by us: where
nbgrader would leave a statement that raises, a learner gets the dictionary with empty places, so
that the unsolved notebook still runs to its end.
"""

from __future__ import annotations

import ast
import contextlib
import copy
import json
import logging
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from nbgrader.converters import GenerateAssignment
from nbgrader.converters.base import NbGraderException
from nbgrader.coursedir import CourseDirectory
from nbgrader.preprocessors import ClearSolutions, InstantiateTests, SaveCells
from traitlets.config import Config

from dsviz import shipped
from dsviz._cells.statements import statements
from dsviz.errors import DsvizError
from dsviz.grading._lab_data import recording
from dsviz.grading._questions import rules
from dsviz.grading.kit import packed
from dsviz.grading.lab import Lab, all_labs

ROOT = Path(__file__).resolve().parent.parent.parent
STUB = "# YOUR CODE HERE\nraise NotImplementedError('write this part')"
EMPTY_CLASS = "class {}(Service):\n    pass  # YOUR CODE HERE"
REGION = re.compile(r"^### BEGIN SOLUTION\n(.*?)^### END SOLUTION\n?", re.DOTALL | re.MULTILINE)


class ClearLabSolutions(ClearSolutions):
    """nbgrader's own, but a dictionary of short answers loses its answers only."""

    def _replace_solution_region(self, cell: Any, language: str) -> bool:
        if "starter" in cell.metadata.get("tags", ()):  # an answer that is handed out as it is
            return True
        if "stub" in cell.metadata:
            cell.source = "\n".join(cell.metadata.pop("stub"))
            return True
        if "design" in cell.metadata.get("tags", ()):  # only the names of its classes are given
            names = re.findall(r"^class (\w+)\(Service\)", cell.source, re.MULTILINE)
            cell.source = "\n\n\n".join(EMPTY_CLASS.format(name) for name in names)
            return True
        blank = blanked(cell.source) if cell.cell_type == "code" else None
        is_cut = blank is not None or super()._replace_solution_region(cell, language)
        cell.source = blank or definable(cell.source)
        return is_cut


def definable(source: str) -> str:
    """Return a cell whose classes can be defined, even if whole methods were cut out."""
    lines = source.split("\n")
    for node in (one.node for one in statements(source) if isinstance(one.node, ast.ClassDef)):
        for one in (one for one in node.body if isinstance(one, ast.Raise)):
            lines[one.lineno - 1] = " " * one.col_offset + "pass"
    return "\n".join(lines)


def blanked(source: str) -> str | None:
    """Return a cell with the values of its dictionary replaced by None.

    None when the cell's solution is anything but one dictionary of literals with a name.
    """
    region = REGION.search(source)
    if region is None or source.count("BEGIN SOLUTION") > 1:
        return None
    found = [one.node for one in statements(region[1])]
    if len(found) != 1 or not isinstance(found[0], ast.Assign):
        return None
    target, value = found[0].targets[0], found[0].value
    if not isinstance(value, ast.Dict) or not isinstance(target, ast.Name):
        return None
    keys = [ast.literal_eval(key) for key in value.keys if key is not None]
    lines = "".join(f'    "{key}": None,\n' for key in keys)
    before, after = source[: region.start()], source[region.end() :]
    return f"{before}{target.id} = {{\n{lines}}}\n{after}".rstrip()


def configuration(source: Path, release: Path) -> Config:
    """Return nbgrader's configuration for cutting labs. It needs no gradebook."""
    config = Config()
    config.CourseDirectory.course_id = "dsviz"
    config.CourseDirectory.source_directory = str(source)
    config.CourseDirectory.release_directory = str(release)
    config.ClearLabSolutions.code_stub = {"python": STUB}
    config.ClearSolutions.code_stub = {"python": STUB}
    config.GenerateAssignment.no_database = True
    steps = GenerateAssignment.preprocessors.default_args[0]
    config.GenerateAssignment.preprocessors = [
        ClearLabSolutions if step is ClearSolutions else step
        for step in steps
        if step is not SaveCells
    ]
    return config


def cut(master: Any) -> Any:
    """Return the students' version of a notebook. Raises what nbgrader's preprocessors raise."""
    config, notebook, resources = configuration(Path(), Path()), copy.deepcopy(master), {}
    quiet = _listener([])
    for step in config.GenerateAssignment.preprocessors:
        if step is not InstantiateTests:
            notebook, resources = step(config=config, log=quiet).preprocess(notebook, resources)
    return notebook


def release(source: Path, target: Path) -> list[Path]:
    """Cut every lab below `source` into `target`, and return the files written.

    Only the notebook of a lab that the package declares is cut. A lab of `target` that has no
    master any more is removed. Raises DsvizError when nbgrader refuses a master, with what it said.
    """
    with tempfile.TemporaryDirectory() as scratch:
        made = Path(scratch) / "release"
        config = configuration(source, made)
        labs = [lab for lab in sorted(all_labs()) if (source / lab / f"{lab}.ipynb").is_file()]
        for lab in labs:
            _cut(lab, config, source)
        for stale in set(_folders(target)) - set(labs):
            _remove_lab(target / stale)
        return [_moved(made / lab / f"{lab}.ipynb", made, target) for lab in labs]


def _remove_lab(folder: Path) -> None:
    """Remove a generated notebook, and its folder if that is empty then. All else is a user's."""
    notebook = folder / f"{folder.name}.ipynb"
    with contextlib.suppress(OSError, ValueError, LookupError, TypeError):
        lab = json.loads(notebook.read_bytes())["metadata"]["dsviz"]["lab"]
        if lab == folder.name and not folder.is_symlink():
            notebook.unlink()
            folder.rmdir()


def _cut(lab: str, config: Config, source: Path) -> None:
    course = CourseDirectory(config=config, root=str(source.parent))
    course.assignment_id = course.notebook_id = lab
    converter = GenerateAssignment(coursedir=course, config=config)
    said: list[str] = []
    converter.log = _listener(said)
    try:
        converter.start()
    except NbGraderException:
        raise DsvizError(f"nbgrader rejected solutions/{lab}: {' '.join(said)}") from None


def _listener(said: list[str]) -> logging.Logger:
    """Return a logger that keeps errors for our own message, and shows nothing."""
    log = logging.Logger("release", logging.ERROR)
    handler = logging.Handler()
    handler.emit = lambda record: said.append(record.getMessage())  # type: ignore[method-assign]
    log.addHandler(handler)
    return log


def _folders(folder: Path) -> list[str]:
    """Return the labs in a folder; what starts with a dot was left by an editor."""
    paths = folder.iterdir() if folder.is_dir() else ()
    return [path.name for path in paths if path.is_dir() and path.name[0] != "."]


def _moved(path: Path, made: Path, target: Path) -> Path:
    """Copy a file to where it belongs, as everybody may read it."""
    goal = target / path.relative_to(made)
    goal.parent.mkdir(parents=True, exist_ok=True)
    goal.write_bytes(path.read_bytes())
    return goal


def masters() -> Iterator[tuple[Lab, Path]]:
    """Yield each lab with its master."""
    for slug, lab in all_labs().items():
        yield lab, ROOT / "solutions" / slug / f"{slug}.ipynb"


def pack() -> None:
    """Pack into the package what the judge needs of the solutions, and record their runs."""
    for lab, path in masters():
        packed.write(packed.place(lab.slug), packed.cells_of(lab, path))
        if lab._guide is not None:
            recording.place(lab).write_text(recording.recording(lab), encoding="utf-8")
            rules.place(lab).write_text(rules.extracted(path), encoding="utf-8")


def main() -> int:
    """Regenerate ``labs/`` and name the files; pack what the judge needs of the solutions."""
    written = release(ROOT / "solutions", ROOT / "labs")
    for path in written:
        print(path.relative_to(ROOT))
    shipped.record(written, add=True)
    pack()
    return 0


if __name__ == "__main__":
    sys.exit(main())
