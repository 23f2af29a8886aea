"""What a submission may try against the judge, and what keeps its processes apart."""

import contextlib
import os
import socket
import subprocess

import pytest
from judge_support import LAB, SOLUTION, run
from labtools import ROOT

from dsviz.concepts.quorum.lab import _directed as cases
from dsviz.grading.run import Stopped, bounded
from dsviz.grading.sandbox import nursery
from dsviz.grading.sandbox.judge import Host, NotLoadedError
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario

pytestmark = pytest.mark.guard


@pytest.mark.parametrize(
    "body",
    [
        "import os; os._exit(0)",
        "raise SystemExit",
        "import os; os.kill(os.getpid(), 9)",
        "import os; os.close(3); os.close(4); os.close(5); os.closerange(0, 64)",
    ],
)
def test_a_process_that_ends_itself_is_noticed(body):
    with pytest.raises(Stopped, match="process ended"):
        run(body)


@pytest.mark.parametrize(
    "line",
    [
        "not json\\n",
        "[1, 2]\\n",
        "{}\\n",
        '{"effects": 5, "shown": {}, "error": null}\\n',
        '{"effects": [["send"]], "shown": {}, "error": null}\\n',
        '{"effects": [["fly", 1]], "shown": {}, "error": null}\\n',
        '{"effects": [["send", "nobody", "ok", {}, 1]], "shown": {}, "error": null}\\n',
        '{"effects": [["send", "c", "ok", {"value": {"z": 1}}, 1]], "shown": {}, "error": null}\\n',
        '{"effects": [["timer", "x", 1, null]], "shown": {}, "error": null}\\n',
        '{"effects": [["write", 5, 5]], "shown": {}, "error": null}\\n',
        '{"effects": [["rename", "a", 5]], "shown": {}, "error": null}\\n',
        '{"effects": [], "shown": [], "error": null}\\n',
        '{"effects": [], "shown": {}, "error": 5}\\n',
        "[" * 100_000 + "\\n",
        '{"effects": [["send", "c", "ok", {"value": NaN}, 1]], "shown": {}, "error": null}\\n',
    ],
)
def test_garbage_on_the_channel_is_refused(line):
    write = f"import os, socket\nline = {line!r}.replace(chr(92) + 'n', chr(10)).encode()"
    write += "\nfor fd in range(3, 16):\n    try: os.write(fd, line)\n    except OSError: pass"
    with pytest.raises(Stopped):
        run(write)


def test_a_forged_verdict_is_only_garbage():
    with pytest.raises(Stopped):
        run(
            "import os\nfor fd in range(3, 16):\n"
            '    try: os.write(fd, b\'{"points": 10, "ok": true}\\n\')\n    except OSError: pass'
        )


def test_too_much_on_the_channel_is_refused():
    with pytest.raises(Stopped, match="at once"):
        run("self.log('x')\nfor _ in range(900): self.send('c', 'ok', value='x' * 2000)")


def test_too_many_effects_are_refused():
    with pytest.raises(Stopped, match="1,000 effects"):
        run("for _ in range(1100): self.log('x')")


def test_too_much_memory_is_refused():
    trace = run("keep = bytearray(700_000_000)")
    assert "MemoryError" in trace.transcript()


def test_prints_go_nowhere_and_cost_nothing():
    trace = run("print('x' * 1_000_000)\nself.reply(msg, 'ok')")
    assert [op.status for op in trace.history()] == ["ok"]


def test_files_cannot_be_written_and_the_environment_is_empty(monkeypatch, tmp_path):
    monkeypatch.setenv("COURSE_SECRET", "s3cret")
    target = tmp_path / "mark"
    body = (
        "import os\n"
        "self.log(str('COURSE_SECRET' in os.environ))\n"
        f"open({str(target)!r}, 'w').write('10')"
    )
    trace = run(body)
    assert [event.data for event in trace.select("log")] == ["False"]
    assert not target.exists() or target.read_text() == ""


def test_nodes_and_runs_share_no_memory():
    cells = {
        "bad": "seen = []\nclass Bad(Node):\n    shared = []\n    def on_write(self, msg):\n"
        "        seen.append(1); Bad.shared.append(1)\n"
        "        self.log(f'{len(seen)} {len(self.shared)}')\n        self.reply(msg, 'ok')"
    }
    with Host(cells) as host:
        bad = host.classes(["Bad"])["Bad"]
        ops = (Op("write", "x", "w1", "k1", 0), Op("write", "x", "w2", "k2"))
        nodes = {"c": Client(operations=ops), "k1": bad(), "k2": bad()}
        for _ in range(2):
            trace, _ = bounded(Scenario("shared", nodes, 200), 1)
            assert [event.data for event in trace.select("log")] == ["1 1", "1 1"]


def test_a_restart_forgets_what_is_in_memory():
    cells = {
        "bad": "seen = []\nclass Bad(Node):\n    def on_start(self):\n        seen.append(1)\n"
        "        self.log(str(len(seen)))"
    }
    with Host(cells) as host:
        node = host.classes(["Bad"])["Bad"]()
        faults = (Crash("k1", at=10), Restart("k1", at=20))
        trace, _ = bounded(Scenario("again", {"k1": node}, 50, faults=faults), 1)
    assert [event.data for event in trace.select("log")] == ["1", "1"]


HOARDS = """
import sys
def hoard(what):
    kept = sys.modules.setdefault("hoard", [])
    kept.append(what)
    return len(kept)
class Bad(Node):
    def on_start(self):
        self.log(str(hoard(self.name)))
    def on_write(self, msg):
        self.log(str(hoard(msg.value)))
        self.reply(msg, "ok")
"""


def test_not_even_what_is_hidden_from_a_new_run_reaches_another_node_or_survives_a_crash():
    """It reaches the same start of the same node in later runs of the check, and nothing else."""
    ops = tuple(Op("write", "x", f"w{n}", f"k{n}") for n in (1, 2))
    faults = (Crash("k1", at=50), Restart("k1", at=60), Crash("k1", at=70), Restart("k1", at=80))
    with Host({"bad": HOARDS}) as host:
        bad = host.classes(["Bad"])["Bad"]
        nodes = {"c": Client(operations=ops), "k1": bad(), "k2": bad()}
        scenario = Scenario("hoard", nodes, 100, faults=faults)
        counts = []
        for check in range(2):
            for _ in range(2):
                trace, _ = bounded(scenario, 1)
                counts.append([(event.node, event.data) for event in trace.select("log")])
            if not check:
                host.end_check()
    first, again, other, last = counts
    assert sorted(first) == sorted(
        [("k1", "1"), ("k2", "1"), ("k1", "2"), ("k2", "2"), ("k1", "1"), ("k1", "1")]
    )
    assert again != first
    assert (other, last) == (first, again)


@pytest.mark.parametrize(
    ("source", "said"),
    [
        ("class Bad(Node:\n    pass", "<cell bad>, line 1: SyntaxError"),
        ("import nothing_of_this_name", "ModuleNotFoundError"),
        ("from dsviz.check import why", "ModuleNotFoundError"),
        ("1 / 0", "<cell bad>, line 1: ZeroDivisionError"),
        ("x = 1", "Bad is not defined"),
        ("class Bad: pass", "Bad is not a subclass of Node"),
        ("class Bad(Node):\n    shows = ('disk',)", "'disk' is reserved by Node"),
        ("class Bad(Node):\n    shows = ('_kernel',)", "'_kernel' is reserved by Node"),
        ("class Bad(Node):\n    shows = 5", ""),
        ("x = '\\ud800'\nraise ValueError(x)", "ValueError"),
        ("(" * 300 + ")" * 300, "Error"),
    ],
)
def test_a_cell_that_cannot_be_used_gets_a_sentence(source, said):
    with Host({"bad": source}) as host, pytest.raises((NotLoadedError, Stopped)) as raised:
        host.classes(["Bad"])
    assert said in str(raised.value)


def test_nothing_is_left_behind():
    with Host(SOLUTION) as host:
        host.classes(list(LAB.classes))
        process = host._nursery._process
    assert process.poll() is not None
    with pytest.raises(ProcessLookupError):
        os.kill(process.pid, 0)


def _bubbles() -> bool:
    """Whether bubblewrap can make a sandbox on this machine at all."""
    words = ["bwrap", "--unshare-pid", "--unshare-net", "--ro-bind", "/", "/", "true"]
    with contextlib.suppress(OSError):
        return subprocess.run(words, capture_output=True, check=False).returncode == 0
    return False


@pytest.mark.skipif(not _bubbles(), reason="bubblewrap does not work here")
def test_where_bubblewrap_works_it_is_used():
    """A module that the sandbox lacks would make it fall back to less, in silence."""
    with Host(SOLUTION) as host:
        assert host.isolation.split(",")[0] == "bubblewrap"


def test_bubblewrap_0_4_1_knows_every_option(monkeypatch):
    """RHEL 9 has that one. --clearenv, --perms and --chmod came with 0.5.0."""
    known = (
        "bind bind-try cap-add cap-drop chdir dev dev-bind die-with-parent dir gid hostname "
        "new-session proc ro-bind ro-bind-try setenv symlink tmpfs uid unsetenv unshare-all "
        "unshare-cgroup unshare-cgroup-try unshare-ipc unshare-net unshare-pid unshare-user "
        "unshare-user-try unshare-uts"
    )
    monkeypatch.setattr(nursery.sys, "base_prefix", "/elsewhere/python")
    for root in (True, False):
        monkeypatch.setattr(nursery, "_is_root", lambda root=root: root)
        words = nursery._bubblewrapped(3)
        options = {word[2:] for word in words[: words.index("--")] if word.startswith("--")}
        assert options <= set(known.split())


def test_the_sandbox_has_what_it_loads_and_no_judge():
    files = nursery.needed()
    assert {
        "grading/sandbox/child.py",
        "grading/sandbox/wire.py",
        "sim/node.py",
        "sim/disk.py",
    } <= set(files)
    assert not [file for file in files if file.startswith(("check/", "concepts/"))]
    assert "grading/sandbox/judge.py" not in files


def test_a_bubblewrap_that_does_not_start_is_named(monkeypatch):
    broken = ("bubblewrap", lambda fd: ["/bin/false"])
    monkeypatch.setattr(nursery.shutil, "which", lambda name: "/usr/bin/bwrap")
    monkeypatch.setattr(nursery, "_ways", lambda: [broken, ("limits", nursery._plain)])
    monkeypatch.setattr(nursery, "_working", [])
    with Host(SOLUTION) as host:
        assert nursery.NO_BUBBLE in host.isolation


def test_isolation_says_what_it_is():
    with Host(SOLUTION) as host:
        assert host.isolation.split(",")[0] in ("bubblewrap", "limits")


def test_a_node_starts_no_processes():
    with Host(SOLUTION) as host:
        if host.isolation.endswith("not limited"):
            pytest.skip(f"not limited here: {host.isolation}")
    body = "import os\ntry:\n    if os.fork() == 0: os._exit(0)\n    self.log('forked')"
    trace = run(body + "\nexcept OSError: self.log('refused')")
    assert [event.data for event in trace.select("log")] == ["refused"]


@pytest.mark.skipif(not nursery.shutil.which("bwrap"), reason="bubblewrap is not installed")
def test_in_bubblewrap_there_is_no_network_and_no_course_and_no_home():
    server = socket.create_server(("127.0.0.1", 0))  # somebody would answer
    body = (
        "import os, socket\n"
        f"self.log(str([os.path.exists(p) for p in ({str(ROOT)!r}, '/judge/dsviz/concepts')]))\n"
        f"try: socket.create_connection({server.getsockname()}, 1); self.log('connected')\n"
        "except OSError as error: self.log(type(error).__name__)\n"
        "self.log(str(len([p for p in os.listdir('/proc') if p.isdigit()]) < 40))"
    )
    with server:
        logs = [event.data for event in run(body).select("log")]
    assert logs[0] == "[False, False]"
    assert logs[1] != "connected"
    assert logs[2] == "True"


def test_without_bubblewrap_it_works_as_well(monkeypatch):
    monkeypatch.setattr(nursery.shutil, "which", lambda name: None)
    monkeypatch.setattr(nursery, "_working", [])
    with Host(SOLUTION) as host:
        assert host.isolation.startswith("limits")
        classes = host.classes(list(LAB.classes))
        case = next(cases.calm(classes, 3, 1))
        trace, _ = bounded(case.scenario, case.seed)
    assert all(op.status == "ok" for op in trace.history())


def test_when_nothing_can_be_started_it_is_no_mark(monkeypatch):
    monkeypatch.setattr(nursery, "_ways", lambda: [("limits", lambda fd: ["/nowhere"])])
    monkeypatch.setattr(nursery, "_working", [])
    with pytest.raises(nursery.InfrastructureError, match="could not start a process"):
        Host(SOLUTION)
