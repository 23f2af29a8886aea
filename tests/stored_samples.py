"""Samples of what users have stored, from tests/released/. docs/formats.md lists the formats."""

import json
from pathlib import Path

RELEASED = Path(__file__).parent / "released"


def sample(name):
    return json.loads((RELEASED / name).read_text(encoding="utf-8"))


LINKS = sample("links.json")
EARLIER_CHALLENGE = LINKS["adversary 1"]["04-quorum"]
#: A browser's `localStorage` after an export, whose file is progress.json.
STORAGE = sample("local-storage.json")


def version1_notebook():
    """Return some cells of lab 04 in version 1."""
    draft = json.loads(STORAGE["dsviz.draft labs/04-quorum/04-quorum?older :notebook"])
    return json.loads(draft["source"])
