"""Drives a lab's page in the web edition with Playwright, for the benchmark and for the tests."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

from benchmarks.player import ROOT

WAIT_MS = 120_000


def solution_of(slug: str) -> Path:
    """Return the solved notebook of a lab."""
    return ROOT / "solutions" / slug / f"{slug}.ipynb"


def checks_of(slug: str) -> list[str]:
    """Return the ids of a lab's cells that call `check`."""
    cells = json.loads(solution_of(slug).read_text(encoding="utf-8"))["cells"]
    return [cell["id"] for cell in cells if "".join(cell["source"]).startswith("check(")]


class LabPage:
    """Opens a lab in a page, and waits for its editors."""

    def __init__(self, page: Any, site: str, slug: str) -> None:
        self.page, self.slug = page, slug
        page.set_default_timeout(WAIT_MS)
        page.goto(f"{site}/labs/{slug}/{slug}.html")
        self.wait_for("lab")

    def wait_for(self, part: str) -> None:
        """Wait until the editors (``lab``) or ``python`` are ready."""
        self.page.locator(f"html[data-{part}='ready']").wait_for(state="attached")

    def cell(self, id: str) -> Any:
        """Return the section of a cell."""
        return self.page.locator(f"#cell-{id}")

    def choose(self, file: Path) -> None:
        """Give a file to *Open a notebook*."""
        with self.page.expect_file_chooser() as chooser:
            self.page.get_by_role("button", name="Open a notebook").first.click()
        chooser.value.set_files(file)

    def open(self, notebook: Path) -> None:
        """Open a notebook, and wait until its answers are on the page."""
        self.choose(notebook)
        self.page.locator("#python", has_text=f"Opened {notebook.name}").wait_for()

    def run(self, id: str) -> float:
        """Run a cell, and return the seconds until its output is there."""
        button = self.cell(id).locator("button.run")
        button.scroll_into_view_if_needed()
        started = time.perf_counter()
        button.click()
        self.cell(id).locator("button.run:enabled").wait_for()
        self.cell(id).locator(".ds-kit, .ds-player, .outputs > pre").first.wait_for()
        return time.perf_counter() - started

    def status(self, id: str) -> str | None:
        """Return ``passed``, ``failed`` or ``unfinished`` for a check that has run."""
        return self.cell(id).locator(".dk-check").get_attribute("data-status")
