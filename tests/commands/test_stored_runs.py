"""A run that `hunt --json` stored always opens, and runs only on the model that it was found on."""

import json
from pathlib import Path

import pytest

from dsviz import Scenario
from dsviz.commands.cli import main

pytestmark = pytest.mark.guard


RELEASED = Path(__file__).parents[1] / "released"
FIRST, SECOND = (json.loads((RELEASED / f"found-run-{n}.json").read_bytes())[0] for n in (1, 2))


@pytest.fixture
def replay(tmp_path, capsys):
    def run(content, *options):
        path = tmp_path / "found.json"
        path.write_text(json.dumps(content))
        return main(["replay", str(path), *options]), *capsys.readouterr()

    return run


def changed(result, **fields):
    return result | {"run": result["run"] | fields}


def test_a_run_whose_model_we_have_is_replayed(replay):
    status, out, err = replay([SECOND])
    assert (status, err) == (1, "")
    assert "reads are fresh: violated. Ann read nothing at 151.9 ms" in out


@pytest.mark.parametrize(
    "result", [FIRST, changed(FIRST, version=2, variant="gone"), changed(FIRST, system="paxos")]
)
def test_a_run_whose_model_is_gone_is_shown_and_not_run(result, replay, tmp_path, monkeypatch):
    monkeypatch.delattr(Scenario, "run")
    status, out, err = replay([result], "--save", str(tmp_path / "run.html"))
    assert status == 2
    assert "seed 1, made for seed 4, 300 ms" in out
    assert "r1 crashes at 104.9 ms\n  r1 restarts at 143.5 ms" in out
    assert "Operations of C:\n  Op(f='write', key='x', value='v5', to='k1', at=125.0)" in out
    assert result["sentence"] in out
    assert err.count("\n") == 1
    assert "no longer part of dsviz; commit 75bfdb57 can replay it" in err
    assert not (tmp_path / "run.html").exists()


def test_the_other_runs_of_its_file_are_still_replayed(replay):
    status, out, _ = replay([FIRST, SECOND])
    assert status == 2
    assert FIRST["sentence"] in out
    assert "reads are fresh: violated" in out


def test_a_run_without_its_result_is_shown_too(replay):
    status, out, _ = replay(FIRST["run"])
    assert (status, "r1 crashes" in out, "None" in out.splitlines()[-1]) == (2, True, False)


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"version": 3}, "upgrade dsviz"),
        ({"duration": "long"}, "not a run saved by"),
        ({"operations": 5}, "not a run saved by"),
    ],
)
def test_a_later_or_damaged_run_gets_one_message(fields, message, replay):
    status, out, err = replay([changed(FIRST, **fields)])
    assert (status, out) == (2, "")
    assert message in err


@pytest.mark.parametrize("start", ["", '{"dsviz": 1, "name": '])
def test_deep_nesting_is_refused(tmp_path, capsys, start):
    (tmp_path / "deep.json").write_text(start + "[" * 100_000)
    assert main(["replay", str(tmp_path / "deep.json")]) == 2
    assert len(capsys.readouterr().err.splitlines()) == 1


@pytest.mark.parametrize(
    "words", [["replay"], ["exam", "1", "--title", "T", "--student", "ada", "--secret"]]
)
def test_a_huge_file_is_refused_without_being_read(tmp_path, capsys, monkeypatch, words):
    monkeypatch.chdir(tmp_path)
    with open("huge", "wb") as file:
        file.truncate(5 * 10**9)  # sparse
    assert main([*words, "huge"]) == 2
    assert "is larger than the limit of" in capsys.readouterr().err
