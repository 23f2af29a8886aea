"""Runs ``python -m`` in a process that has already imported nbgrader, which takes seconds."""

import os
import runpy
import sys
import tempfile
from multiprocessing import get_context
from pathlib import Path

CONTEXT = get_context("forkserver")
CONTEXT.set_forkserver_preload(["nbgrader.apps.nbgraderapp", "dsviz.classroom.nbgrader"])


def run_module(words, folder, environment, seconds):
    """Return the exit status, and all that was printed."""
    with tempfile.NamedTemporaryFile() as log:
        child = CONTEXT.Process(target=_as_main, args=(words, folder, environment, log.name))
        child.start()
        try:
            child.join(seconds)
            assert child.exitcode is not None, f"{words} did not end"
        finally:
            child.kill()
            child.join()
        return child.exitcode, Path(log.name).read_text("utf-8", "replace")


def _as_main(words, folder, environment, log):
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    output = os.open(log, os.O_WRONLY | os.O_APPEND)
    for stream in (sys.stdout, sys.stderr):
        os.dup2(output, stream.fileno())
    sys.path.insert(0, os.getcwd())
    sys.argv = [*map(str, words)]
    runpy.run_module(words[0], run_name="__main__", alter_sys=True)
