"""A term's facts, written down directly: nothing is read, graded or stored."""

from datetime import datetime
from functools import cache
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from zoneinfo import ZoneInfo

from dsviz.classroom.record.facts import Attempt, Facts, Identity, Result, Source
from dsviz.classroom.record.policy import Definition, Policy
from dsviz.classroom.record.standings import standings_of
from dsviz.classroom.record.term import Term

LAB = "03-failover"
ZONE = "America/New_York"
DUE = "2026-10-12T18:00:00"


@cache
def policy(more="", due=DUE, zone=ZONE):
    with TemporaryDirectory() as folder:
        path = Path(folder, "course.toml")
        text = f'time_zone = "{zone}"\nsteps = [{{ lab = "{LAB}", due = {due} }}]\n{more}'
        path.write_text(text, encoding="utf-8")
        return Policy({LAB: Definition("basis", 10)}, Term(path, [LAB]))


def seconds(time):
    return datetime.fromisoformat(time).replace(tzinfo=ZoneInfo(ZONE)).timestamp()


class MadeUp:
    """Each new fact comes a second after the last, and long after the deadline."""

    def __init__(self):
        self.facts, self._clock = Facts(), count(seconds("2026-11-20"))

    def now(self):
        return next(self._clock)

    def student(self, name):
        return self.facts.add(Identity(name, (f"{name}@example.edu",), is_listed=True, label=name))

    def attempt(self, names, points, time="", review="", work="", **fields):
        """Add an attempt of one or more students with its result, and return its work."""
        work = work or f"work {self.now()}"
        fields = {"seen": self.now(), "batch": work, "label": names, "folder": "in"} | fields
        if time:
            fields = {"time": time, "source": Source.DOWNLOAD} | fields
        who = tuple(map(self.student, names.split()))
        self.facts.add(Attempt(who, lab=LAB, work=work, file="", is_group=len(who) > 1, **fields))
        if points is not None:
            marks = {"points": points, "max": 10, "margin": points - 7, "review": review}
            self.facts.add(Result(work, LAB, "basis", parts=(("", points),), **marks))
        return work

    def decide(self, kind, name, **fields):
        return self.facts.add(kind(self.now(), self.student(name), LAB, **fields))

    def standings(self, *rules, **term):
        return standings_of(self.facts, policy(*rules, **term))

    def standing(self, *rules, name="ada", **term):
        found = self.standings(*rules, **term).by_pair
        return next(one for (student, _), one in found.items() if student.label == name)
