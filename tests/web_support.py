"""Builds and serves parts of the web edition, and types into its editors."""

import shutil
import subprocess
import sys
import threading
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]


class QuietServer(SimpleHTTPRequestHandler):
    #: Without it, a page saves nothing for the next visit, which would cost each test seconds.
    has_service_worker = False

    def send_head(self):
        if self.path.endswith("/service-worker.js") and not self.has_service_worker:
            return self.send_error(404)
        return super().send_head()

    def log_message(self, *_):
        """Say nothing of each file that is served."""


def need_npm():
    if not shutil.which("npm"):
        pytest.skip("npm is not installed, so Pyodide can't be fetched: no web edition")


def build_site(folder, *arguments):
    need_npm()
    command = [sys.executable, "-m", "dsviz.web", str(folder), *arguments]
    subprocess.run(command, cwd=ROOT, check=True, timeout=280)


@contextmanager
def served(folder, handler=QuietServer):
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(handler, directory=folder)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def code_in(cell):
    return cell.evaluate("cell => cell.editor.text")


def type_over(cell, text, lines):
    """Replace the first line that has `text` by typing, and let the editor indent."""
    keyboard = cell.page.keyboard
    cell.locator(".cm-line", has_text=text).first.click()
    keyboard.press("End")
    keyboard.press("Shift+Home")
    keyboard.press("Backspace")
    expected = 0  # the indentation, relative to the first line
    for number, line in enumerate(lines):
        indent = (len(line) - len(line.lstrip())) // 4
        if number:
            keyboard.press("Enter")
        for _ in range(expected - indent):
            keyboard.press("Backspace")
        keyboard.type(line.strip())
        expected = indent + line.endswith(":")
