"""Reads ``course.toml``: the order of a term, its dates and its late rule."""

import re
import tomllib
from collections.abc import Callable, Collection
from datetime import date, datetime, time
from pathlib import Path
from typing import Any, TypeVar
from zoneinfo import ZoneInfo

from dsviz.content import lessons
from dsviz.errors import DsvizError, listed
from dsviz.texts import read_text

FILE, VERSION = "course.toml", 1
END_OF_DAY = time(23, 59)  # what a date without a time means
_MAX_BYTES = 1_000_000
_KEYS = ("version", "title", "time_zone", "steps", "late", "extensions", "submitted")

T = TypeVar("T")


class Term:
    """`steps` are pairs such as ("lab", "04-quorum"). Raises DsvizError for the first mistake.

    `submitted` has the times that an export lacks. Without a late rule, `percent_per_day` is None.
    """

    def __init__(self, path: Path, labs: Collection[str]) -> None:
        self.path, self._text = path, read_text(path, _MAX_BYTES)
        try:
            data = tomllib.loads(self._text)
        except (tomllib.TOMLDecodeError, RecursionError) as error:
            problem = f"{path} is not valid TOML: {error}"
            if "Cannot overwrite a value" in problem:
                problem += (
                    ". A name may appear only once in a table, so put all of a student's labs "
                    'into one line, as in "ada" = { "03-failover" = …, "04-quorum" = … }'
                )
            raise DsvizError(problem) from None
        if data.get("version", VERSION) != VERSION:
            raise self.mistake(f"this release reads only version {VERSION}", "version")
        self._table(data, _KEYS)
        self.title, self._zone = str(data.get("title", "Your class")), data.get("time_zone", "")
        self.steps: list[tuple[str, str]] = []
        self.due: dict[str, datetime] = {}
        if not isinstance(data.get("steps"), list):
            raise self.mistake('write a list such as steps = [{ lab = "04-quorum" }]', "steps")
        for step in data["steps"]:
            self._add(step, labs)
        late = self._table(data.get("late", {}), ("percent_per_day", "max_days"), "late")
        self.percent_per_day: float | None = late.get("percent_per_day")
        self.max_days: float | None = late.get("max_days")
        for key, most in (("percent_per_day", 100), ("max_days", 1000)):
            value = late.get(key, 0 if key == "max_days" or not late else None)
            if not isinstance(value, int | float) or value is True or not 0 <= value <= most:
                raise self.mistake(f"{key} must be a number from 0 to {most}", "late", key)
        self.extensions = self._by_student(data, "extensions", self._moment)
        self.submitted = self._by_student(data, "submitted", self._moments)

    @property
    def zone(self) -> ZoneInfo:
        """The time zone, which only a term with dates needs."""
        try:
            return ZoneInfo(self._zone)
        except (ValueError, LookupError, TypeError, OSError):
            problem = 'a date needs a known time zone, as in time_zone = "America/New_York"'
            raise self.mistake(problem, "time_zone") from None

    @property
    def first_due(self) -> str:
        """The date on which the first lab is due, or ""."""
        return min((one.date().isoformat() for one in self.due.values()), default="")

    def zoned(self, moment: datetime) -> datetime:
        """Return a time with the term's zone, unless it has its own."""
        zone = self.zone
        return moment if moment.tzinfo else moment.replace(tzinfo=zone)

    def in_words(self, moment: datetime) -> str:
        """Return a time as the class reads it."""
        return in_words(moment.astimezone(self.zone))

    def mistake(self, problem: str, *words: str) -> DsvizError:
        """Return an error with the line at which the file has had these words, in this order."""
        code, at = re.sub(r"(?m)^\s*?#.*", lambda found: "\n" * found[0].count("\n"), self._text), 0
        for word in words:
            found = re.compile(rf"(?<![\w-]){re.escape(word)}(?![\w-])").search(code, at)
            at = found.end() if found else at
        line = code.count("\n", 0, at) + 1
        return DsvizError(f"{self.path}, line {line}: {problem}")

    def _table(self, value: Any, keys: Collection[str] | None, *place: str) -> dict[str, Any]:
        if not isinstance(value, dict):
            raise self.mistake(f"{value!r} is not a table, such as {{ name = value }}", *place)
        for key in value:
            if keys is not None and key not in keys:
                raise self.mistake(f"{key!r} is unknown here; use {listed(keys)}", *place, key)
        return value

    def _add(self, step: Any, labs: Collection[str]) -> None:
        before = ["steps", *(name for _, name in self.steps)]
        kind = "lesson" if isinstance(step, dict) and "lesson" in step else "lab"
        self._table(step, ("lesson",) if kind == "lesson" else ("lab", "due"), *before)
        name = str(step.get(kind, ""))
        if name not in (lessons() if kind == "lesson" else labs):
            home = ", and your own is a folder in source/" if kind == "lab" else ""
            problem = f'there is no {kind} {name!r}; ours have names such as "04-quorum"{home}'
            raise self.mistake(problem, *before, name or "due")
        if (kind, name) in self.steps:
            raise self.mistake(f"the {kind} {name} is listed twice", *before, name)
        self.steps.append((kind, name))
        if "due" in step:
            self.due[name] = self._moment(step["due"], *before, name)

    def _by_student(
        self, data: dict[str, Any], key: str, read: Callable[..., T]
    ) -> dict[str, dict[str, T]]:
        times: dict[str, dict[str, T]] = {}
        for student, own in self._table(data.get(key, {}), None, key).items():
            for lab, value in self._table(own, None, key, student).items():
                if lab not in self.due:
                    advice = '; put a name with a "." in quotes' if isinstance(value, dict) else ""
                    problem = f"{lab!r} is not a lab with a due date{advice}"
                    raise self.mistake(problem, key, student, lab)
                times.setdefault(student, {})[lab] = read(value, key, student, lab)
        return times

    def _moments(self, value: Any, *place: str) -> list[datetime]:
        return [self._moment(one, *place) for one in (value if type(value) is list else [value])]

    def _moment(self, value: Any, *place: str) -> datetime:
        if not isinstance(value, date):
            problem = "write a date without quotes, as 2027-02-01 or 2027-02-01T17:00:00"
            raise self.mistake(problem, *place)
        moment = value if isinstance(value, datetime) else datetime.combine(value, END_OF_DAY)
        return self.zoned(moment)


def in_words(moment: datetime) -> str:
    """Return a time as people read it, on its own clock."""
    return f"{moment:%a} {moment.day} {moment:%b %Y, %H:%M %Z}"
