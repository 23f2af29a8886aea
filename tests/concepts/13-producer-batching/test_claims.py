"""The sizes that lesson 13 quotes."""

import pytest

from dsviz.concepts.producer_batching import laws


def test_the_bytes_on_the_wire():
    assert list(laws.wire_bytes().values()) == pytest.approx([183, 43, 27, 25], rel=0.06)
