"""Kernels of notebooks under test talk through files, not through ports.

jupyter_client looks for free ports, lets go of them, and starts the kernel, which takes them
again. When two notebooks start at the same moment, one kernel may get a port of the other, and
never answers. ``tests/run.sh`` loads this as a plugin (``-p kernel_sockets``).
"""

from __future__ import annotations

import itertools
import tempfile
from pathlib import Path
from typing import Any

import nbval.kernel
from jupyter_client.manager import KernelManager

FOLDER = tempfile.TemporaryDirectory(prefix="kernels-")
NUMBERS = itertools.count(1)


def private(**options: Any) -> KernelManager:
    """Return the manager of a kernel whose sockets nobody else can have."""
    file = Path(FOLDER.name) / f"{next(NUMBERS)}.json"
    return KernelManager(transport="ipc", connection_file=str(file), **options)


nbval.kernel.KernelManager = private
