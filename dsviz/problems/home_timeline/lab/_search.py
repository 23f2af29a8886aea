"""The timeline's guarantees, and the searches for a run that breaks one."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from dsviz.grading._search import long_outages, long_runs, odd_values
from dsviz.grading.properties import no_errors
from dsviz.problems._faults import fault_model, search
from dsviz.problems._properties import (
    Violations,
    acknowledged,
    answered,
    began,
    calm_since,
    guarantee,
    requests,
    requests_complete,
    servers_have_no_disk,
)
from dsviz.problems.home_timeline.lab._workloads import (
    PAGE,
    STALE_MS,
    friends,
    namesakes,
    rising_star,
    rivals,
)
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def _read(op: Operation) -> str:
    shown = list(op.result) if isinstance(op.result, tuple) else op.result
    return f"the timeline that {op.key} asked for at {began(op):,.0f} ms was {shown!r:.80}"


def _is_page(value: object) -> bool:
    return isinstance(value, tuple | list) and all(isinstance(id, int) for id in value)


def _follows(trace: Trace) -> dict[tuple[str, str], Operation]:
    return {(op.key, op.value): op for op in requests(trace, "follow")}


def _omitted(trace: Trace) -> Iterator[tuple[Operation, Operation]]:
    """Yield each timeline with each post that it lacks, unless it is full of newer ones."""
    posts = answered(trace, "post")
    for op in answered(trace, "timeline"):
        if _is_page(op.result):
            oldest = min(op.result) if len(op.result) >= PAGE else -1
            for post in posts:
                if post.value > oldest and post.value not in op.result:
                    yield op, post


@guarantee("timelines are valid")
def timelines_are_valid(trace: Trace) -> Violations:
    posts, follows = {op.value: op for op in requests(trace, "post")}, _follows(trace)
    for op in answered(trace, "timeline"):
        if not _is_page(op.result) or len(op.result) > PAGE:
            yield f"{_read(op)}, which is not a list of at most {PAGE} post ids", op
        elif len(set(op.result)) < len(op.result):
            yield f"{_read(op)}, which shows a post twice", op
        elif list(op.result) != sorted(op.result, reverse=True):
            yield f"{_read(op)}, which is not in order from newest to oldest", op
        else:
            for id in op.result:
                if id not in posts or began(posts[id]) > acknowledged(op):
                    yield f"{_read(op)}, but no user had submitted post {id}", op
                elif (author := posts[id].key) != op.key:
                    follow = follows.get((op.key, author))
                    if follow is None or began(follow) > acknowledged(op):
                        why = f"post {id} is by {author}, whom {op.key} did not follow"
                        yield f"{_read(op)}, but {why}", posts[id], op


@guarantee("own posts appear at once")
def own_posts_appear(trace: Trace) -> Violations:
    for op, post in _omitted(trace):
        if post.key == op.key and (at := acknowledged(post)) < began(op):
            why = f"their own post {post.value} was acknowledged at {at:,.0f} ms"
            yield f"{_read(op)}, although {why}", post, op


@guarantee("posts reach followers")
def posts_reach_followers(trace: Trace) -> Violations:
    calm, follows = calm_since(trace), _follows(trace)
    for op, post in _omitted(trace):
        follow, at = follows.get((op.key, post.key)), acknowledged(post)
        if follow and acknowledged(follow) < began(post) and began(op) >= max(at, calm) + STALE_MS:
            why = f"they follow {post.key}, whose post {post.value} was acknowledged"
            yield f"{_read(op)}, although {why} at {at:,.0f} ms", follow, post, op


GUARANTEES = (
    no_errors,
    servers_have_no_disk,
    timelines_are_valid,
    own_posts_appear,
    posts_reach_followers,
    requests_complete,
)
MODEL = fault_model()
_FRIENDS = search("friends", friends, MODEL, GUARANTEES, runs=400)
SEARCHES = (
    _FRIENDS,
    search("a rising star", rising_star, MODEL, GUARANTEES, runs=100),
    odd_values(_FRIENDS, 30, cluster=partial(namesakes, 5)),
    long_runs(_FRIENDS, 10, partial(namesakes, 120), bursts=False),
    replace(search("rivals", rivals, MODEL, GUARANTEES, runs=60), probes=("timeline",)),
    long_outages(_FRIENDS, 15),
)
