import pytest


@pytest.fixture(autouse=True)
def _own_folder(tmp_path, monkeypatch):
    """Grading a class uses the secret of the current folder, or creates one there."""
    monkeypatch.chdir(tmp_path)
