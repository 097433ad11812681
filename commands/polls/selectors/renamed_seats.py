"""Advice for a new delegate who has no seat in an open poll, because her organisation may have been renamed.

A new name cannot be told from a move to another employer, so only a coordinator can give her the seat.
"""

from collections.abc import Collection, Iterator

from bot.blocks import Block, Paragraph
from bot.domain.organizations import identify_organization
from bot.i18n import LazyText
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.polls.selectors.finding import list_open_votable_polls
from commands.polls.selectors.newcomers import filter_able_to_vote, list_newcomers
from commands.polls.selectors.seats import list_delegations
from commands.polls.views.seats import format_renamed_seat_advice
from storage.members import memberships
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def list_advice(tx: UnitOfWork, poll: Poll, numbers: Collection[ParticipantNumber]) -> list[LazyText]:
    """List the advice for each seat whose delegates now have the organisation of a given voter who is off the roll."""
    delegations = list_delegations(tx, poll) if poll.follows_delegates else []
    present = (delegation.list_present() for delegation in delegations)
    renamed = [first for first, *_ in filter(None, present) if first.organization and first.has_moved]
    if not renamed:
        return []
    on_roll = {delegate.number for delegation in delegations for delegate in delegation.delegates}
    names = {identify_organization(delegate.current_organization) for delegate in renamed}
    off_roll = [
        member.participant_number
        for member in memberships.list_voters(tx, poll.group_id)
        if member.participant_number in numbers and member.participant_number not in on_roll
        if member.affiliation and identify_organization(member.affiliation) in names
    ]
    seatable = filter_able_to_vote(tx, poll, list_newcomers(tx, poll.group_id, off_roll))
    unseated = {identify_organization(member.affiliation) for member in seatable}
    return [
        format_renamed_seat_advice(poll, delegate)
        for delegate in renamed
        if identify_organization(delegate.current_organization) in unseated
    ]


def render_advice_on_added(ctx: Context, numbers: Collection[ParticipantNumber]) -> Iterator[Block]:
    """Advise whoever has added some members. They are not asked to vote, so they would not notice."""
    for poll in list_open_votable_polls(ctx.tx, ctx.group.id) if numbers else ():
        yield from map(Paragraph, list_advice(ctx.tx, poll, numbers))
