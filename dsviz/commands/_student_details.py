"""What ``python -m dsviz decide`` shows without an option: all that a grade rests on."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

from dsviz.classroom.record.deadlines import extensions_in_force
from dsviz.classroom.record.decisions import COMMAND, Decision, in_force, short
from dsviz.classroom.record.facts import Extension, Facts
from dsviz.classroom.record.scoring import Scored, Standing
from dsviz.classroom.record.standings import Standings
from dsviz.classroom.record.students import Student
from dsviz.classroom.record.term import in_words
from dsviz.classroom.record.values import shown
from dsviz.errors import listed


def headline(standing: Standing) -> str:
    """Return a grade as a sentence, without its period."""
    points = (
        "no grade" if standing.points is None else f"{standing.points} of {standing.max} points"
    )
    lab = standing.lab or "an unknown lab"
    return f"{standing.student.label} has {points} in {lab} ({standing.state})"


class Details:
    """One student, in one lab or in all."""

    def __init__(
        self, facts: Facts, standings: Standings, student: Student, lab: str | None
    ) -> None:
        self._facts, self._standings, self._student = facts, standings, student
        self._active = in_force(facts.decisions)
        self.own = [
            standing
            for (one, its), standing in standings.by_pair.items()
            if one is student and lab in (None, its)
        ]
        self.extensions = {
            id: one
            for id, one in extensions_in_force(facts, standings.students).items()
            if standings.students.of(one.who) is student and lab in (None, one.lab)
        }

    def decided(self, lab: str, student: Student | None = None) -> dict[str, Decision]:
        """Return the decisions in force about a lab, or with "" about who the student is."""
        of, student = self._standings.students.of, student or self._student
        return {id: d for id, d in self._active.items() if of(d.who) is student and d.lab == lab}

    def known_as(self) -> str:
        """Return the ids and folders that are taken for the student."""
        names: set[str] = set()
        for one in map(self._facts.identities.__getitem__, self._student.identities):
            names.update((*one.ids, f"{one.folder}/{one.label}" if one.folder else one.label))
        return listed(names - {""})

    def description(self) -> Iterator[str]:
        """Yield all that the student's grades rest on."""
        yield f"{self._student.name or self._student.label} is known as {self.known_as()}."
        for standing in self.own:
            yield f"{headline(standing)}."
            if deadline := self._standings.deadlines.of([self._student], standing.lab):
                yield f"  Deadline: {in_words(deadline)}"
            yield from (f"  {self._attempt(standing, one)}" for one in standing.attempts)
            for decision in self.decided(standing.lab).values():
                when = self._standings.deadlines.local(datetime.fromtimestamp(decision.time, UTC))
                yield f"  Decision of {in_words(when)}: {decision}"
            for one in self._standings.comparisons:
                if one.standing is standing:
                    yield f"  Last roster: {shown(one.column.value)} in {one.sheet.heading!r}"
            if standing.dispute:
                yield f"  Review: {standing.dispute.reason}."
        for id, extension in self.extensions.items():
            yield f"Extension {short(id)} for {extension.lab}: {_extension(extension)}"

    def _attempt(self, standing: Standing, scored: Scored) -> str:
        attempt, local = scored.attempt, self._standings.deadlines.local
        parts = ["/".join(filter(None, (attempt.folder, attempt.file)))]
        if scored.timing.time:
            parts.append(f"handed in {in_words(local(scored.timing.time))}")
        elif attempt.seen:
            parts.append(f"downloaded {in_words(local(datetime.fromtimestamp(attempt.seen, UTC)))}")
        if scored.points is None:
            parts.append(scored.problem)
        elif scored.penalty:
            parts.append(
                f"{scored.earned} - {scored.penalty} for being late = {scored.points} points"
            )
        else:
            parts.append(f"{scored.points} points")
        reviews = {one.work: one.review for one in standing.under_review}
        if scored.is_void:
            parts.append("void")
        elif scored.work in reviews:
            parts.append(f"under review: {reviews[scored.work]}")
        elif standing.counts is scored:
            parts.append("the best attempt")
        return f"Attempt {short(scored.work)}: {'; '.join(parts)}"


def _extension(extension: Extension) -> str:
    if extension.seconds:
        return f"{timedelta(seconds=extension.seconds)}, in nbgrader"
    if extension.source == COMMAND:
        return f"until {extension.until}, with decide" + f" ({extension.note})" * bool(
            extension.note
        )
    return f"until {extension.until or extension.unreadable}, in Moodle's worksheet"
