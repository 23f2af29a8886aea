"""The dev container's setup script, run without a container."""

import json
import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[1]
CONFIG = json.loads((ROOT / ".devcontainer/devcontainer.json").read_text(encoding="utf-8"))


def test_the_terminal_and_the_editor_use_the_environment_that_is_installed():
    venv = CONFIG["containerEnv"]["VENV"]
    assert CONFIG["remoteEnv"]["PATH"].startswith(f"{venv}/bin:")
    settings = CONFIG["customizations"]["vscode"]["settings"]
    assert settings["python.defaultInterpreterPath"] == f"{venv}/bin/python"


@pytest.mark.slow
def test_the_setup_script_installs_jupyterlab_and_trusts_the_lessons(tmp_path):
    venv = tmp_path / "course-env"
    env = os.environ | {"VENV": str(venv), "JUPYTER_DATA_DIR": str(tmp_path / "jupyter")}
    subprocess.run(CONFIG["postCreateCommand"].split(), cwd=ROOT, env=env, check=True)

    def jupyter(*arguments):
        command = [venv / "bin/jupyter", *arguments]
        done = subprocess.run(
            command, cwd=ROOT, env=env, capture_output=True, text=True, check=True
        )
        return done.stdout + done.stderr

    assert "anywidget" in jupyter("labextension", "list")
    assert "already signed" in jupyter("trust", "course/00-start-here.ipynb")
