"""Keeps in nbgrader's gradebook which facts describe what we have last read there.

That note stays with the gradebook when its folder is renamed or copied. So a score that is missing
is known to have been removed in this copy, and not to have been entered only in another one.
"""

from __future__ import annotations

from collections.abc import Iterable

from nbgrader.api import Gradebook
from sqlalchemy import text

_TABLE = "dsviz_last_read"


def last_read(book: Gradebook) -> set[str]:
    """Return the ids of the facts that were made from this gradebook."""
    book.db.execute(text(f"CREATE TABLE IF NOT EXISTS {_TABLE} (fact VARCHAR(24) PRIMARY KEY)"))
    book.db.commit()
    return set(book.db.execute(text(f"SELECT fact FROM {_TABLE}")).scalars())


def note_read(book: Gradebook, ids: Iterable[str]) -> None:
    """Add facts to those of `last_read`."""
    for id in ids:
        book.db.execute(text(f"INSERT INTO {_TABLE} VALUES (:id)"), {"id": id})
    book.db.commit()
