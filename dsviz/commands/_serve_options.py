"""The options of ``dsviz serve``, apart from the command so that --help imports nothing."""

from __future__ import annotations

import argparse
from pathlib import Path
from typing import Any


def add_serve(commands: Any) -> None:
    """Add the command to the subparsers."""
    serve = commands.add_parser(
        "serve",
        help="run your nodes as real processes",
        description=(
            "Start one process for each node, and take commands such as kill and partition. A "
            "key-value store also gets a local port for Redis clients. This runs the file's code "
            "without a sandbox, and is for learning, not for production."
        ),
    )
    add = serve.add_argument
    add("file", type=Path, metavar="FILE", help="a lab notebook, or a Python file with nodes")
    add("--nodes", nargs="+", metavar="NAME", help="run the file's class under these names")
    add("--redis-port", type=int, metavar="PORT", help="the Redis port (default: a free one)")
    add(
        "--data",
        type=Path,
        metavar="DIR",
        help="keep the disks in this folder (default: beside FILE with --node, else temporary)",
    )
    add("--record", action="store_true", help="record a trace, for the save command")
    add("--seed", type=int, default=0, help="the seed of the nodes' random numbers")
    add(
        "--time-scale",
        type=float,
        metavar="N",
        help="make timers N times as long (default: 5 for a lab notebook, otherwise 1)",
    )
    add = serve.add_argument_group("one node on each machine").add_argument
    add("--cluster", nargs="+", metavar="NAME=HOST[:PORT]", help="the address of every node")
    add("--node", metavar="NAME", help="the node that runs on this machine")
    add("--secret-file", type=Path, metavar="FILE", help="the secret (default: $DSVIZ_SECRET)")
    serve.set_defaults(run=_serve)


def _serve(args: argparse.Namespace) -> int:
    from dsviz.commands._serve import serve

    return serve(args)
