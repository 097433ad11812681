"""Event kinds, limits and the reminder schedule of liaison requests."""

from datetime import datetime, timedelta
from typing import Final

from bot.dates.units import WEEK

DEFAULT_RESPONSE_PERIOD: Final = 4 * WEEK
"""The time allowed for a response if no due date is given."""
DUE_SOON_OR_RECENT_CHANGE_PERIOD: Final = timedelta(days=4)
"""Requests that are due or have changed within this time appear in the inbox. It spans a weekend."""
MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT: Final = 5
"""Unclaimed requests from one group to another. It also limits open offers, and unsolicited requests a week."""
MAX_DAILY_REQUESTS_PER_RECIPIENT: Final = 20
"""Requests from one group to another in a day, including withdrawn ones."""
WITHDRAWALS_BEFORE_COUNTING_AS_UNSOLICITED: Final = 3
"""After this many withdrawals in a row, requests to an unrelated group count as unsolicited again."""
MAX_EVENTS_PER_REQUEST: Final = 100
"""After this many events, a request can only get a final response or be closed."""


def get_next_reminder_time(due_at: datetime, after: datetime) -> datetime:
    """Return the first reminder time after `after`: four days before the due date, on it, then weekly."""
    if after < due_at - DUE_SOON_OR_RECENT_CHANGE_PERIOD:
        return due_at - DUE_SOON_OR_RECENT_CHANGE_PERIOD
    return due_at if after < due_at else due_at + ((after - due_at) // WEEK + 1) * WEEK
