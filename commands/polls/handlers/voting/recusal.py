"""`/poll recuse`: somebody who can vote steps aside, until the close and for good."""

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
    """The person leaves roll, quorum and threshold, and the vote is void. A substitute who was named before the poll
    opened takes the place. It cannot be undone: who comes back would know more than the others."""
    poll, tx = command.poll, ctx.tx
    if poll.state == PollStatus.SCHEDULED:
        declare = make_poll_button(poll, Text("Declare interest"), "member declare")
        raise CommandError(
            Text("Voting opens {opens}.", opens=RelativeTime(poll.opens_at)), buttons=(declare,)
        )
    require_open(poll, ctx.now)
    require_can_change_vote(ctx, poll)
    if poll.place is None and not alternates.has_substitute(tx, poll, ctx.person.id):
        aside = alternates.non_voter(tx, poll.id, ctx.person.id) if ctx.person.id else None
        if aside is not None and aside.off == OffReason.RECUSED:
            raise CommandError(STEPPED_ASIDE)
        declare = make_poll_button(poll, Text("Declare interest"), "member declare")
        raise permission_denied(Text("You have no vote in this poll, so you cannot give it up."), declare)
    if not command.sure:  # There is one window for an interest in a poll.
        given = {
            "text": command.reason,
            "poll": poll.key if uses_keys(ctx.request) else poll.short,
            "recuse": "yes",
        }
        raise FormRequired("member declare", given)
    if poll.place is None:
        poll = return_own_place(ctx, poll)
    place = poll.place
    if place is None:
        raise CommandError(STEPPED_ASIDE)
    stand_in = alternates.for_seat(tx, poll, place.seat_id, ctx.now) if poll.part_of is None else None
    before = voter_rolls.of_seat(tx, poll.id, place.seat_id)
    assert before is not None, "the voter is on the roll"
    change = with_substitute if stand_in else without_member
    roll = change(get_roll(poll), before.stakeholder, available=before.available)
    for part in polls.list_items(tx, poll.id, ctx.person.id):
        if part.place is not None and part.place.choice == OBJECT:
            remove_vote(ctx, part, part.place, "ballot.voided")
            report_objection(ctx, part, part.place, "", "")
    remove_vote(ctx, poll, place, "ballot.voided")
    size = next(each for each in roll if each.stakeholder == before.stakeholder)
    now: dict[str, AuditValue] = {
        "stakeholder": size.stakeholder,
        "seats": size.seats,
        "available": size.available,
    }
    facts: dict[str, AuditValue] = {"participant": place.number, "roll": now}
    if stand_in is not None:
        facts["alternate"] = stand_in.number
    seq = log_poll_event(ctx, poll, "poll.recused", place.number, facts, reason=command.reason)
    if poll.part_of is None:
        alternates.take_off(tx, poll.id, place.seat_id, OffReason.RECUSED, seq)
    else:
        parts.step_aside(tx, poll.id, poll.part_of, place.seat_id, seq)
        item_votes.after_vote_on_part(ctx, poll, place)
    polls.get_row(tx, poll.id).roll = roll_as_json(roll)
    objection = report_objection(ctx, poll, place, "", "")
    if stand_in is not None:
        alternates.add_substitute(tx, poll.id, stand_in)
        delivery_log.wake(tx, stand_in.person_id, ctx.now)
    return Reply(conflicts.recused(objection=objection, alternate=stand_in.name if stand_in else ""))
