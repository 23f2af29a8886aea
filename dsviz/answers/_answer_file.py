"""Reads and writes ``answers.json`` without losing answers. See docs/formats.md."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

from dsviz._files import write_atomically
from dsviz.notices import notify

SESSION_ONLY = "You can continue, but new answers will be lost when Python or the kernel restarts."
OTHER_FOLDER = "set the environment variable DSVIZ_HOME to a folder that you can write to"


class AnswerFile:
    """One file of answers, plus this session's changes that could not be saved yet."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self._unsaved: dict[str, Any] = {}
        self._removed: set[str] = set()
        self._reported: set[str] = set()

    def read(self) -> dict[str, Any]:
        """Return all answers. Problems with the file are reported once and never raised."""
        return self._sync()

    def update(self, values: dict[str, Any], remove: Iterable[str] = ()) -> None:
        """Add and remove answers. Raises TypeError for a value that JSON cannot represent."""
        self._unsaved |= json.loads(json.dumps(values))
        self._removed = (self._removed - values.keys()) | set(remove)
        with _locked(self.path.parent):
            self._sync()

    def _sync(self) -> dict[str, Any]:
        """Read the file, which other kernels also write, and save any outstanding changes."""
        saved = self._load()
        answers = saved or {}
        recovered = {} if saved is None else self._recoverable()
        for older in recovered.values():
            answers = _merged(older, answers)
        answers = {
            name: value
            for name, value in (answers | self._unsaved).items()
            if name not in self._removed
        }
        changed = self._unsaved or self._removed or recovered
        if saved is not None and changed and self._save(answers):
            self._unsaved, self._removed = {}, set()
            for source in recovered:
                with suppress(OSError):  # Another kernel may have moved it already.
                    _move(source, self.path.with_suffix(".restored"))
                self._report(str(source), f"Your earlier answers were restored from {source}.")
        return answers

    def _load(self) -> dict[str, Any] | None:
        """Return the saved answers, or None if the file is unusable and must not be replaced."""
        try:
            data = self.path.read_bytes()
        except FileNotFoundError:
            return {}
        except OSError as error:
            self._report(
                "unsaved",
                f"Your saved answers in {self.path} cannot be read ({_reason(error)}). The file "
                f"was not changed. {SESSION_ONLY} Check the file's permissions and close any "
                f"program that is using it, or {OTHER_FOLDER}.",
            )
            return None
        try:
            return _parse(data)
        except ValueError as error:
            return {} if self._set_aside(str(error)) else None

    def _set_aside(self, cause: str) -> bool:
        damaged = f"Your saved answers in {self.path} are damaged ({cause})"
        try:
            moved = _move(self.path, self.path.with_suffix(".broken"))
        except OSError as error:
            self._report(
                "unsaved",
                f"{damaged}, and the file cannot be moved ({_reason(error)}). {SESSION_ONLY} Make "
                f"the folder writable and repair the file in a text editor, or {OTHER_FOLDER}.",
            )
            return False
        notify(
            f"{damaged}. The file was moved to {moved}, and new answers will be saved as usual. "
            "To get the old ones back, repair that file in a text editor or replace it with a "
            "backup. They will then be restored automatically."
        )
        return True

    def _recoverable(self) -> dict[Path, dict[str, Any]]:
        """Return the set-aside files that can be read now, newest first.

        Either the learner repaired them, or an earlier release set them aside by mistake.
        """
        found = {}
        with suppress(OSError):
            paths = self.path.parent.glob(f"{self.path.stem}.broken*")
            for path in sorted(paths, key=lambda one: (len(one.name), one.name), reverse=True):
                with suppress(OSError, ValueError):
                    found[path] = _parse(path.read_bytes())
        return found

    def _save(self, answers: dict[str, Any]) -> bool:
        try:
            write_atomically(self.path, json.dumps(answers, indent=1, sort_keys=True))
        except OSError as error:
            self._report(
                "unsaved",
                f"Your answers cannot be saved in {self.path.parent} ({_reason(error)}). "
                f"{SESSION_ONLY} Make sure that the folder is writable and the disk is not full, "
                f"or {OTHER_FOLDER}.",
            )
            return False
        self._reported.discard("unsaved")  # A later failure is a new problem.
        return True

    def _report(self, problem: str, message: str) -> None:
        if problem not in self._reported:
            self._reported.add(problem)
            notify(message)


@contextmanager
def _locked(folder: Path) -> Iterator[None]:
    """Keep other kernels from saving between our read and our write, where there are locks."""
    with ExitStack() as stack:
        with suppress(ImportError, OSError):
            from filelock import FileLock  # the web edition lacks it, and has only one process

            stack.enter_context(FileLock(folder / ".answers.lock"))
        yield


def _parse(data: bytes) -> dict[str, Any]:
    """Return the answers in a file's bytes. Raises ValueError with the reason if it is damaged."""
    try:
        answers = json.loads(data)
    except UnicodeDecodeError:
        raise ValueError("the file is not saved as UTF-8") from None
    except json.JSONDecodeError as error:
        raise ValueError(f"invalid JSON at line {error.lineno}, column {error.colno}") from None
    except RecursionError:
        raise ValueError("the JSON is nested too deeply") from None
    if not isinstance(answers, dict):
        raise ValueError("the file does not contain a JSON object")
    return answers


def _merged(older: dict[str, Any], newer: dict[str, Any]) -> dict[str, Any]:
    """Prefer newer answers. A card's ``/points`` marker only applies to its own file's entry."""
    return {
        name: value for name, value in older.items() if name.removesuffix("/points") not in newer
    } | newer


def _reserve(path: Path) -> Path:
    """Create an empty file at `path`, or at ``path.2``, ``path.3``, ... if that name is taken."""
    candidate, number = path, 1
    while True:
        try:
            candidate.touch(exist_ok=False)
        except FileExistsError:
            number += 1
            candidate = path.with_name(f"{path.name}.{number}")
        else:
            return candidate


def _move(source: Path, target: Path) -> Path:
    """Move a file without overwriting another one, and return its new path."""
    target = _reserve(target)
    try:
        os.replace(source, target)
    except OSError:
        target.unlink()
        raise
    return target


def _reason(error: OSError) -> str:
    return error.strerror or str(error)
