"""The icon of each role, which is the same in every lesson, in the player and in stills.

``node_icons.json`` has the drawings, as SVG paths in a box from -100 to 100: the `outline`, the
lines of `detail`, and the further lines for an icon that is `blank` because its name is too long.
The name is centered at the height `name`, and may be `width` wide.
"""

from __future__ import annotations

import re

_WORDS = {
    "client": "client application users buyers customer cardholder auditor reader writer producer "
    "proposer payer report",
    "database": "database store storage replica site table tree view model readmodel sink primary "
    "standby versionedstore overwritingstore account card range leaseholder fallback",
    "queue": "queue broker partition topic log input output source",
    "router": "coordinator router balancer loadbalancer proxy haproxy gateway relay",
    "monitor": "monitor controller lock",
    "worker": "worker consumer member processor subscriber operator counter job task projection "
    "mailer",
    "server": "server service provider handler",
}
ICON_OF_WORD = {word: icon for icon, words in _WORDS.items() for word in words.split()}


def icon_of(role: str, label: str = "") -> str:
    """Return the icon of a node. Its label comes first, because a consumer may be a `Client`."""
    for name in (label, role):
        for word in reversed(re.findall(r"[a-z]+", name.lower())):  # "event store" is a store
            if word in ICON_OF_WORD:
                return ICON_OF_WORD[word]
    return "server"
