"""Rules about the timing of elections."""

from datetime import datetime, timedelta

from bot.dates.timezones import end_of_day, start_of_day
from bot.dates.units import DAY
from storage.offices.elections import Election

DEFAULT_VOTE_LENGTH = timedelta(days=7)
MIN_FULL_NOMINATION_PERIOD = timedelta(days=7)
"""The shortest nomination period if a coordinator's term can end (as at CNCF)."""
MIN_NOMINATION_PERIOD_TOLERANCE = timedelta(days=1)
"""Tolerance that lets the same day of next week count as a week, at any hour."""


def is_short_nomination_period(opens_at: datetime, closes_at: datetime) -> bool:
    """Return whether nominations are so short that most members could miss them."""
    return closes_at < opens_at + MIN_FULL_NOMINATION_PERIOD - MIN_NOMINATION_PERIOD_TOLERANCE


def compute_vote_deadline(
    election: Election,
    nominations_opened_at: datetime,
    nominations_closed_at: datetime,
    min_duration: timedelta,
    opens_at: datetime | None = None,
) -> datetime:
    """Return when the vote of an election closes.

    Unless the call has set its length, the vote lasts `DEFAULT_VOTE_LENGTH`. After nominations that were no longer,
    it lasts as many days as they did, until the end of the last day. A period of less than a day is repeated to the
    minute.

    Args:
        election: The election, which need not be stored.
        nominations_opened_at: Start of the nomination period.
        nominations_closed_at: End of the nomination period.
        min_duration: The shortest vote that the group's rules allow.
        opens_at: When the vote opens, if that is later than planned.
    """
    timezone = election.timezone
    opens_at = opens_at or election.get_vote_start(nominations_closed_at)
    if election.vote_minutes:
        return opens_at + timedelta(minutes=election.vote_minutes)
    if nominations_closed_at - nominations_opened_at < DAY:
        return opens_at + max(nominations_closed_at - nominations_opened_at, min_duration)
    days = round((start_of_day(nominations_closed_at, timezone) - start_of_day(nominations_opened_at, timezone)) / DAY)
    if days > DEFAULT_VOTE_LENGTH.days and not election.mirrors_nominations:
        return opens_at + max(DEFAULT_VOTE_LENGTH, min_duration)
    # The job runs slightly after 23:59, which must not add a day.
    earliest = (opens_at + min_duration).replace(second=0, microsecond=0)
    return max(end_of_day(opens_at, timezone, days), end_of_day(earliest, timezone))
