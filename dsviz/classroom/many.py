"""Grades a folder of submissions, on this machine or on a Dask cluster, and can be interrupted.

How the folder may be laid out is said in `dsviz.classroom.students`.

Every result is stored as soon as it is there, under a key made of what it depends on: a second run
grades only what is new, has changed or needs a review. Links are not followed.
"""

from __future__ import annotations

import csv
import hashlib
import hmac
import json
import os
import shutil
import signal
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import BrokenExecutor, Executor, ProcessPoolExecutor, as_completed
from contextlib import contextmanager
from multiprocessing import get_context, parent_process
from multiprocessing.sharedctypes import Synchronized
from pathlib import Path
from threading import Thread
from typing import Any

from dsviz._files import write_atomically
from dsviz.classroom.feedback import page
from dsviz.classroom.packed import CannotUnpack
from dsviz.classroom.spreadsheet import as_text
from dsviz.classroom.students import NoNotebook, handed_in, notebook_at, plain_name
from dsviz.classroom.work import Task, graded, not_graded
from dsviz.errors import DsvizError
from dsviz.grading._fingerprint import fingerprint
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading.lab import Mark, Result, all_labs
from dsviz.grading.sandbox import cpu
from dsviz.grading.submission import parsed
from dsviz.grading.variant import variant

Row = dict[str, Any]
Told = Callable[[Row], None]  # is told each row as soon as it is there


def notebooks(folder: Path) -> Iterator[tuple[str, Path]]:
    """Yield (student, notebook) for every notebook of a class, in order.

    For a student without any, what there is instead: its row says that there is no mark.
    """
    yield from handed_in(folder)


def task_of(
    student: str, path: Path, root: Path, secret: str | None, thorough: bool = False
) -> tuple[Task | Row, str]:
    """Return what to grade, or a row for a file that cannot be, and the key of its result."""
    file = str(path.relative_to(root))
    content, named = b"", plain_name(path)
    try:
        content = notebook_at(path)
        submission = parsed(content, named)
    except Version1Error as error:
        about = {"student": student, "file": file, "lab": error.lab}
        return about | not_graded(str(error)), _key(content, student, str(error))
    except DsvizError as error:
        said = str(error).replace(str(path), file).replace(str(named), file)
        none = isinstance(error, (NoNotebook, CannotUnpack))
        lab = "" if none else _lab_by_name(named)
        return _refused(student, file, lab, said), _key(content, student, said)
    seeds = variant(submission.lab, secret, student).hidden_seeds if secret else None
    slug, written = submission.lab.slug, submission.written
    task = Task(student, file, slug, submission.cells, submission.notes, seeds, written, thorough)
    kind = "thorough" if thorough else "with evidence"
    return task, _key(content, slug, student, fingerprint(), secret or "", kind)


def _refused(student: str, file: str, lab: str, reason: str) -> Row:
    """A file that is no notebook is worth nothing where its name says which lab it should be."""
    about = {"student": student, "file": file, "lab": lab}
    if not lab:
        return about | not_graded(reason)
    of = all_labs()[lab]
    said = reason.replace(file, "the file") + "."
    result = Result(lab, (Mark("the notebook can be read", 0, of.points, said),))
    html = page(result, of.title, student, file)
    return about | {"status": "marked", "reason": reason, **result.to_dict(), "html": html}


def _lab_by_name(path: Path) -> str:
    names = (path.stem, path.parent.name)
    return next((slug for slug in all_labs() if slug in names), "")


def _key(content: bytes, *words: str) -> str:
    """Return a name for a result that tells nothing of the secret among `words`."""
    return hmac.new("\0".join(words).encode(), content, hashlib.sha256).hexdigest()[:32]


def grade_folder(
    found: Iterable[tuple[str, Path]],
    root: Path,
    out: Path,
    executor: Executor,
    secret: str | None = None,
    told: Told = lambda row: None,
    thorough: bool = False,
) -> list[Row]:
    """Grade what was `found` below `root`; return the rows in order, and store all of it in `out`.

    `out` gets ``results/`` (one JSON a notebook, by which a second run goes on) and ``feedback/``
    (one page a notebook).
    """
    rows: dict[int, Row] = {}
    waiting: dict[int, tuple[Task, str]] = {}
    for place, (student, path) in enumerate(found):
        task, key = task_of(student, path, root, secret, thorough)
        done = stored(out, str(path.relative_to(root)), key)
        if done is None and not thorough:  # a thorough result includes the normal one
            longer = task_of(student, path, root, secret, True)
            done = _saved(out, str(path.relative_to(root)), longer[1])
            if done and done.get("needs_review"):  # a normal grade could miss what this one found
                (task, key), done = longer, None
        if done is None and isinstance(task, Task):
            waiting[place] = (task, key)
            continue
        rows[place] = store(out, key, task) if done is None else done
        told(rows[place])
    for place, row in _run(waiting, executor):
        rows[place] = store(out, waiting[place][1], row)
        told(rows[place])
    _remove_replaced(out, list(rows.values()))
    return [rows[place] for place in sorted(rows)]


def _remove_replaced(out: Path, rows: Sequence[Row]) -> None:
    """Remove the stored results of notebooks whose students have handed in others since."""
    files, graded = {row["file"] for row in rows}, {(row["student"], row["lab"]) for row in rows}
    for path in (out / "results").glob("*.json"):
        try:
            old = json.loads(path.read_text("utf-8"))
            name = results_name(old["file"])
            is_replaced = (old["student"], old["lab"]) in graded and old["file"] not in files
        except (OSError, ValueError, LookupError, TypeError):
            continue
        if is_replaced and name == path.stem:
            parts = (f"feedback/{name}.html", f"gradescope/{name}/results.json")
            for part in (*(out / one for one in parts), evidence_path(out, old), path):
                part.unlink(missing_ok=True)


def _run(waiting: dict[int, tuple[Task, str]], executor: Executor) -> Iterator[tuple[int, Row]]:
    """Yield rows as they come. A worker that dies loses its task only, and that is tried again."""
    left: dict[int, Task] = {place: task for place, (task, _) in waiting.items()}
    try:
        futures = {executor.submit(graded, task): place for place, task in left.items()}
        for future in as_completed(futures):
            try:
                yield futures[future], future.result()
                del left[futures[future]]
            except (BrokenExecutor, OSError):
                raise
            except Exception as error:  # the executor's own way to say that a worker died
                reason = f"the worker failed ({type(error).__name__}: {error}); grade it again"
                task = left.pop(futures[future])
                about = {"student": task.student, "file": task.file, "lab": task.lab}
                yield futures[future], about | not_graded(reason)
    except BrokenExecutor:
        for place, task in left.items():
            yield place, _alone(task)


def _alone(task: Task) -> Row:
    """Grade in a pool of its own: what broke the common one breaks nothing else."""
    about = {"student": task.student, "file": task.file, "lab": task.lab}
    try:
        with local(1) as pool:
            return pool.submit(graded, task).result()
    except BrokenExecutor:
        return about | not_graded("the grader crashed on this notebook; grade it by hand")


def results_name(file: str) -> str:
    """Return a flat name for what belongs to a notebook, unique and readable."""
    plain = "".join(c if c.isalnum() or c in "-_." else "_" for c in file.removesuffix(".ipynb"))
    return f"{plain[:80]}-{hashlib.sha256(file.encode()).hexdigest()[:8]}"


def stored(out: Path, file: str, key: str) -> Row | None:
    """Return the row that an earlier run stored for the same content, or None.

    One from before bubblewrap was there is made again, and so is one that needs a review,
    because a faster machine may complete its search.
    """
    row = _saved(out, file, key)
    return None if row is None or row.get("needs_review") else row


def _saved(out: Path, file: str, key: str) -> Row | None:
    try:
        row = json.loads((out / "results" / f"{results_name(file)}.json").read_text("utf-8"))
    except (OSError, ValueError):
        return None
    same = row.get("key") == key and row.get("status") == "marked"
    fit = row.get("isolation") in ("", "bubblewrap") or not shutil.which("bwrap")
    return row if same and fit and (out / row["feedback"]).exists() else None


def store(out: Path, key: str, row: Row) -> Row:
    """Store a row and its page of feedback; return the row with where that is."""
    name = results_name(row["file"])
    row = {**row, "key": key, "feedback": ""}
    html = row.pop("html", None)
    if html is not None:
        row["feedback"] = f"feedback/{name}.html"
        write_atomically(out / row["feedback"], html)
    if "evidence" in row:
        write_atomically(evidence_path(out, row), json.dumps(row.pop("evidence")))
    write_atomically(
        out / "results" / f"{name}.json", json.dumps(row, indent=1, ensure_ascii=False)
    )
    return row


def evidence_path(out: Path, row: Row) -> Path:
    """Return where the class report finds a notebook's code and failing runs."""
    return out / "evidence" / f"{results_name(row['file'])}.json"


def write_csv(rows: Iterable[Row], path: Path) -> None:
    """Write what happened to each notebook: one line each."""
    names = ("student", "lab", "points", "max", "status", "reason", "file", "feedback", "late")
    lines = ([*map(row.get, names), "review" if row.get("needs_review") else ""] for row in rows)
    _write_lines(path, (*names, "needs_review"), lines)


def write_grades(rows: Iterable[Row], path: Path) -> None:
    """Write the points: one line a student, one column a lab.

    No mark leaves the place empty. Of several notebooks for one lab the best one counts.
    """
    found: dict[str, dict[str, int]] = {}
    for row in rows:
        own = found.setdefault(row["student"], {})
        if row["status"] == "marked":
            own[row["lab"]] = max(row["points"], own.get(row["lab"], 0))
    labs = sorted({lab for own in found.values() for lab in own})
    lines = ([student, *(own.get(lab) for lab in labs)] for student, own in found.items())
    _write_lines(path, ["student", *labs], lines)


def _write_lines(path: Path, head: Sequence[str], lines: Iterable[Sequence[Any]]) -> None:
    with open(path, "w", encoding="utf-8", newline="", errors="backslashreplace") as file:
        writer = csv.writer(file)
        writer.writerow(head)
        writer.writerows([_cell(value) for value in line] for line in lines)


def _cell(value: Any) -> Any:
    """Return a value that a spreadsheet takes for text, whatever a student calls a file."""
    if isinstance(value, str):
        return as_text(value)
    return "" if value is None else value


@contextmanager
def local(jobs: int) -> Iterator[Executor]:
    """An executor of `jobs` processes on this machine. When it is left by an error, as by Ctrl-C,
    nothing more is begun and what runs is ended."""
    context = get_context("spawn")
    # Counting from the process id spreads several pools of one worker over the processors too.
    last_number = context.Value("i", os.getpid())
    pool = ProcessPoolExecutor(jobs, context, initializer=_as_worker, initargs=(last_number,))
    try:
        yield pool
    except BaseException:
        workers = list((pool._processes or {}).values())  # the caller may have other children
        pool.shutdown(wait=False, cancel_futures=True)
        for process in workers:
            process.terminate()
        raise
    pool.shutdown()


def _as_worker(last_number: Synchronized[int]) -> None:
    """Leave Ctrl-C to the process that started this one, and end with it, even if it is killed."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with last_number.get_lock():
        last_number.value += 1
        cpu.as_worker(last_number.value)
    parent = parent_process()

    def follow() -> None:
        parent.join()
        os._exit(1)

    Thread(target=follow, daemon=True).start()


@contextmanager
def executor_of(where: str, jobs: int) -> Iterator[Executor]:
    """The executor named ``local`` or ``dask://host:port``. Raises DsvizError for another one."""
    if where == "local":
        with local(jobs) as pool:
            yield pool
        return
    scheme, _, address = where.partition("://")
    if scheme != "dask" or not address:
        raise DsvizError(f"--executor {where} must be local or dask://HOST:PORT")
    try:
        from distributed import Client
    except ImportError:
        raise DsvizError("to use a Dask cluster, run: python -m pip install distributed") from None
    try:
        client = Client(f"tcp://{address}", timeout="10s")
    except OSError as error:
        raise DsvizError(f"could not reach a Dask scheduler at {address} ({error})") from None
    with client:
        # Sorted by address, the workers of one machine get consecutive numbers, and so different
        # processors. A worker that fails here is reported when it gets a notebook.
        for number, worker in enumerate(sorted(client.nthreads())):
            client.run(cpu.as_worker, number, workers=[worker], on_error="ignore")
        yield client.get_executor(pure=False, retries=1)
