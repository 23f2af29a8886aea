"""`dsviz hunt` runs each lesson's own classes, and finds a failure in every broken variant."""

import pytest

from dsviz import hunt
from dsviz.concepts import name_of, part
from dsviz.concepts._targets import targets
from dsviz.content import lessons
from dsviz.widgets.adversary import challenge

VARIANTS = [
    pytest.param(target, id=f"{slug}-{target.variant}")
    for slug in lessons()
    for target in targets(name_of(slug))
]


def runs_the_lessons_code(scenario, concept):
    classes = {base for node in scenario.nodes.values() for base in type(node).__mro__}
    return f"dsviz.concepts.{concept}.system" in {one.__module__ for one in classes}


@pytest.mark.parametrize("target", VARIANTS)
def test_only_the_correct_variants_survive_their_hunt(target):
    assert runs_the_lessons_code(target.make(0), target.system)
    safe = getattr(part(target.system, "_hunts"), "SAFE", ())
    is_correct = target.variant.startswith("correct") or target.variant in safe
    result = hunt(target.make, range(40 if is_correct else 200), target.schedules)
    assert bool(result) != is_correct, result


@pytest.mark.parametrize("slug", lessons())
def test_the_adversary_attacks_the_lessons_code(slug):
    given = challenge(slug)
    assert runs_the_lessons_code(given.scenario, name_of(slug))
    assert runs_the_lessons_code(given.fixed, name_of(slug))
