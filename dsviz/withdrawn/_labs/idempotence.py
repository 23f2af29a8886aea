"""The names and steps of lab 05 in notebooks of version 1."""

from __future__ import annotations

from dsviz.concepts.idempotence.lab._cluster import APIS, BEGIN, KEEP
from dsviz.concepts.idempotence.lab._situations import CALM, RUNS, SMALLER
from dsviz.grading._checking.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, situations
from dsviz.withdrawn._old_messages import Renamed
from dsviz.withdrawn._version1 import Version1

WRITTEN = {"Api": "api", "App": "app"}
VERSION1 = Version1(
    cells=WRITTEN,
    classes={"Checkout": "Api", "Customer": "App"},
    rules={1: 2, 2: 6, 3: 1, 4: 3, 5: 4, 6: 5, 7: 7},
    steps=(
        situations(
            RUNS, "the API charges and books", 0, CALM, step="api", needs=("Checkout",), label="API"
        ),
        situations(RUNS, "the app gets its answer", 0, CALM, step="app", label="app"),
    ),
    messages=(
        Renamed("pay", "pay", {"born": "created_at"}),
        Renamed("ok", "ok", {"value": "receipt"}),
        Renamed("write", "write", {"was": "expected", "book": "ledger_entry"}),
        Renamed("other", "conflict"),
    ),
    spared=(SMALLER.name,),
)

# Released names that no check uses.
AIMED = Attack(
    Adversary(
        APIS,
        (Lose(), Late(ms=(30, 120)), Repeat(), Kill((5, 100)), Freeze((60,))),
        cases=26,
        since=BEGIN,
        until=BEGIN + 80,
        reach=70,
    )
)
AIMED_LATE = Attack(Adversary(APIS, (Late(ms=(700, KEEP + 100)),), cases=6, depth=1))
