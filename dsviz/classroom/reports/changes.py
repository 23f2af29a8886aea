"""Summarizes what importing a gradebook will change."""

from __future__ import annotations

from collections.abc import Mapping

from dsviz._prose import counted
from dsviz.classroom.record.values import NO_GRADE, as_number

_NAMES_SHOWN = 3  # for each new grade; overwritten grades are always listed in full


def describe_changes(changes: Mapping[tuple[str, str], list[str]]) -> list[str]:
    """Describe the students of each (old, new) pair in one line, with overwritten grades last."""
    added, overwritten, unchanged = [], [], 0
    for old, new in sorted(changes, key=lambda change: -(as_number(change[1]) or 0)):
        names = changes[old, new]
        if as_number(old, thousands=False) == as_number(new, thousands=False):
            unchanged += len(names)
        elif old.lower() in NO_GRADE:
            more = f" and {len(names) - _NAMES_SHOWN} more" if len(names) > _NAMES_SHOWN else ""
            added.append(f"  no grade -> {new}: {'; '.join(names[:_NAMES_SHOWN])}{more}")
        else:
            overwritten.append(f"  {old} -> {new} (overwritten): {'; '.join(names)}")
    same = [f"  Unchanged: {counted(unchanged, 'grade')}."] if unchanged else []
    return [*added, *overwritten, *same]
