"""Recognizes common mistakes in a node's code, and says how to fix them.

Everything here runs only after something has gone wrong, so it costs a correct node nothing.
"""

from __future__ import annotations

import inspect
import linecache
import re
import traceback
from typing import Any

from dsviz.errors import DsvizError, listed
from dsviz.sim._tracebacks import own_frames
from dsviz.trace._message import Message

_SUBSCRIPT = re.compile(r"(\w+)\[[\"'](\w+)[\"']\]")
_CHANGES_A_LIST = re.compile(
    r"'tuple' object (does not|doesn't) support item|can only concatenate (list|tuple) \(not "
    r"\"(tuple|list)\"\)"
)
_POSITIONAL_FIELDS = re.compile(r"\b(send|reply|broadcast)\(\) takes \d+ positional arguments")
_COPY_A_LIST = "a list that came in a message is a read-only tuple, so take list(...) of it"
_COPY_A_SET = "a set that came in a message is a read-only frozenset, so take set(...) of it"
_FIELDS = 'the fields are keyword arguments, as in self.send(dst, "put", value=1)'
_INPUT = re.compile(r"(?<![\w.])input\(|\bgetpass\(|\bstdin\b")
_NO_KEYBOARD = "a node cannot read from the keyboard here; remove that call from {}"
_NOT_AWAITED = re.compile(r"is a (Future|coroutine);|'(Future|coroutine)'|Future(\.__| object)")
_ASYNCIO = (
    "asyncio does not work in a node. In a design problem, use `await self.sleep(ms)` and "
    "`self.spawn`, start several calls before you await them, or share one future instead of a lock"
)
_HIDDEN_LOG = (
    "this node keeps its own data in self.log, which hides the method of that name, so write "
    "Node.log(self, text) to add a note to the trace"
)
_QUIT = "the debugger was ended; remove breakpoint() or pdb.set_trace() from your code"


class NotRunningError(DsvizError, AttributeError):
    """A node used something that it only has in a run. `hasattr` still answers False."""


class WhileRunning:
    """Stands for an attribute that a node gets when it starts, and explains why it is missing."""

    def __get__(self, node: object, owner: type | None = None) -> Any:
        if node is None:
            return self
        raise NotRunningError(
            f"this {type(node).__name__} is not running yet, so it has no name, peers, clock, "
            "random numbers, timers, disk or network; __init__ runs before the simulation, so "
            "move this code to on_start"
        )


def check_result(result: object) -> None:
    """Raise DsvizError if a handler returned a coroutine or a generator, whose body has not run."""
    if inspect.iscoroutine(result):
        result.close()  # otherwise Python warns that it was never awaited
        problem = "is declared with async def"
    elif inspect.isasyncgen(result):
        problem = "is declared with async def"
    elif inspect.isgenerator(result):
        problem = "contains yield"
    else:
        return
    raise DsvizError(
        f"{result.__name__} {problem}, so its body never runs; a handler must be a plain method "
        "that returns at once, and continues in the handler of a later message or timer"
    )


def check_envelope(dst: object, kind: object) -> None:
    """Raise DsvizError if the destination or the kind of a message is not a string."""
    if isinstance(dst, Message):
        raise DsvizError("send takes the name of a node; to answer a message, use self.reply")
    if isinstance(dst, list | tuple | set | frozenset | dict):
        raise DsvizError("send takes the name of one node; for several, use self.broadcast")
    if not isinstance(kind, str):
        raise DsvizError(
            f"the kind of a message is a string, not a {type(kind).__name__}, and {_FIELDS}"
        )


def describe(error: BaseException) -> str:
    """Return an exception's text, with advice if it comes from a well-known mistake."""
    text = str(error)
    modules = (
        one.f_globals.get("__package__") for one, _ in traceback.walk_tb(error.__traceback__)
    )
    if "asyncio" in modules or text == "asyncio":
        text = _ASYNCIO
    elif _NOT_AWAITED.search(text):
        text = f"{text.partition(';')[0]}; `await` is probably missing before the call that made it"
    elif isinstance(error, AttributeError) and error.name:
        if isinstance(error.obj, Message):
            text = (
                f"message {error.obj.kind!r} has no field {error.name!r}; its fields are "
                f"{listed(error.obj.fields)}"
            )
            if hasattr(dict, error.name):
                text += "; a message is not a dictionary, but msg.body is one"
        elif type(error.obj) is tuple and hasattr(list, error.name):
            text += f"; {_COPY_A_LIST}"
        elif type(error.obj) is frozenset and hasattr(set, error.name):
            text += f"; {_COPY_A_SET}"
    elif isinstance(error, TypeError):
        if _CHANGES_A_LIST.search(text):
            text += f"; {_COPY_A_LIST}"
        elif _POSITIONAL_FIELDS.search(text):
            text = f"too many positional arguments; {_FIELDS}"
        elif text.startswith("tuple indices must be"):
            text = _subscripted_message(error) or text
        elif text.endswith("object is not callable") and _calls_own_log(error):
            text += f"; {_HIDDEN_LOG}"
    elif type(error).__name__ == "BdbQuit":  # bdb is slow to import
        text = _QUIT
    elif isinstance(error, EOFError | OSError | NotImplementedError):  # depends on the frontend
        for frame in own_frames(error)[-1:]:
            if _INPUT.search(frame.line or ""):
                text = _NO_KEYBOARD.format(frame.name)
    return text


def _subscripted_message(error: BaseException) -> str | None:
    """Return advice if the line that failed reads a field as ``msg["value"]``."""
    for frame, number in list(traceback.walk_tb(error.__traceback__))[-1:]:
        for name, field in _SUBSCRIPT.findall(linecache.getline(frame.f_code.co_filename, number)):
            if isinstance(frame.f_locals.get(name), Message):
                return f"a message is not a dictionary; write {name}.{field}"
    return None


def _calls_own_log(error: BaseException) -> bool:
    """Whether the line that failed calls ``self.log``, and that is not a function."""
    frame, number = list(traceback.walk_tb(error.__traceback__))[-1]
    log = getattr(frame.f_locals.get("self"), "log", print)
    return not callable(log) and "self.log(" in linecache.getline(frame.f_code.co_filename, number)
