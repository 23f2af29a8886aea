"""Closing a terminal of JupyterLab ends a command's servers, even if JupyterLab ignores SIGHUP."""

import asyncio
import contextlib
import os
import select
import shlex
import signal
import sys
import time

import psutil
import pytest

from dsviz.engines.capabilities import available

pytestmark = [
    pytest.mark.engine,
    pytest.mark.skipif(sys.platform == "win32", reason="Windows has no SIGHUP"),
]

DSVIZ = f"{shlex.quote(sys.executable)} -m dsviz"
SERVE, SERVING = f"{DSVIZ} serve idle.py --nodes s1", "Type help"
PATIENCE_S = 60


class Terminal:
    """A shell as JupyterLab starts and ends it, if JupyterLab was started with nohup."""

    def __init__(self, folder):
        from terminado.management import PtyWithClients

        before = signal.signal(signal.SIGHUP, signal.SIG_IGN)
        try:
            self.pty = PtyWithClients(["bash", "--norc"], dict(os.environ), str(folder))
        finally:
            signal.signal(signal.SIGHUP, before)
        self.started = []

    def run(self, command, until):
        shell, seen = self.pty.ptyproc, ""
        shell.write(f"{command}\n")
        while until not in seen:
            assert select.select([shell.fd], [], [], PATIENCE_S)[0], seen
            seen += shell.read()
        self.started = psutil.Process(shell.pid).children(recursive=True)

    def close(self):
        """End the shell. JupyterLab keeps the device open for as long as a process uses it."""
        asyncio.run(self.pty.terminate(force=True))

    def survivors(self, seconds):
        deadline = time.monotonic() + seconds
        while (left := list(filter(is_running, self.started))) and time.monotonic() < deadline:
            time.sleep(0.1)
        return left


def is_running(process):
    with contextlib.suppress(psutil.NoSuchProcess):
        return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
    return False


@pytest.fixture
def terminal(tmp_path):
    (tmp_path / "idle.py").write_text("from dsviz import Node\nclass Idle(Node): pass\n", "utf-8")
    opened = Terminal(tmp_path)
    yield opened
    opened.close()
    opened.pty.ptyproc.close()
    for process in opened.started[:1]:  # the command, which takes its servers with it
        with contextlib.suppress(psutil.NoSuchProcess):
            process.kill()
    for process in opened.survivors(10):
        process.kill()


@pytest.mark.parametrize("command", [SERVE, f"{SERVE} </dev/null | cat"], ids=["plain", "piped"])
def test_a_cluster_ends_with_its_terminal(command, terminal):
    terminal.run(command, until=SERVING)
    assert len(terminal.started) > 1
    terminal.close()
    assert terminal.survivors(15) == []


@pytest.mark.skipif(not available("valkey"), reason="Valkey is not installed")
def test_an_incident_ends_with_its_terminal(terminal):
    terminal.run(f"{DSVIZ} oncall valkey-1", until="oncall$ ")
    assert any("-server" in process.name() for process in terminal.started)
    terminal.close()
    assert terminal.survivors(15) == []


def test_a_cluster_that_was_started_with_nohup_outlives_its_terminal(terminal):
    terminal.run(f"nohup {SERVE} | cat", until=SERVING)
    command = terminal.started[0]
    terminal.close()
    command.send_signal(signal.SIGHUP)
    assert command in terminal.survivors(2)
