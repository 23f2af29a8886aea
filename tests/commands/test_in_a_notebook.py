"""The command in a lab's "Submit" section, in a real kernel that has no Python on its PATH."""

import os

import nbformat
import pytest
from labtools import ROOT
from nbclient import NotebookClient

from dsviz import open_lab
from dsviz.commands._working_copy import MANIFEST

LAB = "00-your-first-node"
TEMPLATE = ROOT / "dsviz/authoring/templates/lab.ipynb.txt"


@pytest.mark.parametrize(
    "path", [*sorted(ROOT.glob("labs/[!.]*/*.ipynb")), TEMPLATE], ids=lambda path: path.stem
)
def test_every_lab_has_the_button(path):
    slug = "$slug" if path == TEMPLATE else path.stem
    text = path.read_text(encoding="utf-8").replace("\\", "")
    assert text.count(f'open_lab("{slug}").submit()') == text.count("**Save and grade**") == 1


@pytest.mark.engine
def test_the_command_grades_the_saved_notebook_and_leaves_the_kernel_as_it_was(tmp_path):
    folder = tmp_path / "my course"
    folder.mkdir()
    (folder / MANIFEST).write_text("{}")  # a learner's copy needs no sandbox
    saved = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    command = f"%run -m dsviz grade {LAB}.ipynb"  # as in released notebooks
    assert repr(open_lab(LAB).submit()).endswith(command)
    saved.cells.append(nbformat.v4.new_code_cell(command))
    nbformat.write(saved, folder / f"{LAB}.ipynb")
    sources = [
        "import shutil\nmain = 'mine'\nprint(shutil.which('python'))",
        command,
        command.replace(LAB, "renamed"),
        "print(main)",
    ]
    notebook = nbformat.v4.new_notebook(cells=[*map(nbformat.v4.new_code_cell, sources)])
    client = NotebookClient(notebook, timeout=300, resources={"metadata": {"path": str(folder)}})
    client.execute(env=os.environ | {"PATH": str(folder), "DSVIZ_HOME": str(tmp_path)})
    python, graded, missing, after = (
        "".join(output.get("text", output.output_type) for output in cell.outputs)
        for cell in notebook.cells
    )
    assert python == "None\n"
    assert graded.startswith(f"{LAB}: 10 of 10 points")
    assert f"the grade of {LAB}.ipynb, without any unsaved changes. It is in:\n{folder}" in graded
    assert missing == "dsviz grade: renamed.ipynb does not exist\n"
    assert after == "mine\n"
