"""What a course folder changes for its students, in their package and on their site."""

import json
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from dsviz.classroom.course.folder import Course, course_in
from dsviz.classroom.record.term import FILE, VERSION
from dsviz.content._installation import notebooks_of
from dsviz.grading.submission import source_of


@dataclass(frozen=True)
class Edition:
    """`labs` has the changed and the added notebooks, and `pictures` what they show, by path.

    `data` has the term.
    """

    labs: dict[str, bytes] = field(default_factory=dict)
    data: dict[str, Any] = field(default_factory=dict)
    pictures: dict[str, bytes] = field(default_factory=dict)


def edition_in(folder: Path, file: str = FILE) -> Edition:
    """Return the edition of the course in a folder, if there is one. Raises DsvizError."""
    with course_in(folder, file) as course:
        return _edition(course) if course else Edition()


def _edition(course: Course) -> Edition:
    term = course.term
    steps = term.steps if term else []
    unlisted = [slug for slug in course.own if ("lab", slug) not in steps]
    for slug in unlisted:
        print(f"Left out source/{slug}, which {FILE} does not list.", file=sys.stderr)
    handouts = {slug: course.handout(slug) for slug in course.names if slug not in unlisted}
    changed = {slug: notebook for slug, notebook in handouts.items() if notebook}
    for slug in changed:
        course.require_ready(slug)

    def lab(slug: str) -> dict[str, Any]:
        ours = notebooks_of("labs") / slug / f"{slug}.ipynb"
        cells = (changed.get(slug) or json.loads(ours.read_bytes()))["cells"]
        texts = (source_of(cell) for cell in cells if cell["cell_type"] == "markdown")
        step = {"lab": slug, "title": [*re.findall(r"(?m)^# (.+)", "\n".join(texts)), slug][0]}
        due = {}
        if term and slug in term.due:
            due = {"due": term.in_words(term.due[slug]), "due_at": term.due[slug].isoformat()}
        return step | due | ({"done": [f"{slug}/lab/all"]} if slug in course.own else {})

    data = {
        "version": VERSION,
        "title": term.title if term else "",
        "steps": [lab(name) if kind == "lab" else {kind: name} for kind, name in steps],
        "labs": [*changed],
    }
    texts = {f"labs/{s}/{s}.ipynb": json.dumps(one, indent=1) + "\n" for s, one in changed.items()}
    pictures = {
        f"labs/{slug}/{name}": path.read_bytes()
        for slug in changed
        for name, path in course.pictures(slug).items()
    }
    return Edition({name: text.encode() for name, text in texts.items()}, data, pictures)
