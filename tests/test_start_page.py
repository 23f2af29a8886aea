"""What the start page asks its reader to try, and what it says will happen."""

import re

import pytest
from lesson_code_support import cells_of, lesson_code

from dsviz import Crash, Cut, tour
from dsviz.content import concepts, terms


@pytest.mark.parametrize(
    ("faults", "status"),
    [
        ([], "ok"),
        ([Crash("leader", at=100)], "violated"),
        ([Crash("leader", at=200)], "ok"),
        ([Cut("leader", "follower", at=100)], "violated"),
    ],
)
def test_the_first_cluster_breaks_as_described(faults, status):
    assert tour.read_sees_write(tour.cluster().run(1, faults)).status == status


def test_the_safe_leader_never_confirms_a_write_that_is_lost():
    cluster = tour.cluster(lesson_code("00-start-here", "node-fix").SafeLeader())
    runs = [cluster.run(1, [Crash("leader", at=at)]) for at in range(50, 130, 2)]
    assert {tour.read_sees_write(run).status for run in runs} == {"ok", "undecided"}


def test_the_lessons_are_listed_in_their_parts_and_in_numerical_order():
    text = cells_of("00-start-here")["shortcuts"]
    names = dict.fromkeys(name for one in concepts() for name in (one.part, one.line))
    places = [text.index(name) for name in names]
    assert places == sorted(places)


def before_this_lesson(text):
    """Return the numbers of the required lessons, and of those that are only recommended."""
    (line,) = re.findall(r"\*\*Before this lesson:\*\* (.*)", text)
    first = "" if line.startswith("nothing") else line.partition(". ")[0]
    required, named = (set(re.findall(r"\[(\d\d) ", part)) for part in (first, line))
    return required, named - required


@pytest.mark.parametrize("lesson", concepts(), ids=lambda lesson: lesson.slug)
def test_the_map_agrees_with_the_header_of_a_lesson(lesson):
    required, recommended = before_this_lesson(cells_of(lesson.slug)["hook"])
    assert set(lesson.after) == required
    assert set(lesson.helped_by) >= recommended


def test_required_and_recommended_lessons_are_told_apart():
    header = (
        "**Before this lesson:** [03 A](03.ipynb) and [07 B](07.ipynb). [09 C](09.ipynb) helps."
    )
    assert before_this_lesson(header) == ({"03", "07"}, {"09"})


def skipped_prerequisites(path):
    """Return the lessons that a path needs before it has included them."""
    after = {lesson.number: set(lesson.after) for lesson in concepts()}
    taken = re.findall(r"\b\d\d\b", path)
    return set().union(*(after[one] - set(taken[:place]) for place, one in enumerate(taken)))


def test_each_reading_path_contains_its_prerequisites():
    section = cells_of("00-start-here")["shortcuts"].partition("### If you are short of time")[2]
    paths = re.findall(r"(?m)^- .+", section)
    assert len(paths) >= 4
    assert {path: skipped_prerequisites(path) for path in paths} == {path: set() for path in paths}


def test_a_skipped_prerequisite_is_found():
    assert skipped_prerequisites("take lessons 03, 04, 05, 08, 11, 12 and 20") == {"06", "07"}
    assert skipped_prerequisites("take lessons 04 and 03") == {"03"}


def test_glossary_entries_are_full_sentences():
    for term in terms():
        assert term.meaning.endswith("."), term.name
        assert len(term.meaning.split()) >= 10, term.name
