"""The end of a group's founding, until which its coordinator sets the rules and newcomers vote in open polls."""

from datetime import datetime

from bot.domain.members import OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
from bot.domain.polls.results import PollResult
from storage.groups.tables import Group
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def ends_founding(tx: UnitOfWork, poll: Poll, result: PollResult | None, closed_at: datetime) -> bool:
    """Return whether a closed poll was more than a founder's trial. An open call has no `result`."""
    if result is None:
        return bool(poll.purpose)  # An election follows, in which later members must not vote as founders.
    age = closed_at - tx.get_one(Group, poll.group_id).created_at
    is_established = result.overall_row.eligible_count > 1 and age >= OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
    return poll.is_proposal and (result.overall_row.voted_count > 1 or (result.has_passed and is_established))
