"""Only the compatibility tests use the code of earlier releases."""

from pathlib import Path

import pytest
from compatibility import COMPATIBILITY, unlisted

TESTS = Path(__file__).parent
OLD = "from dsviz.concepts.quorum import runs"


def test_no_other_test_uses_retired_code():
    assert unlisted(TESTS, COMPATIBILITY) == {}, "see tests/compatibility.py"


def test_every_entry_exists():
    for entry in COMPATIBILITY:
        file, _, function = entry.partition("::")
        source = (TESTS / file).read_text(encoding="utf-8")
        assert not function or f"def {function}(" in source, entry


def found_in(folder, listed=(), **files):
    for name, source in files.items():
        (folder / f"{name}.py").write_text(source, encoding="utf-8")
    return list(unlisted(folder, listed))


@pytest.mark.parametrize(
    "source",
    [
        OLD,
        f"PROGRAM = '''\n{OLD}\n'''",
        "from dsviz.withdrawn import stills",
        "import dsviz.systems.quorum as old",
        "import_module('dsviz.concepts.quorum.nodes')",
        "from dsviz.draw.moment import (\n    brief,\n)",
        "from dsviz.concepts.checkpointing import demos as d\nd.busy_bank()",
        "from dsviz.concepts.quorum import lab\nlab.KEPT",
        "in_version(lab, 1)",
    ],
)
def test_each_way_into_the_folder_is_found(source, tmp_path):
    assert found_in(tmp_path, test_a=source) == ["test_a.py"]
    assert found_in(tmp_path, ["test_a.py"]) == []


@pytest.mark.parametrize("use", ["import helper", "from helper import runs", "run('helper.py')"])
def test_a_helper_hides_nothing(use, tmp_path):
    assert found_in(tmp_path, helper=OLD, test_a=use) == ["helper.py"]
    assert found_in(tmp_path, ["helper.py"]) == ["test_a.py"]


def test_a_listed_function_does_not_excuse_its_file(tmp_path):
    listed, source = ["test_a.py::test_old"], f"def test_old():\n    {OLD}\n"
    assert found_in(tmp_path, listed, test_a=source) == []
    assert found_in(tmp_path, listed, test_a=source + OLD) == ["test_a.py"]


def test_current_code_is_allowed_even_under_an_old_name(tmp_path):
    source = "import dsviz.targets\nfrom dsviz.concepts.checkpointing.demos import bank"
    assert found_in(tmp_path, test_a=source) == []
