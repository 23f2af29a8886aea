"""A game day's incident begins with its page and a console, and names its cause only afterward."""

import re
from importlib import import_module
from itertools import permutations

import pytest
from lesson_code_support import cells_of, lesson_code

from dsviz.content import dives
from dsviz.lesson import console, run_book
from dsviz.oncall._conditions import findings

FAULT_WORDS = re.compile(r"crash|power|freez|partition|cut off|kill|disk|clock|hot key|link", re.I)


@pytest.mark.parametrize("dive", dives().values(), ids=list(dives()))
def test_nothing_before_the_debrief_names_the_cause(dive):
    cells = cells_of(f"deep-dives/{dive.slug}/2-game-day")
    order = list(cells)
    periods = import_module(f"dsviz.dives.{dive.questions.parent.name}.runs").INCIDENTS
    for id, about in dive.incidents.items():
        part, asked = id.lower(), run_book(f"{dive.slug}/{id}")
        heading = re.search(r"## Incident.*", cells[part])[0]
        assert not FAULT_WORDS.search(f"{heading} {about.page}")
        assert about.what not in f"{asked.state()}{asked!r}{asked.static()}"
        assert about.what in repr(run_book(f"{dive.slug}/{id}", lost="Nothing."))
        assert f'incident="{dive.slug}/{id}"' in cells[f"{part}-console"]
        assert order.index(f"{part}-console") == order.index(part) + 1
        assert tuple(about.shown) == periods[id][:2]
        follow_up = cells[f"{part}-explain"].partition("</details>")[2].strip()
        if follow_up:
            assert follow_up.startswith("### After the debrief\n")
            assert not FAULT_WORDS.search(re.split(r"[.?]", follow_up)[0])


@pytest.fixture(scope="module", params=list(dives()))
def consoles(request):
    """Return each incident of a dive with its telemetry, from the notebook's own run."""
    slug = request.param
    notebook = f"deep-dives/{slug}/2-game-day"
    code = lesson_code(notebook, *(id for id in cells_of(notebook) if id.startswith("day-run")))
    return [
        (about, console(code.run, scenario=code.day, incident=f"{slug}/{id}").telemetry)
        for id, about in dives()[slug].incidents.items()
    ]


def missing_clues(about, seen):
    def found(clue):
        if clue.get("change"):
            return any(change.details in about._evidence for change in seen.changes)
        return findings(clue, seen, {}, seen.since + clue.get("after", 0))

    return [clue for clue in about._clues if not found(clue)]


def test_every_clue_and_quotation_is_in_its_console(consoles):
    for about, seen in consoles:
        quotations = re.findall("“(.*?)”", about._evidence)
        assert about._clues, about.what
        assert quotations, about.what
        assert not missing_clues(about, seen)
        metrics = [seen.metrics(node) for node in seen.nodes]
        text = str(
            [seen.logs(messages=True), seen.requests(), seen.changes, seen.settings, metrics]
        )
        assert not [one for one in quotations if one not in text]


def test_a_clue_is_missing_from_the_console_of_any_other_incident(consoles):
    for (about, _), (other, seen) in permutations(consoles, 2):
        assert missing_clues(about, seen), (about.what, other.what)
