"""Readers for recorded histories. The format is recognised from the content:

- a Jepsen log of etcd, ``INFO  jepsen.util - 3  :invoke  :cas  [1 2]`` a line;
- what Jepsen, Knossos and Maelstrom write otherwise, in each of the notations of
  `dsviz.check.histories.events`: histories in EDN or JSON, ``history.txt``, logs with dates;
- JSON lines as `History.to_jsonl` writes them, or an array of them;
- a whole trace as `Trace.to_jsonl` writes it.

An empty file is a history without operations.
"""

from __future__ import annotations

import json
import math
import os
import re
import stat
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from dsviz.check.histories.events import TYPES, json_events, json_values, log_events
from dsviz.check.histories.log_lines import event_lines, is_log
from dsviz.check.histories.logs import ETCD, assembled, jepsen_log, key_value_log
from dsviz.check.histories.reading import Reading
from dsviz.check.model import Model, misfit
from dsviz.check.models import cas_register, fitting, key_value
from dsviz.check.words import shown
from dsviz.errors import DsvizError, listed
from dsviz.texts import decoded
from dsviz.trace import Trace
from dsviz.trace._history import History, new_operation

MOST_BYTES = 64 * 1024 * 1024
_JSON = re.compile(r'\s*(?:\[\s*)?\{\s*["}]')
_EDN = re.compile(r"[\[(]?\s*(?:\{|#[A-Za-z_]|;|$)")
_ANY = key_value()  # knows every name that one of the models knows


def read_history(
    path: str | os.PathLike[str], reading: Reading | None = None
) -> tuple[History, Model]:
    """Return the history in a file, and the model that it is to be judged by.

    `reading` says what a history leaves open. `dsviz.check.histories.logs` says how logs of other
    tools are judged, our own formats are by the names of their operations (see
    `dsviz.check.models.fitting`). Raises DsvizError, with one sentence that names the file, the
    line and what to do, for a file that cannot be read or is no history.
    """
    name = shown_path(path)
    text = _text(path, name)
    try:
        return _read(text, reading or Reading())
    except DsvizError as error:
        raise DsvizError(f"{name}: {error}") from None


def _read(text: str, reading: Reading) -> tuple[History, Model]:
    lines = (line.strip() for line in text.split("\n"))
    first = next((line for line in lines if line and not line.startswith(";")), "")
    if not first:
        return History([]), cas_register()
    logged = is_log(text)  # a log can start with anything, including a brace
    if not logged and _JSON.match(text):
        _, head = next(json_values(text), (1, {}))
        if not isinstance(head, dict) or not ({"dsviz", "op"} & head.keys()):
            return assembled(json_events(text), reading)
        if reading.key:
            raise DsvizError("this history already names its keys; omit --key")
        if "dsviz" in head:
            history = _from_trace(text, head)
        elif text.lstrip().startswith("["):
            history = _from_events(enumerate((item for _, item in json_values(text)), 1))
        else:
            numbered = enumerate(text.splitlines(), 1)
            history = _from_events((n, _json(line, n)) for n, line in numbered if line.strip())
        return history, reading.applied(fitting(history))
    if not logged and _EDN.match(first):
        return key_value_log(text, reading)
    event = next(event_lines(text), None)
    if event and ETCD.fullmatch(event.prefix):
        return jepsen_log(text, reading)
    if event:
        return assembled(log_events(text), reading)
    if re.search(r"\bjepsen\.(?:core|cli|util|print)\b", text):
        return History([]), cas_register()  # the test ended before its first operation
    raise DsvizError(
        f"line 1 starts with {first[:20]!r}, which is not a known history format; use a Jepsen "
        "history (history.edn, history.txt, jepsen.log), JSON events, or dsviz JSON lines"
    )


def shown_path(path: str | os.PathLike[str]) -> str:
    """Return a path as it can be printed on one line."""
    text = os.fsdecode(path)
    return text if text.isprintable() and text else ascii(text)


def _text(path: str | os.PathLike[str], name: str) -> str:
    try:
        mode = os.stat(path)
        if stat.S_ISDIR(mode.st_mode):
            raise DsvizError(f"{name} is a directory; name the files in it, for example {name}/*")
        if not stat.S_ISREG(mode.st_mode):
            raise DsvizError(f"{name} is not a regular file; save the history to a file first")
        if mode.st_size > MOST_BYTES:
            raise DsvizError(
                f"{name} is {mode.st_size // 10**6:,} MB, which exceeds the limit of "
                f"{MOST_BYTES // 10**6:,} MB; split it by key"
            )
        data = Path(path).read_bytes()
    except FileNotFoundError:
        raise DsvizError(f"{name} does not exist; check the path") from None
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or str(error)
        raise DsvizError(f"{name} cannot be read ({reason}); check the path") from None
    try:
        return decoded(data).text
    except DsvizError as error:
        raise DsvizError(f"{name}: {error}") from None


def _from_events(events: Iterable[tuple[int, Any]]) -> History:
    try:
        return History.from_events((n, _checked(event, n)) for n, event in events)
    except (TypeError, AttributeError) as error:
        raise DsvizError(f"not a history ({error}); write it with History.to_jsonl()") from None


def _json(line: str, number: int) -> Any:
    try:
        return json.loads(line)
    except (ValueError, RecursionError) as error:
        raise DsvizError(
            f"line {number} is not valid JSON ({error}); the file was truncated or edited, so "
            "export it again with to_jsonl()"
        ) from None


def _checked(event: Any, number: int) -> dict[str, Any]:
    """Return `event`. Raises DsvizError unless it can be one of a history."""
    if not (isinstance(event, dict) and "type" in event and "op" in event and "process" in event):
        raise DsvizError(
            f'line {number} is not an event of a history; it needs the fields "type", "op" and '
            '"process"'
        )
    if event["type"] not in TYPES:
        raise DsvizError(f'line {number}: "type" must be one of {listed(TYPES)}')
    _check_numbers(event["op"], event.get("time"), number)
    if event["type"] == "invoke":
        _check_call(event.get("f"), event.get("key"), event.get("value"), number)
    return event


def _check_numbers(op: Any, time: Any, number: int) -> None:
    if not isinstance(op, (int, str)):
        raise DsvizError(f'line {number}: "op" must be a number, the same at call and return')
    if time is not None and not (isinstance(time, (int, float)) and math.isfinite(time)):
        raise DsvizError(f"line {number}: the time must be a number of ms, or be left out")


def _check_call(f: Any, key: Any, value: Any, number: int) -> None:
    complaint = misfit(new_operation(0, "", f, key, value, 0, None, "info", None, None, None), _ANY)
    if complaint:
        raise DsvizError(f"line {number}: {complaint}")


def _from_trace(text: str, head: dict[str, Any]) -> History:
    if head["dsviz"] != 1:
        raise DsvizError(
            f"line 1: this is a trace of version {shown(head['dsviz'])}, but this dsviz reads "
            "version 1; run the scenario again"
        )
    try:
        trace = Trace.from_jsonl(text)
        numbers = [number for number, line in enumerate(text.splitlines(), 1) if line.strip()]
        for number, row in zip(numbers[1:], trace.rows, strict=True):
            _check_row(row, number)
        return trace.history()
    except (ValueError, KeyError, TypeError, AttributeError, IndexError) as error:
        raise DsvizError(
            f"not a complete trace ({error}); write it with Trace.to_jsonl()"
        ) from None
    except RecursionError:
        raise DsvizError("values are nested too deeply; write it with Trace.to_jsonl()") from None


def _check_row(row: tuple, number: int) -> None:
    time, _, what, _, _, data, _, _ = row
    if what not in TYPES:
        return
    if not isinstance(data, dict) or "op" not in data:
        raise DsvizError(f"line {number}: the operation has no number; write the trace again")
    _check_numbers(data["op"], time, number)
    if what == "invoke":
        _check_call(data.get("f"), data.get("key"), data.get("value"), number)
