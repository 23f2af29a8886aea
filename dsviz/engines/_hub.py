"""Keeps servers that would accept anybody from starting on a machine that a class shares."""

from __future__ import annotations

import os


def hub_problem(title: str) -> str | None:
    """Return why a server that we cannot protect must not run here, or None if it may."""
    is_private = os.environ.get("DSVIZ_PRIVATE_MACHINE") == "1" or "BINDER_REPO_URL" in os.environ
    if is_private or "JUPYTERHUB_USER" not in os.environ:
        return None
    return f"other users of this hub could connect to {title}: to run it, use your own computer"
