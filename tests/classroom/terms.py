"""Downloads and rosters of a small term, and a grader that is quick to repeat."""

import json
from concurrent.futures import Future
from dataclasses import replace
from pathlib import Path

from classroom.test_platforms import SLUG, SOLVED, table
from labtools import notebook

from dsviz.grading.lab import lab_named
from dsviz.grading.submission import literal

_QUESTIONS = lab_named(SLUG).questions[0]
_ANSWERS = literal(SOLVED["numbers"], _QUESTIONS.variable)


def worth(points, mark="", slug=SLUG):
    """Return a notebook with so many right answers. A `mark` makes it other work."""
    if slug != SLUG:
        made = notebook(slug, {})
    else:
        answers = {item.key_in(_ANSWERS): None for item in _QUESTIONS.items}
        for key in list(answers)[:points]:
            answers[key] = _ANSWERS[key]
        made = notebook(SLUG, {"numbers": f"{_QUESTIONS.variable} = {answers!r}"})
    made["cells"] = [cell for cell in made["cells"] if cell["cell_type"] == "code"]
    made["cells"].append({"cell_type": "markdown", "metadata": {}, "source": str(mark)})
    return json.dumps(made)


class Remembering:
    """Runs the real grader in this process, with a learner's search, once for the same code."""

    outcomes = {}  # noqa: RUF012
    count = 0

    def submit(self, work, task):
        Remembering.count += 1
        key = repr((task.lab, task.cells, task.notes, task.custom, task.written))
        if key not in self.outcomes:
            self.outcomes[key] = work(replace(task, thorough=False))
        future = Future()
        future.set_result(json.loads(json.dumps(self.outcomes[key])))
        return future


def grades(lab=SLUG, by="student", folder="graded"):
    """Return a lab's column of grades.csv."""
    head, _, *lines = table(Path(folder, "grades.csv"))
    return {line[head.index(by)]: line[head.index(lab)] if lab in head else "" for line in lines}
