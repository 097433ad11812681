"""Putting alternates on a roll for absent members, and giving those members their vote back."""

from __future__ import annotations

from bot.domain.polls.poll_rules import (
    RollSize,
    substitute_alternate_in_sizes,
)
from commands.common.context import Context
from commands.polls.selectors.counts import get_ballot_secret
from commands.polls.selectors.own_vote import find_own_voter
from commands.polls.services.audit_log import log_poll_event
from storage.account import delivery_log
from storage.audit_kinds import PollAudit
from storage.objections import objections
from storage.polls import alternates, poll_items, polls, secret_ballots, voter_rolls, voters
from storage.polls.alternates import AvailableAlternate, ReplacedMember
from storage.polls.polls import Poll
from storage.polls.states import ExclusionReason
from storage.polls.voters import Voter


def add_alternates(ctx: Context, poll: Poll, roll: tuple[RollSize, ...]) -> list[AvailableAlternate]:
    """Put alternates on the roll of an opening poll for members who are away until it closes.

    `roll` has the sizes before the substitution. The alternates are returned.
    """
    if all(size.available_count == size.eligible_count for size in roll):
        return []
    available = alternates.list_for_absent_members(ctx.tx, poll.id, ctx.now, poll.closes_at)
    for alternate in available:
        alternates.exclude_voter(ctx.tx, poll.id, alternate.represented_membership_id, ExclusionReason.AWAY)
        alternates.add_alternate(ctx.tx, poll, alternate)
        delivery_log.schedule_notification_planning(ctx.tx, alternate.person_id, ctx.now)
        roll = substitute_alternate_in_sizes(roll, alternate.stakeholder, available=False)
    if available:
        poll.roll_sizes = roll
    return available


def restore_votes_from_alternates(ctx: Context, group_id: int) -> list[ReplacedMember]:
    """Give members who will be back before a poll closes their vote back from their alternates, and list them."""
    returned = [
        member for member in alternates.list_replaced_members(ctx.tx, group_id, ctx.now) if member.returns_before_close
    ]
    for member in returned:
        _restore_member(ctx, member)
    return returned


def reclaim_vote_from_alternate(ctx: Context, poll: Poll) -> Voter | None:
    """Give the caller their vote back from their alternate, because they take part although they are away.

    Args:
        ctx: The absent member's context.
        poll: The poll or item. The change applies to all items of a multipart poll.

    Returns:
        The caller's part in the poll, or None if they still cannot vote.
    """
    parent_key = poll.key.partition(".")[0]
    for member in alternates.list_replaced_members(ctx.tx, poll.group_id, ctx.now):
        if (member.poll_key, member.person_id) == (parent_key, ctx.person.id):
            _restore_member(ctx, member)
    return find_own_voter(ctx, poll)


def _restore_member(ctx: Context, replaced: ReplacedMember) -> None:
    """Move an alternate's vote and objections to the member, who can change them. A secret vote is voided."""
    tx = ctx.tx
    poll = polls.get_by_key(tx, replaced.poll_key)
    voter = voters.find_for_person(tx, poll, replaced.alternate_person_id)
    assert voter is not None, "the alternate is on the roll"
    member = replaced.participant_number
    alternate = voter.participant_number
    if voter.has_voted_secretly:
        secret = get_ballot_secret(tx, poll.id)
        secret_ballots.delete_secret_ballot(tx, poll.id, secret, replaced.alternate_membership_id)
    alternates.move_ballot_to_represented_member(
        tx, poll.id, replaced.alternate_membership_id, replaced.membership_id, alternate
    )
    if poll.item_count:
        poll_items.move_item_ballots(tx, poll.id, replaced.alternate_membership_id, replaced.membership_id, alternate)
        poll_items.delete_voter_ballots_and_recusals(tx, poll.id, replaced.alternate_membership_id)
    objections.transfer_from_alternate(tx, poll.id, alternate, member)
    voter_rolls.remove_from_roll(tx, poll.id, replaced.alternate_membership_id)
    alternates.restore_absent_voter(tx, poll.id, replaced.membership_id)
    delivery_log.schedule_notification_planning(tx, replaced.person_id, ctx.now)
    log_poll_event(ctx, poll, PollAudit.ALTERNATE_REVOKED, member, {"participant": member, "alternate": alternate})
