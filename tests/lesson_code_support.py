"""Run the teaching code of a lesson, so that tests check the classes that the reader sees."""

import contextlib
import io
import re
from types import MappingProxyType, SimpleNamespace

import nbformat
from labtools import ROOT

from dsviz._cells.needs import needs
from dsviz.widgets.controls import Playground


def cells_of(slug):
    notebook = nbformat.read(ROOT / "course" / f"{slug}.ipynb", as_version=4)
    return {cell.id: cell.source for cell in notebook.cells}


def lesson_code(slug, *ids):
    """Return the names that the set-up and these cells define."""
    cells, names = cells_of(slug), {"display": repr}
    with contextlib.redirect_stdout(io.StringIO()):
        for id in dict.fromkeys(("setup", *ids)):
            exec(cells.get(id, "") if id == "setup" else cells[id], names)
    return SimpleNamespace(**names)


def code_cells(slug):
    notebook = nbformat.read(ROOT / "course" / f"{slug}.ipynb", as_version=4)
    return {cell.id: cell.source for cell in notebook.cells if cell.cell_type == "code"}


def run_cell(slug, id, edit=None):
    """Run a cell after those that it needs, and return their names.

    `edit` is a reader's change to one of them, as (old text, new text). Among the names, `outcomes`
    has what was passed to `reveal`, and `playground_arguments` what was passed to `Playground`.
    """
    cells = code_cells(slug)
    sources, number = list(cells.values()), list(cells).index(id)
    sources = [sources[n] for n in (*needs(sources)[number], number)]
    if edit:
        assert sum(source.count(edit[0]) for source in sources) == 1, edit[0]
        sources = [source.replace(*edit) for source in sources]
    names = {"outcomes": {}}
    # The widgets are tested elsewhere, and drawing them here would only cost time.
    spies = dict.fromkeys(("Player", "missions", "display"), lambda *_, **__: None) | {
        "reveal": lambda name, outcome, **_: names["outcomes"].update({name: outcome}),
        "Playground": lambda *given, **named: names.update(playground_arguments=(given, named)),
    }
    with contextlib.redirect_stdout(io.StringIO()):
        for source in sources:
            names.update(spies)
            exec(source, names)
    return SimpleNamespace(**names)


def playground_of(slug, edit=None):
    """Return a function that opens the lesson's playground."""
    (id,) = (id for id, source in code_cells(slug).items() if "Playground(" in source)
    given, controls = run_cell(slug, id, edit).playground_arguments
    return lambda: Playground(*given, **controls)


class EditTests:
    """Inherit, and give an `edit` that breaks a class on the page, and a cell that `reveals` it.

    `settings` are those of the playground in which the edited code runs.
    """

    lesson: str
    edit: tuple[str, str]
    reveals: str
    settings = MappingProxyType({})

    def test_the_edit_changes_the_result_of_a_prediction(self):
        before, after = (run_cell(self.lesson, self.reveals, e).outcomes for e in (None, self.edit))
        assert before.popitem() != after.popitem()

    def test_the_edit_changes_the_run_and_the_numbers_of_the_playground(self):
        before, after = (playground_of(self.lesson, edit)() for edit in (None, self.edit))
        for play in (before, after):
            play.set(**self.settings)
        assert before.player.trace.digest() != after.player.trace.digest()
        assert before.rows != after.rows


def solved(slug, exercise, lines, code):
    """Return what an exercise prints after its verdict when its solution replaces `lines`."""
    cells = cells_of(slug)
    solution = re.search(r"(?s)```python\n(.*?)\n```", cells[exercise.replace("fix", "solution")])
    source, count = re.subn(lines, solution[1].replace("\n", "\n        "), cells[exercise])
    assert count == 1
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(source, dict(vars(code)))
    verdict, _, rest = printed.getvalue().partition("\n\n")
    assert verdict.startswith("Solved. "), verdict
    return rest
