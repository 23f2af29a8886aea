"""The checks of lab 16's steps. Each begins with a run that is small enough to watch."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from dsviz.concepts.consumer_groups.lab import _coordinator_situations as coordinator
from dsviz.concepts.consumer_groups.lab import _member_situations as member
from dsviz.concepts.consumer_groups.lab._assignment_properties import balanced
from dsviz.concepts.consumer_groups.lab._cluster import (
    AFTER,
    CHANGE,
    SMALL,
    Partner,
    coordinated,
    partners,
    scripted,
)
from dsviz.concepts.consumer_groups.lab._coordinator_properties import (
    asks_for_little,
    commits,
    one_owner,
    served,
)
from dsviz.concepts.consumer_groups.lab._properties import (
    ALONE,
    FORM,
    MEMBER_ALONE,
    RESTARTED,
    goes_on,
    own_partitions,
)
from dsviz.concepts.consumer_groups.lab._situations import dealing
from dsviz.concepts.consumer_groups.lab._step_properties import (
    commits_positions,
    everyone_is_told,
    follows_target,
    leaves_without_committing,
    new_generations,
    no_empty_revoke,
    rejoins,
)
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Case, Check, Classes, Property, with_classes_named
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Pause, PowerLoss, Restart
from dsviz.sim.node import Node, Op

_TEXT = feedback_text(__file__)
Build = Callable[[Classes, int], Case]
Line = tuple[float, str, dict[str, Any]]


def _step(
    id: str,
    cls: str,
    properties: Sequence[Property],
    *builds: Build,
    details: Sequence[Property] = (),
) -> Check:
    """Return the check of a step, whose class stands in for the finished one.

    `details` are asked for by the step but not by the rules, so the hidden check leaves them out.
    """

    def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
        return (build(classes, seeds[0]) for build in builds)

    finished = "Consumer" if cls in ("Processor", "Revoker", "Consumer") else "Coordinator"
    check = Check(f"step {id}", 0, tuple(properties), cases, (finished,), step=id)
    return replace(with_classes_named(check, {finished: cls}), properties=(*properties, *details))


# The consumer -----------------------------------------------------------------------------------


def _assign(at: float, generation: int, offsets: dict[int, int]) -> Line:
    return at, "assign", {"generation": generation, "offsets": offsets}


def _revoke(at: float, *partitions: int) -> Line:
    return at, "revoke", {"generation": 1, "partitions": partitions}


def _script(name: str, advice: str, end: float, *plan: Line, backlog: int = 2) -> Build:
    def build(classes: Classes, seed: int) -> Case:
        return Case(name, scripted(classes, name, end, plan, backlog=backlog), seed, advice)

    return build


FIRST = _assign(20, 1, {0: 0, 1: 0})
UNKNOWN: Line = (640, "unknown", {})

PROCESS = _step(
    "process",
    "Processor",
    (*FORM, own_partitions, goes_on, commits_positions),
    _script(_TEXT.name("c1-owns-two-partitions"), _TEXT.hint("positions"), 1100, FIRST),
    _script(
        _TEXT.name("commit-with-buffer"),
        _TEXT.hint("positions"),
        3000,
        _assign(20, 3, {1: 4, 2: 7}),
        backlog=20,
    ),
)
REVOKE = _step(
    "revoke",
    "Revoker",
    (*MEMBER_ALONE, rejoins),
    _script(
        _TEXT.name("p1-revoked-in-middle-of-batch"),
        _TEXT.hint("revoked-buffer"),
        1200,
        FIRST,
        _revoke(730, 1),
    ),
    # A member may finish its batch first, after which only the repeat tells `goes_on` about p0.
    _script(
        _TEXT.name("p0-revoked-and-p1-continues"),
        _TEXT.hint("partial-revocation"),
        3500,
        FIRST,
        _revoke(580, 0),
        _revoke(1600, 0),
    ),
    _script(
        _TEXT.name("request-repeated"),
        _TEXT.hint("repeated-revoke"),
        3500,
        FIRST,
        _revoke(730, 1),
        _revoke(2200, 1),
    ),
    _script(
        _TEXT.name("request-overlaps-earlier-one"),
        _TEXT.hint("repeated-revoke"),
        3500,
        FIRST,
        _revoke(580, 0),
        _revoke(2080, 0, 1),
    ),
    _script(
        _TEXT.name("c1-removed-in-middle-of-batch"),
        _TEXT.hint("rejoin-empty"),
        1700,
        FIRST,
        UNKNOWN,
    ),
    member.outside,
    details=(leaves_without_committing,),
)
OUTDATED = _step(
    "outdated",
    "Consumer",
    (*MEMBER_ALONE, rejoins),
    _script(
        _TEXT.name("assign-arrives-twice"),
        _TEXT.hint("duplicate-assignment"),
        1900,
        FIRST,
        _revoke(850, 1),
        _assign(900, 1, {0: 0, 1: 0}),
    ),
    _script(*_TEXT.situation("assign-omits-partition"), 3500, FIRST, _assign(640, 2, {0: 0, 2: 1})),
    member.keeps,
    member.busy,
    member.old_messages,
    member.overtaken,
    member.records_too_late,
    member.records_overtaken,
    member.refused,
    member.outside,
)

# The assignor -----------------------------------------------------------------------------------


def _examples(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
    for seed in seeds:
        yield from dealing(classes, seed)


STICKY = with_classes_named(
    Check("step sticky", 0, ALONE, _examples, ("StickyAssignor",), step="sticky"), {}
)

# The coordinator --------------------------------------------------------------------------------


def _small(
    name: str,
    advice: str,
    starts: Sequence[float],
    end: float,
    *faults: Fault,
    gives_back: float = 0.0,
) -> Build:
    """Return a run with six partitions, and members that join at the times in `starts`."""

    def build(classes: Classes, seed: int) -> Case:
        members: dict[str, Node] = {
            f"c{number}": Partner(starts=at, gives_back=gives_back)
            for number, at in enumerate(starts, 1)
        }
        made = coordinated(classes, SMALL + name, members, end, *faults)
        nodes = {**made.nodes, "coord": classes["Coordinator"](partitions=6)}
        return Case(name, replace(made, nodes=nodes), seed, advice)

    return build


def _confirms_after_leaving(classes: Classes, seed: int) -> Case:
    at = CHANGE + 200  # between two heartbeats of c2
    members = partners(3) | {"c1": Partner(gives_back=600.0), "c4": Partner(starts=at)}
    late = Delay(300.0, "c2", "coord", at=at, duration=50.0)
    ops = [Op("go", "", to="c2", at=at + 150)]
    name = _TEXT.name("confirms-after-leaving")
    return Case(name, coordinated(classes, name, members, CHANGE + AFTER, late, ops=ops), seed)


HANDOVER = (*FORM, one_owner, balanced, served, asks_for_little, everyone_is_told)
FENCED = (*HANDOVER, commits)
CROWD = _small(_TEXT.name("crowd"), _TEXT.hint("joins"), range(0, 1400, 200), 4500)

JOIN = _step(
    "join",
    "Rebalancer",
    (*FORM, new_generations, follows_target, everyone_is_told, served),
    _small(_TEXT.name("three-members-join"), _TEXT.hint("joins"), (0, 40, 80), 130),
    CROWD,
)
BARRIER = _step(
    "barrier",
    "CooperativeRebalancer",
    HANDOVER,
    _small(_TEXT.name("c2-joins-c1"), _TEXT.hint("joins"), (0, 40), 130, gives_back=30),
    _small(
        _TEXT.name("c3-joins-during-rebalance"),
        _TEXT.hint("change-during-rebalance"),
        (0, 200, 400),
        4000,
        gives_back=400,
    ),
    coordinator.joins,
    CROWD,
    details=(no_empty_revoke,),
)
SESSION = _step(
    "session",
    "SessionTracker",
    HANDOVER,
    _small(
        _TEXT.name("crash"),
        _TEXT.hint("session-timeout"),
        (0, 200),
        1500 + AFTER,
        Crash("c2", 1500),
    ),
    _small(
        _TEXT.name("c2-freezes-and-wakes-up"),
        _TEXT.hint("session-timeout"),
        (0, 200),
        11_000,
        Pause("c2", 1500, 5000),
    ),
    coordinator.leaves,
    coordinator.dies_in_barrier,
    coordinator._dies_after_joining,
    coordinator.comes_back,
)
FENCE = _step(
    "fence",
    "FencingCoordinator",
    FENCED,
    _small(
        _TEXT.name("c2-wakes-up-as-zombie"),
        _TEXT.hint("zombie-commit"),
        (0, 200),
        11_500,
        Pause("c2", 3000, 7500),
    ),
    coordinator.zombie,
    coordinator.greedy,
    coordinator.commit_of_old_generation,
    coordinator.late_commit,
)
RESEND = _step(
    "resend",
    "RetryingCoordinator",
    FENCED,
    _small(
        _TEXT.name("assign-lost"),
        _TEXT.hint("unheard"),
        (0, 200),
        700 + AFTER,
        Cut("coord", "c2", 200, 500),
    ),
    _small(
        _TEXT.name("heartbeat-arrives-during-rebalance"),
        _TEXT.hint("confirmation-generation"),
        (0, 200),
        3000,
        gives_back=1200,
    ),
    partial(coordinator.unheard, src="coord", dst="c1"),
    partial(coordinator.unheard, src="c1", dst="coord"),
    coordinator.late_confirmation,
    _confirms_after_leaving,
    coordinator.changes_in_barrier,
)
PERSIST = _step(
    "persist",
    "Coordinator",
    RESTARTED,
    _small(
        _TEXT.name("coordinator-loses-power"),
        _TEXT.hint("coordinator-recovery"),
        (0, 200),
        4500,
        PowerLoss("coord", 3300),
        Restart("coord", 3700),
    ),
    coordinator.killed,
    partial(coordinator.power_in_barrier, step=1),
    partial(coordinator.power_at_commit, step=0),
    *coordinator._MANY_GENERATIONS,
)

CHECKS = (PROCESS, REVOKE, OUTDATED, STICKY, JOIN, BARRIER, SESSION, FENCE, RESEND, PERSIST)
