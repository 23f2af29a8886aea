"""``python -m dsviz course`` and ``reset``: the lessons and labs in a folder of one's own."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
import sysconfig
from collections.abc import Iterator, Sequence
from contextlib import chdir
from pathlib import Path

from dsviz import shipped
from dsviz.commands import _clone
from dsviz.commands._releases import cells
from dsviz.commands._working_copy import (
    MANIFEST,
    Source,
    WorkingCopy,
    copy_around,
    is_lab_of_its_folder,
    located,
    renamed_lab,
)
from dsviz.content._installation import PICTURES, notebooks_of, require_full_package
from dsviz.errors import DsvizError, _abridged, listed
from dsviz.trust import sign_notebooks

START = "course/00-start-here.ipynb"
COPIED = (".ipynb", *PICTURES)  # notebooks and their figures
#: JupyterLab's short names for the settings that have a default in `_settings`.
_ALIASES = {"ip": "ServerApp.ip", "notebook-dir": "ServerApp.root_dir"}


def put(folder: Path, solutions: bool = False) -> list[str]:
    """Put lessons and labs into a folder; return the newer ones that were laid beside others.

    Raises DsvizError when the notebooks are not there or cannot be written.
    """
    sources = _sources(solutions)
    copy = WorkingCopy(folder)
    copy.update(sources)
    return copy.newer


def _sources(solutions: bool) -> list[Source]:
    if solutions:
        require_full_package("--solutions")
    parts = ("course", "labs", "solutions") if solutions else ("course", "labs")
    missing = [part for part in parts if not notebooks_of(part).is_dir()]
    if missing:
        raise DsvizError(
            f"this installation lacks {listed(missing)}: install dsviz again from its repository"
        )
    return [source for part in parts for source in _sources_in(part)]


def _sources_in(part: str) -> Iterator[Source]:
    root, ours = notebooks_of(part), shipped.fingerprints()
    is_listed = part != "solutions" and root.is_relative_to(shipped.ROOT)
    changed = _clone.changed(root.parent)
    for path in sorted(root.rglob("*")):
        if path.suffix.lower() in COPIED and ".ipynb_checkpoints" not in path.parts:
            name, data = f"{part}/{path.relative_to(root).as_posix()}", path.read_bytes()
            is_checked = is_listed and path.suffix == ".ipynb"
            yield Source(
                name, data, _differs(data, ours.get(name)) if is_checked else name in changed
            )


def _pristine(source: Source) -> Source:
    """Return a notebook without the changes in the clone, if git has that version."""
    data = _clone.committed(_clone_folder(), source.name)
    is_ours = source.name.startswith("solutions/") or not _differs(
        data, shipped.fingerprints().get(source.name)
    )
    return Source(source.name, data) if data and is_ours else source


def _clone_folder() -> Path:
    return notebooks_of("course").parent


def _is_damaged(source: Source) -> bool:
    return source.edited and source.name.endswith(".ipynb") and cells(source.data) is None


def _differs(data: bytes, fingerprint: str | None) -> bool:
    try:
        return shipped.fingerprint(data) != fingerprint
    except ValueError:  # such as a notebook with conflict markers
        return True


def _report(copy: WorkingCopy, sources: Sequence[Source]) -> Iterator[str]:
    if edited := [source.name for source in sources if source.edited]:
        parts = " ".join(sorted({name.partition("/")[0] for name in edited}))
        restore = f"git -C {shlex.quote(str(_clone_folder()))} restore --source=HEAD -SW {parts}"
        yield (
            f"These files were changed in the clone itself, which can stop `git pull`: "
            f"{listed(edited)}. Leave {copy.folder} where it is. Copy any of them that you want "
            f'to keep, and then run `{restore}`. See "Updating" in docs/running.md.'
        )
    if damaged := [source.name for source in sources if _is_damaged(source)]:
        yield f"These no longer open, as happens after `git stash pop`: {listed(damaged)}."
    if copy.recovered:
        yield (
            "The work that you had put away with `git stash` was copied, and you can continue in "
            f"these notebooks: {listed(copy.recovered)}. The stash is unchanged."
        )
    for other in sorted(_clone_folder().glob(f"*/{MANIFEST}")):
        if copy.folder.parent == _clone_folder() and other.parent != copy.folder:
            yield f"{other.parent} is another copy of the course. Work that you miss may be there."
    if copy.adopted:
        yield f"Your earlier work was found, and is in {copy.folder}. Work there from now on."
    if copy.backups:
        yield (
            f"Files that you had not edited were updated: {_abridged(copy.backups)}. The old "
            f"ones, with their outputs, are in {copy.backup_folder}."
        )
    if copy.newer:
        yield (
            "Your edited notebooks were kept, but the course has updated them, so yours may no "
            f"longer run. The new versions were saved next to them: {listed(copy.newer)}."
        )
    for name in copy.renamed:
        yield (
            f"Links and commands use {name}, because that lab's usual file is gone. To start the "
            f"lab over, run `dsviz reset {shlex.quote(name)}`."
        )
    for name in copy.damaged:
        yield (
            f"{name} is damaged, and was left as it is. For a clean copy, run `dsviz "
            f"reset {name}` in a terminal of JupyterLab."
        )


def _reset(path: Path) -> str:
    """Replace a lesson or lab with a clean copy, and say where the old one is."""
    # A lesson and its lab have the same file name, so only a path says which one to reset.
    path = Path(os.path.abspath(located(path) if path.parts[1:] else path))
    path = (path / path.name if path.is_dir() else path).with_suffix(".ipynb")
    path = renamed_lab(path) or path
    folder = copy_around(path)
    if folder is None:
        raise DsvizError(
            f"{path} is not in a copy of the course: name a notebook in your own folder, as in "
            "my-course/course/04-quorum.ipynb"
        )
    usual = path.with_stem(path.parent.name) if is_lab_of_its_folder(path) else path
    name = os.fsdecode(shipped._with_usual_names(os.fsencode(usual.relative_to(folder).as_posix())))
    sources = _sources(name.startswith("solutions/"))
    sources = [_pristine(one) if one.name == name and one.edited else one for one in sources]
    source = next((source for source in sources if source.name == name), None)
    if source is None:
        raise DsvizError(
            f"the course has no notebook {name}: name one such as course/04-quorum.ipynb or "
            "labs/04-quorum/04-quorum.ipynb"
        )
    if source.edited:
        raise DsvizError(
            f'{name} was changed in the clone too, so there is no clean copy: see "Updating" in '
            "docs/running.md"
        )
    copy = WorkingCopy(folder)
    copy.reset(sources, name, path)
    sign_notebooks(folder)
    backups = (copy.backup_folder / name for name in copy.backups if name.endswith(".ipynb"))
    return " ".join(
        [
            f"{path.name} is a clean copy now.",
            *(f"The old one is {backup}." for backup in backups),
            'If it is open, choose "Reload Notebook from Disk" in the File menu.',
        ]
    )


def open_course(
    folder: Path, solutions: bool, options: Sequence[str], copy_only: bool = False
) -> int:
    """Put the course into a folder and open it there; `options` are JupyterLab's.

    Returns JupyterLab's exit status. Raises as `put` does.
    """
    sources = _sources(solutions)
    copy = WorkingCopy(folder)
    usable = [_pristine(one) if _is_damaged(one) else one for one in sources]
    copy.update(usable, _clone.stashed(_clone_folder()))
    for line in _report(copy, sources):
        print(line)
    sign_notebooks(folder, [*_with_absolute_paths(options)])
    print(f"The course is in {folder.resolve()}.", flush=True)
    if copy_only:
        return 0
    settings = _settings(folder.resolve(), options)
    command = [sys.executable, "-P", "-m", "jupyterlab", *settings, *_with_absolute_paths(options)]
    # In a terminal of JupyterLab, and after ! in a cell, "python" then means this one.
    # A startup file may put another Python first, so our texts say "dsviz".
    own = dict.fromkeys([str(Path(sys.executable).parent), sysconfig.get_path("scripts")])
    path = os.pathsep.join([*own, os.environ.get("PATH", "")])
    env = os.environ | {"PATH": path}
    with chdir(folder):  # terminals open relative to this, and not to the root folder
        if os.name == "posix":  # it takes our place, and with it every signal
            os.execve(sys.executable, command, env)
        return subprocess.call(command, env=env)


def _with_absolute_paths(options: Sequence[str]) -> Iterator[str]:
    """Keep the meaning of an option such as --certfile, although JupyterLab starts elsewhere."""
    for previous, word in zip(("", *options), options, strict=False):
        name, _, value = word.partition("=") if word.startswith("-") else (previous, "", word)
        is_path = re.fullmatch(r"--[^=]*(file|dir|config|[-_]ca|sock)", name)
        if is_path and value and not value.startswith("~"):
            word = word.removesuffix(value) + os.path.abspath(value)
        yield word


def _settings(folder: Path, options: Sequence[str]) -> list[str]:
    """Return our defaults for JupyterLab, which by default serves this machine only.

    JupyterLab rejects a setting that is given twice, so those in `options` are left out.
    """
    defaults = {
        "ServerApp.ip": "127.0.0.1",
        "ServerApp.root_dir": folder,
        "LabApp.default_url": f"/lab/tree/{START}",
    }
    names = (word.lstrip("-").partition("=")[0] for word in options if word.startswith("-"))
    given = {_ALIASES.get(name, name) for name in names}
    if not any(name.endswith(("preferred_dir", "preferred-dir")) for name in given):
        # One from the user's configuration may be outside of the course, which is an error.
        defaults["FileContentsManager.preferred_dir"] = ""
    if os.name == "posix" and not sys.stdout.isatty():
        # JupyterLab would then start login shells, which on Debian forget our PATH.
        defaults["ServerApp.terminado_settings"] = {
            "shell_command": [os.environ.get("SHELL", "sh")]
        }
    as_root = ["--allow-root"] if hasattr(os, "geteuid") and os.geteuid() == 0 else []
    return [f"--{name}={value}" for name, value in defaults.items() if name not in given] + as_root
