"""Two offline pages about a class: its report, and one without names or code for a lecture."""

from __future__ import annotations

import json
import re
from base64 import b64decode, b64encode
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from functools import cache, partial
from importlib.util import find_spec
from pathlib import Path
from statistics import median
from typing import Any

import jinja2

from dsviz._prose import as_markdown
from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.policy import Policy
from dsviz.classroom.record.scoring import Scored, Standing, State
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.store import Store
from dsviz.classroom.reports.derived import Derived
from dsviz.classroom.reports.similarity import fingerprints, similar
from dsviz.classroom.reports.views import Pages, name_of
from dsviz.classroom.workers.evidence import is_anonymous
from dsviz.content._installation import notebooks_of
from dsviz.draw.export import PLAYER_STYLES, player_script
from dsviz.draw.theme import TOKENS
from dsviz.grading._fingerprint import fingerprint
from dsviz.grading._questions.rules import titles
from dsviz.grading.lab import lab_named, passing
from dsviz.grading.submission import source_of

MOST_RULES = 5  # per lab
MOST_SHOWN = 10  # submissions of one group of similar ones, whose code is shown
_TEMPLATE = Path(__file__).parent / "templates" / "report.html"


def write_reports(
    standings: Standings, policy: Policy, store: Store, pages: Pages, derived: Derived
) -> None:
    """Write ``report.html`` and ``lecture.html``. Only a lab that has changed is analyzed again."""
    by_lab: dict[str, list[Standing]] = defaultdict(list)
    for standing in standings.by_pair.values():
        if standing.lab in policy.labs and _shown(standing):
            by_lab[standing.lab].append(standing)
    sections = [_Section(lab, by_lab[lab], store, pages, derived).data() for lab in sorted(by_lab)]
    values = {
        "labs": sections,
        "reviews": [
            _review(one) for one in standings.by_pair.values() if one.state == State.REVIEW
        ],
        "tokens": {
            name: "".join(f"--{k}: {v};" for k, v in TOKENS[name].items()) for name in TOKENS
        },
        "player_css": "\n".join(sheet.read_text("utf-8") for sheet in PLAYER_STYLES),
        "script": player_script().replace("</script", "<\\/script"),
    }
    for name, private in (("report.html", True), ("lecture.html", False)):
        derived.put(
            name, _template().render(values, private=private).encode(errors="backslashreplace")
        )


@cache
def _template() -> jinja2.Template:
    return jinja2.Environment(autoescape=True, trim_blocks=True).from_string(
        _TEMPLATE.read_text("utf-8")
    )


def _shown(standing: Standing) -> Scored | None:
    """Return the attempt that counts, or else one that may."""
    return standing.counts or next(iter(standing.under_review), None)


def _review(standing: Standing) -> dict[str, Any]:
    about = {"student": standing.student.label, "lab": standing.lab, "reason": standing.reason}
    if not standing.under_review:
        return about
    scored = standing.under_review[0]
    return about | {
        "points": scored.points,
        "max": scored.max,
        "file": scored.attempt.file,
        "feedback": f"feedback/{name_of(scored)}.html",
    }


class _Section:
    """What the pages say about one lab."""

    def __init__(
        self, slug: str, standings: Sequence[Standing], store: Store, pages: Pages, derived: Derived
    ) -> None:
        self._lab, self._store, self._pages, self._derived = lab_named(slug), store, pages, derived
        self._points: list[float] = []
        self._attempts: dict[str, Scored] = {}  # by student or group
        self._authors: dict[str, str] = defaultdict(str)  # by work
        for standing in standings:
            scored = _shown(standing)
            assert scored is not None
            points = scored.points if standing.points is None else standing.points
            unweighted = round((points or 0) * self._lab.points / standing.max, 2)
            self._points.append(min(unweighted, self._lab.points))
            label = scored.attempt.label if scored.attempt.is_group else standing.student.label
            self._attempts[label] = scored
            self._authors[scored.work] += f" {label} {standing.student.name}"
        self._evidence = {
            label: one.result.evidence if one.result else ""
            for label, one in self._attempts.items()
        }

    def data(self) -> dict[str, Any]:
        slug, derived = self._lab.slug, self._derived
        can_compare = find_spec("copydetect") is not None
        prints = f"cache/fingerprints-{slug}.json"
        if can_compare:
            key = digest(sorted(self._evidence.values()))
            derived.ensure(prints, key, partial(self._fingerprints, prints))
        details = [one.result.details for one in self._attempts.values() if one.result]
        key = digest(
            self._points, self._evidence, details, self._authors, can_compare, fingerprint()
        )
        name = f"cache/report-{slug}.json"
        derived.ensure(name, key, lambda: json.dumps(self._analyzed(derived.read(prints))).encode())
        return dict(json.loads(derived.read(name) or b"{}")) | {"title": self._lab.title}

    def _fingerprints(self, name: str) -> bytes:
        """Return the fingerprints of each submission, of which those in the old file are reused."""
        old = json.loads(self._derived.read(name) or b"{}")
        return json.dumps(
            {
                id: old[id] if id in old else b64encode(fingerprints(self._code(id))).decode()
                for id in sorted({*self._evidence.values()})
            }
        ).encode()

    def _code(self, evidence: str) -> list[str]:
        return list((self._store.blob(evidence) or {"code": []})["code"])

    def _analyzed(self, prints: bytes | None) -> dict[str, Any]:
        lab, points = self._lab, self._points
        failed = Counter(
            check.get("label") or check["name"]
            for scored in self._attempts.values()
            for check in self._pages.details(scored)["checks"]
            if not check["ok"]
        )
        return {
            "slug": lab.slug,
            "students": len(points),
            "submissions": len(self._attempts),
            "passing": passing(lab.points),
            "passed": sum(got >= passing(lab.points) for got in points),
            "median": median(points),
            "counts": [[*map(int, points)].count(got) for got in range(lab.points + 1)],
            "rules": self._rules(),
            "checks": failed.most_common(),
            "groups": None if prints is None else self._groups(json.loads(prints)),
        }

    def _groups(self, prints: Mapping[str, str]) -> list[dict[str, Any]]:
        own = {label: b64decode(prints[id]) for label, id in self._evidence.items()}
        return [
            group._asdict()
            | {
                "code": {
                    one: self._code(self._evidence[one]) for one in group.students[:MOST_SHOWN]
                }
            }
            for group in similar(self._lab.slug, own)
        ]

    def _rules(self) -> list[dict[str, Any]]:
        """Return the rules that most students broke, each with the shortest run that shows it."""
        counts: Counter[str] = Counter()
        shortest: dict[str, dict[str, Any]] = {}
        for label, scored in self._attempts.items():
            for number, run in (
                (self._store.blob(self._evidence[label]) or {}).get("runs", {}).items()
            ):
                counts[number] += 1
                run["anonymous"] = is_anonymous(run, self._authors[scored.work])
                shortest[number] = min(
                    (shortest.get(number, run), run),
                    key=lambda one: (not one["anonymous"], one["events"]),
                )
        if not counts:
            return []
        # Slow to import, and a learner's grade loads this module too.
        from nbconvert.filters.markdown_mistune import markdown2html_mistune

        texts = rule_texts(self._lab.slug)
        return [
            {
                "number": number,
                "students": counts[number],
                "text": markdown2html_mistune(texts.get(int(number), "")),
                "report": shortest[number]["report"],
                "anonymous": shortest[number]["anonymous"],
                # Without any "<", nothing that a student wrote can end the script element.
                "player": shortest[number]["player"].replace("<", "\\u003c"),
            }
            for number in sorted(counts, key=lambda n: (-counts[n], int(n)))[:MOST_RULES]
        ]


def rule_texts(slug: str) -> dict[int, str]:
    """Return the Markdown of a lab's numbered rules."""
    if (lab := lab_named(slug)).is_declared:
        return {number: as_markdown(name) for number, name in titles(lab).items()}
    notebook = json.loads((notebooks_of("labs") / slug / f"{slug}.ipynb").read_text("utf-8"))
    text = "\n\n".join(source_of(c) for c in notebook["cells"] if c["cell_type"] == "markdown")
    section = text.partition("## The rules")[2].partition("\n## ")[0]
    items = re.findall(r"^(\d+)\. (.*(?:\n +.*)*)", section, re.MULTILINE)
    return {int(number): rule for number, rule in items}
