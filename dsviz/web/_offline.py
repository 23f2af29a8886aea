"""Identifies a build by its content, so that a browser can save it without mixing two builds."""

from __future__ import annotations

import gzip
import hashlib
import json
import re
from html import escape
from pathlib import Path
from typing import Any

MANIFEST = "app/build.json"
#: service-worker.js reads this tag too.
_TAG = '<script type="module" src="{}app/offline.js" data-build="{}" data-page="{}"></script>'
_OLD_TAG = re.compile(_TAG.replace("{}", '[^"]*'))


def stamp(site: Path) -> None:
    """List the hashes of a finished site's files, and put the hash of that list in each page."""
    files = {one.relative_to(site).as_posix(): one for one in site.rglob("*") if one.is_file()}
    pages, hashes = {}, {}
    for name, file in sorted(files.items()):
        if file.suffix == ".html":
            pages[name] = _OLD_TAG.sub("", file.read_text(encoding="utf-8"))
        elif name != MANIFEST and file.suffix != ".whl":
            hashes[name] = [_hash(content := file.read_bytes())]
            if file.suffix == ".gz":  # some servers have the browser unpack it
                hashes[name].append(_hash(gzip.decompress(content)))
    build = _hash(json.dumps([pages, hashes]).encode())
    for name, text in pages.items():
        tag = _TAG.format("../" * name.count("/"), build, escape(name))
        files[name].write_text(text.replace("</head>", f"{tag}</head>", 1), encoding="utf-8")
    # A browser does not check the pages or the package, but the next build has to recognize them.
    others = {
        name: [_hash(files[name].read_bytes())] for name in sorted({*files} - {*hashes, MANIFEST})
    }
    manifest = {"build": build, "files": hashes, "others": others}
    (site / MANIFEST).write_text(json.dumps(manifest), encoding="utf-8")


def is_built(file: Path, name: str, manifest: dict[str, Any]) -> bool:
    """Whether the file at the path `name` in a site is the one that this manifest's build wrote."""
    if name == MANIFEST:
        return True
    if hashes := manifest["files"].get(name) or manifest.get("others", {}).get(name):
        return _hash(file.read_bytes()) in hashes
    # Earlier releases listed neither the pages nor the package.
    tag = _TAG.format("../" * name.count("/"), manifest["build"], escape(name))
    return "others" not in manifest and (
        file.match("labs/dsviz-*+student-*.whl") or tag.encode() in file.read_bytes()
    )


def _hash(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:16]
