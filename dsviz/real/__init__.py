"""Runs the simulator's `Node` classes as real processes, with TCP, real timers and synced files.

This runtime is for learning, not for production. See docs/real.md.
"""

from dsviz.real._cluster import Cluster, run
from dsviz.real._load import Load

__all__ = ["Cluster", "Load", "run"]
