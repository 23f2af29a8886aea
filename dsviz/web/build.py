"""Builds the web edition: static files that any web server can serve."""

from __future__ import annotations

import os
import shutil
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import Executor, ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

from dsviz import shipped
from dsviz.classroom.course.pictures import with_attachments_inlined
from dsviz.content import concepts
from dsviz.content._paths import catalog
from dsviz.content._rounds import rounds
from dsviz.errors import DsvizError
from dsviz.student_package.build import write_wheel
from dsviz.student_package.contents import student_files
from dsviz.student_package.edition import Edition
from dsviz.web._cache import Cache
from dsviz.web._folded_texts import with_folded_texts, write_worked_answers
from dsviz.web._folder import replace_site, replaceable_files
from dsviz.web._lab_page import LabPage
from dsviz.web._offline import stamp
from dsviz.web.app import PACKAGE, ROOT, write_app
from dsviz.web.book import write_book
from dsviz.web.contents import _accessibility_page, labs_page
from dsviz.web.front import FRONT, front_page
from dsviz.web.glossary import by_term, glossary_page
from dsviz.web.outline import Page, page_of
from dsviz.web.pages import Lesson
from dsviz.web.review import review_pages
from dsviz.web.search import write_index
from dsviz.web.session import leave_out_pictures

BESIDE = (
    '<p class="beside"><a href="../review/{0}.html">Review sheet</a> · '
    '<a href="../labs/{0}/{0}.html">Lab</a></p>'
)


#: Code that names this lesson checks serializability. No other page has to download networkx.
_NEEDS_NETWORKX = '("22-transactions'
_CACHE = ROOT / "build/site-cache"
_MAX_WORKERS = 4  # each needs a few hundred MB


class _ClassSite(NamedTuple):
    """The help that a site for a class keeps, and its changes, as `student_files` takes them."""

    hints: int
    solutions: bool
    edition: Edition = Edition()


class _Converted(NamedTuple):
    """What a `Lesson` has made of a notebook. It is the same in a site for a class."""

    body: str
    data: dict[str, Any]
    files: dict[str, bytes]
    modules: dict[str, tuple[str, str]]
    needs_networkx: bool


def build(folder: Path, names: Sequence[str] = (), _class: _ClassSite | None = None) -> str:
    """Build the site into `folder`, and return a sentence about it.

    With `names`, only the notebooks with one of them in their path. Raises DsvizError when there is
    no such notebook, and when Pyodide can't be had.
    """
    started = time.monotonic()
    leave_out_pictures()
    own = shipped.own_notebooks()
    for path in sorted(set(shipped.notebooks()) - set(own)):
        print(f"Left out {path.relative_to(ROOT)}: it is not part of the course.", file=sys.stderr)
    paths = {path.relative_to(ROOT).as_posix(): path for path in own}
    changed = _class.edition.labs if _class else {}
    paths |= {name: ROOT / name for name in changed}
    notebooks = [paths[one] for one in paths if not names or any(name in one for name in names)]
    if not notebooks:
        raise DsvizError(f"none of the course's notebooks has {' or '.join(names)} in its path")
    for_class = _class is not None
    try:
        replaceable_files(folder, for_class)
        # A build that fails or is interrupted leaves the earlier site as it was.
        with TemporaryDirectory() as scratch, _threads() as threads:
            os.environ["DSVIZ_HOME"] = str(Path(scratch, "nobody"))  # not the builder's own answers
            site = Path(scratch, "site")
            pages, megabytes = _write_site(site, notebooks, _class, threads)
            size = sum(file.stat().st_size for file in site.rglob("*") if file.is_file()) / 1e6
            replace_site(folder, site, for_class)
    except OSError as error:
        raise DsvizError(f"cannot build the site in {folder}: {error}") from None
    return (
        f"{pages} pages in {folder}: {size:.0f} MB. A reader loads {megabytes} MB once, "
        f"for Python. Built in {time.monotonic() - started:.0f} s."
    )


@contextmanager
def _threads() -> Iterator[Executor]:
    """Yield threads that wait for other processes. After an error, they start no more work."""
    threads = ThreadPoolExecutor(min(os.cpu_count() or 1, _MAX_WORKERS))
    try:
        yield threads
    finally:
        threads.shutdown(cancel_futures=True)


def _write_site(
    folder: Path, notebooks: list[Path], _class: _ClassSite | None, threads: Executor
) -> tuple[int, float]:
    """Write a site into a new folder; return its number of pages, and the megabytes of Python."""
    student = None if _class is None else student_files(*_class)
    built = [one for one in concepts() if ROOT / f"course/{one.slug}.ipynb" in notebooks]
    sheets = review_pages(built)  # first, so that a lesson that lacks a part is reported at once
    cache = Cache(_CACHE, PACKAGE, preload=["dsviz.web._worker"])
    edition = _class.edition if _class else Edition()

    def convert(path: Path) -> tuple[_Converted, bool]:
        changed = edition.labs.get(path.relative_to(ROOT).as_posix())
        changed = changed and with_attachments_inlined(changed)
        return cache.get(_address(path), _convert, path, changed)

    converted = threads.map(convert, notebooks)
    downloads = write_app(folder / "app", student)
    with_grader = downloads | {"grader.zip": (folder / "app/grader.zip").stat().st_size}
    megabytes = round(sum(downloads.values()) / 1e6, 1)
    package = _write_package(folder / "labs", student) if any(map(_is_lab, notebooks)) else ""
    front = _page(cache.get(FRONT, _convert_front, megabytes)[0], FRONT, folder, downloads)
    lessons: list[Page] = []
    for path, (lesson, is_reused) in zip(notebooks, converted, strict=True):
        address, note = _address(path), " (reused)" if is_reused else ""
        print(f"[{len(lessons) + 1}/{len(notebooks)}] {address}{note}", file=sys.stderr)
        needed = with_grader if _is_lab(path) or path.stem in rounds() else downloads
        lessons.append(_page(lesson, address, folder, needed))
    glossary = glossary_page()
    # The front page and the review sheets only repeat what the lessons say.
    withheld = _class is not None and not _class.solutions
    searched = [*with_folded_texts(lessons, withheld), by_term(glossary)]
    index = threads.submit(write_index, searched, folder / "search")
    write_worked_answers(lessons, folder, withheld)
    for figure in shipped.own_figures():
        copy = folder / figure.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(figure, copy)
    for name, picture in edition.pictures.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(picture)
    pages = [front, *lessons, *sheets, glossary, _accessibility_page()]
    if labs := [page for page in lessons if page.address.startswith("labs/")]:
        pages.append(labs_page(labs, package))
    write_book(pages, folder, cache, catalog(edition.data, withheld))
    index.result()
    (folder / "app/service-worker.js").rename(folder / "service-worker.js")
    stamp(folder)
    return len(pages), megabytes


def _write_package(folder: Path, of_class: dict[str, bytes] | None) -> str:
    """Write the student package, and return its name, or "" if it cannot be built."""
    try:
        return write_wheel(folder, of_class or student_files()).name
    except DsvizError as error:  # an author who previews an edited notebook still needs the site
        if of_class:  # its labs page would send students to the repository, which has solutions
            raise
        print(f"Warning: the site will not offer the course's package: {error}", file=sys.stderr)
        return ""


def _address(notebook: Path) -> str:
    return notebook.relative_to(ROOT).with_suffix(".html").as_posix()


def _is_lab(notebook: Path) -> bool:
    return notebook.is_relative_to(ROOT / "labs")


def _convert(notebook: Path, changed: bytes | None = None) -> _Converted:
    return _run(LabPage(notebook, changed) if _is_lab(notebook) else Lesson(notebook))


def _convert_front(megabytes: float) -> _Converted:
    return _run(front_page(megabytes))


def _run(lesson: Lesson) -> _Converted:
    body = lesson.body()
    networkx = any(_NEEDS_NETWORKX in "".join(cell["source"]) for cell in lesson.cells)
    return _Converted(body, lesson.data(), lesson.files, lesson.modules, networkx)


def _page(lesson: _Converted, address: str, site: Path, downloads: dict[str, int]) -> Page:
    """Write the files that a notebook's page fetches, and return the page."""
    body = lesson.body
    if lesson.needs_networkx:
        downloads = downloads | {"networkx.zip": (site / "app/networkx.zip").stat().st_size}
    if address in [f"course/{one.slug}.html" for one in concepts()]:
        body = body.replace("</h1>", "</h1>" + BESIDE.format(Path(address).stem), 1)
    _write_parts(lesson, (site / address).with_suffix(""), site)
    return page_of(address, body, {**lesson.data, "downloads": downloads})


def _write_parts(lesson: _Converted, folder: Path, site: Path) -> None:
    """Write what a page fetches when a reader comes to it."""
    folder.mkdir(parents=True)
    for name, content in lesson.files.items():
        (folder / name).write_bytes(content)
    widgets = site / "app/widgets"
    widgets.mkdir(exist_ok=True)
    for name, (script, style) in lesson.modules.items():
        (widgets / f"{name}.js").write_text(script, encoding="utf-8")
        (widgets / f"{name}.css").write_text(style, encoding="utf-8")
