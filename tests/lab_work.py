"""A lab's notebook in an IPython shell of this process."""

import json
import sys
import time
from contextlib import contextmanager

import nbformat
from IPython.core.interactiveshell import InteractiveShell
from labtools import ROOT, notebook

from dsviz import lesson
from dsviz.grading.lab import lab_named
from dsviz.grading.submission import read_submission, submitted
from dsviz.lesson import _frontend
from dsviz.lesson._lab import _check
from dsviz.widgets.notebook import Notebook
from dsviz.widgets.player import Player


def solution(slug):
    return read_submission(ROOT / "solutions" / slug / f"{slug}.ipynb").cells


@contextmanager
def isolated(monkeypatch, tmp_path):
    """Keep the shells of this block away from the other tests, and from the saved answers."""
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # IPython replaces it
    monkeypatch.setattr(Player, "_has_still", False)
    monkeypatch.setattr(_check, "_helps", {})
    yield
    InteractiveShell.clear_instance()


class Work:
    """A solved lab, whose cells IPython runs and saves as JupyterLab would."""

    def __init__(self, monkeypatch, slug, released=None):
        self.lab, self.notebook = lab_named(slug), released or notebook(slug, solution(slug))
        self.notebook["cells"] = [c for c in self.notebook["cells"] if c["cell_type"] == "code"]
        self.answers = ["set-up", "given", *dict.fromkeys(self.lab.classes.values())]
        self._monkeypatch, self._shown = monkeypatch, []
        monkeypatch.setattr(_frontend, "display", self._shown.append)

    def __getitem__(self, id):
        return next(cell for cell in self.notebook["cells"] if cell["id"] == id)

    def add(self, id, source, after, copy_of=None):
        cell = {"cell_type": "code", "id": id, "source": source, "outputs": []}
        cell |= {"execution_count": None, "metadata": self[copy_of]["metadata"] if copy_of else {}}
        self.notebook["cells"].insert(self.notebook["cells"].index(self[after]) + 1, cell)

    def restart(self):
        InteractiveShell.clear_instance()
        self.shell = InteractiveShell.instance()
        self.shell.display_formatter.active_types = ["text/plain"]
        self._monkeypatch.setattr(lesson, "_notebook", Notebook.watched())

    def run(self, *ids, sends_ids=True):
        """Run cells, and return the result of the last check."""
        result = None
        for id in ids:
            cell = self[id]
            source = "".join(cell["source"]).replace("lab.demo()", "")
            cell["execution_count"], cell["outputs"] = self.shell.execution_count, []
            self.shell.run_cell(source, store_history=True, cell_id=id if sends_ids else None)
            while self._shown:
                result = self._shown.pop()
                data, metadata = result._repr_mimebundle_()
                cell["outputs"] = [nbformat.v4.new_output("display_data", data, metadata=metadata)]
                time.sleep(0.002)  # records are ordered by the millisecond
        return result

    def passes(self, *ids, **options):
        result = self.run(*ids, **options)
        assert result.outcome.status == "passed", result
        return result

    def count(self, *ids):
        """Number these runs without running anything, like an earlier release without outputs."""
        for count, id in enumerate(ids, 1):
            self[id]["execution_count"] = count

    def in_order(self):
        wanted = (*self.answers, "check-")
        return [cell["id"] for cell in self.notebook["cells"] if cell["id"].startswith(wanted)]

    def submission(self):
        return submitted(json.loads(json.dumps(self.notebook)), self.lab)
