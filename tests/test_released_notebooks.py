"""Every notebook of the release 9be3350 runs unchanged, and its players keep their addresses.

The archive holds the code cells of that release's course/, labs/ and solutions/.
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

RELEASED = Path(__file__).parent / "released"
ARCHIVE = zipfile.Path(RELEASED / "notebooks-9be3350.zip")
PLAYERS = json.loads((RELEASED / "players-9be3350.json").read_text(encoding="utf-8"))
#: Those that have been rewritten since, so no other test runs their old code.
QUICK = ("course/00-start-here", "course/05-idempotence", "course/10-cqrs", "solutions/10-cqrs")
#: These references had bugs that their own grader missed. Today's finds them, in these checks only.
BUGGY = {
    "04-quorum": {"durable across power loss"},  # acknowledged an unsynced write after a restart
    "05-idempotence": {"charged once", "expired keys"},  # starved a retry, and booked twice
    "08-leader-follower-replication": {"logs agree"},  # obeyed the leader of an older epoch
    "12-producer-acks": {"no duplicates or false failures"},  # miscounted duplicated refusals
    "20-database-sharding": {"the move finishes"},  # froze a shard on an earlier move's report
}


@pytest.mark.engine  # most lessons start real servers
@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=() if name.startswith(QUICK) else pytest.mark.slow)
        for name in ARCHIVE.root.namelist()
        if name.endswith(".ipynb")
    ],
)
def test_a_released_notebook_runs_unchanged(name, tmp_path):
    notebook = nbformat.reads((ARCHIVE / name).read_text(encoding="utf-8"), as_version=4)
    client = NotebookClient(notebook, timeout=180, resources={"metadata": {"path": str(tmp_path)}})
    client.execute(env=os.environ | {"DSVIZ_HOME": str(tmp_path), "TQDM_DISABLE": "1"})
    outputs = [output for cell in notebook.cells for output in cell.outputs]
    assert outputs
    if name.startswith("solutions/"):
        text = "".join(one.get("text", "") for one in outputs)
        marks = re.findall(r"(\S.*?) +(\d+)/(\d+)  ", text)
        assert marks
        failed = {check for check, got, most in marks if got != most}
        assert failed == BUGGY.get(Path(name).stem, set())


@pytest.mark.parametrize("name", PLAYERS)
def test_every_released_player_is_still_on_its_page(name):
    ids = [cell["id"] for cell in (*cells_of(ROOT / name), *retired_cells(name))]
    assert set(PLAYERS[name]) <= set(ids)
    assert len(ids) == len(set(ids)), "the id of a retired player was given to another cell"
