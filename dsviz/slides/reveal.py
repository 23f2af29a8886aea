"""Gets reveal.js with npm the first time that slides are built, and caches it."""

from __future__ import annotations

import base64
import hashlib
import tarfile
from pathlib import Path

from platformdirs import user_cache_path

from dsviz._npm import download
from dsviz.errors import DsvizError

VERSION = "6.0.2"
#: The checksum that npm publishes for this version, as `dist.integrity`.
SHA512 = "JYIg5D9aoxoaLeb84O+OvAwsKWdIavVgEDScxtYEXFCT6t6TQrhNtSgogcjdCpdLsWglhJn3zyE3fUOwiH5KEg=="
#: What a deck needs, and where it is in the package. The themes are left out: they load fonts.
FILES = {
    "reveal.js": "dist/reveal.js",
    "reveal.css": "dist/reveal.css",
    "reveal-notes.js": "dist/plugin/notes.js",
    "reveal-license.txt": "LICENSE",
}


def cached_package() -> Path:
    """Return where the npm package is kept once it has been downloaded."""
    return user_cache_path("dsviz") / f"reveal.js-{VERSION}.tgz"


def reveal_files() -> dict[str, bytes]:
    """Return the files of reveal.js by name. Raises DsvizError if they cannot be downloaded."""
    package = cached_package()
    if not _is_intact(package):
        download(f"reveal.js@{VERSION}", package)
        if not _is_intact(package):
            raise DsvizError(f"{package} has the wrong checksum; check which registry npm uses")
    files = {}
    with tarfile.open(package) as archive:
        for name, member in FILES.items():
            file = archive.extractfile(f"package/{member}")
            assert file is not None
            files[name] = file.read()
    return files


def _is_intact(package: Path) -> bool:
    if not package.is_file():
        return False
    return hashlib.sha512(package.read_bytes()).digest() == base64.b64decode(SHA512)
