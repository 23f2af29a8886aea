"""Installing Apache Kafka, without a network."""

from __future__ import annotations

import shutil
import stat
import sys
import types
from pathlib import Path

import pytest

from dsviz.commands.cli import main
from dsviz.engines.kafka import install as kafka_install
from dsviz.engines.kafka import java as kafka_java
from dsviz.engines.kafka.install import Jar
from dsviz.errors import DsvizError

# ---- installing, without a network ------------------------------------------------------------


@pytest.fixture
def elsewhere(monkeypatch, tmp_path):
    """A machine without Kafka."""
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    monkeypatch.setattr("platformdirs.user_data_path", lambda name: tmp_path / "own")
    monkeypatch.setattr(kafka_install, "java_problem", lambda: None)
    return tmp_path


def jar_of(name: str, data: bytes) -> Jar:
    import hashlib

    return Jar(name, hashlib.sha256(data).hexdigest(), len(data))


def central(monkeypatch, given: dict[str, bytes], error: Exception | None = None) -> list[str]:
    """Have jgo give these files; return the list of those it was asked for."""
    asked: list[str] = []

    class Context:
        def __init__(self, repo_cache, **_):
            self.cache = repo_cache

        def project(self, group, artifact):
            self.name = f"{group}:{artifact}"
            return self

        def at_version(self, version):
            self.name += f":{version}"
            return self

        def artifact(self):
            return self

        def resolve(self):
            asked.append(self.name)
            if error:
                raise error
            self.cache.mkdir(parents=True, exist_ok=True)
            path = self.cache / "file.jar"
            path.write_bytes(given[self.name])
            return path

    monkeypatch.setattr(kafka_install, "_jgo", lambda: types.SimpleNamespace(MavenContext=Context))
    return asked


def test_the_list_names_one_release_and_each_jar_once():
    found = kafka_install.jars()
    assert kafka_install.release().startswith("4.")
    assert len({jar.file for jar in found}) == len(found) > 30
    kafkas = [jar.name for jar in found if jar.name.startswith("org.apache.kafka:")]
    assert {name.rpartition(":")[2] for name in kafkas} == {kafka_install.release()}
    assert all(len(jar.sha256) == 64 and jar.size > 0 for jar in found)


def test_an_installation_goes_on_where_it_stopped_and_is_done_once(monkeypatch, elsewhere):
    files = {"org.apache.kafka:kafka_2.13:4.4.0": b"one", "b:two:2": b"two"}
    found = [jar_of(name, data) for name, data in files.items()]
    monkeypatch.setattr(kafka_install, "jars", lambda: found)
    tried: list[Path] = []
    monkeypatch.setattr(kafka_install, "_try_out", tried.append)
    central(monkeypatch, files | {"b:two:2": b"TWO"})
    with pytest.raises(DsvizError, match=r"b:two:2 does not have the expected SHA-256"):
        kafka_install.install(print)
    assert kafka_install.installed() is None
    asked = central(monkeypatch, files)
    said: list[str] = []
    folder = kafka_install.install(said.append)
    assert asked == ["b:two:2"], "the other one was whole"
    assert tried == [folder]
    assert folder == kafka_install.installed()
    assert folder.is_relative_to(elsewhere)
    assert sorted(file.name for file in (folder / "jars").iterdir()) == [
        "kafka_2.13-4.4.0.jar",
        "two-2.jar",
    ]
    assert any("Starting a broker once" in line for line in said)
    kafka_install.install(said.append)
    assert said[-1].startswith("Apache Kafka 4.4.0 is already installed")
    assert asked == ["b:two:2"]
    assert tried == [folder]


def test_what_goes_wrong_while_installing_is_one_sentence_each(monkeypatch, elsewhere, capsys):
    requests = pytest.importorskip("requests")
    found = [jar_of("org.apache.kafka:kafka_2.13:4.4.0", b"one")]
    monkeypatch.setattr(kafka_install, "jars", lambda: found)

    def said() -> str:
        assert main(["engines", "install", "kafka"]) == 2
        err = capsys.readouterr().err.strip().splitlines()
        return err[-1]

    central(monkeypatch, {}, requests.ConnectionError("refused"))
    assert "Maven Central could not be reached" in said()
    central(monkeypatch, {}, RuntimeError("not found"))
    assert "Maven Central did not return org.apache.kafka:kafka_2.13:4.4.0" in said()
    usage = shutil._ntuple_diskusage(10**9, 10**9 - 5, 5)
    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage)
    assert "not enough disk space" in said()
    monkeypatch.undo()
    monkeypatch.setenv("DSVIZ_HOME", str(elsewhere))
    monkeypatch.setattr("platformdirs.user_data_path", lambda name: elsewhere / "own")
    monkeypatch.setattr(kafka_install, "java_problem", lambda: None)
    monkeypatch.setitem(sys.modules, "jgo.maven", None)
    assert "jgo, which fetches Kafka, is not installed: run pip" in said()
    assert kafka_install.problem().endswith("run dsviz engines install kafka")


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ('openjdk version "17.0.15" 2025-04-15', None),
        ('openjdk version "25" 2025-09-16', None),
        ('java version "1.8.0_292"', "is Java 8, and Kafka needs 17 or newer"),
        ("I am no Java", "does not report a version"),
        (None, "there is none at JAVA_HOME"),
    ],
)
def test_a_java_that_will_not_do_is_told(monkeypatch, tmp_path, text, message):
    (tmp_path / "bin").mkdir()
    if text is not None:
        program = tmp_path / "bin" / "java"
        program.write_text(f"#!/bin/sh\necho '{text}' >&2\n")
        program.chmod(program.stat().st_mode | stat.S_IXUSR)
    monkeypatch.setenv("JAVA_HOME", str(tmp_path))
    problem = kafka_java.java_problem()
    assert (problem is None) if message is None else (message in problem)
    monkeypatch.delenv("JAVA_HOME")
    monkeypatch.setenv("PATH", "")
    assert "there is none on PATH" in kafka_java.java_problem()


def test_a_missing_certificate_file_is_not_blamed_on_the_disk(elsewhere, monkeypatch):
    requests = pytest.importorskip("requests")
    with pytest.raises(OSError, match="missing") as raised:
        requests.adapters.HTTPAdapter().cert_verify(None, "https:", "missing.pem", None)
    for error in (raised.value, requests.exceptions.SSLError()):
        central(monkeypatch, {}, error)
        with pytest.raises(DsvizError, match="set REQUESTS_CA_BUNDLE"):
            kafka_install.install()
