"""The code of earlier releases loads only on demand, and its index matches it."""

import subprocess
import sys
from pathlib import Path

import pytest

from dsviz.grading._notebook.lab_versions import _questions, class_names, in_version
from dsviz.grading.lab import lab_named
from dsviz.web import app
from dsviz.withdrawn import _index

FOLDER = Path(_index.__file__).parent


def test_only_an_old_notebook_loads_old_code():
    program = """
import sys
from dsviz.grading.lab import all_labs
from dsviz.grading._notebook.lab_versions import for_classes

def loaded():
    return {name for name in sys.modules if name.startswith("dsviz.withdrawn.")}

labs = all_labs()
assert all(for_classes(lab, [*lab.classes, "MyHelper"]) is lab for lab in labs.values())
assert loaded() == {"dsviz.withdrawn._index"}, loaded()
assert "Shop" in for_classes(labs["10-cqrs"], ["Shop", "View"]).classes
assert "dsviz.withdrawn._labs.cqrs" in loaded()
"""
    subprocess.run([sys.executable, "-c", program], check=True)


@pytest.mark.parametrize("slug", _index.VERSION1_NAMES)
def test_the_index_has_the_names_that_only_version_1_uses(slug):
    old, new = (
        {*lab.classes, *class_names(lab.given), *(one.name for one in _questions(lab))}
        for lab in (in_version(lab_named(slug), 1), lab_named(slug))
    )
    assert set(_index.VERSION1_NAMES[slug]) == old - new


def test_the_index_has_every_module_that_was_split():
    files = (path.relative_to(FOLDER) for path in FOLDER.glob("*/**/[!_]*.py"))
    split = {".".join(one.with_suffix("").parts) for one in files if (FOLDER.parent / one).exists()}
    assert split <= _index.SPLIT


def test_a_page_starts_with_only_the_index():
    names = {name for name, _ in (*app._files(), *app._grader_files()) if "/withdrawn/" in name}
    assert names == {"dsviz/withdrawn/__init__.py", "dsviz/withdrawn/_index.py"}
