"""What becomes of polls when a coordinator removes people. A vote that was given counts, unless they never belonged
here."""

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
"""Closed polls that a coordinator is told of."""


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    if event.cancels:
        for participant in event.participants:
            for poll in polls.not_over(ctx.tx, ctx.group.id, participant):
                # A poll with a consequence goes on.
                if not poll.purpose:
                    cancel(ctx, poll, ChangeKind.WITHDRAWN)
    if event.never:
        for poll in list_open_polls(ctx.tx, ctx.group.id):
            if not poll.people:  # The roll of a vote about an office is frozen.
                _take_out(ctx, poll, event.participants)


def _take_out(ctx: CommandContext[UnitOfWork], poll: Poll, participants: tuple[int, ...]) -> None:
    """Their votes and places leave the poll. A secret vote is deleted unread, and the record does not say whether there
    was one. The others get time to look at it again."""
    tx, roll, gone = ctx.tx, get_roll(poll), list[AuditValue]()
    away = {each.substitute_id: each for each in alternates.replaced_members(tx, ctx.group.id, ctx.now)}
    for participant in participants:
        place = polls.find_voter(tx, poll.id, participant)
        before = voter_rolls.by_number(tx, poll.id, participant)
        if place is None or before is None:
            continue
        remove_vote(ctx, poll, place, "ballot.voided")
        voter_rolls.remove(tx, poll.id, place.seat_id)
        parts.remove_seat(tx, poll.id, place.seat_id)
        if place.stands_for and place.seat_id in away:  # The member for whom they voted can vote again.
            alternates.put_back(tx, poll.id, away[place.seat_id].seat_id)
        else:
            roll = without_member(roll, before.stakeholder, available=before.available)
        gone.append(participant)
    if not gone:
        return
    polls.get_row(tx, poll.id).roll = roll_as_json(roll)
    until = max(poll.closes_at, ctx.now.replace(second=0, microsecond=0) + TIME_AFTER_RECOUNT)
    facts = stay_open(ctx, poll, until) if until > poll.closes_at else {}
    log_poll_event(ctx, poll, "poll.recounted", ctx.membership.number, {"participants": gone, **facts})


def closed_with_their_votes(ctx: CommandContext[UnitOfWork], participants: tuple[int, ...]) -> RelatedDetails:
    """For the coordinator who removed people that never belonged here: what passed with their votes stays so."""
    found = {
        poll.id: poll
        for participant in participants
        for poll in polls.closed_with_vote_of(ctx.tx, ctx.group.id, participant, _TOLD)
    }
    blocks: list[Block] = []
    for poll in sorted(found.values(), key=lambda poll: -poll.number)[:_TOLD]:
        outcome = get_outcome(ctx.tx, poll)
        if outcome.adopted:
            text = Text("{poll} closed with these votes: {outcome}", poll=poll.short, outcome=outcome.full)
            blocks += (Paragraph(text), ButtonRow((make_repeat_button(poll),)))
    return RelatedDetails(tuple(blocks))
