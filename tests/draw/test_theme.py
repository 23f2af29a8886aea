"""The one visual language: contrast in both themes, and no colour named elsewhere."""

from __future__ import annotations

import re
from itertools import product
from pathlib import Path

import pytest

from dsviz.draw._icon_paths import ICONS
from dsviz.draw._icons import ICON_OF_WORD
from dsviz.draw.theme import (
    FAULT_ICONS,
    KIND_COLOURS,
    MEANINGS,
    TOKENS,
    contrast,
    kind_styles,
)
from dsviz.sim.faults import FAULTS

PACKAGE = Path(__file__).parents[2] / "dsviz"
MARKS = sorted({*KIND_COLOURS, *MEANINGS.values(), "ink", "edge", "down", "teal"})
TEXTS = sorted({*KIND_COLOURS, *MEANINGS.values(), "ink", "soft"})
GROUNDS = ["background", "panel"]
FILLS = ["fill_node", "fill_active", "fill_changed", "fill_alarm"]


def test_contrast_is_that_of_wcag():
    assert contrast("#000000", "#ffffff") == pytest.approx(21)
    assert contrast("#777777", "#ffffff") == pytest.approx(4.48, abs=0.01)


@pytest.mark.parametrize("mode", TOKENS)
@pytest.mark.parametrize(("mark", "ground"), [*product(MARKS, GROUNDS + FILLS)])
def test_marks_stand_out(mode, mark, ground):
    assert contrast(TOKENS[mode][mark], TOKENS[mode][ground]) >= 3


@pytest.mark.parametrize("mode", TOKENS)
@pytest.mark.parametrize(("text", "ground"), [*product(TEXTS, GROUNDS)])
def test_text_can_be_read(mode, text, ground):
    assert contrast(TOKENS[mode][text], TOKENS[mode][ground]) >= 4.5


@pytest.mark.parametrize("mode", TOKENS)
@pytest.mark.parametrize(
    ("text", "fill"),
    [
        *product(["ink"], FILLS),  # names inside nodes
        ("blue", "fill_active"),  # the chosen tab
        *product(["vermilion", "amber", "purple"], ["fill_alarm"]),  # chips
        ("vermilion", "fill_changed"),
    ],
)
def test_text_on_fills_can_be_read(mode, text, fill):
    assert contrast(TOKENS[mode][text], TOKENS[mode][fill]) >= 4.5


def turned_over(colour):
    """A colour as `pictures.css` shows it on a dark page: filter effects of the W3C, in sRGB."""
    share = 0.93  # of invert()
    rgb = [int(colour[i : i + 2], 16) for i in (1, 3, 5)]
    inverted = [value * (1 - share) + (255 - value) * share for value in rgb]
    grey = 0.213 * inverted[0] + 0.715 * inverted[1] + 0.072 * inverted[2]
    turned = (min(255, max(0, round(2 * grey - value))) for value in inverted)  # by 180 degrees
    return "#" + "".join(f"{value:02x}" for value in turned)


def test_charts_can_be_read_when_they_are_turned_over_for_a_dark_page():
    rule = (PACKAGE / "widgets" / "pictures.css").read_text(encoding="utf-8")
    assert "filter: invert(0.93) hue-rotate(180deg);" in rule
    light, ground = TOKENS["light"], turned_over(TOKENS["light"]["background"])
    assert contrast(ground, TOKENS["dark"]["background"]) < 1.1
    assert all(contrast(turned_over(light[mark]), ground) >= 3 for mark in MARKS)
    assert all(contrast(turned_over(light[text]), ground) >= 4.5 for text in TEXTS)


def test_both_themes_have_the_same_tokens():
    assert TOKENS["light"].keys() == TOKENS["dark"].keys()


def test_no_other_file_names_a_colour():
    hexadecimal = re.compile(r"#(?:[0-9a-fA-F]{3,4}|[0-9a-fA-F]{6}|[0-9a-fA-F]{8})\b")
    function = re.compile(r"\b(?:rgba?|hsla?|oklch)\(")
    found = [
        f"{path.relative_to(PACKAGE)}: {match.group()}"
        for folder in ("draw", "widgets")
        for path in sorted((PACKAGE / folder).iterdir())
        if path.suffix in (".py", ".js", ".css") and path.name != "theme.py"
        for pattern in (hexadecimal, function)
        for match in pattern.finditer(path.read_text(encoding="utf-8"))
    ]
    assert found == []


def test_a_reply_has_the_colour_of_its_request_and_another_dash():
    styles = kind_styles([("read", ""), ("value", "read"), ("store", ""), ("late", True)])
    assert styles["value"].colour == styles["read"].colour != styles["store"].colour
    assert styles["value"].dash != styles["read"].dash
    assert styles["late"].dash == styles["value"].dash


def test_no_two_faults_share_a_glyph_nor_has_one_that_of_unsynced_writes():
    assert len({"disk", *FAULT_ICONS.values()}) == len(FAULT_ICONS) + 1


def test_every_role_has_a_shape_and_every_fault_an_icon():
    assert set(ICON_OF_WORD.values()) == set(ICONS)
    drawn = (PACKAGE / "widgets" / "player_parts" / "icons.js").read_text(encoding="utf-8")
    for fault in FAULTS:
        assert fault in FAULT_ICONS, f"{fault} needs an icon in draw/theme.py"
        assert f"  {FAULT_ICONS[fault]}: " in drawn
