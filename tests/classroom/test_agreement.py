"""The platform and the record agree, or a review is open. docs/grades.md has the table."""

from random import Random

import pytest
from classroom.made_up import LAB
from classroom.platform_model import Copy, Platform

from dsviz.classroom.record.comparison import Status
from dsviz.classroom.record.decisions import Accept, AcceptLoss
from dsviz.classroom.record.history import Review
from dsviz.classroom.record.scoring import State

pytestmark = pytest.mark.guard


def played(steps):
    """Play a term of Ada's, in which Ben's grade changes often enough that no roster repeats.

    A number is an attempt, which is graded with a fresh roster unless it ends in "!".
    """
    platform = Platform("ada", "ben")
    ours, rosters = Copy(platform), []

    def fresh():
        platform.cells["ben"] = str(len(rosters))
        rosters.append(platform.roster())
        return rosters[-1]

    actions = {
        "roster": lambda: ours.grade(fresh()),
        "import": ours.upload,
        "void": lambda: ours.void_best("ada"),
        "lock": lambda: platform.locked.add("ada"),
        "unlock": platform.locked.clear,
        "record": lambda: ours.choose("keep_record", "ada"),
        "platform": lambda: ours.choose("keep_platform", "ada"),
        "type": lambda text: platform.cells.update(ada=text.replace("_", " ")),
        "points": lambda text: ours.set_points("ada", float(text)),
        "clock": lambda text: setattr(ours, "ahead", int(text)),
        "same": lambda text: ours.grade(rosters[int(text)]),
        "copy": lambda text: ours.grade(platform.copied(rosters[int(text)], keeps_date=False)),
        "download": fresh,
        "doubtful": lambda text: ours.attempt("ada", int(text), review="Why?", work="doubtful"),
        "accept": lambda: (ours.decide(Accept, "ada", target="doubtful"), ours.export()),
    }
    for step in steps.split():
        name, *value = step.split("=")
        if name[0].isdigit():
            ours.grade(None if name.endswith("!") else fresh(), ada=int(name.rstrip("!")))
        else:
            actions[name](*value)
    return ours


def outcome(ours):
    """Return Ada's points or her review, and what the files to import have for her."""
    standing, rows = ours.of("ada"), [own["ada"] for own in ours.files.values() if "ada" in own]
    return (standing.dispute.kind if standing.dispute else standing.points), " ".join(rows)


@pytest.mark.parametrize(
    ("steps", "grade", "to_import"),
    [
        # 1. They agree.
        ("4 import roster", 4, ""),
        ("type=4 4", 4, ""),
        ("type=EX 4 10", 10, ""),
        ("type=EX 4 type= roster", 4, "4"),
        ("10 import type=0 roster type=10 roster", 10, ""),
        ("10 import type=0 roster type=10 roster void points=3", 3, "3"),
        # 2. We export.
        ("4", 4, "4"),
        ("4 roster roster", 4, "4"),
        ("4 10", 10, "10"),
        ("4 import 10", 10, "10"),
        ("4 import 10 import void", 4, "4"),
        ("4 import 10 roster import void", 4, "4"),
        ("4 import 10 import roster void", 4, "4"),
        ("4 import 10 void roster", 4, ""),
        ("4 import roster type= roster", 4, "4"),
        # 3. An older export
        ("0 import 4 import 10 import type=0 roster", Review.OLDER_EXPORT, ""),
        ("4 import 10! roster", Review.OLDER_EXPORT, ""),
        ("4 import 10! roster record", 10, "10"),
        ("4 import 10! roster platform", 4, ""),
        # 4. The instructor's grade
        ("10 import type=0 roster", 0, ""),
        ("10 type=0 roster roster", 0, ""),
        ("4 import type=3.6 roster 2", 3.6, ""),
        ("4 import type=7 roster type=9 roster type=7 roster", 7, ""),
        ("4 import type=7 roster type= roster", 4, "4"),
        ("4 import type=7 roster type=Needs_Grading roster", 7, ""),
        ("4 import type=B+ roster", 4, ""),
        ("type=0 roster", 0, ""),
        ("doubtful=9 roster type=5 roster", 5, ""),
        ("4 import clock=3600 points=7 import clock=0 type=8 roster", 8, ""),
        # 5. Both have changed.
        ("type=0 roster 10", Review.MISSING_ZERO, ""),
        ("roster type=0 10", Review.MISSING_ZERO, ""),
        ("type=0 roster 10 roster", Review.MISSING_ZERO, ""),
        ("type=0 roster doubtful=9 roster", Review.MISSING_ZERO, ""),
        ("type=0 roster doubtful=9 roster accept record", 9, "9"),
        ("4 import type=0 roster 10", Review.BOTH_CHANGED, ""),
        ("4 import type=3.6 10", Review.BOTH_CHANGED, ""),
        ("4 import 10 import type=7 roster void", Review.BOTH_CHANGED, ""),
        ("4 import type=B+ roster 10", Review.BOTH_CHANGED, ""),
        ("4 import type=3.6 10 record", 10, "10"),
        ("4 import type=3.6 10 record import type=9 roster", 9, ""),
        ("4 import type=3.6 10 platform roster", 3.6, ""),
        ("4 import type=3.6 9 platform 10", Review.BOTH_CHANGED, ""),
        ("4 import type=3.6 10 type=8 roster", 8, ""),
        ("4 import type=0 roster points=7", 7, "7"),
        ("4 import type=3.6 10 points=7", 7, "7"),
        ("4! points=7 type=0 roster", Review.MISSING_ZERO, ""),  # it was decided without knowing
        # What no import can repair
        ("lock 4", Review.LOCKED, ""),
        ("4 lock roster", Review.LOCKED, ""),
        ("lock 4 type=4 roster", 4, ""),
        ("lock 4 unlock roster", 4, "4"),
        ("lock 4 platform roster", 4, ""),
        ("4 import lock type=7 roster", 7, ""),
        ("4 import void", Review.NOT_CLEARED, ""),
        ("4 import roster void type= roster", None, ""),
        ("4 import roster void platform", 4, ""),
        # Old rosters
        ("10 import roster type=0 roster same=1", 0, ""),
        ("10 import roster type=0 roster copy=1", Review.OLD_ROSTER, ""),
        ("10 import roster type=0 roster copy=2", 0, ""),
        ("10 import roster type=0 roster copy=1 roster", 0, ""),
        ("10 import roster type=0 roster copy=1 record", 0, "0"),
        ("10 import roster type=0 roster copy=1 platform", 10, "10"),
        ("10 import download type=0 roster same=1", Review.OLD_ROSTER, ""),
        ("10 import download roster same=1", 10, ""),
        ("4 import 10 import roster void import copy=1", 4, ""),  # the import has restored it
    ],
)
def test_a_term(steps, grade, to_import):
    assert outcome(played(steps)) == (grade, to_import)


def test_a_lower_grade_is_not_exported_while_a_review_may_restore_it():
    ours = played("4 import")
    ours.attempt("ada", 9, work="doubtful")
    ours.export()
    ours.upload()
    ours.facts.results = {id: one for id, one in ours.facts.results.items() if one.points != 9}
    ours.export()
    assert (ours.of("ada").state, outcome(ours)) == (State.NOT_GRADED, (4, ""))


def test_a_file_with_an_outdated_row_is_replaced_and_no_name_comes_back():
    ours = Copy(platform := Platform("ada", "ben"))
    ours.grade(platform.roster(), ada=4, ben=4)
    assert ours.files == {f"canvas-A-{LAB}.csv": {"ada": "4", "ben": "4"}}
    ours.grade(ada=10)
    assert ours.files == {
        f"canvas-A-{LAB}-2.csv": {"ada": "10"},
        f"canvas-A-{LAB}-3.csv": {"ben": "4"},
    }
    ours.upload()
    ours.grade(platform.roster())
    assert ours.files == {}


# Lost facts ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("is_damaged", [False, True])
def test_a_lost_decision_that_an_export_has_used_holds_back_only_that_student(is_damaged):
    ours = Copy(platform := Platform("ada", "ben"))
    ours.grade(platform.roster(), ada=2, ben=2)
    del ours.facts.decisions[id := ours.set_points("ada", 7)]
    ours.damaged = {id} if is_damaged else set()
    ours.grade(ben=5)
    assert (outcome(ours), [*ours.files.values()]) == ((Review.LOST_FACT, ""), [{"ben": "5"}])
    ours.choose("keep_record", "ada")
    assert outcome(ours) == (2, "2")


def test_a_damaged_fact_of_nobody_holds_back_only_grades_that_differ_from_their_export():
    ours = Copy(platform := Platform("ada", "ben", "cy"))
    ours.grade(platform.roster(), ada=2, ben=2)
    ours.upload()
    ours.damaged = {"unknown"}
    ours.grade(platform.roster(), ada=5, cy=5)
    assert (outcome(ours), ours.of("ben").points) == ((Review.LOST_FACT, ""), 2)
    assert [*ours.files.values()] == [{"cy": "5"}]
    ours.facts.add(AcceptLoss(ours.now(), ids=("unknown",)))
    ours.export()
    assert outcome(ours) == (5, "5")


# Two copies ---------------------------------------------------------------------------------------


@pytest.fixture
def copies():
    platform = Platform("ada", "ben")
    ours, theirs = Copy(platform), Copy(platform)
    ours.grade(platform.roster())
    theirs.merge(ours)
    return platform, ours, theirs


def test_a_late_deduction_that_a_ta_sees_first_opens_no_review(copies):
    platform, ours, theirs = copies
    ours.grade(ada=10)
    platform.cells["ada"] = "9"
    theirs.grade(platform.roster(), ben=4)
    ours.merge(theirs)
    assert outcome(ours) == (9, "")


@pytest.mark.parametrize(
    ("seen_by_us", "seen_by_them", "grade"),
    [("7", "7", 7), ("7", "", 7), ("", "7", 7), ("7", "8", Review.TWO_ROSTERS)],
)
def test_two_copies_rosters_conflict_only_where_they_differ(
    copies, seen_by_us, seen_by_them, grade
):
    platform, ours, theirs = copies
    for copy, text in ((ours, seen_by_us), (theirs, seen_by_them)):
        platform.cells |= {"ada": text, "ben": "5"}
        copy.grade(platform.roster())
    ours.merge(theirs)
    assert (outcome(ours), ours.of("ben").points) == ((grade, ""), 5)


def test_points_do_not_replace_a_grade_that_only_another_copy_has_seen(copies):
    platform, ours, theirs = copies
    platform.cells["ada"] = "3"
    ours.grade(platform.roster())
    theirs.set_points("ada", 7)
    ours.merge(theirs)
    assert outcome(ours) == (Review.BOTH_CHANGED, "")


def test_an_extension_in_a_tas_course_toml_is_not_lost_silently(copies):
    _, ours, theirs = copies
    ours.rules = "[late]\npercent_per_day = 50\n"
    theirs.rules = f'{ours.rules}[extensions]\nada = {{ "{LAB}" = 2026-10-20 }}'
    theirs.attempt("ada", 10, "2026-10-15T12:00:00")
    theirs.export()
    ours.merge(theirs)
    assert outcome(ours) == (Review.LOST_EXTENSION, "")
    ours.choose("keep_record", "ada")
    assert outcome(ours) == (0, "0")


# Random terms -------------------------------------------------------------------------------------

NAMES = ("ada", "ben", "cy")


class RandomTerm:
    """`protected` has the typed grades that a copy's roster has shown, until a command chooses."""

    def __init__(self, seed):
        self.random, self.platform = Random(seed), Platform(*NAMES)
        self.copies = [Copy(self.platform) for _ in range(3 if seed % 2 else 1)]
        self.rosters, self.typed = [], {}
        self.protected = {copy: {} for copy in self.copies}
        self.seen = {copy: dict.fromkeys(NAMES, "") for copy in self.copies}

    def step(self):
        random = self.random
        copy, name = random.choice(self.copies), random.choice(NAMES)
        steps = [self.hand_in, self.upload, self.pass_roster] * 3
        steps += [self.type, self.zero, self.deduct, self.old_roster, self.void, self.close]
        random.choice([*steps, self.set_points, self.merge])(copy, name)

    def hand_in(self, copy, name):
        copy.attempt(name, self.random.randint(0, 10))
        self.pass_roster(copy, name) if self.random.random() < 0.7 else copy.export()

    def pass_roster(self, copy, _):
        self.rosters.append(self.platform.roster())
        copy.grade(self.rosters[-1])
        own = {one.student.label: one.points for one in copy.today.scores.by_pair.values()}
        for name, text in self.platform.cells.items():
            if self.typed.get(name) != text or own.get(name) == float(text):  # rule 1 ends it
                self.protected[copy].pop(name, None)
            elif text != self.seen[copy][name] and not self.is_exported(copy, name, text):
                self.protected[copy][name] = text
        self.seen[copy] = dict(self.platform.cells)

    def is_exported(self, copy, name, text):
        """Nobody can tell a typed grade from an import of the same one."""
        own = (one for one in copy.facts.exports.values() if one.who == copy.student(name))
        return any(f"{one.grade:g}" == text for one in own)

    def old_roster(self, copy, _):
        if self.rosters:
            roster = self.random.choice(self.rosters)
            is_known = any(one.seen == roster[2] for one in copy.facts.snapshots.values())
            copy.grade(self.platform.copied(roster, self.random.random() < 0.5 or not is_known))
            self.seen[copy] = {
                n: t if t == roster[0][n] else None for n, t in self.seen[copy].items()
            }

    def upload(self, copy, _):
        for name, text in (row for rows in copy.files.values() for row in rows.items()):
            if self.protected[copy].get(name) == self.platform.cells[name]:
                assert text == self.platform.cells[name], f"{name}'s typed grade is replaced"
            self.typed.pop(name, None)
        copy.upload()

    def type(self, _, name, text=None):
        self.typed[name] = self.platform.cells[name] = text or str(self.random.randint(0, 10))

    def zero(self, copy, name):
        if not self.platform.cells[name]:
            self.type(copy, name, "0")

    def deduct(self, copy, name):
        if self.platform.cells[name] and name not in self.typed:
            self.type(
                copy,
                name,
                f"{float(self.platform.cells[name]) * 0.9:.2f}".rstrip("0").rstrip(".") or "0",
            )

    def void(self, copy, name):
        if (standing := copy.of(name)) and standing.counts:
            copy.void_best(name)

    def set_points(self, copy, name):
        copy.set_points(name, self.random.randint(0, 10))
        self.chosen(copy, name)

    def chosen(self, copy, name):
        """A choice is about the cell that its copy has seen, and not about one typed since."""
        seen = self.protected[copy].pop(name, None)
        if seen == self.typed.get(name):
            self.typed.pop(name, None)
        for own in self.protected.values():
            if own.get(name) == seen:
                own.pop(name, None)

    def merge(self, copy, _):
        other = self.random.choice(self.copies)
        both = standings(copy, copy.facts | other.facts), standings(copy, other.facts | copy.facts)
        assert both[0] == both[1]
        copy.merge(other)
        own = self.protected[copy].items()
        self.protected[copy] = {
            name: text for name, text in own if not self.is_exported(copy, name, text)
        }

    def close(self, copy, name):
        if (standing := copy.of(name)) is None or standing.state != State.REVIEW:
            return
        if standing.dispute is None:  # two people have set different points
            return self.set_points(copy, name)
        choices = ["keep_platform"] + ["keep_record"] * (
            standing.dispute.kind != Review.NOT_CLEARED
        )
        copy.choose(self.random.choice(choices), name)
        self.chosen(copy, name)


def standings(copy, facts):
    other = Copy(copy.platform)
    other.facts = facts
    return [(one.student.label, one.points, one.reason) for one in other.today.by_pair.values()]


@pytest.mark.parametrize("seed", range(60))
def test_no_typed_grade_is_replaced_and_a_term_ends_in_agreement(seed):
    term = RandomTerm(seed)
    for _ in range(40):
        term.step()
    ours = term.copies[0]
    for other in term.copies:
        ours.merge(other)
    term.pass_roster(ours, None)
    for name in NAMES * 4:  # closing one review can reveal another
        term.close(ours, name)
    term.upload(ours, None)
    ours.grade(term.platform.roster())
    assert ({one.status for one in ours.today.comparisons}, ours.files) == ({Status.AGREED}, {})
    for name, text in term.platform.cells.items():
        standing = ours.of(name)
        assert (standing.points if standing else None) == (float(text) if text else None)
