"""The Makefile's environment: made where there is none, and never taken from another checkout."""

import os
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent
pytestmark = pytest.mark.skipif(not shutil.which("make"), reason="needs GNU make")

# Notes what it was asked, as `python -m venv --clear` would be; installs and removes nothing.
STAND_IN = '#!/bin/sh\necho "$*" >> "{log}"\n'


@pytest.fixture
def checkouts(tmp_path, monkeypatch):
    """Two checkouts, `main` with an environment; Pythons that only note what they are asked."""
    for name in ("VENV", "MAKEFLAGS"):  # they may name the environment that runs these tests
        monkeypatch.delenv(name, raising=False)
    for name in ("main", "second"):
        folder = tmp_path / name
        (folder / "dsviz").mkdir(parents=True)
        for file in ("Makefile", "pyproject.toml", "constraints.txt", "dsviz/lab_settings.json"):
            shutil.copy(ROOT / file, folder / file)
    _python(tmp_path / "python", tmp_path / "asked")
    _python(tmp_path / "main/.venv/bin/python", tmp_path / "asked")
    return tmp_path


def _python(path: Path, log: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(STAND_IN.format(log=log))
    path.chmod(0o755)


def lint(folder: Path, *options: str) -> tuple[subprocess.CompletedProcess, str]:
    """Run `make lint`, which needs the environment; return it, and what Python was asked."""
    command = ["make", "lint", f"PYTHON={folder.parent / 'python'}", *options]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    log = folder.parent / "asked"
    return done, log.read_text() if log.exists() else ""


@pytest.mark.parametrize("stamped", [True, False])
@pytest.mark.parametrize("linked", [True, False])
def test_the_environment_of_another_checkout_is_left_alone(checkouts, stamped, linked):
    main, second = checkouts / "main", checkouts / "second"
    if stamped:
        (main / ".venv/.installed-dev").write_text(f"{main}\n")
    if linked:
        (second / ".venv").symlink_to(main / ".venv")
    done, asked = lint(second, *([] if linked else [f"VENV={main / '.venv'}"]))
    assert done.returncode != 0
    assert f"is the environment of {main.resolve()}" in done.stderr
    assert "make test VENV=.venv-own" in done.stderr
    assert "venv --clear" not in asked
    assert "install" not in asked


def test_an_environment_that_moved_with_its_folder_is_made_again(checkouts):
    main = checkouts / "main"
    (main / ".venv/.installed-dev").write_text("/where/it/was\n")
    _, asked = lint(main)
    assert "-m venv --clear .venv" in asked
    assert "install" in asked


def test_uv_installs_the_pinned_versions(checkouts):
    _, asked = lint(checkouts / "main")
    installs = [line for line in asked.splitlines() if " install " in line]
    assert [line.split()[1] for line in installs] == ["pip", "uv"]
    assert all("-c constraints.txt" in line for line in installs)
    assert "--python .venv/bin/python" in installs[1]


def test_pip_takes_over_if_uv_fails(checkouts):
    with (checkouts / "main/.venv/bin/python").open("a") as python:
        python.write('[ "$2" != uv ]\n')
    done, asked = lint(checkouts / "main")
    assert "trying with pip" in done.stderr
    assert "--disable-pip-version-check -c constraints.txt -e .[dev]" in asked


@pytest.mark.parametrize(("option", "expected"), [("ENGINES=", True), ("ENGINES=none", False)])
def test_the_course_opens_even_if_no_server_can_be_downloaded(checkouts, option, expected):
    with (checkouts / "main/.venv/bin/python").open("a") as python:
        python.write('[ "$3" != engines ]\n')
    command = ["make", "course", f"PYTHON={checkouts / 'python'}", option]
    subprocess.run(command, cwd=checkouts / "main", capture_output=True, check=True)
    asked = (checkouts / "asked").read_text()
    assert ("-m dsviz engines install" in asked) == expected
    assert "-m dsviz course my-course" in asked


def make(folder, *words, **variables):
    env = os.environ | variables
    return subprocess.run(["make", *words], cwd=folder, env=env, capture_output=True, text=True)


@pytest.mark.parametrize("target", ["course", "clean"])
@pytest.mark.parametrize("name", ["~", "../home", "../home/env", ".", "../home/thesis 2"])
def test_a_folder_that_is_not_our_environment_is_left_alone(checkouts, name, target):
    _python(checkouts / "home/env/bin/python", checkouts / "asked")
    (checkouts / "home/env/pyvenv.cfg").touch()
    (checkouts / "home/thesis").touch()
    before = set(checkouts.rglob("*"))
    variables = {"HOME": str(checkouts / "home"), "PYTHON": str(checkouts / "python")}
    done = make(checkouts / "main", target, VENV=name, **variables)
    assert set(checkouts.rglob("*")) == before
    assert "VENV=.venv" in done.stderr or "left alone" in done.stdout


@pytest.mark.parametrize("mark", [".made-for-dsviz", ".installed-course"])
def test_clean_removes_our_own_environments(checkouts, mark):
    (checkouts / "env").mkdir()
    for name in ("pyvenv.cfg", mark):
        (checkouts / "env" / name).touch()
    for name in ("../env", ".venv"):
        make(checkouts / "main", "clean", VENV=name)
        assert not (checkouts / "main" / name).exists()


@pytest.mark.parametrize("in_a_file", [False, True])
def test_no_setting_of_pip_moves_an_install(checkouts, in_a_file):
    pip = pytest.importorskip("pip")
    folder, other = checkouts / "second", checkouts / "other"
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", folder / ".venv"], check=True)
    site = next(folder.glob(".venv/lib/*/site-packages"))
    (site / "pip").symlink_to(pip.__path__[0])
    with zipfile.ZipFile(folder / "tiny-1-py3-none-any.whl", "w") as wheel:
        wheel.writestr("tiny-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: tiny\nVersion: 1")
        wheel.writestr("tiny-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true")
        wheel.writestr("tiny-1.dist-info/RECORD", "")
    settings = dict.fromkeys(["target", "prefix", "root", "python"], str(other)) | {"user": "1"}
    variables = {f"PIP_{name.upper()}": value for name, value in settings.items()}
    if in_a_file:
        (folder / "pip.conf").write_text("\n".join(["[global]", *map("=".join, settings.items())]))
        variables = {"PIP_CONFIG_FILE": str(folder / "pip.conf")}
    with (folder / "Makefile").open("a") as file:
        file.write("tiny:\n\t$(PIP) --no-index tiny-*.whl\n")
    done = make(folder, "tiny", PYTHONUSERBASE=str(other), **variables)
    assert (site / "tiny-1.dist-info").exists(), done.stderr
    assert not other.exists()


@pytest.mark.parametrize("setting", ["target", "prefix", "output-file"])
def test_uv_is_not_used_if_its_settings_move_an_install(checkouts, setting):
    pytest.importorskip("uv")
    folder = checkouts / "second"
    (folder / "uv.toml").write_text(f'[pip]\n{setting} = "other"\n')
    with (folder / "Makefile").open("a") as file:
        file.write("stays:\n\t$(UV_STAYS)\n")
    done = make(folder, "stays", f"PY={sys.executable}")
    assert (done.returncode == 0) == (setting == "output-file")


def test_wheels_fails_if_a_platform_lacks_a_wheel(checkouts):
    assert make(checkouts / "main", "wheels").returncode == 0
    with (checkouts / "main/.venv/bin/python").open("a") as python:
        python.write('case "$*" in *--only-binary*x86_64-apple*) exit 1; esac\n')
    assert "no wheel for x86_64-apple-darwin" in make(checkouts / "main", "wheels").stderr


def test_clean_removes_only_what_make_has_written(checkouts):
    main = checkouts / "main"
    theirs = ("build/site/.git/HEAD", "build/notes", "dist/mine", "labs/.ipynb_checkpoints/a.ipynb")
    for name in (*theirs, "build/bench.json", "build/lib/a.py", "build/site-cache/theme.gz"):
        (main / name).parent.mkdir(parents=True, exist_ok=True)
        (main / name).touch()
    assert make(main, "clean").returncode == 0
    assert all((main / name).exists() for name in theirs)
    assert sorted(os.listdir(main / "build")) == ["notes", "site"]


def test_clean_touches_nothing_in_the_learners_copy(checkouts):
    main = checkouts / "main"
    names = ("my-course/labs/.ipynb_checkpoints", "my-course/__pycache__", "dsviz/__pycache__")
    for name in names:
        (main / name).mkdir(parents=True)
    assert make(main, "clean").returncode == 0
    assert [(main / name).exists() for name in names] == [True, True, False]
