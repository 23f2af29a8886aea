"""The interleavings and faults of lab 22, and the graded checks that are made of them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from dsviz.concepts.transactions.lab._cluster import (
    BANK,
    FIRST,
    ON_CALL,
    PATIENCE,
    ROOMS,
    TURN,
    Script,
    busy,
)
from dsviz.concepts.transactions.lab._properties import PROPERTIES
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose
from dsviz.grading.kit import Attack, Setting, Situation, hidden, situations
from dsviz.sim.faults import Crash, Cut, Delay, Fault, PowerLoss, Restart

_TEXT = feedback_text(__file__)
RUNS = Setting(busy, PROPERTIES, ("Store",), begin=FIRST, spread=1)


def scripted(name: str, table: str, *statements: str, repeats: bool = True) -> Situation:
    """Return the situation in which the clients send these statements, one in each turn."""
    script = Script(table, ";".join(statements), repeats)
    return Situation(name, "", setting=replace(RUNS, cluster=script))


TRANSFER = "ann write checking 20; ann write savings 80; ann commit"

COMMIT = scripted(_TEXT.name("commit"), BANK, TRANSFER)
ABANDONED = scripted(
    _TEXT.name("abandoned"), BANK,
    "ann read savings; ann write checking 1; ann write loan 2",
    "bob read checking; bob write checking 3; bob write savings 4; bob write loan 5; bob commit",
    "bob write loan 6; bob write loan 0; bob commit"
)  # fmt: skip
READ_SKEW = scripted(
    _TEXT.name("read-skew"), BANK,
    "bob read checking", TRANSFER, "bob read savings; bob commit"
)  # fmt: skip
OLD_SNAPSHOT = scripted(
    _TEXT.name("old-snapshot"), ROOMS,
    "ann write room2/eve 10:00; ann write old_room2/ann 8:00; ann commit; bob read room2/",
    "ann write room2/eve 11:00; ann write room2/ann 12:00; ann commit",
    *(f"ann write room2/eve {hour}:00; ann commit" for hour in range(13, 18)),
    "eve read room2/; bob read room2/; bob commit; eve commit"
)  # fmt: skip
OWN_WRITE = scripted(
    _TEXT.name("own-write"), BANK,
    "ann write checking 20; ann read checking; ann commit"
)  # fmt: skip
OWN_RANGE = scripted(
    _TEXT.name("own-range"), ROOMS,
    "ann read room2/; ann write room2/ann 10:00; ann write room1/ann 11:00; ann read room2/",
    "bob read room; ann write room2/eve 8:00; ann write room2/ann 0; ann read room2/; ann commit"
)  # fmt: skip
WRITE_SKEW = scripted(
    _TEXT.name("write-skew"), ON_CALL,
    "ann read on_call/; bob read on_call/; ann write on_call/ann no; bob write on_call/bob no",
    "ann commit; bob commit"
)  # fmt: skip
LOST_UPDATE = scripted(
    _TEXT.name("lost-update"), BANK,
    "ann read checking; bob read checking; bob read savings; bob write checking 40",
    "ann write checking 20; ann commit; eve write loan 1; eve commit; bob commit"
)  # fmt: skip
LATE_READ = scripted(
    _TEXT.name("late-read"), BANK,
    "bob read savings; ann read savings; ann write checking 20; ann commit",
    "bob read checking; bob write savings 10; bob commit"
)  # fmt: skip
NO_CONFLICT = scripted(
    _TEXT.name("no-conflict"), BANK,
    "ann read checking; bob read savings; ann read loan; bob read loan; ann write checking 20",
    "bob write savings 10; ann commit; bob commit; bob read savings; bob write savings 5",
    "bob commit"
)  # fmt: skip
AFTER_ABORT = scripted(
    _TEXT.name("after-abort"), BANK,
    "bob read checking; eve read savings; ann write checking 20; ann commit",
    "bob write checking 30; bob write savings 1; bob commit; eve write savings 2; eve commit"
)  # fmt: skip
PHANTOM = scripted(
    _TEXT.name("phantom"), ROOMS,
    "ann read room1/; bob read room1/; ann write room1/ann 9:00; bob write room1/bob 9:00",
    "ann commit; bob commit"
)  # fmt: skip
PHANTOM_AMONG_ROWS = scripted(
    _TEXT.name("phantom-among-rows"), ROOMS,
    "bob read room1/; bob read room2/; bob read room3/; ann read room2/",
    "ann write room2/ann 10:00; bob write room2/bob 10:00; ann commit; bob commit"
)  # fmt: skip
OTHER_RANGE = scripted(
    _TEXT.name("other-range"), ROOMS,
    "ann read room1/; bob read room2/; ann write room1/ann 9:00; ann write old_room2/ann 8:00",
    "ann write room 3; bob write room2/bob 10:00; ann commit; bob commit"
)  # fmt: skip
REPORT = replace(READ_SKEW, name=_TEXT.name("report"))
# Fekete, O'Neil and O'Neil, 2004: the two writers are serializable until eve reads between them.
READER_IN_A_CYCLE = tuple(
    scripted(
        f"a reader sees one of two writers, and {name}", BANK,
        "bob read checking; bob read savings; ann write savings 70; ann commit",
        "eve read checking; eve read savings; bob write checking 9", end,
    )
    for name, end in (
        ("commits first", "eve commit; bob commit"), ("commits last", "bob commit; eve commit")
    )
)  # fmt: skip

AT_COMMIT = 2 * TURN  # ms from the first statement of TRANSFER to its commit
WIDE = "abcdefgh"  # so many rows that a power failure is unlikely to keep all of them or none
AT_WIDE_COMMIT = len(WIDE) * TURN


def _outage(at: float, torn: bool = False) -> list[Fault]:
    return [PowerLoss("db", at, torn), Restart("db", at + 3)]


def _with(situation: Situation, faults: Callable[..., list[Fault]], *after: float) -> Situation:
    return replace(situation, faults=faults, after=after)


POWER_FAILS = _with(
    scripted(_TEXT.name("power-fails-after-commit"), BANK, TRANSFER, repeats=False),
    lambda at: _outage(at + AT_COMMIT + TURN),
)
TWO_OUTAGES = _with(
    scripted(
        _TEXT.name("two-power-failures"), BANK, TRANSFER,
        "eve read checking; eve write loan 1; ann write checking 15; ann commit; eve commit",
        "dan write savings 2; bob read checking; ann write savings 3; ann commit; dan commit",
        "bob read savings; bob commit; eve read savings; ann write savings 4; ann commit",
        "eve write savings 5; eve commit", repeats=False
    ),
    lambda at: [*_outage(at + 8.6 * TURN), *_outage(at + 21 * TURN)],
)  # fmt: skip


def during_a_commit(repeats: bool) -> tuple[Situation, ...]:
    """Return the situations in which the store stops while it is writing to its disk."""
    rows = (f"ann write {key} 1" for key in WIDE)
    wide = scripted(
        _TEXT.name("power-fails-during-commit"), BANK, *rows, "ann commit", repeats=repeats
    )
    unsynced = scripted(
        _TEXT.name("crash-then-power-failure"), BANK, TRANSFER,
        "bob read checking; bob read savings", repeats=repeats
    )  # fmt: skip
    seen = scripted(
        _TEXT.name("read-during-commit"), BANK, TRANSFER, "bob read checking",
        repeats=repeats
    )  # fmt: skip
    return (
        _with(wide, lambda at, ms: _outage(at + AT_WIDE_COMMIT + ms, torn=True), 3, 3.5, 5, 7),
        _with(unsynced, lambda at, ms: _crash_then_outage(at + AT_COMMIT + ms), 3, 5),
        _with(seen, lambda at: _read_then_outage(at + AT_COMMIT)),
    )


def _crash_then_outage(at: float) -> list[Fault]:
    return [Crash("db", at), Restart("db", at + 2), *_outage(at + 4 * TURN)]


def _read_then_outage(at: float) -> list[Fault]:
    """Delay the commit so that the next turn's read, and then an outage, fall within its sync."""
    return [Delay(TURN - 1, "ann", "db", at, 1), *_outage(at + TURN + 2.5)]


def _lost_reply(at: float, client: str = "ann") -> list[Fault]:
    return [Cut("db", client, at, TURN)]


LOST_REPLY = _with(
    scripted(_TEXT.name("reply-to-commit-lost"), BANK, TRANSFER),
    lambda at: _lost_reply(at + AT_COMMIT),
)
OVERWRITTEN = _with(
    scripted(
        _TEXT.name("commit-repeated-after-restart"), BANK, TRANSFER,
        "bob write checking 10; bob write savings 90; bob commit"
    ),
    lambda at: [*_lost_reply(at + AT_COMMIT), *_outage(at + 7 * TURN)],
)  # fmt: skip
LATE_COPY = _with(
    scripted(
        _TEXT.name("abandoned-commit"), BANK, TRANSFER,
        "ann write checking 10; ann commit; ann write checking 5; ann commit"
    ),
    lambda at: [Delay(110, "ann", "db", at + AT_COMMIT, 1)],
)  # fmt: skip
EARLY_COPY = _with(
    scripted(_TEXT.name("commit-repeated-while-being-synced"), BANK, TRANSFER),
    lambda at: [Delay(PATIENCE - 1, "ann", "db", at + AT_COMMIT, 1)],
)
LOST_ABORT = _with(
    replace(WRITE_SKEW, name=_TEXT.name("reply-to-aborted-commit-lost")),
    lambda at: _lost_reply(at + 5 * TURN, "bob"),
)
LOST_READ_ONLY = _with(
    scripted(_TEXT.name("lost-read-only-reply"), BANK, "ann read savings; ann commit"),
    lambda at: _lost_reply(at + TURN),
)

VISIBILITY = (COMMIT, ABANDONED, READ_SKEW, OLD_SNAPSHOT, OWN_WRITE, OWN_RANGE)
CONFLICTS = (WRITE_SKEW, LOST_UPDATE, LATE_READ, NO_CONFLICT, AFTER_ABORT)
RANGES = (PHANTOM, PHANTOM_AMONG_ROWS, OTHER_RANGE)
REPEATS = (LOST_REPLY, OVERWRITTEN, LATE_COPY, EARLY_COPY, LOST_ABORT, LOST_READ_ONLY)
RANDOM = Situation(_TEXT.name("random"), "")
MOVES = (Lose(), Late(ms=(30, 100)), Kill((5, 30)), Kill((5, 30), power=True, torn=True))
AIMED = Attack(Adversary(("db",), MOVES, cases=10, since=FIRST, until=200, reach=80))

GRADED = (
    situations(RUNS, "snapshots", 1, *VISIBILITY),
    situations(RUNS, "serializability", 2, *CONFLICTS, *RANGES, *READER_IN_A_CYCLE, RANDOM),
    situations(RUNS, "durable commits", 1, POWER_FAILS, TWO_OUTAGES, *during_a_commit(False)),
    situations(RUNS, "repeated commits", 1, *REPEATS, *during_a_commit(True), AIMED),
)
HIDDEN = hidden(RUNS, "random faults (hidden)", 3, *GRADED)
