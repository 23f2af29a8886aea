"""Grades a folder of submissions, on this machine or on a Dask cluster, and can be interrupted.

How the folder may be laid out is said in `dsviz.classroom.students`.

Every result is stored as soon as it is there, under a key made of what it depends on: a second run
grades only what is new, has changed or needs a review. Links are not followed.
"""

from __future__ import annotations

import hashlib
import hmac
import json
import os
import signal
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import BrokenExecutor, Executor, ProcessPoolExecutor, as_completed
from contextlib import contextmanager
from dataclasses import dataclass, field
from multiprocessing import get_context, parent_process
from multiprocessing.sharedctypes import Synchronized
from pathlib import Path
from threading import Thread
from typing import Any

from dsviz._files import write_atomically
from dsviz.classroom.feedback import page
from dsviz.classroom.packed import CannotUnpack
from dsviz.classroom.progress import with_progress
from dsviz.classroom.students import NoNotebook, handed_in, notebook_at, plain_name
from dsviz.classroom.work import Late, Task, graded, not_graded
from dsviz.errors import DsvizError
from dsviz.grading._fingerprint import fingerprint
from dsviz.grading._lab_data.custom import NEEDS_ITS_COURSE
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading.lab import Mark, Result, lab_named, lab_names
from dsviz.grading.sandbox import cpu
from dsviz.grading.sandbox.isolation import require_full_sandbox
from dsviz.grading.submission import parsed
from dsviz.grading.variant import variant

Row = dict[str, Any]


@dataclass(frozen=True)
class Settings:
    """How to grade. `reviewed` has the rows whose review is closed, by their keys."""

    secret: str | None = None
    thorough: bool = False
    sandboxed: bool = False  # no code runs unless the sandbox is complete
    reviewed: Mapping[str, Row] = field(default_factory=dict)
    late: Mapping[Path, Late] = field(default_factory=dict)


def notebooks(folder: Path) -> Iterator[tuple[str, Path]]:
    """Yield (student, notebook) for every notebook of a class, in order.

    For a student without any, what there is instead: its row says that there is no mark.
    """
    yield from handed_in(folder)


def task_of(student: str, path: Path, root: Path, settings: Settings) -> tuple[Task | Row, str]:
    """Return what to grade, or a row for a file that cannot be, and the key of its result."""
    file, secret, thorough = str(path.relative_to(root)), settings.secret, settings.thorough
    content, named = b"", plain_name(path)
    try:
        content = notebook_at(path)
        submission = parsed(content, named)
        if submission._lacks_its_course:
            raise DsvizError(NEEDS_ITS_COURSE)
    except Version1Error as error:
        about = {"student": student, "file": file, "lab": error.lab}
        return about | not_graded(str(error)), _key(content, student, str(error))
    except DsvizError as error:
        said = str(error).replace(str(path), file).replace(str(named), file)
        none = isinstance(error, (NoNotebook, CannotUnpack)) or said == NEEDS_ITS_COURSE
        lab = "" if none else _lab_by_name(named)
        return _refused(student, file, lab, said), _key(content, student, said)
    seeds = variant(submission.lab, secret).hidden_seeds if secret else None
    slug, written = submission.lab.slug, submission.written
    task = Task(
        student,
        file,
        slug,
        submission.cells,
        submission.notes,
        seeds,
        written,
        thorough,
        settings.sandboxed,
        submission.lab._custom,
        settings.late.get(path),
    )
    kind = "thorough" if thorough else "with evidence"
    course = repr((task.custom, task.late))
    return task, _key(content, slug, student, fingerprint(), secret or "", kind, course)


def _refused(student: str, file: str, lab: str, reason: str) -> Row:
    """A file that is no notebook is worth nothing where its name says which lab it should be."""
    about = {"student": student, "file": file, "lab": lab}
    if not lab:
        return about | not_graded(reason)
    of = lab_named(lab)
    said = reason.replace(file, "the file") + "."
    result = Result(lab, (Mark("the notebook can be read", 0, of.worth, said),))
    html = page(result, of.title, student, file)
    return about | {"status": "marked", "reason": reason, **result.to_dict(), "html": html}


def _lab_by_name(path: Path) -> str:
    names = (path.stem, path.parent.name)
    return next((slug for slug in lab_names() if slug in names), "")


def _key(content: bytes, *words: str) -> str:
    """Return a name for a result that tells nothing of the secret among `words`."""
    return hmac.new(
        "\0".join(words).encode(errors="backslashreplace"), content, hashlib.sha256
    ).hexdigest()[:32]


def grade_folder(
    found: Iterable[tuple[str, Path]],
    root: Path,
    out: Path,
    executor: Executor,
    settings: Settings | None = None,
    jobs: int | None = None,
) -> list[Row]:
    """Grade what was `found` below `root`; return the rows in order, and store all of it in `out`.

    `out` gets ``results/`` (one JSON a notebook, by which a second run goes on) and ``feedback/``
    (one page a notebook). With the number of the executor's `jobs`, say how long it will take.
    """
    settings = settings or Settings()
    rows: dict[int, Row] = {}
    waiting: dict[int, tuple[Task, str]] = {}
    for place, (student, path) in enumerate(found):
        task, key = task_of(student, path, root, settings)
        done = None
        if isinstance(task, Task):
            done = settings.reviewed.get(key) or stored(out, task, key)
            if done is None:
                waiting[place] = (task, key)
                continue
        rows[place] = store(out, key, task) if done is None else done | {"file": task.file}
    results = _run(waiting, executor)
    tasks = [task for task, _ in waiting.values()]
    for place, row in with_progress(results, tasks, jobs) if jobs else results:
        rows[place] = store(out, waiting[place][1], row)
    return [rows[place] for place in sorted(rows)]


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


def results_name(student: str, lab: str = "", key: str = "") -> str:
    """Return a flat name for what belongs to a result, unique and readable."""
    plain = "".join(c if c.isalnum() or c in "-_" else "_" for c in student)
    plain = plain.encode()[:120].decode(errors="ignore")  # a file's name has at most 255 bytes
    return "-".join(filter(None, (plain, lab, (key or _key(b"", student))[:12])))


def is_set_by_hand(row: Row) -> bool:
    """Whether the instructor's gradebook has other points than the grader's for this notebook."""
    return "reviewed" in row or "by_hand" in row


def final_points(row: Row) -> float:
    """Return the points that count: the instructor's, or else the grader's."""
    return float(row.get("reviewed", row.get("by_hand", row["points"])))


def files_of(row: Row) -> list[str]:
    """Return what an output folder may have of a result."""
    name = row["name"]
    return [
        f"results/{name}.json", f"feedback/{name}.html", f"evidence/{name}.json",
        f"gradescope/{name}/results.json", f"questions/sheets/{name}.html",
        f"questions/keys/{name}.html", f"questions/keys/{name}.json",
    ]  # fmt: skip


def stored(out: Path, task: Task, key: str) -> Row | None:
    """Return the row that an earlier run stored for the same content, or None.

    One from an incomplete sandbox is made again, and so is one that needs a review, because a
    faster machine may complete its search.
    """
    name = results_name(task.student, task.lab, key)
    try:
        row = json.loads((out / "results" / f"{name}.json").read_text("utf-8"))
    except (OSError, ValueError):
        return None
    same = row.get("key") == key and row.get("status") == "marked" and not row.get("needs_review")
    fit = row.get("isolation") in ("", "bubblewrap") or not task.sandboxed
    return row if same and fit and (out / row["feedback"]).exists() else None


def store(out: Path, key: str, row: Row) -> Row:
    """Store a row and its page of feedback; return the row with where that is."""
    name = results_name(row["student"], row["lab"], key)
    row = {**row, "key": key, "name": name, "feedback": ""}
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
    return out / "evidence" / f"{row['name']}.json"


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


def jobs_of(executor: Executor, local_jobs: int) -> int:
    """Return how many notebooks an executor of `executor_of` grades at once."""
    client = getattr(executor, "_client", None)
    return local_jobs if client is None else max(1, sum(client.nthreads().values()))


@contextmanager
def executor_of(where: str, jobs: int, sandboxed: bool = False) -> Iterator[Executor]:
    """The executor named ``local`` or ``dask://host:port``. Raises DsvizError for another one,
    and with `sandboxed`, if a worker lacks the full sandbox."""
    if where == "local":
        if sandboxed:
            require_full_sandbox()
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
        checked = client.run(require_full_sandbox, on_error="return") if sandboxed else {}
        for worker, error in checked.items():
            if error is not None:
                raise DsvizError(f"on the worker {worker}: {error}")
        # Sorted by address, the workers of one machine get consecutive numbers, and so different
        # processors. A worker that fails here is reported when it gets a notebook.
        for number, worker in enumerate(sorted(client.nthreads())):
            client.run(cpu.as_worker, number, workers=[worker], on_error="ignore")
        yield client.get_executor(pure=False, retries=1)
