"""What the runs of lab 21 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from dsviz.concepts.time_and_order.lab import _clock_properties as clock
from dsviz.concepts.time_and_order.lab import _feed_properties as feed
from dsviz.grading.kit import Rule
from dsviz.grading.properties import no_errors

# Each group adds to the one before it, as the steps do.
CLOCKS = (
    no_errors,
    clock.timestamps_are_pairs,
    clock.offset_is_limited,
    clock.timestamps_rise,
    clock.timestamps_respect_causality,
    clock.timestamps_follow_wall_clocks,
    clock.counter_starts_again,
    feed.requests_are_answered,
)
FEEDS = (*CLOCKS, feed.posts_are_shown_once, feed.posts_spread)
PROMISES = (
    *CLOCKS,
    feed.posts_are_shown_once,
    feed.feeds_keep_posts,
    feed.delivery_is_causal,
    feed.posts_spread,
)

RULES = {
    clock.PAIRS: Rule(1, "Do you return a tuple, and is the wall clock rounded to an integer?"),
    clock.RISING: Rule(1, "Can a wall clock or a message that is behind set your clock back?"),
    clock.NEAR: Rule(1, "Where does the time come from? Events should only raise the counter."),
    clock.RESET: Rule(1, "What happens to the counter when the wall clock moves the time on?"),
    clock.CAUSAL: Rule(2, "Does the clock move past both parts of every timestamp it receives?"),
    clock.GUARDED: Rule(3, "Compare with the wall clock, and reject only what is too far ahead."),
    clock.RESTARTED: Rule(4, "Was the bound on disk above that timestamp, and was it restored?"),
    clock.JUMPS: Rule(4, "A restart continues from the bound. How far ahead do you set it?"),
    feed.ANSWERS: Rule(4, "A server has to respond without waiting for its clock or its peers."),
    clock.FEW_SYNCS: Rule(5, "Save a bound that lasts for many timestamps.", cost=True),
    feed.ONCE: Rule(6, "A post can arrive twice, and keeps its timestamp wherever it goes."),
    feed.SPREADS: Rule(
        6, "Is the post resent? If it arrived, does its vector let the receiver deliver it?"
    ),
    feed.DELIVERY: Rule(7, "Does the post's vector name all its causes, and do you wait for each?"),
    feed.KEPT: Rule(8, "Is every delivered post synced to disk, and loaded after a restart?"),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}
