"""Packs files as a wheel, with the metadata of the installed dsviz.

Reusing that metadata makes the build work offline, and without a checkout or a build backend.
"""

from __future__ import annotations

import base64
import csv
import hashlib
import io
import re
from collections.abc import Mapping
from importlib import metadata
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from dsviz import __version__
from dsviz.content._installation import STUDENT
from dsviz.errors import DsvizError

PATTERN = f"dsviz-*{STUDENT}*-py3-none-any.whl"
WHEEL = "Wheel-Version: 1.0\nGenerator: dsviz\nRoot-Is-Purelib: true\nTag: py3-none-any\n"

# The shared-data table of pyproject.toml, which an installed package does not have.
SHARED_DATA = {
    "dsviz/lab_settings.json": "share/jupyter/lab/settings/overrides.d/dsviz.json",
    "dsviz/labextension": "share/jupyter/labextensions/dsviz",
    "dsviz/widgets/pictures.css": "share/jupyter/labextensions/dsviz/lib/pictures.css",
}


def wheel_of(package: Mapping[str, bytes]) -> tuple[str, bytes]:
    """Return the name and the content of a wheel. Raises DsvizError if dsviz is not installed.

    Its version ends in a hash of the files, because pip skips a version that it already has.
    """
    version = f"{__version__}{STUDENT}.h{hashlib.sha256(_record(package, '')).hexdigest()[:8]}"
    files = {**package, **_shared_data(package, version), **_dist_info(version)}
    record = f"dsviz-{version}.dist-info/RECORD"
    files[record] = _record(files, record)
    made = io.BytesIO()
    with ZipFile(made, "w") as archive:
        for name, data in files.items():
            entry = ZipInfo(name)
            entry.external_attr = 0o100644 << 16  # a regular file that everyone can read
            archive.writestr(entry, data, ZIP_DEFLATED)
    return f"dsviz-{version}-py3-none-any.whl", made.getvalue()


def _shared_data(package: Mapping[str, bytes], version: str) -> dict[str, bytes]:
    return {
        f"dsviz-{version}.data/data/{target}{name.removeprefix(source)}": data
        for source, target in SHARED_DATA.items()
        for name, data in package.items()
        if name == source or name.startswith(f"{source}/")
    }


def _dist_info(version: str) -> dict[str, bytes]:
    found = (one for one in metadata.distributions(name="dsviz") if one.version == __version__)
    installed = next(found, None)
    texts = {}
    for name in ("METADATA", "entry_points.txt", "licenses/LICENSE"):
        text = installed.read_text(name) if installed else None
        if text is None:
            raise DsvizError(
                f"the package metadata of dsviz {__version__} was not found; run "
                "`python -m pip install -e .` in the repository, then try again"
            )
        texts[name] = text
    texts["METADATA"] = re.sub(
        r"(?m)^Version: .*$", f"Version: {version}", texts["METADATA"], count=1
    )
    info = f"dsviz-{version}.dist-info"
    return {f"{info}/{name}": text.encode() for name, text in {**texts, "WHEEL": WHEEL}.items()}


def _record(files: Mapping[str, bytes], own_name: str) -> bytes:
    text = io.StringIO()
    rows = csv.writer(text, lineterminator="\n")
    for name, data in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
        rows.writerow([name, f"sha256={digest}", len(data)])
    rows.writerow([own_name, "", ""])
    return text.getvalue().encode()
