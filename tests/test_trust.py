"""Only the notebooks that the course shipped are signed."""

import hashlib
import json
import shutil

import nbformat
import pytest
from nbformat.sign import NotebookNotary

from dsviz import shipped, trust
from dsviz.commands import cli
from dsviz.commands import course as own_copy

LESSON = "course/04-quorum.ipynb"
LAB = "labs/04-quorum/04-quorum.ipynb"
SCRIPT = nbformat.v4.new_output("display_data", {"text/html": "<script>window.ran = 1</script>"})


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    for place in (LESSON, LAB):
        (tmp_path / place).parent.mkdir(parents=True)
        shutil.copy(trust.ROOT / place, tmp_path / place)
    return tmp_path


def trusted(path) -> bool:
    return NotebookNotary().check_signature(nbformat.read(path, as_version=4))


def with_script(notebook):
    next(cell for cell in notebook.cells if cell.cell_type == "code").outputs.append(SCRIPT)


def with_widget_state(notebook):
    state = {"id": {"state": {"_esm": "window.ran = 1"}}}
    notebook.metadata.widgets = {"application/vnd.jupyter.widget-state+json": {"state": state}}


def with_cells_marked_trusted(notebook):
    with_script(notebook)
    for cell in notebook.cells:
        cell.metadata.trusted = True


def changed_copy(source, target, change):
    notebook = nbformat.read(source, as_version=4)
    change(notebook)
    target.write_text(json.dumps(notebook))


def test_shipped_lessons_and_labs_are_signed(course, capsys):
    assert trust.sign_notebooks(course) == 2
    assert trusted(course / LESSON)
    assert trusted(course / LAB)
    assert capsys.readouterr().out == ""


@pytest.mark.parametrize("change", [with_script, with_widget_state, with_cells_marked_trusted])
@pytest.mark.parametrize("place", [LESSON, "course/classmate.ipynb", "labs/04-quorum/ben.ipynb"])
def test_a_notebook_from_someone_else_is_not_signed(course, capsys, place, change):
    changed_copy(course / LESSON, course / place, change)
    trust.sign_notebooks(course)
    assert not trusted(course / place)
    assert trusted(course / LAB)
    assert place in capsys.readouterr().out


def test_the_list_in_a_learners_folder_cannot_vouch_for_a_notebook(course):
    changed_copy(course / LESSON, course / LESSON, with_script)
    digest = hashlib.sha256((course / LESSON).read_bytes()).hexdigest()
    (course / own_copy.MANIFEST).write_text(json.dumps({LESSON: digest}))
    trust.sign_notebooks(course)
    assert not trusted(course / LESSON)


def test_work_that_jupyterlab_signed_stays_trusted_without_a_notice(course, capsys):
    changed_copy(course / LESSON, course / LESSON, with_script)
    NotebookNotary().sign(nbformat.read(course / LESSON, as_version=4))
    assert trust.sign_notebooks(course) == 2
    assert capsys.readouterr().out == ""


def test_a_checkout_with_windows_line_endings_is_signed(course):
    (course / LESSON).write_bytes((course / LESSON).read_bytes().replace(b"\n", b"\r\n"))
    trust.sign_notebooks(course)
    assert trusted(course / LESSON)


@pytest.mark.parametrize(
    "data", [b"[]", b"{", b"", b"null", b"7", b"\xff\xfe\x00", b'{"nbformat": 4}', b"[" * 100_000],
    ids=lambda data: repr(data[:16]),
)  # fmt: skip
def test_a_file_that_is_not_a_notebook_does_not_stop_the_launch(course, data):
    (course / "course" / "00-broken.ipynb").write_bytes(data)
    (course / "course" / "00-folder.ipynb").mkdir()
    assert trust.sign_notebooks(course) == 2


def test_the_list_of_shipped_notebooks_is_up_to_date():
    now = {
        path.relative_to(shipped.ROOT).as_posix(): shipped.fingerprint(path.read_bytes())
        for path in shipped.notebooks()
    }
    assert now == shipped.fingerprints(), "run: python -m dsviz.shipped NOTEBOOK"


@pytest.mark.parametrize(("status", "calls"), [(0, 1), (1, 0)])
def test_the_doctor_signs_where_the_course_can_run(monkeypatch, status, calls):
    signed = []
    monkeypatch.setattr("dsviz.doctor.report", lambda: status)
    monkeypatch.setattr(trust, "sign_notebooks", lambda: signed.append(1))
    assert cli.main(["doctor"]) == status
    assert len(signed) == calls


def configure(course, monkeypatch, name, setting):
    monkeypatch.setenv("JUPYTER_CONFIG_DIR", str(course))
    (course / name).write_text(f"c.NotebookNotary.{setting}")


@pytest.mark.parametrize(
    ("name", "options"),
    [
        ("jupyter_config.py", []),
        ("jupyter_server_config.py", ["--no-browser", "--port", "8899"]),
        ("jupyter_lab_config.py", []),
        ("own.py", ["--config", "own.py"]),
        ("unused.py", ["--NotebookNotary.db_file=local.db"]),
    ],
)
def test_signatures_go_where_jupyter_looks_for_them(course, monkeypatch, name, options):
    configure(course, monkeypatch, name, "db_file = 'local.db'")
    assert trust.sign_notebooks(course, options) == 2
    notary = NotebookNotary(db_file=str(course / "local.db"))
    assert notary.check_signature(nbformat.read(course / LESSON, as_version=4))
    assert not (course / "data/nbsignatures.db").exists()


@pytest.mark.parametrize(
    ("setting", "cause"),
    [
        ("db_file = ':memory:'", "only in memory"),
        ("db_file = 'missing/folder/local.db'", "only in memory"),
        ("secret_file = 'missing/secret'", "No such file or directory"),
    ],
)
def test_the_course_starts_if_signing_fails(course, monkeypatch, capsys, setting, cause):
    configure(course, monkeypatch, "jupyter_server_config.py", setting)
    assert trust.sign_notebooks(course) == 0
    (line,) = capsys.readouterr().out.splitlines()
    assert cause in line
    assert "start the course again" in line
