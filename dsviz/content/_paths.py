"""The paths through the course, as data. ``widgets/kit/paths.js`` follows them."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from dsviz.content import FOLDER, concepts, lessons
from dsviz.content._steps import progress_key, steps_of
from dsviz.content._wording import read

#: The names under which the chosen path, the last step opened and the guided incident are saved.
CHOSEN, POSITION, FIRST_INCIDENT = "path/chosen", "path/position", "path/first-incident"
TIMES = FOLDER / "times.toml"
#: Only a class's student package has this file. See docs/formats.md.
CLASS = FOLDER.parent / "class.json"


def class_data() -> dict[str, Any]:
    """Return what a class has added to this package: its `title`, `steps` and changed `labs`."""
    return json.loads(CLASS.read_bytes()) if CLASS.exists() else {}


def catalog(of_class: Mapping[str, Any] | None = None) -> dict[str, Any]:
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
    known, of_class = numbered | pages, class_data() if of_class is None else of_class
    if of_class.get("steps"):
        ids = ["start", *(_class_step(known, one) for one in of_class["steps"])]
        about = "The lessons and labs of your class, in their order."
        paths.insert(0, {"id": "class", "title": of_class["title"], "about": about, "steps": ids})
    return {"paths": paths, "steps": known}


def _class_step(steps: dict[str, Any], step: dict[str, Any]) -> str:
    """Return the id of a class's step, after adding it to `steps` if it is a lab."""
    if "lesson" in step:
        return str(step["lesson"])[:2]
    id = next((id for id in steps if steps[id].get("lab") == step["lab"]), f"lab-{step['lab']}")
    steps[id] = steps.get(id, _page(step)) | step
    return id


def _page(page: dict[str, Any]) -> dict[str, Any]:
    if not (lab := page.get("lab")):
        return dict(page)
    optional = page.get("optional", ())
    done = [progress_key(lab, step) for step in steps_of(lab) if step.id not in optional]
    return {"address": f"../labs/{lab}/{lab}", "done": done, **page}
