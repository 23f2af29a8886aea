"""Notices state outside a node. In the simulator all nodes share it, and it survives a crash."""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from copy import copy
from dis import Instruction, get_instructions
from functools import partial
from inspect import signature, unwrap
from itertools import count
from types import CodeType, FunctionType, ModuleType
from typing import Any

from dsviz.errors import DsvizError

REAL = "a real cluster"
_CONTAINERS = (list, dict, set, deque, bytearray, count)
_REFILLABLE = (list, dict, set, deque)
_STORES = ("STORE_ATTR", "STORE_GLOBAL")
_VALUES = (int, float, str, tuple, frozenset, type(None))

#: A second check may put the same items into a container again, and so leave it unchanged.
_changed_before: deque[object] = deque(maxlen=20)


class SharedState:
    """What the classes can reach besides their instances, as it is before a check."""

    def __init__(self, classes: Iterable[type]) -> None:
        self._classes = list(classes)
        self._assigned: set[str] = set()
        self._before = {key: _contents(value) for key, value in self._variables()}

    def warning(self, elsewhere: str = "the grader") -> str | None:
        """Name a variable that has been changed since, and say what to do."""
        for (holder, name), value in self._variables():
            is_known = any(value is one for one in _changed_before)
            if (
                is_known
                or name in self._assigned
                or _contents(value) != self._before.get((holder, name))
            ):
                if isinstance(value, _CONTAINERS) and not is_known:
                    _changed_before.append(value)
                return (
                    f"Your nodes change {name}. Here, all nodes and runs share it, but in "
                    f"{elsewhere} each node has its own, and loses it in a crash. Make it an "
                    "attribute of `self`, and set it in `on_start`."
                )
        return None

    def try_empty(self, run: Callable[[], object]) -> None:
        """Run once with each container emptied, which an earlier run may have filled already."""
        containers = {id(one): one for _, one in self._variables() if isinstance(one, _REFILLABLE)}
        for container in filter(None, containers.values()):
            items = copy(container)
            container.clear()
            try:
                with suppress(DsvizError):  # the nodes may need a table that they only read
                    run()
                if container:
                    _changed_before.append(container)
            finally:
                container.clear()
                (container.extend if isinstance(container, list | deque) else container.update)(
                    items
                )

    def try_unset(self, run: Callable[[], object]) -> None:
        """Likewise, run once with None in each variable whose name the code assigns to."""
        variables = dict(self._variables())
        functions = {holder for holder, _ in variables if isinstance(holder, FunctionType)}
        functions |= {
            one
            for cls in self._classes
            for one in vars(cls).values()
            if isinstance(one, FunctionType)
        }
        stored = {
            step.argval for one in functions for step in _steps(one) if step.opname in _STORES
        }
        for (holder, description), value in variables.items():
            name = description.rstrip("`").rpartition("`")[2].rpartition(".")[2]
            is_global = description == _global(name)
            if name not in stored or value is None or not (is_global or isinstance(holder, type)):
                continue
            names = holder.__globals__ if is_global else vars(holder)
            assign = names.__setitem__ if is_global else partial(setattr, holder)
            original = names[name]
            assign(name, None)
            try:
                with suppress(DsvizError):
                    run()
                if names[name] is not None:
                    self._assigned.add(description)
            finally:
                assign(name, original)

    def _variables(self) -> Iterator[tuple[tuple[Any, str], Any]]:
        """Yield each with its class or function, since an override has the name of its base."""
        modules = {cls.__module__ for cls in self._classes}
        code: list[Any] = list(self._classes)
        for one in code:  # it grows while it is read
            for name, value in _members(one) if isinstance(one, type) else _globals(one):
                module = getattr(value, "__module__", None)
                is_own = isinstance(module, str) and (
                    module in modules or _is_users(sys.modules.get(module))
                )
                if isinstance(value, type | FunctionType):
                    code += [unwrap(value)] if is_own and unwrap(value) not in code else []
                elif isinstance(value, _CONTAINERS + _VALUES) or hasattr(type(value), "tobytes"):
                    yield (one, name), value
                elif is_own:
                    yield (one, name), getattr(value, "__dict__", None)


def own_classes(nodes: Iterable[Any]) -> list[type]:
    """Return the classes of these nodes with their bases, except those of this package."""
    every = (
        cls for node in nodes for cls in (node if isinstance(node, type) else type(node)).__mro__
    )
    return [cls for cls in dict.fromkeys(every) if not _is_ours(cls) and cls is not object]


def _is_ours(cls: type) -> bool:
    return cls.__module__.startswith("dsviz.")


@contextmanager
def refusing_shared_state(scenario: Any, seed: int = 0) -> Iterator[None]:
    """Raise DsvizError if a scenario's nodes change state outside themselves in this block.

    They could then pass because of it, and no run could be repeated.
    """
    shared = SharedState(own_classes(scenario.nodes.values()))

    def refuse() -> None:
        if warning := shared.warning(REAL):
            raise DsvizError(warning)

    with suppress(DsvizError):  # the search reports that itself
        scenario.run(seed)
    refuse()
    shared.try_empty(lambda: scenario.run(seed))
    shared.try_unset(lambda: scenario.run(seed))
    refuse()
    yield
    refuse()


def _contents(value: object) -> str:
    try:
        return repr(value.tobytes() if hasattr(value, "tobytes") else value)  # an array abbreviates
    except Exception:  # a learner's own __repr__
        return ""


def _members(cls: type) -> Iterator[tuple[str, Any]]:
    yield from (("", base) for base in cls.__bases__)
    for name, value in vars(cls).items():
        if isinstance(value, FunctionType) or not name.startswith("__"):
            yield f"the class attribute `{cls.__name__}.{name}`", getattr(value, "__func__", value)


def _globals(function: FunctionType) -> Iterator[tuple[str, Any]]:
    parameters = signature(function, follow_wrapped=False).parameters.values()
    for one in parameters:
        if one.default is not one.empty and not callable(one.default):
            yield f"a default argument of `{function.__name__}` (`{one.name}`)", one.default
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # it has no value yet
            yield f"the outer variable `{name}`", cell.cell_contents
    steps = list(_steps(function))
    for name in dict.fromkeys(one.argval for one in steps if one.opname.endswith("_GLOBAL")):
        value = function.__globals__.get(name)
        if not isinstance(value, ModuleType):
            yield _global(name), value
        elif _is_users(value):
            used = vars(value).keys() & {one.argval for one in steps if isinstance(one.argval, str)}
            yield from ((f"the variable `{name}.{one}`", vars(value)[one]) for one in sorted(used))


def _global(name: str) -> str:
    return f"the global variable `{name}`"


def _steps(function: FunctionType) -> Iterator[Instruction]:
    blocks = [function.__code__]
    for block in blocks:
        blocks += [one for one in block.co_consts if isinstance(one, CodeType)]
        yield from get_instructions(block)


def _is_users(module: ModuleType | None) -> bool:
    """Whether a module is a file of the user's, and not part of Python or of a library."""
    package = getattr(module, "__name__", "").partition(".")[0]
    file = getattr(module, "__file__", None) or "-packages"
    return package not in (*sys.stdlib_module_names, "dsviz") and "-packages" not in file
