"""One what-if: the run that has settled, the runs that it is compared with, and its verdicts."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import replace
from functools import cached_property
from itertools import product
from typing import Any

from dsviz._what_if.effects import effects_of
from dsviz._what_if.limits import lifted, meets
from dsviz._what_if.notes import Limit, notes_of
from dsviz._what_if.words import Words, ms
from dsviz.check._evidence import verdict_of
from dsviz.check._outages import still_down, unhealed
from dsviz.check.verdict import Verdict
from dsviz.sim._settling import settled
from dsviz.sim.faults import Fault
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Trace

Faults = tuple[Fault, ...]

_INSTANT = 0.001  # ms


class WhatIf:
    """A scenario with other `faults` than its `script`. With the same ones, nothing is changed.

    `original` returns the run of the script, for a caller that has it at hand.
    """

    def __init__(
        self,
        scenario: Scenario,
        seed: int,
        script: Faults,
        faults: Faults,
        checks: Sequence[Callable[[Trace], Any]] | None = None,
        original: Callable[[], WhatIf | None] | None = None,
    ) -> None:
        scenario._checked(fault for fault in faults if not isinstance(fault, Fault))
        self.seed, self.script, self.faults = seed, script, faults
        self.checks = scenario.checks if checks is None else checks
        self.added = sorted((Counter(faults) - Counter(script)).elements(), key=lambda f: f.at)
        self.removed = sorted((Counter(script) - Counter(faults)).elements(), key=lambda f: f.at)
        self.notes = notes_of(scenario)
        self.words = Words(scenario, self.notes)
        self.scripted = self.scenario = scenario
        self.since = min((fault.at for fault in (*self.added, *self.removed)), default=0.0)
        if self.is_changed:
            notes = self.notes
            self.scenario = settled(
                scenario, faults, notes.settle_ms, self.since, notes.extend, self.added
            )
        self._original = original
        self._runs: dict[Faults, Trace] = {}
        self._pasts: dict[tuple[Faults, float], Trace] = {}
        self._effects: dict[Fault, list[Event]] = {}

    @property
    def is_changed(self) -> bool:
        """Whether the faults differ from the script."""
        return bool(self.added or self.removed)

    @cached_property
    def trace(self) -> Trace:
        """The run itself, with its data views."""
        return self.scenario.run(self.seed, self.faults, views=True)

    @cached_property
    def original(self) -> WhatIf:
        """The run of the script, as the player shows it."""
        known = self._original() if self._original else None
        return known or WhatIf(self.scripted, self.seed, self.script, self.script, self.checks)

    @property
    def baseline(self) -> Trace:
        """The run of the script, for as long as the what-if, so that the two can be compared."""
        return self._run(self.script)

    def without(self, *faults: Fault) -> Trace:
        """Return the run without some of its faults, and for just as long."""
        return self._run(tuple(fault for fault in self.faults if fault not in faults))

    def _run(self, faults: Faults) -> Trace:
        if faults == self.script and self.scenario is self.scripted:
            return self.original.trace
        if faults not in self._runs:
            self._runs[faults] = self.scenario.run(self.seed, faults)
        return self._runs[faults]

    def effects(self, fault: Fault) -> list[Event]:
        """Return what one of the faults did directly."""
        if fault not in self._effects:
            self._effects[fault] = effects_of(self.trace, fault)
        return self._effects[fault]

    def with_faults(self, faults: Faults) -> WhatIf:
        """Return another what-if of the same script."""
        return WhatIf(
            self.scripted, self.seed, self.script, faults, self.checks, lambda: self.original
        )

    @cached_property
    def limits(self) -> dict[Limit, list[Fault]]:
        """The limits of the model that the run has met, each with the added faults that did."""
        found: dict[Limit, list[Fault]] = {}
        for limit, one in product(self.notes.limits, self.added):
            # Finding a fault's effects takes time, so the other conditions come first.
            if limit.covers(one, limit.messages) and meets(
                limit, one, self.effects(one), self.trace
            ):
                found.setdefault(limit, []).append(one)
        return found

    def without_limits(self, limits: Sequence[Limit]) -> Trace:
        """Return the run without the faults that meet these limits."""
        scripted = tuple(fault for fault in self.faults if fault not in self.added)
        added, trace = tuple(self.added), self.trace
        while True:  # a fault may meet a limit only once another no longer masks it
            rest = added
            for limit in limits:
                met = [one for one in rest if meets(limit, one, effects_of(trace, one), trace)]
                rest = lifted(limit, met, rest)
            if rest == added:
                return trace
            added, trace = rest, self._run(scripted + rest)

    @property
    def is_outside_the_model(self) -> bool:
        """Whether a fault broke an assumption on which all of the lesson's code relies."""
        return any("*" in limit.checks for limit in self.limits)

    def tolerating_corruption(self) -> AbstractContextManager[None]:
        """Return a context in which the lesson's code may raise if that assumption is broken."""
        return suppress(Exception) if self.is_outside_the_model else nullcontext()

    @property
    def waited(self) -> str:
        """A sentence on how long the run went on after the last fault, or "" without any."""
        events = self.trace.select(("fault", "heal"))
        if not events:
            return ""
        last, when = events[-1], " ended" if events[-1].what == "heal" else ""
        if when and (unhealed(self.trace) or still_down(self.trace)):
            last, when = self.trace.select("fault")[-1], " began"
        length = ms(self.trace.duration - last.time)
        return f"The run continued for {length} after the last fault{when}."

    # The verdicts. A check is known by its number: the player's come first, then the audits.

    @cached_property
    def verdicts(self) -> list[Any]:
        """What the player's checks say. Raises what a check raises."""
        if self.is_changed:
            return self.findings[: len(self.checks)]
        return [verdict_of(check, self.trace) for check in self.checks]

    @cached_property
    def findings(self) -> list[Any]:
        """The verdicts, followed by those of the audits."""
        found = list(self.unexcused)
        for number, verdict in enumerate(found):
            if number in self.excuses:
                found[number] = _undecided(verdict, verdict.sentence)
            elif verdict.check in self.notes.progress:
                found[number] = replace(
                    verdict, sentence=f"{verdict.sentence} {self.waited}".strip()
                )
        return found

    @cached_property
    def unexcused(self) -> list[Any]:
        """The findings, before a limit turns any of them into `undecided`."""
        known = [] if self.is_changed else self.verdicts
        numbers = range(len(known), len(self.checks) + len(self.notes.audits))
        return [*known, *map(self._judge, numbers)]

    @cached_property
    def excuses(self) -> dict[int, Limit]:
        """The limit that excuses each violation, if one does."""
        limits, found = [limit for limit in self.notes.limits if limit.excuses], {}
        for number, verdict in enumerate(self.unexcused):
            own = [limit for limit in limits if {"*", verdict.check} & {*limit.checks}]
            met = [limit for limit in own if limit in self.limits]
            if met and self.is_due_to(own, number):
                found[number] = next((one for one in met if self.is_due_to([one], number)), met[0])
            elif getattr(verdict, "_model_limit", False):
                found[number] = Limit("", permanent=True)  # the verdict's sentence says which
        return found

    def is_due_to(self, limits: Sequence[Limit], number: int) -> bool:
        """Return whether a violation disappears without the faults that meet its limits."""
        verdict = self.unexcused[number]
        if verdict.status != "violated" or not any(
            {"*", verdict.check} & {*one.checks} for one in limits
        ):
            return False
        return not self.violates(number, self.without_limits(limits))

    def check(self, number: int, trace: Trace) -> Any:
        """Return what one check says about this run or a variation of it."""
        if number >= len(self.checks):
            with suppress(Exception):  # the reader may have rewritten the classes that it expects
                return self.notes.function(self.notes.audits[number - len(self.checks)])(trace)
            return Verdict("audit", "ok", "It does not apply to this code.")
        check = self.checks[number]
        with self.tolerating_corruption():
            return check(trace)
        return _undecided(check(self.baseline), "The check cannot make sense of this run.")

    def violates(self, number: int, trace: Trace) -> bool:
        """Return whether a variation of this run violates a check, by the same rules."""
        status = self.check(number, trace).status
        return status == "violated" or (
            status == "undecided" and self._earlier_damage(number, trace) is not None
        )

    def _judge(self, number: int) -> Any:
        verdict = self.check(number, self.trace)
        if self.is_outside_the_model and verdict.ok and not self.check(number, self.baseline).ok:
            verdict = _undecided(verdict, "The check may have been misled by a corrupted message.")
        if verdict.status == "undecided":
            damage = self._earlier_damage(number, self.trace)
            return verdict if damage is None else damage
        return verdict

    def _earlier_damage(self, number: int, trace: Trace) -> Verdict | None:
        """Return a violation that a run already had when a fault put it out of the check's reach.

        The run's own past is judged. That may end in the middle of a request, so the violation
        counts only if it would have lasted without the later faults.
        """
        added = [fault for fault in self.added if fault in trace.faults and self.notes.folder]
        for fault in reversed(added):
            rest = tuple(one for one in trace.faults if one not in added or one.at < fault.at)
            if rest == self.script and self.original.findings[number].status != "violated":
                break
            try:
                then: Verdict = self.check(number, self._past(trace.faults, fault.at))
            except (LookupError, ValueError):  # it looks for something that has not happened yet
                break
            if then.status != "violated" or then.check in self.notes.progress:
                continue
            later = self.check(number, self._run(rest))
            if later.status == "violated" and (
                then.sentence == later.sentence or then.at == later.at
            ):
                when = f"That was already so before {self.words.fault_noun(fault)}."
                return replace(then, sentence=f"{then.sentence} {when}")
        return None

    def _past(self, faults: Faults, until: float) -> Trace:
        if (faults, until) not in self._pasts:
            past = next(self.scenario.unfold(self.seed, faults, max(0.0, until - _INSTANT)))
            begun = tuple(fault for fault in faults if fault.at < until)
            self._pasts[faults, until] = replace(past, faults=begun, _cast=self.trace._cast)
        return self._pasts[faults, until]


def _undecided(verdict: Verdict, sentence: str) -> Verdict:
    return Verdict(verdict.check, "undecided", sentence, label=verdict.label)
