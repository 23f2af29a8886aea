"""Directed cases for the coordinator of lab 16: members of ours that come, go, stall and die.

Each brings about one situation; where it depends on how long a submission's steps take, the moment
is swept. All times are ms.
"""

from __future__ import annotations

from functools import partial

from dsviz.concepts.consumer_groups.lab._cluster import (
    AFTER,
    CALM,
    CHANGE,
    NEVER,
    SLOW_SYNC,
    Partner,
    coordinated,
    partners,
)
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import Crash, Cut, Delay, Pause, PowerLoss, Restart
from dsviz.sim.node import Node, Op

_TEXT = feedback_text(__file__)


def joins(classes: Classes, seed: int, number: int = 3) -> Case:
    """One more member joins; c1 takes its time to give back."""
    members = partners(number)
    members["c1"] = Partner(gives_back=400.0)
    members[f"c{number + 1}"] = Partner(starts=CHANGE + seed % 10 * 100)
    name = f"c{number + 1} joins {number} others"
    return Case(name, coordinated(classes, name, members, CHANGE + 4500), seed, _TEXT.hint("joins"))


def leaves(classes: Classes, seed: int) -> Case:
    """A member leaves in good order."""
    ops = [Op("go", "", to="c2", at=CHANGE + seed % 10 * 100)]
    name = _TEXT.name("leaves")
    scenario = coordinated(classes, name, partners(4), CHANGE + 4500, ops=ops)
    return Case(name, scenario, seed, _TEXT.advice("leaves"))


def crash(classes: Classes, seed: int) -> Case:
    """A member dies."""
    at = CHANGE + seed % 10 * 100
    name = _TEXT.name("crash")
    scenario = coordinated(classes, name, partners(4), at + AFTER, Crash("c2", at=at))
    return Case(name, scenario, seed, _TEXT.hint("session-timeout"))


def _dies_after_joining(classes: Classes, seed: int) -> Case:
    """A member dies before its first heartbeat."""
    members = partners(3)
    members["c4"] = Partner(starts=CHANGE)
    at = CHANGE + 100 + seed % 5 * 100
    name = _TEXT.name("dies-after-joining")
    scenario = coordinated(classes, name, members, at + AFTER, Crash("c4", at=at))
    return Case(name, scenario, seed, _TEXT.hint("session-start"))


def zombie(classes: Classes, seed: int) -> Case:
    """A member stands still for longer than a session, and wakes up with old positions."""
    at, still = CHANGE + seed % 10 * 50, 7000.0 + seed % 4 * 500
    faults = (Pause("c2", at=at, duration=still), Crash("c3", at=at + still + 1500))
    end = at + still + 1500 + AFTER
    name = _TEXT.name("zombie")
    return Case(
        name,
        coordinated(classes, name, partners(4), end, *faults),
        seed,
        _TEXT.hint("zombie-commit"),
    )


def dies_in_barrier(classes: Classes, seed: int) -> Case:
    """A member dies when it has been asked to give back and has not done it."""
    members = partners(3)
    members["c1"] = Partner(gives_back=600.0)
    members["c4"] = Partner(starts=CHANGE)
    at = CHANGE + 100 + seed % 5 * 100
    name = _TEXT.name("dies-in-barrier")
    scenario = coordinated(classes, name, members, at + AFTER, Crash("c1", at=at))
    return Case(name, scenario, seed, _TEXT.advice("dies-in-barrier"))


def changes_in_barrier(classes: Classes, seed: int) -> Case:
    """Others join and leave while a member is being waited for."""
    members = partners(3)
    members["c1"] = Partner(gives_back=600.0)
    members["c4"] = Partner(starts=CHANGE)
    members["c5"] = Partner(starts=CHANGE + 150 + seed % 3 * 50)
    ops = [Op("go", "", to="c2", at=CHANGE + 350 + seed % 4 * 50)]
    name = _TEXT.name("changes-in-barrier")
    scenario = coordinated(classes, name, members, CHANGE + 6000, ops=ops)
    return Case(name, scenario, seed, _TEXT.hint("change-during-rebalance"))


def unheard(classes: Classes, seed: int, src: str, dst: str) -> Case:
    """What is said while a member joins gets lost in one direction."""
    members = partners(3)
    members["c4"] = Partner(starts=CHANGE)
    cut = Cut(src, dst, at=CHANGE + 6, duration=1500.0 + seed % 5 * 100)
    name = f"messages from {src} to {dst} are lost"
    scenario = coordinated(classes, name, members, CHANGE + 1500 + AFTER, cut)
    return Case(name, scenario, seed, _TEXT.hint("unheard"))


def late_commit(classes: Classes, seed: int) -> Case:
    """A commit is overtaken by the next one, and then its member dies."""
    late = Delay(2800.0 + seed % 5 * 100, "c2", "coord", at=CHANGE, duration=100.0)
    faults = (late, Crash("c2", at=CHANGE + 4000))
    name = _TEXT.name("late-commit")
    scenario = coordinated(classes, name, partners(4), CHANGE + 4000 + AFTER, *faults)
    return Case(name, scenario, seed, _TEXT.advice("late-commit"))


def commit_of_old_generation(classes: Classes, seed: int) -> Case:
    """A commit comes so late that the next generation has begun."""
    members = partners(3)
    members["c4"] = Partner(starts=CHANGE + 200)
    late = Delay(500.0 + seed % 5 * 50, "c2", "coord", at=CHANGE, duration=100.0)
    name = _TEXT.name("commit-of-old-generation")
    scenario = coordinated(classes, name, members, CHANGE + AFTER, late)
    return Case(name, scenario, seed, _TEXT.advice("commit-of-old-generation"))


def greedy(classes: Classes, seed: int) -> Case:
    """A member with a bug also commits what it has given back, in the current generation."""
    members = partners(3, greedy=True)
    members["c4"] = Partner(starts=CHANGE + seed % 10 * 50)
    name = _TEXT.name("greedy")
    return Case(
        name, coordinated(classes, name, members, CHANGE + 4500), seed, _TEXT.advice("greedy")
    )


def late_confirmation(classes: Classes, seed: int) -> Case:
    """That a member has given back comes late: when it has been asked again, later."""
    members: dict[str, Node] = {"c1": Partner(gives_back=400.0), "c2": Partner(starts=NEVER)}
    ops = [
        Op("come", "", to="c2", at=3000.0),
        Op("go", "", to="c2", at=5500.0),
        Op("come", "", to="c2", at=7000.0),
    ]
    late = Delay(3700.0 + seed % 5 * 40, "c1", "coord", at=3300, duration=200.0)
    name = _TEXT.name("late-confirmation")
    scenario = coordinated(classes, name, members, 8000 + AFTER, late, ops=ops)
    return Case(name, scenario, seed, _TEXT.hint("confirmation-generation"))


def comes_back(classes: Classes, seed: int) -> Case:
    """A member dies and is started again before anybody has noticed."""
    at = CHANGE + seed % 10 * 50
    faults = (Crash("c2", at=at), Restart("c2", at=at + 500 + seed % 4 * 200))
    name = _TEXT.name("comes-back")
    scenario = coordinated(classes, name, partners(3), at + 1000 + AFTER, *faults)
    return Case(name, scenario, seed, _TEXT.advice("comes-back"))


def power_in_barrier(classes: Classes, seed: int, step: int) -> Case:
    """The coordinator loses power when a generation is about to begin; disks are slow."""
    members = partners(2, commits=False)  # so nothing but the generation is written just then
    members["c3"] = Partner(starts=CHANGE, commits=False)
    at = CHANGE + 14.0 + 12 * step + seed % 12
    faults = (PowerLoss("coord", at=at), Restart("coord", at=at + 400))
    name = _TEXT.name("power-in-barrier")
    scenario = coordinated(classes, name, members, at + 400 + AFTER, *faults, sync_ms=SLOW_SYNC)
    return Case(name, scenario, seed, _TEXT.advice("power-in-barrier"))


def power_at_commit(classes: Classes, seed: int, step: int) -> Case:
    """The coordinator loses power when members commit; disks are slow."""
    at = 5007.0 + 11 * step + seed % 7
    faults = (PowerLoss("coord", at=at), Restart("coord", at=at + 400))
    name = _TEXT.name("power-at-commit")
    scenario = coordinated(classes, name, partners(3), at + 400 + AFTER, *faults, sync_ms=SLOW_SYNC)
    return Case(name, scenario, seed, _TEXT.advice("power-at-commit"))


def killed(classes: Classes, seed: int) -> Case:
    """The coordinator's process is killed, twice."""
    at = CHANGE + seed % 10 * 70
    faults = (
        Crash("coord", at=at),
        Restart("coord", at=at + 300),
        PowerLoss("coord", at=at + 3500),
        Restart("coord", at=at + 3800),
    )
    name = _TEXT.name("killed")
    scenario = coordinated(classes, name, partners(3), at + 3800 + AFTER, *faults)
    return Case(name, scenario, seed, _TEXT.hint("coordinator-recovery"))


def _power_after_changes(classes: Classes, seed: int, generations: int) -> Case:
    """The coordinator loses power after one join or leave for each of these generations."""
    members = partners(2, commits=False)  # an offset's sync could also save the generation
    members["c3"] = Partner(starts=NEVER, commits=False)
    *changes, at = (100.0 * number for number in range(2, generations + 1))
    ops = [Op("go" if n % 2 else "come", "", to="c3", at=when) for n, when in enumerate(changes)]
    faults = (PowerLoss("coord", at=at), Restart("coord", at=at + 400))
    name = f"the coordinator loses power after {generations} changes to the group"
    scenario = coordinated(classes, name, members, at + 400 + CALM, *faults, ops=ops)
    return Case(name, scenario, seed, _TEXT.hint("coordinator-recovery"))


# Each ends just past a round number, where a reservation of generations has to be renewed.
_MANY_GENERATIONS = tuple(partial(_power_after_changes, generations=n) for n in (11, 101))
