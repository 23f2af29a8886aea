"""``python -m dsviz new-lab NAME``: a small working lab to start from."""

import re
from pathlib import Path
from typing import Any

from nbformat import v4, writes

from dsviz._files import write_atomically
from dsviz.classroom._folder import KERNEL, is_course_folder, why_no_name
from dsviz.errors import DsvizError
from dsviz.grading.lab import all_labs

EXAMPLE = Path(__file__).parent / "templates/example_lab.txt"


def write_example(root: Path, name: str) -> str:
    """Write the notebook into a course folder, and return what to do next."""
    path = root / "source" / name / f"{name}.ipynb"
    if not is_course_folder(root):
        raise DsvizError("run this in your course folder, which `dsviz classroom DIR` creates")
    if problem := why_no_name(name):
        raise DsvizError(problem)
    if name in all_labs() or path.parent.exists():
        raise DsvizError(f"there is already a lab {name}; choose another name")
    new: dict[str, Any] = {"code": v4.new_code_cell, "markdown": v4.new_markdown_cell}
    parts = re.findall(r"(?ms)^# %% (\w+)\n(.*?)\n(?=# %%|\Z)", EXAMPLE.read_text("utf-8"))
    cells = [new[kind](text) for kind, text in parts]
    write_atomically(path, writes(v4.new_notebook(cells=cells, metadata={"kernelspec": KERNEL})))
    return (
        f"Wrote {path}. Edit it in JupyterLab, and try it with\n\n"
        f"    python -m dsviz grade {path}\n\n"
        f'To hand it out, add {{ lab = "{name}" }} to course.toml. See docs/own-course.md.'
    )
