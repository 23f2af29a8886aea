"""Says what a level of isolation lacks, and refuses other people's code without the full one."""

from __future__ import annotations

import os
import shutil
import sys

from dsviz.errors import DsvizError
from dsviz.grading.sandbox import nursery
from dsviz.grading.sandbox._threads import NO_ISOLATION

# The form that the release notes of Ubuntu 24.04 give under "Unprivileged user namespace
# restrictions": https://github.com/ubuntu/ubuntu-release-notes/blob/main/docs/24.04/index.md
_APPARMOR = """\
On Ubuntu 24.04, allow bubblewrap to create user namespaces with an AppArmor profile:

    echo 'abi <abi/4.0>, profile bwrap {bwrap} flags=(unconfined) {{ userns, }}' |
      sudo tee /etc/apparmor.d/bwrap
    sudo apparmor_parser -r /etc/apparmor.d/bwrap

A container has to allow user namespaces and mounting /proc. If yours does not, grade on its host
or in a virtual machine. Elsewhere, `bwrap --unshare-all --ro-bind / / --proc /proc true` shows
why bubblewrap does not start"""


def require_full_sandbox(override: str = "add --no-sandbox") -> None:
    """Raise DsvizError unless submissions run in the full sandbox. `override` is the way around.

    Only the first call starts a process. Once it has passed, this process runs no submission with
    less isolation.
    """
    isolation = isolation_here()
    if isolation != nursery.FULL:
        raise DsvizError(
            "other people's code runs only in the full sandbox, and the isolation here is "
            f'"{isolation}".\n{steps_to_full_sandbox(isolation)}.\n'
            f"If you trust every submission with your files and the course secret, {override}"
        )


def isolation_here() -> str:
    """Return the isolation that a submission gets in this process."""
    return nursery.best_isolation() if nursery._has_sandbox() else NO_ISOLATION


def steps_to_full_sandbox(isolation: str) -> str:
    """Say how to get the full sandbox on this system, without the final period."""
    if isolation == NO_ISOLATION:
        return "Windows has no sandbox. Run `wsl --install`, and grade in WSL 2 with bubblewrap"
    if sys.platform != "linux":
        return "Bubblewrap needs Linux. On macOS, grade in a Linux virtual machine"
    if nursery.NO_BUBBLE in isolation:
        return _APPARMOR.format(bwrap=os.path.realpath(shutil.which("bwrap") or "/usr/bin/bwrap"))
    if not isolation.startswith(nursery.FULL):
        return "Install bubblewrap: `sudo apt install bubblewrap` or `sudo dnf install bubblewrap`"
    if nursery.UNFILTERED in isolation:
        return "Grade on x86-64 or AArch64, with a Python that has ctypes and a kernel with seccomp"
    return "Grade as another user than root, or with a Python that every user can read"


def lacking(isolation: str) -> str:
    """Say which protection is missing at this level of isolation; see
    `dsviz.grading.sandbox.judge`.
    """
    if not isolation:
        return "nothing was run"
    if isolation == NO_ISOLATION:
        return "Windows has no sandbox, so grade only your own work here, and a class in WSL 2"
    reach = "read files"
    if "without a filter" in isolation:
        reach = "read files and reach the network"
    if "does not start" in isolation:
        return (
            "bubblewrap is installed but is not allowed to start here (Ubuntu 24.04 needs an "
            "AppArmor profile for it, and a container needs permission to create user "
            f"namespaces), so a submission can {reach}"
        )
    if not isolation.startswith("bubblewrap"):
        return (
            f"without bubblewrap a submission can {reach}; on Linux, install it (the package is "
            "called bubblewrap on Debian, Ubuntu and Fedora)"
        )
    if "filter" in isolation:
        return (
            "system calls cannot be filtered here, so nodes can communicate outside the "
            "simulated network"
        )
    return "the number of processes is not limited when the grader runs as root here"
