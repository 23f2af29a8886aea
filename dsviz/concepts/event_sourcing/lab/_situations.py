"""The faults of lab 09, and its graded checks."""

from __future__ import annotations

from dataclasses import replace

from dsviz.concepts.event_sourcing.lab._cluster import Tells, cluster
from dsviz.concepts.event_sourcing.lab._properties import JUDGED, reads_little
from dsviz.content._wording import feedback_text
from dsviz.grading.kit import Setting, Situation, hidden, situations
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, PowerLoss, Restart

_TEXT = feedback_text(__file__)

# Each situation begins with a deposit, at every seed: it is a matter of single ms.
RUNS = Setting(cluster, JUDGED, ("Handler", "Mailer"), {"Mailer": Tells}, begin=150.0, spread=1)

CALM = Situation(*_TEXT.situation("calm"))
DECIDES = (
    CALM,
    Situation(
        *_TEXT.situation("store-replies-lost"),
        lambda at, longer: [Cut("store", "h1", at, longer)],
        after=(20, 60, 110),
    ),
    Situation(
        *_TEXT.situation("one-reply-from-store-lost"),
        lambda at: [Cut("store", "h1", at + 7, 3), Cut("store", "h2", at + 7, 3)],
    ),
    Situation(
        *_TEXT.situation("confirmation-of-withdrawal-lost"), lambda at: [Cut("store", "h1", 12, 10)]
    ),
    Situation(
        *_TEXT.situation("store-replies-delayed"), lambda at: [Delay(40, "store", "h2", at, 80)]
    ),
    Situation(
        *_TEXT.situation("handler-crashes"),
        lambda at, later: [Crash("h1", at + later), Restart("h1", at + later + 5)],
        after=(7, 19),
    ),
    Situation(
        *_TEXT.situation("handler-loses-power-and-snapshots"),
        lambda at: [PowerLoss("h1", at + 120), Restart("h1", at + 125)],
    ),
    Situation(
        *_TEXT.situation("fee-rises-during-append"),
        lambda at: [Delay(40, "h1", "store", at + 95, 8)],
    ),
)
MAILS = (
    Situation(
        *_TEXT.situation("mailer-loses-power"),
        lambda at, later: [PowerLoss("m", at + later), Restart("m", at + later + 10)],
        after=(0, 2, 4, 6, 8, 100),
    ),
    Situation(
        *_TEXT.situation("mailer-cannot-reach-email-provider"),
        lambda at: [Cut("m", "post", at, 50)],
    ),
    Situation(
        *_TEXT.situation("email-provider-replies-delayed"),
        lambda at: [Delay(35, "post", "m", at, 60)],
    ),
    Situation(
        *_TEXT.situation("fetched-events-delayed"), lambda at: [Delay(35, "store", "m", at, 60)]
    ),
)
LATE_CONFIRMATION = Situation(
    *_TEXT.situation("late-confirmation"),
    lambda at, later: [Delay(35, "post", "m", at, 60), Cut("m", "post", at + later, 40)],
    after=(30, 45),
)


MONEY = situations(RUNS, "the money is right", 3, *DECIDES, label="balances are correct")
ONCE = situations(
    RUNS, "one mail for each event", 1, *MAILS, LATE_CONFIRMATION, label="one email per event"
)
SNAPSHOTS = replace(RUNS, promises=(no_errors, reads_little))
GRADED = (
    MONEY,
    ONCE,
    situations(SNAPSHOTS, "reads little", 1, CALM, label="snapshots are used"),
)
HIDDEN = hidden(
    RUNS, "mishaps by chance, hidden seeds", 3, MONEY, ONCE, label="random faults (hidden)"
)
