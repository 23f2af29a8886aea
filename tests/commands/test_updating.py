"""Updating a learner's copy, and starting over, as docs/running.md describes them."""

import hashlib
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output

from dsviz import shipped
from dsviz.commands import _releases, cli, course
from dsviz.commands._working_copy import located
from dsviz.commands.grade import _other_copies

ROOT = Path(__file__).resolve().parents[2]
LESSON, OTHER, LAB = "course/04-a.ipynb", "course/05-b.ipynb", "labs/04-a/04-a.ipynb"


def write(path, *cells):
    path.parent.mkdir(parents=True, exist_ok=True)
    for number, cell in enumerate(cells):
        cell.id = str(number)
    nbformat.write(new_notebook(cells=list(cells)), path)


def run_and_save(path):
    notebook = nbformat.read(path, 4)
    notebook.cells[-1].outputs = [new_output("stream", text="my output")]
    notebook.cells.append(new_code_cell())
    notebook.metadata["language_info"] = {"name": "python", "version": "3.13"}
    nbformat.write(notebook, path)


def edit(path):
    notebook = nbformat.read(path, 4)
    notebook.cells.append(new_markdown_cell("my notes"))
    nbformat.write(notebook, path)
    return path.read_bytes()


def figures(path):
    links = re.findall(r"\]\(([^)]+\.svg)\)", path.read_text("utf-8"))
    return [(path.parent / link).read_text("utf-8") for link in links]


def files(folder):
    found = (path for path in folder.rglob("*") if path.is_file() and path.name != course.MANIFEST)
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in found}


@pytest.fixture
def release(monkeypatch, tmp_path):
    """Return what publishes a release of two lessons that share a figure, and a lab."""
    clone = tmp_path / "clone"
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    monkeypatch.setattr(course, "notebooks_of", lambda part: clone / part)
    monkeypatch.setattr(shipped, "ROOT", clone)
    monkeypatch.setattr(shipped, "LIST", tmp_path / "shipped.txt")

    def publish(text, figure=None):
        for name in (LESSON, OTHER):
            write(
                clone / name, new_markdown_cell(f"{name} ![](figures/a.svg)"), new_code_cell(text)
            )
        write(clone / LAB, new_markdown_cell("dsviz grade 04-a.ipynb"), new_code_cell(text))
        (clone / "course/figures").mkdir(exist_ok=True)
        (clone / "course/figures/a.svg").write_text(figure or text)
        lines = (
            f"{shipped.fingerprint((clone / n).read_bytes())}  {n}\n"
            for n in files(clone)
            if n.endswith(".ipynb")
        )
        shipped.LIST.write_text("".join(lines))
        return clone

    publish("one")
    return publish


@pytest.fixture
def mine(release, tmp_path):
    course.put(tmp_path / "mine")
    return tmp_path / "mine"


def test_an_untouched_copy_becomes_the_new_release(release, mine):
    clone = release("two")
    assert course.put(mine) == []
    assert files(mine) == files(clone)


@pytest.mark.guard
def test_a_lesson_that_was_only_run_is_corrected_and_backed_up(release, mine, capsys):
    run_and_save(mine / LESSON)
    saved = (mine / LESSON).read_bytes()
    course.put(mine)
    assert (mine / LESSON).read_bytes() == saved, "nothing is new yet"
    for text in ("two", "three"):
        clone = release(text)
        assert cli.main(["course", str(mine), "--copy-only"]) == 0
        assert (mine / LESSON).read_bytes() == (clone / LESSON).read_bytes()
        run_and_save(mine / LESSON)
    first, second = sorted(mine.glob(f"backups/*/{LESSON}"), key=lambda path: len(str(path)))
    assert first.read_bytes() == saved
    assert (figures(first), figures(second)) == (["one"], ["two"])
    assert str(first.parents[1]) in capsys.readouterr().out


def test_each_notebook_shows_its_own_figures(release, mine):
    edited = edit(mine / LESSON)
    newer = "course/04-a-newer.ipynb"
    for text in ("two", "three"):
        release(text)
        assert course.put(mine) == [newer]
        assert course.put(mine) == []
        assert (mine / LESSON).read_bytes() == edited
        assert [figures(mine / n) for n in (LESSON, newer, OTHER)] == [["one"], [text], [text]]


def test_a_lesson_that_was_run_gets_a_corrected_figure(release, mine):
    run_and_save(mine / LESSON)
    release("one", figure="corrected")
    assert course.put(mine) == []
    assert figures(mine / LESSON) == ["corrected"]


def test_a_newer_lab_submits_itself_and_is_trusted(release, mine, capsys):
    edit(mine / LAB)
    release("two")
    cli.main(["course", str(mine), "--copy-only"])
    assert "dsviz grade 04-a-newer.ipynb" in (mine / "labs/04-a/04-a-newer.ipynb").read_text()
    said = capsys.readouterr().out
    assert f"did not come with the course: {LAB}. " in said
    assert "may no longer run" in said
    assert "saved next to them: labs/04-a/04-a-newer.ipynb." in said


def test_a_notebook_that_was_edited_in_this_release_gets_no_warning(release, mine, capsys):
    edit(mine / LAB)
    cli.main(["course", str(mine), "--copy-only"])
    assert "may no longer run" not in capsys.readouterr().out


def renamed(mine, lab="04-a"):
    notebook = nbformat.read(mine / LAB, 4)
    notebook.metadata["dsviz"] = {"lab": lab}
    path = (mine / LAB).rename((mine / LAB).with_name("my lab.ipynb"))
    nbformat.write(notebook, path)
    return path, edit(path)


def test_a_renamed_lab_gets_no_blank_twin_but_is_updated_and_reset(release, mine):
    path, work = renamed(mine)
    assert course.put(mine) == []
    release("two")
    assert course.put(mine) == ["labs/04-a/04-a-newer.ipynb"]
    assert (path.read_bytes(), (mine / LAB).exists()) == (work, False)
    assert cli.main(["reset", str(path)]) == 0
    assert nbformat.read(path, 4).cells[-1].source == "two"
    assert list(files(mine / "backups").values()) == [work]


def test_the_usual_name_means_a_renamed_lab_only_while_it_is_free(mine, monkeypatch, capsys):
    path, work = renamed(mine)
    assert "`dsviz reset 'labs/04-a/my lab.ipynb'`" in start(mine, capsys)
    monkeypatch.chdir(mine / "course" / "figures")
    assert {located(Path(name)) for name in ("04-a.ipynb", LAB, mine / LAB)} == {path}
    assert cli.main(["reset", "labs/04-a"]) == 0
    assert (list(files(mine / "backups").values()), (mine / LAB).exists()) == ([work], False)
    for one in (path, mine / LAB):
        one.write_bytes(work)
    assert located(Path("04-a.ipynb")) == mine / LAB
    assert "dsviz reset" not in start(mine, capsys)


def test_another_notebook_does_not_stand_in_for_a_deleted_lab(mine):
    path, work = renamed(mine, lab="05-b")
    course.put(mine)
    assert cli.main(["reset", str(path)]) == 2
    assert (path.read_bytes(), (mine / LAB).exists()) == (work, True)


def test_a_grade_points_out_a_renamed_copy_and_no_other_lab(tmp_path):
    for name, lab in {"04": "04-quorum", "mine": "04-quorum", "10": "10-cqrs"}.items():
        shutil.copy(ROOT / "labs" / lab / f"{lab}.ipynb", tmp_path / f"{name}.ipynb")
    (tmp_path / "damaged.ipynb").write_text("{")
    (note,) = _other_copies(tmp_path / "04.ipynb", "04-quorum")
    assert "If your work is in mine.ipynb" in note


def test_an_edit_in_the_clone_is_never_taken_for_the_original(release, tmp_path, capsys):
    edited = edit(tmp_path / "clone" / LAB)
    cli.main(["course", str(tmp_path / "mine"), "--copy-only"])
    assert f"can stop `git pull`: {LAB}" in capsys.readouterr().out
    release("two")
    assert course.put(tmp_path / "mine") == ["labs/04-a/04-a-newer.ipynb"]
    assert (tmp_path / "mine" / LAB).read_bytes() == edited


@pytest.mark.guard
@pytest.mark.parametrize("error", [OSError(28, "No space left on device"), KeyboardInterrupt()])
def test_an_update_that_stops_at_any_write_is_completed(release, mine, monkeypatch, capsys, error):
    run_and_save(mine / OTHER)
    work = {(mine / OTHER).read_bytes(), edit(mine / LESSON), edit(mine / LAB)}
    release("two")
    whole = shutil.copytree(mine, mine.with_name("whole"))
    course.put(whole)
    for failing in itertools.count():
        copy, calls = shutil.copytree(mine, mine.with_name(str(failing))), itertools.count()

        def fsync(_, failing=failing, calls=calls):
            if next(calls) >= failing:
                raise error

        with monkeypatch.context() as patch:
            patch.setattr(os, "fsync", fsync)
            if cli.main(["course", str(copy), "--copy-only"]) == 0:
                break
        assert re.search("No space left.*Nothing was lost|interrupted", capsys.readouterr().err)
        assert work <= set(files(copy).values())
        assert all(nbformat.read(path, 4) for path in copy.rglob("*.ipynb"))
        course.put(copy)
        assert work <= set(files(copy).values())
        for part in ("course", "labs"):
            assert files(copy / part) == files(whole / part)
    assert failing > 6


@pytest.mark.parametrize("length", [0, 100])
def test_what_an_earlier_release_left_on_a_full_disk_is_repaired(release, mine, tmp_path, length):
    (mine / course.MANIFEST).write_text("")
    os.truncate(mine / LESSON, length)
    assert course.put(mine) == []
    assert files(mine / "course") == files(tmp_path / "clone/course")


@pytest.mark.guard
def test_a_damaged_notebook_is_kept_and_named(mine, capsys):
    (mine / LAB).write_text("<<<<<<< my work")
    cli.main(["course", str(mine), "--copy-only"])
    assert f"dsviz reset {LAB}" in capsys.readouterr().out
    assert (mine / LAB).read_text() == "<<<<<<< my work"


@pytest.mark.parametrize("name", [LAB, "labs/04-a", "labs/04-a/04-a"])
def test_reset_gives_a_clean_copy_and_overwrites_no_backup(mine, tmp_path, capsys, name):
    work = set()
    for text in ("first try", "second try"):
        (mine / LAB).write_text(text)
        work.add(text)
        assert cli.main(["reset", str(mine / name)]) == 0
        assert (mine / LAB).read_bytes() == (tmp_path / "clone" / LAB).read_bytes()
        assert Path(re.search(r"one is (\S+)\.", capsys.readouterr().out)[1]).read_text() == text
    assert {path.read_text() for path in mine.glob(f"backups/*/{LAB}")} == work


@pytest.mark.parametrize(
    ("name", "reason"),
    [("course/notes.ipynb", "has no notebook"), ("../x.ipynb", "is not in a copy of the course")],
)
def test_reset_leaves_other_notebooks_alone(mine, capsys, name, reason):
    (mine / name).write_text("notes")
    assert cli.main(["reset", str(mine / name)]) == 2
    assert reason in capsys.readouterr().err
    assert (mine / name).read_text() == "notes"


# ---- from real releases ------------------------------------------------------------------------


def sh(script, folder):
    author = {
        f"GIT_{who}_{what}": "a" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")
    }
    env = os.environ | author
    return subprocess.run(script, shell=True, cwd=folder, env=env, capture_output=True, text=True)


def recipe(word):
    blocks = (ROOT / "docs/running.md").read_text("utf-8").split("```")[1::2]
    return next(block for block in blocks if word in block)


RUN, EDITED = "course/04-quorum.ipynb", "course/07-eventual-consistency.ipynb"
BEGUN = "labs/19-log-based-storage/19-log-based-storage.ipynb"


def old_clone(tmp_path, commit):
    """Return a clone of a release, with a learner's work in it."""
    if sh(f"git cat-file -e {commit}", ROOT).returncode:
        pytest.skip("needs the repository's history")
    clone = tmp_path / "clone"
    head = sh("git rev-parse HEAD", ROOT).stdout.strip()
    steps = (
        f"git clone -q --shared --no-checkout '{ROOT}' clone && cd clone",
        "git sparse-checkout set course labs",
        f"git branch published {head} && git checkout -q -b learner {commit}",
        "git branch -u published",
    )
    assert sh(" && ".join(steps), tmp_path).returncode == 0
    notebook = nbformat.read(clone / RUN, 4)
    notebook.metadata["widgets"] = {}
    nbformat.write(notebook, clone / RUN)
    edit(clone / EDITED), edit(clone / BEGUN)
    (clone / "labs/my store.py").write_text("mine")
    return clone


def assert_is_updated(folder, before):
    assert (folder / RUN).read_bytes() == (ROOT / RUN).read_bytes()
    assert [path.read_bytes() for path in folder.glob(f"backups/*/{RUN}")] == [before[RUN]]
    for name in (EDITED, BEGUN, "labs/my store.py"):
        assert (folder / name).read_bytes() == before[name]
    links = re.findall(r"\]\((figures/[^)]+)\)", before[EDITED].decode())
    assert figures(folder / EDITED) == [before[f"course/{link}"].decode() for link in links]
    assert figures(folder / EDITED.replace(".ipynb", "-newer.ipynb")) == figures(ROOT / EDITED)
    assert len(list(folder.rglob("*-newer.ipynb"))) <= 2


@pytest.mark.parametrize(("commit", "way"), [("13901e9", "clone"), ("b866c33c", "committed")])
def test_the_recipe_moves_a_clones_work_into_the_copy(tmp_path, monkeypatch, capsys, commit, way):
    monkeypatch.setattr(course, "sign_notebooks", lambda *_: None)
    clone = old_clone(tmp_path, commit)
    before = files(clone)
    if way == "committed":
        sh("git add -A && git commit -m work", clone)
        assert sh(recipe("git pull --ff-only"), clone).returncode != 0
    done = sh(recipe("git reset" if way == "committed" else "git pull --ff-only"), clone)
    assert done.returncode == 0, done.stderr
    status = sh("git diff --quiet published && git status -s course labs", clone)
    assert (status.returncode, status.stdout) == (0, "")
    assert sh(recipe("git pull --ff-only"), clone).returncode != 0, "my-course exists now"
    assert cli.main(["course", str(clone / "my-course"), "--copy-only"]) == 0
    assert f"was found, and is in {clone / 'my-course'}" in capsys.readouterr().out
    assert_is_updated(clone / "my-course", before)


@pytest.mark.parametrize("way", ["zip", "manifest 1"])
def test_other_copies_of_an_earlier_release(tmp_path, way):
    old = old_clone(tmp_path, "13901e9")
    before, new = files(old), tmp_path / "new"
    new.mkdir()
    assert sh(recipe("OLD/course").replace("OLD", str(old)), new).returncode == 0
    if way == "manifest 1":
        sh("git checkout -q course labs", old)
        hashes = {name: hashlib.sha256(data).hexdigest() for name, data in files(old).items()}
        (new / "my-course" / course.MANIFEST).write_text(json.dumps(hashes))
    course.put(new / "my-course")
    assert_is_updated(new / "my-course", before)


@pytest.mark.guard
def test_a_half_solved_lab_in_a_released_copy_keeps_its_points(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    old, name = old_clone(tmp_path, "62c91224"), "00-your-first-node/00-your-first-node.ipynb"
    assert sh("git restore . && git sparse-checkout add dsviz solutions", old).returncode == 0
    released = f"'{sys.executable}' -m dsviz"  # the current folder comes first on the path
    assert "0.6.0" in sh(f"{released} --version", old).stdout
    assert sh(f"{released} course my-course --copy-only", old).returncode == 0
    path = old / "my-course/labs" / name
    lab = nbformat.read(path, 4)
    solved = {cell.id: cell.source for cell in nbformat.read(old / "solutions" / name, 4).cells}
    for cell in lab.cells:
        if cell.id in ("reply", "send", "retry", "deduplicate"):
            cell.source = solved[cell.id]
    nbformat.write(lab, path)
    work = path.read_bytes()
    assert "3 of 10 points" in sh(f"{released} grade '{path}'", old).stdout

    course.put(old / "my-course")
    assert path.read_bytes() == work
    cli.main(["grade", str(path)])
    assert "3 of 10 points" in capsys.readouterr().out


def test_every_release_is_recorded():
    names = {path.stem.removeprefix("offered-") for path in ROOT.glob("tests/golden/offered-*.txt")}
    assert names <= {file.commit for file in _releases.released()}


# ---- from any folder, and after git's advice ---------------------------------------------------


@pytest.mark.parametrize("folder", [".", "course", "labs/04-a"])
def test_the_documented_names_work_in_any_folder(mine, monkeypatch, folder):
    monkeypatch.chdir(mine / folder)
    edited = edit(mine / LESSON)
    assert cli.main(["reset", LESSON]) == 0
    assert (mine / LESSON).read_bytes() != edited
    assert located(Path(LAB)).samefile(mine / LAB)


def test_a_file_in_the_current_folder_comes_first(mine, monkeypatch):
    monkeypatch.chdir(mine / "labs")
    assert located(Path("04-a.ipynb")).samefile(mine / LAB)
    assert cli.main(["reset", "04-a.ipynb"]) == 2, "the lesson has that name too"
    monkeypatch.chdir(mine / "course")
    assert located(Path("04-a.ipynb")).samefile(mine / LESSON)


def test_relative_paths_in_jupyterlabs_options_keep_their_meaning():
    given = ["--certfile=a.pem", "--config", "b.py", "--port", "8899", "--no-browser"]
    expected = [f"--certfile={Path.cwd() / 'a.pem'}", "--config", str(Path.cwd() / "b.py")]
    assert list(course._with_absolute_paths(given)) == [*expected, *given[3:]]


@pytest.fixture
def clone(release):
    folder = release("one")
    assert sh("git init -q && git add -A && git commit -qm one", folder).returncode == 0
    return folder


def start(folder, capsys, *options):
    assert cli.main(["course", str(folder), "--copy-only", *options]) == 0
    return capsys.readouterr().out


@pytest.mark.parametrize("pop", [False, True])
def test_stashed_work_comes_back_once_and_the_clone_is_untouched(
    clone, release, tmp_path, capsys, pop
):
    write(clone / LAB, new_markdown_cell("dsviz grade 04-a.ipynb"), new_code_cell("my answer"))
    sh("git stash", clone)
    release("two")
    clean = (clone / LAB).read_bytes()
    assert sh("git commit -qam two" + " && git stash pop" * pop, clone).returncode == pop
    before, mine = files(clone), tmp_path / "mine"
    told = start(mine, capsys)
    stashed, newer = mine / LAB, mine / "labs/04-a/04-a-newer.ipynb"
    assert [cell.source for cell in nbformat.read(stashed, 4).cells] == [
        f"dsviz grade {stashed.name}",
        "my answer",
    ]
    assert (stashed.name in told, "no longer open" in told) == (True, pop)
    assert (nbformat.read(newer, 4).cells[-1].source, files(clone)) == ("two", before)
    for command in re.findall("`(git -C .*?)`", told):
        assert sh(command, tmp_path).returncode == 0
    edit(stashed)
    assert "`git" not in start(mine, capsys)
    assert cli.main(["reset", str(stashed)]) == 0
    assert "`git" not in start(mine, capsys)
    assert (stashed.read_bytes(), list(mine.rglob("*stashed*"))) == (clean, [])


@pytest.mark.parametrize("use", [edit, run_and_save])
def test_stashed_work_takes_the_usual_name_unless_that_has_work(clone, mine, capsys, use):
    use(mine / LAB)
    own = (mine / LAB).read_bytes()
    write(clone / LAB, new_markdown_cell("dsviz grade 04-a.ipynb"), new_code_cell("my answer"))
    sh("git stash", clone)
    start(mine, capsys)
    path = mine / ("labs/04-a/04-a-stashed.ipynb" if use is edit else LAB)
    sources = [cell.source for cell in nbformat.read(path, 4).cells]
    assert sources == [f"dsviz grade {path.name}", "my answer"]
    assert own in files(mine).values()
    assert not list(mine.rglob("*newer*"))


def test_untracked_notebooks_come_back_from_a_stash(clone, tmp_path, capsys):
    work = renamed(clone)[1]
    write(clone / "course/notes.ipynb", new_code_cell("my notes"))
    write(clone / "course/.ipynb_checkpoints/notes.ipynb", new_code_cell("a draft"))
    sh("git stash -u", clone)
    assert "course/notes.ipynb" in start(tmp_path / "mine", capsys)
    assert (tmp_path / "mine" / LAB).read_bytes() == work
    assert not list((tmp_path / "mine").rglob(".ipynb_checkpoints"))


def test_a_stash_without_work_is_not_mentioned(clone, tmp_path, capsys):
    run_and_save(clone / LESSON)
    sh("git stash", clone)
    assert "git stash" not in start(tmp_path / "mine", capsys)


def test_a_notebook_saved_in_the_clone_can_still_be_reset(clone, mine, capsys):
    clean = (clone / LAB).read_bytes()
    edit(mine / LAB), run_and_save(clone / LAB)
    assert f"Leave {mine} where it is" in start(mine, capsys)
    assert cli.main(["reset", str(mine / LAB)]) == 0
    assert (mine / LAB).read_bytes() == clean


def test_a_renamed_copy_is_pointed_out(clone, capsys):
    assert "another copy" not in start(clone / "my-course", capsys)
    (clone / "my-course").rename(clone / "old")
    assert f"{clone / 'old'} is another copy" in start(clone / "my-course", capsys)


@pytest.mark.parametrize("name", ["solutions/04-a/04-a.ipynb", "course/figures/a.svg"])
def test_notes_in_the_clones_solutions_and_figures_survive(clone, tmp_path, capsys, name):
    write(clone / "solutions/04-a/04-a.ipynb", new_code_cell("one"))
    sh("git add -A && git commit -qm solutions", clone)
    (clone / name).write_text((clone / name).read_text().replace("one", "my notes"))
    start(tmp_path / "mine", capsys, "--solutions")
    sh("git restore .", clone)
    start(tmp_path / "mine", capsys, "--solutions")
    assert any(b"my notes" in data for data in files(tmp_path / "mine").values())
