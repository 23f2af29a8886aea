"""The child process that runs the cells with a player, and saves what each player shows.

It reads a request from standard input and writes JSON to the file named in its argument.
"""

from __future__ import annotations

import json
import re
import sys
from contextlib import closing
from pathlib import Path

from dsviz._cells.needs import needs
from dsviz.web.session import Session, leave_out_pictures
from dsviz.widgets.player import Player

PAYLOAD = re.compile(r'<script type="application/json" id="run">(.*?)</script>', re.DOTALL)


def capture(code: list[str], wanted: list[int]) -> dict[int, list[str]]:
    """Return the data of the players in each wanted cell. Exits if a cell fails."""
    leave_out_pictures()
    players = {}
    with closing(Session(code, needs(code))) as session:
        for number in wanted:
            outputs = session.run(number)
            for output in outputs:
                if output["kind"] == "error":
                    sys.exit(f"Code cell {number + 1} failed: {output['text']}")
            widgets = [output.get("widget") for output in outputs]
            pages = [one.to_html(theme="light") for one in widgets if isinstance(one, Player)]
            players[number] = [PAYLOAD.findall(page)[0] for page in pages]
    return players


if __name__ == "__main__":
    Path(sys.argv[1]).write_text(json.dumps(capture(**json.load(sys.stdin))), "utf-8")
