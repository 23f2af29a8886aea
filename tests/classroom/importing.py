"""Fills in a roster, and imports the result as a platform would. Nothing is graded."""

import csv
import io
import time
from typing import NamedTuple

from dsviz.classroom.output.folder import Record
from dsviz.classroom.platforms.gradebook import Choices, Gradebook
from dsviz.classroom.record.comparison import TO_TYPE
from dsviz.classroom.record.facts import Result
from dsviz.classroom.record.policy import definition_of
from dsviz.classroom.record.settling import Settler
from dsviz.classroom.reports import import_files
from dsviz.classroom.reports.attention import reviews
from dsviz.classroom.reports.import_notes import ImportNotes
from dsviz.classroom.submissions.collecting import Collector, Download, assignments_of, labs_of
from dsviz.classroom.submissions.layout import Entry
from dsviz.grading.lab import lab_named


class Imported(NamedTuple):
    """The whole gradebook after the import, what was said, and whether every grade found a row."""

    rows: list
    said: str
    complete: bool


def recorded(roster, points, folder, choices):
    """Return a new record in which each submitter has a result with these points in each lab."""
    out = folder / f"graded-{len(list(folder.glob('graded-*')))}"
    record, entries, worth = Record(out, None, folder), [], []
    for who, own in points.items():
        for lab, got in own.items() if isinstance(own, dict) else own:
            entry = Entry(who, folder / f"{len(entries)}", lab, folder, f"{len(entries)}")
            entries.append(entry._replace(notebook={"cells": [len(entries)]}))
            worth.append(got)
            if got is None:
                entries[-1] = entry._replace(problem="it is a PDF")
    assignments = assignments_of(entries, None)
    labs = labs_of(entries, assignments, ())
    book = roster and Gradebook(roster, list(points), labs, choices, record.facts)
    collector = Collector(record.store, None, book)
    collector.add(Download(folder, "in", entries), assignments)
    with record.opened():
        collector.store()
        for (_, attempt), got in zip(collector.attempts, worth, strict=True):
            basis = definition_of(lab_named(attempt.lab)).basis
            if got is not None:
                record.add(Result(attempt.work, attempt.lab, basis, points=got, max=10))
        if book:
            record.read_roster(book)
    return record, collector, book


def fill(roster, points, folder, columns=(), keep_record=False, **choices):
    """Write the files for each submitter's points in each lab into `folder`, and import them."""
    record, collector, book = recorded(roster, points, folder, Choices(columns, **choices))
    standings = record.standings()
    settler = Settler(record.facts, standings, time.time())
    for pair, standing in standings.by_pair.items() if keep_record else ():
        if standing.dispute and standing.dispute.kind not in TO_TYPE:
            record.add(*settler.keep_record(pair))
    written = record.export()
    notes = ImportNotes(written, book, is_fresh=True)
    problems = [*reviews(record.standings(), folder)]
    problems += notes.problems(collector.attempts, record.facts)
    said = "\n".join([*notes.lines(folder), *problems])
    rows = [roster.head, *map(list, roster.rows)]
    for name, comparisons in written.files.items():
        (folder / name).write_bytes(content := import_files.import_file(comparisons))
        text = io.StringIO(content.decode("utf-8-sig"), newline="")
        head, *lines = csv.reader(text, delimiter=comparisons[0].sheet.separator)
        import_into(rows, head, lines, {comparisons[0].sheet.column})
    return Imported(rows, said, not problems)


def import_file(folder, lab="*"):
    """Return the path of the one file to import."""
    [path] = (one for one in folder.glob(f"*-*-{lab}.csv") if "outdated" not in one.name)
    return path


def import_into(rows, head, lines, graded):
    """Copy the columns `graded` of each line into the one row that has the line's other cells."""
    places = []
    for heading in head:  # a list without headings has several empty ones
        places.append(rows[0].index(heading, places[-1] + 1 if places else 0))
    for line in lines:
        if line[0] == "Points Possible":
            continue
        cells = [(places[i], cell, i in graded) for i, cell in enumerate(line)]
        ids = [(i, cell.removeprefix("'")) for i, cell, is_grade in cells if not is_grade]
        [row] = [row for row in rows[1:] if all(row[i] == cell for i, cell in ids)]
        for i, cell, is_grade in cells:
            row[i] = cell if is_grade else row[i]
