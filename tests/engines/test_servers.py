"""Which server program runs, and how `dsviz engines install` gets one."""

import hashlib
import io
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import tarfile
import threading
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest

from dsviz import doctor
from dsviz.commands.cli import main
from dsviz.engines import _install, _servers
from dsviz.errors import DsvizError

OPENSSL = shutil.which("openssl")


def script(version):
    return f"#!/bin/sh\necho 'etcd Version: {version}'\n"


def program(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)
    return path


@pytest.fixture(autouse=True)
def machine(tmp_path, monkeypatch):
    """A machine without servers, whose data folder has an awkward name."""
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path / "José's data"))
    monkeypatch.setattr("platformdirs.user_data_path", lambda name: tmp_path / "unused")
    monkeypatch.delenv("DSVIZ_NEWEST_SERVERS", raising=False)
    monkeypatch.setattr(_servers, "OTHER_FOLDERS", ())
    for server in _servers.servers().values():
        monkeypatch.delenv(server.variable, raising=False)


@pytest.fixture
def publish(tmp_path, monkeypatch):
    """Return a function that adds a build of etcd to a conda channel in a folder."""
    pytest.importorskip("rattler")
    folder = tmp_path / "channel/noarch"
    folder.mkdir(parents=True)
    monkeypatch.setattr(_install, "CHANNEL", folder.parent.as_uri())
    packages = {}
    (folder / "repodata.json").write_text('{"packages": {}}')

    def add(version, text=None):
        record = {"name": "etcd", "version": version, "build": "0", "build_number": 0}
        record |= {"depends": [], "subdir": "noarch", "noarch": "generic", "timestamp": 1}
        files = {"info/index.json": json.dumps(record), "info/files": "bin/etcd\n"}
        path = folder / f"etcd-{version}-0.tar.bz2"
        with tarfile.open(path, "w:bz2") as archive:
            for name, content in (files | {"bin/etcd": text or script(version)}).items():
                member = tarfile.TarInfo(name)
                member.size, member.mode = len(content), 0o755
                archive.addfile(member, io.BytesIO(content.encode()))
        packages[path.name] = record | {"sha256": hashlib.sha256(path.read_bytes()).hexdigest()}
        (folder / "repodata.json").write_text(json.dumps({"packages": packages}))
        return path

    return add


def found():
    etcd = _servers.find("etcd")
    return etcd.version, etcd.origin


def test_a_named_server_wins_over_path_then_conda_forge(tmp_path, monkeypatch, publish):
    publish("3.6.4")
    assert main(["engines", "install", "etcd"]) == 0
    assert found() == ("3.6.4", "from conda-forge")
    program(tmp_path / "bin/etcd", script("3.6.1"))
    assert found() == ("3.6.1", "on PATH")
    program(tmp_path / "own/bin/etcd", script("3.7.0"))
    monkeypatch.setenv("HOME", str(tmp_path))
    for name in ("~/own/bin/etcd", tmp_path / "own/bin", tmp_path / "own"):
        monkeypatch.setenv("DSVIZ_ETCD", str(name))
        assert found() == ("3.7.0", "named by DSVIZ_ETCD")


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (script("3.3.27"), "is etcd 3.3.27, and the course needs 3.4 or newer"),
        ("#!/bin/sh\necho hello\n", "does not report a version of etcd"),
        ("#!/bin/sh\nexit 1\n", "cannot run on this machine"),
        ("\x7fELF", "cannot run on this machine"),
    ],
)
def test_an_unusable_server_is_passed_over_on_path_but_not_if_it_is_named(
    tmp_path, monkeypatch, text, reason
):
    bad = program(tmp_path / "bin/etcd", text)
    with pytest.raises(DsvizError, match=f"{reason}.*: run dsviz engines install etcd"):
        found()
    program(tmp_path / "later/etcd", script("3.6.0"))
    monkeypatch.setenv("PATH", os.pathsep.join([str(bad.parent), str(tmp_path / "later")]))
    assert found() == ("3.6.0", "on PATH")
    monkeypatch.setenv("DSVIZ_ETCD", str(bad))
    with pytest.raises(DsvizError, match=f"{reason}.*: set DSVIZ_ETCD to the path of etcd"):
        found()


def test_a_file_beside_the_notebook_is_not_run(tmp_path, monkeypatch):
    program(tmp_path / "etcd", script("3.6.0"))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", f"{os.pathsep}.")
    assert _servers.lookup("etcd") is None


@pytest.mark.parametrize(
    ("version", "newer"),
    [
        ("15.18", "15.20"),
        ("15.20", None),
        ("16.2", "16.16"),
        ("17.13", None),
        ("18.6", "18.7"),
        ("18beta1", "18.7"),
        ("19.0", None),
    ],
)
def test_a_version_is_old_by_the_fixes_of_its_own_series(version, newer):
    assert _servers._missing_fixes(version, ["15.20", "16.16", "17.12", "18.7"]) == newer


def test_the_doctor_says_which_program_runs_and_warns_about_an_old_one(tmp_path):
    def line():
        return next(one for one in doctor.check_engines() if one.name == "etcd")

    program(tmp_path / "bin/etcd", script("3.4.23"))
    assert "needs openssl" in line().advice
    program(tmp_path / "bin/openssl", script(""))
    assert (line().state, line().optional) == ("old", True)
    assert "fixes of version 3.6: update it, or set DSVIZ_ETCD" in line().advice
    path = program(tmp_path / "bin/etcd", script("3.7.10"))
    assert (line().state, line().detail) == ("ok", f"3.7.10, on PATH: {path}")


def test_the_newest_build_is_installed_once_and_replaced_only_on_request(publish, capsys):
    publish("3.4.16")
    publish("3.6.4")
    assert main(["engines", "install"]) == 0
    assert "has no Valkey for this machine" in capsys.readouterr().out
    first = _servers.find("etcd")
    assert first.version == "3.6.4"
    assert main(["engines", "install", "--upgrade", "etcd"]) == 0
    publish("3.7.3")
    assert main(["engines", "install", "etcd"]) == 0
    assert "Downloading" not in capsys.readouterr().out
    assert _servers.find("etcd") == first
    assert main(["engines", "install", "--upgrade"]) == 0
    assert found() == ("3.7.3", "from conda-forge")
    assert not first.path.exists()


def test_nothing_is_downloaded_for_a_server_on_path(tmp_path, capsys):
    program(tmp_path / "bin/etcd", script("3.6.0"))
    assert main(["engines", "install", "etcd"]) == 0
    assert capsys.readouterr().out.startswith("etcd 3.6.0, on PATH")
    assert not (tmp_path / "José's data").exists()


@pytest.mark.parametrize("fault", ["damaged download", "does not run", "no channel"])
def test_a_failed_upgrade_keeps_the_working_server(publish, capsys, fault):
    publish("3.6.4")
    assert main(["engines", "install", "etcd"]) == 0
    package = publish("3.7.3", "#!/bin/sh\nexit 1\n" if fault == "does not run" else None)
    if fault == "damaged download":
        package.write_bytes(package.read_bytes()[:50])
    if fault == "no channel":
        package.with_name("repodata.json").unlink()
    assert main(["engines", "install", "--upgrade", "etcd"]) == 2
    assert capsys.readouterr().err.count("\n") == 1
    assert found() == ("3.6.4", "from conda-forge")


def test_a_damaged_installation_is_repaired(publish):
    publish("3.6.4")
    assert main(["engines", "install", "etcd"]) == 0
    _servers.find("etcd").path.unlink()
    assert main(["engines", "install", "etcd"]) == 0
    assert found() == ("3.6.4", "from conda-forge")


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("redis", "there is no engine 'redis'; choose etcd, haproxy, kafka, postgres and valkey"),
        ("haproxy", "apt install haproxy"),
    ],
)
def test_an_engine_that_cannot_be_installed_gets_one_message(name, message, capsys):
    assert main(["engines", "install", name]) == 2
    assert message in capsys.readouterr().err


def test_a_data_folder_that_cannot_be_written_is_named(tmp_path, capsys):
    (tmp_path / "José's data").write_text("a file")
    assert main(["engines", "install", "etcd"]) == 2
    assert "set DSVIZ_HOME to another folder" in capsys.readouterr().err


@pytest.mark.parametrize("version", ["9.1.4", "9.2.0"])
def test_valkey_without_its_security_fixes_is_old(tmp_path, version):
    program(tmp_path / "bin/valkey-server", f"#!/bin/sh\necho Valkey server v={version}\n")
    assert "lacks the fixes" in _servers.find("valkey").warning


def test_an_untried_series_is_installed_only_on_request(publish, monkeypatch):
    assert all(server.untried for server in _servers.servers().values() if server.conda)
    untried = _servers.servers()["etcd"].untried
    for version in ("3.7.3", f"{untried}.0rc1", f"{untried}.0"):
        publish(version)
    assert main(["engines", "install", "etcd"]) == 0
    assert found()[0] == "3.7.3"
    monkeypatch.setenv("DSVIZ_NEWEST_SERVERS", "1")
    assert main(["engines", "install", "--upgrade", "etcd"]) == 0
    assert found()[0] == f"{untried}.0"


def test_an_install_removes_only_its_own_folders(publish):
    folder = _servers.homes()[0] / "engines/etcd"
    theirs = [program(folder / name / "file", "") for name in ("data", "build-20240101")]
    earlier = program(folder / "build-abcd1234/complete", "")
    earlier.with_name("conda-meta").mkdir()
    publish("3.6.4")
    assert main(["engines", "install", "etcd"]) == 0
    assert all(file.exists() for file in theirs)
    assert not earlier.exists()


@pytest.fixture
def channel(publish, monkeypatch):
    """A channel over HTTP, where `fault` befalls the file whose name has this `ending`."""
    folder, over = publish("3.6.4").parents[1], threading.Event()

    class Handler(SimpleHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_GET(self):
            self.fault = server.fault if self.path.endswith(server.ending) else ""
            if self.fault != "busy":
                return super().do_GET()
            server.fault = ""
            return self.send_error(503)

        def copyfile(self, source, output):
            data = source.read()[:: -1 if self.fault == "altered" else 1]
            step = len(data) // 10
            for start in range(0, len(data), step):
                output.write(data[start : start + step])
                if self.fault:
                    server.reached.set()
                if self.fault == "dropped":
                    return
                if over.wait({"slow": 0.3, "stalled": 20}.get(self.fault, 0)):
                    return

    with ThreadingHTTPServer(("127.0.0.1", 0), lambda *a: Handler(*a, directory=folder)) as server:
        server.fault, server.ending, server.reached = "", ".tar.bz2", threading.Event()
        monkeypatch.setenv("NO_PROXY", "127.0.0.1")
        monkeypatch.setattr(_install, "CHANNEL", f"http://127.0.0.1:{server.server_port}/")
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield server
        over.set()
        server.shutdown()


@pytest.mark.parametrize("ending", ["noarch/repodata.json", ".tar.bz2"])
@pytest.mark.parametrize("fault", ["slow", "busy", "stalled"])
def test_only_a_stalled_download_is_given_up(channel, monkeypatch, capsys, fault, ending):
    channel.fault, channel.ending = fault, ending
    if fault != "busy":
        monkeypatch.setattr(_install, "STALL_TIMEOUT", 2)
    assert main(["engines", "install", "etcd"]) == (2 if fault == "stalled" else 0)
    assert ("nothing arrived" in capsys.readouterr().err) == (fault == "stalled")


def test_a_dropped_download_is_not_blamed_on_the_disk(channel, capsys):
    channel.fault = "dropped"
    assert main(["engines", "install", "etcd"]) == 2
    assert "): go online" in capsys.readouterr().err


def test_a_wrong_checksum_is_not_blamed_on_being_offline(channel, capsys):
    channel.fault = "altered"
    assert main(["engines", "install", "etcd"]) == 2
    assert "wrong checksum): use another network" in capsys.readouterr().err


@pytest.mark.skipif(not OPENSSL or sys.platform != "linux", reason="needs openssl and Linux")
def test_a_certificate_problem_gets_advice_that_works(channel, tmp_path, monkeypatch, capsys):
    key, certificate = tmp_path / "key.pem", tmp_path / "certificate.pem"
    options = "req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    options += " -addext basicConstraints=CA:FALSE"
    subprocess.run([OPENSSL, *options.split(), "-keyout", key, "-out", certificate], check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    channel.socket = context.wrap_socket(channel.socket, server_side=True)
    monkeypatch.setattr(_install, "CHANNEL", _install.CHANNEL.replace("http", "https"))
    monkeypatch.delenv("SSL_CERT_DIR", raising=False)
    for next_file in (tmp_path / "missing.pem", certificate):
        assert main(["engines", "install", "etcd"]) == 2
        assert "set SSL_CERT_FILE" in capsys.readouterr().err
        monkeypatch.setenv("SSL_CERT_FILE", str(next_file))
    assert main(["engines", "install", "etcd"]) == 0


def test_ctrl_c_during_a_download_gives_one_line(channel):
    channel.fault = "stalled"
    code = f"""
import signal
from dsviz.commands.cli import main
from dsviz.engines import _install, _servers
signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job ignores it
_install.CHANNEL, _servers.lookup = {_install.CHANNEL!r}, lambda name: None
raise SystemExit(main(["engines", "install", "etcd"]))
"""
    with subprocess.Popen([sys.executable, "-c", code], stderr=subprocess.PIPE, text=True) as child:
        assert channel.reached.wait(60)
        child.send_signal(signal.SIGINT)
        assert child.communicate(timeout=30)[1] == "dsviz engines: interrupted\n"
    assert child.returncode == 130
    assert os.listdir(_servers.homes()[0] / "engines/etcd") == ["lock"]
