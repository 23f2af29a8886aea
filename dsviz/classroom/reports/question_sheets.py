"""Writes a sheet with questions about each student's own code, and a separate key with the runs."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Executor
from contextlib import closing, contextmanager
from functools import partial
from itertools import chain, islice
from pathlib import Path
from typing import Any

import jinja2
from tqdm import tqdm

from dsviz._files import write_atomically
from dsviz.classroom.record.facts import digest
from dsviz.classroom.record.scoring import Standing
from dsviz.classroom.record.store import Store
from dsviz.classroom.reports.views import name_of
from dsviz.classroom.workers.feedback import MOST_EVENTS
from dsviz.classroom.workers.grading import Grader, stored_submission
from dsviz.classroom.workers.many import Row
from dsviz.classroom.workers.work import Task
from dsviz.content._steps import is_problem
from dsviz.draw.columns import as_json
from dsviz.draw.export import PLAYER_STYLES, payload, player_script
from dsviz.draw.theme import TOKENS
from dsviz.errors import DsvizError
from dsviz.grading._fingerprint import fingerprint
from dsviz.grading._questions import fault_kinds, rules
from dsviz.grading._questions.changes import runnable
from dsviz.grading._questions.finder import (
    COUNT,
    PUBLIC_SEED,
    Answer,
    Finder,
    Question,
    class_names,
)
from dsviz.grading.lab import Classes, lab_named
from dsviz.grading.run import Stopped
from dsviz.grading.sandbox.cpu import one_cpu
from dsviz.grading.sandbox.isolation import require_full_sandbox
from dsviz.grading.sandbox.nursery import InfrastructureError
from dsviz.grading.sandbox.pool import Pool
from dsviz.grading.variant import seed_of

FOLDER = "questions"
_TEMPLATES = jinja2.Environment(
    loader=jinja2.FileSystemLoader(Path(__file__).parent / "templates"),
    autoescape=True,
    trim_blocks=True,
)

MOST_PUT_OFF = 6  # each takes a second or two to find

#: The questions about one notebook as plain data, or a `reason` why there are none.
Sheet = dict[str, Any]


def write_sheets(
    standings: Iterable[Standing], store: Store, out: Path, executor: Executor, grader: Grader
) -> list[str]:
    """Write the pages for each student's best notebook of a lab, and return what to say of them."""
    folder, rows, futures = out / FOLDER, dict[str, Row](), {}
    for standing in standings:
        scored = standing.counts or next(iter(standing.under_review), None)
        if scored is None or (name := name_of(scored)) in rows:
            continue
        student = scored.attempt.label if scored.attempt.is_group else standing.student.label
        row: Row = {"student": student, "lab": standing.lab, "name": name}
        rows[name] = row
        if scored.attempt.problem or not store.has_blob(scored.work):
            row["sheet"] = {"reason": "the notebook cannot be read"}
            continue
        saved, key = (
            folder / "keys" / f"{name}.json",
            digest(scored.work, grader.tag, fingerprint()),
        )
        row["sheet"] = _stored(saved)
        if row["sheet"].get("key") != key:
            task = grader.task_of(stored_submission(store, scored.work, standing.lab))
            seed = str(seed_of(grader.secret, f"{task.lab}/questions", scored.attempt.label, 0))
            futures[name] = executor.submit(partial(sheet_of, seed=seed), task), saved, key
    for name, (future, saved, key) in tqdm(futures.items(), unit="sheet", disable=None):
        try:
            rows[name]["sheet"] = future.result()
            write_atomically(saved, json.dumps(rows[name]["sheet"] | {"key": key}))
        except Exception as error:  # a sandbox or a worker has failed, so the result is not kept
            rows[name]["sheet"] = {"reason": f"an error occurred ({error}); run the command again"}
    return _write_pages(list(rows.values()), folder)


def _stored(path: Path) -> Sheet:
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except (OSError, ValueError, TypeError):
        return {}


def _write_pages(rows: Sequence[Row], folder: Path) -> list[str]:
    pages, lines = [], []
    for row in rows:
        who, questions = f"{row['student']} ({row['lab']})", row["sheet"].get("questions", ())
        if not questions:
            lines.append(f"No questions for {who}: {row['sheet']['reason']}.")
            continue
        if len(questions) < COUNT:
            lines.append(f"Only {len(questions)} of {COUNT} questions for {who}.")
        lab = lab_named(row["lab"])
        about = {"student": row["student"], "lab": lab.slug, "title": lab.title}
        pages.append(about | {"rules": rules.titles(lab), "questions": questions})
        name = f"{row['name']}.html"
        write_atomically(folder / "sheets" / name, _page("question_sheets.html", sheets=pages[-1:]))
        write_atomically(folder / "keys" / name, _key(pages[-1]))
    write_atomically(folder / "all-sheets.html", _page("question_sheets.html", sheets=pages))
    return [f"Question sheets: {folder / 'all-sheets.html'}; keys: {folder / 'keys'}", *lines]


def _page(template: str, **values: Any) -> str:
    return _TEMPLATES.get_template(template).render(**values)


def _key(sheet: Mapping[str, Any]) -> str:
    return _page(
        "question_key.html",
        sheet=sheet,
        tokens={name: "".join(f"--{k}: {v};" for k, v in TOKENS[name].items()) for name in TOKENS},
        player_css="\n".join(path.read_text("utf-8") for path in PLAYER_STYLES),
        script=player_script().replace("</script", "<\\/script"),
    )


def sheet_of(task: Task, seed: str) -> Sheet:
    """Make the questions about one notebook, whose code runs only in the sandbox."""
    if task.sandboxed:
        require_full_sandbox()
    submission = task.submission()
    lab, code = submission.lab, submission.code()
    if lab._guide is None:
        return {"reason": "a lab of your own has none"}
    if is_problem(lab.slug):
        return {"reason": "a design problem has none, so ask the student to explain the design"}
    if missing := submission.missing(class_names(lab)):
        return {"reason": missing}
    try:
        with one_cpu(), closing(Pool()) as pool:
            load = partial(_in_a_sandbox, pool)
            with load(runnable(code), class_names(lab)) as own:
                return _sheet(_SandboxedFinder(lab, code, load, own), seed)
    except InfrastructureError:
        raise
    except (Stopped, DsvizError, SyntaxError, RecursionError):
        return {"reason": "the code cannot be run"}


class _SandboxedFinder(Finder):
    fatal = (InfrastructureError,)


@contextmanager
def _in_a_sandbox(pool: Pool, code: Mapping[str, str], names: Sequence[str]) -> Iterator[Classes]:
    with pool.host(code) as host:
        yield host.classes(names)


def _new_rules_first(questions: Iterable[Question]) -> Iterator[Question]:
    """Put off a few questions whose rule has been asked, so that one guess cannot answer all."""
    rules, later = set(), []
    for question in questions:
        if question.answer.rule in rules:
            later.append(question)
        else:
            rules.add(question.answer.rule)
            yield question
        if len(later) == MOST_PUT_OFF:
            break
    yield from later


def _sheet(finder: Finder, seed: str) -> Sheet:
    if not finder.works():
        return {"reason": "the code fails even without faults"}
    offered = list(islice(finder.questions(PUBLIC_SEED), COUNT))
    others = finder.questions(seed, avoided=[question.change for question in offered])
    questions = [
        {
            "method": question.change.method,
            "diff": question.change.diff,
            "kinds": [fault_kinds.LABELS[kind] for kind in finder.kinds(question)],
            "offered": question in offered,
            "answers": [_answer(answer) for answer in finder.answers(question)],
        }
        for question in islice(chain(_new_rules_first(others), offered), COUNT)
    ]
    return {"questions": questions, "reason": "" if questions else "no small change broke a rule"}


def _answer(answer: Answer) -> dict[str, Any]:
    player = ""
    if len(answer.trace.rows) <= MOST_EVENTS:
        run = payload(answer.trace, [answer.verdict])
        player = as_json(run).replace("<", "\\u003c")  # so nothing in it can end the element
    kinds = fault_kinds.in_words(answer.kinds)
    return {
        "rule": answer.rule,
        "kinds": kinds,
        "story": answer.story,
        "faults": answer.faults,
        "player": player,
    }
