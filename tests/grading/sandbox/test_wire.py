"""What crosses between the judge and a node's process, and what is refused there."""

import io

import pytest

from dsviz.grading.sandbox import wire
from dsviz.sim.values import frozen


@pytest.mark.parametrize(
    "value",
    [
        None,
        True,
        0,
        -(10**30),
        1.5,
        float("-inf"),
        "ü\ud800",
        b"\x00\xff",
        bytes(8192),
        b"head" + bytes(4000) + b"middle" + bytes(4000) + b"tail",
        b"\x01\x00" * 4096,
        bytes(100_000),
        (),
        (1, (2, ("x",))),
        {"a": 1, 2: (3,), (4, 5): None},
        {1, "a"},
    ],
)
def test_plain_values_cross_unchanged(value):
    cold = frozen(value)
    back = wire.decode(wire.load(wire.dump(wire.encode(cold))))
    assert back == cold
    assert type(back) is type(cold)


@pytest.mark.parametrize("members", [(0, 8), (8, 0)], ids=str)
def test_a_set_keeps_its_order_although_hashes_collide(members):
    cold = frozen(frozenset(members))
    assert list(wire.decode(wire.load(wire.dump(wire.encode(cold))))) == list(cold)


@pytest.mark.parametrize(
    "data",
    [
        [1],
        {},
        {"t": 1},
        {"t": [1], "d": []},
        {"d": [[1]]},
        {"d": [[{"d": []}, 1, 2]]},
        {"b": "xyz"},
        {"z": [70_000]},
        {"z": ["00", 40_000, 40_000]},
        {"z": [-1, "00"]},
        {"z": ["00", None]},
        {"f": "1"},
        {"f": ["inf"]},
        {"n": ["x; import os", ["a"], [1]]},
        {"n": ["Version", ["class"], [1]]},
        {"n": ["Version", ["a", "b"], [1]]},
        {"c": ["__import__('os')", [], []]},
        {"c": ["C", ["a"] * 100, [1] * 100]},
        {"e": ["", "Colour", "mro()", 1]},
        {"s": [{"d": [[1, {"x": 1}]]}]},
    ],
)
def test_anything_else_is_refused(data):
    with pytest.raises(wire.WireError):
        wire.decode(data)


def test_deep_values_are_refused():
    deep = 1
    for _ in range(100):
        deep = {"t": [deep]}
    with pytest.raises(wire.WireError, match="deeply"):
        wire.decode(deep)


def test_a_short_line_cannot_stand_for_much_memory():
    full = [wire.encode(bytes(wire.MOST_BYTES))] * wire.MOST_ZEROED
    assert len(wire.load_answer(wire.dump(full))) == wire.MOST_ZEROED
    with pytest.raises(wire.WireError, match="too many zeros"):
        wire.load_answer(wire.dump([*full, full[0]]))


def test_nothing_is_refused_that_would_fit_into_a_line_without_counting():
    smallest = wire.LEAST_ZEROS * 2  # characters, if it were written
    assert wire.MOST_ZEROED * smallest > wire.MAX_LINE


@pytest.mark.parametrize("tag", [b'{ "z"', b'{"\\u007a"', b'{\t"\\u007A" '])
def test_zeros_are_limited_however_their_tag_is_spelled(tag):
    def line(count):
        return b"[" + b",".join([tag + b":[65536]}"] * count) + b"]"

    assert wire.decode(wire.load_answer(line(1))[0]) == bytes(65_536)
    with pytest.raises(wire.WireError, match="too many zeros"):
        wire.load_answer(line(wire.MOST_ZEROED + 1))


@pytest.mark.parametrize(
    "value",
    [1.0, True, float("inf"), b"\0" * 9_000, [[1, "é"], {2}], {"a": [1, (2,)]}, [{"a": {3}}]],
    ids=lambda value: repr(value)[:20],
)
def test_values_reach_a_node_unchanged(value):
    sent = (None, frozen(value))
    stream = io.BytesIO(wire.batch([("message", 0, 0.0, 0, None, wire.packed(sent))]) * 2)
    first, second = wire.batches(stream)
    assert first == second
    assert repr(wire.unpacked(first[0][5], lambda name: None)) == repr(sent)
