"""What else may hold the fault when replacing one part of a submission cures a failure.

The replacement may have bypassed a faulty helper, or may happen to tolerate what a faulty partner
leaves in the node's variables. Code that is the same as the reference's is never suspected.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from itertools import zip_longest

from dsviz.grading._diagnosis.dependencies import Dependencies, named
from dsviz.grading._diagnosis.outline import SENDING
from dsviz.grading._diagnosis.substitution import Swap
from dsviz.grading.kit.deeds import Deed, deeds, numbers_of_messages
from dsviz.trace import Trace

ACTING = {*SENDING, "disk"}
TIMING = {"set_timer", "cancel_timer"}


class Suspects:
    """Compares what a part depends on before and after the swap that cured a failure."""

    def __init__(self, code: Mapping[str, str], reference: Mapping[str, str], swap: Swap) -> None:
        self._own, self._swapped = Dependencies(code), Dependencies(swap.code)
        self._part = self._own.members(swap.part)
        self._is_class = swap.part not in self._own.definitions
        self._before = self._own.reached_from(self._part)
        self._after = self._swapped.reached_from(self._swapped.members(swap.part))
        theirs = Dependencies(reference)
        self._unproven = self._own.differing_from(theirs) - self._part
        self._extra = self._unproven - theirs.definitions.keys()

    def helpers(self, cleared: Collection[str]) -> set[str]:
        """Return what the part uses and the experiments have not ruled out.

        `cleared` are the parts whose own replacement left the failure as it was.
        """
        tested = {name for part in cleared for name in self._own.members(part)}
        # A replacement can also make up for a faulty override, by calling it at another moment.
        used = self._before | (self._after & self._extra)
        return (used & self._unproven) - (self._after & tested)

    def partners(self, first: Deed | None) -> set[str]:
        """Return the other methods that may disagree with the part about a variable.

        `first` is the event at which the failing and the cured run first differ. If the part acted
        differently there itself, only the variables that its replacement ignores are in doubt.
        """
        before, after = self._own.state(self._before), self._swapped.state(self._after)
        ignored = before - after
        found = {name for name in self._using(ignored) if self._own.changed_by(name) & ignored}
        if self._is_class:  # the lab's text says what its classes share
            return found
        running = self._own.reached_from(_handlers(self._own.definitions, first))
        if self._acts_in(first, running):
            return found
        sharing = self._using(before | after)
        if not running & self._part and self._own.state(running) & (before | after):
            sharing &= running  # the methods that turned the part's variables into a difference
        return found | sharing

    def _using(self, variables: set[str]) -> set[str]:
        """Return the unproven methods, other than the part's helpers, that use these variables."""
        relatives = {other for name in self._part for other in self._own.relatives(name)}
        others = (relatives & self._unproven) - self._before
        return {name for name in others if self._own.attributes([name]) & variables}

    def _acts_in(self, deed: Deed | None, running: set[str]) -> bool:
        """Whether the part, or its replacement, can have sent, saved or scheduled this itself."""
        verbs = self._own.attributes(self._before) | self._swapped.attributes(self._after)
        if deed and deed.what == "timer" and not deed.acts and verbs & TIMING:
            return True
        return bool(running & self._part and verbs & ACTING)


def _handlers(definitions: Collection[str], deed: Deed | None) -> set[str]:
    if deed is None:
        return set()
    match deed.what:
        case "deliver":
            return named(definitions, f"on_{deed.name}")
        case "timer":
            return named(definitions, f"on_timer_{deed.name}")
        case "start":
            return named(definitions, "on_start")
    return {name for name in definitions if ".on_disk_" in name}


def first_difference(failed: Trace, cured: Trace, nodes: Collection[str]) -> Deed | None:
    """Return the first event that these nodes handle differently in two runs.

    An event that only one run has, such as a timer, is returned without its acts.
    """
    passing = numbers_of_messages(nodes, failed, cured)
    ours, theirs = deeds(failed, nodes, passing), deeds(cured, nodes, passing)
    for key, other in zip_longest(ours, theirs):
        if key is None or key != other:
            unmatched = [run[one] for run, one in ((ours, key), (theirs, other)) if one is not None]
            return min(unmatched, key=lambda deed: deed.time)._replace(acts=())
        if ours[key].acts != theirs[key].acts:
            return ours[key]._replace(acts=ours[key].acts or theirs[key].acts)
    return None
