"""Grades the notebooks of a lab's first version with today's checks. See docs/formats.md."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.grading._notebook.lab_versions import with_classes_named
from dsviz.grading._search import Search
from dsviz.grading.lab import Case, Check, Classes, Hint, Lab, Property, Question
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.withdrawn._old_messages import Renamed, Table, in_old_words, translated, translating


@dataclass(frozen=True)
class Version1:
    """The table of a lab's old names.

    `cells` maps each old class to its cell. `classes` and `rules` map today's finished classes and
    rule numbers to the old ones. `steps` are the checks of the old steps, which are put together
    from today's situations. `nodes` gives the old names of those nodes of the grader that no fault
    names. `numbers` are the old questions, if today's are different. `spared` names the graded
    situations and the searches that were added later, and would cost an old notebook points.
    """

    cells: Mapping[str, str]
    classes: Mapping[str, str]
    rules: Mapping[int, int]
    steps: Sequence[Check]
    messages: Table = ()
    nodes: Mapping[str, str] = field(default_factory=dict)
    numbers: Sequence[Question] = ()
    spared: Sequence[str] = ()

    def applied_to(self, lab: Lab, given: str) -> Lab:
        """Return the lab as an old notebook knows it."""
        checks = (*self.steps, *(check for check in lab.checks if check.points))
        messages = [(m.old, m.new, dict(m.fields), dict(m.implies)) for m in self.messages]
        names = (dict(self.cells), dict(self.classes), messages, dict(self.nodes))
        usual = (one for one in lab._searches if not one.is_extreme)  # the old text promised less
        searches = (one for one in usual if one.name not in self.spared)
        return replace(
            lab,
            classes=self.cells,
            given=given,
            checks=tuple(map(self._check, checks)),
            questions=tuple(
                replace(one, items=tuple(self.numbers))
                if self.numbers and one.cell == "numbers"
                else one
                for one in lab.questions
            ),
            hints=tuple(map(self._hint, lab.hints)),
            rules={
                name: replace(rule, number=self.rules[rule.number])
                for name, rule in lab.rules.items()
                if rule.number in self.rules
            },
            _guide=None,
            _version1=None,
            _searches=tuple(for_old_names(one, names) for one in searches),
        )

    def _check(self, check: Check) -> Check:
        check = with_classes_named(check, self.classes)
        if not self.messages and not self.nodes and not self.spared:
            return check

        def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
            for case in check.cases(classes, seeds):
                if case.name in self.spared:
                    continue
                attack = case.attack and partial(self._attack, case.attack)
                yield replace(case, scenario=self._scenario(case.scenario), attack=attack)

        properties = tuple(_property(self.messages, one) for one in check.properties)
        return replace(check, cases=cases, properties=properties)

    def _attack(self, attack: Any, trace: Trace, step: int) -> Scenario | None:
        scenario = attack(trace, step)
        return scenario and self._scenario(scenario)

    def _scenario(self, scenario: Scenario) -> Scenario:
        def is_ours(node: Any) -> bool:  # and does not translate yet
            return type(node).__name__ not in self.cells and "_booted" not in vars(type(node))

        nodes: dict[str, Any] = {self.nodes.get(n, n): node for n, node in scenario.nodes.items()}
        if self.messages:
            nodes |= {
                n: translating(self.messages, one) for n, one in nodes.items() if is_ours(one)
            }
        return replace(scenario, nodes=nodes)

    def _hint(self, hint: Hint) -> Hint:
        def tell(trace: Trace, verdict: Verdict) -> str | None:
            facts = hint.tell(translated(self.messages, trace), verdict)
            return facts and in_old_words(self.messages, facts)

        return replace(hint, tell=tell)


@cache  # the grader evaluates a property once for each run, and recognizes it by its identity
def _property(table: Table, judge: Property) -> Property:
    def on_old_trace(trace: Trace) -> Verdict:
        verdict = judge(translated(table, trace))
        return replace(verdict, sentence=in_old_words(table, verdict.sentence))

    return on_old_trace


def for_old_names(search: Search, names: Any) -> Search:
    """Return a search of a lab's first version.

    `names` is plain data, because the search's process must not see the old answers that are
    declared together with a `Version1`.
    """
    cells, classes, messages, nodes = names
    old = Version1(cells, classes, {}, (), tuple(Renamed(*one) for one in messages), nodes)

    def adapted(cluster: Callable[..., Scenario], given: Classes, *more: float) -> Scenario:
        renamed = {new: given[name] for new, name in classes.items() if name in given}
        return old._scenario(cluster({**given, **renamed}, *more))

    return replace(
        search,
        cluster=partial(adapted, search.cluster),
        starts=tuple(one._replace(cluster=partial(adapted, one.cluster)) for one in search.starts),
        properties=tuple(_property(old.messages, one) for one in search.properties)
        if messages
        else search.properties,
        old_names=names,
    )
