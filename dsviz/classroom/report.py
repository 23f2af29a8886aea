"""Two offline pages about a class: its report, and one without names or code for a lecture."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from statistics import median
from typing import Any

import jinja2

from dsviz.classroom.many import Row, evidence_path, final_points
from dsviz.classroom.similarity import Group, similar
from dsviz.content._installation import notebooks_of
from dsviz.draw.export import PLAYER_STYLES, player_script
from dsviz.draw.theme import TOKENS
from dsviz.grading._questions.rules import titles
from dsviz.grading.lab import lab_named, lab_names, passing
from dsviz.grading.submission import source_of

MOST_RULES = 5  # per lab
_TEMPLATE = Path(__file__).parent / "templates" / "report.html"


def class_pages(rows: Sequence[Row], out: Path) -> dict[str, bytes]:
    """Return ``report.html`` and ``lecture.html``, for the rows that were graded into `out`."""
    best: dict[str, dict[str, Row]] = {}
    for row in sorted(
        (row for row in rows if row["status"] == "marked"), key=lambda r: r["points"]
    ):
        best.setdefault(row["lab"], {})[row["student"]] = row
    template = jinja2.Template(_TEMPLATE.read_text("utf-8"), autoescape=True, trim_blocks=True)
    values = {
        "labs": [_section(lab, best[lab], out) for lab in lab_names() if lab in best],
        "reviews": [row for row in rows if row.get("needs_review")],
        "tokens": {
            name: "".join(f"--{k}: {v};" for k, v in TOKENS[name].items()) for name in TOKENS
        },
        "player_css": "\n".join(sheet.read_text("utf-8") for sheet in PLAYER_STYLES),
        "script": player_script().replace("</script", "<\\/script"),
    }
    return {
        name: template.render(values, private=private).encode(errors="backslashreplace")
        for name, private in (("report.html", True), ("lecture.html", False))
    }


def _section(slug: str, rows: Mapping[str, Row], out: Path) -> dict[str, Any]:
    lab = lab_named(slug)
    unweighted = (final_points(row) * lab.points / row["max"] for row in rows.values())
    points = [min(max(int(one), 0), lab.points) for one in unweighted]
    evidence = {student: _evidence(out, row) for student, row in rows.items()}
    code = {student: one["code"] for student, one in evidence.items()}
    failed = Counter(
        check.get("label") or check["name"]
        for row in rows.values()
        for check in row["checks"]
        if not check["ok"]
    )
    groups: list[Group] | None
    try:
        groups = similar(slug, code)
    except ImportError:
        groups = None
    return {
        "slug": slug,
        "title": lab.title,
        "students": len(rows),
        "passing": passing(lab.points),
        "passed": sum(got >= passing(lab.points) for got in points),
        "median": median(points),
        "counts": [points.count(got) for got in range(lab.points + 1)],
        "rules": _rules(slug, [one["runs"] for one in evidence.values()]),
        "checks": failed.most_common(),
        "groups": groups,
        "code": code,
    }


def _evidence(out: Path, row: Row) -> dict[str, Any]:
    path = evidence_path(out, row)
    if row["reason"] or not path.exists():  # the file was not a notebook
        return {"code": [], "runs": {}}
    return json.loads(path.read_text("utf-8"))


def _rules(slug: str, runs: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the rules that most students broke, each with the shortest run that shows it."""
    # Slow to import, and a learner's grade loads this module too.
    from nbconvert.filters.markdown_mistune import markdown2html_mistune

    counts = Counter(number for own in runs for number in own)
    texts = rule_texts(slug)
    rules = []
    for number in sorted(counts, key=lambda n: (-counts[n], int(n)))[:MOST_RULES]:
        found = (own[number] for own in runs if number in own)
        run = min(found, key=lambda one: (not one.get("anonymous"), one["events"]))
        rules.append(
            {
                "number": number,
                "students": counts[number],
                "text": markdown2html_mistune(texts.get(int(number), "")),
                "report": run["report"],
                "anonymous": run.get("anonymous"),
                # Without any "<", nothing that a student wrote can end the script element.
                "player": run["player"].replace("<", "\\u003c"),
            }
        )
    return rules


def rule_texts(slug: str) -> dict[int, str]:
    """Return the Markdown of a lab's numbered rules."""
    if (lab := lab_named(slug)).is_declared:
        return titles(lab)
    notebook = json.loads((notebooks_of("labs") / slug / f"{slug}.ipynb").read_text("utf-8"))
    text = "\n\n".join(source_of(c) for c in notebook["cells"] if c["cell_type"] == "markdown")
    section = text.partition("## The rules")[2].partition("\n## ")[0]
    items = re.findall(r"^(\d+)\. (.*(?:\n +.*)*)", section, re.MULTILINE)
    return {int(number): rule for number, rule in items}
