"""``dsviz serve``, on one machine and between network namespaces."""

import os
import re
import shutil
import subprocess
import sys
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest
import valkey
from real_support import CAPSTONE

from dsviz import Trace
from dsviz.commands._serve_source import from_notebook, from_python
from dsviz.commands.cli import main
from dsviz.engines.ports import free_ports
from dsviz.errors import DsvizError

pytestmark = pytest.mark.engine

ROOT = Path(__file__).parents[2]
SOLUTION = ROOT / "solutions" / CAPSTONE / f"{CAPSTONE}.ipynb"
STORE = """\
from dsviz import Node

class Store(Node):  # café
    def on_put(self, msg):
        self.disk.write(msg.key, int(msg.value))
        self.reply(msg, "ok")

    def on_get(self, msg):
        self.reply(msg, "ok", value=self.disk.read(msg.key))
"""


class Terminal(subprocess.Popen):
    def expect(self, pattern):
        seen = ""
        for line in self.stdout:
            seen += line
            if found := re.search(pattern, line):
                return found
        pytest.fail(f"no {pattern!r} in:\n{seen}")

    def type(self, line, pattern="^ok$"):
        print(line, file=self.stdin, flush=True)
        return self.expect(pattern)


@contextmanager
def serving(*arguments, prefix=(), secret="", cwd=None):
    command = [*prefix, sys.executable, "-m", "dsviz", "serve", *arguments]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    env = os.environ | {"DSVIZ_SECRET": secret}
    with Terminal(command, **pipes, text=True, env=env, cwd=cwd) as one:
        try:
            one.port = int(one.expect(r"connect to 127\.0\.0\.1:(\d+)")[1])
            yield one
        finally:
            one.terminate()


def test_a_python_file_is_served_and_controlled(tmp_path):
    (tmp_path / "my store.py").write_text(STORE, encoding="utf-8")
    with serving(tmp_path / "my store.py", "--nodes", "db", "--record") as terminal:
        client = valkey.Valkey("127.0.0.1", terminal.port, socket_timeout=1)
        client.set("x", 1)
        for fault, left in (("kill", b"1"), ("power-off", None)):
            terminal.type(f"{fault} db")
            terminal.type("restart db")
            assert client.get("x") == left
        terminal.type("kill nobody", "there is no node 'nobody'")
        terminal.type("pause db soon", "that is not a command")
        (tmp_path / "notes.txt").write_text("mine")
        terminal.type(f"save {tmp_path}/notes.txt", "already exists")
        assert (tmp_path / "notes.txt").read_text() == "mine"
        terminal.type(f"save {tmp_path}/run.jsonl")
        terminal.type(f"save {tmp_path}/run.jsonl")
        with pytest.raises(valkey.TimeoutError):
            client.set("x", "text")
        terminal.expect(r"db: crashed: in on_put, line 5: self.disk.write")
        terminal.communicate("quit\n")
        assert terminal.returncode == 0
    assert len(Trace.from_jsonl((tmp_path / "run.jsonl").read_text()).history()) == 3


def test_one_node_of_a_cluster_keeps_its_disk_wherever_it_is_started(tmp_path):
    (tmp_path / "store.py").write_text(STORE, encoding="utf-8")
    (tmp_path / "elsewhere").mkdir()
    for folder, before in ((tmp_path, None), (tmp_path / "elsewhere", b"1")):
        options = f"--nodes db --node db --cluster db=127.0.0.1:{free_ports(1)[0]}".split()
        with serving(tmp_path / "store.py", *options, secret="x" * 12, cwd=folder) as terminal:
            client = valkey.Valkey("127.0.0.1", terminal.port, socket_timeout=20)
            assert client.get("x") == before
            client.set("x", 1)
            terminal.communicate("quit\n")
    assert (tmp_path / "store-disks/db.disk").exists()


def test_files_beside_the_served_one_do_not_replace_modules_of_python(tmp_path):
    for name in ("secrets", "queue", "socket", "html", "cloudpickle"):
        (tmp_path / f"{name}.py").write_text("raise SystemExit(f'imported {__file__}')")
    (tmp_path / "colorsys.py").write_text("def int(text):\n    return text * 2")
    (tmp_path / "store.py").write_text(f"from colorsys import int\n{STORE}", encoding="utf-8")
    with serving("store.py", "--nodes", "db", "--record", cwd=tmp_path) as terminal:
        client = valkey.Valkey("127.0.0.1", terminal.port, socket_timeout=20)
        assert (client.set("x", "a"), client.get("x")) == (True, b"aa")
        terminal.type("save run.html")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "cp1252"])
def test_a_file_saved_on_windows_is_read(encoding, tmp_path):
    path = tmp_path / "store.py"
    path.write_text(f"# coding: {encoding}\n{STORE}", encoding=encoding, newline="\r\n")
    assert list(from_python(path, None)) == ["s1", "s2", "s3"]


def test_a_file_that_python_cannot_decode_is_refused(tmp_path):
    path = tmp_path / "store.py"
    path.write_text(STORE, encoding="utf-16")
    with pytest.raises(DsvizError, match="is not valid UTF-8; save it again"):
        from_python(path, None)


def test_a_lab_that_is_no_store_is_served_with_its_own_clients():
    assert "client" in from_notebook(ROOT / "solutions/11-consensus/11-consensus.ipynb").nodes


@pytest.mark.parametrize(
    ("source", "options", "secret", "message"),
    [
        ("x = (", "", "", "line 1: SyntaxError"),
        ("\n1 / 0", "", "", "line 2: ZeroDivisionError"),
        ("", "", "", "defines no subclass of Node"),
        (None, "", "", "is not written yet"),
        (STORE, "--node s1", "", "go together"),
        (STORE, "--nodes a --node a --cluster a=127.0.0.1", "", "needs a shared secret"),
        (STORE, "--nodes a --node a --cluster a=127.0.0.1", "short", "at least 12 characters"),
        (STORE, "--nodes a --node a --cluster a=127.0.0.1:x", "x" * 12, "is not an address"),
        (STORE, "--node s1 --cluster s1=127.0.0.1", "x" * 12, "one address for each of s1"),
    ],
    ids=range(9),
)
def test_a_mistake_gets_one_message(
    source, options, secret, message, tmp_path, capsys, monkeypatch
):
    path = ROOT / "labs" / CAPSTONE / SOLUTION.name
    if source is not None:
        path = tmp_path / "store.py"
        path.write_text(source, encoding="utf-8")
    monkeypatch.setenv("DSVIZ_SECRET", secret)
    assert main(["serve", str(path), *options.split()]) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert message in line


@pytest.fixture
def laptops():
    """Three network namespaces with the addresses 10.0.0.1 to 10.0.0.3, and no other network."""
    if not (shutil.which("ip") and shutil.which("redis-cli")):
        pytest.skip("needs iproute2 and redis-tools")
    names = {n: f"dsviz-{os.getpid()}-{n}" for n in (1, 2, 3)}

    def ip(line):
        subprocess.run(["ip", *line.split()], check=True)

    with ExitStack() as cleanup:
        for name in names.values():
            if subprocess.run(["ip", "netns", "add", name]).returncode:
                pytest.skip("only root can make network namespaces")
            cleanup.callback(ip, f"netns delete {name}")
            ip(f"-n {name} link set lo up")
        for a, b in ((1, 2), (1, 3), (2, 3)):
            ip(f"-n {names[a]} link add to{b} type veth peer name to{a} netns {names[b]}")
            for here, there in ((a, b), (b, a)):
                ip(f"-n {names[here]} address add 10.0.0.{here} peer 10.0.0.{there} dev to{there}")
                ip(f"-n {names[here]} link set to{there} up")
        yield {n: ["ip", "netns", "exec", name] for n, name in names.items()}


def test_a_class_forms_one_cluster(laptops, tmp_path):
    notebook = shutil.copy(SOLUTION, tmp_path)  # the disks are kept beside it

    def join(n, secret="the secret of this class"):
        options = f"--node s{n} --cluster s1=10.0.0.1,s2=10.0.0.2 s3=10.0.0.3 --redis-port 6380"
        return serving(notebook, *options.split(), prefix=laptops[n], secret=secret)

    def redis(n, line):
        command = [*laptops[n], "redis-cli", "-p", "6380", *line.split()]
        done = subprocess.run(command, capture_output=True, text=True, timeout=30)
        return (done.stdout + done.stderr).strip()

    with join(1) as first, join(2):
        assert redis(2, "set x hello") == "OK"
        assert "refused" in redis(2, "-h 10.0.0.1 ping")
        with join(3, "the secret of another class"):
            first.expect("closed a connection from 10.0.0.3: it has another secret")
            assert redis(3, "set x wrong").startswith("UNKNOWN")
        with join(3):
            first.type("kill s2", "apply it on the machine that runs s2")
            first.type("partition s1")
            assert redis(3, "get x") == "hello"
            first.type("kill s1")
            assert redis(1, "get x") == "hello"
