"""The effect on polls when a coordinator removes members. Their votes count unless they never belonged."""

from __future__ import annotations

from bot.blocks import Block, ButtonRow, Paragraph
from bot.framework.context import CommandContext
from bot.framework.events import MembersRemoved
from bot.framework.feature import RelatedDetails
from bot.i18n import Text
from bot.models.audit_chain import AuditValue
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing.outcome import get_outcome
from commands.polls.handlers.details import get_roll, list_open_polls, roll_as_json
from commands.polls.handlers.opening.cancelling import cancel
from commands.polls.handlers.opening.editing import stay_open
from commands.polls.handlers.voting.vote import remove_vote
from commands.polls.models import TIME_AFTER_RECOUNT
from commands.polls.rules.poll_rules import without_member
from commands.polls.views.labels import make_repeat_button
from storage.polls import alternates, parts, polls, voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind
from storage.session import UnitOfWork

_TOLD = 5
"""The number of closed polls that are reported to the coordinator."""


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    """Cancel removed members' polls and void their open votes, as far as the coordinator asked for it."""
    if event.cancels:
        for participant in event.participants:
            for poll in polls.not_over(ctx.tx, ctx.group.id, participant):
                # A poll with a purpose continues.
                if not poll.purpose:
                    cancel(ctx, poll, ChangeKind.WITHDRAWN)
    if event.never:
        for poll in list_open_polls(ctx.tx, ctx.group.id):
            if not poll.people:  # The roll of a vote about an office is frozen.
                _take_out(ctx, poll, event.participants)


def _take_out(ctx: CommandContext[UnitOfWork], poll: Poll, participants: tuple[int, ...]) -> None:
    """Remove participants and their votes from a poll, and give the other voters time to reconsider.

    A secret vote is deleted unread, and the audit log does not say whether there was one.
    """
    tx, roll, removed = ctx.tx, get_roll(poll), list[AuditValue]()
    replaced = {
        member.substitute_id: member for member in alternates.replaced_members(tx, ctx.group.id, ctx.now)
    }
    for participant in participants:
        voter = polls.find_voter(tx, poll.id, participant)
        roll_entry = voter_rolls.by_number(tx, poll.id, participant)
        if voter is None or roll_entry is None:
            continue
        remove_vote(ctx, poll, voter, "ballot.voided")
        voter_rolls.remove(tx, poll.id, voter.seat_id)
        parts.remove_seat(tx, poll.id, voter.seat_id)
        if voter.stands_for and voter.seat_id in replaced:  # The member for whom they voted can vote again.
            alternates.put_back(tx, poll.id, replaced[voter.seat_id].seat_id)
        else:
            roll = without_member(roll, roll_entry.stakeholder, available=roll_entry.available)
        removed.append(participant)
    if not removed:
        return
    polls.get_row(tx, poll.id).roll = roll_as_json(roll)
    until = max(poll.closes_at, ctx.now.replace(second=0, microsecond=0) + TIME_AFTER_RECOUNT)
    facts = stay_open(ctx, poll, until) if until > poll.closes_at else {}
    log_poll_event(ctx, poll, "poll.recounted", ctx.membership.number, {"participants": removed, **facts})


def closed_with_their_votes(ctx: CommandContext[UnitOfWork], participants: tuple[int, ...]) -> RelatedDetails:
    """Render the latest polls that passed with votes of the removed participants.

    Those outcomes stand, so the coordinator is offered to ask each question again.
    """
    polls_by_id = {
        poll.id: poll
        for participant in participants
        for poll in polls.closed_with_vote_of(ctx.tx, ctx.group.id, participant, _TOLD)
    }
    blocks: list[Block] = []
    for poll in sorted(polls_by_id.values(), key=lambda poll: -poll.number)[:_TOLD]:
        outcome = get_outcome(ctx.tx, poll)
        if outcome.adopted:
            text = Text("{poll} closed with these votes: {outcome}", poll=poll.short, outcome=outcome.full)
            blocks += (Paragraph(text), ButtonRow((make_repeat_button(poll),)))
    return RelatedDetails(tuple(blocks))
