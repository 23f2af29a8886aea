"""One incident: what a seed makes of a page, and what each action would lead to."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cached_property
from random import Random
from typing import Any, NamedTuple

from dsviz.errors import DsvizError, listed
from dsviz.oncall._commands import Command
from dsviz.oncall._conditions import Finding, findings
from dsviz.oncall._pages import Cause, Page, pages
from dsviz.oncall._script import Groups, Script, expand, touched
from dsviz.oncall._telemetry import Change, Telemetry
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

CHANGES = 3  # in every change log, so that their number says nothing
MOST_DRAWS = 8
STEP_MS = 200
WAIT = "wait"
_CODE = re.compile(r"([a-z-]+)\.(\d{1,9})(?!\d)")


class Outcome(NamedTuple):
    """The run that continued with an action. `costs` say what harm was done."""

    scenario: Scenario
    trace: Trace
    seen: Telemetry
    recovered: bool
    costs: list[str]
    action: str

    @property
    def good(self) -> bool:
        return self.recovered and not self.costs


def cause_of(page: Page, seed: int) -> Cause:
    """Return the cause that a seed chooses. A new cause leaves most seeds with the one they had."""
    return max(page.causes.values(), key=lambda one: Random(f"{page.id}/{seed}/{one.id}").random())


def incident(page: Page, seed: int) -> Incident:
    """Return the incident of a seed: its first draw that fires the alert and has its evidence."""
    for draw in range(MOST_DRAWS):
        if (drawn := Incident(page, seed, draw)).is_fair():
            return drawn
    raise DsvizError(f"the system shrugged off incident {page.id}.{seed}; choose another one")


def from_code(text: str) -> Incident:
    """Return the incident that a code names, or a link that has one."""
    found = _CODE.search(str(text)[:2000].rpartition("incident=")[2].lower())
    if not found or found[1] not in pages():
        raise DsvizError(
            "that is not the code or link of an incident; a code is a page and a number, such as "
            f"{next(iter(pages()))}.4711, and the pages are {listed(pages())}"
        )
    return incident(pages()[found[1]], int(found[2]))


class Incident:
    """A page with its cause, the place and time at which it strikes, and harmless noise."""

    def __init__(self, page: Page, seed: int, draw: int = 0) -> None:
        self.page, self.seed, self.code = page, seed, f"{page.id}.{seed}"
        self.cause = cause = cause_of(page, seed)
        random = Random(f"{self.code}/{draw}")
        self.run_seed = random.randrange(10**6)
        system, groups = page.module.system(random, page.paged_at + page.recovery)
        self._system, self._groups = system, groups
        whole = cause.where in page.places
        self.where = cause.where if whole else random.choice(expand(cause.where, groups))
        self.groups = self.groups_at(self.where)
        self.onset = random.randint(*page.onset)
        self._script = Script(page, system, page.paged_at)
        self._changes = self._add_changes(random)
        if not cause.change:
            self._script.add(cause.events, self.onset, self.groups, random)
        if page.noise:
            at = random.randint(self.onset - 1000, page.paged_at - 500)
            self._script.add(random.choice(page.noise), at, self._with_any(random), random)

    def groups_at(self, place: str) -> Groups:
        """Return the groups of nodes, with `place` as ``$node`` and its peers as ``$peers``."""
        nodes = self._system.nodes
        if place not in nodes:
            return {**self._groups, "node": self._groups.get(place, ()), "peers": ()}
        role = nodes[place].role_name()
        peers = [name for name in nodes if nodes[name].role_name() == role and name != place]
        return {**self._groups, "node": [place], "peers": peers}

    def _with_any(self, random: Random) -> Groups:
        """Add ``$any_NAME``, one node of a group, for the harmless events."""
        chosen = {f"any_{name}": [random.choice(nodes)] for name, nodes in self._groups.items()}
        return {**self._groups, **chosen}

    def _add_changes(self, random: Random) -> list[tuple[Change, list[Command]]]:
        """Schedule the changes. One harmless change is about as close to the onset as the cause."""
        cause, onset = self.cause, self.onset
        guilty = touched(cause.events, self.groups)
        drawn = [(one, self._with_any(random)) for one in self.page.changes]
        # Two changes to the same thing would make it a guess which one to roll back.
        apart = [(one, its) for one, its in drawn if not touched(one["events"], its) & guilty]
        harmless = random.sample(apart, CHANGES - bool(cause.change))
        times = [onset + random.randint(-150, 50)]
        times += [random.randint(max(600, onset - 1500), onset + 800) for _ in harmless[1:]]
        planned = [
            (at, one["note"], one["events"], groups)
            for at, (one, groups) in zip(times, harmless, strict=True)
        ]
        if cause.change:
            planned.append((onset, cause.change, cause.events, self.groups))
        found = []
        for number, (at, note, events, groups) in enumerate(sorted(planned, key=lambda p: p[0]), 1):
            commands = self._script.add(events, at, groups, random)
            found.append((Change(number, at, note, self._script.described(commands)), commands))
        return found

    # What the learner sees and chooses from -------------------------------------------------------

    @cached_property
    def _unattended(self) -> Trace:
        return self._script.scenario().run(self.run_seed)

    @cached_property
    def seen(self) -> Telemetry:
        """The console at the time of the page."""
        return self._telemetry(self._unattended, self._script, self.page.paged_at)

    def _telemetry(self, trace: Trace, script: Script, until: float) -> Telemetry:
        changes = [change for change, _ in self._changes]
        return Telemetry(trace, 0, until, script.settings(until), changes, STEP_MS)

    @property
    def places(self) -> dict[str, str]:
        """Where the problem could be, with labels."""
        return {name: name for name in self._system.nodes} | self.page.places

    @property
    def actions(self) -> dict[str, str]:
        """What the learner can do, with labels. They are the same for every cause of a page."""
        found = {}
        for id, action in self.page.actions.items():
            for node in sorted(expand(action["on"], self._groups)) if "on" in action else [""]:
                found[f"{id} {node}".strip()] = action["label"].format(target=node)
        for number in range(1, CHANGES + 1):
            found[f"roll-back {number}"] = f"Roll back change #{number}"
        return found | {WAIT: "Do nothing, and wait"}

    # What is true ---------------------------------------------------------------------------------

    @property
    def right_places(self) -> list[str]:
        return [self.where, *expand(self.cause.also, self.groups)]

    @property
    def guilty_change(self) -> Change | None:
        return next((one for one, _ in self._changes if one.note == self.cause.change), None)

    def action_for(self, written: Mapping[str, Any]) -> str:
        """Return the id of the action that a cause names as its `fix`, or as `tempting`."""
        if written["action"] == "roll-back":
            assert self.guilty_change is not None
            return f"roll-back {self.guilty_change.number}"
        return " ".join([written["action"], *expand(written.get("on", ()), self.groups)[:1]])

    def evidence(self, cause: Cause, groups: Groups) -> list[list[Finding]]:
        """Return what the console has for each clue of a cause."""
        since = self.onset // STEP_MS * STEP_MS
        return [
            self._change_finding(cause)
            if clue.get("change")
            else findings(clue, self.seen, groups, since + clue.get("after", 0))
            for clue in cause.evidence
        ]

    def _change_finding(self, cause: Cause) -> list[Finding]:
        changes = (one for one in self.seen.changes if one.note == cause.change)
        return [Finding(f"change/{one.number}", str(one)) for one in changes]

    def fires(self, seen: Telemetry) -> bool:
        """Whether the alert fires at the end of what a console shows."""
        return bool(findings(self.page.alert, seen, self._groups, seen.until - self.page.window))

    def is_fair(self) -> bool:
        return self.fires(self.seen) and all(self.evidence(self.cause, self.groups))

    def act(self, action: str) -> Outcome:
        """Continue the run with one of `actions`."""
        if action not in self.actions:
            raise DsvizError(f"there is no action {action!r}; there are {listed(self.actions)}")
        id, _, target = action.partition(" ")
        script, now = self._script.copy(), self.page.paged_at
        if id == "roll-back":
            script.roll_back(self._changes[int(target) - 1][1], now)
        elif id != WAIT:
            others = self.groups_at(target)["peers"]
            groups = {**self._groups, "target": [target], "peers": others}
            script.add(self.page.actions[id]["events"], now, groups, Random(self.code))
        scenario = script.scenario()
        trace = scenario.run(self.run_seed)
        seen = self._telemetry(trace, script, trace.duration)
        costs = [
            cost["text"].format(value=f"{found[0].value:,.0f}")
            for cost in self.page.costs
            if (found := findings(cost, seen, self._groups, now - STEP_MS))
        ]
        return Outcome(scenario, trace, seen, not self.fires(seen), costs, action)

    def worded(self, text: str) -> str:
        """Fill in the names of nodes, as in ``{node}``."""
        return text.format_map({name: listed(nodes) for name, nodes in self.groups.items()})
