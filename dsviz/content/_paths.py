"""The paths through the course, as data. ``widgets/kit/paths.js`` follows them."""

from __future__ import annotations

from typing import Any

from dsviz.content import FOLDER, concepts, lessons
from dsviz.content._steps import progress_key, steps_of
from dsviz.content._wording import read

#: The names under which the chosen path, the last step opened and the guided incident are saved.
CHOSEN, POSITION, FIRST_INCIDENT = "path/chosen", "path/position", "path/first-incident"
TIMES = FOLDER / "times.toml"


def catalog() -> dict[str, Any]:
    """Return the `paths`, the default first, and all `steps` by id."""
    data, minutes = read(FOLDER / "paths.toml"), read(TIMES)
    numbered = {
        one.number: {
            "title": f"{one.number} {one.title}",
            "address": one.slug,
            "minutes": minutes.get(one.slug, 0),
        }
        for one in concepts()
        if one.slug in lessons()
    }
    paths = []
    for id, path in data["paths"].items():
        steps = [one for step in path["steps"] for one in (numbered if step == "*" else [step])]
        paths.append({**path, "id": id, "steps": steps})
    pages = {id: _page(page) for id, page in data["pages"].items()}
    return {"paths": paths, "steps": numbered | pages}


def _page(page: dict[str, Any]) -> dict[str, Any]:
    if not (lab := page.get("lab")):
        return dict(page)
    optional = page.get("optional", ())
    done = [progress_key(lab, step) for step in steps_of(lab) if step.id not in optional]
    return {**page, "address": f"../labs/{lab}/{lab}", "done": done}
