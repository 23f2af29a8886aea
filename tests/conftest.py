"""Options of the test run."""

import gc
import os
import signal
from fnmatch import fnmatchcase

import pytest
from cost import concepts
from hypothesis import settings

from dsviz.grading.sandbox import cpu
from dsviz.sim import garbage

# A shell script that puts the tests into the background makes them deaf to Ctrl-C, and with them
# every process that a test starts in order to interrupt it.
signal.signal(signal.SIGINT, signal.default_int_handler)

# Some tests connect with libpq, which would obey the address of the developer's own database.
for name in [name for name in os.environ if name.startswith("PG")]:
    del os.environ[name]

# With all tests collected, a full garbage collection takes several times as long as in a notebook.
garbage.MANY *= 3
gc.set_threshold(20_000)  # Python's default would spend about 8% of the time on collections

# A loaded machine would miss Hypothesis's deadline, and random examples would not repeat.
settings.register_profile("dsviz", deadline=None, derandomize=True)
settings.load_profile("dsviz")

#: Files and tests that only compute: they never look at the wall clock, and have no deadline.
#: They should be enough to fill the time in which the other steps leave a core idle.
UNTIMED = (
    "authoring/test_card_sections.py",
    "authoring/test_lint.py",
    "check/exhaustive/test_coverage.py",
    "check/random_search/test_hunts_everywhere.py",
    "concepts/*/test_lab.py",
    "concepts/*/test_lab_steps.py",
    "concepts/*/test_lesson_code.py",
    "concepts/test_disk_rows.py",
    "concepts/test_exercises.py",
    "concepts/test_hunts.py",
    "concepts/test_solutions.py",
    "draw/chart_types/test_*.py",
    "draw/test_captioned.py",
    "draw/test_cluster.py",
    "draw/test_film.py",
    "draw/test_layout.py",
    "draw/test_outages.py",
    "draw/test_scene.py",
    "draw/test_spacetime.py",
    "grading/test_cited_rules.py",
    "grading/test_harmless_edits.py::test_the_grade_is_the_same",
    "grading/test_labs.py::test_a_differently_built_answer_gets_every_point",
    "grading/test_labs.py::test_a_steps_check_shows_the_hint_that_an_answer_names",
    "grading/test_labs.py::test_a_wrong_answer_fails_and_is_told_why",
    "grading/test_labs_independent.py",
    "grading/test_labs_seeds.py",
    "grading/test_matrix.py",
    "grading/test_node_names.py",
    "grading/test_search.py",
    "grading/test_shrinking.py",
    "grading/test_step_runs.py::test_every_right_answer_passes_them",
    "oncall/test_game_days.py",
    "oncall/test_pager.py",
    "oncall/test_telemetry.py",
    "practice/test_rounds.py",
    "test_adversary.py",
    "test_captions.py::test_the_recorded_runs_are_todays",
    "test_laws.py",
    "test_run_book.py",
    "test_saved_answers.py",
    "test_web_addresses.py",
    "test_what_ifs.py",
)
#: The exceptions among those.
TIMED = (
    # Another process looks for the cause of a failure, and has a deadline.
    "concepts/16-consumer-groups/test_lab.py",
    "concepts/17-exactly-once/test_lab.py",
    # A handler that never returns has to be stopped.
    "grading/test_matrix.py::test_some_mutants_of_the_solution_are_killed",
    "concepts/test_exercises.py::test_a_loop_that_only_the_cells_own_figure_reaches_is_stopped",
    "concepts/test_exercises.py::test_an_endless_loop_is_one_sentence_with_its_line",
)

if "PYTEST_XDIST_WORKER" in os.environ:
    cpu.as_worker(int(os.environ["PYTEST_XDIST_WORKER"].removeprefix("gw")))


def pytest_addoption(parser):
    parser.addoption(
        "--update-golden",
        action="store_true",
        help="rewrite the golden transcripts; look at the diff before you commit it",
    )


def pytest_collection_modifyitems(items):
    """Say which tests stay together, one after the other, and which ones are untimed."""
    slugs = concepts()
    for item in items:
        item.add_marker(pytest.mark.xdist_group(_group(item, slugs)))
        if _is_among(item, UNTIMED) and not _is_among(item, TIMED):
            item.add_marker(pytest.mark.untimed)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(item, nextitem):
    """Drop the runs that a file's tests shared: every full collection would visit them again."""
    try:
        return (yield)
    finally:
        module = getattr(item, "module", None)
        if module is not None and module is not getattr(nextitem, "module", None):
            for thing in vars(module).values():
                if hasattr(type(thing), "cache_clear") and thing.__module__ == module.__name__:
                    thing.cache_clear()


def _is_among(item, entries):
    name = item.nodeid.removeprefix("tests/").partition("[")[0]
    file = name.partition("::")[0]
    return any(name == entry or fnmatchcase(file, entry) for entry in entries)


def _group(item, slugs):
    """Return what a test shares with others: its file's pages, the engines, or a concept's runs."""
    if item.get_closest_marker("browser"):
        return f"browser-{item.path.stem}"
    if item.get_closest_marker("engine"):
        return "engine"
    return next((slug for slug in slugs if slug in item.nodeid), item.path.stem)


@pytest.fixture
def golden(request):
    """Compare a text with ``golden/NAME.txt`` beside the test; --update-golden writes it."""

    def compare(name, text):
        path = request.path.with_name("golden") / f"{name}.txt"
        if request.config.getoption("--update-golden"):
            path.parent.mkdir(exist_ok=True)
            path.write_text(text, encoding="utf-8")
        assert text == path.read_text(encoding="utf-8")

    return compare
