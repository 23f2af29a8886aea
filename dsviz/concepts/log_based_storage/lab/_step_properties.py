"""What the steps of lab 19 expect in the segments, which a client inspects at the end of a run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator

from dsviz.check.verdict import Verdict
from dsviz.concepts.log_based_storage.lab._invariants import SEGMENT
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Property
from dsviz.trace import Trace

Records = list[tuple[str, str | None]]
Test = Callable[[Trace, list[int], dict[int, Records]], Iterator[str]]


def _inspecting(label: str) -> Callable[[Test], Property]:
    """Turn a function that yields complaints about the manifest and segments into a property."""

    def as_property(test: Test) -> Property:
        def check(trace: Trace) -> Verdict:
            for op in trace.history():
                if op.f == "inspect" and op.status == "ok":
                    manifest, files = op.result
                    segments = {number: [(k, v) for k, v in records] for number, records in files}
                    for said in test(trace, list(manifest), segments):
                        return broken(label, trace, said, op)
            return Verdict(label, "ok", "The segments are as expected.")

        return check

    return as_property


def _replayed(numbers: list[int], segments: dict[int, Records]) -> dict[str, str | None]:
    return {key: value for number in numbers for key, value in segments.get(number, ())}


def _listed(records: Iterable[tuple[str, str | None]]) -> str:
    return ", ".join(value or f"a tombstone for {key}" for key, value in records) or "nothing"


@_inspecting("the log has every write")
def log_is_complete(
    trace: Trace, manifest: list[int], segments: dict[int, Records]
) -> Iterator[str]:
    """Check that replaying the log gives the latest value of each key, in a run without faults."""
    found = _replayed(manifest, segments)
    for key, value in {op.key: op.value for op in trace.history() if op.process == "app"}.items():
        if found.get(key) != value:
            was = f"set to {value}" if value else "deleted"
            has = _listed([(key, found[key])] if key in found else [])
            yield f"key {key} was last {was}, but the latest record for it in the log is {has}"


@_inspecting("segments hold four records")
def segments_are_full(
    trace: Trace, manifest: list[int], segments: dict[int, Records]
) -> Iterator[str]:
    """Check the size of the closed segments, before any compaction."""
    for number in manifest[:-1]:
        if (size := len(segments.get(number, ()))) != SEGMENT:
            yield f"segment {number} was closed with {size} of its {SEGMENT} records"


@_inspecting("a compaction keeps the latest records")
def outputs_are_merged(
    trace: Trace, manifest: list[int], segments: dict[int, Records]
) -> Iterator[str]:
    """Check the outputs of a full compaction and a partial one, which are not installed yet."""
    outputs = sorted(set(segments) - set(manifest))
    for output, count in zip(outputs, (0, 2), strict=False):
        inputs = [number for number in manifest if number < output][:-1][-count:]
        wanted = _replayed(inputs, segments)
        live = {key: value for key, value in wanted.items() if value is not None}
        if Counter(segments[output]) not in map(
            Counter, (wanted.items(), (wanted if count else live).items())
        ):
            said = f"the compaction of segments {inputs} wrote {_listed(segments[output])}"
            yield f"{said}, but their latest records are {_listed(wanted.items())}"
    if len(outputs) != 2 and len(manifest) >= 5:  # a run that was shrunk has fewer segments
        yield f"two compactions were due, but the number of new segments is {len(outputs)}"


@_inspecting("every segment is in the manifest")
def no_leftovers(trace: Trace, manifest: list[int], segments: dict[int, Records]) -> Iterator[str]:
    """Check that no space is wasted while no compaction is running."""
    for number in sorted(set(segments) - set(manifest)):
        yield f"segment {number} takes up space, but the manifest lists only {manifest}"


@_inspecting("obsolete tombstones are dropped")
def tombstones_are_dropped(
    trace: Trace, manifest: list[int], segments: dict[int, Records]
) -> Iterator[str]:
    """Check the oldest segment, which is the output of a full compaction."""
    for key, value in segments.get(manifest[0], ()):
        if value is None:
            yield f"the oldest segment, {manifest[0]}, still has a tombstone for {key}"
