"""The widget that pages the learner, takes their answer, and debriefs them."""

from __future__ import annotations

import secrets
import tomllib
from collections.abc import Callable
from pathlib import Path
from typing import Any

from dsviz.answers import keep, kept
from dsviz.content._paths import FIRST_INCIDENT
from dsviz.errors import DsvizError, listed
from dsviz.oncall._console import SCRIPTS, STYLE
from dsviz.oncall._debrief import Answer, debrief, is_solved, stops
from dsviz.oncall._incident import Incident, Outcome, cause_of, from_code, incident
from dsviz.oncall._pages import Page, pages, solved_key
from dsviz.oncall._script import expand
from dsviz.oncall._telemetry import Telemetry
from dsviz.widgets._with_player import WithPlayer
from dsviz.widgets.kit.base import Kit, script
from dsviz.widgets.player import Player

GUIDED = "first"
SEEDS = 100_000


def guided() -> dict[str, Any]:
    """Return the `code` of the guided incident, and its `steps`."""
    return tomllib.loads(Path(__file__).with_name("first.toml").read_text(encoding="utf-8"))


def solved_causes(page: Page) -> set[str]:
    saved = kept(solved_key(page, ""))
    return {cause for cause in page.causes if saved.get(solved_key(page, cause)) is True}


def fresh_seed(page: Page) -> int:
    """Return a random seed. It favors unsolved causes, but not so much that one can count on it."""
    solved = solved_causes(page)
    seeds = [secrets.randbelow(SEEDS) for _ in range(2)]
    return min(seeds, key=lambda seed: cause_of(page, seed).id in solved)


class Desk(Kit):
    """The list of pages, or one incident. `play` is called with the run to show, or with None."""

    _esm = script(*SCRIPTS, "on_call_answer", "on_call")
    _css = STYLE
    verbs = ("begin", "follow", "act", "again", "leave", "_restore")

    def __init__(self, code: str, play: Callable[[Incident | None, Outcome | None], None]) -> None:
        self._play = play
        self._steps = guided()["steps"] if code == GUIDED else []
        code = guided()["code"] if code == GUIDED else code
        self._incident = from_code(code) if code else None
        self._done: tuple[Answer, Outcome] | None = None
        self._debriefed: set[str] = set()  # a second try at these does not count
        self._counts = False  # whether the last answer could add to the tally
        super().__init__()

    def begin(self, id: Any = None) -> None:
        """Begin a new incident, on one page or on any."""
        if id is not None and id not in list(pages()):
            raise DsvizError(f"there is no page {id!r}; there are {listed(pages())}")
        page = pages()[id or secrets.choice(list(pages()))]
        self._show(incident(page, fresh_seed(page)))

    def follow(self, code: Any) -> None:
        self._show(from_code(code))

    def _restore(self, bookmark: Any) -> None:
        """Reopen the unfinished incident that the extension has kept in this cell's metadata."""
        if self._incident is None:
            self.follow(bookmark)

    def again(self) -> None:
        self._show(self._incident)

    def leave(self) -> None:
        self._show(None)

    def act(self, where: Any, what: Any, pins: Any, action: Any) -> None:
        """Continue the run with an action, and judge the answer."""
        current = self._incident
        if current is None or self._done:
            return
        if where not in list(current.places) or what not in current.page.explanations:
            raise DsvizError("Say where the problem is and what it is first.")
        if not isinstance(pins, list) or not pins:
            raise DsvizError("Pin at least one piece of evidence first.")
        if action not in list(current.actions):
            raise DsvizError("Choose what to do first.")
        answer, outcome = Answer(where, what, pins, action), current.act(action)
        if self._steps:
            keep(FIRST_INCIDENT, True)
        self._counts = not self._steps and current.code not in self._debriefed
        if self._counts and is_solved(current, answer, outcome):
            keep(solved_key(current.page, current.cause.id), True)
        self._done = answer, outcome
        self._debriefed.add(current.code)
        self._play(current, outcome)

    def _show(self, chosen: Incident | None) -> None:
        self._incident, self._done = chosen, None
        self._play(None, None)

    @property
    def telemetry(self) -> Telemetry:
        if self._incident is None:
            raise DsvizError("there is no incident yet; press “Page me” first")
        return self._done[1].seen if self._done else self._incident.seen

    def state(self) -> dict[str, Any]:
        current = self._incident
        if current is None:
            every = pages().values()
            rows = [[p.id, p.title, len(solved_causes(p)), len(p.causes)] for p in every]
            return {"pages": rows, "bookmark": None}
        page, groups = current.page, current.groups_at("")
        charts = [[expand(nodes, groups), name] for nodes, name in page.dashboard]
        return {
            "code": current.code,
            "bookmark": None if self._steps or current.code in self._debriefed else current.code,
            "page": page.text,
            "about": page.about,
            "paged_at": page.paged_at,
            "dashboard": [[sorted(nodes), name] for nodes, name in charts],
            "seen": self.telemetry._for_javascript(),
            "places": list(current.places.items()),
            "explanations": page.explanations,
            "actions": list(current.actions.items()),
            "hints": current.cause.hints,
            "steps": [{key: current.worded(step[key]) for key in step} for step in self._steps],
            "counts": self._counts,
            "debrief": self._done and debrief(current, *self._done),
        }

    def __repr__(self) -> str:
        if self._incident is None:
            return "On call. Run this cell to be paged."
        return f"Paged: {self._incident.page.text}"


class Pager(WithPlayer):
    """An incident's console, and after the learner's action a player with what really happened."""

    def __init__(self, code: str = "") -> None:
        self._desk = Desk(code, self._play)
        super().__init__(self._desk)

    @property
    def telemetry(self) -> Telemetry:
        """What the console shows now, for Python."""
        return self._desk.telemetry

    def _play(self, current: Incident | None, outcome: Outcome | None) -> None:
        player = None
        if current and outcome:
            title, seed = "What really happened", current.run_seed
            player = Player(outcome.scenario, seed, title=title, stops=stops(current, outcome))
        self._show(player)
