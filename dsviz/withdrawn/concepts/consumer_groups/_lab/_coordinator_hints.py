"""Hints of lab 16 about coordinators: generations, handing over, commits, and who is waited for."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.consumer_groups.lab._cluster import SESSION
from dsviz.concepts.consumer_groups.lab._history import Act, Book, partitions_of
from dsviz.content._wording import feedback_text
from dsviz.withdrawn.concepts.consumer_groups._lab._hint_facts import Story, hint

_TEXT = feedback_text(__file__)

# Generations ----------------------------------------------------------------------------------


@hint("announces before it is durable", _TEXT.hint("announces-before-durable"), "one owner")
def announced_early(story: Story, verdict: Verdict) -> str | None:
    """A generation was told of, power failed before any sync ended, and it was issued again."""
    began = _issued_twice(story, verdict)
    if began is None:
        return None
    down = next(iter(story.happened("crash", "coord", began)), None)
    if down is None or story.synced(began, down):
        return None
    return f"power failed at {down:,.0f} ms, before any sync had finished"


@hint("counts from the beginning", _TEXT.hint("counts-from-beginning"), "one owner")
def counts_anew(story: Story, verdict: Verdict) -> str | None:
    """The same, although there was time enough for a sync."""
    began = _issued_twice(story, verdict)
    if began is None:
        return None
    again = story.happened("start", "coord", began)
    return f"coord started again at {again[-1]:,.0f} ms" if again else ""


def _issued_twice(story: Story, verdict: Verdict) -> float | None:
    """Return when the generation had begun that was issued again."""
    if " was issued twice" not in verdict.sentence and " was announced " not in verdict.sentence:
        return None
    begun = story.book.begun
    return begun.get(story.message.generation, begun[story.book.newest])


# Handing over ---------------------------------------------------------------------------------


def _robbed(story: Story, verdict: Verdict) -> tuple[int, str] | None:
    """Return the partition that was given away too early, and who held it."""
    if "still held it" not in verdict.sentence:
        return None
    for p in sorted(story.message.offsets):
        share = story.book.holder.get(p)
        if share and share.member != story.message.dst and f"p{p} " in verdict.sentence:
            return p, share.member
    return None


@hint("counts old confirmations", _TEXT.hint("counts-old-confirmations"), "one owner")
def old_confirmation(story: Story, verdict: Verdict) -> str | None:
    """A confirmation of an older generation came just before."""
    robbed = _robbed(story, verdict)
    if robbed is None:
        return None
    p, holder = robbed
    newest = story.book.holder[p].generation
    for act in reversed(story.found("got", "revoked", story.at - 50, src=holder)):
        if act.msg.generation < newest and p in partitions_of(act.msg):
            return (
                f"{holder}'s confirmation from generation {act.msg.generation} came at "
                f"{act.time:,.0f} ms, and in generation {newest} it had been given p{p} again"
            )
    return None


@hint("a join starts no session", _TEXT.hint("join-starts-no-session"), "one owner", "served")
def _no_session(story: Story, verdict: Verdict) -> str | None:
    """A member whose last message was its join was removed too early, or never."""
    book = story.book
    silent = {m: at for m, at in book.joined.items() if m in book.members and book.heard[m] == at}
    if verdict.check == "one owner":
        robbed = _robbed(story, verdict)
        assigns = story.found("sent", "assign", story.at, story.at + 1)
        if not robbed or robbed[1] not in silent or any(a.msg.dst == robbed[1] for a in assigns):
            return None
        return f"{robbed[1]} was removed although it had joined at {silent[robbed[1]]:,.0f} ms"
    for member, at in silent.items():
        stays = member in book.shares.get(book.newest, {}) and book.silent(member, story.at)
        if stays and not story.found("sent", "revoke", at + SESSION):
            return f"{member} has sent nothing since it joined at {at:,.0f} ms, but was not removed"
    return None


@hint("does not renew sessions", _TEXT.hint("does-not-renew-sessions"), "one owner")
def evicted_alive(story: Story, verdict: Verdict) -> str | None:
    """The old owner was put out although it had been heard of."""
    robbed = _robbed(story, verdict)
    if robbed is None:
        return None
    _, holder = robbed
    g = story.message.generation
    told = {
        a.msg.dst for a in story.found("sent", "assign", 0, story.at + 1) if a.msg.generation == g
    }
    heard = story.book.heard.get(holder, 0.0)
    if holder in told or story.found("sent", "revoke", story.at - 2000, dst=holder):
        return None
    return (
        f"{holder} is not a member of generation {g}, and it was last heard from at {heard:,.0f} ms"
    )


@hint("gives away what is still held", _TEXT.hint("gives-away-what-still-held"), "one owner")
def given_away(story: Story, verdict: Verdict) -> str | None:
    """The old owner was asked, or not even that, and had not answered."""
    robbed = _robbed(story, verdict)
    if robbed is None:
        return None
    p, holder = robbed
    asked = [a for a in story.found("sent", "revoke", dst=holder) if p in partitions_of(a.msg)]
    if not asked:
        return f"{holder} had not been asked to revoke it"
    later = story.found("got", "revoked", asked[-1].time, story.trace.duration, src=holder)
    back = next((a.time for a in later if p in partitions_of(a.msg)), None)
    then = "had not confirmed it" if back is None else f"confirmed it only at {back:,.0f} ms"
    return f"{holder} was asked to revoke it at {asked[-1].time:,.0f} ms, and {then}"


@hint("two at work", _TEXT.hint("two-at-work"), "one owner")
def two_at_work(_story: Story, _verdict: Verdict) -> str | None:
    return ""


# Commits --------------------------------------------------------------------------------------


@hint("accepts what is stale", _TEXT.hint("accepts-what-stale"), "commits")
def stale(story: Story, verdict: Verdict) -> str | None:
    """A commit of an older generation was accepted."""
    if ", of generation " not in verdict.sentence:
        return None
    begun = story.book.begun[story.book.newest]
    return f"generation {story.book.newest} had begun at {begun:,.0f} ms without that member"


@hint("accepts what is not owned", _TEXT.hint("accepts-what-not-owned"), "commits")
def not_owned(story: Story, verdict: Verdict) -> str | None:
    """A member of the current generation committed what another one owns."""
    return "" if "moved the offset" in verdict.sentence else None


@hint("refuses its owner", _TEXT.hint("refuses-owner"), "commits")
def refused(_story: Story, verdict: Verdict) -> str | None:
    """The owner's commit was refused or not answered."""
    return "" if "'s commit of p" in verdict.sentence else None


def _forgotten(story: Story, verdict: Verdict) -> tuple[Act, float, float] | None:
    """Return the commit that was forgotten, when it was acknowledged, and when coord next
    crashed (infinity: it did not)."""
    if "was committed and acknowledged" not in verdict.sentence:
        return None
    answers = {a.cause: a for a in story.found("sent", "committed") if a.msg.status == "ok"}
    kept = [a for a in story.found("got", "commit") if a.seq in answers]
    for p, begin in sorted(story.message.offsets.items()):
        mine = [a for a in kept if a.msg.partition == p and a.msg.offset > begin]
        if mine and f" p{p} " in verdict.sentence:
            newest = max(mine, key=lambda a: a.msg.offset)
            told = answers[newest.seq].time
            return newest, told, min(story.happened("crash", "coord", told), default=float("inf"))
    return None


@hint("answers before it is durable", _TEXT.hint("answers-before-durable"), "commits")
def told_early(story: Story, verdict: Verdict) -> str | None:
    """A commit was acknowledged, and power failed before a sync had ended that covers it."""
    found = _forgotten(story, verdict)
    if found is None:
        return None
    commit, told, down = found
    if down > story.at or story.synced(commit.time, told) or story.synced(told, down):
        return None
    return f"power failed at {down:,.0f} ms, and no sync had finished since that commit arrived"


@hint("forgets offsets", _TEXT.hint("forgets-offsets"), "commits")
def forgot(story: Story, verdict: Verdict) -> str | None:
    """A commit was acknowledged, and the coordinator restarted since."""
    found = _forgotten(story, verdict)
    if found is None or found[2] > story.at:
        return None
    return f"coord stopped at {found[2]:,.0f} ms"


@hint("goes back", _TEXT.hint("goes-back"), "commits")
def went_back(story: Story, verdict: Verdict) -> str | None:
    """An older commit of the same owner came later."""
    found = _forgotten(story, verdict)
    if found is None:
        return None
    commit = found[0]
    for act in story.found("got", "commit", commit.time, src=commit.msg.src):
        if act.msg.partition == commit.msg.partition and act.msg.offset < commit.msg.offset:
            return (
                f"{act.msg.src}'s older commit of offset {act.msg.offset} came at "
                f"{act.time:,.0f} ms, after the one of {commit.msg.offset}"
            )
    return None


@hint("wrong offset", _TEXT.hint("wrong-offset"), "commits")
def wrong_offset(_story: Story, _verdict: Verdict) -> str | None:
    return ""


# Nobody at work -------------------------------------------------------------------------------


@hint("asks in another generation", _TEXT.hint("asks-in-another-generation"), "served")
def wrong_generation(story: Story, _verdict: Verdict) -> str | None:
    """A member was asked in a generation that it cannot know."""
    book = Book()
    for act in story.acts:
        asks = act.what == "sent" and act.node == "coord" and act.msg.kind == "revoke"
        if asks and act.msg.generation != book.newest:
            return (
                f"{act.msg.dst} was asked to revoke at {act.time:,.0f} ms in generation "
                f"{act.msg.generation}, when the newest was {book.newest}"
            )
        book.see(act)
    return None


@hint("waits for the dead", _TEXT.hint("waits-for-dead"), "served")
def waits_for_dead(story: Story, _verdict: Verdict) -> str | None:
    """Somebody was asked to give back, died, and no generation has begun since."""
    began = story.book.begun.get(story.book.newest, 0.0)
    for act in story.found("sent", "revoke", began):
        who = act.msg.dst
        ends = [*story.happened("crash", who, act.time), *story.happened("pause", who, act.time)]
        if ends and not story.found("got", "revoked", act.time, src=who):
            return (
                f"{who} was asked to revoke at {act.time:,.0f} ms and stopped at "
                f"{ends[0]:,.0f} ms, and no generation has begun since {began:,.0f} ms"
            )
    return None


@hint("does not hear goodbyes", _TEXT.hint("does-not-hear-goodbyes"), "served")
def deaf_to_goodbyes(story: Story, _verdict: Verdict) -> str | None:
    """The last owner had left, and its partitions were not given out."""
    for act in reversed(story.found("got", "leave")):
        given = story.found("sent", "assign", act.time, act.time + 1000)
        if not given and story.at - act.time < 4500:
            return f"{act.msg.src} left at {act.time:,.0f} ms, and no new assignment followed"
    return None


@hint("says it once", _TEXT.hint("says-once"), "served")
def said_once(story: Story, _verdict: Verdict) -> str | None:
    """A message of the protocol was lost and not sent again."""
    for row in story.trace.rows:
        if row[2] != "drop" or row[5].kind not in ("assign", "revoke", "revoked"):
            continue
        msg, lost_at = row[5], row[6][0]
        if story.trace.nodes.get(msg.dst) is None or story.happened("crash", msg.dst, 0.0):
            continue
        again = [
            a
            for a in story.found("sent", msg.kind, lost_at + 1, src=msg.src)
            if a.msg.dst == msg.dst and a.msg.generation >= msg.generation
        ]
        if not again or msg.kind == "revoked":
            return (
                f"the {msg.kind!r} that {msg.src} sent to {msg.dst} at {lost_at:,.0f} ms was lost, "
                "and it was not sent again"
            )
    return None


@hint("nobody is given it", _TEXT.hint("nobody-given"), "served")
def nobody(_story: Story, _verdict: Verdict) -> str | None:
    return ""
