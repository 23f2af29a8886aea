"""Every notebook of the `RELEASES` runs unchanged, and its players keep their addresses.

Each archive holds the code cells of a release's course/, labs/ and solutions/.
"""

import json
import os
import re
import zipfile
from pathlib import Path

import nbformat
import pytest
from labtools import ROOT
from nbclient import NotebookClient

from dsviz.web.pages import cells_of
from dsviz.web.retired import retired_cells
from dsviz.widgets._captions import NOTICE

RELEASED = Path(__file__).parent / "released"
RELEASES = (
    "9be3350",
    "d798838",
    "13901e9",
    "b866c33c",
    "62c91224",
    "ab59f6c4",
    "8300e5bd",
    "748643d1",
    "fc513375",
    "c7889839",
)
ARCHIVES = {one: zipfile.Path(RELEASED / f"notebooks-{one}.zip") for one in RELEASES}
PLAYERS = {one: json.loads((RELEASED / f"players-{one}.json").read_bytes()) for one in RELEASES}
#: The notebooks that CI runs. Prefer rewritten ones, because no other test runs their old code.
QUICK = {
    "9be3350": (
        "course/00-start-here",
        "course/05-idempotence",
        "course/10-cqrs",
        "solutions/10-cqrs",
    ),
    "d798838": ("solutions/00-your-first-node",),
    "13901e9": ("course/07-eventual-consistency", "course/19-log-based-storage"),
    "b866c33c": ("course/capstone",),
    "62c91224": ("course/your-path",),
    "ab59f6c4": ("course/on-your-own/on-call",),
    "8300e5bd": ("course/00-start-here",),
    "748643d1": ("course/on-your-own/practice",),
    "fc513375": ("course/games/interview-practice",),
    "c7889839": ("course/23-caching",),
}
#: References of 9be3350 had bugs that their grader missed. Today's finds them in these checks.
BUGGY = {
    "04-quorum": {"durable across power loss"},  # acknowledged an unsynced write after a restart
    "05-idempotence": {"charged once", "expired keys"},  # starved a retry, and booked twice
    "08-leader-follower-replication": {"logs agree"},  # obeyed the leader of an older epoch
    "12-producer-acks": {"no duplicates or false failures"},  # miscounted duplicated refusals
    "20-database-sharding": {"the move finishes"},  # froze a shard on an earlier move's report
}


@pytest.mark.engine  # most lessons start real servers
@pytest.mark.parametrize(
    ("release", "name"),
    [
        pytest.param(one, name, marks=() if name.startswith(QUICK[one]) else pytest.mark.slow)
        for one in RELEASES
        for name in ARCHIVES[one].root.namelist()
        if name.endswith(".ipynb")
    ],
)
def test_a_released_notebook_runs_unchanged(release, name, tmp_path):
    notebook = nbformat.reads((ARCHIVES[release] / name).read_text(encoding="utf-8"), as_version=4)
    client = NotebookClient(notebook, timeout=180, resources={"metadata": {"path": str(tmp_path)}})
    client.execute(env=os.environ | {"DSVIZ_HOME": str(tmp_path), "TQDM_DISABLE": "1"})
    outputs = [output for cell in notebook.cells for output in cell.outputs]
    assert outputs or not notebook.cells  # the list of design problems has no code
    assert not any(NOTICE in one.get("data", {}).get("text/plain", "") for one in outputs)
    if name.startswith("solutions/"):
        text = "\n".join(one.get("text") or one.data.get("text/plain", "") for one in outputs)
        marks = re.findall(r"(\S.*?) +(\d+)/(\d+)  ", text)
        assert marks
        failed = {check for check, got, most in marks if got != most}
        assert failed == (BUGGY.get(Path(name).stem, set()) if release == "9be3350" else set())


@pytest.mark.parametrize(
    ("release", "name"), [(one, name) for one in RELEASES for name in PLAYERS[one]]
)
def test_every_released_player_is_still_on_its_page(release, name):
    ids = [cell["id"] for cell in (*cells_of(ROOT / name), *retired_cells(name))]
    assert set(PLAYERS[release][name]) <= set(ids)
    assert len(ids) == len(set(ids)), "the id of a retired player was given to another cell"
