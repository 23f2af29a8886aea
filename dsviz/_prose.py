"""Plurals and lists in English sentences."""

from __future__ import annotations

from collections.abc import Iterable


def counted(number: int, one: str, many: str = "") -> str:
    """Return ``1 write`` or ``3 writes``. `many` is for an irregular plural."""
    return f"{number:,} {one if number == 1 else many or one + 's'}"


def joined(items: Iterable[object], empty: str = "none", before_last: str = " and ") -> str:
    """Return ``a``, ``a and b`` or ``a, b and c``, in the order given."""
    *first, last = [*map(str, items)] or [empty]
    return f"{', '.join(first)}{before_last}{last}" if first else last
