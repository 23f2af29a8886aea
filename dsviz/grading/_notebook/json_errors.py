"""Explains why a file that should be a notebook is not JSON."""

from __future__ import annotations

import re

_CAUSES = {
    r"\A\s*\Z": "it is empty, not JSON",
    r"(?m)^<{7} ": "it contains git conflict markers (<<<<<<<); resolve the conflict",
    r"\Aversion https://git-lfs": "it is a Git LFS pointer; submit the notebook itself",
    r"(?i)\A\s*<(!doctype|html|\?xml|head|body)": (
        "it is a web page; download the notebook itself, in JupyterLab with File > Download"
    ),
    r"\A\{\\rtf": "it was saved by a word processor; submit the file that JupyterLab saved",
    r"\A\s*\{": "it is not JSON, and may be truncated or edited by hand; save it again",
    r"(?m)^(# %%|#!.*python|(from [\w.]+ )?import \w|class \w+.*:|def \w+\()": (
        "it is Python source; submit the .ipynb file instead of an exported script"
    ),
}
_SIGNATURES = {b"%PDF": "it is a PDF", b"PK\x03\x04": "it is a zip file or an Office document"}


def cause(content: bytes) -> str:
    """Return what the file is instead, and what to do about it."""
    for signature, what in _SIGNATURES.items():
        if content.startswith(signature):
            return f"{what}; submit the .ipynb file"
    try:
        text = content.decode("utf-8-sig")
    except UnicodeDecodeError:
        return "it is not UTF-8 text"
    found = (what for pattern, what in _CAUSES.items() if re.search(pattern, text))
    return next(found, "it is not JSON")
