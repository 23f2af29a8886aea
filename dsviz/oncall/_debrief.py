"""Judges a learner's answer to an incident, and says what really happened."""

from __future__ import annotations

from typing import Any, NamedTuple

from dsviz.content import concepts
from dsviz.narration import Stop
from dsviz.oncall._incident import Incident, Outcome
from dsviz.oncall._logs import clock_text


class Answer(NamedTuple):
    """A diagnosis, the ids of the pinned evidence, and an action."""

    where: str
    what: str
    pins: list[str]
    action: str


def is_solved(incident: Incident, answer: Answer, outcome: Outcome) -> bool:
    """Any action counts that ends the symptom without harm."""
    found = answer.where in incident.right_places and answer.what == incident.cause.what
    return found and outcome.good


def stops(incident: Incident, outcome: Outcome) -> list[Stop]:
    """Return the narration of the run: the cause, the learner's action and its result."""
    chosen = f"You are paged, and choose “{incident.actions[outcome.action]}”."
    alert = "The alert has stopped." if outcome.recovered else "The alert is still firing."
    return [
        Stop(incident.onset, "The cause", incident.worded(incident.cause.story)),
        Stop(incident.page.paged_at, "Your action", chosen),
        Stop(outcome.trace.duration, "The result", " ".join([alert, *outcome.costs])),
    ]


def debrief(incident: Incident, answer: Answer, outcome: Outcome) -> dict[str, Any]:
    """Return what the widget shows after an action."""
    cause, worded, actions = incident.cause, incident.worded, incident.actions
    lesson = next((one for one in concepts() if one.slug == cause.lesson), incident.page.concept)
    route = [
        {
            "text": worded(clue["text"]),
            "found": found[0].text,
            "pinned": any(one.pin in answer.pins for one in found),
        }
        for clue, found in zip(
            cause.evidence, incident.evidence(cause, incident.groups), strict=True
        )
    ]
    return {
        "solved": is_solved(incident, answer, outcome),
        "where": [answer.where in incident.right_places, incident.places[incident.where]],
        "what": [answer.what == cause.what, cause.what],
        "given": [incident.places[answer.where], answer.what, actions[answer.action]],
        "recovered": outcome.recovered,
        "costs": outcome.costs,
        "began": clock_text(incident.onset),
        "story": worded(cause.story),
        "route": route,
        "fix": [actions[incident.action_for(cause.fix)], worded(cause.fix["text"])],
        "tempting": [actions[incident.action_for(cause.tempting)], worded(cause.tempting["text"])],
        "lasting_fix": worded(cause.lasting_fix),
        "lesson": {"slug": lesson.slug, "title": f"{lesson.number} {lesson.title}"},
        "precedent": cause.precedent,
    }
