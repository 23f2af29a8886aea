"""A platform's column for one lab, and copies of the record that work with it, on facts alone."""

from classroom.made_up import LAB, MadeUp, policy

from dsviz.classroom.record.decisions import SetPoints, Void, in_force
from dsviz.classroom.record.exports import new_exports, waiting_files
from dsviz.classroom.record.facts import Cell, Facts, Sheet, Snapshot, digest, id_of
from dsviz.classroom.record.readings import read_roster
from dsviz.classroom.record.settling import Settler
from dsviz.classroom.record.standings import standings_of

SHEET = Sheet("Canvas", "A", LAB, "Lab 3", 10.0, (("Student", "Lab 3"),), 1, ".", ",", False, False)
NO_PENALTY = "[late]\npercent_per_day = 0\n"


class Platform:
    """`cells` has each student's text. All copies of the record share its clock."""

    def __init__(self, *names):
        self.cells, self.locked, self.now = dict.fromkeys(names, ""), set(), MadeUp().now

    def roster(self):
        """Return a download: the cells, the locks, when it arrived, and when it was written."""
        now = self.now()
        return dict(self.cells), frozenset(self.locked), now, now

    def copied(self, roster, keeps_date):
        now = self.now()
        return *roster[:2], now, roster[3] if keeps_date else now


class Copy(MadeUp):
    """Each command ends with `export`, as the real ones do. `files` are those in its folder."""

    def __init__(self, platform, rules=NO_PENALTY):
        self.facts, self.platform, self.rules = Facts(), platform, rules
        self.ahead, self.damaged, self.files = 0, set(), {}

    def now(self):
        return self.platform.now() + self.ahead

    @property
    def today(self):
        return standings_of(self.facts, policy(self.rules), self.damaged)

    def of(self, name):
        return next((one for (s, _), one in self.today.by_pair.items() if s.label == name), None)

    def export(self):
        for export in new_exports(self.facts, self.today, self.now()):
            self.facts.add(export)
        found = waiting_files(self.facts, self.today).items()
        self.files = {file: {one.student.label: one.text for one in own} for file, own in found}

    def read(self, roster):
        texts, locked, seen, dated = roster
        sheet, who = self.facts.add(SHEET), {name: self.student(name) for name in texts}
        cells = [
            Cell(who[name], sheet, name, (name, ""), text, seen, name in locked)
            for name, text in texts.items()
        ]
        content = digest(texts, sorted(locked))
        snapshot = Snapshot(content, seen, dated, (sheet,), tuple(who.values()))
        for fact in read_roster(snapshot, cells, [LAB], self.facts, self.today, self.now()).facts:
            self.facts.add(fact)

    def grade(self, roster=None, **points):
        for name, got in points.items():
            self.attempt(name, got)
        if roster:
            self.read(roster)
        self.export()

    def void_best(self, name):
        self.decide(Void, name, target=self.of(name).counts.work)
        self.export()

    def set_points(self, name, points):
        who, active = self.student(name), in_force(self.facts.decisions).items()
        earlier = tuple(id for id, one in active if isinstance(one, SetPoints) and one.who == who)
        decision = SetPoints(self.now(), who, LAB, replaces=earlier, points=points, out_of=10)
        self.choose("overrule", name, decision)
        return id_of(decision)

    def choose(self, choice, name, *more):
        """`choice` is a method of `Settler`."""
        today = self.today
        pair = today.students.of(self.student(name)), LAB
        for fact in (*getattr(Settler(self.facts, today, self.now()), choice)(pair), *more):
            self.facts.add(fact)
        self.export()

    def merge(self, other):
        self.facts |= other.facts
        self.export()

    def upload(self):
        for rows in self.files.values():
            self.platform.cells |= {n: rows[n] for n in rows if n not in self.platform.locked}
