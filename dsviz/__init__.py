"""Small clusters to break and watch: the package behind the course on distributed systems.

The names a notebook needs are here, and nothing is loaded before it is used: ``import dsviz``
imports no drawing code and works without matplotlib, networkx or ipywidgets.
"""

from __future__ import annotations

import sys
from importlib import import_module
from types import ModuleType
from typing import Any

__version__ = "0.14.0"

_FAULTS = (
    "ClockDrift", "ClockSkew", "Crash", "Cut", "Delay", "Duplicate", "Loss", "Partition", "Pause",
    "PowerLoss", "Reorder", "Restart", "Slow",
)  # fmt: skip

_HOME = {
    **dict.fromkeys(_FAULTS, "dsviz.sim.faults"),
    "Schedule": "dsviz.check.random_search.chaos",
    "DEFAULT_FAULTS": "dsviz.check.explorer.allowed",
    "Verdict": "dsviz.check.verdict",
    "any_workload": "dsviz.check.verdict",
    "Playground": "dsviz.widgets.controls",
    "Client": "dsviz.sim.node",
    "Network": "dsviz.sim.network",
    "Node": "dsviz.sim.node",
    "Op": "dsviz.sim.node",
    "Scenario": "dsviz.sim.scenario",
    "Trace": "dsviz.trace",
    "DsvizError": "dsviz.errors",
    "DiskError": "dsviz.sim.disk",
    "Message": "dsviz.trace",
    "faults": "dsviz.sim",
    "latency": "dsviz.sim",
    "laws": "dsviz",
    "tour": "dsviz",
    "views": "dsviz",
    "linearizable": "dsviz.check.linearizability",
    "declare_lab": "dsviz.grading._declared.declaration",
    "hidden_tests": "dsviz.grading._declared.hidden",
    "check": "dsviz.lesson",
    "open_lab": "dsviz.lesson",
    "source": "dsviz.lesson",
    "exhaust": "dsviz.check.exhaustive.exhaust",
    "hunt": "dsviz.check.random_search.explore",
    "sweep": "dsviz.check.random_search.explore",
    "predict": "dsviz.lesson",
    "reveal": "dsviz.lesson",
    "quiz": "dsviz.lesson",
    "adversary": "dsviz.widgets.adversary",
    "Player": "dsviz.widgets.player",
    "film_strip": "dsviz.draw.cluster",
    "charts": "dsviz.draw",
    "spacetime": "dsviz.draw.spacetime",
}

#: Modules that are attributes of the package even before anything has imported them.
_MODULES = ("answers", "content", "notices", "shipped", "texts", "trace", "trust")

__all__ = sorted([*_HOME, "__version__"])


def __getattr__(name: str) -> Any:
    if name in _MODULES:
        return import_module(f"dsviz.{name}")
    if name not in _HOME:
        raise AttributeError(
            f"module 'dsviz' has no attribute {name!r}; it has {', '.join(__all__)}"
        )
    package = sys.modules.get("dsviz.check")  # if so, `dsviz._resume` has taken it from here
    home = import_module(_HOME[name])
    if name == "check" and package:
        value = package
    elif name in ("faults", "latency", "laws", "tour", "views", "charts"):
        value = import_module(f"{_HOME[name]}.{name}")
    else:
        value = getattr(home, name)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    return __all__


class _Called(ModuleType):
    """The package `dsviz.check`, which judges a lab when it is called."""

    def __call__(self, *args: Any, **named: Any) -> Any:
        return import_module("dsviz.lesson").check(*args, **named)


class _Names(ModuleType):
    """This module. Python puts a package here as soon as something is imported from it.

    So the package `dsviz.check` takes the place of the function `check`, and a lab whose cells are
    run a second time gets the one for the other: it has to do for both.
    """

    def __setattr__(self, name: str, value: Any) -> None:
        if name == "check" and isinstance(value, ModuleType):
            value.__class__ = _Called
        super().__setattr__(name, value)


sys.modules[__name__].__class__ = _Names
