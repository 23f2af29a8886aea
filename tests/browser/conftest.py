"""A real JupyterLab and a real Chromium for the browser tests.

`open_notebook(cells)` writes a notebook, opens it in JupyterLab, runs all of it and returns the
page. The server has a folder, settings and runtime files of its own and ends with the tests.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).parents[2]
TOKEN = "tests"
START_SECONDS = 60

# The headless shell comes first: the full browser builds a window with toolbars for each context.
BROWSERS = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
CHROMIUM_FLAGS = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
]
# Every page compiles Pyodide anew, and is closed before these optimizations pay off. The benchmarks
# use CHROMIUM_FLAGS too, and must measure without this.
QUICK_WASM = "--js-flags=--no-wasm-inlining --no-wasm-loop-unrolling --no-wasm-loop-peeling"


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    for item in items:
        if Path(__file__).parent in item.path.parents:
            item.add_marker(pytest.mark.browser)


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def _without_news(settings: Path) -> None:
    """JupyterLab would ask, in the picture's corner, whether to fetch news."""
    place = settings / "@jupyterlab" / "apputils-extension"
    place.mkdir(parents=True)
    (place / "notification.jupyterlab-settings").write_text('{"fetchNews": "false"}')


class Lab:
    """A running JupyterLab: its address and the folder it serves."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder / "notebooks"
        self.folder.mkdir()
        self.url = f"http://127.0.0.1:{_free_port()}"
        _without_news(folder / "settings")
        self._log = (folder / "server.log").open("w")
        folders = ("JUPYTER_CONFIG_DIR", "IPYTHONDIR", "DSVIZ_HOME")
        own = {name: str(folder / name.lower()) for name in folders}
        own |= {"JUPYTER_RUNTIME_DIR": str(folder / "runtime")}
        own |= {"JUPYTERLAB_SETTINGS_DIR": str(folder / "settings")}
        own |= {"JUPYTERLAB_WORKSPACES_DIR": str(folder / "workspaces")}
        paths = [str(ROOT), *filter(None, [os.environ.get("PYTHONPATH")])]
        self._process = subprocess.Popen(
            [
                sys.executable,
                "-m",
                "jupyterlab",
                "--no-browser",
                "--allow-root",
                "--ServerApp.ip=127.0.0.1",
                f"--ServerApp.port={self.url.rsplit(':', 1)[1]}",
                "--ServerApp.port_retries=0",
                f"--ServerApp.root_dir={self.folder}",
                f"--IdentityProvider.token={TOKEN}",
                "--LabApp.expose_app_in_browser=True",
                "--JupyterNotebookApp.expose_app_in_browser=True",
                "--LabApp.news_url=None",
                "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate",
            ],
            env=os.environ | own | {"PYTHONPATH": os.pathsep.join(paths)},
            stdout=self._log,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        self._wait()

    def address(self, path: str) -> str:
        """Return the address that opens a notebook in an empty workspace of its own."""
        return f"{self.url}/lab/workspaces/{Path(path).stem}/tree/{path}?token={TOKEN}&reset"

    def stop_kernels(self, folder: str) -> None:
        """End the kernels of a folder's notebooks, and with them any servers that they started."""
        with urllib.request.urlopen(f"{self.url}/api/sessions?token={TOKEN}") as reply:
            sessions = [one for one in json.load(reply) if one["path"].startswith(f"{folder}/")]
        for session in sessions:
            address = f"{self.url}/api/sessions/{session['id']}?token={TOKEN}"
            urllib.request.urlopen(urllib.request.Request(address, method="DELETE")).close()

    def _wait(self) -> None:
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline and self._process.poll() is None:
            try:
                urllib.request.urlopen(f"{self.url}/api/status?token={TOKEN}", timeout=2).close()
                return
            except (urllib.error.URLError, ConnectionError, TimeoutError):
                time.sleep(0.2)
        self.stop()
        log = Path(self._log.name).read_text()
        raise RuntimeError(f"JupyterLab did not start within {START_SECONDS} s:\n{log[-2000:]}")

    def stop(self) -> None:
        """End the server, and with it the kernels it started."""
        if self._process.poll() is None:
            self._process.terminate()
            try:
                self._process.wait(10)
            except subprocess.TimeoutExpired:
                os.killpg(self._process.pid, signal.SIGKILL)
                self._process.wait(10)
        self._log.close()


@pytest.fixture(scope="session")
def chromium() -> Iterator[Any]:
    """A headless Chromium; the tests are skipped, with what to install, where there is none."""
    playwright = pytest.importorskip(
        "playwright.sync_api", reason="no browser tests: pip install playwright"
    )
    program = next(filter(None, map(shutil.which, BROWSERS)), None)
    if program is None:
        pytest.skip("no browser tests: no Chromium here; apt install chromium (or brew, dnf …)")
    flags = [*CHROMIUM_FLAGS, "--no-sandbox"] if _is_root() else CHROMIUM_FLAGS
    with playwright.sync_playwright() as started:
        options = {"executable_path": program, "args": [*flags, QUICK_WASM]}
        browser = started.chromium.launch(**options)
        browser.launch_options = options  # for a test that needs a profile on disk
        yield browser
        browser.close()


def _is_root() -> bool:
    return hasattr(os, "geteuid") and os.geteuid() == 0


@pytest.fixture(scope="session")
def lab(tmp_path_factory: pytest.TempPathFactory, chromium: Any) -> Iterator[Lab]:
    """A JupyterLab of the tests' own (started only where there is a browser for it)."""
    pytest.importorskip("jupyterlab", reason="no browser tests: pip install jupyterlab")
    server = Lab(tmp_path_factory.mktemp("lab"))
    yield server
    server.stop()


@pytest.fixture
def own_lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lab]:
    """A JupyterLab without saved answers, for one test that needs no Chromium."""
    server = Lab(tmp_path_factory.mktemp("lab"))
    yield server
    server.stop()


class Desk:
    """A page of JupyterLab and its kernel, on which one notebook can take the place of another.

    Loading JupyterLab and starting a kernel takes several times as long as most tests.
    """

    def __init__(self, lab: Lab, chromium: Any, name: str) -> None:
        self._file = lab.folder / f"{name}.ipynb"
        self._url = f"{lab.url}/lab/workspaces/{name}/tree/{name}.ipynb?token={TOKEN}&reset"
        self._context = chromium.new_context()
        self.page = self._context.new_page()
        self.page.errors = []
        self.page.run_all = partial(_run_all, self.page)
        self.page.on("pageerror", lambda error: self.page.errors.append(str(error)))

    def load(self, notebook: str) -> None:
        """Open a notebook as a file, in a JupyterLab that has just been loaded."""
        self._file.write_text(notebook, encoding="utf-8")
        self.page.goto(self._url)
        _wait_for_cells(self.page)

    def replace(self, notebook: str) -> None:
        """Show a notebook instead of the last one, whose widgets end here and in the kernel."""
        self.page.mouse.move(0, 0)
        self.page.evaluate(REPLACE, json.loads(notebook))
        _wait_for_cells(self.page)
        self.page.errors.clear()

    def is_usable(self) -> bool:
        """Tell whether its kernel waits for work."""
        return self.page.evaluate(
            """async () => {
              const session = window.jupyterapp?.shell.currentWidget?.sessionContext.session;
              if (!session?.kernel) return false;
              // A kernel that the last test restarted may need a moment.
              const wait = () => new Promise((done) => setTimeout(done, 100));
              for (let i = 0; i < 30 && session.kernel.status !== "idle"; i++) await wait();
              return session.kernel.status === "idle";
            }"""
        )

    def close(self) -> None:
        """Close the page."""
        self._context.close()


REPLACE = """async notebook => {
  const { content, context, sessionContext } = window.jupyterapp.shell.currentWidget;
  const code = "import ipywidgets; ipywidgets.Widget.close_all()";
  await sessionContext.session.kernel.requestExecute({ code }).done;
  context.model.fromJSON(notebook);
  content.activeCellIndex = 0;
}"""


@pytest.fixture(scope="session")
def kept_desks() -> Iterator[list[Desk]]:
    """The desk that tests use one after the other, once there is one."""
    kept: list[Desk] = []
    yield kept
    for desk in kept:
        desk.close()


@pytest.fixture
def open_notebook(
    lab: Lab, chromium: Any, kept_desks: list[Desk], request: pytest.FixtureRequest
) -> Iterator[Callable]:
    """Return ``open_notebook(cells, run=, width=, height=, dark=, reduced_motion=) -> page``.

    `cells` are sources of code cells, or the path of a notebook, which is copied. All cells have
    been run when it returns, unless `run` is False: then it shows what is stored, and
    ``page.run_all()`` runs them.
    ``page.errors`` lists what the page's scripts complained about.

    The first notebook that a test makes of cells comes onto the page that the last test has left,
    if its kernel still works. Any other one has a page and a kernel of its own.
    """
    own: list[Desk] = []
    opened = 0

    def desk_with(notebook: str, may_share: bool) -> Desk:
        nonlocal opened
        opened += 1
        shares = may_share and opened == 1
        if shares and kept_desks and kept_desks[0].is_usable():
            kept_desks[0].replace(notebook)
            return kept_desks[0]
        name = f"{request.node.name.replace('[', '-').strip(']')}-{opened}"
        desk = Desk(lab, chromium, name)
        if shares:
            own.extend(kept_desks)
            kept_desks[:] = [desk]
        else:
            own.append(desk)
        desk.load(notebook)
        return desk

    def open_one(
        cells: list[str] | Path,
        *,
        run: bool = True,
        width: int = 1280,
        height: int = 1000,
        dark: bool = False,
        reduced_motion: bool = False,
    ) -> Any:
        stored = isinstance(cells, Path)
        notebook = cells.read_text(encoding="utf-8") if stored else _of_cells(cells)
        page = desk_with(notebook, may_share=not stored).page
        page.set_viewport_size({"width": width, "height": height})
        page.emulate_media(reduced_motion="reduce" if reduced_motion else "no-preference")
        if run:
            page.run_all()
        set_theme(page, "JupyterLab Dark" if dark else "JupyterLab Light")  # the server remembers
        return page

    yield open_one
    for desk in own:
        desk.close()


def _of_cells(cells: list[str]) -> str:
    sources = [
        {"cell_type": "code", "id": f"cell{i}", "metadata": {}, "source": source}
        | {"execution_count": None, "outputs": []}
        for i, source in enumerate(cells)
    ]
    kernel = {"display_name": "Python 3", "language": "python", "name": "python3"}
    notebook = {"cells": sources, "metadata": {"kernelspec": kernel}, "nbformat": 4}
    return json.dumps(notebook | {"nbformat_minor": 5})


def _wait_for_cells(page: Any) -> None:
    page.wait_for_selector(".jp-Notebook .jp-CodeCell", timeout=60_000)
    page.wait_for_function("() => window.jupyterapp && window.jupyterapp.shell.currentWidget")


def _run_all(page: Any) -> None:
    _wait_for_cells(page)
    page.evaluate(
        """async () => {
          const app = window.jupyterapp;
          const context = app.shell.currentWidget.context;
          await context.sessionContext.ready;
          await app.commands.execute("notebook:run-all-cells");
        }"""
    )


def set_theme(page: Any, name: str) -> None:
    """Switch JupyterLab's theme and wait until it is in force."""
    page.evaluate(
        "name => window.jupyterapp.commands.execute('apputils:change-theme', {theme: name})", name
    )
    page.wait_for_function("name => document.body.dataset.jpThemeName === name", arg=name)


@pytest.fixture
def watch(open_notebook: Callable) -> Callable:
    """Return a function that opens a notebook with a player and waits until it stands.

    Inspect is open, unless `inspect` is false.
    """
    from browser_support import CELL, Watched  # only tests need it, and have it on their path

    def open_player(cell: str = CELL, inspect: bool = True, **options: Any) -> Watched:
        return Watched(open_notebook([cell], **options)).inspect(inspect)

    return open_player


@pytest.fixture
def tab(chromium, lab):
    """Return a function that writes a notebook, or a dict of cells, and opens it."""
    import nbformat
    from notebook_tab import Tab

    with chromium.new_context(viewport={"width": 1366, "height": 768}) as context:
        context.set_default_timeout(90_000)

        def open_tab(notebook, prepare=lambda page: None, trusted=True):
            if "cells" not in notebook:
                cells = [nbformat.v4.new_code_cell(text, id=id) for id, text in notebook.items()]
                kernel = {"kernelspec": {"name": "python3", "display_name": "Python 3"}}
                notebook = nbformat.v4.new_notebook(cells=cells, metadata=kernel)
            made = Tab(context.new_page(), lab, f"days/{time.time_ns()}.ipynb")
            made.page.on("dialog", lambda dialog: dialog.accept())
            prepare(made.page)
            made.write(notebook, trusted)
            made.open()
            return made

        (lab.folder.parent / "dsviz_home/answers.json").unlink(missing_ok=True)
        yield open_tab
    lab.stop_kernels("days")
