"""Adds the facts of another copy of the record."""

from __future__ import annotations

from pathlib import Path

from dsviz._prose import counted
from dsviz.classroom.output.folder import Record
from dsviz.classroom.record import term_ids
from dsviz.classroom.record.erasing import erased_students
from dsviz.classroom.record.facts import Facts
from dsviz.classroom.record.store import Additions, Store, blobs_of
from dsviz.classroom.workers.grading import Grader
from dsviz.errors import DsvizError


class Copy:
    """Another copy, which is never changed. Raises DsvizError if it is another term's."""

    def __init__(self, record: Record, folder: Path, is_same_term: bool) -> None:
        self._record, self._folder = record, folder
        old = record.old_folder(folder)
        self._store, self._new = Store(folder), old.new if old else Additions()
        self._new.facts |= self._store.facts
        facts = self._new.facts
        if not is_same_term and term_ids.is_another_term(facts, record.facts, record.first_due):
            raise DsvizError(
                f"{folder} is the record of another term, so it was not merged. If it is this "
                "term's after all, add --same-term"
            )

    def erasures(self) -> list[str]:
        """Return the students of our record whom the merge will erase."""
        ours = self._record.facts
        erased = erased_students(ours | self._new.facts)
        return [one.label for one in erased if ours.identities.keys() & one.identities]

    def merge(self, grader: Grader) -> str:
        """Add the facts to the open record, and say what came of it."""
        store, new = self._record.store, self._new
        secrets = {"", grader.tag, *(one.secret for one in store.facts.results.values())}
        foreign = [id for id, one in new.facts.results.items() if one.secret not in secrets]
        for id in foreign:
            del new.facts.results[id]
        for id in blobs_of(new.facts):  # one at a time, because together they may not fit in memory
            if not store.has_blob(id) and (packed := self._store.packed_blob(id)):
                store.add_all(Additions(blobs={id: packed}))
        added = len(_pieces_of_work(new.facts) - _pieces_of_work(store.facts))
        store.add_all(new)
        store.damaged.update(self._store.damaged)
        said = f"Merged {self._folder}, with {counted(added, 'new attempt')}."
        if foreign:
            said += " It was graded with another secret, so its attempts are graded again."
        return said


def _pieces_of_work(facts: Facts) -> set[tuple[str, str, str]]:
    """The same upload is in every later download, and counts once."""
    return {(one.label, one.lab, one.work) for one in facts.attempts.values()}
