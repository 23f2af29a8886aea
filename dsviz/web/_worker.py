"""Importing this prepares a process to build pages, and loads what most of them need."""

import dsviz.web.__main__  # first, because it puts the stand-ins on the path

# isort: split
import dsviz.draw._scene  # noqa: F401
from dsviz.web.browser import _preload

_preload()
