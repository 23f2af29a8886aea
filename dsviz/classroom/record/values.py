"""Reads what a gradebook's cell says, and writes a grade for one."""

from __future__ import annotations

import math
import re

#: A number of points, `EMPTY`, `EXCUSED`, or other words, such as "B+".
Value = float | str
EMPTY, EXCUSED = "", "EX"
#: What Blackboard shows in place of a grade while a newer attempt waits.
HIDDEN = ("needs grading", "in progress")
#: What platforms write, in lower case, in a cell that has no grade.
NO_GRADE = ("", "-", "ex", "n/a", *HIDDEN)

_SCIENTIFIC = re.compile(r"\d+([.,]\d+)?E[+-]?\d+", re.IGNORECASE)  # as spreadsheets write it
_HIGHEST = 1e9  # a larger number is no grade, and could overflow


def as_number(text: str, thousands: bool = True) -> float | None:
    """Read a number with a decimal point or comma, and groups of three digits or an exponent."""
    if _SCIENTIFIC.fullmatch(text.strip()):
        value = float(text.replace(",", "."))
        return value if math.isfinite(value) else None
    groups = r"(?:[.,\s]\d{3})*" if thousands else ""
    number = re.fullmatch(rf"(\d+{groups})(?:[.,](\d+))?", text.strip())
    return float(re.sub(r"\D", "", number[1]) + "." + (number[2] or "0")) if number else None


def value_of(text: str) -> Value:
    """Return what a cell says."""
    number = as_number(text, thousands=False)
    if number is not None and number <= _HIGHEST:
        return number
    if text.upper() == EXCUSED:
        return EXCUSED
    return EMPTY if text.lower() in NO_GRADE else text


def is_number(value: Value) -> bool:
    """Whether a value is a number of points."""
    return not isinstance(value, str)


def grade_of(share: float | None, maximum: float) -> Value:
    """Return a share of a lab's points as the grade in a column with this maximum."""
    return EMPTY if share is None else round(round(share * maximum, 6), 2)


def shown(value: Value, decimal: str = ".") -> str:
    """Return a value as a platform or a message writes it."""
    if isinstance(value, str):
        return value or "no grade"
    return f"{value:g}".replace(".", decimal)
