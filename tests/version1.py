"""Lab 04 in version 1 of the format, for the compatibility tests.

The notebooks and answers are frozen in the lab's ``version1.zip``.
"""

from __future__ import annotations

import json
import zipfile
from pathlib import Path

from labtools import CONCEPTS, Answer

from dsviz.grading._notebook.lab_versions import in_version
from dsviz.grading.lab import lab_named
from dsviz.grading.submission import Submission, code_of, submitted

SLUG = "04-quorum"
LAB = in_version(lab_named(SLUG), 1)


class OldAnswer(Answer):
    def code(self) -> dict[str, str]:
        return code_of(LAB, self.cells)


def _stored(name: str) -> dict:
    return json.loads(zipfile.Path(CONCEPTS / SLUG / "version1.zip", name).read_text("utf-8"))


def solution() -> Submission:
    return submitted(_stored("solution.ipynb"), lab_named(SLUG))


def unsolved() -> Submission:
    return submitted(_stored("unsolved.ipynb"), lab_named(SLUG))


def notebook(cells: dict[str, str]) -> dict:
    """Return the unsolved lab with these cells filled in."""
    made = _stored("unsolved.ipynb")
    for cell in made["cells"]:
        cell["source"] = cells.get(cell["id"], cell["source"])
    return made


def answers(kind: str) -> list[OldAnswer]:
    """Return the answers of a kind. A wrong one comes with the `message` that it must get."""
    messages = _stored("messages.json")
    return [
        OldAnswer(path, {"message": messages.get(path.stem, "")}, answer["cells"])
        for name, answer in _stored("answers.json").items()
        if (path := Path(name)).parent.name == kind
    ]
