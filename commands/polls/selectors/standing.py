"""Where a record stands. Every view of a record gets that from here, and words it with `describe_standing`."""

from collections.abc import Iterable
from datetime import datetime

from commands.polls.domain.details import RecordStanding
from commands.polls.selectors.projections import find_projection, find_projection_for_notice
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def get_standing(
    tx: UnitOfWork, record: Poll, now: datetime, *, public: bool, is_for_each_member: bool = False
) -> RecordStanding:
    """Return a record's standing, as members or the `public` may know it.

    Messages that are written separately for each member share one count of a large roll.
    """
    find = find_projection_for_notice if is_for_each_member else find_projection
    return RecordStanding.from_projection(record, find(tx, record, now), public=public)


def get_standings(tx: UnitOfWork, listed: Iterable[Poll], now: datetime, *, public: bool) -> dict[int, RecordStanding]:
    """Return the standings of the records in a list of polls, by poll id. Only the open ones need any statement."""
    return {poll.id: get_standing(tx, poll, now, public=public) for poll in listed if poll.is_record}
