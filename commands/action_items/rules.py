"""The rules of actions, without storage: when people are reminded, and when the card is posted anew."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Final

DAY: Final = timedelta(days=1)
WEEK: Final = timedelta(days=7)
NEAR: Final = timedelta(days=4)
"""What is due within this time, or was given to somebody in it, waits for them: it reaches over a weekend."""


def next_reminder(due: datetime, after: datetime) -> datetime:
    """When owners are told next that an action is late: when it is due, and every week from then on."""
    if after < due:
        return due
    return due + ((after - due) // WEEK + 1) * WEEK
