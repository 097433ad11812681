"""Who can be added to the roll of a poll that is already open."""

from collections.abc import Iterable

from bot.ids import ParticipantNumber
from storage.account import erased_accounts, linking
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def list_newcomers(tx: UnitOfWork, group_id: int, numbers: Iterable[ParticipantNumber]) -> list[Member]:
    """List some members, but none whose data was erased before, because they may have voted already."""
    return [
        membership
        for number in numbers
        if (membership := memberships.find_by_number(tx, group_id, number)) is not None
        and not erased_accounts.filter_erased_accounts(
            tx, linking.list_participant_accounts(tx, group_id, number), group_id
        )
    ]


def filter_able_to_vote(tx: UnitOfWork, poll: Poll, members: Iterable[Member]) -> list[Member]:
    """Leave out the members without an account, if nobody could enter their votes in this poll."""
    needs_account = poll.rules.is_secret or poll.participant_numbers
    return [member for member in members if not needs_account or linking.list_accounts(tx, member.person_id)]
