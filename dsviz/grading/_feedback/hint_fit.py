"""Decides whether a hint fits a failure. See docs/grader.md.

A hint is written with some mistakes in mind, but other bugs fail the same run. ``make matrix``
takes the wrong answers that quote a hint, and records in ``lab/hints.toml`` which
property they violate and which methods they change. A failure of another kind gets no hint.
"""

from __future__ import annotations

import tomllib
from collections.abc import Collection
from functools import cache
from pathlib import Path
from typing import Any

from dsviz.content import _wording
from dsviz.content._steps import folder_of
from dsviz.grading._diagnosis.dependencies import owner
from dsviz.grading.lab import Cause, Failure, Lab

#: By hint and by violated property, the methods that the wrong answers change.
Evidence = dict[str, dict[str, list[str]]]

KEY_LENGTH = 60


def key_of(lab: Lab, hint: str) -> str:
    """Return a hint's id, or else its beginning if the lab computes or borrows it."""
    start = hint[:KEY_LENGTH].rstrip()
    ids = (id for id, text in hints_of(lab).items() if text[:KEY_LENGTH].rstrip() == start)
    return next(ids, start)


def hints_of(lab: Lab) -> dict[str, str]:
    """Return a lab's hints by id. The id of a rule's hint is "rule: " and the property's name."""
    path = folder_of(lab.slug) / "lab" / _wording.FEEDBACK
    texts: dict[str, Any] = _wording.read(path) if path.is_file() else {}
    rules = {f"rule: {name}": rule.hint for name, rule in lab.rules.items() if rule.hint}
    situations = texts.get("situations", {})
    advice = {id: entry["advice"] for id, entry in situations.items() if "advice" in entry}
    return rules | advice | texts.get("hints", {})


def path_of(slug: str) -> Path:
    """Return where a lab's evidence is stored."""
    return folder_of(slug) / "lab" / "hints.toml"


@cache
def _evidence(slug: str) -> Evidence | None:
    path = path_of(slug)
    return tomllib.loads(path.read_text(encoding="utf-8")) if path.is_file() else None


def fits(hint: str, failure: Failure, cause: Cause | None) -> bool:
    """Whether to show a hint for this failure, whose cause may be unknown."""
    lab, verdict = failure.lab, failure.verdict
    evidence = _evidence(lab.slug) if lab._guide else None
    if evidence is None:
        return True
    known = evidence.get(key_of(lab, hint))
    if cause is None and known is None:
        # In a graded check, a bug of any step can fail a situation that was written for another.
        return hint != failure.case.advice or bool(failure.check.step)
    if cause is None:
        return verdict.check in (known or {})
    return is_confirmed(lab, hint, verdict.check, (cause.part, *cause.helpers))


def is_confirmed(lab: Lab, hint: str, violated: str, blamed: Collection[str]) -> bool:
    """Whether a wrong answer with this hint violates this property and changes a blamed part."""
    changed = (_evidence(lab.slug) or {}).get(key_of(lab, hint), {}).get(violated, ())
    return any(part in blamed or owner(part) in blamed for part in changed)
