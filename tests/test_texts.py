"""Files as editors and shells save them are read alike, and any console can show a report."""

import codecs
import io
import json
import os
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from dsviz.classroom.course.creating import secret_in
from dsviz.commands.replay import replay
from dsviz.errors import DsvizError
from dsviz.grading.variant import seed_of
from dsviz.texts import decoded, print_anywhere, progress_stream, read_text

FOUND = Path(__file__).parent / "golden" / "found"
LAB = Path(__file__).parents[1] / "labs" / "03-failover" / "03-failover.ipynb"
TEXT = '{"a": "é→😀"}\n{"b": 2}\n'

SAVED = {
    "UTF-8": TEXT.encode(),
    "UTF-8 with a mark": codecs.BOM_UTF8 + TEXT.encode(),
    "UTF-16 of PowerShell": codecs.BOM_UTF16_LE + TEXT.replace("\n", "\r\n").encode("utf-16-le"),
    "UTF-16, the other order": codecs.BOM_UTF16_BE + TEXT.encode("utf-16-be"),
    "UTF-16 without a mark": TEXT.encode("utf-16-le"),
    "the same, the other order": TEXT.encode("utf-16-be"),
    "UTF-32": TEXT.encode("utf-32"),
    "line ends of Windows": TEXT.replace("\n", "\r\n").encode(),
    "line ends of old Macs": TEXT.replace("\n", "\r").encode(),
}


@pytest.mark.parametrize("how", SAVED)
def test_it_is_the_same_text_however_it_was_saved(how):
    assert decoded(SAVED[how]) == (TEXT, True)


@pytest.mark.parametrize("data", [b"", b"a", b"ab", b"\xef\xbb\xbf"])
def test_short_files(data, caplog):
    assert decoded(data).text == data.decode("utf-8-sig")
    assert not caplog.records


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize("name", ["JOSÉ NÚÑEZ", "Šimon Žák", "Seán O’Neil", "Zoë", "Søren Ågård"])
def test_one_accented_name_is_enough_to_tell_the_encoding(name, encoding):
    text = f"Name,ID\n{name},66947\nAda Byron,6207\n"
    assert decoded(text.encode(encoding)) == (text, encoding != "cp1252")


def test_a_byte_that_windows_1252_lacks_leaves_the_rest_readable():
    assert decoded(b"Jos\xe9 \x81") == ("José \x81", False)


# The seeds were computed at commit 75bfdb57. A grade can be disputed years later.
SEEDS = {
    "Zk3-9fQx_LmA7tRw2YcB0pHs5VdNe8Uj": 484433637,
    "größer§ÄÖÜ€é ßüñ-2026": 637076638,
    "My 秘密の鍵-课程密码-пароль-😀": 690149091,
    "two lines, with\r\na Windows line end": 140394055,
    "a]{$~|`^}<#*&%@\\!?": 559957094,
}


@pytest.mark.parametrize("mark", ["", "\ufeff"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be", "utf-16", "utf-32"])
@pytest.mark.parametrize("secret", SEEDS)
def test_an_existing_secret_gives_the_same_seeds(secret, encoding, mark, tmp_path):
    path = tmp_path / "course.secret"
    path.write_bytes(f"{mark}{secret}\r\n".encode(encoding))
    assert seed_of(secret_in(path), "04-quorum", "ada", 0) == SEEDS[secret]


@pytest.mark.parametrize(
    ("data", "line"),
    [(b"one\ntw\0\n", 2), (b"PK\x03\x04\x00\x00", 1), (codecs.BOM_UTF16_LE + b"a\x00b", 1)],
)
def test_what_is_no_text_is_said_with_its_line(data, line, tmp_path):
    path = tmp_path / "file"
    path.write_bytes(data)
    with pytest.raises(DsvizError, match=f"file: line {line} is not text; save"):
        read_text(path)


@pytest.fixture
def run() -> str:
    """A run that a hunt stored, as JSON on several lines."""
    text = (FOUND / "04-quorum-sets-that-do-not-meet.txt").read_text(encoding="utf-8")
    line = next(line for line in text.splitlines() if line.startswith("{"))
    return json.dumps([{"found": True, "run": json.loads(line)}], indent=2)


def test_a_run_plays_however_it_was_saved(run, tmp_path, capsys):
    path, told = tmp_path / "found.json", set()
    for encoding, end in (("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")):
        path.write_bytes(run.replace("\n", end).encode(encoding))
        assert replay(path) == 1
        told.add(capsys.readouterr().out)
    assert len(told) == 1


def test_each_verdict_is_told_once(run, tmp_path, capsys):
    path = tmp_path / "found.json"
    path.write_text(run, encoding="utf-8")
    replay(path)
    verdicts = [line for line in capsys.readouterr().out.splitlines() if "violated" in line]
    assert verdicts
    assert all(line.count("violated.") == 1 for line in verdicts)


def test_a_run_of_no_system_is_refused_in_a_sentence(run, tmp_path):
    path = tmp_path / "found.json"
    path.write_text(run.replace('"quorum"', '""'), encoding="utf-8")
    with pytest.raises(DsvizError, match="this is not a run saved by `hunt --json`"):
        replay(path)


@pytest.mark.parametrize("console", ["cp1252", "cp437", "ascii"])
def test_a_console_that_knows_few_characters_gets_the_whole_report(run, tmp_path, console):
    path = tmp_path / "found.json"
    path.write_text(run, encoding="utf-8")
    done = subprocess.run(
        [sys.executable, "-m", "dsviz", "replay", str(path)],
        env=os.environ | {"PYTHONIOENCODING": console},
        capture_output=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (1, b"")
    assert b"\\u2192" in done.stdout
    assert b"violated" in done.stdout


@pytest.mark.parametrize("whole_class", [False, True])
def test_json_stays_json_on_such_a_console(tmp_path, whole_class):
    # JSON has no escapes like those of backslashreplace, which are \xe9 and \U0001f600 here.
    notebook = tmp_path / "class" / "José😀" / LAB.name
    notebook.parent.mkdir(parents=True)
    notebook.write_bytes(LAB.read_bytes())
    graded = (
        [tmp_path / "class", "--out", tmp_path / "out"]
        if whole_class
        else [notebook, "--no-sandbox"]
    )
    done = in_c_locale("grade", *graded, "--json", cwd=tmp_path)
    assert "José😀" in str(json.loads(done.stdout))


def test_a_progress_bar_leaves_no_coloured_stripe_in_a_notebook(monkeypatch):
    """JupyterLab colours stderr, so a bar goes to stdout there, and only there."""
    stdout = type("OutStream", (), {"__module__": "ipykernel.iostream"})()
    assert progress_stream() is sys.stderr
    monkeypatch.setattr(sys, "stdout", stdout)
    assert progress_stream() is stdout


def in_c_locale(
    *arguments: str | Path, cwd: Path | None = None
) -> subprocess.CompletedProcess[bytes]:
    locale = {"LC_ALL": "C", "PYTHONCOERCECLOCALE": "0", "PYTHONUTF8": "0", "PYTHONIOENCODING": ""}
    command = [sys.executable, "-m", "dsviz", *arguments]
    return subprocess.run(
        command, env=os.environ | locale, cwd=cwd, capture_output=True, check=False
    )


@pytest.mark.parametrize("saved", ["run.txt", "run.html", "résumé.jsonl"])
def test_replay_prints_and_saves_in_an_ascii_locale(run, tmp_path, saved):
    path = tmp_path / "found.json"
    path.write_text(run, encoding="utf-8")
    done = in_c_locale("replay", path, "--save", tmp_path / saved)
    assert (done.returncode, done.stderr) == (1, b"")
    assert b"violated" in done.stdout
    shown = saved.replace("é", r"\udcc3\udca9")  # in this locale, the name is only bytes
    assert shown.encode() in done.stdout
    assert (tmp_path / saved).read_text(encoding="utf-8")


def test_hunt_reports_in_an_ascii_locale():
    done = in_c_locale("hunt", "quorum", "--variant", "R+W<=N", "--seeds", "20")
    assert done.returncode == 1
    assert b"Traceback" not in done.stderr
    assert b"seed" in done.stdout


@pytest.mark.parametrize("packed", [False, True])
def test_a_class_with_accented_names_is_graded_in_an_ascii_locale(tmp_path, packed):
    submissions = tmp_path / ("class.zip" if packed else "class")
    if packed:
        with zipfile.ZipFile(submissions, "w") as archive:
            for student in ("José", "Zoë"):
                archive.write(LAB, f"{student}/{LAB.name}")
    else:
        (submissions / "José").mkdir(parents=True)
        (submissions / "José" / LAB.name).write_bytes(LAB.read_bytes())
    done = in_c_locale("grade", submissions, "--jobs", "1", "--out", tmp_path / "out", cwd=tmp_path)
    assert done.returncode == 0, done.stderr
    assert done.stdout.isascii()
    assert "José" in (tmp_path / "out" / "marks.csv").read_text(encoding="utf-8")


def test_file_name_bytes_and_unknown_characters_can_be_adjacent():
    raw = io.BytesIO()
    stream = io.TextIOWrapper(raw, encoding="ascii", errors="surrogateescape")
    print_anywhere(stream)
    print("\udcc3\udca9→😀", end="", file=stream, flush=True)
    assert raw.getvalue() == rb"\udcc3\udca9\u2192\U0001f600"
