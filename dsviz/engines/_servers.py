"""Finds the server programs that `servers.toml` describes."""

from __future__ import annotations

import functools
import os
import re
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from importlib.resources import files
from pathlib import Path

from dsviz.engines._environment import server_environment
from dsviz.engines.workspace import unsupported
from dsviz.errors import DsvizError

INSTALL = "dsviz engines install"
ON_PATH, CONDA_FORGE = "on PATH", "from conda-forge"
#: Written last into an installation, so one that was interrupted is never used.
COMPLETE = "complete"
#: Searched after PATH. The environment may not be activated, and Debian puts HAProxy into a folder
#: that only root has on PATH.
OTHER_FOLDERS = (os.path.join(sys.prefix, "bin"), "/usr/local/sbin", "/usr/sbin")


@dataclass(frozen=True)
class Server:
    """An entry of `servers.toml`."""

    name: str
    title: str
    program: str
    version_option: str
    version_pattern: str
    oldest: str
    fixed: Sequence[str]
    otherwise: str
    conda: str = ""
    untried: str = ""

    @property
    def variable(self) -> str:
        """The environment variable with which a user names the program."""
        return f"DSVIZ_{self.name.upper()}"

    @property
    def how_to_get(self) -> str:
        """What to do to get a trusted build."""
        return f"run {INSTALL} {self.name}" if self.conda else self.otherwise


@dataclass(frozen=True)
class Program:
    """A program that runs here, in a supported version."""

    server: Server
    path: Path
    version: str
    origin: str

    @property
    def warning(self) -> str:
        """Why the program should be replaced, and how. Empty if there is no reason."""
        server = self.server
        newer = _missing_fixes(self.version, server.fixed)
        if newer is None:
            return ""
        if self.origin == CONDA_FORGE:
            action = f"{INSTALL} --upgrade gets the newest of a series that the course has tried"
        else:
            action = f"update it, or set {server.variable} to a newer {server.program}"
        return f"the lessons work, but it lacks the fixes of version {newer}: {action}"


@functools.cache
def servers() -> dict[str, Server]:
    """Return the servers by name."""
    table = tomllib.loads((files("dsviz.engines") / "servers.toml").read_text(encoding="utf-8"))
    return {name: Server(name, **entry) for name, entry in table.items()}


def find(name: str) -> Program:
    """Return the program to run. Raises DsvizError with what to do if there is none."""
    server = servers()[name]
    if reason := unsupported():
        raise DsvizError(reason)
    if named := os.environ.get(server.variable):
        return _named(server, named)
    rejected = []
    for path, origin in _candidates(server):
        try:
            return examine(server, path, origin)
        except DsvizError as error:
            rejected.append(str(error))
    reason = rejected[0] if rejected else f"{server.title} is not installed"
    raise DsvizError(f"{reason}: {server.how_to_get}")


def lookup(name: str) -> Program | None:
    """Like `find`, but return None if there is no program."""
    try:
        return find(name)
    except DsvizError:
        return None


def problem(name: str) -> str | None:
    """Return None if there is a program, or else one sentence that says what to do."""
    try:
        find(name)
    except DsvizError as error:
        return str(error)
    return None


def homes() -> list[Path]:
    """Return the data folders that engines may be in. New ones are installed into the first.

    The user's own counts even if ``DSVIZ_HOME`` is set, because the tests set that to keep their
    answers apart.
    """
    from platformdirs import user_data_path

    own = os.environ.get("DSVIZ_HOME")
    return ([Path(own)] if own else []) + [user_data_path("dsviz")]


def installations(server: Server, home: Path) -> list[Path]:
    """Return the complete installations of a server in a data folder, the latest first."""
    markers = (home / "engines" / server.name).glob(f"*/{COMPLETE}")
    return [marker.parent for marker in sorted(markers, key=os.path.getmtime, reverse=True)]


def examine(server: Server, path: Path, origin: str) -> Program:
    """Ask a program for its version. Raises DsvizError if it cannot be used."""
    try:
        output = _output(str(path), server.version_option, path.stat().st_mtime_ns)
    except (OSError, subprocess.SubprocessError) as error:
        reason = getattr(error, "strerror", None) or "it did not report its version"
        raise DsvizError(f"{path} cannot run on this machine ({reason})") from None
    found = re.search(server.version_pattern, output)
    if found is None:
        raise DsvizError(f"{path} does not report a version of {server.title}")
    if _numbers(found[1]) < _numbers(server.oldest):
        raise DsvizError(
            f"{path} is {server.title} {found[1]}, and the course needs {server.oldest} or newer"
        )
    return Program(server, path, found[1], origin)


def _named(server: Server, value: str) -> Program:
    """Return the program that the user named. Running another one instead would surprise them."""
    path = Path(os.path.expanduser(shutil.which(value) or value)).absolute()
    places = (path / server.program, path / "bin" / server.program)
    path = next(filter(os.path.isfile, places), path)
    try:
        return examine(server, path, f"named by {server.variable}")
    except DsvizError as error:
        raise DsvizError(
            f"{error}: set {server.variable} to the path of {server.program}, or unset it"
        ) from None


def _candidates(server: Server) -> Iterator[tuple[Path, str]]:
    """Yield each program that might do, with its origin, in the order of preference."""
    for folder in dict.fromkeys([*os.get_exec_path(), *OTHER_FOLDERS]):
        path = Path(folder, server.program)
        # A relative entry would run a file that happens to lie beside a notebook.
        if path.is_absolute() and os.path.isfile(path):
            yield path, ON_PATH
    for home in homes():
        for prefix in installations(server, home):
            yield prefix / "bin" / server.program, CONDA_FORGE


@functools.cache
def _output(program: str, option: str, modified: int) -> str:
    """Return what a program prints. `modified` keeps the cache from outliving an update."""
    return subprocess.run(
        [program, option],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        # etcd refuses to start if one of its variables conflicts with an option.
        env=server_environment(),
        text=True,
        errors="replace",
        timeout=60,
        check=True,
    ).stdout


def _missing_fixes(version: str, fixed: Sequence[str]) -> str | None:
    """Return the closest version in `fixed` if it has fixes that `version` lacks."""
    have = _numbers(version)
    for candidate in fixed:
        wanted = _numbers(candidate)
        if have < wanted:
            return candidate
        if have[: len(wanted) - 1] == wanted[:-1]:  # the same release series
            break
    return None


def _numbers(version: str) -> tuple[int, ...]:
    """Return (19,) for 19beta1, and (9, 1, 0) for 9.1.0."""
    return tuple(map(int, re.findall(r"(?:^|\.)(\d+)", version)))
