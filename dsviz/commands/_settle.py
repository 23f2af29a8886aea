"""``python -m dsviz settle``: lists a lab's reviews of one kind, and closes exactly those."""

from __future__ import annotations

import argparse
import time

from dsviz._prose import counted
from dsviz.classroom.output.folder import Record
from dsviz.classroom.record.comparison import TO_TYPE
from dsviz.classroom.record.decisions import AcceptLoss, short
from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.history import Review
from dsviz.classroom.record.scoring import Standing
from dsviz.classroom.record.settling import Settler
from dsviz.classroom.record.values import shown
from dsviz.classroom.reports.disputes import by_kind
from dsviz.commands._open_record import deciding
from dsviz.errors import DsvizError, listed
from dsviz.grading.lab import lab_named

_LOSSES = (Review.LOST_FACT, Review.LOST_EXTENSION)


def settle(args: argparse.Namespace) -> int:
    """List reviews, or record the choice for a list that the instructor has seen."""
    if args.kind is not None and args.kind not in tuple(Review):
        raise DsvizError(f"there is no kind of review {args.kind!r}; use {listed(Review)}")
    return deciding(args.out, lambda record: _settle(record, args))


def _settle(record: Record, args: argparse.Namespace) -> str:
    if args.accept_loss:
        return _accept_loss(record, args.note)
    if args.lab and not any(lab == args.lab for _, lab in record.standings().by_pair):
        lab_named(args.lab)  # which says if there is none
    found = {
        key: own
        for key, own in by_kind(record.standings()).items()
        if args.lab in (None, key[0]) and args.kind in (None, key[1])
    }
    if (id := args.keep_record or args.keep_platform) is None:
        lines = [line for key, own in found.items() for line in _listing(*key, own)]
        print("\n".join(lines) or "No grade on the platform needs a review.")
        return ""
    own = next((own for own in found.values() if _id_of(own) == id), None)
    if own is None:
        raise DsvizError(
            f"no list of reviews has the id {id}, so it may have changed; leave out the option to "
            "see today's"
        )
    settler = Settler(record.facts, record.standings(), time.time(), args.note)
    choose = settler.keep_record if args.keep_record else settler.keep_platform
    record.add(*(fact for one in own for fact in choose((one.student, one.lab))))
    return f"Recorded, for {', '.join(one.student.label for one in own)}."


def _id_of(own: list[Standing]) -> str:
    """The id changes with any student or value, so a choice applies only to what was listed."""
    rows = [(one.student.label, one.lab, *one.dispute[:3]) for one in own if one.dispute]
    return short(digest(rows))


def _listing(lab: str, kind: Review, own: list[Standing]) -> list[str]:
    lines = [f"{lab}, {kind}: {counted(len(own), 'review')}"]
    for standing in own:
        assert standing.dispute is not None
        values = (
            f"platform {shown(standing.dispute.value)}, record {shown(standing.dispute.record)}"
        )
        lines.append(f"  {standing.student.label}: {values}")
    command, id = f"python -m dsviz settle {lab} {kind}", _id_of(own)
    if kind not in TO_TYPE:
        lines.append(f"To keep the record's grades: {command} --keep-record {id}")
    if kind not in _LOSSES:
        lines.append(f"To keep the platform's: {command} --keep-platform {id}")
    return [*lines, "Close any exception first with decide, and list the others again."]


def _accept_loss(record: Record, note: str) -> str:
    named = (id for ids in record.standings().lost.values() for id in ids)
    if not (ids := sorted({*named, *record.damaged_ids})):
        raise DsvizError("no fact is missing or damaged")
    record.add(AcceptLoss(time.time(), note=note, ids=tuple(ids)))
    return f"Recorded. The grades go on without {counted(len(ids), 'fact')}."
