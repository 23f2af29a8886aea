"""The rules that turn facts into grades, as tables. See docs/grades.md."""

from random import Random

import pytest
from classroom.made_up import LAB, MadeUp, policy, seconds

from dsviz.classroom.platforms.stated_times import read_time
from dsviz.classroom.record.facts import Action, Facts
from dsviz.classroom.record.standings import State, standings_of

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
        (4, [Action.ACCEPT], (9, GRADED)),
        (4, [Action.VOID], (4, GRADED)),
        (4, [Action.ACCEPT, Action.VOID], (4, REVIEW)),  # by two people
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
        if isinstance(one, Action):
            made.decide(one, "ada", target=work)
        else:
            made.decide(Action.POINTS, "ada", points=one, out_of=10)
    assert outcome(made.standing(RULE)) == expected


def test_a_decision_ends_when_another_replaces_it():
    made = MadeUp()
    made.attempt("ada", 9, A_DAY_LATE)
    first = made.decide(Action.POINTS, "ada", points=2, out_of=10)
    second = made.decide(Action.POINTS, "ada", points=10, out_of=10, replaces=(first,))
    assert outcome(made.standing(RULE)) == (10, BY_HAND)
    made.decide(Action.WITHDRAW, "ada", replaces=(second,))
    assert outcome(made.standing(RULE)) == (8, GRADED)


@pytest.mark.parametrize("seed", range(20))
def test_the_order_of_the_facts_does_not_matter(seed):
    random, made = Random(seed), MadeUp()
    for _ in range(12):
        name = random.choice(["ada", "ben", "cy", "ada ben"])
        time = random.choice(["", IN_TIME, A_DAY_LATE, TWO_DAYS_LATE])
        work = made.attempt(name, random.randint(0, 10), time, random.choice(["", "", "Why?"]))
        if random.random() < 0.3:
            made.decide(random.choice([Action.ACCEPT, Action.VOID]), name.split()[0], target=work)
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
