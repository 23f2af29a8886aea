"""What decides each of the game day's incidents, read from a finished run."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from dsviz.concepts.event_sourcing.checks import SENT
from dsviz.dives.stream_processor._output import Transaction
from dsviz.dives.stream_processor.nodes import SOURCES, WORKERS
from dsviz.sim._figures import WIDTH, Figure, box, comparison, text
from dsviz.trace import Trace

Views = Iterator[tuple[float, str, Figure]]
Row = tuple[Sequence[str], str]  # its cells and its color

_LINE = 19.0  # px
_MOST_ROWS = 7  # from the first checkpoint that incident 5 loses to the one after the outage
_COLORS = {"lost": "vermilion", "aborted": "amber", "open": "blue", "committed": "green"}


def _grid(title: str, columns: Sequence[str], rows: Sequence[Row]) -> Figure:
    """Return a table whose rows have a color, which a `Table` cannot give them."""
    width = WIDTH / len(columns)
    shapes = [text(((n + 0.5) * width, 8), name, "soft") for n, name in enumerate(columns)]
    for place, (cells, color) in enumerate(rows, 1):
        y = 8 + place * _LINE
        shapes.append(box((1, y - 8), (WIDTH - 1, y + 8), color))
        shapes += [text(((n + 0.5) * width, y), cell) for n, cell in enumerate(cells)]
    told = (", ".join(map(": ".join, zip(columns, cells, strict=True))) for cells, _ in rows)
    return Figure(title, (len(rows) + 1) * _LINE, shapes, ". ".join(told))


def _accepted(trace: Trace) -> set[int]:
    """Return the deliveries of results that the output has confirmed."""
    return {event.cause for event in trace.select(SENT, kind="written")}


def transactions(trace: Trace) -> Views:
    """Yield which of the latest checkpoints are complete, and what became of their results."""
    accepted, epoch = _accepted(trace), 0
    complete: set[tuple[int, int]] = set()
    results: dict[tuple[int, int], Counter[str]] = {}  # by epoch and checkpoint
    pending: Counter[Transaction] = Counter()
    timers: dict[int, list[Transaction]] = {}  # by the event that set them
    for event in trace.select(("deliver", "timer", "state", "start", "undone")):
        data, ended = event.data, {}
        kind = event.node, data.kind if event.what == "deliver" else event.what
        if kind == ("ctl", "state"):
            if "epoch" not in data and "checkpoint" in data:
                complete.add((epoch, data["checkpoint"]))
            epoch = data.get("epoch", epoch)
        elif kind == ("out", "produce") and event.seq in accepted and data.value.transaction:
            pending[data.value.transaction] += 1
            timers[event.seq] = [data.value.transaction]
            results.setdefault((data.epoch, data.checkpoint), Counter())["open"] += 1
        elif kind == ("out", "decided"):
            ended = {one: "aborted" for one in pending if one[1] < data.epoch}
            ended |= dict.fromkeys(data.committed, "committed")
            for late in (results[one[1:]] for one in data.committed if one[1:] in results):
                late["lost"] += late.pop("aborted", 0)
        elif kind == ("out", "timer") and data == "limit":
            ended = dict.fromkeys(timers.get(event.cause, ()), "aborted")
        elif kind == ("out", "start"):
            timers[event.seq] = [*pending]
        elif kind == ("out", "undone"):  # its log is never synced
            results, pending = {}, Counter()
        else:
            continue
        for one in pending.keys() & ended.keys():
            count = pending.pop(one)
            results[one[1:]].update({"open": -count, ended[one]: count})
        rows = [_fate(key, results[key], key in complete) for key in [*results][-_MOST_ROWS:]]
        while len(rows) > 3 and rows[0][1] in ("green", "amber"):  # settled, and harmless
            del rows[0]
        columns = "checkpoint", "at the coordinator", "its results"
        yield event.time, "out", _grid("Transactions", columns, rows)


def _fate(key: tuple[int, int], results: Counter[str], is_complete: bool) -> Row:
    worst = next(state for state in _COLORS if results[state])
    among = f" of {results.total()}" if results[worst] < results.total() else ""
    told = f"{results[worst]}{among} {worst}"
    cells = f"{key[1]} (epoch {key[0]})", "complete" if is_complete else "not complete", told
    # The payments of a complete checkpoint are never replayed, so its results must not be aborted.
    return cells, _COLORS["lost" if is_complete and results["aborted"] else worst]


def fencing(trace: Trace) -> Views:
    """Yield how the epoch of a rejected result compares with the newest that the output knows."""
    accepted, newest = _accepted(trace), 0
    rejected: Counter[tuple[str | None, int]] = Counter()
    for event in trace.select("deliver", "out"):
        if event.data.kind == "decided":
            newest = event.data.epoch
        elif event.data.kind == "produce" and event.seq not in accepted:
            writer = event.peer, event.data.epoch
            if event.data.epoch < newest:
                rejected[writer] += 1
                sides = (f"{event.peer}'s epoch", event.data.epoch), "<", ("newest epoch", newest)
                title, outcome = "The output's epoch check", f"results rejected: {rejected[writer]}"
                yield event.time, "out", comparison(title, *sides, outcome, "refused")


def alignment(trace: Trace) -> Views:
    """Yield the newest barrier that each worker has from each source, and the delays so far."""
    barriers: dict[str, dict[str | None, int]] = {}
    epoch = 0
    for event in trace.select("deliver", kind="barrier"):
        if event.data.epoch > epoch:
            barriers, epoch = {}, event.data.epoch
        if event.data.epoch == epoch and event.node in WORKERS:
            own = barriers.setdefault(event.node, dict.fromkeys(SOURCES, 0))
            own[event.peer] = max(own[event.peer], event.data.checkpoint)
            rows = [_aligned(worker, barriers[worker]) for worker in sorted(barriers)]
            columns = "worker", *SOURCES, "state"
            yield event.time, "ctl", _grid("Newest barrier from each source", columns, rows)
    yield from _delays(trace)


def _aligned(worker: str, barriers: dict[str | None, int]) -> Row:
    cells = worker, *(str(number or "none") for number in barriers.values())
    if len({*barriers.values()}) > 1:
        return (*cells, "waits"), "amber"
    return (*cells, "aligned"), "edge"


def _delays(trace: Trace) -> Views:
    paid = {event.data.id: event.sent_at for event in trace.select("deliver", kind="pay")}
    began: dict[tuple[int, int], float] = {}
    done: set[tuple[int, int]] = set()
    took = waited = "none yet"
    for event in sorted(trace.select(SENT), key=lambda event: event.sent_at):
        msg, now = event.data, event.sent_at
        if msg.kind == "checkpoint":
            began.setdefault((msg.epoch, msg.number), now)
        elif msg.kind == "decided" and msg.committed:
            key = msg.committed[-1][1:]
            if key in began and key not in done:
                done.add(key)
                took = f"{key[1]} took {now - began[key]:,.0f} ms"
        elif msg.kind == "results" and msg.counts:
            waited = f"{now - min(paid.get(one.payment, now) for one in msg.counts):,.0f} ms"
        else:
            continue
        columns = "latest checkpoint", "slowest result in last read"
        yield now, "ctl", _grid("Delays", columns, [((took, waited), "edge")])


def files(trace: Trace) -> Views:
    """Yield which checkpoint each of the coordinator's files holds, and whether it is whole."""
    held: dict[str, Row] = {}
    before, file, number = held, "", 0
    for event in trace.select(("deliver", "write", "state", "crash", "log"), "ctl"):
        if event.what == "deliver":
            number = event.data.number if event.data.kind in ("saved", "position") else number
            continue
        if event.what == "write" and event.data.startswith("checkpoint"):
            before, file = dict(held), event.data
            name = file.split()[-1], str(number)
            held[file] = (*name, "being written"), "blue"
        elif not file:  # no write is in doubt
            continue
        elif event.what == "crash":
            held[file] = (*name, "interrupted"), "amber"
        elif event.what == "log" and "checksum" in event.data:
            held[file], file = ((*name, "bad checksum"), "vermilion"), ""
        elif event.what == "state" and "checkpoint" in event.data:
            is_stored = str(event.data["checkpoint"]) == name[1]
            held, file = held | {file: ((*name, "✓ valid"), "green")} if is_stored else before, ""
        rows = [held[one] for one in sorted(held)]
        yield (
            event.time,
            "ctl",
            _grid("The coordinator's disk", ("file", "checkpoint", "state"), rows),
        )
