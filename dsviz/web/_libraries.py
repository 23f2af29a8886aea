"""Bundles the JavaScript libraries that libraries/package.json lists, with npm and esbuild."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import tempfile
from pathlib import Path

from dsviz.errors import DsvizError

_SOURCES = Path(__file__).with_name("libraries")
_ENTRIES = ("codemirror.js", "markdown.js")
LICENSES = "licenses.txt"


def bundled(cache: Path) -> Path:
    """Return a folder in `cache` with the bundles and their licenses, built the first time."""
    sources = [_SOURCES / name for name in ("package.json", "package-lock.json", *_ENTRIES)]
    digest = hashlib.sha256(b"".join(file.read_bytes() for file in sources)).hexdigest()
    kept = cache / f"libraries-{digest[:12]}"
    if kept.exists():
        return kept
    cache.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache) as name:
        scratch = Path(name)
        for file in sources:
            shutil.copy(file, scratch)
        npm(scratch, "install the editor", "ci", "--no-audit", "--no-fund")
        options = ("--bundle", "--minify", "--format=esm", "--outdir=bundles")
        npm(scratch, "bundle the editor", "exec", "--no", "--", "esbuild", *_ENTRIES, *options)
        (scratch / "bundles" / LICENSES).write_text(_licenses(scratch), encoding="utf-8")
        if not kept.exists():  # another build may have finished first
            (scratch / "bundles").replace(kept)
    return kept


def npm(folder: Path, purpose: str, *arguments: str) -> None:
    """Run npm in a folder. Raises DsvizError, which names the purpose, if that fails."""
    program = shutil.which("npm")
    if program is None:
        raise DsvizError(f"The web edition needs npm to {purpose}. Install Node.js.")
    command = [program, "--loglevel=error", *arguments]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode:
        raise DsvizError(f"npm could not {purpose}: {done.stderr.strip()[-300:]}")


def _licenses(folder: Path) -> str:
    packages = json.loads((folder / "package-lock.json").read_text(encoding="utf-8"))["packages"]
    parts = []
    for path, about in packages.items():
        if path and not about.get("dev"):
            texts = [file.read_text(encoding="utf-8") for file in (folder / path).glob("LICEN*")]
            name = path.rpartition("node_modules/")[2]
            parts.append("\n\n".join([f"{name} {about['version']}: {about['license']}", *texts]))
    return "\n\n".join(parts)
