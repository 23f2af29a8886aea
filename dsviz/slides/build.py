"""Chooses the notebooks, and writes their decks and the index page into a folder."""

from __future__ import annotations

import json
import time
from collections.abc import Sequence
from html import escape
from pathlib import Path

from dsviz import shipped
from dsviz._files import check_output, write_output
from dsviz._prose import counted
from dsviz.content._installation import notebooks_of
from dsviz.errors import DsvizError
from dsviz.slides.export import ASSETS, to_reveal
from dsviz.slides.notebook import Notebook
from dsviz.slides.players import player_page
from dsviz.slides.reveal import reveal_files

#: The titles of the decks in a folder. It also marks the folder as one that may be written to.
TITLES = "assets/decks.json"
SHARED = ("slides.css", "slides.js", "player.html")


def build(folder: Path, names: Sequence[str]) -> str:
    """Build the decks that `names` select, as `make_slides` describes."""
    started = time.monotonic()
    chosen = notebooks(names)
    try:
        titles = _earlier_decks(folder)
        reveal = reveal_files()
        _check_files(folder, [*reveal, *SHARED], [*chosen])
        _write_shared(folder, reveal, titles)
        slides = 0
        for name, path in chosen.items():
            titles[name], count = _write_deck(folder, name, path)
            _write_index(folder, titles)
            slides += count
    except OSError as error:
        raise DsvizError(f"Cannot write the slides to {folder}: {error}") from error
    decks = counted(len(chosen), "deck")
    return (
        f"Built {decks} with {slides:,} slides in {time.monotonic() - started:.0f} s. "
        f"Open {folder / 'index.html'} in a browser."
    )


def notebooks(names: Sequence[str] = ()) -> dict[str, Path]:
    """Return the notebooks with one of `names` in their path, keyed by the name of their deck."""
    course = notebooks_of("course")
    lessons = [path for path in sorted(course.glob("[0-9][0-9]-*.ipynb")) if path.name[:2] != "00"]
    own = shipped.own_notebooks(course.parent)
    paths = {
        path.relative_to(course).with_suffix("").as_posix(): path
        for path in (*lessons, *sorted(course.glob("deep-dives/*/*.ipynb")))
        if path in own
    }
    if not paths:
        raise DsvizError(
            "This installation has no lessons. Install dsviz again from its repository."
        )
    chosen = set() if names else set(paths)
    for name in names:
        word = name.removesuffix(".ipynb").removeprefix("course/").lower()
        matches = {path for path in paths if word in path.lower()}
        if not matches:
            raise DsvizError(
                f"No lesson or deep dive has {name!r} in its path. "
                "Use part of a file name, such as 04, quorum or message-log."
            )
        chosen |= matches
    return {
        name.removeprefix("deep-dives/").replace("/", "-"): path
        for name, path in paths.items()
        if name in chosen
    }


def _earlier_decks(folder: Path) -> dict[str, str]:
    """Return the titles of the decks in a folder; refuse a folder that holds something else."""
    # A build that could not write its first file has left only an empty assets/.
    if not folder.is_file() and all(path == folder / "assets" for path in folder.rglob("*")):
        return {}
    try:
        titles = json.loads((folder / TITLES).read_text("utf-8"))
    except (OSError, ValueError):
        titles = None
    if not isinstance(titles, dict):
        raise DsvizError(
            f"{folder} already exists and is not a folder of slides. Choose a new or empty folder."
        )
    return {name: title for name, title in titles.items() if (folder / f"{name}.html").exists()}


def _check_files(folder: Path, assets: list[str], decks: list[str]) -> None:
    """Refuse before anything is written, if somebody has edited a file that would be replaced."""
    names = ["index.html", TITLES, *(f"assets/{name}" for name in assets)]
    for name in [*names, *(f"{deck}.html" for deck in decks)]:
        try:
            check_output(folder / name)
        except DsvizError:
            raise DsvizError(
                f"{folder / name} was edited, or comes from another installation. Choose a new "
                f"folder, or delete {folder} if you do not need it."
            ) from None


def _write_shared(folder: Path, reveal: dict[str, bytes], titles: dict[str, str]) -> None:
    assets = folder / "assets"
    _write_index(folder, titles)  # first, so that an interrupted build can be repeated
    for name, content in reveal.items():
        write_output(assets / name, content)
    for name in ("slides.css", "slides.js"):
        write_output(assets / name, (ASSETS / name).read_bytes())
    write_output(assets / "player.html", player_page(ASSETS))


def _write_deck(folder: Path, name: str, path: Path) -> tuple[str, int]:
    """Write one deck, and return its title and the number of its slides."""
    notebook = Notebook(path, name)
    slides = notebook._slides()
    for file, content in notebook.files.items():
        write_output(folder / "assets" / name / file, content)
    write_output(folder / f"{name}.html", to_reveal(notebook.title, slides))
    return notebook.title, len(slides)


def _write_index(folder: Path, titles: dict[str, str]) -> None:
    write_output(folder / TITLES, json.dumps(titles, indent=1, sort_keys=True) + "\n")
    links = "\n".join(
        f'<li><a href="{escape(name)}.html">{escape(title)}</a></li>'
        for name, title in sorted(titles.items())
    )
    page = (ASSETS / "index.html").read_text("utf-8").replace("<!-- decks -->", links)
    write_output(folder / "index.html", page)
