"""Players that a rewritten lesson no longer shows, kept so that saved addresses still open."""

from __future__ import annotations

import tomllib
from pathlib import Path
from textwrap import indent
from typing import Any

from dsviz._cells.needs import needs
from dsviz.concepts import name_of

FILE = Path(__file__).with_name("retired_players.toml")
NOTE = "This run is from an earlier version of the lesson."


def retired_cells(notebook: str) -> list[dict[str, Any]]:
    """Return the retired players of a notebook such as ``course/10-cqrs.ipynb``, as its cells."""
    players = tomllib.loads(FILE.read_text(encoding="utf-8")).get(notebook, {})
    earlier = FILE.parent / "concepts" / name_of(Path(notebook).stem) / "players.toml"
    if notebook.startswith("course/") and earlier.is_file():
        players |= _with_their_code(**tomllib.loads(earlier.read_text(encoding="utf-8")))
    placeholder = {"data": {"text/plain": "Player(…)"}}  # replaced when the page is built
    return [
        {
            "cell_type": "code",
            "id": id,
            "source": source,
            "metadata": {"retired": True},
            "outputs": [placeholder],
        }
        for id, source in players.items()
    ]


def _with_their_code(code: list[str], players: dict[str, str]) -> dict[str, str]:
    """Return each player's cell, with the pieces of `code` that it needs.

    They run in a function, so that the old classes do not replace today's on the same page.
    """
    cells = {}
    for id, source in players.items():
        body = "\n\n".join([*(code[n] for n in needs([*code, source])[-1]), source])
        cells[id] = f"def earlier_version():\n{indent(body, '    ')}\n\n\nearlier_version()"
    return cells
