"""Other people's code gets the full sandbox wherever that can work, and is refused elsewhere."""

import shutil
import socket
import subprocess
import sys
from pathlib import Path

import pytest
from labtools import ROOT

from dsviz import doctor
from dsviz.errors import DsvizError
from dsviz.grading.sandbox import nursery
from dsviz.grading.sandbox.isolation import require_full_sandbox, steps_to_full_sandbox

pytestmark = pytest.mark.guard


PROBE = "from dsviz.grading.sandbox.isolation import *; print(isolation_here())"


@pytest.fixture
def programs(tmp_path, monkeypatch):
    """Return the only folder on PATH. The sandbox has not been probed yet."""
    monkeypatch.setattr(nursery, "_working", [])
    monkeypatch.setenv("PATH", str(tmp_path))
    return tmp_path


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


def refusal(*override):
    with pytest.raises(DsvizError) as raised:
        require_full_sandbox(*override)
    return str(raised.value)


def test_the_full_sandbox_is_probed_once(sandbox, monkeypatch):
    require_full_sandbox()
    monkeypatch.delattr(nursery, "Nursery")
    require_full_sandbox()


def test_the_doctor_says_that_a_class_can_be_graded(sandbox):
    found = [doctor._check_grading(), doctor._check_classroom()]
    assert doctor.table(found).endswith("\nA class can be graded here.")


def test_the_student_package_cannot_grade_a_class(monkeypatch):
    monkeypatch.setattr(doctor, "__version__", "1.0+student")
    assert "A class cannot be graded here" in doctor.table([doctor._check_classroom()])


@pytest.mark.skipif(sys.platform != "linux", reason="the steps are those for Linux")
def test_without_bubblewrap_the_refusal_and_the_doctor_say_how_to_install_it(programs):
    assert "apt install bubblewrap" in refusal()
    assert refusal().endswith("add --no-sandbox")
    assert refusal("set this").endswith("set this")
    said = doctor.table([doctor._check_grading()])
    assert "apt install bubblewrap" in said
    assert "The course can run here.\nA class cannot be graded here" in said


@pytest.mark.skipif(sys.platform != "linux", reason="the steps are those for Linux")
def test_a_bubblewrap_that_does_not_start_gets_its_apparmor_profile(programs):
    script(programs / "bwrap", "exit 1")
    assert f"profile bwrap {programs / 'bwrap'} flags=(unconfined) {{ userns, }}" in refusal()
    assert "container" in refusal()


def test_windows_and_macos_are_sent_to_linux(programs, monkeypatch):
    with monkeypatch.context() as macos:
        macos.setattr(sys, "platform", "darwin")
        assert "virtual machine" in steps_to_full_sandbox("limits" + nursery.UNFILTERED)
    monkeypatch.delattr(socket, "send_fds")
    assert "WSL 2" in refusal()


BWRAP = shutil.which("bwrap")


def test_the_bubblewrap_on_path_is_used_and_never_given_up(sandbox, programs):
    script(programs / "bwrap", f': > {programs}/used; exec {BWRAP} "$@"')
    require_full_sandbox()
    assert (programs / "used").exists()
    script(programs / "bwrap", "exit 1")
    with pytest.raises(nursery.InfrastructureError):
        nursery.Nursery({})


def test_a_later_start_without_the_filter_is_refused(sandbox, programs):
    script(programs / "bwrap", f'exec {BWRAP} "$@"')
    require_full_sandbox()
    nursery.Nursery({}).close()
    source = nursery.PACKAGE / "grading" / "sandbox" / "child.py"
    weaker = programs / "child.py"
    weaker.write_text(source.read_text("utf-8").replace("= can_filter()", "= False"), "utf-8")
    name, command = nursery._working[0]
    nursery._working[0] = (
        name,
        lambda fd: [str(weaker) if word == str(source) else word for word in command(fd)],
    )
    with pytest.raises(nursery.InfrastructureError):
        nursery.Nursery({})
    # The same start is accepted where the probe gave no more.
    nursery._working[0] = (name + nursery.UNFILTERED, nursery._working[0][1])
    started = nursery.Nursery({})
    started.close()
    assert started.isolation == nursery.FULL + nursery.UNFILTERED


def test_a_python_behind_a_symbolic_link_keeps_the_sandbox(sandbox, tmp_path):
    real, library = tmp_path / "real", Path(shutil.__file__).parent
    (real / "bin").mkdir(parents=True)
    shutil.copy(nursery._python(), real / "bin" / "python3")
    large = shutil.ignore_patterns("site-packages", "test", "config-*", "__pycache__")
    shutil.copytree(library, real / library.parent.name / library.name, ignore=large)
    for shared in library.parent.glob("libpython*"):
        shutil.copy(shared, real / library.parent.name)
    (tmp_path / "link").symlink_to(real)
    said = {
        folder: subprocess.run(
            [tmp_path / folder / "bin" / "python3", "-c", PROBE],
            cwd=ROOT,
            capture_output=True,
            text=True,
            check=True,
        ).stdout
        for folder in ("real", "link")
    }
    if said["real"] != "bubblewrap\n":
        pytest.skip("this Python cannot be moved")
    assert said["link"] == "bubblewrap\n"
