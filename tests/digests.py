"""Runs a program that prints digests of traces, under other hash seeds and interpreters."""

import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def digests_under(program: str, hash_seed: str, python: str = sys.executable) -> list[str]:
    env = os.environ | {
        "PYTHONHASHSEED": hash_seed,
        "PYTHONPATH": f"{ROOT}{os.pathsep}{ROOT / 'tests'}",
    }
    done = subprocess.run(
        [python, "-c", program], env=env, cwd=ROOT, capture_output=True, text=True, check=True
    )
    return done.stdout.split()


def pythons() -> list[str]:
    """Return the interpreters here that can run the package: this one and any newer one."""
    found = {sys.version_info[:2]: sys.executable}
    pyenv = Path(os.environ.get("PYENV_ROOT", Path.home() / ".pyenv"))
    for minor in range(11, 20):
        installed = sorted(pyenv.glob(f"versions/3.{minor}.*/bin/python"))
        for path in (shutil.which(f"python3.{minor}"), *map(str, installed)):
            if path and subprocess.run([path, "-c", ""], capture_output=True).returncode == 0:
                found.setdefault((3, minor), path)
    return [found[version] for version in sorted(found)]


def assert_equal_everywhere(program: str) -> None:
    """One after the other, and several at the same time."""
    first, *_, last = [*pythons(), pythons()[-1]]
    expected = digests_under(program, "0", first)
    with ThreadPoolExecutor(4) as pool:
        work = [(seed, python) for seed in ("0", "1", "42", "4242", "random")
                for python in {first, last}]  # fmt: skip
        assert all(
            digests == expected
            for digests in pool.map(lambda job: digests_under(program, *job), work)
        )
