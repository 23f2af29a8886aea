"""Turns a line from a node's process into validated actions. Nothing in the line is trusted."""

from __future__ import annotations

from collections.abc import Callable
from operator import methodcaller
from typing import Any, NamedTuple

from dsviz.errors import DsvizError
from dsviz.grading.run import Stopped
from dsviz.grading.sandbox import wire
from dsviz.grading.sandbox.nursery import as_answer
from dsviz.sim.values import FrozenDict

MAX_EFFECTS = 1_000  # of one handler
MOST_CACHED = 4_000_000  # bytes of lines

#: Applies one effect to the `dsviz.grading.sandbox.stand_in.StandIn` that it is given.
Action = Callable[[Any], object]


class Answer(NamedTuple):
    """What one handler did. It is immutable, so several runs can share it."""

    actions: list[Action]
    shown: dict[str, Any]
    error: str | None
    used_s: Any  # the process's own claim, which only some answers include


class Answers(dict[bytes, Answer]):
    """Looks up the answer in a line. About three lines in four repeat an earlier one.

    A lookup raises Stopped or `wire.WireError` for a line that is not a valid answer.
    """

    _cached = 0

    def __missing__(self, line: bytes) -> Answer:
        answer = _validated(as_answer(line))
        if not wire.ZEROED.search(line):  # such a line is much smaller than its values
            self._cached += len(line)
            if self._cached > MOST_CACHED:
                self.clear()
                self._cached = len(line)
            self[line] = answer
        return answer


def _validated(said: dict[str, Any]) -> Answer:
    if "failed" in said:
        raise Stopped(text(said["failed"], 500))
    effects, shown, error = said.get("effects"), said.get("shown"), said.get("error")
    if type(effects) is not list or type(shown) is not dict or len(effects) > MAX_EFFECTS:
        raise wire.WireError(f"something other than a list of at most {MAX_EFFECTS:,} effects")
    try:
        actions = [_VERBS[verb](verb, *given) for verb, *given in effects]
    except INVALID as cause:
        raise invalid(cause) from None
    values = {name: wire.decode(value) for name, value in shown.items()}
    return Answer(actions, values, None if error is None else text(error, 4_000), said.get("cpu"))


#: What reading or applying a malformed effect raises.
INVALID = (TypeError, KeyError, ValueError, DsvizError)


def invalid(cause: Exception) -> wire.WireError:
    """Return the error for an effect that raised one of `INVALID`."""
    return wire.WireError(f"an invalid effect ({type(cause).__name__})")


def _send(verb: str, dst: Any, kind: Any, body: Any, re: Any) -> Action:
    if type(body) is not dict or (re is not None and type(re) is not int):
        raise TypeError
    fields = {
        name[:100]: value if type(value) in wire.PLAIN else wire.decode(value)
        for name, value in body.items()
    }
    return methodcaller("_post", text(dst, 60), text(kind, 60), FrozenDict(fields), re)


def _set_timer(verb: str, name: Any, ms: Any, token: Any) -> Action:
    return methodcaller("set_timer", text(name, 60), number(ms), **_timer_data(token))


def _cancel_timer(verb: str, name: Any, token: Any) -> Action:
    return methodcaller("cancel_timer", text(name, 60), **_timer_data(token))


def _change(verb: str, name: Any, value: Any) -> Action:
    value = wire.decode(value)
    if verb in ("truncate", "rename") and type(value) is not (int if verb[0] == "t" else str):
        raise TypeError
    return methodcaller("_change", verb, text(name, 200), value)


def _sync(verb: str, then: Any, names: Any) -> Action:
    files = [text(name, 200) for name in words(names)]
    return methodcaller("_sync", None if then is None else text(then, 60), files)


def _log(verb: str, said: Any) -> Action:
    return methodcaller("_log", text(said, 10_000))


_VERBS: dict[str, Callable[..., Action]] = {
    "send": _send,
    "timer": _set_timer,
    "cancel": _cancel_timer,
    **dict.fromkeys(("write", "append", "truncate", "rename"), _change),
    "sync": _sync,
    "log": _log,
}


def _timer_data(token: Any) -> dict[str, int]:
    if token is None:
        return {}
    if type(token) is not int:
        raise TypeError
    return {"token": token}


def words(data: Any) -> list[Any]:
    """Return `data` if it is a short list; else raise TypeError."""
    if type(data) is not list or len(data) > 200:
        raise TypeError
    return data


def text(data: Any, most: int) -> str:
    """Return `data` when it is text; what is too long is cut."""
    if type(data) is not str:
        raise wire.WireError("something that is not text")
    return data[:most]


def number(data: Any) -> float:
    """Return `data` if it is a number; else raise TypeError."""
    if type(data) not in (int, float):
        raise TypeError
    return data
