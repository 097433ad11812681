"""The rules of requests, without storage: the steps, the limits, and when people are reminded."""

from __future__ import annotations

from datetime import datetime, timedelta
from enum import StrEnum
from typing import Final

WEEK: Final = timedelta(days=7)
USUAL: Final = 4 * WEEK
"""The time for an answer, if nobody names a day."""
NEAR: Final = timedelta(days=4)
"""What is due within this time, or happened in it, stands in the inbox: it reaches over a weekend."""
MOST_WAITING: Final = 5
"""Requests of one group that another has not taken up yet. As many offers, and requests of all strangers in a week."""
MOST_A_DAY: Final = 20
"""From one group to another, also if they are withdrawn."""
MOST_WITHDRAWN: Final = 3
"""After so many in a row, a group that is not close is a stranger again."""
MOST_STEPS: Final = 100
"""After so many, a request can only be answered for good, or end."""


class Kind(StrEnum):
    """Of a step. Each is an entry of the record, too: `request.asked`."""

    ASKED = "asked"
    OFFERED = "offered"
    TAKEN = "taken"
    MOVED = "moved"
    CONSULTED = "consulted"
    CALLED_OFF = "called-off"
    PASSED = "passed"
    REPORTED = "reported"
    ANSWERED = "answered"
    DISPUTED = "disputed"
    ACCEPTED = "accepted"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"
    LAPSED = "lapsed"


def next_reminder(due: datetime, after: datetime) -> datetime:
    """Some days before it is due, when it is, and every week from then on."""
    if after < due - NEAR:
        return due - NEAR
    return due if after < due else due + ((after - due) // WEEK + 1) * WEEK
