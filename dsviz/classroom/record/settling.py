"""Makes the decisions that choose between the record's grade and the platform's."""

from __future__ import annotations

from dsviz.classroom.record.comparison import LOSSES, TO_TYPE
from dsviz.classroom.record.deadlines import Pair
from dsviz.classroom.record.decisions import AcceptLoss, Decision, KeepPlatform, KeepRecord
from dsviz.classroom.record.facts import Facts, Sheet, id_of
from dsviz.classroom.record.histories import next_turn
from dsviz.classroom.record.history import History
from dsviz.classroom.record.scoring import ours_of
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.values import Value, is_number, shown
from dsviz.errors import DsvizError


class Settler:
    """Makes one command's decisions. Its methods raise DsvizError if there is nothing to choose."""

    def __init__(self, facts: Facts, standings: Standings, now: float, note: str = "") -> None:
        self._standings, self._note, self._turn = standings, note, next_turn(facts, now)

    def overrule(self, pair: Pair) -> list[Decision]:
        """Let the record's grade replace whatever the rosters have shown so far."""
        history = self._history(pair)
        values = tuple(one.value for one in (history.doubtful, history.kept) if one)
        who, made = pair[0].identities[0], list[Decision]()
        if history.columns or values:
            made.append(KeepRecord(self._turn, who, pair[1], note=self._note, values=values))
        if lost := self._standings.lost.get(pair):
            made.append(AcceptLoss(self._turn, who, pair[1], ids=lost))
        return made

    def keep_record(self, pair: Pair) -> list[Decision]:
        """Close a review for the record, or end a grade from the platform."""
        history, standing = self._history(pair), self._standings.by_pair.get(pair)
        dispute = standing.dispute if standing else None
        if history.doubtful:  # the record may have a grade from the platform, which then stays
            who, values = pair[0].identities[0], (history.doubtful.value,)
            return [KeepRecord(self._turn, who, pair[1], note=self._note, values=values)]
        if dispute and dispute.kind in TO_TYPE and not history.kept:
            raise DsvizError(
                f"no import can give {pair[0].label} {shown(dispute.record)}: correct the cell on "
                "the platform, and pass a fresh roster"
            )
        if not (dispute or history.kept):
            raise DsvizError(f"{pair[0].label} has no grade from the platform in {pair[1]}")
        return self.overrule(pair)

    def keep_platform(self, pair: Pair) -> list[Decision | Sheet]:
        """Close a review for the platform, or keep a cell that an export would replace."""
        standing = self._standings.by_pair.get(pair)
        differing = self._differing(pair)
        if standing and (dispute := standing.dispute):
            if dispute.kind in LOSSES:
                raise DsvizError(
                    f"the {shown(dispute.value)} of {pair[0].label} is an export of ours; to keep "
                    "it, use decide with --points"
                )
            differing = [(dispute.value, dispute.sheet)]
        if not differing:
            raise DsvizError(f"no roster has shown another grade for {pair[0].label} in {pair[1]}")
        (value, sheet), ours = differing[0], ours_of(self._standings.scores.by_pair.get(pair))
        return [
            sheet,  # an earlier release may not have stored it
            KeepPlatform(
                self._turn,
                pair[0].identities[0],
                pair[1],
                note=self._note,
                sheet=id_of(sheet),
                value=value,
                share=ours.share,
                open=ours.open,
            ),
        ]

    def _differing(self, pair: Pair) -> list[tuple[Value, Sheet]]:
        own = (one for one in self._standings.comparisons if (one.student, one.sheet.lab) == pair)
        cells = ((one.column.value, one.sheet, one.grade) for one in own)
        return [
            (value, sheet) for value, sheet, grade in cells if is_number(value) and value != grade
        ]

    def _history(self, pair: Pair) -> History:
        return self._standings.histories.get(pair) or History()
