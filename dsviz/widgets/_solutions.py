"""Shows a mission's solution in a playground, and brings the learner's own run back."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from dsviz.sim.faults import fault_from_dict
from dsviz.widgets.branches import Branches
from dsviz.widgets.controls import Playground, _called
from dsviz.widgets.kit.settings import _first, called
from dsviz.widgets.menus import menus

#: The `settings` that differ from the defaults, and the `faults` as the menus send them.
Solution = Mapping[str, Any]


def _settings(play: Playground, solution: Solution) -> dict[str, Any]:
    defaults = {name: _first(spec) for name, spec in play.settings._controls.items()}
    return defaults | solution.get("settings", {})


def show(play: Playground, solution: Solution) -> None:
    """Replace the settings, faults and seed, and go to the first fault."""
    player, faults = play.player, [*map(fault_from_dict, solution.get("faults", ()))]
    player._branches = Branches(player._branches.script, 0)
    play.set(**_settings(play, solution))
    if faults:
        opening = {"at": min(one.at for one in faults), "scene": player._revision + 1}
        player._settings = player._settings | opening
        player._change((*player.faults, *faults), "")


def remember(play: Playground) -> Callable[[], None]:
    """Return a function that restores the playground as it is now, including its undo history."""
    settings, player = play.settings, play.player
    own = settings.values, settings.rows, settings._before, play._scenario, play._applied
    run = player._kept()

    def restore() -> None:
        settings.values, settings.rows, settings._before, play._scenario, play._applied = own
        settings.refresh()
        # The time stays, because that is where the solution's fault has to be entered.
        run["_settings"] = player._settings | {"title": run["_settings"]["title"]}
        player._restore(run)
        player._revision += 1
        player._publish()

    return restore


def describe(play: Playground, solution: Solution) -> str:
    """Return a solution in the words of the controls and the menus."""
    labels = play.settings._labels
    changed = [
        f"“{labels.get(name) or called(name)}” to {_value(value, labels)}"
        for name, value in solution.get("settings", {}).items()
    ]
    settings = f"From the default settings, set {' and '.join(changed)}."
    cast = _called(play._build, _settings(play, solution))._cast
    faults = [_fault(one, cast) for one in solution.get("faults", ())] or ["Add no fault."]
    return " ".join([settings if changed else "Use the default settings.", *faults])


def _value(value: Any, labels: Mapping[str, str]) -> str:
    if isinstance(value, bool):
        return "on" if value else "off"
    return f"“{labels.get(value, value)}”" if isinstance(value, str) else f"{value:,}"


def _fault(fault: Mapping[str, Any], cast: Mapping[str, Any]) -> str:
    def names(key: str) -> str:
        ids = [fault[key]] if isinstance(fault[key], str) else fault[key]
        return " and ".join(cast[id]["name"] if id in cast else id for id in ids)

    entries = {entry["fault"]: entry for menu in menus(1, 1).values() for entry in menu}
    entry = entries[fault["fault"]]
    label = "Cut both ways" if "b" in fault else entry["label"]
    ends = (names(key) for key in ("node", "targets", "src", "dst", "a", "b") if key in fault)
    where = (" – " if "b" in fault else " → ").join(ends)
    numbers = (
        f"{field['word']} {fault[field['name']]:,g} {field['unit']}".strip()
        for field in entry["fields"]
        if field["name"] in fault
    )
    is_cleared = any(one["default"] and one["name"] not in fault for one in entry["fields"])
    end = ", with the duration left empty." if is_cleared else "."
    return " ".join([f"At {fault['at']:,g} ms: {where} › {label}", *numbers]) + end
