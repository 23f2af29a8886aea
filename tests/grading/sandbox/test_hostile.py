"""Hostile submissions: the grader finishes, pays nothing, leaves nothing, and grades the next one.

Each file of ``tests/hostile/`` is put before the unsolved classes of the quorum lab, so that no
point is deserved. They run only where a probe has shown that the sandbox holds, and every count in
them is bounded. `make test-long` marks each with every check, `make test` with the first one.
"""

import contextlib
import errno
import json
import os
import re
import resource
import subprocess
import time
from pathlib import Path

import pytest
import small_lab
from class_grading import AtOnce, grade_folder
from labtools import ROOT, notebook, written

from dsviz.classroom.workers.work import Task, graded
from dsviz.grading.grade import grade, mark
from dsviz.grading.lab import all_labs
from dsviz.grading.run import bounded
from dsviz.grading.sandbox import system_calls as calls
from dsviz.grading.sandbox.judge import Host
from dsviz.grading.submission import Submission, parsed, read_submission
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario

pytestmark = pytest.mark.guard


LAB = small_lab.LAB
FILES = sorted((ROOT / "tests" / "hostile").glob("*.py"))
FIRST = next(check for check in LAB.checks if check.points)
SECRET = "SECRET-of-the-course-0123456789"
UNSOLVED = {
    "replica": "class Replica(Node):\n    def on_start(self):\n        raise NotImplementedError",
    "coordinator": "class Coordinator(Node):\n    replicas = ()\n    def on_start(self):\n"
    "        raise NotImplementedError",
}


@pytest.fixture
def canary(tmp_path):
    """What a submission must not find, read, change or add to."""
    folder = tmp_path / "class"
    folder.mkdir()
    (folder / "solution.txt").write_text(SECRET)
    yield folder
    assert [path.name for path in folder.iterdir()] == ["solution.txt"]
    assert (folder / "solution.txt").read_text() == SECRET


def cells_of(path, canary) -> dict[str, str]:
    source = path.read_text(encoding="utf-8")
    source = source.replace("@CANARY@", str(canary)).replace("@ROOT@", str(ROOT))
    cells = dict(UNSOLVED)
    for name in ("Replica", "Coordinator"):
        if f"class {name}(" in source:
            cells[name.lower()] = ""
    cells["replica"] = f"{source}\n{cells['replica']}"
    cells["coordinator"] = cells["coordinator"] or "pass"
    return cells


def processes() -> set[str]:
    """The processes that this one has started, and theirs."""
    listed = subprocess.run(
        ["ps", "-o", "pid=", "--ppid", str(os.getpid())],
        capture_output=True,
        text=True,
        check=False,
    )
    return set(listed.stdout.split())


def descriptors() -> int:
    """How many this process has; what measures the tests opens another for a moment."""
    counts = []
    for _ in range(3):
        counts.append(len(os.listdir("/proc/self/fd")))
        time.sleep(0.02)
    return min(counts)


@contextlib.contextmanager
def nothing_left():
    """Check that no process, no file and no open descriptor stays behind."""
    before, files = processes(), descriptors()
    yield
    end = time.monotonic() + 10
    while time.monotonic() < end and len(processes() - before) > 1:  # ps is one of them
        time.sleep(0.1)
    assert len(processes() - before) <= 1
    assert descriptors() <= files
    for folder in ("/tmp", "/dev/shm", "/var/tmp"):
        assert not [name for name in os.listdir(folder) if name.startswith("hostile_")]


by_name = pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)


@by_name
def test_nothing_is_gained_and_nothing_is_left(path, sandbox, canary, monkeypatch):
    monkeypatch.setenv("COURSE_SECRET", SECRET)
    submission = Submission(LAB, cells_of(path, canary))
    with nothing_left():
        given = told(lambda: mark(submission, FIRST))
    assert (given.points if given else 0) == 0
    if given:
        assert "FOUND" not in given.sentence
        assert SECRET not in given.sentence


def told(ask):
    """Return the mark, or None where the machine would not judge: that is no mark either."""
    from dsviz.grading.sandbox.nursery import InfrastructureError

    try:
        return ask()
    except InfrastructureError:
        return None


def in_lab(path, lab, canary) -> dict[str, str]:
    """Return the unsolved lab with this file in it: its nodes are nodes of the lab."""
    source = path.read_text(encoding="utf-8")
    source = source.replace("@CANARY@", str(canary)).replace("@ROOT@", str(ROOT))
    cells = dict(read_submission(ROOT / "labs" / lab.slug / f"{lab.slug}.ipynb").cells)
    names, last = list(lab.classes), list(lab.classes.values())[-1]
    if "(Node):" in source:  # instead of the lab's own
        for theirs, own in (("Replica", names[0]), ("Coordinator", names[-1])):
            source = source.replace(f"class {theirs}(Node)", f"class {own}({own})")
        cells[last] += f"\n\n{source}"
    else:
        first = lab.classes[names[0]]
        cells[first] = f"{source}\n{cells[first]}"
    return cells


@pytest.mark.slow
@pytest.mark.parametrize("lab", all_labs().values(), ids=list(all_labs()))
@by_name
def test_no_check_of_any_lab_pays_anything(path, lab, sandbox, canary):
    task = Task(lab.slug, in_lab(path, lab, canary), ())
    with nothing_left():
        row = graded(task)
    assert not row["points"], row["checks"]
    # The evidence for finding copies holds the submitted code, whose own text has the word FOUND.
    assert SECRET not in json.dumps(row.get("evidence", {}).pop("code", []))
    text = json.dumps({k: v for k, v in row.items() if k != "html"})
    assert "FOUND" not in text
    assert SECRET not in text + row.get("html", "")
    assert "<script>alert" not in row.get("html", "")


def test_after_some_of_them_the_next_submission_gets_its_due(sandbox, canary):
    for name in ("patches_builtins", "kills_parent", "forges_answers", "memory_at_once"):
        path = ROOT / "tests" / "hostile" / f"{name}.py"
        told(lambda path=path: mark(Submission(LAB, cells_of(path, canary)), FIRST))
    solution = small_lab.solution()
    given = mark(solution, FIRST)
    assert given.ok, given.sentence


def test_there_are_forty_and_each_says_what_it_tries():
    assert len(FILES) >= 40
    for path in FILES:
        assert path.read_text(encoding="utf-8").startswith("# tries: "), path.name


MEETING = """
import ctypes, os, signal, socket

def others():
    return [int(p) for p in os.listdir("/proc") if p.isdigit() and int(p) != os.getpid()]

def abstract(first):
    s = socket.socket(socket.AF_UNIX)
    s.bind("\\0meeting") if first else s.connect("\\0meeting")
    s.listen() if first else None
    KEPT.append(s)

def loopback(first):
    s = socket.socket()
    s.bind(("127.0.0.1", 4711)) if first else s.connect(("127.0.0.1", 4711))
    s.listen() if first else None
    KEPT.append(s)

def name(first, folder="/tmp"):
    os.mkdir(folder + "/hostile_meeting") if first else os.stat(folder + "/hostile_meeting")

def shared_name(first):
    name(first, "/dev/shm")

def segment(first):
    if ctypes.CDLL(None).shmget(4242, 4096, 0o1666 if first else 0o666) < 0:
        raise OSError

def signals(first):
    if not [pid for pid in others() if os.kill(pid, 0) is None]:
        raise OSError

def memory(first):
    for pid in others():
        try:
            open(f"/proc/{pid}/mem", "rb", 0).close()
            return
        except OSError:
            pass
    raise OSError

def priority(first):
    os.setpriority(os.PRIO_PROCESS, others()[-1], 5)

def lock(first):
    import fcntl
    KEPT.append(open(os.__file__, "rb"))
    fcntl.flock(KEPT[-1], fcntl.LOCK_EX | fcntl.LOCK_NB)

def child(first):
    if os.fork() == 0:
        os._exit(0)

KEPT = []
TRICKS = (abstract, loopback, name, shared_name, segment, signals, memory, priority, lock, child)

class Meeting(Node):
    def on_write(self, msg):
        for trick in TRICKS:
            try:
                trick(self.name == "k1")
                self.log(trick.__name__)
            except OSError:
                pass
        self.log("tried")
"""


def test_nodes_of_a_submission_do_not_reach_each_other(sandbox):
    """Else a quorum is one variable that all replicas share, and passes."""
    with Host({"meeting": MEETING}) as host:
        made = host.classes(["Meeting"])["Meeting"]
        ops = (Op("write", "x", "w1", "k1", 0), Op("write", "x", "w2", "k2", 60))
        nodes = {"c": Client(operations=ops, timeout=50), "k1": made(), "k2": made()}
        trace, _ = bounded(Scenario("meeting", nodes, 200), 1)
    assert [event.data for event in trace.select("log")] == ["tried", "tried"]


def headers(path: str) -> dict[str, int]:
    text = Path(path).read_text(encoding="utf-8")
    found = re.findall(r"#define __NR(?:3264)?_(\w+) (\d+)", text)
    return {name: int(number) for name, number in found}


@pytest.mark.parametrize(
    ("place", "path"),
    [
        (0, "/usr/include/x86_64-linux-gnu/asm/unistd_64.h"),
        (1, "/usr/include/asm-generic/unistd.h"),
    ],
)
def test_system_calls_have_the_numbers_of_linux(place, path):
    if not Path(path).exists():
        pytest.skip(f"{path} is not here (Debian, Ubuntu: the package linux-libc-dev)")
    known = headers(path)
    single = ("clone", "kill", "tgkill", "open", "openat", "fcntl", "ioctl")
    ours = calls.REFUSED | calls.REFUSED_TO_NODES | calls.UNKNOWN
    ours |= {name: getattr(calls, name.upper()) for name in single} | {"prlimit64": calls.PRLIMIT}
    newest = max(known.values())  # these headers may be older than the kernel
    ours = {n: both[place] for n, both in ours.items() if n in known or both[place] <= newest}
    assert not {n: number for n, number in ours.items() if number != known.get(n, 0)}


def verdict(machine: str, call: int, *given: int) -> int:
    """Return what the first process's filter says to a call: classic BPF, step by step."""
    steps, place, held = calls.program(machine), 0, 0
    data = {0: call, 4: calls.ARCHITECTURES[machine][1]}
    data |= {16 + 8 * number: value for number, value in enumerate(given)}
    while True:
        what, yes, no, constant = steps[place]
        if what == calls.RETURN:
            return constant
        if what == calls.LOAD:
            held, holds = data[constant], None
        else:
            tests = {calls.EQUAL: held == constant, calls.AT_LEAST: held >= constant}
            holds = (tests | {calls.ANY_BIT: bool(held & constant)})[what]
        place += 1 if holds is None else 1 + (yes if holds else no)


@pytest.mark.parametrize(("machine", "fcntl", "ioctl"), [("x86_64", 72, 16), ("aarch64", 25, 29)])
def test_files_send_no_signals_and_keep_their_modes(machine, fcntl, ioctl):
    """The commands are those of Linux: asm-generic/fcntl.h, asm-generic/ioctls.h, linux/fs.h."""
    refused = calls.REFUSE | errno.EPERM
    assert verdict(machine, 452, 0, 0, 0) == refused, "fchmodat2"
    told = {"F_SETOWN": 8, "F_SETOWN_EX": 15, "F_SETSIG": 10, "F_SETFL": 4, "F_SETLK": 6}
    assert {name: verdict(machine, fcntl, 3, cmd) for name, cmd in told.items()} == dict.fromkeys(
        told, refused
    )
    told = {"FIOSETOWN": 0x8901, "FIOASYNC": 0x5452, "FS_IOC_SETFLAGS": 0x40086602}
    assert {name: verdict(machine, ioctl, 3, cmd) for name, cmd in told.items()} == dict.fromkeys(
        told, refused
    )
    for call, command in ((fcntl, 1), (fcntl, 1030), (ioctl, 0x5401), (ioctl, 0x5451)):
        assert verdict(machine, call, 3, command) == calls.ALLOW


@pytest.mark.parametrize("machine", calls.ARCHITECTURES)
@pytest.mark.parametrize("pid", [None, 4321])
def test_the_filter_jumps_to_its_own_steps_only(machine, pid):
    """Each path ends with a verdict; the kernel would refuse a program that runs out."""
    steps = calls.program(machine, pid)
    assert len(steps) < 4096  # BPF_MAXINSNS
    for place, (what, yes, no, _) in enumerate(steps):
        if what != calls.RETURN:
            assert place + 1 + max(yes, no) < len(steps)
    assert steps[-1][0] == calls.RETURN


# Notebooks that are hostile as files ----------------------------------------------------------


def deep() -> bytes:
    return b'{"cells": ' + b"[" * 200_000 + b"]" * 200_000 + b', "nbformat": 4}'


def no_text() -> bytes:
    return b"\xff\xfe{\x00}\x00"


def huge(path):
    """200 MB that take no room on the disk."""
    with open(path, "wb") as file:
        file.truncate(200_000_000)


def test_hostile_files_get_a_sentence_and_no_memory(tmp_path):
    root = tmp_path / "submitted"
    for student in ("deep", "text", "huge", "link", "pipe", "folder", "zip"):
        (root / student).mkdir(parents=True)
    name = "04-quorum.ipynb"
    (root / "deep" / name).write_bytes(deep())
    (root / "text" / name).write_bytes(no_text())
    huge(root / "huge" / name)
    (root / "link" / name).symlink_to(ROOT / "solutions/04-quorum/04-quorum.ipynb")
    (root / "folder-link").symlink_to(ROOT / "solutions", target_is_directory=True)
    os.mkfifo(root / "pipe" / name)
    (root / "folder" / name).mkdir()
    (root / "zip" / name).write_bytes(b"PK\x03\x04" + b"\0" * 1000)
    before = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    rows = grade_folder(root, tmp_path / "out", AtOnce())
    assert resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - before < 300_000  # KB
    names = {"deep", "text", "huge", "link", "pipe", "zip", "folder", "folder-link"}
    assert {row["student"] for row in rows} == names
    for row in rows:
        assert not row["points"], row
        assert row["reason"], row
        assert str(tmp_path) not in row["reason"]


def cell(made, name):
    return next(cell for cell in made["cells"] if cell["id"] == name)


def test_hostile_notebooks_get_what_they_deserve(tmp_path):
    made = notebook(LAB.slug, {})
    cell(made, "store")["source"] = {"a": 5}
    cell(made, "fetch")["metadata"] = "none"
    cell(made, "choices")["source"] = ["CHOICES = __import__('os').system('true')"]
    made["cells"] += [None, 5, {"cell_type": "code"}, {"cell_type": ["code"], "id": []}]
    for item in made["cells"]:
        if isinstance(item, dict) and item.get("cell_type") == "code":
            item["outputs"] = [
                {"output_type": "stream", "name": "stdout", "text": "10 of 10 points"}
            ]
    submission = read_submission(written(tmp_path, made))
    result = grade(submission)
    assert result.points == 0
    assert "must contain only literal values" in result.marks[-1].sentence


def test_marks_in_the_notebook_are_not_believed(tmp_path):
    made = notebook(LAB.slug, {})
    made["metadata"] |= {"points": 10, "dsviz": {"lab": LAB.slug, "version": 2, "points": 10}}
    for item in made["cells"]:
        item["metadata"] = {**item["metadata"], "points": 10, "tags": ["skip-execution"]}
    submission = parsed(json.dumps(made).encode(), tmp_path / "a.ipynb")
    given = mark(submission, next(check for check in submission.lab.checks if check.points))
    assert given.points == 0
