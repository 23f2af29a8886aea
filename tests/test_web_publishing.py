"""What a build does to its folder, and what the hosts of a site need."""

import json
import re
from zipfile import ZipFile

import pytest

from dsviz.errors import DsvizError
from dsviz.web import _folder
from dsviz.web._folder import replace_site
from dsviz.web._offline import MANIFEST, stamp
from dsviz.web.app import HERE, ROOT


def write(path, text="<head></head>"):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def contents(folder):
    files = (path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in files}


def stamped(folder, *names, version="1.0"):
    for name in ("index.html", "app/page.js", *names):
        write(folder / name)
    with ZipFile(folder / "app/course.zip", "w") as package:
        package.writestr("dsviz/__init__.py", f'__version__ = "{version}"')
    stamp(folder)
    return folder


@pytest.fixture
def site(tmp_path):
    return stamped(
        tmp_path / "site", "course/old.html", "labs/dsviz-0.13.0+student-py3-none-any.whl"
    )


@pytest.fixture
def new(tmp_path):
    return stamped(tmp_path / "new", "review/new.html", "review/other.html")


def refused(site, new, message):
    before = contents(site)
    with pytest.raises(DsvizError, match=message):
        replace_site(site, new, for_class=False)
    assert contents(site) == before


def test_a_build_replaces_the_earlier_one_and_keeps_what_the_host_needs(site, new):
    kept = {".git/HEAD", "CNAME", "app/.htaccess"}
    for name in kept:
        write(site / name)
    for name in (".git/refs", "course/without-files"):
        (site / name).mkdir()
    replace_site(site, new, for_class=False)
    assert (site / ".git/refs").is_dir()
    assert set(contents(site)) == {*contents(new), *kept, ".nojekyll"}
    assert contents(new).items() <= contents(site).items()
    assert not (site / "course").exists()


def test_only_the_files_that_differ_are_written_again(site, new, monkeypatch):
    write(new / "app/page.js", "<head><head/>")  # as long as the earlier one
    for folder in (site, new):
        write(folder / "app/same.js")
        stamp(folder)
    written, really_write = [], _folder.write_atomically

    def noted(path, content):
        written.append(path.name)
        really_write(path, content)

    monkeypatch.setattr(_folder, "write_atomically", noted)
    replace_site(site, new, for_class=False)
    assert "same.js" not in written
    assert contents(new).items() <= contents(site).items()


@pytest.mark.parametrize(
    "name",
    ["syllabus.html", "course/notes.pdf", "labs/dsviz-mine.whl", "index.html", "app/page.js"],
)
def test_a_file_that_was_added_to_a_site_or_edited_is_not_deleted(site, new, name):
    write(site / name, (site / "index.html").read_text() + "mine")
    refused(site, new, f"{name.rpartition('/')[2]} is not part of the site")


def test_a_link_that_was_added_to_a_site_is_not_deleted(site, new, tmp_path):
    (site / "slides").symlink_to(write(tmp_path / "slides/index.html").parent)
    refused(site, new, "slides is not part of the site")


def test_a_site_of_an_earlier_release_is_replaced_but_not_a_copy_of_its_page(site, new):
    manifest = json.loads((site / MANIFEST).read_text())
    del manifest["others"]
    write(site / MANIFEST, json.dumps(manifest))
    copy = write(site / "syllabus.html", (site / "index.html").read_text())
    refused(site, new, r"syllabus\.html is not part of the site")
    copy.unlink()
    replace_site(site, new, for_class=False)
    assert set(contents(site)) == {*contents(new), ".nojekyll"}


@pytest.mark.parametrize("written", [0, 1, 3])
def test_an_interrupted_build_deletes_only_its_own_files_later(site, new, monkeypatch, written):
    writers = iter([_folder.write_atomically] * written)

    def interrupt(*_):
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(_folder, "write_atomically", lambda *given: next(writers, interrupt)(*given))
        with pytest.raises(KeyboardInterrupt):
            replace_site(site, new, for_class=False)
    added = write(site / "syllabus.pdf")
    refused(site, new, r"syllabus\.pdf is not part of the site")
    added.unlink()
    replace_site(site, new, for_class=False)
    assert set(contents(site)) == {*contents(new), ".nojekyll"}


def test_a_site_without_its_list_of_files_is_left_alone(site, new):
    (site / MANIFEST).unlink()
    refused(site, new, "holds no site with a list of its files")


@pytest.mark.parametrize("name", ["app/page.js", MANIFEST])
def test_another_web_project_is_not_deleted(tmp_path, new, name):
    write(tmp_path / "other" / name, "{}")
    refused(tmp_path / "other", new, "holds no site")


def test_a_site_for_a_class_is_replaced_only_by_another(tmp_path, new):
    site = stamped(tmp_path / "site", version="1.0+student")
    refused(site, new, "holds a site for a class.*add --class")
    replace_site(site, new, for_class=True)
    assert (site / "review/new.html").exists()


def test_the_manual_names_the_workflows_command():
    manual = (ROOT / "docs/web.md").read_text("utf-8")
    command = re.search("add `--class` to its command `(.+?)`", manual)[1]
    assert command in (ROOT / ".github/workflows/ci.yml").read_text("utf-8")


@pytest.mark.parametrize("ending", ["", ".html"])
def test_the_sidebar_knows_a_lesson_with_or_without_the_ending(ending):
    script = (HERE / "assets/book.js").read_text("utf-8")
    pattern = re.search(r"done\[link.pathname.match\(/(.+?\$)/\)", script)[1]
    assert re.search(pattern, f"/course/04-quorum{ending}")[1] == "04-quorum"
