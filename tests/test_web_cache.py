"""A build reuses what no change can have affected, and nothing else."""

import json
import os
import shutil
import subprocess
import sys

import pytest
from web_support import ROOT, need_npm

STEPS = """
import functools, os, pathlib, subprocess, sys

HERE = pathlib.Path(__file__).parent

@functools.cache
def text():
    return (HERE / "text.txt").read_text()

def page(option):
    import words
    return [option, words.WORD, text(), (HERE / "extra.txt").exists()]

def edited_meanwhile(_):
    before = text()
    (HERE / "text.txt").write_text("second")
    return before

def through_a_program(_):
    program = f"print(open({str(HERE / 'text.txt')!r}).read(), end='')"
    return subprocess.check_output([sys.executable, "-c", program], text=True)

def answers(_):
    file = pathlib.Path(os.environ["DSVIZ_HOME"], "answers.json")
    had_answers = file.exists()
    file.touch()
    return had_answers
"""
BUILD = """
import json, pathlib, sys
import steps
from dsviz.web._cache import Cache

step, option, *names = sys.argv[1:]
cache = Cache(steps.HERE.parent / "cache", steps.HERE)
print(json.dumps([cache.get(name, getattr(steps, step), option) for name in names]))
"""
FIRST = ["plain", "one", "first", False]


@pytest.fixture
def sources(tmp_path):
    folder = tmp_path / "sources"
    folder.mkdir()
    files = {"steps.py": STEPS, "words.py": "WORD = 'one'", "text.txt": "first", "other.txt": ""}
    for name, text in files.items():
        (folder / name).write_text(text)
    return folder


def get(sources, step="page", option="plain", names=("a",), before="", **variables):
    """Return the last name's result in a new build, and whether it was reused."""
    path = os.pathsep.join(map(str, (ROOT, sources, sources.parent / "libraries")))
    env = os.environ | {"PYTHONPATH": path, "PYTHONDONTWRITEBYTECODE": ""} | variables
    # Bytecode is written, because an import then no longer opens the source.
    env["PYTHONPYCACHEPREFIX"] = str(sources.parents[1] / "bytecode")
    command = [sys.executable, "-c", before + BUILD, step, option, *names]
    return tuple(json.loads(subprocess.check_output(command, env=env))[-1])


def test_a_result_is_reused_whatever_happens_to_files_that_it_did_not_read(sources):
    assert get(sources) == (FIRST, False)
    (sources / "other.txt").write_text("changed")
    (sources / "text.txt").touch()
    assert get(sources) == (FIRST, True)


@pytest.mark.parametrize(
    ("name", "text", "result"),
    [
        ("text.txt", "later", ["plain", "one", "later", False]),
        ("words.py", "WORD = 'three'", ["plain", "three", "first", False]),
        ("steps.py", STEPS.replace("[option", "[1, option"), [1, *FIRST]),
        ("extra.txt", "", ["plain", "one", "first", True]),
    ],
    ids=["data", "import", "step", "new file"],
)
def test_a_changed_file_affects_every_step_that_uses_it(sources, name, text, result):
    get(sources, names=("a", "b"))
    (sources / name).write_text(text)
    assert get(sources, names=("b",)) == (result, False)


@pytest.mark.parametrize(
    "change",
    [
        {"option": "other"},
        {"step": "answers"},
        {"DSVIZ_HANDLER_SECONDS": "9"},
        {"before": "import sys; sys.version += ' patched'"},
    ],
    ids=["argument", "function", "variable", "python"],
)
def test_a_result_is_not_reused_under_other_conditions(sources, change):
    get(sources)
    assert not get(sources, **change)[1]
    assert len(os.listdir(sources.parent / "cache")) == 1


def test_a_result_is_not_reused_after_a_library_was_installed(sources):
    get(sources)
    about = sources.parent / "libraries/new-1.0.dist-info"
    about.mkdir(parents=True)
    (about / "METADATA").write_text("Name: new\nVersion: 1.0\n")
    assert get(sources) == (FIRST, False)


@pytest.mark.parametrize("step", ["edited_meanwhile", "through_a_program"])
def test_a_result_is_not_kept_if_its_inputs_are_in_doubt(sources, step):
    assert get(sources, step) == ("first", False)
    (sources / "text.txt").write_text("second")
    assert get(sources, step) == ("second", False)


def test_a_step_does_not_see_the_answers_of_another(sources):
    assert get(sources, "answers", names=("a", "b")) == (False, False)


def test_a_damaged_or_unwritable_cache_only_costs_time(sources):
    get(sources)
    (entry,) = (sources.parent / "cache").iterdir()
    content = bytearray(entry.read_bytes())
    content[-12] ^= 1
    entry.write_bytes(content)
    assert get(sources) == (FIRST, False)
    assert get(sources) == (FIRST, True)
    shutil.rmtree(entry.parent)
    entry.parent.touch()
    assert get(sources) == (FIRST, False)


def test_old_entries_are_deleted(sources):
    get(sources, names=("removed", "recent"))
    os.utime(sources.parent / "cache/removed.gz", (0, 0))
    get(sources)
    assert sorted(os.listdir(sources.parent / "cache")) == ["a.gz", "recent.gz"]


def build(clone, site):
    """Return the files of a site with two lessons, and the numbers of those that were reused."""
    command = [sys.executable, "-m", "dsviz.web", site, "course/01", "course/05"]
    env = os.environ | {"PYTHONPATH": str(clone)}
    done = subprocess.run(command, cwd=clone, env=env, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    paths = (path for path in site.rglob("*") if path.is_file())
    files = {path.relative_to(site).as_posix(): path.read_bytes() for path in paths}
    lines = (line for line in done.stderr.splitlines() if line.endswith("(reused)"))
    return files, [line.partition("course/")[2][:2] for line in lines]


def edit(path, old, new):
    text = path.read_text("utf-8")
    assert old in text
    path.write_text(text.replace(old, new, 1), "utf-8")


def test_a_site_built_again_equals_a_clean_one(tmp_path):
    need_npm()
    clone, site = tmp_path / "clone", tmp_path / "site"
    for name in ("dsviz", "course", "labs", "docs"):
        shutil.copytree(ROOT / name, clone / name)
    for name in ("pyproject.toml", "LICENSE"):
        shutil.copy(ROOT / name, clone)
    (clone / "build").mkdir()
    for download in (*ROOT.glob("build/pyodide-*"), *ROOT.glob("build/libraries-*")):
        (clone / "build" / download.name).symlink_to(download)
    assert build(clone, site)[1] == []

    edit(clone / "course/01-immutability.ipynb", "## Summary", "## Summary for Mondays")
    files, reused = build(clone, site)
    assert reused == ["05"]
    assert b'href="#summary-for-mondays"' in files["course/01-immutability.html"]

    edit(clone / "dsviz/concepts/idempotence/narration.toml", '\ntext = "', '\ntext = "Tuesday. ')
    files, reused = build(clone, site)
    assert reused == ["01"]
    assert any(b"Tuesday. " in files[name] for name in files if name.startswith("course/05"))

    shutil.rmtree(clone / "build/site-cache")
    clean, _ = build(clone, tmp_path / "clean")
    assert [name for name in files | clean if files.get(name) != clean.get(name)] == []
