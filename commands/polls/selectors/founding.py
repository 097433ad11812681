"""The end of a group's founding, until which its coordinator sets the rules and newcomers vote in open polls."""

from contextlib import closing
from datetime import datetime

from bot.domain.members import OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
from bot.domain.polls.results import PollResult
from storage.groups.tables import Group
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def ends_founding(tx: UnitOfWork, poll: Poll, result: PollResult | None, closed_at: datetime) -> bool:
    """Return whether a closed poll was more than a founder's trial. An open call has no `result`."""
    if result is None:
        return bool(poll.purpose)  # An election follows, in which later members must not vote as founders.
    age = closed_at - tx.get_one(Group, poll.group_id).created_at
    is_established = result.overall_row.eligible_count > 1 and age >= OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
    return poll.is_proposal and (result.overall_row.voted_count > 1 or (result.has_passed and is_established))


def find_founding_end(tx: UnitOfWork, group_id: int) -> datetime | None:
    """Return when the first poll that was more than a trial closed, or None if none has."""
    with closing(polls.iter_closed(tx, group_id)) as closed:
        for poll in closed:
            if poll.ended_at and ends_founding(tx, poll, poll.result, poll.ended_at):
                return poll.ended_at
    return None
