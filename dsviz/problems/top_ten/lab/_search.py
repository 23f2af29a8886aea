"""The top ten's guarantees, and the searches for a run that breaks one."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import chain, pairwise
from math import isfinite

from dsviz.grading._search import long_outages, long_runs, odd_values
from dsviz.grading.properties import no_errors
from dsviz.problems._faults import fault_model, search
from dsviz.problems._properties import (
    Violations,
    acknowledged,
    answered,
    began,
    calm_since,
    guarantee,
    requests,
    requests_complete,
    servers_have_no_disk,
)
from dsviz.problems.top_ten.lab._workloads import (
    STALE_MS,
    few_tags,
    many_batches,
    many_tags,
    odd_batches,
)
from dsviz.trace import Trace
from dsviz.trace._history import Operation

TOP, MARGIN_PERCENT = 10, 2
ROUNDING = 1e-9  # a count may be a float, and 0.02 * 41 is slightly more than 0.82


def _top(op: Operation) -> str:
    return f"the top ten of hour {op.key}, requested at {began(op):,.0f} ms,"


def _is_entry(value: object) -> bool:
    match value:
        case [str(), int() | float() as count]:
            return isinstance(count, int) or isfinite(count)
    return False


def _is_ranking(value: object) -> bool:
    return isinstance(value, tuple | list) and len(value) <= TOP and all(map(_is_entry, value))


def _tally(batches: Iterable[Operation]) -> Counter[str]:
    return Counter(chain.from_iterable({op.key: op.value[1] for op in batches}.values()))


def _answers(trace: Trace) -> Iterator[tuple[Operation, list[Operation], float]]:
    """Yield each answer with the batches that were sent before it, and its margin."""
    batches = requests(trace, "count")
    for op in answered(trace, "top"):
        if _is_ranking(op.result):
            hour, end = int(op.key), acknowledged(op)
            sent = [one for one in batches if one.value[0] == hour and began(one) <= end]
            events = sum({one.key: len(one.value[1]) for one in sent}.values())
            yield op, sent, events * MARGIN_PERCENT / 100


@guarantee("answers are rankings")
def answers_are_rankings(trace: Trace) -> Violations:
    for op in answered(trace, "top"):
        if not _is_ranking(op.result):
            what = f"a list of at most {TOP} pairs of a tag and its count"
            yield f"{_top(op)} is not {what}: it begins with {op.result!r:.60}", op
        elif len(dict(op.result)) < len(op.result):
            yield f"{_top(op)} lists a tag twice", op
        else:
            for one, following in pairwise(op.result):
                if one[1] < following[1]:
                    yield f"{_top(op)} lists {one} before {following}", op


@guarantee("no count is too high")
def no_count_is_too_high(trace: Trace) -> Violations:
    for op, sent, margin in _answers(trace):
        most = _tally(sent)
        for tag, count in op.result:
            if count > most[tag] + margin + ROUNDING:
                truth = f"the batches sent by then add up to {most[tag]}"
                yield f"{_top(op)} has {count} for {tag}, but {truth} (margin {margin:g})", op


@guarantee("no count is too low")
def no_count_is_too_low(trace: Trace) -> Violations:
    calm = calm_since(trace)
    for op, sent, margin in _answers(trace):
        due = _tally(one for one in sent if max(acknowledged(one), calm) + STALE_MS <= began(op))
        listed = dict(op.result)
        cutoff = min(listed.values()) if len(listed) == TOP else 0
        for tag, least in due.items():
            if listed.get(tag, cutoff) < least - margin - ROUNDING:
                said = f"has {listed[tag]} for {tag}" if tag in listed else f"omits {tag}"
                if cutoff and tag not in listed:
                    said = f"ends with a count of {cutoff} and {said}"
                truth = f"its count in the batches that were due is {least}"
                yield f"{_top(op)} {said}, but {truth} (margin {margin:g})", op


GUARANTEES = (
    no_errors,
    servers_have_no_disk,
    answers_are_rankings,
    no_count_is_too_high,
    no_count_is_too_low,
    requests_complete,
)
MODEL = fault_model()
_FEW = search("few tags", few_tags, MODEL, GUARANTEES, runs=380)
SEARCHES = (
    _FEW,
    search("many tags", many_tags, MODEL, GUARANTEES, runs=130),
    odd_values(_FEW, 30, cluster=odd_batches),
    long_runs(_FEW, 10, many_batches, bursts=False),
    replace(_FEW, name="repeated requests", runs=240, probes=("count", "top")),
    long_outages(_FEW, 15),
)
