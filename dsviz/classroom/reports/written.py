"""What a command has written, for its summary."""

from __future__ import annotations

from dataclasses import dataclass, field

from dsviz.classroom.record.standings import Comparison, Standings


@dataclass
class Written:
    """`standings` are from before the export, so a grade that it has written is still new there."""

    standings: Standings
    files: dict[str, list[Comparison]] = field(default_factory=dict)  # all that wait for a roster
    new: dict[str, list[Comparison]] = field(default_factory=dict)  # those of this command
    renamed: dict[str, str] = field(default_factory=dict)  # where an outdated file's rest is now
    zips: list[str] = field(default_factory=list)
    restored: list[str] = field(default_factory=list)  # zips of other commands
    changes: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
