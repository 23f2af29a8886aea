"""Notices state outside a node. In the simulator all nodes share it, and it survives a crash."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from copy import copy
from dis import get_instructions
from inspect import signature, unwrap
from itertools import count
from types import CodeType, FunctionType
from typing import Any

from dsviz.errors import DsvizError

REAL = "a real cluster"
_CONTAINERS = (list, dict, set, deque, bytearray, count)
_REFILLABLE = (list, dict, set, deque)
_VALUES = (int, float, str, tuple, frozenset, type(None))

#: A second check may put the same items into a container again, and so leave it unchanged.
_changed_before: deque[object] = deque(maxlen=20)


class SharedState:
    """What the classes can reach besides their instances, as it is before a check."""

    def __init__(self, classes: Iterable[type]) -> None:
        self._classes = list(classes)
        self._before = {key: _contents(value) for key, value in self._variables()}

    @property
    def has_containers(self) -> bool:
        """Whether the classes can reach a container."""
        return any(isinstance(value, _CONTAINERS) for _, value in self._variables())

    def warning(self, elsewhere: str = "the grader") -> str | None:
        """Name a variable that has been changed since, and say what to do."""
        for (holder, name), value in self._variables():
            is_known = any(value is one for one in _changed_before)
            if is_known or _contents(value) != self._before.get((holder, name)):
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

    def _variables(self) -> Iterator[tuple[tuple[Any, str], Any]]:
        """Yield each with its class or function, since an override has the name of its base."""
        modules = {cls.__module__ for cls in self._classes}
        code: list[Any] = list(self._classes)
        for one in code:  # it grows while it is read
            for name, value in _members(one) if isinstance(one, type) else _globals(one):
                is_own = getattr(value, "__module__", None) in modules
                if isinstance(value, type | FunctionType):
                    code += [unwrap(value)] if is_own and unwrap(value) not in code else []
                elif isinstance(value, _CONTAINERS + _VALUES):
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

    if shared.has_containers:
        with suppress(DsvizError):  # the search reports that itself
            scenario.run(seed)
        shared.try_empty(lambda: scenario.run(seed))
        refuse()
    yield
    refuse()


def _contents(value: object) -> str:
    try:
        return repr(value)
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
    blocks = [function.__code__]
    for block in blocks:
        blocks += [one for one in block.co_consts if isinstance(one, CodeType)]
        for step in get_instructions(block):
            if step.opname == "LOAD_GLOBAL" and step.argval in function.__globals__:
                yield f"the global variable `{step.argval}`", function.__globals__[step.argval]
