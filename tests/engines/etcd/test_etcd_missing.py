"""Where etcd cannot run: the recording steps in, and a sentence says what to do."""

from __future__ import annotations

from pathlib import Path

import pytest
from engines_support import hide_servers

from dsviz.engines import etcd, replay, transcript
from dsviz.engines.etcd import EtcdCluster
from dsviz.engines.sessions import as_text, quorum_session
from dsviz.errors import DsvizError

# ---- where it cannot run --------------------------------------------------------------------


@pytest.fixture
def no_server(monkeypatch):
    hide_servers(monkeypatch)


def test_without_the_server_the_install_command_is_named(no_server):
    assert etcd.available() == "etcd is not installed: run dsviz engines install etcd"
    with pytest.raises(DsvizError, match="engines install etcd"):
        EtcdCluster()


def test_without_the_server_the_same_cells_run_on_the_recording(no_server, capsys):
    c = etcd.EtcdCluster.open("etcd-quorum")
    said = capsys.readouterr().out
    assert said.count("\n") == 1
    assert "recorded from etcd 3.5.1, because" in said
    assert "engines install etcd" in said
    assert as_text(quorum_session(c)) == transcript("etcd-quorum")
    assert capsys.readouterr().out == ""


def stub(folder: Path, body: str, mode: int = 0o755) -> Path:
    binary = folder / "etcd"
    binary.write_text(
        f'#!/bin/sh\n[ "$1" = --version ] && {{ echo etcd Version: 9.9; exit; }}\n{body}\n'
    )
    binary.chmod(mode)
    return binary


@pytest.mark.parametrize(
    ("body", "mode", "message"),
    [
        ("echo deaf; exec sleep 60", 0o755, r"longer than 300 ms.*start_timeout_ms.*deaf"),
        ("echo disk full; exit 1", 0o755, r"e\d exited unexpectedly.*disk full"),
        ("echo bind: address already in use; exit 1", 0o755, r"taken 5 times in a row"),
        ("", 0o644, r"cannot run on this machine \(Permission denied\)"),
    ],
    ids=["never listens", "crashes", "ports always taken", "not executable"],
)
def test_an_engine_that_does_not_come_up_says_why(monkeypatch, tmp_path, body, mode, message):
    monkeypatch.setenv("DSVIZ_ETCD", str(stub(tmp_path, body, mode)))
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    with pytest.raises(DsvizError, match=message):
        EtcdCluster(start_timeout_ms=300)
    assert not list(tmp_path.glob("dsviz-*")), "its folder is gone"


def test_a_binary_for_another_machine_is_told_apart_and_the_recording_steps_in(
    monkeypatch, tmp_path, capsys
):
    binary = tmp_path / "etcd"
    binary.write_bytes(b"\x7fELF and so on")
    binary.chmod(0o755)
    monkeypatch.setenv("DSVIZ_ETCD", str(binary))
    with pytest.raises(DsvizError, match=r"cannot run on this machine.*set DSVIZ_ETCD"):
        EtcdCluster()
    assert etcd.EtcdCluster.open("etcd-quorum").recorded
    assert "cannot run on this machine" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("make", "message"),
    [
        (lambda: EtcdCluster(size=0), "size=0 must be a whole number from 1 to 7"),
        (lambda: EtcdCluster(leader="e4"), "leader='e4' does not exist; choose e1, e2 and e3"),
        (lambda: replay.load("etcd-quorum").put("", 1), "key='' must be"),
        (lambda: replay.load("etcd-quorum").put("k", 1.5), "value=1.5 must be"),
        (lambda: replay.load("etcd-quorum").put("k", 1, timeout_ms=0), "between 1 and 60000"),
        (lambda: replay.load("etcd-quorum").get("k", via="k1"), "no member 'k1'"),
    ],
)
def test_a_bad_argument_is_named_with_what_would_do(make, message):
    with pytest.raises(DsvizError, match=message):
        make()
