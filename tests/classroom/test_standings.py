"""The rules that turn facts into grades, as tables. See docs/grades.md."""

from random import Random

import pytest
from classroom.made_up import LAB, MadeUp, policy, seconds

from dsviz.classroom.platforms.stated_times import read_time
from dsviz.classroom.record.decisions import Accept, AdjustPoints, SetPoints, Void, Withdraw
from dsviz.classroom.record.facts import Facts
from dsviz.classroom.record.scoring import State
from dsviz.classroom.record.standings import standings_of

pytestmark = pytest.mark.guard

RULE = "[late]\npercent_per_day = 10\n"
LIMITED = RULE + "max_days = 3\n"
FREE = "[late]\npercent_per_day = 0\n"
IN_TIME, A_DAY_LATE, TWO_DAYS_LATE = (f"2026-10-{day}T12:00:00" for day in (12, 13, 14))
GRADED, REVIEW, BY_HAND = State.GRADED, State.REVIEW, State.BY_HAND


def table(name, key, date):
    return f'[{name}]\n{key} = {{ "{LAB}" = {date} }}\n'


BOTH_TIMES = table("submitted", "ada", f"[{IN_TIME}, {A_DAY_LATE}]")


def outcome(standing):
    return standing.points, standing.state


@pytest.mark.parametrize(
    ("rules", "attempts", "expected"),
    [
        (RULE, [(9, "2026-10-12T18:00:59")], (9, GRADED)),
        (RULE, [(9, "2026-10-12T18:01:00")], (8, GRADED)),
        (RULE, [(9, "2026-10-13T18:00:59")], (8, GRADED)),
        (RULE, [(9, "2026-10-13T18:01:00")], (7, GRADED)),
        (RULE, [(1, TWO_DAYS_LATE)], (0, GRADED)),
        (RULE, [(9, "2026-10-16T12:00:00")], (5, GRADED)),
        (LIMITED, [(9, "2026-10-15T12:00:00")], (6, GRADED)),
        (LIMITED, [(9, "2026-10-16T12:00:00")], (0, GRADED)),
        (FREE, [(9, "2026-11-16T12:00:00")], (9, GRADED)),
        # The best attempt counts, after its penalty.
        (RULE, [(6, IN_TIME), (10, TWO_DAYS_LATE)], (8, GRADED)),
        (RULE, [(9, IN_TIME), (10, TWO_DAYS_LATE)], (9, GRADED)),
        # Without a rule, late work matters only if it would raise the grade.
        ("", [(9, IN_TIME), (9, TWO_DAYS_LATE)], (9, GRADED)),
        ("", [(6, IN_TIME), (9, TWO_DAYS_LATE)], (6, REVIEW)),
        ("", [(9, TWO_DAYS_LATE)], (None, REVIEW)),
        # Work without a time
        ("", [(9, "")], (9, GRADED)),
        (FREE, [(9, "")], (9, GRADED)),
        (FREE + "max_days = 3", [(9, "")], (None, REVIEW)),
        (RULE, [(9, "")], (None, REVIEW)),
        (RULE + table("submitted", "ada", A_DAY_LATE), [(9, "")], (8, GRADED)),
        (RULE + table("submitted", "ada", A_DAY_LATE), [(9, IN_TIME)], (9, GRADED)),
        (RULE + table("submitted", "ada", IN_TIME), [(4, ""), (9, "")], (4, REVIEW)),
        (RULE + BOTH_TIMES, [(4, ""), (9, "")], (8, GRADED)),
        # New work does not inherit a time.
        (RULE, [(4, IN_TIME), (9, IN_TIME)], (4, REVIEW)),
        (RULE, [(9, IN_TIME), (4, IN_TIME)], (9, GRADED)),
        # Extensions
        (RULE + table("extensions", "ada", "2026-10-13"), [(9, TWO_DAYS_LATE)], (8, GRADED)),
        (RULE + table("extensions", "ada", "2026-10-01"), [(9, IN_TIME)], (9, GRADED)),
        (RULE + table("extensions", "typo", "2026-10-14"), [(9, TWO_DAYS_LATE)], (None, REVIEW)),
        (RULE + table("extensions", "typo", "2026-10-14"), [(9, IN_TIME)], (9, GRADED)),
        # Work that waits for the grader
        (RULE, [(4, IN_TIME), (None, A_DAY_LATE)], (4, State.NOT_GRADED)),
        (RULE, [(10, IN_TIME), (None, A_DAY_LATE)], (10, GRADED)),
    ],
)  # fmt: skip
def test_attempts(rules, attempts, expected):
    made = MadeUp()
    for points, time in attempts:
        made.attempt("ada", points, time)
    assert outcome(made.standing(rules)) == expected


@pytest.mark.parametrize(
    ("due", "stamp", "points"),
    [
        ("2026-10-31T20:00:00", "2026-11-02 00:30:00.000000 UTC", 8),
        ("2026-10-31T20:00:00", "2026-11-02 01:01:00.000000 UTC", 7),
        ("2026-03-07T20:00:00", "2026-03-09 00:00:59.000000 UTC", 8),
        ("2026-03-07T20:00:00", "2026-03-09 00:30:00.000000 UTC", 7),
        ("2026-02-01", "2026-02-02 05:30:00.123456 CET", 9),
        ("2026-02-01", "2026-02-02 06:30:00.123456 CET", 8),
        ("2026-02-01", "2026-02-02 05:30:00.123456 +0100", 9),
        ("2026-02-01", "2026-02-02 01:30:00.123456 XYZ", None),
        ("2026-02-01", "9999-12-31 23:59:00 EST", None),
    ],
)
def test_a_late_day_ends_at_the_due_time_on_the_courses_clock(due, stamp, points):
    made = MadeUp()
    made.attempt("ada", 9, read_time(stamp))
    assert made.standing(RULE, due=due).points == points


def test_work_keeps_its_first_time():
    made = MadeUp()
    made.attempt("ada", 9, TWO_DAYS_LATE, work=made.attempt("ada", 9, IN_TIME))
    assert outcome(made.standing(RULE)) == (9, GRADED)


@pytest.mark.parametrize(("seen", "points"), [(IN_TIME, 9), (A_DAY_LATE, None)])
def test_work_without_a_time_is_in_time_if_it_was_here_before_the_deadline(seen, points):
    made = MadeUp()
    made.attempt("ada", 9, seen=seconds(seen))
    assert made.standing(RULE).points == points


@pytest.mark.parametrize(("time", "passed"), [(TWO_DAYS_LATE, True), ("2026-10-15T12:00", False)])
def test_a_penalty_can_take_work_below_the_pass_mark(time, passed):
    made = MadeUp()
    made.attempt("ada", 9, time)
    assert made.standing(RULE).counts.passed == passed


def test_a_group_has_the_longest_extension_of_its_members():
    made = MadeUp()
    made.attempt("ada ben", 9, TWO_DAYS_LATE)
    made.attempt("cy", 9, TWO_DAYS_LATE)
    found = made.standings(RULE + table("extensions", "ben", "2026-10-14")).by_pair.values()
    assert [one.points for one in found] == [9, 9, 7]


@pytest.mark.parametrize(
    ("other", "decisions", "expected"),
    [
        (4, [], (4, REVIEW)),
        (10, [], (10, GRADED)),  # a review could not raise it
        (4, [Accept], (9, GRADED)),
        (4, [Void], (4, GRADED)),
        (4, [Accept, Void], (4, REVIEW)),  # by two people
        (4, [2.5], (2.5, BY_HAND)),
        (10, [2.5, 2.5], (2.5, BY_HAND)),
        (4, [2.5, 3], (None, REVIEW)),
    ],
)
def test_decisions_about_an_attempt_under_review(other, decisions, expected):
    made = MadeUp()
    made.attempt("ada", other, "2026-10-11T12:00:00")
    work = made.attempt("ada", 9, IN_TIME, review="It is a copy of the solution")
    for one in decisions:
        if isinstance(one, type):
            made.decide(one, "ada", target=work)
        else:
            made.decide(SetPoints, "ada", points=one, out_of=10)
    assert outcome(made.standing(RULE)) == expected


def test_a_decision_ends_when_another_replaces_it():
    made = MadeUp()
    made.attempt("ada", 9, A_DAY_LATE)
    first = made.decide(SetPoints, "ada", points=2, out_of=10)
    second = made.decide(SetPoints, "ada", points=10, out_of=10, replaces=(first,))
    assert outcome(made.standing(RULE)) == (10, BY_HAND)
    made.decide(Withdraw, "ada", replaces=(second,))
    assert outcome(made.standing(RULE)) == (8, GRADED)


@pytest.mark.parametrize("seed", range(20))
def test_the_order_of_the_facts_does_not_matter(seed):
    random, made = Random(seed), MadeUp()
    for _ in range(12):
        name = random.choice(["ada", "ben", "cy", "ada ben"])
        time = random.choice(["", IN_TIME, A_DAY_LATE, TWO_DAYS_LATE])
        work = made.attempt(name, random.randint(0, 10), time, random.choice(["", "", "Why?"]))
        if random.random() < 0.3:
            made.decide(random.choice([Accept, Void]), name.split()[0], target=work)
    shuffled = Facts(
        **{
            kind: dict(random.sample([*own.items()], len(own)))
            for kind, own in vars(made.facts).items()
        }
    )

    def outcomes(facts):
        found = standings_of(facts, policy(RULE)).by_pair.values()
        return [(one.student.label, *outcome(one), one.reason) for one in found]

    assert outcomes(shuffled) == outcomes(made.facts)


# Adding an attempt never lowers a grade -----------------------------------------------------------


@pytest.mark.parametrize("is_from_version_4", [False, True])
def test_manual_scores_are_for_the_attempt_that_was_shown_and_for_later_ones(is_from_version_4):
    def adjusted(made, work):
        target = "" if is_from_version_4 else work
        made.decide(AdjustPoints, "ada", points=8, out_of=10, parts=("",), target=target)

    made = MadeUp()
    adjusted(made, made.attempt("ada", 2, IN_TIME))
    made.attempt("ada", 6, A_DAY_LATE)
    assert outcome(made.standing(RULE)) == (8, BY_HAND)

    made = MadeUp()
    made.attempt("ada", 0, IN_TIME)
    adjusted(made, made.attempt("ada", 6, A_DAY_LATE))
    assert outcome(made.standing(RULE)) == (7, BY_HAND)


@pytest.mark.parametrize("seed", range(40))
def test_no_new_attempt_lowers_a_grade(seed):
    random, made, best = Random(seed), MadeUp(), 0
    for minute in range(8):
        time = random.choice(["", f"2026-10-{random.randint(11, 15)}T12:0{minute}:00"])
        made.attempt("ada", random.randint(0, 10), time, random.choice(["", "", "Why?"]))
        standing = made.standing(RULE)
        assert (standing.points or 0) >= best
        if minute == 3 and (shown := [*standing.under_review, standing.counts][0]):
            made.decide(AdjustPoints, "ada", points=5, out_of=10, parts=("",), target=shown.work)
        best = made.standing(RULE).points or 0


# A time that its source contradicts ---------------------------------------------------------------

HOUR = 3600
EXTENDED = RULE + table("extensions", "ada", "2026-10-14T18:00:00")


@pytest.mark.parametrize(
    ("rules", "time", "late_by", "expected"),
    [
        (RULE, "12T17:30", 2.5 * HOUR, (None, REVIEW)),  # downloaded three hours to the west
        (RULE, "12T20:30", 0, (None, REVIEW)),  # or to the east
        (RULE, "12T20:30", 2.5 * HOUR + 40, (8, GRADED)),
        (RULE, "12T17:30", 0, (9, GRADED)),
        (RULE, "12T22:30", 7.5 * HOUR, (8, GRADED)),  # another zone, but the same penalty
        (RULE, "13T18:59", 24 * HOUR, (7, GRADED)),  # "1 day" hides the minutes
        (RULE, "15T12:00", 0, (6, GRADED)),  # Moodle has no due date
        (EXTENDED, "14T12:00", 42 * HOUR, (9, GRADED)),  # Moodle lacks the extension
        (EXTENDED, "14T17:30", 2.5 * HOUR, (None, REVIEW)),
        (FREE, "12T17:30", 2.5 * HOUR, (9, GRADED)),
    ],
)
def test_moodles_status(rules, time, late_by, expected):
    made = MadeUp()
    made.attempt("ada", 9, f"2026-10-{time}", late_by=late_by)
    assert outcome(made.standing(rules)) == expected


def test_a_worksheet_in_the_right_zone_settles_that_review():
    made = MadeUp()
    work = made.attempt("ada", 9, "2026-10-12T17:30")  # as version 4 has stored it
    made.attempt("ada", 9, "2026-10-12T17:30", work=work, late_by=2.5 * HOUR)
    assert "America/New_York" in made.standing(RULE).reason
    made.attempt("ada", 9, "2026-10-12T20:30", work=work, late_by=2.5 * HOUR)
    assert outcome(made.standing(RULE)) == (8, GRADED)


@pytest.mark.parametrize(
    ("uploads", "expected"),
    [
        (["1_7", "LATE_1_7"], (None, REVIEW)),  # an extension was revoked
        (["LATE_1_7", "1_7"], (9, GRADED)),  # or granted
        (["1_7", "LATE_1_8"], (9, GRADED)),  # the same notebook was uploaded again
    ],
)
def test_canvas_marks_an_upload_as_late_afterward(uploads, expected):
    made = MadeUp()
    for name in uploads:
        about = {"platform": "Canvas", "feedback_as": (f"ada_{name}_a.ipynb",), "work": "same"}
        made.attempt("ada", 9, is_marked_late="LATE" in name, **about)
    assert outcome(made.standing(RULE)) == expected


@pytest.mark.parametrize(
    ("lists", "in_review"),
    [(["ada ben fay", "ada ben"], ["fay"]), (["ada ben", "cy fay"], []), (["ada fay"] * 2, [])],
)
def test_a_member_whom_another_list_lacks_needs_a_review(lists, in_review):
    made = MadeUp()
    for names in lists:
        made.attempt(names, 9, IN_TIME, work="same", label="Team 1")
    found = made.standings(RULE).by_pair.values()
    assert [one.student.label for one in found if one.state == REVIEW] == in_review
