"""Sorts the faults of a run into the few kinds that a question offers."""

from __future__ import annotations

import tomllib
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from dsviz.grading._search.runs import Search
from dsviz.sim.scenario import Scenario

_KINDS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
LABELS: dict[str, str] = {kind: about["label"] for kind, about in _KINDS.items()}


def kinds_of(scenario: Scenario) -> tuple[str, ...]:
    """Return the kinds of fault in a run, including those of its network."""
    names = {cls.__name__ for fault in scenario.faults for cls in type(fault).__mro__}
    rates = {"Loss": scenario.network.loss, "Duplicate": scenario.network.duplicate}
    return _kinds(names | {name for name, rate in rates.items() if rate})


def kinds_in(search: Search) -> tuple[str, ...]:
    """Return the kinds of fault in a search's model."""
    return _kinds({name for _, name in search.model.options()})


def _kinds(faults: Collection[str]) -> tuple[str, ...]:
    return tuple(kind for kind, about in _KINDS.items() if set(about["faults"]) & set(faults))


def limited_to(search: Search, kind: str) -> Search:
    """Return a search that draws faults of only one kind, which its model has to have."""
    wanted = _KINDS[kind]["faults"]
    groups = tuple(
        replace(group, kinds=kept)
        for group in search.model.groups
        if (kept := tuple(name for name in group.kinds if name in wanted))
    )
    return replace(search, model=replace(search.model, groups=groups), starts=())


def in_words(kinds: Collection[str]) -> str:
    """Return the labels of some kinds as a phrase."""
    return ", together with ".join(LABELS[kind] for kind in kinds) or "no injected fault"
