"""The files beside a lab's notebook. Students get only the pictures that its text shows."""

import json
from collections.abc import Collection, Iterator
from pathlib import Path, PurePosixPath
from typing import Any
from urllib.parse import unquote, urlsplit

from dsviz.content._installation import PICTURES
from dsviz.errors import DsvizError, listed
from dsviz.grading.submission import source_of


def pictures_of(notebook: Any, folder: Path) -> dict[str, Path]:
    """Return the files that a notebook shows, by their paths in its folder. Raises DsvizError."""
    pictures = {}
    for number, cell in enumerate(notebook["cells"], 1):
        for name in map(PurePosixPath, _shown_in(cell)):
            is_inside = not name.is_absolute() and ".." not in name.parts
            if not (is_inside and name.suffix.lower() in PICTURES and (folder / name).is_file()):
                raise DsvizError(
                    f"cell {number} shows {name}, which students would not get; a picture has to "
                    f"be in the lab's own folder, and its name has to end in one of "
                    f"{listed(PICTURES)}"
                )
            pictures[str(name)] = folder / name
    return pictures


def _shown_in(cell: Any) -> Iterator[str]:
    text = source_of(cell) if cell["cell_type"] == "markdown" else ""
    if "![" not in text and "<img" not in text.lower():
        return
    from bs4 import BeautifulSoup  # both are slow to import
    from nbconvert.filters.markdown_mistune import markdown2html_mistune

    # Its renderer would look an attachment up, and raise if the cell has lost it.
    html = markdown2html_mistune(text.replace("attachment:", "data:"))
    for image in BeautifulSoup(html, "html.parser").select("img[src]"):
        address = urlsplit(str(image["src"]))
        if not (address.scheme or address.netloc):
            yield unquote(address.path)


def other_files(folder: Path, expected: Collection[str]) -> list[str]:
    """Return what else nbgrader would hand out from a folder. It skips hidden files and caches."""
    names = (path.relative_to(folder) for path in folder.rglob("*") if not _is_plain_folder(path))
    copied = (
        name.as_posix()
        for name in names
        if not any(part.startswith(".") or part == "__pycache__" for part in name.parts)
    )
    return sorted(name for name in copied if name not in expected)


def _is_plain_folder(path: Path) -> bool:
    return path.is_dir() and not path.is_symlink()


def with_attachments_inlined(content: bytes) -> bytes:
    """Return a notebook whose pasted pictures show on a web page, which has no attachments."""
    notebook = json.loads(content)
    if not any(cell.get("attachments") for cell in notebook["cells"]):
        return content
    for cell in notebook["cells"]:
        for name, bundle in sorted(cell.pop("attachments", {}).items(), reverse=True):
            for kind, data in bundle.items():
                address = f"data:{kind};base64,{''.join(''.join(data).split())}"
                cell["source"] = source_of(cell).replace(f"attachment:{name}", address)
    return json.dumps(notebook).encode()
