"""Captions: what a run was and what came of it, in one or two sentences made from its trace."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from dsviz._prose import counted, joined
from dsviz.trace import Trace

NAMED = 3  # faults that are told one by one; more are counted
_ENDINGS = {"ok": "succeeded", "fail": "failed", "info": "had an unknown outcome"}


def caption(trace: Trace, verdicts: Any = ()) -> str:
    """Return what was run, what went wrong, what clients saw and what the judges say.

    `verdicts` is one `Verdict` or several. Equal traces give equal texts.
    """
    verdicts = list(verdicts) if isinstance(verdicts, Iterable) else [verdicts]
    clients = outcomes([op.status for op in trace.history()])
    parts = [_run(trace), _faults(trace), clients, *map(_verdict, _telling(verdicts))]
    return " ".join(part for part in parts if part)


def titled(trace: Trace) -> str:
    """Return the name of a run as a title."""
    return trace.name[:1].upper() + trace.name[1:]


def quoted(name: object) -> str:
    """Return a label in quotation marks, so that it can be the subject of a sentence."""
    return f"“{name}”"


def clauses(text: str) -> str:
    """Return ``when: a; b; c`` with like clauses merged."""
    when, colon, told = text.partition(": ")
    stop = "." if told.endswith(".") else ""
    merged = _merged(told.removesuffix(".").split("; "))
    return when + colon + "; ".join(merged) + stop if colon else text


def _run(trace: Trace) -> str:
    roles = list(dict.fromkeys(trace.nodes.values()))
    sizes = [counted(list(trace.nodes.values()).count(role), role) for role in roles]
    cluster = f" with {joined(sizes)}" if sizes else ""
    return f"{quoted(titled(trace))} (seed {trace.seed}) runs for {trace.duration:,g} ms{cluster}."


def _faults(trace: Trace) -> str:
    told = [str(fault) for fault in trace.faults if not isinstance(fault, dict)]
    told += [str(fault.get("fault")) for fault in trace.faults if isinstance(fault, dict)]
    if not told:
        return "No faults are injected."
    told = _merged(told)
    if len(told) > NAMED:
        told = [*told[:NAMED], f"and {len(told) - NAMED} more"]
    return f"{'Fault' if len(trace.faults) == 1 else 'Faults'} injected: {'; '.join(told)}."


def _merged(sentences: list[str]) -> list[str]:
    """Merge neighbours that differ in one word, which is not the subject: "to r2" and "to r3"."""
    merged: list[list[str]] = []
    for words in (sentence.split() for sentence in sentences):
        last = merged[-1] if merged else []
        other = [i for i, (a, b) in enumerate(zip(last, words, strict=False)) if a != b]
        if len(last) == len(words) and len(other) == 1 and other[0] > 0:
            last[other[0]] += f" and {words[other[0]]}"
        else:
            merged.append(words)
    return [" ".join(words) for words in merged]


def outcomes(ended: list[str]) -> str:
    """Return a sentence on how operations with these statuses ended; nothing if there are none."""
    if not ended:
        return ""
    if len(ended) == 1:
        return f"The only operation {_ENDINGS[ended[0]]}."
    if len(set(ended)) == 1:
        every = "Both" if len(ended) == 2 else f"All {len(ended):,}"
        return f"{every} operations {_ENDINGS[ended[0]]}."
    parts = [f"{ended.count(end):,} {words}" for end, words in _ENDINGS.items() if end in ended]
    return f"Of {len(ended):,} operations, {joined(parts)}."


def _telling(verdicts: list[Any]) -> list[Any]:
    """The verdicts worth a sentence: those that do not hold; when all do, one for all."""
    bad = [verdict for verdict in verdicts if verdict.status != "ok"]
    return bad or ([verdicts] if verdicts else [])


def _verdict(verdict: Any) -> str:
    if isinstance(verdict, list):
        passed = joined(quoted(v.title) for v in verdict)
        return f"The {'check' if len(verdict) == 1 else 'checks'} {passed} passed."
    said = verdict.sentence if verdict.sentence.endswith((".", ")")) else f"{verdict.sentence}."
    return f"The check {quoted(verdict.title)} is {verdict.status}. {said}"
