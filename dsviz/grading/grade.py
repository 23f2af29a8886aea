"""Marks a submission: every check in the judge's process, every node in one of its own."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, closing, contextmanager
from functools import partial
from typing import Any

from dsviz.errors import DsvizError
from dsviz.grading._checking.scoring import scored
from dsviz.grading._declared.credit import declared_result
from dsviz.grading._diagnosis.blame import Blame, with_classes
from dsviz.grading._feedback.first_step import with_first_step
from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading._lab_data.custom import NO_HIDDEN_TESTS
from dsviz.grading._notebook.python_version import refuse_if_too_new
from dsviz.grading._search.judging import with_search, with_shared_search
from dsviz.grading.kit import packed
from dsviz.grading.lab import Check, Classes, Lab, Mark, Questions, Result
from dsviz.grading.run import Runner, Runs, Stopped, bounded, run_check
from dsviz.grading.sandbox._proposals import Proposer
from dsviz.grading.sandbox.cpu import one_cpu, usable_cores
from dsviz.grading.sandbox.judge import Host
from dsviz.grading.sandbox.nursery import InfrastructureError, Nursery, isolation
from dsviz.grading.sandbox.pool import Pool
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import Submission, answers

_REVIEW = "An instructor should review this grade, because a check could not judge one of the runs"
_INCOMPLETE = (
    "An instructor should review this grade, because the search for bugs is incomplete: the code "
    "was too slow or too busy for some runs, or its nodes share a variable"
)

#: Is told after each check how many are done, and of how many.
Progress = Callable[[int, int], None]


def grade(
    submission: Submission,
    progress: Progress | None = None,
    cores: int | None = None,
    _start: Callable[[Mapping[str, str]], Nursery] = Nursery,
) -> Result:
    """Return what a submission is worth, using `cores` processors, by default all.

    Raises `nursery.InfrastructureError` when the machine does not let it judge; that is no mark.
    Nor is `versions.NewerPythonError`.
    """
    lab = submission.lab
    checks = [check for check in lab.checks if check.points]
    marks: list[Mark] = []
    runs, pool = Runs(), Pool(_start)
    author = sandboxed_author(submission, pool)
    searches = Proposer(lab, partial(_start, submission.code()), cores or usable_cores())
    with closing(pool):
        with closing(searches), Bench(submission, runs, author, True, _start, searches) as bench:
            for check in checks:
                marks.append(bench.mark(check))
                if progress is not None:
                    progress(len(marks), len(checks) + lab.is_declared)
            if lab.is_declared:
                marks = with_shared_search(lab, marks, bench.mark)
                if progress is not None:
                    progress(len(marks) + 1, len(checks) + 1)
        answered = [mark_questions(lab, questions, submission) for questions in lab.questions]
        without_cause = Reporter(submission.code(), lambda failure: None)
        with Bench(submission, runs, without_cause, _start=_start) as bench:
            told = with_first_step(lab, marks, bench.mark)
        # For its credit, a step only has to pass or fail.
        with Bench(submission, runs, explain=False, _start=_start) as bench:
            if lab.is_declared:
                result = declared_result(submission, told, runs, bench.mark)
            else:
                result = scored(lab, told, answered, bench.mark)
    refuse_if_too_new(submission.written, result)
    warnings = tuple(one.headline for one in submission._replacements)
    notes = submission.notes + result.notes + (NO_HIDDEN_TESTS,) * lab._custom.lacks_hidden
    unclear = next((one for one in result.marks if one._needs_review), None)
    if unclear and not lab.is_declared:  # an instructor can review it, and repair the check
        _refuse_if_our_bug(lab, unclear)
    if unclear or result._is_incomplete:
        reason = _REVIEW if unclear else _INCOMPLETE
        notes, warnings = (reason, *notes), (reason, *warnings)
    return Result(lab.slug, result.marks, notes, isolation(), warnings, lab._thorough, lab._custom)


def _refuse_if_our_bug(lab: Lab, mark: Mark) -> None:
    """Raise DsvizError if the properties of this run cannot judge the reference solution either."""
    case = mark.counterexample
    if case is None or not (solution := packed.solution_of(lab)):
        return
    reference = executed(compiled(solution))
    classes = {name: reference[name] for name in lab.classes if name in reference}
    trace, _ = bounded(with_classes(case.scenario, classes), case.seed)
    try:
        for judge in case.scenario.checks:
            judge(trace)
    except Exception as error:
        raise DsvizError(
            f"the check “{mark.title}” has a bug ({type(error).__name__}: {error}) that affects "
            "the reference solution too, so there is no grade; report it to the lab's author"
        ) from None


def sandboxed_author(submission: Submission, pool: Pool | None = None) -> Reporter:
    """Return what explains a submission's failures, running it only in sandboxes."""
    load = partial(_in_a_sandbox, Host if pool is None else pool.host)
    return Reporter(submission.code(), Blame(submission.code(), load))


@contextmanager
def _in_a_sandbox(
    hosted: Callable[[Mapping[str, str]], AbstractContextManager[Host]],
    code: Mapping[str, str],
    check: Check,
) -> Iterator[tuple[Classes, Runner]]:
    with hosted(code) as host:
        yield host.classes(check.needs), host.ahead


def mark(submission: Submission, check: Check) -> Mark:
    """Return what one check gives; its counterexample stays behind, as it holds stand-ins."""
    with Bench(submission) as bench:
        return bench.mark(check)


class Bench:
    """Where one thread marks a submission, check by check, on one processor.

    The first process, which forks all others and runs nothing of the submission, serves all of
    them: starting one takes as long as some ten runs.
    """

    def __init__(
        self,
        submission: Submission,
        runs: Runs | None = None,
        author: Reporter | None = None,
        explain: bool = True,
        _start: Callable[[Mapping[str, str]], Nursery] = Nursery,
        _searches: Proposer | None = None,
    ) -> None:
        self._start = _start
        self._searches = _searches or Proposer(submission.lab, partial(_start, submission.code()))
        self._explain = explain
        self._author = sandboxed_author(submission) if author is None else author
        self._submission = submission
        self._runs = Runs() if runs is None else runs
        self._host: Host | None = None
        self._endless: Stopped | None = None  # what became of cells that could not be executed
        self._processor = one_cpu()

    def mark(self, check: Check, lab: Lab | None = None) -> Mark:
        """Return what one check gives, with the searches of `lab`. Raises InfrastructureError."""
        lab, missing = lab or self._submission.lab, self._submission.missing(check.needs)
        if missing is not None:
            return check.failed(f"{missing}.")
        try:
            return with_search(lab, check, self._marked, self._searches)
        except InfrastructureError:
            self._end()  # and once more: a machine has its moments
            return with_search(lab, check, self._marked, self._searches)

    def _marked(self, check: Check) -> Mark:
        lab = self._submission.lab
        try:
            if self._host is None:
                code = self._submission.code()
                self._host = Host(code, self._start(code))
            host = self._host
            classes, clock = self._classes(host, check), host.stopwatch()
            return run_check(
                lab,
                check,
                classes,
                True,
                clock,
                host.ahead,
                self._runs,
                self._author,
                self._explain,
            )
        except Stopped as stopped:
            return check.failed(f"the submission {stopped}.")
        except InfrastructureError:
            raise
        except DsvizError as error:  # not loaded, without an option that it should have, …
            return check.failed(f"{error}.")
        finally:
            if self._host is not None:
                self._host.end_check()

    def _classes(self, host: Host, check: Check) -> Classes:
        """Return stand-ins for what a check needs. Cells that never end are waited for once."""
        if self._endless is not None:
            raise self._endless
        try:
            return host.classes(check.needs)
        except Stopped as stopped:
            self._endless = stopped
            raise

    def _end(self) -> None:
        host, self._host = self._host, None
        if host is not None:
            host.close()

    def __enter__(self) -> Bench:
        self._processor.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        try:
            with closing(self._searches):
                self._end()
        finally:
            self._processor.__exit__(None, None, None)


def mark_questions(lab: Lab, questions: Questions, submission: Submission) -> Mark:
    """Return the points for short answers."""
    try:
        given = answers(submission, questions)
    except DsvizError as error:
        return Mark(questions.name, 0, questions.points, f"{error}.")
    return mark_answers(questions, given)


def mark_answers(questions: Questions, given: Mapping[Any, Any]) -> Mark:
    """Return the points for these answers, with what is wrong about the wrong ones."""
    points, remarks = 0, []
    for item in questions.items:
        key = item.key_in(given)
        wrong = item.problem(given.get(key), key)
        if wrong is None:
            points += item.points
        else:
            remarks.append(f"{key}: {wrong}")
    sentence = "; ".join(remarks) if remarks else "all answers are correct"
    sentence += "" if sentence.endswith("?") else "."
    return Mark(questions.name, points, questions.points, sentence, holds=not remarks)
