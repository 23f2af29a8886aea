"""Each rule's title, and the step that introduces it.

`make labs` copies them from the lab's text, which a page cannot read.
"""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from dsviz.grading._lab_data import locations
from dsviz.grading.lab import Lab


def place(lab: Lab) -> Path:
    """Return the file that `make labs` writes."""
    return locations.folder_of(lab.slug) / "lab" / "rules.json"


def extracted(notebook: Path) -> str:
    """Return the text of that file. A title is the bold beginning of an item under "The rules"."""
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    text = "\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown")
    section = text.partition("## The rules\n")[2].partition("\n## ")[0]
    items = re.findall(r"^(\d+)\. (?:\*\*(.+?)\*\*|(.+))", section, re.MULTILINE)
    rules = {
        number: {"title": (bold or plain).rstrip(".,:"), "step": _first_step(cells, number)}
        for number, bold, plain in items
    }
    return json.dumps(rules, indent=1, ensure_ascii=False) + "\n"


def _first_step(cells: list[dict[str, Any]], rule: str) -> int:
    """Return the number of the first step whose check comes after the text has stated a rule."""
    step = 1
    for cell in cells:
        source = "".join(cell["source"])
        if f"**Rule {rule}.**" in source or "## The rules\n" in source:
            break
        step += cell["id"].startswith("check-") and 'step="' in source
    return step


def _stored(lab: Lab) -> dict[int, dict[str, Any]]:
    if lab.is_declared:
        return {rule.number: {"title": name, "step": 0} for name, rule in lab.rules.items()}
    rules = json.loads(place(lab).read_text(encoding="utf-8"))
    return {int(number): rule for number, rule in rules.items()}


def _introduced_by(lab: Lab, step: int) -> set[int]:
    """Return the rules that the text states before the check of the step with this number."""
    return {number for number, rule in _stored(lab).items() if rule["step"] <= step}


def titles(lab: Lab) -> dict[int, str]:
    """Return the rules that a question offers, which are all but the one about exceptions."""
    exceptions = lab.rules["no errors"].number if "no errors" in lab.rules else None
    return {number: rule["title"] for number, rule in _stored(lab).items() if number != exceptions}
