"""Shows a standing in nbgrader: in a student's graded copy of a lab, and in the gradebook."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from nbformat.v4 import new_output
from nbgrader.api import Gradebook

from dsviz.classroom.nbgrader.gradebook import ATTEMPT, NEEDS_REVIEW, STAMP
from dsviz.classroom.platforms.gradescope import checks_as_text
from dsviz.classroom.record.decisions import AdjustPoints
from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.scoring import Scored, Standing
from dsviz.classroom.reports.views import Pages, version_of
from dsviz.classroom.workers.feedback import framed
from dsviz.grading.lab import rounded

WHOLE_LAB = "check-all"  # the cell that has the code's points, and the page of feedback


def shown_attempt(standing: Standing | None) -> Scored | None:
    """Return the attempt for the formgrader: the one to review, or else the one that counts."""
    return next(iter(standing.under_review), standing.counts) if standing else None


def metadata_for(standing: Standing, scored: Scored) -> dict[str, Any]:
    """Return what a graded copy says about itself, by which an outdated one is recognized."""
    parts = scored.result.parts if scored.result else ()
    set_by_hand = _points_set_by_hand(standing)
    stamp = digest(version_of(scored), parts, scored.full_penalty, scored.review, set_by_hand)
    return {STAMP: stamp, ATTEMPT: scored.work, NEEDS_REVIEW: bool(standing.under_review)}


def _points_set_by_hand(standing: Standing) -> float | None:
    is_set = standing.is_by_hand and not isinstance(standing.decision, AdjustPoints)
    return standing.points if is_set else None


def fill_cells(
    notebook: Any, cells: dict[str, str], standing: Standing, scored: Scored, pages: Pages
) -> None:
    """Write the outputs that nbgrader reads the points from, and people the reasons.

    `cells` has the graded cell of each part of a result.
    """
    details, parts = pages.details(scored), scored.result.parts if scored.result else ()
    notes = details["notes"]
    if (points := _points_set_by_hand(standing)) is not None:
        notes = [f"Your instructor has set your grade to {points} points", *notes]
    for cell in (one for one in notebook.cells if one.cell_type == "code"):
        cell.outputs, about = [], cell.metadata.get("nbgrader", {})
        if not about.get("grade"):
            continue
        id = about.get("grade_id")
        checks = [one for one in details["checks"] if cells.get(one["name"], WHOLE_LAB) == id]
        text = "\n\n".join(filter(None, (checks_as_text(checks), ". ".join(notes))))
        if id == WHOLE_LAB:
            data = {"text/plain": text, "text/html": framed(pages.html(scored))}
            cell.outputs.append(new_output("display_data", data=data))
        else:
            cell.outputs.append(new_output("stream", name="stdout", text=text + "\n"))
        earned = rounded(sum(got for name, got in parts if cells.get(name, WHOLE_LAB) == id))
        if earned:
            data = {"text/plain": str(min(earned, about["points"]))}
            cell.outputs.append(new_output("execute_result", data=data))
        else:
            cell.outputs.append(
                new_output("error", ename="NoPoints", evalue="0 points", traceback=[])
            )


def save_in_gradebook(url: str, student: str, standing: Standing, scored: Scored) -> None:
    """Store an attempt's time and its whole penalty, which also applies to manual scores."""
    with Gradebook(url) as book:
        notebook = book.find_submission_notebook(standing.lab, standing.lab, student)
        notebook.late_submission_penalty = scored.full_penalty or None
        notebook.assignment.timestamp = in_utc(scored.timing.time)
        if standing.under_review:  # instructors set flags too, so only they remove one
            notebook.flagged = True
        book.db.commit()


def in_utc(time: datetime | None) -> datetime | None:
    """Return a time as nbgrader stores it."""
    return time and time.astimezone(UTC).replace(tzinfo=None)
