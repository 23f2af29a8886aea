"""Tells one term's record from another's, so that a student who retakes the course starts anew."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime

from dsviz.classroom.record.facts import Attempt, Facts, TermId, digest

MOST_DAYS = 60  # by which a term's first due date may move
_GAP_S = MOST_DAYS * 24 * 60 * 60


def current(facts: Facts) -> TermId | None:
    """Return the newest fact about the term."""
    return max(facts.terms.values(), key=lambda one: (one.time, one.id), default=None)


def began(facts: Facts) -> float:
    """Return when the previous term was put away, or 0 if there was none."""
    return min((one.time for one in facts.terms.values() if one.is_renewed), default=0)


def has_moved(facts: Facts, first_due: str) -> bool:
    """Whether the course's first due date belongs to another term than the record's work."""
    if not (first_due and (facts.attempts or facts.cells)):
        return False
    if (term := current(facts)) and term.first_due:
        return _are_apart(term.first_due, first_due)
    return _ended_before(facts, _seconds(first_due) - _GAP_S)


def all_work(facts: Facts) -> tuple[str, ...]:
    """Return a hash for each file of this term and of those before it."""
    return tuple(sorted(_earlier_work(facts) | set(map(_upload, facts.attempts.values()))))


def is_an_earlier_download(attempts: Iterable[Attempt], facts: Facts) -> bool:
    """A student who retakes the course may hand in the same file, but most of a class does not."""
    if not (earlier := _earlier_work(facts)):
        return False
    uploads = set(map(_upload, attempts))
    old = (uploads & earlier) - set(map(_upload, facts.attempts.values()))
    return 2 * len(old) > len(uploads)


def _earlier_work(facts: Facts) -> set[str]:
    return {one for term in facts.terms.values() for one in term.earlier_work}


def _upload(attempt: Attempt) -> str:
    return digest(attempt.label, attempt.checksum)


def is_another_term(theirs: Facts, ours: Facts, first_due: str) -> bool:
    """Whether a record to merge is another term's. Copies that began apart have different ids."""
    if _ids(theirs) & _ids(ours) or _events(theirs) & _events(ours):
        return False
    if _began_before(theirs, began(ours)) or _began_before(ours, began(theirs)):
        return True
    term = current(theirs)
    if term and term.first_due and first_due:
        return _are_apart(term.first_due, first_due)
    if not (own := _times(ours)):
        return has_moved(theirs, first_due)
    if term is None:
        return _ended_before(theirs, min(own))
    return _ended_before(theirs, min(own) - _GAP_S) or _ended_before(ours, term.time - _GAP_S)


def _ids(facts: Facts) -> set[str]:
    return {one.id for one in facts.terms.values()}


def _events(facts: Facts) -> set[str]:
    """Two terms may have the same student or the same result, but not these, which have times."""
    return {*facts.attempts, *facts.cells, *facts.exports, *facts.decisions}


def _times(facts: Facts) -> list[float]:
    """The oldest releases have kept at most the time that a download stated."""
    times = [one.seen or _seconds(one.time) for one in facts.attempts.values()]
    times += (one.seen for one in facts.cells.values())
    times += (one.time for one in facts.decisions.values())
    return list(filter(None, times))


def _began_before(facts: Facts, renewal: float) -> bool:
    """A copy that was renewed by a command of its own has begun the same new term."""
    is_renewed_too = abs(began(facts) - renewal) <= _GAP_S
    return bool(renewal) and not is_renewed_too and min(_times(facts), default=renewal) < renewal


def _ended_before(facts: Facts, time: float) -> bool:
    return max(_times(facts), default=time) < time


def _are_apart(one: str, other: str) -> bool:
    return abs(date.fromisoformat(one) - date.fromisoformat(other)).days > MOST_DAYS


def _seconds(text: str) -> float:
    return datetime.fromisoformat(text).timestamp() if text else 0
