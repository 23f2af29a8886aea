"""The partitioners of lesson 14 against what Kafka publishes of its own."""

import pytest

from dsviz.concepts.topic_partitioning.partitioners import java, murmur2

# UtilsTest.testMurmur2 of Kafka's clients.
PUBLISHED = {
    "21": -973932308,
    "foobar": -790332482,
    "a-little-bit-long-string": -985981536,
    "a-little-bit-longer-string": -1486304829,
    "lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8": -58897971,
    "abc": 479470107,
}


@pytest.mark.parametrize(("key", "expected"), PUBLISHED.items())
def test_murmur2_has_the_published_values(key, expected):
    assert murmur2(key.encode()) == expected
    assert java(key, 12) == (expected & 0x7FFFFFFF) % 12


def test_the_sign_is_masked_and_not_turned():
    assert [java("21", count) for count in (4, 6, 8, 12)] == [0, 0, 4, 0]
    assert [java("foobar", count) for count in (4, 6, 8, 12)] == [2, 0, 6, 6]
