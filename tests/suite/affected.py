"""Which tests a change to a file can break, from the most to the least likely."""

from __future__ import annotations

import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import NamedTuple

from .catalog import Entry

TABLE = Path("tests/suite/affected.toml")
IMPORT = re.compile(r"^\s*(?:import ([\w.]+)|from ([\w.]+) import (\([^)]*\)|.*))", re.MULTILINE)


class Group(NamedTuple):
    """The tests of one file that are about one concept, or none. They share what they compute."""

    file: str
    concept: str


def _folder(slug: str) -> str:
    """Return ``write_ahead_log`` for ``18-write-ahead-log``."""
    return slug.partition("-")[2].replace("-", "_")


def _imports(source: str) -> set[str]:
    found = set()
    for module, package, names in IMPORT.findall(source):
        found |= {module or package, *(f"{package}.{name}" for name in re.findall(r"\w+", names))}
    return found


def _module(path: str) -> str:
    """Return the name under which tests import a file. The helpers are on their path."""
    return path.removeprefix("tests/").removesuffix(".py").removesuffix("/__init__")


class Affected:
    """Finds the groups of tests for a path, by the rules at the top of ``affected.toml``."""

    def __init__(
        self,
        tests: Iterable[Entry],
        table: Mapping[str, Sequence[str]],
        slugs: Sequence[str],
        sources: Mapping[str, str],
    ) -> None:
        self._table, self._slugs = table, slugs
        self._imports = {path: _imports(source) for path, source in sources.items()}
        self.groups: dict[Group, list[Entry]] = defaultdict(list)
        for test in tests:
            self.groups[Group(test.file, self._concept(test.name))].append(test)
        self._matching = cache(self._matching)

    @classmethod
    def of_project(cls, root: Path, tests: Iterable[Entry]) -> Affected:
        table = tomllib.loads((root / TABLE).read_text(encoding="utf-8"))
        slugs = sorted(path.parent.name for path in root.glob("solutions/*/*.ipynb"))
        files = [*root.glob("tests/*.py"), *root.glob("tests/**/test_*.py")]
        sources = {one.relative_to(root).as_posix(): one.read_text("utf-8") for one in files}
        return cls(tests, table, slugs, sources)

    def by(self, path: str) -> list[set[Group]]:
        """Return the groups that a path affects in ranks, the closest first."""
        ranks = [self._of_files({path}), self._of_files(self._importers(path))]
        if concept := self._concept(path):
            ranks[1] |= {group for group in self.groups if group.concept == concept}
        elif path.startswith("tests/") and not any(ranks):  # data, or a conftest.py
            ranks[1] = self._beside(path)
        for pattern, targets in self._table.items():
            if any(fnmatchcase(path, f"{one}*") for one in pattern.split()):
                ranks += map(self._matching, targets)
                break
        if concept:  # not the tests of every other lab, which are in the same files
            ranks[1:] = (
                {one for one in rank if one.concept in ("", concept)} for rank in ranks[1:]
            )
        return ranks

    def _concept(self, name: str) -> str:
        for slug in self._slugs:
            in_package = r"^(dsviz/(concepts|dives|problems|rounds)/|tests/dives/test_)"
            if slug in name or re.match(rf"{in_package}{_folder(slug)}[/_.]", name):
                return slug
        return ""

    def _of_files(self, files: set[str]) -> set[Group]:
        return {group for group in self.groups if group.file in files}

    def _importers(self, path: str) -> set[str]:
        """Return the files that import a module. Other helpers pass on a change to a helper."""
        found: set[str] = set()
        waiting = [path] if path.endswith(".py") else []
        while waiting:
            module = _module(waiting.pop()).replace("/", ".")
            new = {file for file, names in self._imports.items() if module in names} - found
            found |= new
            waiting += new if path.startswith("tests/") else ()
        return found

    def _beside(self, path: str) -> set[Group]:
        """Return the tests of the closest folder above a path that has any, except ``tests/``."""
        for folder in Path(path).parents[:-2]:
            if found := self._matching(f"{folder.relative_to('tests').as_posix()}/"):
                return found
        return set()

    def _matching(self, targets: str) -> set[Group]:
        patterns = [f"tests/{one}*" for one in targets.split()]
        return {one for one in self.groups if any(fnmatchcase(one.file, p) for p in patterns)}
