"""Makes the zips of feedback that Canvas and Moodle take. Each has one command's new pages."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from functools import partial

from dsviz.classroom.platforms.packed import zipped
from dsviz.classroom.record.deadlines import Pair
from dsviz.classroom.record.exports import file_names
from dsviz.classroom.record.facts import Attempt, Delivery, Facts, digest
from dsviz.classroom.record.names import ANONYMOUS, CANVAS
from dsviz.classroom.record.scoring import Scored, State
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.reports.canvas_files import as_type_of
from dsviz.classroom.reports.derived import Derived
from dsviz.classroom.reports.views import Pages, version_of

_MENUS = {
    "canvas": "Canvas's 'Re-Upload Submissions'",
    # A page of feedback changes the grade's time, and Moodle then skips that row of a worksheet.
    "moodle": "Moodle's 'Upload multiple feedback files in a zip', after the grades",
}


def menu_for(file: str) -> str:
    """Return where on its platform a zip is uploaded."""
    return _MENUS[file.partition("-")[0]]


def new_deliveries(facts: Facts, standings: Standings, now: float) -> Iterator[Delivery]:
    """Yield a delivery for each final page that no zip has yet."""
    students = standings.students
    uploads: dict[Pair, Attempt] = {}  # the newest, to which a platform attaches the feedback
    for attempt in students.attempts:
        if attempt.feedback_as and attempt.assignment == attempt.lab and not attempt.is_ignored:
            uploads.update({(one, attempt.lab): attempt for one in students.members(attempt)})
    latest: dict[object, str] = {}
    files: dict[str, set[object]] = defaultdict(set)
    for delivery in sorted(facts.deliveries.values(), key=lambda one: one.time):
        latest[students.of(delivery.who), delivery.lab, delivery.name] = delivery.version
        files[delivery.file].add(students.of(delivery.who))

    zips: dict[tuple[str, ...], list[tuple[Pair, str, Scored]]] = defaultdict(list)
    for pair, upload in uploads.items():
        standing = standings.by_pair[pair]
        counts = standing.counts
        # A page has the grader's points, so it would contradict those that were set by hand.
        if counts is None or standing.state == State.REVIEW or standing.points != counts.points:
            continue
        platform = "canvas" if upload.platform in (CANVAS, ANONYMOUS) else "moodle"
        for name in upload.feedback_as:
            if latest.get((*pair, name)) != version_of(counts):
                zips[platform, "feedback", upload.section, upload.lab].append((pair, name, counts))
    for parts, pages in sorted(zips.items()):
        own = {student for (student, _), _, _ in pages}
        # A zip keeps its name if it only brings newer pages for everyone who was in it.
        file = next(name for name in file_names(parts, ".zip") if files[name] <= own)
        files[file] |= own
        for (student, lab), name, scored in pages:
            who = student.identities[0]
            yield Delivery(who, lab, scored.work, version_of(scored), file, name, now)


def write_zips(facts: Facts, standings: Standings, pages: Pages, derived: Derived) -> None:
    """Make sure that each zip is there. One that is made again has today's version of its pages."""
    latest: dict[tuple[str, object], float] = {}
    for one in facts.deliveries.values():
        key = one.file, standings.students.of(one.who)
        latest[key] = max(one.time, latest.get(key, 0))
    zips: dict[str, dict[str, tuple[str, Scored]]] = defaultdict(dict)
    for id, one in sorted(facts.deliveries.items()):
        student = standings.students.of(one.who)
        standing = standings.by_pair.get((student, one.lab)) if student else None
        for scored in standing.attempts if standing else ():
            is_current = scored.work == one.work and one.time == latest[one.file, student]
            if is_current and scored.points is not None and not scored.is_void:
                zips[one.file][one.name] = id, scored
    for file, contents in zips.items():
        ids = sorted(id for id, _ in contents.values())
        derived.ensure(file, digest(ids), partial(_zip, file, contents, pages))


def _zip(file: str, contents: dict[str, tuple[str, Scored]], pages: Pages) -> bytes:
    files = {}
    for name, (_, scored) in sorted(contents.items()):
        files[name] = pages.html(scored).encode(errors="backslashreplace")
        if file.startswith("canvas"):
            row = {"lab": scored.attempt.lab, "points": scored.points, "max": scored.max}
            files[name] = as_type_of(name, row | pages.details(scored), files[name])
    return zipped(files)
