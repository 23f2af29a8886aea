"""Records the run of each guided player: ``python -m dsviz.authoring._captions NOTEBOOK…``.

This is a program, because `leave_out_pictures` replaces the chart module for good.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Sequence
from contextlib import closing
from pathlib import Path
from typing import Any

from dsviz._cells.magics import SHELL, parsable, python_of
from dsviz._cells.needs import needs
from dsviz.errors import DsvizError
from dsviz.shipped import ROOT
from dsviz.web.session import Session, leave_out_pictures
from dsviz.widgets import _captions
from dsviz.widgets.player import Player

Runs = dict[str, list[str]]


def code_of(notebook: str) -> list[str]:
    """Return the code cells of a notebook's JSON."""
    cells = json.loads(notebook)["cells"]
    return ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]


def guided_players(code: Sequence[str], folder: Path | None = None) -> Iterator[Player]:
    """Run the cells that make a player, and yield the players that have stops and a scenario.

    They run in the notebook's `folder`, or else in an empty one.
    """
    code = [python_of(source) for source in code]
    with closing(Session(code, needs([parsable(source) for source in code]))) as session:
        session._folder = folder or session._folder
        session.names[SHELL] = lambda: _shell(session.names)
        for number in (n for n, source in enumerate(code) if "Player(" in source):
            for output in session.run(number):
                if output["kind"] == "error":
                    raise DsvizError(f"code cell {number + 1} failed: {output['text']}")
                if isinstance(player := output.get("widget"), Player) and _key_of(player):
                    yield player


def _shell(names: dict[str, Any]) -> Any:
    """Start IPython for the commands that `python_of` has to keep, as in ``files = !ls``."""
    from IPython.core.interactiveshell import InteractiveShell

    return InteractiveShell.instance(user_ns=names)


def _key_of(player: Player) -> str:
    return player._guide._key if player._guide else ""


def runs_of(code: Sequence[str], folder: Path | None = None) -> Runs:
    """Return the digests of the guided players' runs, by the key of their stops."""
    runs: Runs = {}
    for player in guided_players(code, folder):
        runs.setdefault(_key_of(player), []).append(_captions.digest_of(player._first.trace))
    return runs


def write(file: Path, table: dict[str, Runs]) -> None:
    """Write a table with a line for each notebook, so that two lessons' changes can be merged."""
    lines = (
        f"{json.dumps(name)}: {json.dumps(runs)}" for name, runs in sorted(table.items()) if runs
    )
    file.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


def main(paths: list[Path]) -> None:
    """Replace the entries of these notebooks of the course."""
    leave_out_pictures()
    sys.path.insert(0, "")  # as in a kernel, a cell can import a module beside its notebook
    found = {
        path.relative_to(ROOT).as_posix(): runs_of(code_of(path.read_text("utf-8")), path.parent)
        for path in map(Path.resolve, paths)
    }
    table = json.loads(_captions.CURRENT.read_text(encoding="utf-8")) | found
    write(_captions.CURRENT, {name: runs for name, runs in table.items() if (ROOT / name).exists()})


if __name__ == "__main__":
    main([Path(argument) for argument in sys.argv[1:]])
