"""The guarantees of file sync, and the searches for a run that breaks one."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from reprlib import repr as brief

from dsviz.grading._search import long_outages, long_runs, odd_values
from dsviz.grading.properties import no_errors
from dsviz.problems._faults import fault_model, network_faults, search
from dsviz.problems._properties import (
    Violations,
    acknowledged,
    answered,
    began,
    calm_since,
    guarantee,
    requests,
    requests_complete,
)
from dsviz.problems.file_sync.lab._workloads import DEVICES, SYNC_MS, everyday, shifting
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def _devices(trace: Trace) -> dict[int, str]:
    """Return the device of each operation, by its id."""
    return {event.data["op"]: event.data["to"] for event in trace.select("invoke")}


def _open(trace: Trace, op: Operation) -> str:
    device = _devices(trace)[op.id]
    return f"the open of “{op.key}” that began on {device} at {began(op):,.0f} ms returned"


def _save(trace: Trace, op: Operation) -> str:
    at = acknowledged(op)
    return f"{_devices(trace)[op.id]} acknowledged version {op.value[0]} at {at:,.0f} ms"


def _well_formed_opens(trace: Trace) -> list[Operation]:
    return [op for op in answered(trace, "open") if isinstance(op.result, Mapping)]


def _difference(content: object, saved: str) -> str:
    if not isinstance(content, str):
        return f"the content {brief(content)}, which is not a string"
    index = next((i for i, char in enumerate(saved) if content[i : i + 1] != char), len(saved))
    return (
        f"{len(content):,} characters, which differ from the {len(saved):,} that were saved, "
        f"first at index {index:,}"
    )


@guarantee("files are intact")
def files_are_intact(trace: Trace) -> Violations:
    messages = (event.data for event in trace.select("deliver") if event.data.src == "users")
    saved = {(msg.path, msg.version): msg.content for msg in messages if msg.kind == "save"}
    for op in answered(trace, "open"):
        if not isinstance(op.result, Mapping):
            yield f"{_open(trace, op)} {brief(op.result)}, not a dict from version to content", op
            continue
        for version, content in op.result.items():
            if (expected := saved.get((op.key, version))) is None:
                yield f"{_open(trace, op)} {brief(version)}, which is not a version of it", op
            elif content != expected:
                wrong = _difference(content, expected)
                yield f"{_open(trace, op)} version {version} with {wrong}", op


@guarantee("no edit is lost")
def no_edit_is_lost(trace: Trace) -> Violations:
    calm, devices, saves = calm_since(trace), _devices(trace), requests(trace, "save")
    parents = {save.value[0]: save.value[1:] for save in saves}  # in the order of first saves
    for op in _well_formed_opens(trace):
        covered = set(op.result)
        for version in reversed(parents):
            if version in covered:
                covered.update(parents[version])
        for save in saves:
            version, at = save.value[0], acknowledged(save)
            due = at if devices[save.id] == devices[op.id] else max(at, calm) + SYNC_MS
            if version not in covered and save.key == op.key and began(op) > due:
                got = ", ".join(map(str, op.result)) or "no versions"
                missing = f"Version {version} is missing, and nothing in that reply replaces it"
                yield f"{_save(trace, save)}, but {_open(trace, op)} {got}. {missing}", save, op


@guarantee("replaced versions disappear")
def replaced_versions_disappear(trace: Trace) -> Violations:
    calm, saves = calm_since(trace), answered(trace, "save")
    for op in _well_formed_opens(trace):
        for save in saves:
            for old in save.value[1:]:
                if old in op.result and began(op) > max(acknowledged(save), calm) + SYNC_MS:
                    replaced = f"{_save(trace, save)}, which replaces {old}"
                    yield f"{replaced}, but {_open(trace, op)} {old}", save, op


GUARANTEES = (
    no_errors,
    files_are_intact,
    no_edit_is_lost,
    replaced_versions_disappear,
    requests_complete,
)
MODEL = fault_model(devices=DEVICES, servers=())
_EVERYDAY = search("everyday", everyday, MODEL, GUARANTEES, runs=420)
SEARCHES = (
    _EVERYDAY,
    search("shifting", shifting, MODEL, GUARANTEES, runs=80),
    odd_values(_EVERYDAY, 25, cluster=partial(everyday, names=("0", "1", "01", "10", "11", "110"))),
    # With a resent one, these are the 18 saves that the text allows.
    long_runs(
        _EVERYDAY, 16, partial(everyday, names=[str(n) for n in range(90, 107)]), bursts=False
    ),
    replace(_EVERYDAY, name="repeated requests", runs=120, probes=("open",)),
    long_outages(_EVERYDAY, 15),
    network_faults(_EVERYDAY, 150),
)
