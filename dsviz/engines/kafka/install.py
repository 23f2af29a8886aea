"""``python -m dsviz engines install kafka``: fetch Apache Kafka from Maven Central, once.

The jars are those of `kafka_jars.txt`, each with its SHA-256; jgo (PyPI) fetches them without Maven
or a Maven installation. They go into the user's data folder, or the one that ``DSVIZ_HOME`` names.
At the end Java runs once, to lay out an empty data folder and an archive of the classes that a
broker loads, so that brokers start sooner; that also shows that they can start here.

``python -m dsviz.engines.kafka.install VERSION`` resolves another release and rewrites the list.
"""

from __future__ import annotations

import errno
import hashlib
import shutil
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from dsviz.engines._hub import hub_problem
from dsviz.engines._requirements import pip_install
from dsviz.engines._servers import homes
from dsviz.engines.kafka import _tools
from dsviz.engines.kafka.brokers import try_out
from dsviz.engines.kafka.jars import ARCHIVE, LIST, Jar, jars
from dsviz.engines.kafka.java import java_problem
from dsviz.errors import DsvizError

COMMAND = "dsviz engines install kafka"
#: What a broker consists of: Kafka with its dependencies, and what writes its log.
ROOTS = ("org.apache.kafka:kafka_2.13", "org.apache.logging.log4j:log4j-slf4j-impl")
BYTES_NEEDED = 250_000_000  # jars 42 MB, classes 50 MB, and room for the first run
DONE = "complete"
_TRUST = f"set REQUESTS_CA_BUNDLE to a file with your network's certificates, and run {COMMAND}"


LOG4J = """\
rootLogger.level = INFO
rootLogger.appenderRef.out.ref = OUT
appender.out.type = Console
appender.out.name = OUT
appender.out.layout.type = PatternLayout
appender.out.layout.pattern = [%d{ISO8601}] %p %m (%c{1})%n
"""


def release() -> str:
    """Return the release of Kafka in the list, as in ``4.4.0``."""
    found = next(jar.name for jar in jars() if jar.name.startswith(ROOTS[0] + ":"))
    return found.rpartition(":")[2]


def installed() -> Path | None:
    """Return the folder of the installed Kafka, None when there is none of this release."""
    folders = (home / "engines" / f"kafka-{release()}" for home in homes())
    return next((folder for folder in folders if (folder / DONE).is_file()), None)


def problem() -> str | None:
    """Return None when brokers can be started here, else one sentence that says what to do."""
    if installed() is None:
        return f"Apache Kafka {release()} is not installed: run {COMMAND}"
    return java_problem()


# ---- installing ------------------------------------------------------------------------------


def install(say: Callable[[str], Any] = print) -> Path:
    """Install Kafka unless it is there, telling each step; return its folder.

    What was fetched before an interruption is not fetched again. Raises DsvizError without Java,
    without jgo, when Maven Central cannot be reached, when a jar is not the one that is expected,
    or when the disk is full.
    """
    trouble = hub_problem("Kafka") or java_problem()
    if trouble:
        raise DsvizError(trouble)
    there = installed()
    if there is not None:
        say(f"Apache Kafka {release()} is already installed in {there}")
        return there
    folder = homes()[0] / "engines" / f"kafka-{release()}"
    try:
        (folder / "jars").mkdir(parents=True, exist_ok=True)
        _check_room(folder)
        say(f"Apache Kafka {release()}: {len(jars())} jars, {_megabytes(jars())} MB")
        _fetch(folder, jars())
        (folder / "log4j2.properties").write_text(LOG4J, encoding="utf-8")
        say("Starting a broker once, to check that it can run here")
        _try_out(folder)
        (folder / DONE).touch()  # not a rename: the archive holds the paths of the jars
    except OSError as error:
        raise DsvizError(_disk_words(error, folder)) from None
    say(f"Installed in {folder}; to uninstall it, delete that folder")
    return folder


def _install_tools(folder: Path) -> None:
    """Add Kafka's command-line tools to an installation. Raises DsvizError."""
    if _tools.has_tools(folder):
        return
    try:
        _fetch(folder, _tools.tool_jars())
    except OSError as error:
        raise DsvizError(_disk_words(error, folder)) from None
    print("Added Kafka's command-line tools")


def _fetch(folder: Path, wanted: list[Jar]) -> None:
    """Fetch what is not there yet. Raises DsvizError."""
    from tqdm import tqdm

    missing = [jar for jar in wanted if not jar.is_at(folder / "jars" / jar.file)]
    cache = folder / "fetched"
    with tqdm(total=sum(j.size for j in missing), unit="B", unit_scale=True, leave=False) as bar:
        for jar in missing:
            shutil.rmtree(cache, ignore_errors=True)  # jgo takes half a file there for a whole one
            path = _fetched(jar, cache)
            if not jar.is_at(path):
                raise DsvizError(
                    f"the download of {jar.name} does not have the expected SHA-256 checksum and "
                    "was discarded: try again, and use a different network if it keeps happening"
                )
            path.replace(folder / "jars" / jar.file)
            bar.update(jar.size)
    shutil.rmtree(cache, ignore_errors=True)


def _fetched(jar: Jar, cache: Path) -> Path:
    jgo = _jgo()
    import requests  # what jgo fetches with

    context = jgo.MavenContext(repo_cache=cache, local_repos=[], timeout=60)
    group, artifact, version = jar.name.split(":")
    try:
        return context.project(group, artifact).at_version(version).artifact().resolve()
    except requests.exceptions.SSLError:
        raise DsvizError(f"Maven Central's certificate was not accepted: {_TRUST}") from None
    except requests.RequestException as error:
        kind = type(error).__name__
        raise DsvizError(
            f"Maven Central could not be reached for {jar.name} ({kind}): go online, or set "
            f"HTTPS_PROXY to your proxy, and run {COMMAND} again; the download resumes where it "
            "stopped"
        ) from None
    except OSError as error:
        if "CA certificate" not in str(error):
            raise
        raise DsvizError(f"{error}: {_TRUST}") from None
    except RuntimeError:
        raise DsvizError(
            f"Maven Central did not return {jar.name}: run {COMMAND} again later; the download "
            "resumes where it stopped"
        ) from None


def _jgo() -> Any:
    try:
        import jgo.maven
    except ImportError:
        command = pip_install("jgo")
        raise DsvizError(f"jgo, which fetches Kafka, is not installed: run {command}") from None
    return jgo.maven


def _check_room(folder: Path) -> None:
    free = shutil.disk_usage(folder).free
    if free < BYTES_NEEDED:
        raise OSError(errno.ENOSPC, "not enough disk space")


def _disk_words(error: OSError, folder: Path) -> str:
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        need = BYTES_NEEDED // 1_000_000
        return (
            f"there is not enough disk space in {folder}: free up {need} MB or set DSVIZ_HOME to "
            "another folder"
        )
    return (
        f"{folder} cannot be written ({error.strerror}): set DSVIZ_HOME to a folder you can write "
        "to"
    )


def _megabytes(found: list[Jar]) -> int:
    return round(sum(jar.size for jar in found) / 1_000_000)


def _try_out(folder: Path) -> None:
    """Run a broker once. Raises DsvizError when that does not work."""
    try_out(folder, folder / ARCHIVE)


# ---- another release -------------------------------------------------------------------------


def resolve(version: str) -> list[Jar]:
    """Return the jars of a release as Maven Central gives them today, with new checksums.

    The roots are resolved one by one: jgo would take the versions that one of them manages for
    those of the other. Raises DsvizError when it cannot be reached.
    """
    jgo = _jgo()
    found: dict[tuple[str, str], Jar] = {}
    with tempfile.TemporaryDirectory() as cache:
        context = jgo.MavenContext(repo_cache=Path(cache), local_repos=[], timeout=60)
        for root, at in zip(ROOTS, (version, None), strict=True):
            group, artifact = root.split(":")
            if at is None:  # the binding belongs to the log4j that Kafka brought
                at = found["org.apache.logging.log4j", "log4j-core"].name.rpartition(":")[2]
            wanted = jgo.Dependency(context.project(group, artifact).at_version(at).artifact())
            roots, others = context.resolver.resolve([wanted])
            for one in (dependency.artifact for dependency in roots + others):
                data = one.resolve().read_bytes()
                name = f"{one.groupId}:{one.artifactId}:{one.version}"
                jar = Jar(name, hashlib.sha256(data).hexdigest(), len(data))
                found.setdefault((one.groupId, one.artifactId), jar)
    return sorted(found.values(), key=lambda jar: jar.name)


def _resolve_tools(version: str) -> list[Jar]:
    jgo = _jgo()
    with tempfile.TemporaryDirectory() as cache:
        context = jgo.MavenContext(repo_cache=Path(cache), local_repos=[], timeout=60)
        root = context.project(*_tools.ARTIFACTS[0].split(":")).at_version(version).artifact()
        roots, others = context.resolver.resolve([jgo.Dependency(root)])
        found = []
        for one in (dependency.artifact for dependency in roots + others):
            if (name := f"{one.groupId}:{one.artifactId}") in _tools.ARTIFACTS:
                data = one.resolve().read_bytes()
                sha256 = hashlib.sha256(data).hexdigest()
                found.append(Jar(f"{name}:{one.version}", sha256, len(data)))
    return found


def main(version: str) -> None:
    """Rewrite the lists of jars for another release."""
    head = f"""\
# Apache Kafka's broker: the jars of {ROOTS[0]}:{version} with what they need to
# run, and log4j's binding, which writes the log. A line: group:artifact:version, SHA-256, bytes.
# Made by python -m dsviz.engines.kafka.install VERSION; not edited by hand.
"""
    rows = [f"{jar.name} {jar.sha256} {jar.size}\n" for jar in resolve(version)]
    Path(__file__).with_name(LIST).write_text(head + "".join(rows), encoding="utf-8")
    rows = [f"# What Kafka's command-line tools need in addition to {LIST}, and made with it.\n"]
    rows += [f"{jar.name} {jar.sha256} {jar.size}\n" for jar in _resolve_tools(version)]
    Path(__file__).with_name(_tools.LIST).write_text("".join(rows), encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
