"""The code below a player runs where it is pasted: with imports, and names that exist."""

from __future__ import annotations

import re
import sys
from itertools import count
from typing import Any

from dsviz.sim.faults import FAULTS

__all__ = ["named", "runnable", "use_names"]

_page_names: dict[str, Any] | None = None


def use_names(names: dict[str, Any]) -> None:
    """Say in which names cells run where no IPython knows: in a page of the web edition."""
    global _page_names
    _page_names = names


def _names() -> dict[str, Any] | None:
    """Return the names of the notebook itself, None where there is no notebook."""
    python = sys.modules.get("IPython")
    shell = python.get_ipython() if python else None
    return shell.user_ns if shell else _page_names


def named(thing: Any, needed: bool = False) -> str:
    """Return how a cell of this notebook can call an object, or "" where no name leads to it.

    That is its variable, the attribute `player` of a widget, or the output of a cell. When a name
    is `needed`, a thing without one is given it: `player`, or `player_2` if that means another.
    """
    notebook = _names()
    names = dict(notebook) if notebook and thing is not None else {}
    own = {name: value for name, value in names.items() if not name.startswith("_")}
    for name, value in own.items():
        if value is thing:
            return name
    for name, value in own.items():
        if getattr(value, "__dict__", {}).get("player") is thing:
            return f"{name}.player"
    outputs = names.get("Out", {})
    for n, value in outputs.items():
        if value is thing:
            return f"Out[{n}]"
    if not needed or notebook is None or thing is None:
        return ""
    numbered = (f"player_{number}" for number in count(2))
    name = "player" if "player" not in names else next(n for n in numbered if n not in names)
    notebook[name] = thing
    return name


def _imports(code: str) -> list[str]:
    """Return the imports that a line needs, without those that the notebook has made."""
    known = _names() or {}
    faults = sorted({name for name in re.findall(r"\b(\w+)\(", code) if name in FAULTS})
    faults = [name for name in faults if known.get(name) is not FAULTS[name]]
    player = code.startswith("Player(") and getattr(known.get("Player"), "__name__", "") != "Player"
    imports = ["from dsviz import Player"] if player else []
    return imports + ([f"from dsviz.sim.faults import {', '.join(faults)}"] if faults else [])


def runnable(code: str, player: str, scenario: str) -> str:
    """Return a line as the page shows it, with what it needs to run in a cell of the notebook.

    `player` and `scenario` are what these two are called there, or "" where that is not known.
    """
    imports = _imports(code)
    code = re.sub(r"(^|; )player\.", rf"\g<1>{player or 'player'}.", code)
    known = scenario or (f"{player}.scenario" if player else "scenario")
    return "\n".join([*imports, re.sub(r"^Player\(scenario,", f"Player({known},", code)])
