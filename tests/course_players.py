"""Print every player of a notebook as JSON, by cell: `python tests/course_players.py NOTEBOOK`.

This is a program, because `leave_out_pictures` replaces the chart module for good.
"""

import json
import re
import sys
from contextlib import closing
from pathlib import Path

from dsviz._cells.needs import needs
from dsviz.draw.columns import as_json
from dsviz.web.session import Session, leave_out_pictures
from dsviz.widgets.player import Player

MAKES_A_PLAYER = re.compile(r"Player\(|Playground|playground|missions\(|phase_diagram|adversary\(")


def players_of(notebook):
    cells = json.loads(notebook.read_text(encoding="utf-8"))["cells"]
    cells = [cell for cell in cells if cell["cell_type"] == "code"]
    code = ["".join(cell["source"]) for cell in cells]
    with closing(Session(code, needs(code))) as session:
        for number, cell in enumerate(cells):
            texts = [output.get("data", {}).get("text/plain", "") for output in cell["outputs"]]
            if not MAKES_A_PLAYER.search(code[number] + "".join(map("".join, texts))):
                continue
            for place, output in enumerate(session.run(number)):
                assert output["kind"] != "error", f"{cell['id']}: {output['text']}"
                if isinstance(player := output.get("widget"), Player):
                    yield f"{cell['id']}.{place}", player


def payload_of(player):
    runs = [run.columns | {"verdicts": run.lamps} for run in player._on_show]
    return {"runs": runs, "view": player._view, "tasks": player._tasks}


if __name__ == "__main__":
    leave_out_pictures()
    print(as_json({name: payload_of(one) for name, one in players_of(Path(sys.argv[1]))}))
