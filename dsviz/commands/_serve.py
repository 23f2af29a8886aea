"""``dsviz serve``: starts a cluster of real processes, and takes commands from the terminal."""

from __future__ import annotations

import argparse
import contextlib
import os
import shlex
import sys
import threading
from pathlib import Path

from dsviz.commands._serve_source import from_notebook, from_python, is_key_value
from dsviz.commands._working_copy import located
from dsviz.errors import DsvizError
from dsviz.grading._lab_data.deployment import TIME_SCALE
from dsviz.real import Cluster
from dsviz.texts import read_text

HELP = """\
status               show each node's process and state
kill NODE            send it SIGKILL
power-off NODE ...   emulate a power failure: kill them, and drop their unsynced writes
restart NODE         start it again, with what its disk holds
pause NODE SECONDS   send it SIGSTOP, and later SIGCONT
partition NODE ...   cut these nodes off from all others
heal                 end all partitions and pauses
save FILE            save the run as .html, .txt or .jsonl (needs --record)
quit                 stop the cluster, as Ctrl-C does"""


def serve(args: argparse.Namespace) -> int:
    """Run a cluster until the user ends it."""
    with contextlib.suppress(KeyboardInterrupt), _start(args) as cluster:
        if args.node:
            print(f"This node's disk is kept in {cluster._plan.data}.")
        print(f"{cluster}\nType help for the commands, or press Ctrl-C to stop.", flush=True)
        stopped = threading.Event()
        follower = threading.Thread(target=_print_logs, args=(cluster, stopped))
        follower.start()
        try:
            _take_commands(cluster)
        finally:
            stopped.set()
            follower.join()
    return 0


def _start(args: argparse.Namespace) -> Cluster:
    addresses = _addresses(args.cluster) if args.cluster else None
    file = args.file
    if file.suffix.lower() == ".ipynb":
        if args.nodes:
            raise DsvizError("a lab names its own nodes; leave out --nodes")
        file = located(file)
        system, scale = from_notebook(file), TIME_SCALE
    else:
        system, scale = from_python(file, _items(args.nodes) if args.nodes else None), 1.0
    secret = read_text(args.secret_file) if args.secret_file else os.environ.get("DSVIZ_SECRET")
    if bool(addresses) != bool(args.node):
        raise DsvizError("--cluster and --node go together: all addresses, and which node is here")
    if addresses and not secret:
        raise DsvizError("--cluster needs a shared secret: set DSVIZ_SECRET or add --secret-file")
    data = args.data
    if args.node and data is None:  # beside the file, so that a restart finds it from any folder
        data = file.resolve().with_name(f"{file.stem}-disks")
    return Cluster(
        system,
        args.seed,
        time_scale=scale if args.time_scale is None else args.time_scale,
        redis=is_key_value(system) if args.redis_port is None else args.redis_port,
        record=args.record,
        data=data,
        node=args.node,
        addresses=addresses,
        secret=secret,
    )


def _items(words: list[str]) -> list[str]:
    return " ".join(words).replace(",", " ").replace(";", " ").split()


def _addresses(words: list[str]) -> dict[str, str]:
    addresses: dict[str, str] = {}
    for item in _items(words):
        name, _, address = item.partition("=")
        if not (name and address) or name in addresses:
            raise DsvizError(f"--cluster has {item!r}; list each node once, as in s1=192.168.1.20")
        addresses[name] = address
    return addresses


def _print_logs(cluster: Cluster, stopped: threading.Event) -> None:
    first = 0
    with contextlib.suppress(DsvizError):  # the next command reports a failed cluster
        while not stopped.wait(0.2):
            for number, line in cluster._call("log", first):
                # A client's text can end up here, and must not control the terminal.
                print("".join(c if c.isprintable() else repr(c)[1:-1] for c in line), flush=True)
                first = number + 1


def _take_commands(cluster: Cluster) -> None:
    while True:
        try:
            words = shlex.split(input("> " if sys.stdin.isatty() else ""))
            if words in (["quit"], ["exit"]):
                return
            print(_execute(cluster, words), flush=True)
        except (DsvizError, ValueError) as error:
            print(f"error: {error}", flush=True)
        except (EOFError, OSError):
            if not sys.stdin.isatty():  # started in the background, so only a signal ends it
                threading.Event().wait()
            return


def _execute(cluster: Cluster, words: list[str]) -> str:
    match words:
        case [] | ["status"]:
            return repr(cluster)
        case ["help" | "?"]:
            return HELP
        case ["kill", name]:
            cluster.kill(name)
        case ["power-off", *names]:
            cluster.power_off(*_items(names))
        case ["restart", name]:
            cluster.restart(name)
        case ["pause", name, seconds] if seconds.replace(".", "", 1).isdecimal():
            cluster.pause(name, float(seconds))
        case ["partition", *names] if names:
            cluster.partition(_items(names))
        case ["heal"]:
            cluster.heal()
        case ["save", file]:
            _save(cluster, Path(os.path.expanduser(file)))
        case _:
            raise DsvizError(f"that is not a command; the commands are:\n{HELP}")
    return "ok"


def _save(cluster: Cluster, path: Path) -> None:
    from dsviz.draw.export import _save_output  # slow to import

    if not cluster._plan.record:
        raise DsvizError("this cluster is not being recorded; start it with --record")
    try:
        _save_output(cluster.trace(), path)
    except OSError as error:
        raise DsvizError(f"{path} cannot be written: {error.strerror}") from None
