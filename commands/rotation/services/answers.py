"""Accepting and declining a turn, as its holder, its backup or a volunteer."""

from typing import Final

from bot.domain.delivery_log import Speed
from bot.errors import CommandError
from bot.i18n import Code, Text
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.rotation import permissions
from commands.rotation.domain import confirmation
from commands.rotation.domain.confirmation import TurnOfferKind
from commands.rotation.selectors.entities import get_pool_member
from commands.rotation.selectors.plans import load_state
from commands.rotation.services import planning
from commands.rotation.views import labels
from storage import audit
from storage.account import change_notices, notifications
from storage.audit_kinds import TurnAudit
from storage.rotation import turns
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignment, TurnStatus

_STATUS_AFTER_COVER: Final = {
    AssigneeStatus.AWAITING_CONFIRMATION: AssigneeStatus.UNAVAILABLE,
    AssigneeStatus.AWAY: AssigneeStatus.UNAVAILABLE,
    AssigneeStatus.STEPPING_DOWN: AssigneeStatus.HANDED_OVER,
}


def confirm_own_turn(ctx: Context, turn: Turn, holder: TurnAssignment) -> None:
    """Record that a holder will serve, unless that is known.

    Raises:
        CommandError: They are away during the turn.
    """
    if holder.state == AssigneeStatus.CONFIRMED:
        return
    if holder.state == AssigneeStatus.AWAY:
        raise CommandError(
            Text(
                "You are away during this turn. To keep it, first end your absence with {command}.",
                command=Code("/member back"),
            )
        )
    audit.log_event(ctx, TurnAudit.ACCEPTED, turn)
    with planning.replan_on_exit(ctx):
        planning.mark_planned_turn_as_assigned(ctx, turn)
        holder.set_state(AssigneeStatus.CONFIRMED, ctx.now)


def take_over_turn(ctx: Context, turn: Turn, kind: TurnOfferKind) -> None:
    """Give the turn to the caller, as its backup or its former holder, in a vacancy or in place of a holder."""
    number = ctx.membership.participant_number
    member = get_pool_member(ctx, turn.rotation, number)
    permissions.require_can_be_assigned(ctx, turn, member)
    if kind is TurnOfferKind.RECLAIM and (volunteer := turn.find_volunteer(number)):
        replaced = [(volunteer, AssigneeStatus.RECLAIMED)]
    elif confirmation.has_vacancy(turn):
        replaced = []
    elif kind is TurnOfferKind.BACKUP:
        holder, *_ = confirmation.list_unable_holders(turn)
        replaced = [(holder, _STATUS_AFTER_COVER[holder.state])]
    else:
        replaced = [(holder, AssigneeStatus.UNAVAILABLE) for holder in turn.holders[-1:]]
    permissions.require_not_assigned(turn, member)
    audit.log_event(
        ctx,
        TurnAudit.TAKEN_OVER,
        turn,
        {"previous": [holder.participant_number for holder, _ in replaced], "new": number},
    )
    with planning.replan_on_exit(ctx):
        for former, status in replaced:
            turns.release_assignee(ctx.tx, turn, former, status, ctx.now)
        turn.add_assignment(member.as_turn_holder, AssigneeStatus.CONFIRMED, ctx.now)


def volunteer_for_turn(ctx: Context, turn: Turn) -> None:
    """Give the running or next turn to the caller. A holder who merely had not answered becomes its backup.

    Raises:
        CommandError: The caller cannot volunteer for it.
    """
    number = ctx.membership.participant_number
    state = load_state(ctx, turn.rotation)
    displaced = permissions.require_can_volunteer(ctx, turn, state)
    audit.log_event(
        ctx,
        TurnAudit.TAKEN_OVER,
        turn,
        {"previous": [displaced.participant_number] if displaced else [], "new": number},
    )
    with planning.replan_on_exit(ctx):
        planning.mark_planned_turn_as_assigned(ctx, turn)
        if displaced and displaced.state != AssigneeStatus.AWAITING_CONFIRMATION:
            turns.release_assignee(ctx.tx, turn, displaced, _STATUS_AFTER_COVER[displaced.state], ctx.now)
            displaced = None
        turns.add_volunteer(ctx.tx, turn, state.members_by_number[number].as_turn_holder, displaced, ctx.now)


def _step_down(ctx: Context, turn: Turn, holder: TurnAssignment) -> None:
    """Have a running turn covered. A volunteer for a plain role returns it, if its former holder can still serve."""
    displaced = turn.find_displaced(holder.participant_number)
    if (
        displaced
        and displaced.participant_number == turn.backup_number
        and confirmation.can_change_hands(turn, ctx.now)
    ):
        turns.release_assignee(ctx.tx, turn, holder, AssigneeStatus.DECLINED, ctx.now)
        turn.add_assignment(displaced.as_turn_holder, AssigneeStatus.AWAITING_CONFIRMATION, ctx.now)
    else:
        holder.set_state(AssigneeStatus.STEPPING_DOWN, ctx.now)


def decline_turn(ctx: Context, turn: Turn, kind: TurnOfferKind, reason: str) -> None:
    """Record that the caller declines what they were offered, and ask whoever is next.

    Raises:
        CommandError: They have declined already.
    """
    tx = ctx.tx
    number = ctx.membership.participant_number
    holder = turn.find_holder(number)
    if kind is TurnOfferKind.RECLAIM or (holder and holder.state == AssigneeStatus.STEPPING_DOWN):
        raise CommandError(Text("You have already declined this turn."))
    audit_kind = TurnAudit.SWAP_DECLINED if kind is TurnOfferKind.SWAP else TurnAudit.DECLINED
    audit_seq = audit.log_event(ctx, audit_kind, turn, reason=reason)
    is_asked_as_backup = turn.backup_number == number and confirmation.needs_cover(turn, ctx.now)
    with planning.replan_on_exit(ctx):
        if kind is TurnOfferKind.SWAP:
            assert turn.swap_requester_number is not None
            requester = notifications.list_person_ids_for_participants(tx, turn.group_id, [turn.swap_requester_number])
            headline = serialize_text(labels.format_which_turn(turn))
            change_notices.add_change_notice(
                ctx, audit_seq, turn.rotation.role, requester, headline=headline, speed=Speed.AT_ONCE
            )
            turns.end_swap_request(turn)
        elif holder and turn.state == TurnStatus.RUNNING:
            _step_down(ctx, turn, holder)
        elif holder:
            planning.mark_planned_turn_as_assigned(ctx, turn)
            turns.release_assignee(tx, turn, holder, AssigneeStatus.DECLINED, ctx.now)
            if displaced := turn.find_displaced(number):  # A shared turn may have another backup by now.
                turns.set_backup(tx, turn, displaced.participant_number, ctx.now)
        if is_asked_as_backup:
            member = get_pool_member(ctx, turn.rotation, number)
            turn.add_assignment(member.as_turn_holder, AssigneeStatus.DECLINED_AS_BACKUP, ctx.now)
            turns.set_backup(tx, turn, None, ctx.now)
