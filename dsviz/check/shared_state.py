"""Notices state outside a node. In the simulator all nodes share it, and it survives a crash."""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from copy import copy
from dis import Instruction, get_instructions
from inspect import signature, unwrap
from itertools import count
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple

from dsviz.errors import DsvizError

REAL = "a real cluster"
_CONTAINERS = (list, dict, set, deque, bytearray, count)
_REFILLABLE = (list, dict, set, deque)
_STORES = ("STORE_GLOBAL", "STORE_DEREF")
_VALUES = (bool, int, float, str, tuple, frozenset, type(None))

#: A second check may put the same items into a container again, and so leave it unchanged.
_changed_before: deque[object] = deque(maxlen=20)


class _Variable(NamedTuple):
    """A name in a class, or one that a function uses. An override has the name of its base."""

    holder: Any
    name: str
    description: str
    is_assigned: bool = False  # by the function, as a `global` or a `nonlocal`


class _Unassigned:
    """Stands in for a class attribute and reads like it, until an assignment replaces it."""

    def __init__(self, value: object) -> None:
        self.value = value

    def __get__(self, instance: object, owner: type | None = None) -> object:
        return self.value


class SharedState:
    """What the classes can reach besides their instances, as it is before a check."""

    def __init__(self, classes: Iterable[type]) -> None:
        self._classes = list(classes)
        self._assigned: set[_Variable] = set()
        self._before = {key: _contents(value) for key, value in self._variables()}

    def warning(self, elsewhere: str = "the grader") -> str | None:
        """Name a variable that has been changed since, and say what to do."""
        for variable, value in self._variables():
            is_known = any(value is one for one in _changed_before)
            if (
                is_known
                or variable in self._assigned
                or _contents(value) != self._before.get(variable)
            ):
                if isinstance(value, _CONTAINERS) and not is_known:
                    _changed_before.append(value)
                return (
                    f"Your nodes change {variable.description}. Here, all nodes and runs share it, "
                    f"but in {elsewhere} each node has its own, and loses it in a crash. Make it "
                    "an attribute of `self`, and set it in `on_start`."
                )
        return None

    def try_empty(self, run: Callable[[], object]) -> None:
        """Run once with each container emptied, which an earlier run may have filled already."""
        containers = {id(one): one for _, one in self._variables() if isinstance(one, _REFILLABLE)}
        for container in filter(None, containers.values()):
            try:
                items = copy(container)
                container.clear()
            except DsvizError:  # it came in a message, and cannot be changed
                continue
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

    def watch_assignments(self, run: Callable[[], object]) -> None:
        """Note what the code assigns to, since a second run may assign the same value again."""
        variables = [one for one, _ in self._variables()]
        self._assigned |= {one for one in variables if one.is_assigned}
        watched = {
            one: _Unassigned(value)
            for one in variables
            if isinstance(one.holder, type) and type(value := vars(one.holder)[one.name]) in _VALUES
        }
        for one, marker in watched.items():
            type.__setattr__(one.holder, one.name, marker)
        try:
            with suppress(DsvizError):
                run()
        finally:
            for one, marker in watched.items():
                if vars(one.holder).get(one.name) is not marker:
                    self._assigned.add(one)
                type.__setattr__(one.holder, one.name, marker.value)

    def _variables(self) -> Iterator[tuple[_Variable, Any]]:
        modules = {cls.__module__ for cls in self._classes}
        code: list[Any] = list(self._classes)
        for one in code:  # it grows while it is read
            for variable, value in _members(one) if isinstance(one, type) else _globals(one):
                module = getattr(value, "__module__", None)
                is_own = isinstance(module, str) and (
                    module in modules or _is_users(sys.modules.get(module))
                )
                if isinstance(value, type | FunctionType):
                    code += [unwrap(value)] if is_own and unwrap(value) not in code else []
                elif isinstance(value, _CONTAINERS + _VALUES) or hasattr(type(value), "tobytes"):
                    yield variable, value
                elif is_own:
                    yield variable, getattr(value, "__dict__", None)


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
    shared.watch_assignments(lambda: scenario.run(seed))
    refuse()
    yield
    refuse()


def _contents(value: object) -> str:
    try:
        return repr(value.tobytes() if hasattr(value, "tobytes") else value)  # an array abbreviates
    except Exception:  # a learner's own __repr__
        return ""


def _members(cls: type) -> Iterator[tuple[_Variable, Any]]:
    yield from ((_Variable(cls, "", ""), base) for base in cls.__bases__)
    for name, value in vars(cls).items():
        if isinstance(value, FunctionType) or not name.startswith("__"):
            variable = _Variable(cls, name, f"the class attribute `{cls.__name__}.{name}`")
            yield variable, getattr(value, "__func__", value)


def _globals(function: FunctionType) -> Iterator[tuple[_Variable, Any]]:
    steps = list(_steps(function))
    stored = {one.argval for one in steps if one.opname in _STORES}

    def variable(kind: str, name: str) -> _Variable:
        return _Variable(function, name, f"the {kind} `{name}`", name in stored)

    for one in signature(function, follow_wrapped=False).parameters.values():
        if one.default is not one.empty and not callable(one.default):
            description = f"a default argument of `{function.__name__}` (`{one.name}`)"
            yield _Variable(function, one.name, description), one.default
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # it has no value yet
            yield variable("outer variable", name), cell.cell_contents
    for name in dict.fromkeys(one.argval for one in steps if one.opname.endswith("_GLOBAL")):
        value = function.__globals__.get(name)
        if not isinstance(value, ModuleType):
            yield variable("global variable", name), value
        elif _is_users(value):
            used = vars(value).keys() & {one.argval for one in steps if isinstance(one.argval, str)}
            for member in sorted(used):
                yield variable("variable", f"{name}.{member}"), vars(value)[member]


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
