"""Grades the attempts that lack a current result, from their stored notebooks."""

from __future__ import annotations

import hmac
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from dsviz.classroom.record.facts import Result
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.scoring import Scored, Standing, State
from dsviz.classroom.record.store import Additions, Store
from dsviz.classroom.submissions.copies import REVIEW_NOTE, is_reference
from dsviz.classroom.workers.many import Row
from dsviz.classroom.workers.work import Task, not_graded, task_of
from dsviz.errors import DsvizError
from dsviz.grading._fingerprint import fingerprint
from dsviz.grading._lab_data.custom import OTHER_VERSION
from dsviz.grading.lab import Lab, lab_named, passing, rounded
from dsviz.grading.submission import Submission, submitted

#: Grades tasks, and yields the position of each with its outcome as soon as that is there.
Runner = Callable[[Sequence[Task]], Iterable[tuple[int, Row]]]

_DETAILS = ("checks", "notes", "thorough")
_SHARED_PARTS = re.compile(r'(?=<style>|<main>|<script type="module">)')
_LOST = "its stored notebook is damaged or missing; grade its download again"


@dataclass(frozen=True)
class Grader:
    """How this command grades. With `regrade`, it repeats what another version or secret graded."""

    secret: str
    thorough: bool = True
    sandboxed: bool = True
    regrade: bool = False

    @property
    def tag(self) -> str:
        """What results say about the secret."""
        return hmac.digest(self.secret.encode(), b"results", "sha256").hex()[:12]

    def task_of(self, submission: Submission) -> Task:
        """Return what a worker gets."""
        return task_of(submission, self.secret, self.thorough, self.sandboxed)


def pending(
    standings: Iterable[Standing], store: Store, policy: Policy, grader: Grader
) -> dict[tuple[str, str], int]:
    """Return each work and lab that has to be graded, with the generation of its new result."""
    found = {}
    for standing in (one for one in standings if one.lab in policy.labs):
        for scored in standing.attempts:
            if scored.is_void or scored.attempt.problem:
                continue
            if scored.attempt.is_migrated and not store.has_blob(scored.work):
                continue
            result, key = scored.result, (scored.work, standing.lab)
            if result is None or result.basis != policy.labs[standing.lab].basis:
                found[key] = 0
            elif not store.has_blob(scored.work):
                continue
            elif _is_to_be_replaced(result, store, grader):
                found[key] = result.generation + 1
            elif _is_worth_another_try(scored, standing):
                found[key] = result.generation
    return found


def _is_to_be_replaced(result: Result, store: Store, grader: Grader) -> bool:
    if result.failure:
        return False
    if grader.regrade and (result.secret, result.grader) != (grader.tag, fingerprint()):
        return True
    was_exposed = grader.sandboxed and result.isolation not in ("", "bubblewrap")
    return was_exposed or not all(map(store.has_blob, result.blobs))


def _is_worth_another_try(scored: Scored, standing: Standing) -> bool:
    """A faster or less busy machine may succeed, unless the instructor has settled the grade."""
    assert scored.result is not None
    if scored.result.failure:
        return standing.state not in (State.BY_HAND, State.ON_PLATFORM)
    is_open = any(one.work == scored.work for one in standing.under_review)
    return scored.result.is_incomplete and is_open


def grade_all(
    wanted: Mapping[tuple[str, str], int], store: Store, policy: Policy, grader: Grader, run: Runner
) -> None:
    """Store each result as soon as it is there, so that an interruption loses none."""
    tasks: list[Task] = []
    begun: list[tuple[Result, bool]] = []
    for (work, lab), generation in wanted.items():
        result = Result(work, lab, policy.labs[lab].basis, grader.tag, fingerprint(), generation)
        try:
            submission = stored_submission(store, work, lab)
        except DsvizError as error:
            _store(result, not_graded(str(error)), store)
        else:
            tasks.append(grader.task_of(submission))
            begun.append((result, is_reference(submission)))
    for place, row in run(tasks):
        result, is_a_copy = begun[place]
        _store(replace(result, review=REVIEW_NOTE) if is_a_copy else result, row, store)


def stored_submission(store: Store, work: str, lab: str) -> Submission:
    """Read a stored notebook for the lab as it is now. Raises DsvizError."""
    if (notebook := store.blob(work)) is None:
        raise DsvizError(_LOST)
    return submitted(notebook, lab_named(lab))


def _store(result: Result, row: Row, store: Store) -> None:
    new = Additions()
    if row["status"] == "marked":
        result = with_marks(result, row, lab_named(result.lab), new)
    else:
        result = replace(result, failure=row["reason"])
    new.add(result)
    store.add_all(new)


def with_marks(result: Result, row: Mapping[str, Any], lab: Lab | None, new: Additions) -> Result:
    """Return a result with the marks in a row, whose large parts are added to `new` as blobs."""
    checks = row["checks"]
    earned, most = (sum(check[key] for check in checks) for key in ("points", "max"))
    review = result.review
    if row.get("needs_review") and not review:
        is_from_another_version = OTHER_VERSION in row["notes"] and 4 * earned <= row["max"]
        review = OTHER_VERSION if is_from_another_version else row["notes"][0]
    return replace(
        result,
        points=row["points"],
        max=row["max"],
        parts=tuple(sorted(_parts(checks, lab).items())),
        margin=rounded((earned - passing(most)) * row["max"] / most) if most else -1,
        summary=row["reason"] or _summary(checks),
        review=review[:1].upper() + review[1:],
        is_incomplete=row.get("incomplete", False),
        isolation=row.get("isolation", ""),
        details=new.add_blob({key: row[key] for key in _DETAILS if key in row}),
        page=tuple(map(new.add_blob, _page_parts(row.get("html", "")))),
        evidence=new.add_blob(row["evidence"]) if row.get("evidence") else "",
    )


def _page_parts(html: str) -> Iterator[str]:
    return filter(None, _SHARED_PARTS.split(html))


def _parts(checks: Sequence[Mapping[str, Any]], lab: Lab | None) -> dict[str, float]:
    questions = {one.name for one in lab.questions} if lab else set()
    parts: Counter[str] = Counter()
    for check in checks:
        weight = lab._custom.weight(check["name"]) if lab else 1
        parts[check["name"] if check["name"] in questions else ""] += check["points"] * weight
    return {name: rounded(points) for name, points in parts.items()}


def _summary(checks: Sequence[Mapping[str, Any]]) -> str:
    """Name the first rule that is broken, or else what the first failed check says."""
    failed = [check for check in checks if not check["ok"]]
    for report in (check["report"] for check in failed if "report" in check):
        if report["rule"]:
            return f"rule {report['rule']} is broken ({report['title']}): {report['violation']}"
    return str(failed[0]["sentence"]) if failed else "every check passed"
