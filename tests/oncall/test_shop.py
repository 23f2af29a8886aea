"""The incidents on real servers as data, and the parts of the command that need no server."""

import re
from collections import Counter
from pathlib import Path

import pytest
from bs4 import BeautifulSoup

from dsviz.commands.cli import main
from dsviz.engines.kafka import _tools, install
from dsviz.oncall._shop import command, debrief
from dsviz.oncall._shop.catalog import SYSTEMS, choose, filled, incidents
from dsviz.oncall._shop.systems import etcd, kafka, postgres, valkey
from dsviz.web.pages import prose

ROOT = Path(__file__).parents[2]
every_incident = pytest.mark.parametrize("incident", incidents().values(), ids=incidents())


def test_each_system_has_incidents_that_share_a_page():
    assert len(incidents()) >= 12
    pages = Counter((one.system.name, one.page["title"]) for one in incidents().values())
    assert {system for (system, _), count in pages.items() if count > 1} == set(SYSTEMS)


@every_incident
def test_an_incident_is_complete(incident):
    system = incident.system
    assert len(incident.hints) == 3
    assert incident.source["url"].startswith("https://")
    assert (ROOT / "course" / f"{incident.lesson}.ipynb").is_file()
    assert tuple(system.requests) == system.code.Client.REQUESTS
    assert set(incident.page["symptoms"]) <= {*system.requests, *system.gauges}


def is_recording_of(template, recorded):
    pattern = ".+".join(map(re.escape, re.split(r"\{\w+\}", template.strip())))
    return re.fullmatch(pattern, recorded) is not None


@every_incident
def test_the_debrief_was_recorded_with_todays_commands(incident):
    recording = debrief.recordings()[incident.id]
    for step, (typed, _) in zip(incident.repair, recording["steps"], strict=True):
        assert is_recording_of(step["run"], typed), "run python -m dsviz.oncall._shop.record"
    assert recording["check"].startswith("RESOLVED")
    assert "/tmp" not in debrief.as_text(incident)


def test_an_edited_command_does_not_match_its_recording():
    assert is_recording_of("kill {pid}", "kill 12")
    assert not is_recording_of("kill -9 {pid}", "kill 12")


def test_a_template_keeps_the_braces_that_are_not_its_own():
    assert filled("get cart:{east} ${x[1]} {port}", {"port": 7}) == "get cart:{east} ${x[1]} 7"


def test_the_list_names_no_cause(capsys):
    assert main(["oncall", "--list"]) == 0
    lines = capsys.readouterr().out.splitlines()
    rows = [line.removesuffix("  (solved)").split(maxsplit=1) for line in lines]
    assert rows == [[one.id, one.page["title"]] for one in incidents().values()]


def test_a_named_incident_is_the_same_for_everyone():
    assert {choose(" Postgres-6")[1] for _ in range(20)} == {0}


def test_a_random_incident_is_unsolved_and_can_run_here(monkeypatch):
    for system in (etcd, kafka, postgres):
        monkeypatch.setattr(system, "problem", lambda: "it is missing")
    monkeypatch.setattr(valkey, "problem", lambda: None)
    solved = {incidents()[id].key for id in ("valkey-1", "valkey-3")}
    assert {choose(wanted, solved)[0].id for wanted in ("", "Redis") * 10} == {"valkey-2"}


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["mysql"], "there is no incident or system 'mysql': choose"),
        (["postgres-99"], "oncall --list"),
        (["kafka", "--debrief"], "--debrief needs an incident"),
        (["etcd"], "set DSVIZ_ETCD to the path of etcd"),
    ],
)
def test_what_cannot_be_done_gets_one_sentence(words, message, monkeypatch, capsys):
    monkeypatch.setenv("DSVIZ_ETCD", "/no/such/etcd")
    assert main(["oncall", *words]) == 2
    error = capsys.readouterr().err
    assert message in error
    assert error.count("\n") == 1


def test_windows_is_pointed_to_wsl_and_still_has_the_debriefs(monkeypatch, capsys):
    unsupported = command.unsupported
    monkeypatch.setattr(command, "unsupported", lambda: unsupported("nt"))
    assert main(["oncall"]) == 2
    assert "WSL 2" in capsys.readouterr().err
    assert main(["oncall", "postgres-1", "--debrief"]) == 0
    assert "pg_terminate_backend" in capsys.readouterr().out


def test_an_earlier_installation_of_kafka_gets_the_tools(monkeypatch, tmp_path):
    (tmp_path / "jars").mkdir()
    monkeypatch.setattr(install, "installed", lambda: tmp_path)
    monkeypatch.setattr(install, "java_problem", lambda: None)
    monkeypatch.setattr(kafka, "available", lambda: None)
    assert kafka.problem().endswith("run dsviz engines install kafka")

    def fetch(folder, wanted):
        for jar in wanted:
            (folder / "jars" / jar.file).touch()

    monkeypatch.setattr(install, "_fetch", fetch)
    assert main(["engines", "install", "kafka"]) == 0
    assert kafka.problem() is None
    assert _tools.tool_jars()[0].name.endswith(f":{install.release()}")


@every_incident
def test_the_web_edition_shows_each_command_and_its_output_unchanged(incident):
    fold = BeautifulSoup(prose(debrief.as_markdown(incident)), "html.parser").details
    shown = [block.text.split() for block in fold("pre")]
    steps = debrief.recordings()[incident.id]["steps"]
    assert shown[:-1] == [f"$ {typed} {output}".split() for typed, output in steps]
    assert incident.cause not in fold.summary.text
    assert fold("a")[-1]["href"] == f"../{incident.lesson}.html"
