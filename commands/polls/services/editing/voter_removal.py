"""Removing people from an open poll who should never have been on its roll."""

from __future__ import annotations

from bot.domain.audit_chain import AuditValue
from bot.domain.polls.poll_rules import remove_voter_from_sizes
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.polls.domain.periods import MIN_TIME_OPEN_AFTER_VOTER_REMOVAL
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.editing.deadlines import keep_open_for
from commands.polls.services.voting.ballot_box import remove_vote
from commands.polls.services.voting.proxies import void_proxy_votes
from storage.audit_kinds import BallotAudit, PollAudit
from storage.polls import alternates, poll_items, voter_rolls, voters
from storage.polls.polls import Poll


def remove_voters(ctx: Context, poll: Poll, participants: tuple[ParticipantNumber, ...]) -> None:
    """Remove participants and their votes from a poll, and give the other voters time to reconsider.

    A secret vote is deleted unread, and the audit log does not say whether there was one.
    """
    tx = ctx.tx
    roll = poll.roll_sizes
    removed = list[AuditValue]()
    replaced = {
        member.alternate_membership_id: member for member in alternates.list_replaced_members(tx, ctx.group.id, ctx.now)
    }
    for participant in participants:
        voter = voters.find_for_participant(tx, poll.id, participant)
        roll_entry = voter_rolls.find_by_number(tx, poll.id, participant)
        if voter is None or roll_entry is None:
            continue
        remove_vote(ctx, poll, voter, BallotAudit.VOIDED)
        void_proxy_votes(ctx, poll, participant)
        voter_rolls.remove_from_roll(tx, poll.id, voter.membership_id)
        poll_items.delete_voter_ballots_and_recusals(tx, poll.id, voter.membership_id)
        if voter.represented_participant_number and voter.membership_id in replaced:
            # The member for whom they voted can vote again.
            alternates.restore_absent_voter(tx, poll.id, replaced[voter.membership_id].membership_id)
        else:
            roll = remove_voter_from_sizes(roll, roll_entry.stakeholder, available=roll_entry.is_available)
        removed.append(participant)
    if not removed:
        return
    poll.roll_sizes = roll
    facts = keep_open_for(ctx, poll, MIN_TIME_OPEN_AFTER_VOTER_REMOVAL)
    log_poll_event(
        ctx, poll, PollAudit.RECOUNTED, ctx.membership.participant_number, {"participants": removed, **facts}
    )
