"""``python -m dsviz engines install``: gets conda-forge's builds, without root or conda.

Each build goes into a new folder, which is used only once it is complete. So an interrupted
upgrade leaves the earlier installation working.
"""

from __future__ import annotations

import asyncio
import hashlib
import os
import shutil
import tempfile
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, TypeVar

from filelock import FileLock

from dsviz.engines import _servers
from dsviz.engines._requirements import pip_install
from dsviz.engines._servers import COMPLETE, CONDA_FORGE, INSTALL, Server
from dsviz.engines.workspace import unsupported
from dsviz.errors import DsvizError, listed

if TYPE_CHECKING:
    from rattler import Client, RepoDataRecord

CHANNEL = "conda-forge"
#: Seconds without progress after which a download ends. Some firewalls never refuse a connection.
STALL_TIMEOUT = 45
#: How our folders' names begin. DSVIZ_HOME may name a folder that has the learner's too.
_BUILD, _DOWNLOAD = "dsviz-build-", "dsviz-download-"
_TRUST = "set SSL_CERT_FILE to a file with your network's certificates"
_T = TypeVar("_T")


class NoBuildError(DsvizError):
    """conda-forge has no build for this machine, so trying again would not help."""


def install(names: Sequence[str], upgrade: bool = False) -> None:
    """Install the named engines, or else all that conda-forge builds. Raises DsvizError."""
    servers = _servers.servers()
    if unknown := [name for name in names if name not in (*servers, "kafka")]:
        raise DsvizError(f"there is no engine {unknown[0]!r}; choose {listed([*servers, 'kafka'])}")
    if reason := unsupported():
        raise DsvizError(reason)
    for name in names or [name for name, server in servers.items() if server.conda]:
        if name == "kafka":
            from dsviz.engines.kafka import install as kafka

            kafka._install_tools(kafka.install())
            continue
        try:
            print(_ensure(servers[name], upgrade), flush=True)
        except NoBuildError as error:
            if names:
                raise
            print(error, flush=True)


def _ensure(server: Server, upgrade: bool) -> str:
    """Install a server unless one is there, and say which one the lessons will run."""
    named = os.environ.get(server.variable)
    found = _servers.find(server.name) if named else _servers.lookup(server.name)
    if found is None or (upgrade and found.origin == CONDA_FORGE):
        if not server.conda:
            raise _no_build(server)
        folder = _servers.homes()[0].absolute() / "engines" / server.name
        try:
            with FileLock(folder / "lock"):  # or a second installer would remove these files
                _install_newest(server, folder)
        except OSError as error:
            raise DsvizError(
                f"{folder} cannot be written ({error.strerror}): free up disk space, or set "
                "DSVIZ_HOME to another folder"
            ) from None
        found = _servers.find(server.name)
    return f"{server.title} {found.version}, {found.origin}: {found.path}"


def _install_newest(server: Server, folder: Path) -> None:
    # The cache is on the same file system, so files are linked from it instead of being copied.
    with tempfile.TemporaryDirectory(
        prefix=_DOWNLOAD, dir=folder, ignore_cleanup_errors=True
    ) as cache:
        records = asyncio.run(_solve(server, Path(cache)))
        contents = "".join(sorted(f"{record.file_name}\n" for record in records))
        prefix = next((old for old in _ours(folder) if _holds(server, old, contents)), None)
        if prefix is None:
            megabytes = sum(record.size or 0 for record in records) / 1e6
            print(f"Downloading {server.title} from {CHANNEL} ({megabytes:.0f} MB)", flush=True)
            prefix = _new_installation(server, records, folder, Path(cache))
            (prefix / COMPLETE).write_text(contents, encoding="utf-8")
    for other in _ours(folder):
        if other != prefix:
            shutil.rmtree(other, ignore_errors=True)


def _ours(folder: Path) -> list[Path]:
    """Return the folders that this installer made, in this release or an earlier one."""
    earlier = [marker.parent for marker in folder.glob(f"build-*/{COMPLETE}")]
    earlier = [prefix for prefix in earlier if (prefix / "conda-meta").is_dir()]
    return [*folder.glob(f"{_BUILD}*"), *folder.glob(f"{_DOWNLOAD}*"), *earlier]


def _holds(server: Server, prefix: Path, contents: str) -> bool:
    """Whether a folder has a working installation of exactly these packages."""
    try:
        _servers.examine(server, prefix / "bin" / server.program, CONDA_FORGE)
        return (prefix / COMPLETE).read_text(encoding="utf-8") == contents
    except (DsvizError, OSError):
        return False


async def _solve(server: Server, cache: Path) -> list[RepoDataRecord]:
    try:
        import rattler
    except ImportError:
        command = pip_install("py-rattler")
        raise DsvizError(f"the package py-rattler is not installed: run {command}") from None
    from rattler.exceptions import GatewayError, SolverError

    wanted = f"{server.conda}>={server.oldest}"
    if server.untried and os.environ.get("DSVIZ_NEWEST_SERVERS") != "1":
        wanted += f",<{server.untried}a0"  # also below its betas
    solving = rattler.solve(
        [CHANNEL],
        [wanted],
        gateway=rattler.Gateway(cache_dir=cache, client=_client()),
        virtual_packages=rattler.VirtualPackage.detect(),
    )
    try:
        return await _unless_stalled(solving, lambda: _size(cache))
    except SolverError:
        raise _no_build(server) from None
    except (GatewayError, TimeoutError) as error:
        raise _failed(f"{CHANNEL} could not be reached", error) from None


def _client() -> Client:
    """Return a client that retries. Its own timeout would also end a download that is only slow."""
    from rattler.networking import Client, RetryMiddleware

    try:
        return Client([RetryMiddleware(2)])
    except ValueError:
        raise DsvizError(
            f"no certificates could be loaded: {_TRUST}, or unset it and SSL_CERT_DIR"
        ) from None


async def _unless_stalled(work: Awaitable[_T], progress: Callable[[], int]) -> _T:
    """Wait for `work` as long as `progress` keeps changing. Raises TimeoutError."""
    task = asyncio.ensure_future(work)
    seen, since = progress(), time.monotonic()
    try:
        while not (await asyncio.wait([task], timeout=0.2))[0]:
            if (now := progress()) != seen:
                seen, since = now, time.monotonic()
            elif time.monotonic() - since > STALL_TIMEOUT:
                raise TimeoutError(f"nothing arrived for {STALL_TIMEOUT} seconds")
        return task.result()
    finally:
        task.cancel()


def _size(folder: Path) -> int:
    total = 0
    for place, _, names in os.walk(folder):
        for name in names:
            with suppress(OSError):  # it has just been renamed
                total += os.path.getsize(os.path.join(place, name))
    return total


async def _download(records: list[RepoDataRecord], cache: Path) -> None:
    """Fetch the packages into `cache`, and point their records there."""
    from rattler.package_streaming import download_to_path
    from tqdm import tqdm

    client, before = _client(), _size(cache)
    total = sum(record.size or 0 for record in records)
    with tqdm(total=total, unit="B", unit_scale=True, leave=False, disable=None) as bar:

        def progress() -> int:
            size = _size(cache) - before
            bar.update(size - bar.n)
            return size

        for record in records:
            if record.url.startswith("file:"):
                continue
            path = cache / Path(record.file_name).name
            await _unless_stalled(download_to_path(client, record.url, path), progress)
            if hashlib.sha256(path.read_bytes()).digest() != record.sha256:
                raise RuntimeError(f"{path.name} has the wrong checksum")
            record.url = path.as_uri()


def _new_installation(
    server: Server, records: list[RepoDataRecord], folder: Path, cache: Path
) -> Path:
    import rattler
    from rattler.exceptions import InstallerError

    # The programs contain the path that they are installed in, so they cannot be moved later.
    prefix = Path(tempfile.mkdtemp(prefix=_BUILD, dir=folder))
    prefix.chmod(0o755)  # root runs PostgreSQL as another user
    try:
        asyncio.run(_download(records, cache))
        asyncio.run(
            rattler.install(records, prefix, cache, execute_link_scripts=False, show_progress=False)
        )
        _servers.examine(server, prefix / "bin" / server.program, CONDA_FORGE)
    except BaseException as error:
        shutil.rmtree(prefix, ignore_errors=True)
        # For a dropped connection, rattler raises an OSError without a number.
        is_dropped = isinstance(error, OSError) and error.errno is None
        if is_dropped or isinstance(error, InstallerError | RuntimeError):
            raise _failed(f"{server.title} could not be downloaded and unpacked", error) from None
        raise
    return prefix


def _no_build(server: Server) -> NoBuildError:
    return NoBuildError(
        f"{CHANNEL} has no {server.title} for this machine, so its cells show a recorded run: "
        f"{server.otherwise}"
    )


def _failed(what: str, error: BaseException) -> DsvizError:
    cause = (str(error).strip() or "no answer").splitlines()[0]
    if "No space left" in cause:
        advice = "free up disk space"
    elif "checksum" in cause:
        advice = "use another network if this keeps happening"
    else:  # rattler reports a rejected certificate like any other failure to connect
        advice = f"go online, set HTTPS_PROXY to your proxy, or {_TRUST}"
    return DsvizError(f"{what} ({cause}): {advice}, and run {INSTALL} again")
