"""Find the events among the lines of a Jepsen log or a ``history.txt``.

Jepsen writes an event as ``process  :type  :operation  value  [error]`` (``op->str`` in
``jepsen.print``, formerly in ``jepsen.util``). The text before it depends on the logging
configuration, and on the terminal or CI system that the log was copied from. Other messages, stack
traces and the later lines of an error message are skipped. A line that resembles an event is either
read or reported, because dropping it could change the verdict.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass

from dsviz.errors import DsvizError

FORM = "<process>  :<type>  :<operation>  <value>"

_TYPE = r"(?:invoke|ok|fail|info)\b"
_OPERATION = r"(?:read|write|cas|get|put|append)\b"
_COLOR = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
_LOGGER = re.compile(r"\bj(?:epsen)?\.(?:util|print)(?::\d+)?\]?(?:\s*+[-:|])?\s++")
# After the logger's name, even the beginning of an event counts as one.
_MESSAGE = re.compile(rf":nemesis\b|\d+(?:$|\t|\s+:|\s+{_TYPE})|\S+\s+:{_TYPE}")
_EVENT = re.compile(rf"(?<![^\s\]|>])(?:\d++|:nemesis)\s++:{_TYPE}(?=\s+:|$)")
_CLIENT_EVENT = re.compile(rf"\d\s++:{_TYPE}\s++:{_OPERATION}")
_DAMAGED = re.compile(
    rf":{_TYPE}\s++:{_OPERATION}"  # no process
    rf"|\d\s++:?{_TYPE}\s++:?{_OPERATION}\s++(?:nil\b|[-\d\[\"])"  # no colons
    rf"|(?<!\S)\d++\s++:(?!f\b)\w++\s++:{_OPERATION}"  # a misspelled type
    rf"|\d\\t:{_TYPE}\\t:"  # escaped tabs
    r"|^\d++\s++:\w*$|\d\t:\w*$"  # cut off in the type
    r"|\bjepsen\.(?:u|ut|uti|util|p|pr|pri|prin|print)[\s:-]*$"  # cut off in the prefix
    r"|\bjepsen\.(?:util|print)[\s:-]++\{.*:type :invoke"  # logged as a map
)
_NEW_RUN = re.compile(r"\bjepsen\.core\W+Running test\b")
# Old versions print this heading after the run, and then quote events that were already logged.
_REPORT = "Linearizable prefix was:"


@dataclass(slots=True)
class EventLine:
    """A line that holds an event, split into the event and the text before it."""

    number: int
    prefix: str
    event: str


def is_log(text: str) -> bool:
    """Return whether Jepsen's logger wrote an event in this text, outside any quoted string."""
    if not _may_name_logger(text):
        return False
    events = (_logged(number, line) for number, line in _lines(text))
    return any(event and '"' not in event.prefix for event in events)


def event_lines(text: str) -> Iterator[EventLine]:
    """Yield the lines that hold events. Raises DsvizError for a line that only resembles one."""
    has_logger = is_log(text)
    started = in_report = False
    new_run = 0
    for index, (number, line) in enumerate(_lines(text)):
        found = _logged(number, line)
        if found is None:
            in_report = in_report or (has_logger and _REPORT in line)
            if started and _NEW_RUN.search(line):
                new_run = new_run or number
            if in_report:
                continue
            found = _unlogged(number, line)
            if found is None:
                continue
            # A selection in a terminal often starts in the middle of the first line.
            if has_logger and index > 0 and not found.event.startswith(":nemesis"):
                raise DsvizError(
                    f"line {number} looks like an event, but unlike the other events it was not "
                    "logged by jepsen.util or jepsen.print; restore its prefix, or delete the "
                    "line if it only quotes an event"
                )
        if new_run:
            raise DsvizError(
                f"line {new_run} starts a second test run; save each run in its own file"
            )
        if len(_CLIENT_EVENT.findall(line)) > (not found.event.startswith(":nemesis")):
            raise DsvizError(f"line {number} holds more than one event; put each on its own line")
        started, in_report = True, False
        yield found


def incomplete(number: int) -> DsvizError:
    """Return the error for a line that holds only part of an event."""
    return DsvizError(
        f"line {number} is not a complete Jepsen log event; fix or delete the line ({FORM})"
    )


def _lines(text: str) -> Iterator[tuple[int, str]]:
    """Yield (line number, line) without blank lines, comments and terminal color codes."""
    for number, raw in enumerate(text.split("\n"), 1):
        line = _COLOR.sub("", raw).strip()
        if line and not line.startswith(";"):
            yield number, _from_json(line) if '"logger_name"' in line else line


def _from_json(line: str) -> str:
    """Return a record of ``--logging-json`` as a plain log line."""
    try:
        record = json.loads(line)
        return f"{record['logger_name']}: {record['message']}".split("\n")[0]
    except (ValueError, KeyError, TypeError, RecursionError):
        return line


def _may_name_logger(text: str) -> bool:
    return ".util" in text or ".print" in text


def _logged(number: int, line: str) -> EventLine | None:
    for logger in _LOGGER.finditer(line) if _may_name_logger(line) else ():
        if _MESSAGE.match(line, logger.end()):
            return EventLine(number, line[: logger.end()], line[logger.end() :])
    return None


def _unlogged(number: int, line: str) -> EventLine | None:
    """Return the event in a line that names no logger, or None if the line is something else."""
    event = _EVENT.search(line)
    if event:
        return EventLine(number, line[: event.start()], line[event.start() :])
    if re.match(rf"[^\s:]\S*\s+:{_TYPE}\s+:{_OPERATION}|:[\w-]+\t:{_TYPE}\t:", line):
        return EventLine(number, "", line)  # the process has a name instead of a number
    if _DAMAGED.search(line):
        raise incomplete(number)
    return None
