"""The names and steps of lab 09 in notebooks of version 1."""

from __future__ import annotations

from dsviz.concepts.event_sourcing.lab._situations import ANSWERS, CALM, DECIDES, MAILS, RUNS, STORE
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import situations
from dsviz.withdrawn._old_messages import Renamed
from dsviz.withdrawn._version1 import Version1

WRITTEN = {"Handler": "handler", "Mailer": "mailer"}
HANDLER = ("Handler",)

VERSION1 = Version1(
    cells=WRITTEN,
    classes={},
    rules={number: number for number in range(1, 9)},
    steps=(
        situations(
            RUNS, "it decides", 0, *DECIDES[:2], step="handler", needs=HANDLER, label="handler"
        ),
        situations(RUNS, "it tells", 0, CALM, *MAILS[:1], step="mailer", label="mailer"),
    ),
    messages=(
        Renamed("news", "events"),
        *(Renamed(kind, kind, {"number": "position"}) for kind in ("mail", "sent")),
    ),
)

# Released names that no check uses.
AT_HANDLERS = Adversary(
    ("h1", "h2"),
    (Lose(ANSWERS), Late(STORE, (30, 90)), Repeat(ANSWERS[1:]), Kill((2, 40), power=True)),
    cases=12,
    until=260,
    reach=50,
)
AT_MAILER = Adversary(
    ("m",), (Lose(), Late(ms=(30, 90)), Repeat(), Kill((2, 40), power=True)), cases=6, reach=50
)
