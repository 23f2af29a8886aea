"""What the database holds when a run ends, so that a check can tell lost from out of reach."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from dsviz.sim.faults import PowerLoss, Restart
from dsviz.sim.kernel import Kernel
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_STORE = "s"


class _Replayable(Scenario):
    """Its traces remember their scenario, because events do not say what a file contains."""

    def unfold(self, *args: Any, **options: Any) -> Iterator[Trace]:
        for trace in super().unfold(*args, **options):
            vars(trace)["_scenario"] = self
            yield trace


def _final_values(trace: Trace, keys: Sequence[str]) -> list[dict[str, Any]]:
    """Return the keys' values in the running database, if it is up, and then after a restart.

    The list is empty if they cannot be found out.
    """
    made = vars(trace).get("_scenario")
    if made is None:
        return []
    replay = Kernel(dict(made.nodes), made.network, trace.seed, trace.faults, made.sync_ms)
    replay.run(trace.duration)
    slot = replay.slots[_STORE]
    try:
        running = [_values(slot.node, keys)] if slot.up else []
        replay.crash(_STORE)
        faults: list[Any] = [PowerLoss((_STORE,), at=1), Restart(_STORE, at=2)]
        restart = Kernel({_STORE: made.nodes[_STORE]}, made.network, trace.seed, faults, 0.0)
        restart.slots[_STORE].disk._durable = dict(slot.disk._files)  # for its second boot
        restart.run(3.0)
        return [*running, _values(restart.slots[_STORE].node, keys)]
    except Exception:  # the reader may have edited the class
        return []


def _values(store: Any, keys: Sequence[str]) -> dict[str, Any]:
    return {key: store.get(key) for key in keys}
