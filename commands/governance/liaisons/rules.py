"""Event kinds, limits and the reminder schedule of liaison requests."""

from __future__ import annotations

from datetime import datetime, timedelta
from enum import StrEnum
from typing import Final

WEEK: Final = timedelta(days=7)
USUAL: Final = 4 * WEEK
"""The time allowed for a response if no due date is given."""
NEAR: Final = timedelta(days=4)
"""Requests that are due or have changed within this time appear in the inbox. It spans a weekend."""
MOST_WAITING: Final = 5
"""Unclaimed requests from one group to another. It also limits open offers, and unsolicited requests a week."""
MOST_A_DAY: Final = 20
"""Requests from one group to another in a day, including withdrawn ones."""
MOST_WITHDRAWN: Final = 3
"""After this many withdrawals in a row, requests to an unrelated group count as unsolicited again."""
MOST_STEPS: Final = 100
"""After this many events, a request can only get a final response or be closed."""


class Kind(StrEnum):
    """The kind of an event in a request's history. Each is also an audit kind, such as `request.asked`."""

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
    """Return the first reminder time after `after`: four days before the due date, on it, then weekly."""
    if after < due - NEAR:
        return due - NEAR
    return due if after < due else due + ((after - due) // WEEK + 1) * WEEK
