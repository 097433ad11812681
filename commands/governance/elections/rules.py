"""Rules about the timing of elections."""

from __future__ import annotations

from datetime import datetime, timedelta

from bot.dates.timezones import end_of_day, start_of_day
from bot.models.members import Group, Role
from bot.models.notifications import DAY
from storage.elections import Election
from storage.members import terms_of_office

WEEK = timedelta(days=7)
"""So long at least where a coordinator's term can end, as at CNCF. And so long when it is asked again."""
LEEWAY = timedelta(days=1)
"""The same day of next week is a week, at any hour."""
OFFER_PERIOD = timedelta(days=14)


def is_short_period(opens: datetime, closes: datetime) -> bool:
    """Return whether nominations, and therefore the vote, are so short that most members could miss them."""
    return closes < opens + WEEK - LEEWAY


def vote_closes(
    group: Group, asked_at: datetime, named_at: datetime, least: timedelta, opens: datetime | None = None
) -> datetime:
    """Members vote for as many days as people could stand, to the end of the last one. Less than a day is taken to the
    minute. `least`: the shortest vote that the rules allow. `opens`: where that is later than planned."""
    opens = opens or named_at
    if named_at - asked_at < DAY:
        return opens + max(named_at - asked_at, least)
    days = round((start_of_day(named_at, group.zone) - start_of_day(asked_at, group.zone)) / DAY)
    # A timer comes a little after 23:59, and that must not cost a day.
    soonest = (opens + least).replace(second=0, microsecond=0)
    return max(end_of_day(opens, group.zone, days), end_of_day(soonest, group.zone))


def counted_at(election: Election, at: datetime) -> datetime:
    """The moment at which free places are counted. The result ends some terms, so those places count as free."""
    return at + terms_of_office.SOON if election.gives is Role.MEMBER else at
