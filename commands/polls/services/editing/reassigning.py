"""Reassigning a poll to a neutral facilitator, for example because its manager has an interest in it."""

from __future__ import annotations

from bot.domain.members import Role
from bot.errors import CommandError, invalid_argument_error, not_found_error
from bot.i18n import Text
from bot.ids import PersonId
from commands.common.context import Context
from commands.common.delivery import policies
from commands.common.delivery.forecast import make_forecast
from commands.polls.commands.managing import ReassignPoll
from commands.polls.domain.changes import PollReassigned
from commands.polls.selectors.determination import find_neutrality_conflict
from commands.polls.services.audit_log import log_poll_event
from storage.account import change_notices, delivery_log, notifications
from storage.audit_kinds import PollAudit
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import interests
from storage.polls.interests import PollReassignment


def reassign_poll(ctx: Context, command: ReassignPoll) -> PollReassigned:
    """Record that another facilitator manages a poll, and notify them."""
    poll = command.poll
    tx = ctx.tx
    new_manager = _get_new_assignee(ctx, command)
    number = ctx.membership.participant_number
    reassignments = interests.list_reassignments(tx, poll.id)
    last = reassignments[-1] if reassignments else None
    if last and last.from_number == number and last.to_number == new_manager.participant_number:
        raise CommandError(Text("This poll has already been reassigned to {name}.", name=new_manager.name))
    seq = log_poll_event(ctx, poll, PollAudit.REASSIGNED, number, {"to": new_manager.participant_number})
    tx.add(
        PollReassignment(
            poll_id=poll.id,
            group_id=poll.group_id,
            seq=seq,
            from_number=number,
            to_number=new_manager.participant_number,
        )
    )
    delivery_log.schedule_notification_planning(tx, new_manager.person_id, ctx.now)
    former_ids: list[PersonId] = []
    if last and last.to_number != new_manager.participant_number:
        former_ids = notifications.list_person_ids_for_participants(tx, poll.group_id, [last.to_number])
    change_notices.add_change_notice(ctx, seq, poll.question, former_ids)
    return PollReassigned(
        new_manager.name,
        manager_forecast=make_forecast(ctx, [new_manager.person_id], policies.URGENT_REQUEST, deadline=poll.closes_at),
        former_manager_forecast=make_forecast(ctx, former_ids, policies.NOTICE),
    )


def _get_new_assignee(ctx: Context, command: ReassignPoll) -> Member:
    """Return the facilitator that the command names, or raise `CommandError` unless they are neutral."""
    person = command.who
    membership = None if person.membership_id is None else memberships.find_member(ctx.tx, person.membership_id)
    if membership is None:
        raise not_found_error(Text("{name} is not a member of {group}.", name=person.name, group=ctx.group.name))
    if membership.participant_number == ctx.membership.participant_number:
        raise invalid_argument_error("who", Text("You cannot reassign a poll to yourself. Choose another facilitator."))
    if not membership.is_active or membership.role.rank < Role.FACILITATOR.rank:
        raise invalid_argument_error("who", Text("{name} is not a facilitator of this group.", name=membership.name))
    if find_neutrality_conflict(ctx.tx, command.poll, membership.participant_number) is not None:
        text = Text(
            "{name} does not count as neutral in this poll, so it cannot be reassigned to them. Choose"
            " another facilitator.",
            name=membership.name,
        )
        raise invalid_argument_error("who", text)
    return membership
