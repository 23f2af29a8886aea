"""`delete` in the key-value model. The comparisons with brute force also generate it."""

import pytest

from dsviz.check.linearizability import linearizable
from dsviz.check.models import key_value
from dsviz.errors import DsvizError
from dsviz.trace._history import Operation

PUT = ("put", 0, None)


def history(*operations):
    """Return (name, value, result) triples one after the other. The result "?" is a timeout."""
    return [
        Operation(i, f"c{i}", f, "x", value, 2 * i, None, "info", None)
        if result == "?"
        else Operation(i, f"c{i}", f, "x", value, 2 * i, 2 * i + 1, "ok", result)
        for i, (f, value, result) in enumerate(operations)
    ]


@pytest.mark.parametrize("model", [None, key_value("")], ids=["inferred", "missing is empty"])
@pytest.mark.parametrize(
    ("operations", "status"),
    [
        ([PUT, ("delete", None, True), ("get", None, None), ("delete", None, False)], "ok"),
        ([PUT, ("delete", None, None), ("cas", (None, 1), True)], "ok"),
        ([PUT, ("delete", None, "?"), ("get", None, 0), ("get", None, None)], "ok"),
        ([PUT, ("delete", None, "?"), ("get", None, None), ("get", None, 0)], "violated"),
        ([PUT, ("delete", None, True), ("get", None, 0)], "violated"),
        ([PUT, ("delete", None, False)], "violated"),
    ],
)
def test_a_delete_makes_the_key_missing(operations, status, model):
    assert linearizable(history(*operations), model).status == status


def test_only_one_of_two_deletes_finds_the_key():
    verdict = linearizable(history(PUT, ("delete", None, True), ("delete", None, True)))
    assert "c1 delete x (existed); c2 delete x (existed)" in verdict.sentence


def test_a_delete_has_no_value():
    with pytest.raises(DsvizError, match="a delete takes no value"):
        linearizable(history(("delete", 1, True)))
