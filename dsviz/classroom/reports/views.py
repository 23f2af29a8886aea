"""Shows one attempt: as a row of the tables, and as its page of feedback."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from html import escape
from typing import Any

from dsviz.classroom.record.decisions import short
from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.scoring import Scored, Standing, State
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.store import Store
from dsviz.classroom.submissions.folders import safe_name
from dsviz.classroom.workers.feedback import page
from dsviz.classroom.workers.work import unreadable
from dsviz.grading.lab import Result

_HEADER = re.compile(r'<p class="who">.*?(<h1>.*?</h1>)(.*?)(?=<h2>Checks</h2>)', re.DOTALL)
_OUTCOME = re.compile(r'<p class="outcome.*?</p>', re.DOTALL)
_NEW_HEADER = """<p class="who">{who}</p>
{title}
<p class="points"><strong>{points}</strong> of {most} points<meter value="{points}" max="{most}">\
</meter></p>
{outcome}
{notes}
"""
_TOO_LATE = (
    '<p class="outcome failed">Not passed: the late penalty takes it below the pass mark.</p>'
)
_LOST = "The details of this grade are missing. Ask your instructor to grade it again"


def name_of(scored: Scored) -> str:
    """Return a flat name for what belongs to an attempt, unique and readable."""
    attempt = scored.attempt
    unique = digest(scored.work, attempt.who)[:12]
    return "-".join(filter(None, (safe_name(attempt.label), attempt.lab, unique)))


def version_of(scored: Scored) -> str:
    """Return a hash of all that an attempt's page says."""
    result = scored.result.page if scored.result else scored.problem
    about = scored.attempt.label, scored.attempt.file
    return digest(result, about, scored.points, scored.max, scored.late_note)


def distinct_attempts(standings: Standings) -> Iterator[tuple[str, Standing, Scored]]:
    """Yield each attempt with its name once, although a group's is in several standings."""
    names: set[str] = set()
    for standing in standings.by_pair.values():
        for scored in standing.attempts:
            if (name := name_of(scored)) not in names:
                names.add(name)
                yield name, standing, scored


def row_of(name: str, standing: Standing, scored: Scored) -> dict[str, Any]:
    """Return what ``marks.json`` says about an attempt, without its checks and notes."""
    attempt, result, is_marked = scored.attempt, scored.result, scored.points is not None
    status = "marked" if is_marked else "not graded"
    if scored.is_void or attempt.is_ignored:
        status = "ignored"
    row = {
        "student": attempt.label
        if attempt.platform or attempt.is_group
        else standing.student.label,
        "file": attempt.file,
        "lab": attempt.lab,
        "status": status,
        "reason": "voided by the instructor" if scored.is_void else scored.problem,
        "points": scored.points,
        "max": scored.max if is_marked else None,
        "passed": scored.passed,
        "isolation": result.isolation if result else "",
        "feedback": f"feedback/{name}.html" if is_marked else "",
        "attempt": short(scored.work),
        "counts": standing.counts is not None and standing.counts.work == scored.work,
    }
    if scored.timing.is_late:
        row |= {"late": "late", "penalty": scored.penalty}
    for one in standing.under_review:
        if one.work == scored.work:
            row |= {"needs_review": True, "review": one.review}
    if standing.state in (State.BY_HAND, State.ON_PLATFORM):
        row["by_hand"] = standing.points
    return row


class Pages:
    """Reads the large parts of results."""

    def __init__(self, store: Store, policy: Policy) -> None:
        self._store, self._policy = store, policy
        self._part = lru_cache(maxsize=16)(store.blob)  # most pages share the large ones

    def details(self, scored: Scored) -> dict[str, Any]:
        """Return an attempt's checks and notes, of which the first is about its time."""
        details: dict[str, Any] = {"checks": [], "notes": []}
        if scored.attempt.is_zero:
            details["checks"] = _unreadable(scored).to_dict()["checks"]
        elif scored.result and scored.result.details:
            details |= self._store.blob(scored.result.details) or {"notes": [_LOST]}
        if scored.late_note and scored.points is not None:
            details["notes"] = [scored.late_note, *details["notes"]]
        return details

    def html(self, scored: Scored) -> str:
        """Return the stored page under a header with the student's name and today's penalty."""
        parts = [*map(self._part, scored.result.page)] if scored.result else []
        html = "".join(parts) if parts and all(parts) else self._plain_page(scored)
        notes = self.details(scored)["notes"]

        def header(old: re.Match[str]) -> str:
            outcome = found[0] if (found := _OUTCOME.search(old[2])) else ""
            if scored.result and scored.result.margin >= 0 and not scored.passed:
                outcome = _TOO_LATE
            return _NEW_HEADER.format(
                who=escape(f"{scored.attempt.label} · {scored.attempt.file}"),
                title=old[1],
                points=scored.points,
                most=scored.max,
                outcome=outcome,
                notes="\n".join(
                    f'<p class="note">{escape(note[:1].upper() + note[1:])}.</p>' for note in notes
                ),
            )

        html = html.replace(" · </title>", f" · {escape(scored.attempt.label)}</title>", 1)
        return _HEADER.sub(header, html, count=1)

    def _plain_page(self, scored: Scored) -> str:
        lab = scored.attempt.lab
        title = self._policy.labs[lab].title if lab in self._policy.labs else lab
        result = _unreadable(scored) if scored.attempt.is_zero else Result(lab, ())
        html = page(result, title, "", "")
        return html if scored.attempt.is_zero else _OUTCOME.sub("", html)


def _unreadable(scored: Scored) -> Result:
    attempt = scored.attempt
    return unreadable(attempt.lab, scored.max, attempt.problem, attempt.file)
