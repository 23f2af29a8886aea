"""What a still points at: what has gone wrong by its moment, and what its stop highlights.

`failure.js` and `panel.js` do the same for the player.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from dsviz._prose import joined
from dsviz.draw.columns import columns_of, places_of
from dsviz.draw.data import Section, _bad, sections_at
from dsviz.draw.flights import tidy
from dsviz.trace import Trace, _names

Violation = dict[str, Any]


class Callout(NamedTuple):
    """A label that points at a node, or stands in a corner if the node is None."""

    node: str | None
    text: str
    tone: Literal["bad", "good", "slow", "fault"]


@dataclass(frozen=True)
class Emphasis:
    """The labels, the wrong answers as (sender, receiver), and what a stop highlights."""

    callouts: Sequence[Callout] = ()
    wrong_answers: Sequence[tuple[str, str]] = ()
    highlight: Mapping[str, Sequence[Any]] = field(default_factory=dict)

    def blames(self, node: str) -> bool:
        """Return whether a red label points at a node."""
        return any((one.node, one.tone) == (node, "bad") for one in self.callouts)

    def dims(self, node: str) -> bool:
        """Return whether the stop is about other nodes. A node that is to blame is never dimmed."""
        named = self.highlight.get("nodes")
        return bool(named and node not in named and not self.blames(node))

    def dims_message(self, kind: str, src: str, dst: str) -> bool:
        """Return whether the stop is about other messages."""
        if kinds := self.highlight.get("kinds"):
            return kind not in kinds or (self.dims(src) and self.dims(dst))
        return self.dims(src) or self.dims(dst)


PLAIN = Emphasis()


def violations_of(trace: Trace, verdicts: Iterable[Any]) -> list[Violation]:
    """Return the violated checks as the player gets them, in the order in which they show."""
    violated = [verdict for verdict in verdicts if verdict.status == "violated"]
    return sorted(places_of(trace, columns_of(trace), violated), key=since)


def since(violation: Violation) -> float:
    """Return when a violation can first be seen. A write is acknowledged before it is lost."""
    return float(violation["marks"]["since"])


def visible_at(violations: Iterable[Violation], t: float) -> list[Violation]:
    """Return the violations that can be seen at `t` ms."""
    return [violation for violation in violations if since(violation) <= tidy(t)]


def emphasis_at(
    trace: Trace,
    t: float,
    violations: Iterable[Violation] = (),
    highlight: Mapping[str, Sequence[Any]] | None = None,
) -> Emphasis:
    """Return what the cluster shows of these violations, and of stalls and faults, at `t` ms."""
    data, names = columns_of(trace), list(trace.nodes)
    marks = [violation["marks"] for violation in visible_at(violations, t)]
    callouts = [
        Callout(label["node"], label["text"], "bad" if label["bad"] else "good")
        for mark in marks
        for label in mark["labels"]
    ]
    callouts += _errors(data, names, t)
    blamed = {one.node for one in callouts if one.tone == "bad"}
    # A client's current stall takes the place of its last timeout.
    slow = {one.node: one for one in (*_timeouts(data, names, t), *stalls_at(trace, t))}
    if "stall" not in (highlight or {}).get("quiet", ()):
        callouts += [one for one in slow.values() if one.node not in blamed]
    callouts += _partitions(data, [_names.name_of(trace._cast, id) for id in names], t)
    src, dst = data["flights"]["src"], data["flights"]["dst"]
    answers = [(names[src[row]], names[dst[row]]) for mark in marks for row in mark["flights"]]
    return Emphasis(list(dict.fromkeys(callouts)), answers, highlight or {})


def stalls_at(trace: Trace, t: float) -> list[Callout]:
    """Return a label for each running client that has been waiting too long."""
    data, names = columns_of(trace), list(trace.nodes)
    ops, stall = data["ops"], data["stall"]
    waiting: dict[int, list[int]] = {}
    for row, (client, call, end) in enumerate(
        zip(ops["client"], ops["call"], ops["end"], strict=True)
    ):
        end = trace.duration if end is None else end
        if call + stall <= t <= end and end - call > stall:
            waiting.setdefault(client, []).append(row)
    labels = []
    for client, rows in waiting.items():
        if _down_since(data, client, t) is None:
            what = f"{len(rows):,} requests" if rows[1:] else _operation(data, rows[0])
            waited = t - ops["call"][rows[0]]
            per_ms = 1 if stall >= 10 else 10 if waited >= 1 else 1000
            waited = int(waited * per_ms + 0.5) / per_ms  # JavaScript rounds halves up
            text = f"{what} stalled for {'up to ' if rows[1:] else ''}{waited:,g} ms"
            labels.append(Callout(names[client], text, "slow"))
    return labels


def _operation(data: Mapping[str, Any], row: int) -> str:
    """Return an operation in the lesson's words, or else its verb."""
    verb, label = (str(data["texts"][data["ops"][name][row]]) for name in ("f", "text"))
    return verb.replace("_", " ") if label.startswith(verb) else f"“{label}”"


def _timeouts(data: Mapping[str, Any], names: list[str], t: float) -> Iterator[Callout]:
    """Yield a label for each running client whose last request has timed out."""
    ops = data["ops"]
    ended = [row for row, end in enumerate(ops["end"]) if end is not None and end <= t]
    ended.sort(key=lambda row: (ops["end"][row], -row))
    for client, row in {ops["client"][row]: row for row in ended}.items():
        if ops["status"][row] == "info" and _down_since(data, client, t) is None:
            yield Callout(names[client], f"{_operation(data, row)} timed out", "slow")


def _down_since(data: Mapping[str, Any], node: int, t: float) -> float | None:
    spans = data["spans"]
    rows = zip(spans["node"], spans["what"], spans["from"], spans["to"], strict=True)
    for owner, what, start, end in rows:
        if (owner, what) == (node, "down") and start <= t and (end is None or t < end):
            return float(start)
    return None


def _errors(data: Mapping[str, Any], names: list[str], t: float) -> Iterator[Callout]:
    for error in data["errors"]:
        if _down_since(data, error["node"], t) == error["t"]:
            yield Callout(names[error["node"]], f"raised {error['error'].split(':')[0]}", "bad")


def _partitions(data: Mapping[str, Any], names: list[str], t: float) -> Iterator[Callout]:
    for wall in data["walls"]:
        if wall["from"] <= t and (wall["to"] is None or t < wall["to"]):
            rest = wall["b"] or [i for i in range(len(names)) if i not in wall["a"]]
            side = min(wall["a"], rest, key=len)
            who = f"{len(side)} nodes" if len(side) > 3 else joined(names[i] for i in side)
            yield Callout(None, f"partition: {who} cut off", "fault")


def marked_sections(
    trace: Trace,
    t: float,
    violations: Iterable[Violation] = (),
    highlight: Mapping[str, Sequence[Any]] | None = None,
    places: int = 6,
) -> list[Section]:
    """Return the data at `t` ms with each section's `lost` records, and each row's emphasis.

    A row lists its `bad` and `pointed` cells, and says whether it is `dimmed`, and its `outage`.
    """
    violations, highlight = visible_at(violations, t), highlight or {}
    offending = [
        entry for one in violations for entry in (*one.get("entries", ()), *one["marks"]["entries"])
    ]
    cells, texts = highlight.get("cells", ()), highlight.get("texts", ())
    wanted = [*offending, *cells, *((one["row"], text) for text in texts for one in trace.views)]
    sections = sections_at(columns_of(trace).get("views", ()), t, places=places, wanted=wanted)
    rows = [row for section in sections for row in section["rows"]]
    labels = [*highlight.get("nodes", ()), *highlight.get("rows", ())]
    for row in rows:
        if row["outage"] == "down" and row["label"] in trace.nodes.keys() - {row["node"]}:
            row["outage"] = ""  # the row is named after another node, which is not down
        row["bad"] = _bad(row, offending)
        row["pointed"] = _bad(row, [*cells, *((row["label"], text) for text in texts)])
    meant = [bool(row["bad"] or row["pointed"] or row["label"] in labels) for row in rows]
    for row, is_meant in zip(rows, meant, strict=True):
        row["dimmed"] = bool(highlight) and any(meant) and not is_meant
        row |= _names.in_row(trace._cast, row)
    ghosts = [g for one in violations for g in one["marks"]["lost"] if g["since"] <= tidy(t)]
    for number, section in enumerate(sections):
        if figure := section.get("figure"):
            section["figure"] = _marked_figure(trace, figure, [*labels, *texts])
        if section.get("drawn"):
            section["rows"] = []
        # A record that no view ever showed is listed under the first one.
        homes = [(section["kind"], section["title"]), *([] if number else [("", "")])]
        section["lost"] = [g["text"] for g in ghosts if (g["kind"], g["title"]) in homes]
    return sections


def _marked_figure(trace: Trace, figure: Mapping[str, Any], named: Sequence[Any]) -> dict[str, Any]:
    """Return a figure with display names, and with the shapes that are `pointed` or `dimmed`."""
    keys = {shape.get("key") for shape in figure["shapes"]}.intersection(named)
    shapes = []
    for shape in figure["shapes"]:
        is_pointed = shape.get("key") in keys
        is_dimmed = bool(keys) and "key" in shape and not is_pointed
        looks: dict[str, Any] = {"pointed": is_pointed, "dimmed": is_dimmed}
        if "text" in shape:
            looks["text"] = _names.in_label(trace._cast, _names.name_of(trace._cast, shape["text"]))
        shapes += [shape | looks] if is_pointed or not shape.get("hidden") else []
    return {**figure, "shapes": shapes}
