"""The text files beside the lessons: every entry is used, and a bad edit is explained."""

import re

import pytest
from labtools import ROOT

from dsviz import DsvizError
from dsviz.content._wording import Narration, read
from dsviz.grading._feedback import hint_fit
from dsviz.grading.kit._questions import read_questions
from dsviz.grading.lab import lab_named
from dsviz.oncall._pages import _cause

STOP = '[calm.write]\nname = "Write"\ntext = "It’s stored."\nhighlight = ["s", ["s", 2]]\n'


def mismatches(path):
    """Return the ids that are only in a text file, or only in the code beside it."""
    files = (
        f for f in path.parent.glob("*.py") if (f.stem, path.stem) != ("playground", "feedback")
    )
    code = "\n".join(one.read_text("utf-8") for one in files)
    if path.stem == "narration":
        ids = {f"{run}.{stop}" for run, stops in read(path).items() for stop in stops}
        return ids ^ set(re.findall(r'\b_stop(?:\.at)?\(\s*"(.+?)"', code))
    if path.stem == "playground":
        return set(read(path)["missions"]) ^ set(re.findall(r'\["missions"\]\["(.+?)"', code))
    situations, hints = read(path).get("situations", {}), read(path).get("hints", {})
    assert not situations.keys() & hints.keys(), f"{path} uses an id twice"
    written = {(part, id) for id, entry in situations.items() for part in entry}
    written |= {("hint", id) for id in hints}
    used = {
        (part, id)
        for method, id in re.findall(r'\b_TEXT\.(\w+)\(\s*"(.+?)"', code)
        for part in (("name", "advice") if method == "situation" else (method,))
    }
    return {id for _, id in written ^ used}


@pytest.mark.parametrize("name", ["narration", "playground", "feedback"])
def test_the_code_and_the_text_have_the_same_ids(name):
    found = {path: mismatches(path) for path in (ROOT / "dsviz").rglob(f"{name}.toml")}
    assert found
    assert {path: ids for path, ids in found.items() if ids} == {}


def test_a_renamed_id_is_noticed(tmp_path):
    (tmp_path / "feedback.toml").write_text('[situations.new]\nname = "calm"\nadvice = "Why?"')
    (tmp_path / "_steps.py").write_text('_TEXT.situation("old")')
    assert mismatches(tmp_path / "feedback.toml") == {"old", "new"}


def test_a_file_saved_on_windows_is_read(tmp_path):
    (tmp_path / "narration.toml").write_text(STOP, encoding="utf-8-sig", newline="\r\n")
    stop = Narration(tmp_path / "stops.py")("calm.write", 5)
    assert (stop.name, stop.highlight) == ("Write", ["s", ("s", 2)])


@pytest.mark.parametrize(
    ("content", "said"),
    [
        (STOP.encode("cp1252"), "is not in UTF-8"),
        (STOP.replace("stored", '"stored"').encode(), "is not valid TOML.*line 3"),
        (STOP.replace("text", "txt").encode(), "has no entry calm.write.text"),
    ],
    ids=["encoding", "quotes", "key"],
)
def test_a_bad_edit_names_the_file_and_the_cause(tmp_path, content, said):
    (tmp_path / "narration.toml").write_bytes(content)
    with pytest.raises(DsvizError, match=f"narration.toml {said}"):
        Narration(tmp_path / "stops.py")("calm.write", 5)


@pytest.mark.parametrize(
    ("entry", "said"),
    [
        ("answer = 4", "has no entry numbers.q.within"),
        ('answer = "four"\nwithin = 0\nhint = "?"', "'q' needs numbers without quotes"),
        ('answer = 4\nwithin = 0\nhint = "?"\nremarks = [8, "twice"]', "remarks as .answer, "),
    ],
)
def test_a_bad_question_names_the_file_and_the_cause(tmp_path, entry, said):
    (tmp_path / "questions.toml").write_text(f"[numbers.q]\n{entry}")
    with pytest.raises(DsvizError, match=f"questions.toml.*{said}"):
        read_questions(tmp_path / "__init__.py")


def test_a_reworded_hint_still_fits_the_same_failures(monkeypatch):
    lab = lab_named("11-consensus")
    situations = read(hint_fit.path_of(lab.slug).with_name("feedback.toml"))["situations"]
    id = min(hint_fit._evidence(lab.slug).keys() & situations.keys())
    monkeypatch.setitem(situations[id], "advice", "Other words.")
    assert hint_fit.key_of(lab, "Other words.") == id


def test_an_incomplete_incident_names_the_file_and_the_entry():
    with pytest.raises(DsvizError, match=r"on_call.toml: causes.slow needs what, .* precedent;"):
        _cause("on_call.toml", "slow", {})
