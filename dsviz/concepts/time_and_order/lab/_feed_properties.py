"""What lab 21 requires of the feeds that reads return."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.time_and_order.lab._cluster import SETTLED
from dsviz.concepts.time_and_order.lab._requests import Request, requests, successful
from dsviz.trace import Trace

DEADLINE = 50.0  # ms from the arrival of a request to its response

ONCE = "each post is shown once, unchanged"
ANSWERS = "every request is answered"
DELIVERY = "causal delivery"
SPREADS = "every post reaches every feed"
KEPT = "a feed never loses a post"


def _reads(trace: Trace) -> list[Request]:
    return [request for request in successful(trace) if request.text is None]


def _known_before(request: Request) -> list[str]:
    """Return the posts that the server had shown or acknowledged when the request arrived."""
    return list(dict.fromkeys(text for one in request.earlier for text in one.texts))


def posts_are_shown_once(trace: Trace) -> Verdict:
    """Check that a feed has only accepted posts, once each and as they were acknowledged."""
    writes = {
        one.text: one for one in requests(trace) if one.is_write and not one.last.sends("fail")
    }
    for read in _reads(trace):
        texts = read.texts
        for timestamp, server, text in read.feed:
            write = writes.get(text)
            if write is None:
                return read.violates(ONCE, f"with “{text}”, which no server has accepted")
            if texts.count(text) > 1:
                return read.violates(ONCE, f"with {texts.count(text)} copies of “{text}”")
            if write.response and (timestamp, server) != (write.timestamp, write.server):
                but = f"with “{text}” as {timestamp} from {server}, but it was"
                said = f"{but} acknowledged by {write.server} as {write.timestamp}"
                return read.violates(ONCE, said)
    return Verdict(ONCE, "ok", "Every post is shown once, with its own timestamp.")


def delivery_is_causal(trace: Trace) -> Verdict:
    """Check that a feed with a post also has what the post's server had before it."""
    causes = {one.text: (one.server, _known_before(one)) for one in requests(trace) if one.is_write}
    for read in _reads(trace):
        texts = read.texts
        for text in texts:
            server, needed = causes.get(text, ("", []))
            for missing in (one for one in needed if one not in texts):
                but = f"with “{text}” but without “{missing}”, which server {server} had before it"
                return read.violates(DELIVERY, but)
    return Verdict(DELIVERY, "ok", "No post was shown without the posts that it depends on.")


def feeds_keep_posts(trace: Trace) -> Verdict:
    """Check that a server still shows every post that it has shown or acknowledged."""
    for read in _reads(trace):
        texts = read.texts
        for missing in (one for one in _known_before(read) if one not in texts):
            but = f"without “{missing}”, which it had already shown or acknowledged"
            return read.violates(KEPT, but)
    return Verdict(KEPT, "ok", "No feed lost a post.")


def posts_spread(trace: Trace) -> Verdict:
    """Check that, some time after the last fault, a read has the posts of every running server."""
    calm = max((event.time for event in trace.select(("fault", "heal"))), default=0.0)
    running = {event.node: event.what == "start" for event in trace.select(("start", "crash"))}
    sources = [one for one in successful(trace) if running[one.server]]
    for read in _reads(trace):
        due, texts = read.arrival.time - SETTLED, read.texts
        for source in (one for one in sources if max(calm, one.last.time) <= due):
            for missing in (text for text in source.texts if text not in texts):
                since = f"server {source.server} has had since {source.last.time:,.0f} ms"
                return read.violates(SPREADS, f"without “{missing}”, which {since}")
    return Verdict(SPREADS, "ok", "Every post reached every feed in time.")


def requests_are_answered(trace: Trace) -> Verdict:
    """Check that a server responds in time, unless it stops or the run ends first."""
    crashes = trace.select("crash")
    for request in requests(trace):
        arrived = request.arrival.time
        due = arrived + DEADLINE
        stopped = any(e.node == request.server and arrived <= e.time <= due for e in crashes)
        late = request.response is None or request.response.time > due
        if late and not stopped and due <= trace.duration:
            but = f"but did not respond within {DEADLINE:.0f} ms"
            return request.arrival.violates(ANSWERS, "received a request", but)
    return Verdict(ANSWERS, "ok", "Every request was answered in time.")
