"""Where a verdict is shown: in Jupyter, unless a page of the web edition replaces these."""

from __future__ import annotations

import sys
from collections.abc import Callable
from types import CodeType
from typing import Any

#: The key of an output's metadata that says which cells a verdict has judged.
JUDGED = "dsviz_judged"


def _display_in_jupyter(value: Any) -> None:
    ipython = sys.modules.get("IPython")
    if ipython and ipython.get_ipython():
        ipython.display.display(value)
    else:
        print(value)


display: Callable[[Any], None] = _display_in_jupyter
#: Is called with the number of checks that are done, and their total.
show_progress: Callable[[int, int], None] | None = None
#: Is called with the learner's code before a check runs it.
on_compile: Callable[[CodeType], None] | None = None
