"""Recusing oneself from a poll with `/poll recuse`."""

from __future__ import annotations

from bot.errors import CommandError, FormRequired, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import RelativeTime, Text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from bot.parse.values import uses_keys
from commands.polls.commands import Recuse
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import get_roll, roll_as_json
from commands.polls.handlers.voting import item_votes
from commands.polls.handlers.voting.eligibility import return_own_place
from commands.polls.handlers.voting.vote import STEPPED_ASIDE, remove_vote, report_objection
from commands.polls.permissions import require_can_change_vote, require_open
from commands.polls.rules.methods import OBJECT
from commands.polls.rules.poll_rules import with_substitute, without_member
from commands.polls.views import conflicts
from commands.polls.views.labels import make_poll_button
from storage.account import delivery_log
from storage.polls import alternates, parts, polls, voter_rolls
from storage.polls.states import OffReason, PollStatus
from storage.session import UnitOfWork


def recuse(ctx: CommandContext[UnitOfWork], command: Recuse) -> Reply:
    """Remove the caller from a poll's roll, quorum and threshold, and void their vote.

    An alternate who was named before the poll opened takes over. A recusal cannot be undone, because a
    returning voter would know more than the others.
    """
    poll, tx = command.poll, ctx.tx
    if poll.state == PollStatus.SCHEDULED:
        declare = make_poll_button(poll, Text("Declare interest"), "member declare")
        raise CommandError(
            Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at)), buttons=(declare,)
        )
    require_open(poll, ctx.now)
    require_can_change_vote(ctx, poll)
    if poll.place is None and not alternates.has_substitute(tx, poll, ctx.person.id):
        non_voter = alternates.non_voter(tx, poll.id, ctx.person.id) if ctx.person.id else None
        if non_voter is not None and non_voter.off == OffReason.RECUSED:
            raise CommandError(STEPPED_ASIDE)
        declare = make_poll_button(poll, Text("Declare interest"), "member declare")
        raise permission_denied(Text("You have no vote in this poll, so you cannot give it up."), declare)
    if not command.sure:  # Recusal shares its form with declaring an interest.
        form_values = {
            "text": command.reason,
            "poll": poll.key if uses_keys(ctx.request) else poll.short,
            "recuse": "yes",
        }
        raise FormRequired("member declare", form_values)
    if poll.place is None:
        poll = return_own_place(ctx, poll)
    voter = poll.place
    if voter is None:
        raise CommandError(STEPPED_ASIDE)
    alternate = alternates.for_seat(tx, poll, voter.seat_id, ctx.now) if poll.part_of is None else None
    roll_entry = voter_rolls.of_seat(tx, poll.id, voter.seat_id)
    assert roll_entry is not None, "the voter is on the roll"
    update_roll = with_substitute if alternate else without_member
    roll = update_roll(get_roll(poll), roll_entry.stakeholder, available=roll_entry.available)
    for item in polls.list_items(tx, poll.id, ctx.person.id):
        if item.place is not None and item.place.choice == OBJECT:
            remove_vote(ctx, item, item.place, "ballot.voided")
            report_objection(ctx, item, item.place, "", "")
    remove_vote(ctx, poll, voter, "ballot.voided")
    size = next(roll_size for roll_size in roll if roll_size.stakeholder == roll_entry.stakeholder)
    roll_facts: dict[str, AuditValue] = {
        "stakeholder": size.stakeholder,
        "seats": size.seats,
        "available": size.available,
    }
    facts: dict[str, AuditValue] = {"participant": voter.number, "roll": roll_facts}
    if alternate is not None:
        facts["alternate"] = alternate.number
    seq = log_poll_event(ctx, poll, "poll.recused", voter.number, facts, reason=command.reason)
    if poll.part_of is None:
        alternates.take_off(tx, poll.id, voter.seat_id, OffReason.RECUSED, seq)
    else:
        parts.step_aside(tx, poll.id, poll.part_of, voter.seat_id, seq)
        item_votes.after_vote_on_part(ctx, poll, voter)
    polls.get_row(tx, poll.id).roll = roll_as_json(roll)
    objection = report_objection(ctx, poll, voter, "", "")
    if alternate is not None:
        alternates.add_substitute(tx, poll.id, alternate)
        delivery_log.wake(tx, alternate.person_id, ctx.now)
    return Reply(conflicts.recused(objection=objection, alternate=alternate.name if alternate else ""))
