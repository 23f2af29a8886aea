"""What users saved from the lessons of a release shows the same runs as it did then."""

import json
import subprocess
import sys

import pytest
from labtools import ROOT

from dsviz import Crash, DsvizError, adversary
from dsviz.commands.replay import recalled
from dsviz.concepts._targets import targets

RELEASED = ROOT / "tests" / "released"
#: d798838 has only the addresses.
RECORDED = {
    one: json.loads((RELEASED / f"lessons-{one}.json").read_text(encoding="utf-8"))
    for one in (
        "5eb8cae",
        "d798838",
        "13901e9",
        "b866c33c",
        "62c91224",
        "ab59f6c4",
        "8300e5bd",
        "748643d1",
        "fc513375",
        "c7889839",
    )
}
LESSONS = RECORDED["5eb8cae"]
#: The lessons whose old code CI runs. Add a lesson when you rewrite it.
QUICK = {
    "13901e9": ("04", "07", "11", "16", "17", "18", "19", "20"),
    "b866c33c": ("04",),
    "62c91224": ("10",),
    "ab59f6c4": ("03",),
    "8300e5bd": ("05",),
    "748643d1": ("23",),
    "fc513375": ("24",),
    "c7889839": ("15",),
}
HUNTS = json.loads((RELEASED / "hunts-version1.json").read_text(encoding="utf-8"))


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def printed_by(program, *arguments):
    command = [sys.executable, ROOT / "tests" / program, *arguments]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def lessons_of(release, quick=""):
    """Return a case for each lesson. Those that do not start with `quick` are slow."""
    return [
        pytest.param(release, slug, marks=() if slug.startswith(quick) else pytest.mark.slow)
        for slug in RECORDED[release]
    ]


@pytest.mark.parametrize(
    ("release", "slug"),
    lessons_of("5eb8cae") + [case for one in QUICK for case in lessons_of(one, QUICK[one])],
)
def test_the_released_lesson_has_the_same_results(release, slug):
    found = printed_by("released_lessons.py", release, slug)
    released = RECORDED[release][slug]
    assert (found["outcomes"], found["players"]) == (released["outcomes"], released["players"])
    for id, verdicts in released["verdicts"].items():
        assert found["verdicts"][id].startswith(verdicts), id  # a check may have been added


@pytest.mark.parametrize("slug", sorted({slug for one in RECORDED.values() for slug in one}))
def test_todays_page_keeps_every_address_and_highlights_every_stop(slug):
    found = printed_by("lesson_players.py", slug)
    for released in (one[slug]["players"] for one in RECORDED.values() if slug in one):
        assert {id: found["players"].get(id) for id in released} == released
    assert found["stops"]
    assert [name for name, is_highlighted in found["stops"] if not is_highlighted] == []


@pytest.mark.parametrize("slug", LESSONS)
def test_a_link_to_a_solved_challenge_still_wins(slug):
    link, player = LESSONS[slug]["link"], adversary(slug)
    todays = player.link
    assert adversary(slug, link=link).broken
    player.follow(link)
    assert player.broken
    player.follow(todays)
    assert player.scenario.name.endswith("v2")


@pytest.mark.parametrize(
    ("release", "slug"),
    lessons_of("13901e9")
    + lessons_of("b866c33c", "04")
    + lessons_of("62c91224", "08")
    + lessons_of("ab59f6c4", "03")
    + lessons_of("8300e5bd", "05")
    + lessons_of("748643d1", "23")
    + lessons_of("fc513375", "24")
    + lessons_of("c7889839", "15"),
)
def test_a_link_to_a_challenge_of_version_2_still_wins(release, slug):
    player = adversary(slug, link=RECORDED[release][slug]["link"])
    # Before 62c91224, this challenge called a write lost that was only late.
    if slug == "08-leader-follower-replication" and release in ("13901e9", "b866c33c"):
        assert player.faults
        assert player.verdicts[0].ok
    else:
        assert player.broken


def test_an_old_link_does_not_replace_the_learners_own_faults():
    player, fault = adversary("04-quorum"), Crash("r1", at=50)
    player.inject(fault)
    with pytest.raises(DsvizError, match="another version of the challenge"):
        player.follow(LESSONS["04-quorum"]["link"])
    assert player.faults == (fault,)


def test_a_star_import_includes_the_withdrawn_names():
    names = {}
    exec("from dsviz.concepts.database_sharding.placement import *", names)
    assert {"jump_hash", "number"} <= set(names)


def saved_run(system, variant, scenario):
    about = {"system": system, "variant": variant, "made_for": 1, "seed": 1, "operations": {}}
    return about | {"duration": scenario.duration, "faults": [f.to_dict() for f in scenario.faults]}


@pytest.mark.parametrize("system", HUNTS)
def test_a_found_run_without_a_version_replays_on_its_own_model(system):
    for variant, digest in HUNTS[system].items():
        assert targets(system, variant)  # as in `dsviz hunt SYSTEM --variant VARIANT`
        (target,) = targets(system, variant, 1)
        scenario, seed = recalled(saved_run(system, variant, target.make(1)))
        assert scenario.run(seed).digest().startswith(digest), variant


def test_a_found_run_from_a_later_release_is_refused():
    with pytest.raises(DsvizError, match="upgrade dsviz"):
        recalled({"system": "quorum", "variant": "inversion", "version": 3})
