"""The rules that every what-if follows. Each function yields the ways in which one breaks its rule.

They read what the page is sent, and the trace. docs/what-ifs.md states the rules.
"""

import re

from dsviz import Cut, Partition, Restart
from dsviz._what_if.leaders import elections
from dsviz._what_if.words import sentence
from dsviz._what_if.work import _done
from dsviz.check._outages import still_down
from dsviz.widgets.told import answered


def visible(future):
    """Return the line under the picture, with all of its buttons."""
    _ = future._restarts
    answer = answered(future)
    said = [one["text"] + (f" [{one['mark']}]" if one["mark"] else "") for one in answer["shown"]]
    buttons = ["Show me" * answer["failed"], "Explain", "Details", answer["restart"]]
    return " ".join(filter(None, [*said, answer["down"], *(f"<{one}>" for one in buttons if one)]))


def the_answer_is_short(future):
    line, lead = visible(future), answered(future)["shown"][0]["text"]
    if len(line.split()) > 40 or lead.endswith("…"):
        yield f"the answer is too long: {future._answer.changes[0].text}"
    if re.search(r"\. [A-Z]", lead):
        yield f"more than one sentence leads: {lead}"


def a_violation_leads(future):
    marks = [one["kind"] for one in answered(future)["shown"]]
    is_violated = any(verdict.status == "violated" for verdict in future._what_if.findings)
    if is_violated != answered(future)["failed"] and marks[0] != "model":
        yield "the answer does not lead with the violation"
    if future._what_if.excuses and not is_violated and "model" not in marks:
        yield "nothing in view says that the model is the reason"


def a_node_that_is_down_is_named(future):
    down = [future._what_if.words.node(node) for node in still_down(future.trace)]
    if len(down) <= 4:
        yield from (
            f"{one} is not named" for one in down if one.lower() not in visible(future).lower()
        )


def resending_excuses_no_permanent_cut(future):
    limit, added = future._answer.limit, future._what_if.added
    are_permanent = all(isinstance(one, Cut | Partition) and one.ends is None for one in added)
    if limit and are_permanent and not limit.permanent:
        yield "a limit excuses a permanent cut"


def an_offered_restart_changes_something(future):
    def outcome(run):
        work = run.notes.work and not run.is_outside_the_model
        done = len(_done(run.trace, run, run.notes.work)[0]) if work else 0
        answers = sum(op.status == "ok" for op in run.trace.history())
        return [verdict.status for verdict in run.findings], answers, done

    run = future._what_if
    if future._restarts and outcome(run.with_faults((*run.faults, *future._restarts))) == outcome(
        run
    ):
        yield "the offered restart changes nothing"


def the_story_has_every_fact(future):
    run, stops = future._what_if, future._story
    faults = [one for one in run.faults if run.effects(one) and not isinstance(one, Restart)]
    facts = [(one.at, sentence(run.words.fault(one)), "faults of") for one in faults]
    facts += [(e.time, "restart", "restarts") for e in run.trace.select("start") if e.data > 1]
    facts += [(at, "the leader", "elections") for at, _ in elections(run.trace)[1:] if at]
    for at, words, series in facts:
        time = round(at, 3)
        own = (words in stop["text"] for stop in stops if stop["at"] == time)
        folded = (
            series in one["text"] for one in stops if one["at"] <= time <= one.get("until", 0)
        )
        if time < stops[-1]["at"] and not any(own) and not any(folded):
            yield f"the story leaves out “{words}” at {time} ms"
    if any(round(fault.at, 3) > stops[-1]["at"] for fault in run.added):
        yield "the story ends before an added fault"


RULES = (
    the_answer_is_short,
    a_violation_leads,
    a_node_that_is_down_is_named,
    resending_excuses_no_permanent_cut,
    an_offered_restart_changes_something,
    the_story_has_every_fact,
)
