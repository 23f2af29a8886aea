"""The facts that every story has: each fault that had an effect, each restart, each new leader."""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterator, Sequence

from dsviz._prose import joined
from dsviz._what_if.leaders import elections
from dsviz._what_if.run import WhatIf
from dsviz._what_if.subject import RECORD, Moment
from dsviz._what_if.words import ms, sentence
from dsviz.sim.faults import Cut, Fault, Partition, Pause, Restart
from dsviz.trace._records import records_in

_LONGEST_SERIES = 3  # stops of one sort between two of the reader's faults

#: A stop, and the few words that stand for it in a series.
Fact = tuple[Moment, str]


def skeleton(run: WhatIf, causes: Sequence[Fault], end: float) -> list[Moment]:
    """Return the facts until `end` ms. The reader's faults and the `causes` are never folded."""
    faults = [one for one in run.faults if not isinstance(one, Restart) or not run.effects(one)]
    main = [one for one in faults if one in (*run.added, *causes)]
    others = [one for one in faults if one not in main and run.effects(one)]
    return [
        *(_begins(run, one)[0] for one in main),
        *_folded(run, [_begins(run, one) for one in others], end, "faults of the script begin"),
        *(moment for one in main for moment in _ends(run, one)),
        *_folded(run, [*_restarts(run)], end, "restarts follow"),
        *_folded(run, [*_elections(run)], end, "elections are won"),
    ]


def _begins(run: WhatIf, fault: Fault) -> Fact:
    name = "Fault" if fault in run.added else "Scripted fault"
    text = sentence(run.words.fault(fault))
    text += "" if run.effects(fault) else " The run shows no effect of it."
    return Moment(fault.at, name, text, fault.nodes), run.words.fault_noun(fault)


def _ends(run: WhatIf, fault: Fault) -> Iterator[Moment]:
    resumes = [event.time for event in run.trace.select("resume")]
    is_paused = isinstance(fault, Pause) and fault.ends in resumes  # a crash ends a pause early
    if (
        (isinstance(fault, Partition | Cut) or is_paused)
        and fault.ends is not None
        and run.effects(fault)
    ):
        is_one_of_several = sum(type(other) is type(fault) for other in run.faults) > 1
        which = f" that began at {ms(fault.at)}" if is_one_of_several else ""
        text = sentence(f"{run.words.fault_noun(fault)}{which} ends")
        yield Moment(fault.ends, "Recovery", text, fault.nodes)


def _restarts(run: WhatIf) -> Iterator[Fact]:
    for event in run.trace.select("start"):
        if event.data > 1:
            gone = [
                run.words.prose(record.text)
                for record in records_in(run.trace)
                if record.node == event.node
                and record.kind == "log"
                and RECORD.fullmatch(record.text)
                if record.since < record.until == round(event.time, 3)
            ]
            node = run.words.node(event.node)
            text = f"{node} restarts, without what was in memory"
            text += f". It no longer has {joined(gone)}" if 0 < len(gone) <= 4 else ""
            yield Moment(event.time, "Restart", sentence(text), (event.node,)), node


def _elections(run: WhatIf) -> Iterator[Fact]:
    first_fault = min((fault.at for fault in run.faults), default=0.0)
    won = elections(run.trace)
    for number, (at, id) in enumerate(won):
        if at > (0 if number else first_fault):  # an undisturbed first election changes no leader
            node = run.words.node(id)
            text = f"{node} becomes the leader"
            if number and won[number - 1][1] == id:
                text += " again, after a time in which it did not lead"
            yield Moment(at, "New leader", sentence(text), (id,)), node


def _folded(run: WhatIf, facts: list[Fact], end: float, what: str) -> Iterator[Moment]:
    """Yield one stop for a long series. Its last fact keeps its own, because that one lasts."""
    series: dict[int, list[Fact]] = {}
    for fact in sorted(facts, key=lambda fact: fact[0].at):
        if fact[0].at <= end:
            series.setdefault(bisect_right([one.at for one in run.added], fact[0].at), []).append(
                fact
            )
    for some in series.values():
        moments = [moment for moment, _ in some]
        if len({moment.at for moment in moments}) > _LONGEST_SERIES:
            *early, last = moments
            counts = Counter(words for _, words in some[:-1])
            parts = [f"{words} ({n} times)" if n > 1 else words for words, n in counts.items()]
            parts[5:] = ["others"] if parts[5:] else []
            text = f"From now until {ms(early[-1].at)}, {len(early)} {what}: {joined(parts)}."
            nodes = [node for moment in early for node in moment.nodes]
            moments = [early[0]._replace(text=text, nodes=nodes, until=early[-1].at), last]
        yield from moments
