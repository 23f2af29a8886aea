"""The options with which pytest lists its tests, or runs only those that a file names."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path

import pytest

from .catalog import Entry, file_of, kind_of, name_of

_skipped_files: list[Entry] = []


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--only", type=Path, help="a file with a test or a test file on each line")
    parser.addoption("--catalog", type=Path, help="write the collected tests to this file")


@cache
def _names(listing: Path) -> frozenset[str]:
    return frozenset(listing.read_text(encoding="utf-8").splitlines())


@cache
def _files(listing: Path) -> frozenset[str]:
    return frozenset(map(file_of, _names(listing)))


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Skip the files that have no chosen test, because importing them takes time."""
    listing = config.getoption("only")
    if listing is None or collection_path.is_dir():
        return None
    return collection_path.relative_to(config.rootpath).as_posix() not in _files(listing) or None


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if (listing := config.getoption("only")) is None:
        return
    names = _names(listing)
    chosen = {item for item in items if name_of(item) in names or file_of(item.nodeid) in names}
    config.hook.pytest_deselected(items=[item for item in items if item not in chosen])
    items[:] = [item for item in items if item in chosen]


def pytest_collectreport(report: pytest.CollectReport) -> None:
    """List a file that skips itself as one test, so that it is reported as skipped."""
    if report.skipped:
        _skipped_files.append(Entry(report.nodeid, "unit"))


def pytest_collection_finish(session: pytest.Session) -> None:
    if (path := session.config.getoption("catalog")) is not None:
        tests = [
            Entry(name_of(item), kind_of(item), item.get_closest_marker("guard") is not None)
            for item in session.items
        ]
        path.write_text(json.dumps(tests + _skipped_files), encoding="utf-8")
