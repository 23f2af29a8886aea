"""Finds the attempts that may have been credited to the wrong student."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence

from dsviz.classroom.record.facts import Attempt
from dsviz.classroom.record.names import CANVAS, GRADESCOPE
from dsviz.classroom.record.students import Student, Students


def mix_ups(
    student: Student, attempts: Sequence[Attempt], voided: Collection[str], students: Students
) -> dict[str, str]:
    """Return the reason for a review of each of a student's works at one lab that needs one."""
    valid = [
        (one, students.work_of(one)) for one in attempts if students.work_of(one) not in voided
    ]
    if reason := _rivals(student, [one for one, _ in valid]):
        return {work: reason for _, work in valid}
    if any(one.is_group and students.work_of(one) in voided for one in attempts):
        return {}  # the wrong group is void, and the right one's first list lacked this student
    return {
        work: (
            f"One of your lists has this student in {one.name}, and another does not. If they are "
            "not a member, use decide to list the attempts, and --void that group's"
        )
        for one, work in valid
        if one.is_group and _is_left_out(student, one, students)
    }


def _is_left_out(student: Student, attempt: Attempt, students: Students) -> bool:
    """Lists with no member in common are those of different sections."""
    members = set(students.members(attempt))
    others = (set(students.members(one)) for one in students.copies_of(attempt))
    return any(student not in other and other & members for other in others)


def _rivals(student: Student, valid: Sequence[Attempt]) -> str:
    """Say which different submitters were taken for this one student, or return ""."""
    if groups := _rival_groups(valid):
        return (
            f"Your lists of groups have put this student into both {' and '.join(groups)}. Use "
            "decide to list the attempts, and --void the wrong group's"
        )
    submitters: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)
    for one in valid:
        if not (one.is_group or one.platform == GRADESCOPE):
            scope = one.platform, "" if one.platform == CANVAS else one.folder
            submitters[scope][one.key or one.name] = one.label
    labels = max((sorted(own.values()) for own in submitters.values()), key=len, default=[])
    if len(labels) < 2:
        return ""
    return (
        f"{' and '.join(labels)} are each taken for {student.name}. If one is somebody else, use "
        "decide with --not-same-as"
    )


def _rival_groups(attempts: Iterable[Attempt]) -> list[str]:
    """Return the groups of one download that all count a student with these attempts as theirs."""
    names: dict[str, set[str]] = defaultdict(set)
    for one in attempts:
        if one.is_group and one.platform != GRADESCOPE:  # whose export has the members itself
            names[one.folder].add(one.name)
    return sorted({name for own in names.values() if len(own) > 1 for name in own})
