"""Decides which grades go into which file to import.

A platform's gradebook is changed by people too. So a file has only the grades that one command
found to be new, and its name never comes to mean other grades.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from itertools import chain, count

from dsviz.classroom.record.comparison import Status
from dsviz.classroom.record.deadlines import extensions_in_force
from dsviz.classroom.record.decisions import replaced_by
from dsviz.classroom.record.facts import Export, Facts
from dsviz.classroom.record.histories import next_turn
from dsviz.classroom.record.standings import Comparison, Standings
from dsviz.classroom.record.students import Student


def waiting_files(facts: Facts, standings: Standings) -> dict[str, list[Comparison]]:
    """Return the files of which every grade is still current, and in no roster yet."""
    rows: dict[str, list[Comparison]] = defaultdict(list)
    for one in standings.comparisons:
        if one.status == Status.WAITING and one.column.pending[-1].sheet in facts.sheets:
            rows[one.column.pending[-1].file].append(one)
    exports: dict[str, list[Export]] = defaultdict(list)
    for export in facts.exports.values():
        exports[export.file].append(export)
    return {
        file: rows[file]
        for file in sorted(rows)
        if len(rows[file]) == len(exports[file])
        and len({one.time for one in exports[file]}) == 1  # two copies may have used one name
        and len({one.cell.sheet for one in rows[file]}) == 1
    }


def new_exports(facts: Facts, standings: Standings, now: float) -> list[Export]:
    """Put each sheet's new grades into a file, and the rest of each outdated file into another."""
    current = waiting_files(facts, standings)
    groups: dict[tuple[str, str], list[Comparison]] = defaultdict(list)
    for one in standings.comparisons:
        if one.status == Status.NEW:
            groups[one.cell.sheet, ""].append(one)
        elif one.status == Status.WAITING and one.column.pending[-1].file not in current:
            groups[one.cell.sheet, one.column.pending[-1].file].append(one)
    if not groups:
        return []
    taken, turn = {one.file for one in facts.exports.values()}, next_turn(facts, now)
    used, exports = _used(facts, standings), []
    for (id, _), comparisons in sorted(groups.items(), key=lambda item: item[0][::-1]):
        sheet = facts.sheets[id]
        platform = sheet.platform.partition(" ")[0].lower() or "gradebook"
        names = file_names((platform, sheet.section, sheet.lab), ".csv")
        taken.add(file := next(name for name in names if name not in taken))
        for one in comparisons:
            ids = sorted([*used[one.student, sheet.lab], *used[one.student, ""]])
            exports.append(_export(one, standings, file, turn, tuple(ids)))
    return exports


def file_names(parts: Iterable[str], suffix: str) -> Iterator[str]:
    """Yield a name that is made of these parts, and then the same name with a number."""
    stem = "-".join(filter(None, (re.sub(r"\W+", "-", part)[:60].strip("-") for part in parts)))
    return chain([f"{stem}{suffix}"], (f"{stem}-{number}{suffix}" for number in count(2)))


def _used(facts: Facts, standings: Standings) -> dict[tuple[Student | None, str], list[str]]:
    """A withdrawal is among them, because its loss would bring back what it has replaced."""
    replaced, used = replaced_by(facts.decisions), defaultdict(list)
    for id, decision in facts.decisions.items():
        if id not in replaced:
            used[standings.students.of(decision.who), decision.lab].append(id)
    for id, extension in extensions_in_force(facts, standings.students).items():
        used[standings.students.of(extension.who), extension.lab].append(id)
    return used


def _export(
    one: Comparison, standings: Standings, file: str, turn: float, used: tuple[str, ...]
) -> Export:
    assert one.standing is not None
    assert not isinstance(one.grade, str)
    counts, extended = one.standing.counts, None
    if counts and one.standing.decision is None:
        members = standings.students.members(counts.attempt)
        extended = standings.deadlines.extended_in_the_term(members, one.sheet.lab)
    return Export(
        who=one.cell.who,
        lab=one.sheet.lab,
        grade=one.grade,
        out_of=one.sheet.maximum,
        time=turn,
        sheet=one.cell.sheet,
        file=file,
        before=one.cell.text,
        is_by_hand=one.standing.is_by_hand,
        turn=turn,
        share=one.ours.share,
        open=one.ours.open,
        used=used,
        work=counts.work if counts else "",
        penalty=counts.penalty if counts else 0,
        extended_until=extended.isoformat() if extended else "",
    )
