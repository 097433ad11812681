"""Rules about the timing of elections."""

from __future__ import annotations

from datetime import datetime, timedelta

from bot.dates.timezones import end_of_day, start_of_day
from bot.models.members import Group, Role
from bot.models.notifications import DAY
from storage.elections import Election
from storage.members import terms_of_office

WEEK = timedelta(days=7)
"""The shortest nomination period if a coordinator's term can end (as at CNCF), and that of a repeated election."""
LEEWAY = timedelta(days=1)
"""Tolerance that lets the same day of next week count as a week, at any hour."""
OFFER_PERIOD = timedelta(days=14)
"""The time that a runner-up has to accept a vacant seat."""


def is_short_period(opens: datetime, closes: datetime) -> bool:
    """Return whether nominations, and therefore the vote, are so short that most members could miss them."""
    return closes < opens + WEEK - LEEWAY


def vote_closes(
    group: Group, asked_at: datetime, named_at: datetime, least: timedelta, opens: datetime | None = None
) -> datetime:
    """Return when the vote of an election closes.

    The vote lasts as many days as the nominations did, until the end of the last day. A period of less than
    a day is repeated to the minute.

    Args:
        group: The group whose time zone decides when a day ends.
        nominations_opened_at: Start of the nomination period.
        nominations_closed_at: End of the nomination period.
        min_duration: The shortest vote that the group's rules allow.
        opens_at: When the vote opens, if that is later than the end of the nominations.
    """
    opens = opens or named_at
    if named_at - asked_at < DAY:
        return opens + max(named_at - asked_at, least)
    days = round((start_of_day(named_at, group.zone) - start_of_day(asked_at, group.zone)) / DAY)
    # The job runs slightly after 23:59, which must not add a day.
    earliest = (opens + least).replace(second=0, microsecond=0)
    return max(end_of_day(opens, group.zone, days), end_of_day(earliest, group.zone))


def counted_at(election: Election, at: datetime) -> datetime:
    """Return the time as of which free seats are counted.

    An election of members ends the terms that expire soon, so those seats count as free.
    """
    return at + terms_of_office.SOON if election.gives is Role.MEMBER else at
