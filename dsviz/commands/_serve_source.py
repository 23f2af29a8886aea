"""Finds the cluster that ``dsviz serve`` starts, in a Python file or a lab notebook."""

from __future__ import annotations

import importlib.util
import linecache
import sys
import traceback
from pathlib import Path
from types import ModuleType
from typing import Any

from dsviz.errors import DsvizError, listed
from dsviz.grading._in_kernel.step_classes import unwritten
from dsviz.grading._lab_data import deployment
from dsviz.grading._lab_data.recording import guide_of
from dsviz.grading.sandbox.child_node import why_not_loaded
from dsviz.grading.source import compiled, executed, first_error
from dsviz.grading.submission import read_submission
from dsviz.real._gateway import gateway_for
from dsviz.sim.node import Client, Node
from dsviz.sim.scenario import Scenario, _as_node

System = Scenario | dict[str, Node]
MODULE = "__served__"
DEFAULT_NAMES = ("s1", "s2", "s3")


def from_notebook(path: Path) -> System:
    """Return the servers of a key-value lab, or any other lab's cluster with its own clients."""
    submission = read_submission(path)
    lab = submission.lab
    if lab._guide is None:
        raise DsvizError(f"{path} is a lab without steps; copy its classes into a Python file")
    try:
        classes = executed(compiled(submission.code()))
    except ValueError as unreadable:
        raise DsvizError(f"{path}: {why_not_loaded(unreadable)}") from None
    guide = guide_of(lab)
    if missing := set(guide.finished) - set(classes):
        reason = f" ({why_not_loaded(error)})" if (error := first_error(classes)) else ""
        raise DsvizError(f"{path} does not define {listed(missing)}{reason}; fix it, and save it")
    if found := unwritten(guide, [classes[name] for name in guide.finished]):
        raise DsvizError(f"{'.'.join(found)} is not written yet; finish the lab, and save it")
    if guide.benchmark.key_value:
        return deployment.servers(lab, classes)
    return guide.benchmark.scenario(classes)


def from_python(path: Path, names: list[str] | None) -> System:
    """Return the file's `scenario` or `nodes`, or else its last node class under each name."""
    namespace = _run(path)
    if names is None and isinstance(namespace.get("scenario"), Scenario):
        return namespace["scenario"]
    if names is None and isinstance(namespace.get("nodes"), dict):
        return {name: _node(name, node) for name, node in namespace["nodes"].items()}
    classes = [
        one
        for one in namespace.values()
        if isinstance(one, type) and issubclass(one, Node) and one.__module__ == MODULE
    ]
    finished = [one for one in classes if not one.__subclasses__() and not issubclass(one, Client)]
    if len(finished) != 1:
        found = listed(one.__name__ for one in finished) if finished else "no subclass of Node"
        raise DsvizError(
            f"{path} defines {found}; say which nodes to start, with a line such as "
            'nodes = {"s1": Store(), "s2": Store()}'
        )
    return {name: _node(name, finished[0]) for name in names or DEFAULT_NAMES}


def _node(name: str, node: Node | type[Node]) -> Node:
    try:
        return _as_node(name, node)
    except TypeError as error:
        raise DsvizError(f"{error}; create the nodes yourself, in a dictionary `nodes`") from None


def is_key_value(system: System) -> bool:
    """Whether to open a Redis port without being asked. A scenario has clients of its own."""
    return isinstance(system, dict) and gateway_for(system, 0, 1.0) is not None


def _run(path: Path) -> dict[str, Any]:
    source, file = _source(path), str(path.absolute())
    linecache.cache[file] = (0, None, source.splitlines(keepends=True), file)
    module = sys.modules[MODULE] = ModuleType(MODULE)
    module.__file__ = file
    folder = str(path.absolute().parent)
    sys.path.insert(0, folder)
    try:
        exec(compile(source, file, "exec", dont_inherit=True), vars(module))
    except SyntaxError as error:
        raise DsvizError(why_not_loaded(error)) from None
    except Exception as error:
        frames = [one for one in traceback.extract_tb(error.__traceback__) if one.filename == file]
        line = f", line {frames[-1].lineno}" if frames else ""
        raise DsvizError(f"{path}{line}: {type(error).__name__}: {error}") from None
    finally:  # the file has its helpers, and they must not replace what dsviz imports later
        sys.path[:] = [*(entry for entry in sys.path if entry != folder), folder]
    return vars(module)


def _source(path: Path) -> str:
    try:
        return importlib.util.decode_source(path.read_bytes())  # as Python itself reads it
    except OSError as error:
        raise DsvizError(f"{path} cannot be read: {error.strerror}") from None
    except (SyntaxError, UnicodeError):
        raise DsvizError(f"{path} is not valid UTF-8; save it again in that encoding") from None
