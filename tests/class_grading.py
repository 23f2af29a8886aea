"""Grades a folder of submissions as `dsviz grade` does, with any executor and a quick search."""

import json
from concurrent.futures import Future

from dsviz.classroom.output.folder import Record
from dsviz.classroom.submissions.collecting import Collector, Download, assignments_of
from dsviz.classroom.submissions.layout import collect
from dsviz.classroom.workers.grading import Grader
from dsviz.classroom.workers.many import run

PUBLIC = Grader("", thorough=False, sandboxed=False)


class AtOnce:
    """An executor that does everything in this process."""

    def __init__(self):
        self.done = []

    def submit(self, work, task):
        self.done.append(task)
        future = Future()
        future.set_result(work(task))
        return future


def grade_folder(root, out, executor, grader=PUBLIC):
    """Return the rows of marks.json, in the order of their files."""
    record = Record(out, None, out.parent)
    entries = collect([root], out, by_folder=True)[root]
    collector = Collector(record.store, None)
    collector.add(Download(root, root.name, entries), assignments_of(entries, None))
    with record.opened():
        collector.store()
        standings = record.standings().by_pair.values()
        record.grade(standings, grader, lambda tasks: run(tasks, executor), ())
        record.write()
    return sorted(json.loads((out / "marks.json").read_bytes()), key=lambda row: row["file"])
