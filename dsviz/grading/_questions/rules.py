"""The titles of a lab's rules. `make labs` copies them from its text, which a page cannot read."""

from __future__ import annotations

import json
import re
from pathlib import Path

from dsviz.grading._lab_data import locations
from dsviz.grading.lab import Lab


def place(lab: Lab) -> Path:
    """Return the file that `make labs` writes."""
    return locations.folder_of(lab.slug) / "lab" / "rules.json"


def extracted(notebook: Path) -> str:
    """Return the text of that file: the bold beginning of each item under "The rules"."""
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    text = "\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown")
    section = text.partition("## The rules\n")[2].partition("\n## ")[0]
    items = re.findall(r"^(\d+)\. (?:\*\*(.+?)\*\*|(.+))", section, re.MULTILINE)
    titles = {number: (bold or plain).rstrip(".,:") for number, bold, plain in items}
    return json.dumps(titles, indent=1, ensure_ascii=False) + "\n"


def titles(lab: Lab) -> dict[int, str]:
    """Return the rules that a question offers, which are all but the one about exceptions."""
    stored = json.loads(place(lab).read_text(encoding="utf-8"))
    exceptions = lab.rules["no errors"].number if "no errors" in lab.rules else None
    return {int(number): title for number, title in stored.items() if int(number) != exceptions}
