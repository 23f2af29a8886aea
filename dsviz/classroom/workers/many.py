"""Runs the grader's workers, on this machine or on a Dask cluster."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator, Sequence
from concurrent.futures import BrokenExecutor, Executor, ProcessPoolExecutor, as_completed
from contextlib import contextmanager
from multiprocessing import get_context, parent_process
from multiprocessing.sharedctypes import Synchronized
from threading import Thread
from typing import Any

from dsviz.classroom.workers.work import Task, graded, not_graded
from dsviz.errors import DsvizError
from dsviz.grading.sandbox import cpu
from dsviz.grading.sandbox.isolation import require_full_sandbox

Row = dict[str, Any]


def run(tasks: Sequence[Task], executor: Executor) -> Iterator[tuple[int, Row]]:
    """Yield rows as they come. A worker that dies loses its task only, and that is tried again."""
    left = dict(enumerate(tasks))
    try:
        futures = {executor.submit(graded, task): place for place, task in left.items()}
        for future in as_completed(futures):
            place = futures.pop(future)  # so that a finished page does not stay in memory
            try:
                row = future.result()
            except (BrokenExecutor, OSError):
                raise
            except Exception as error:  # the executor's own way to say that a worker died
                reason = f"the worker failed ({type(error).__name__}: {error}); grade it again"
                row = not_graded(reason)
            del left[place]
            yield place, row
    except BrokenExecutor:
        for place, task in left.items():
            yield place, _alone(task)


def _alone(task: Task) -> Row:
    """Grade in a pool of its own: what broke the common one breaks nothing else."""
    try:
        with local(1) as pool:
            return pool.submit(graded, task).result()
    except BrokenExecutor:
        return not_graded("the grader crashed on this notebook; grade it by hand")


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
