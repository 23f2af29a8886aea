"""Grading into a folder again leaves no outdated grade, and removes nobody else's file."""

import pytest
from classroom.test_platforms import NB, SLUG, TWO, ZERO
from classroom.test_students import put

from dsviz.commands import grade as command

FIRST, LATER = f"alderpia_301_9001_{NB}", f"alderpia_LATE_301_9011_{NB}"


@pytest.fixture
def graded(tmp_path, capsys):
    """Grade a Canvas export with these files into `tmp_path`/out, and return what is printed."""

    def graded(files, **options):
        for old in (tmp_path / "class").glob("*"):
            old.unlink()
        put(tmp_path / "class", files)
        command.grade_folders([tmp_path / "class"], tmp_path / "out", jobs=1, **options)
        return capsys.readouterr().out

    return graded


def test_a_resubmission_leaves_no_file_of_the_earlier_run(graded, tmp_path):
    out, roster = tmp_path / "out", tmp_path / "roster.csv"
    roster.write_text("ID,Username,First name,Last name\n301,palder,Pia,Alder\n")
    graded({FIRST: ZERO})
    assert (out / "canvas.csv").exists()
    said = graded({LATER: TWO}, roster=roster)
    assert not (out / "canvas.csv").exists()
    assert [("9011" in page.name) for page in (out / "feedback").iterdir()] == [True]
    assert "Late, with no penalty" in said
    assert "outdated" not in said


def test_files_that_somebody_else_wrote_or_changed_are_kept(graded, tmp_path):
    out = tmp_path / "out"
    graded({FIRST: ZERO})
    names = ("canvas.csv", f"gradebook-{SLUG}.csv", "gradebook-10-cqrs.csv", "gradebook.csv")
    put(out, dict.fromkeys(names, "mine"))
    for _ in range(2):
        said = graded({FIRST: ZERO})
        kept = {path.name for path in out.glob("*.csv") if path.read_text("utf-8") == "mine"}
        assert kept == {"canvas-outdated-1.csv", *names[1:]}
        assert f"{names[1]} is not from this run" in said
        assert names[2] not in said


@pytest.mark.parametrize("name", ["marks.csv", "marks.json", "report.html"])
def test_an_edited_report_is_kept(graded, tmp_path, name):
    graded({FIRST: ZERO})
    put(tmp_path / "out", {name: "mine"})
    backup = name.replace(".", "-outdated-1.")
    assert backup in graded({FIRST: ZERO})
    assert (tmp_path / "out" / backup).read_text("utf-8") == "mine"


def test_an_interrupted_run_leaves_nothing_to_import(graded, tmp_path, monkeypatch):
    graded({FIRST: ZERO})

    def interrupted(*given):
        raise KeyboardInterrupt

    monkeypatch.setattr(command, "grade_folder", interrupted)
    graded({LATER: TWO})
    assert [path.name for path in (tmp_path / "out").glob("[!.]*.*")] == []


def test_a_worse_late_attempt_does_not_make_a_student_late(graded):
    assert "Late" not in graded({FIRST: TWO, LATER: ZERO})
