"""Hints of lab 16 about members: what they work on, commit, keep and give back."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.consumer_groups.lab._history import partitions_of
from dsviz.content._wording import feedback_text
from dsviz.withdrawn.concepts.consumer_groups._lab._hint_facts import Story, hint

_TEXT = feedback_text(__file__)


@hint("commits what it has fetched", _TEXT.hint("commits-what-fetched"), "own partitions")
def fetched(_story: Story, verdict: Verdict) -> str | None:
    return "" if " committed offset " in verdict.sentence else None


@hint("obeys old messages", _TEXT.hint("obeys-old-messages"), "own partitions", "goes on")
def old_assignment(story: Story, _verdict: Verdict) -> str | None:
    """An assignment came that is not newer than what its member had heard of."""
    newest: dict[str, int] = {}
    found = None
    for act in story.found("got", "assign"):
        who, g = act.node, act.msg.generation
        if g <= newest.get(who, 0) and (story.act is None or who == story.act.node):
            found = (
                f"an assignment of generation {g} came to {who} at {act.time:,.0f} ms, when it had "
                f"already seen generation {newest[who]}"
            )
        newest[who] = max(newest.get(who, 0), g)
    return found


@hint("takes back what it gave", _TEXT.hint("takes-back-what-gave"), "own partitions")
def taken_back(story: Story, _verdict: Verdict) -> str | None:
    """The assignment of a generation came after a request of that generation."""
    act = story.act
    if act is None or act.msg.kind != "effect":
        return None
    p, given = act.msg.partition, story.found("got", "assign", dst=act.node)
    for back in story.found("sent", "revoked", src=act.node):
        g = back.msg.generation
        came = next((a for a in given if a.msg.generation == g), None)
        if (
            came
            and came.time > back.time
            and p in partitions_of(back.msg)
            and p in came.msg.offsets
        ):
            when = f"{came.time:,.0f} ms, after the request to revoke it"
            return f"the assignment of generation {g} came at {when}"
    return None


@hint(
    "takes back what a repeated assignment lists",
    _TEXT.hint("takes-back-what-repeated-assignment-lists"),
    "own partitions",
)
def _repeated_assignment(story: Story, verdict: Verdict) -> str | None:
    """The member fetched a revoked partition again after an assignment that was not new."""
    act = story.act
    if act is None or "had revoked it" not in verdict.sentence:
        return None
    p = act.msg.partition
    back = [a for a in story.found("sent", "revoked", src=act.node) if p in partitions_of(a.msg)][
        -1
    ]
    for late in story.found("got", "assign", back.time, dst=act.node):
        fetches = story.found("sent", "fetch", late.time, src=act.node)
        seen = [a.msg.generation for a in story.found("got", "assign", 0, back.time, dst=act.node)]
        if late.msg.generation in seen and any(p in a.msg.positions for a in fetches):
            return f"an old assignment with p{p} arrived at {late.time:,.0f} ms"
    return None


@hint("takes records of the past", _TEXT.hint("takes-records-of-past"), "own partitions")
def old_records(story: Story, _verdict: Verdict) -> str | None:
    """The record came when the partition had been given back."""
    act = story.act
    if act is None or act.msg.kind != "effect":
        return None
    p, offset = act.msg.partition, act.msg.offset
    gone = [a for a in story.found("sent", "revoked", src=act.node) if p in partitions_of(a.msg)]
    for come in story.found("got", "records", dst=act.node):
        brought = any(q == p and first <= offset < first + n for q, first, n in come.msg.found)
        if brought and gone and come.time >= gone[0].time:
            return f"records from an earlier fetch arrived at {come.time:,.0f} ms"
    return None


@hint("goes on outside", _TEXT.hint("goes-on-outside"), "own partitions")
def goes_on_outside(story: Story, verdict: Verdict) -> str | None:
    """It had been told that the group had gone on."""
    if "it had been removed" in verdict.sentence:
        return ""
    act = story.act
    if act is None or act.msg.kind != "effect" or " was next" not in verdict.sentence:
        return None
    out = story.found("got", "unknown", dst=act.node)
    if not out:
        return None
    return f"it had been told at {out[-1].time:,.0f} ms that it had been removed, and rejoined"


@hint("works on", _TEXT.hint("works-on"), "own partitions")
def works_on(_story: Story, verdict: Verdict) -> str | None:
    """It worked on what it had given back, or lost."""
    gone = ("had revoked it", "had lost it in an assignment")
    return "" if any(words in verdict.sentence for words in gone) else None


@hint("starts over", _TEXT.hint("starts-over"), "own partitions", "goes on")
def starts_over(story: Story, verdict: Verdict) -> str | None:
    """A new assignment made it begin anew with a partition that it kept."""
    act = story.act
    if act is None or not (" was next" in verdict.sentence or "processed by" in verdict.sentence):
        return None
    p = act.msg.partition
    given = [a for a in story.found("got", "assign", dst=act.node) if p in a.msg.offsets]
    back = [a for a in story.found("sent", "revoked", src=act.node) if p in partitions_of(a.msg)]
    if len(given) < 2 or (back and back[-1].time > given[-2].time):
        return None
    if given[-1].msg.offsets[p] > act.msg.offset:
        return None
    return (
        f"{act.node} was told at {given[-1].time:,.0f} ms that p{p} is committed up to "
        f"{given[-1].msg.offsets[p]}, and had held it all the time"
    )


@hint("generation", _TEXT.hint("generation"), "own partitions")
def wrong_generation(_story: Story, verdict: Verdict) -> str | None:
    return "" if " instead of " in verdict.sentence else None


@hint("begins elsewhere", _TEXT.hint("begins-elsewhere"), "own partitions")
def begins_elsewhere(_story: Story, _verdict: Verdict) -> str | None:
    return ""


@hint(
    "gives back before it commits", _TEXT.hint("gives-back-before-commits"), "hands over", "goes on"
)
def commits_later(story: Story, verdict: Verdict) -> str | None:
    """What was done of a partition was not committed when it was given back."""
    if verdict.check == "hands over":
        return "" if " committed " in verdict.sentence else None
    act = story.act
    if act is None or "processed by" not in verdict.sentence:
        return None
    p = act.msg.partition
    back = [a for a in story.found("sent", "revoked") if p in partitions_of(a.msg)]
    place = story.acts.index(back[-1]) if back else 0
    said = [a.msg for a in story.acts[:place] if a.what == "sent" and a.node == back[-1].node]
    done = [msg.offset + 1 for msg in said if msg.kind == "effect" and msg.partition == p]
    kept = [msg.offset for msg in said if msg.kind == "commit" and msg.partition == p]
    if not done or kept[-1:] >= done[-1:]:
        return None
    return (
        f"{back[-1].node} revoked p{p} at {back[-1].time:,.0f} ms, processed up to {done[-1]} "
        f"and committed up to {kept[-1] if kept else 0}"
    )


@hint("does not confirm", _TEXT.hint("does-not-confirm"), "hands over")
def silent(_story: Story, _verdict: Verdict) -> str | None:
    return ""


@hint("obeys old requests", _TEXT.hint("obeys-old-requests"), "goes on", "hands over")
def old_request(story: Story, verdict: Verdict) -> str | None:
    """A request of an older generation came, and the partition stood still after it."""
    newest: dict[str, int] = {}
    for act in story.acts:
        if act.what != "got" or act.time > story.at:
            continue
        if act.msg.kind == "assign":
            newest[act.node] = max(newest.get(act.node, 0), act.msg.generation)
        old = act.msg.kind == "revoke" and act.msg.generation < newest.get(act.node, 0)
        if old and any(f"kept p{p} " in verdict.sentence for p in partitions_of(act.msg)):
            return (
                f"a request of generation {act.msg.generation} came at {act.time:,.0f} ms, when it "
                f"had already seen generation {newest[act.node]}"
            )
    return None


@hint("gives up when refused", _TEXT.hint("gives-up-when-refused"), "goes on")
def gives_up(story: Story, verdict: Verdict) -> str | None:
    """A commit of an older generation was refused, and its member did nothing after that."""
    if "processed none of its records" not in verdict.sentence:
        return None
    for answer in reversed(story.found("got", "committed")):
        if answer.msg.status != "ok" and not story.found("sent", "effect", answer.time):
            return f"{answer.node} heard at {answer.time:,.0f} ms that a commit was refused"
    return None


@hint("stops everything", _TEXT.hint("stops-everything"), "goes on")
def stopped(story: Story, verdict: Verdict) -> str | None:
    """It stopped when it was asked for others."""
    if "processed none of its records" not in verdict.sentence:
        return None
    for act in reversed(story.found("got", "revoke")):
        if not any(f" p{p} " in verdict.sentence for p in partitions_of(act.msg)):
            asked = " ".join(f"p{p}" for p in sorted(partitions_of(act.msg)))
            return f"it was asked to revoke {asked} at {act.time:,.0f} ms"
    return None


@hint("twice", _TEXT.hint("twice"), "goes on")
def twice(_story: Story, verdict: Verdict) -> str | None:
    return "" if "processed by" in verdict.sentence else None


@hint("does not go on", _TEXT.hint("does-not-go-on"), "goes on")
def stands(_story: Story, _verdict: Verdict) -> str | None:
    return ""


@hint("leaves one out", _TEXT.hint("leaves-one-out"), "nothing lost")
def left_out(_story: Story, _verdict: Verdict) -> str | None:
    return ""
