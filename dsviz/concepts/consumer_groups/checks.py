"""What a consumer group promises, as judges of its trace.

They look at messages, at the offsets that the coordinator shows, and at what the sink applied.
"""

from __future__ import annotations

from dsviz.check.verdict import Verdict, any_workload, labeled
from dsviz.trace import Trace

_ARRIVES = ("deliver", "drop", "flight")


@any_workload
@labeled("one owner per partition")
def one_assignee(trace: Trace) -> Verdict:
    """Judge: in one generation the coordinator gives a partition to one member at most."""
    name = "one assignee"
    given: dict[tuple[int, str], tuple[str, int]] = {}
    for _, seq, what, _, src, data, _, _ in trace.rows:
        if what not in _ARRIVES or getattr(data, "kind", "") != "assign":
            continue
        member = data.dst
        for partition in data.offsets:
            owner, first = given.setdefault((data.generation, partition), (member, seq))
            if owner != member:
                sentence = (
                    f"{src} assigned {partition} to both {owner} and {member} in generation "
                    f"{data.generation}."
                )
                return Verdict(name, "violated", sentence, trace.event(seq).time, (first, seq))
    return Verdict(name, "ok", "No partition had two owners in the same generation.")
