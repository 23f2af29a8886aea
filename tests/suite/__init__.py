"""Chooses which tests to run, and runs them through ``tests/run.sh``: see `__main__`."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
