"""The goal of the exercise: telling a corrupt log from a torn one."""

from __future__ import annotations

from typing import Any

from dsviz.check._goals import NotYet, extra_test, require, require_no_exception, run
from dsviz.concepts.write_ahead_log import demos
from dsviz.sim.faults import BitRot
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

#: The third and fourth share a sync, so only the fifth shows that the third was durable.
_TRANSFERS = [(at, "A", "B", 5) for at in (30, 60, 62, 64, 100)]


def goal(database: Any) -> str:
    """A log whose damage had been synced is refused, and every torn log is recovered."""
    _require_refusal(demos.corrupt_log(database))
    for place, record in (("first", 0), ("third", 2)):
        faults = [BitRot("db", "wal 1", at=130, record=record, byte=27), *demos._outage(140)]
        scenario = demos._bank("A corrupt log", database, _TRANSFERS, faults)
        with extra_test(f"the {place} of five durable records is corrupt"):
            _require_refusal(scenario)
    transfers = [(at, "A", "B", 5) for at in (30, 50, 70, 90, 110, 113)]
    longer = demos._bank("A torn log", database, transfers, demos._outage(120, torn=True))
    for torn, records in ((demos.torn_log(database), "three"), (longer, "six")):
        with extra_test(
            f"the power fails while the last two of {records} records are being synced"
        ):
            for seed in range(20):
                require(not _refuses(torn.run(seed)), "The database refuses that torn log.")
                run(torn, seed)
    rots = [BitRot("db", "wal 1", at=130, record=record, byte=27) for record in (0, 4)]
    with extra_test("the first of five records is corrupt, and the last one is damaged too"):
        faults = [*rots, *demos._outage(140)]
        _require_refusal(demos._bank("A corrupt log", database, _TRANSFERS, faults))
    return "The database refuses a corrupt log, and starts with a torn one."


def _refuses(trace: Trace) -> bool:
    return any(
        crash.data.splitlines()[-1].startswith("CorruptLogError")
        for crash in trace.select("crash")
        if crash.data
    )


def _require_refusal(scenario: Scenario) -> None:
    trace = scenario.run(1)
    if not _refuses(trace):
        require_no_exception(trace)
        raise NotYet("The database starts with the corrupt log, and loses transfers.")
