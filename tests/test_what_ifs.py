"""Whatever fault a reader adds to a lesson's player, its answer is true. See docs/what-ifs.md."""

import re

import pytest
from what_ifs import (
    DIVES,
    LESSONS,
    accidents,
    broken_promise,
    broken_promises,
    described,
    expectations,
    failures,
    faults_in,
    notebooks_of,
    subjects,
    survivals,
    sweep,
    texts_of,
    visible,
    withdrawals,
)

from dsviz._what_if.notes import notes_of

every_lesson = pytest.mark.parametrize("slug", LESSONS)
everywhere = pytest.mark.parametrize("slug", LESSONS + DIVES)


def assert_no_accident(what_ifs):
    found = [
        f"{described(subject, future, story=False)}\n  {problems}"
        for subject, _, future in what_ifs
        if (problems := accidents(future))
    ]
    assert not found, "\n".join(found[:5])


def assert_all_survive(what_ifs):
    found = [described(one, future) for claim, one, future in what_ifs if failures(claim, future)]
    assert not found, "\n".join(found[:5])


def assert_examples(slug):
    for example in expectations(slug)["example"]:
        subject = subjects(slug)[example["cell"]].with_settings(example.get("settings"))
        faults = faults_in(example.get("faults", ""))
        future = subject.what_if(faults, example.get("seed"), example.get("script", True))
        told = described(subject, future)
        statuses = {verdict.check: verdict.status for verdict in future._what_if.findings}
        assert statuses.items() >= example.get("verdicts", {}).items(), told
        assert not accidents(future), told
        assert not list(broken_promise(slug, future._what_if)), told
        assert [part for part in example.get("shows", ()) if part not in visible(future)] == [], (
            told
        )
        text = " ".join(texts_of(future))
        assert [part for part in example.get("says", ()) if part not in text] == [], told
        assert [part for part in example.get("never_says", ()) if part in text] == [], told


def prose_of(slug):
    cells = (cell for notebook in notebooks_of(slug) for cell in notebook.cells)
    return "\n".join(cell.source for cell in cells if cell.cell_type == "markdown")


@everywhere
def test_every_kind_of_fault(slug):
    assert_examples(slug)
    assert_no_accident(sweep(slug, rounds=1))
    assert_all_survive(survivals(slug, rounds=2))


@pytest.mark.slow
@every_lesson
def test_every_kind_of_fault_at_more_times(slug):
    assert_no_accident(sweep(slug, rounds=3))
    assert_all_survive(survivals(slug, rounds=8))


@everywhere
def test_no_late_fault_takes_damage_back(slug):
    assert "\n".join(withdrawals(slug, rounds=1)) == ""


@everywhere
def test_a_promised_repair_withstands_the_same_faults(slug):
    assert "\n".join(broken_promises(slug, rounds=8)) == ""
    for subject in subjects(slug).values():
        for repair in notes_of(subject.scenario).repairs:
            assert not re.search(r"\b(repair|prevent|fixe?)s? (this|it)\b", repair.text)
            assert bool(repair.promise) == bool(repair.players), repair.text


@every_lesson
def test_the_claims_are_quoted_from_the_lesson(slug):
    claims, text = expectations(slug)["survives"], prose_of(slug).replace("*", "")
    assert claims
    assert [claim["quote"] for claim in claims if claim["quote"] not in text] == []


@every_lesson
def test_a_true_violation_is_among_the_examples(slug):
    verdicts = [example.get("verdicts", {}) for example in expectations(slug)["example"]]
    assert any("violated" in one.values() for one in verdicts)


@every_lesson
def test_a_repair_names_a_section_or_a_lesson_that_exists(slug):
    repairs = {n.text for one in subjects(slug).values() for n in notes_of(one.scenario).repairs}
    headings = re.findall(r"^#+ (?:\d\. )?(.*)", prose_of(slug).replace("`", ""), re.MULTILINE)
    for text in repairs:
        sections, lessons = re.findall("“(.*?)”", text), re.findall(r"[Ll]esson (\d\d)", text)
        assert sections or lessons, text
        assert set(sections) <= set(headings), text
        assert set(lessons) <= {lesson[:2] for lesson in LESSONS}, text


def test_the_sweep_notices_a_handler_that_raises(monkeypatch):
    subject = subjects("12-producer-acks")["idea-watch"]
    monkeypatch.setattr(type(subject.scenario.nodes["ctl"]), "candidates", lambda self: 1 / 0)
    (found,) = accidents(subject.what_if(faults_in('Crash("b1", at=33.3)')))
    assert "ZeroDivisionError" in found


def test_the_sweep_notices_a_design_that_does_not_survive():
    acks_1 = subjects("12-producer-acks")["e1-watch"]
    assert failures({}, acks_1.what_if(faults_in('Pause("b3", at=50, duration=10)')))
