"""Confirming, declining, swapping and handing over turns."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any, Final

from bot.blocks import Paragraph
from bot.errors import CommandError, require_change
from bot.framework.calls import button_for
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.i18n import Code, ShortDay, Text
from bot.models.delivery_log import Speed
from bot.models.interactions import FieldType, Form, FormField, Reply, Suggestion
from bot.models.invitations import InviteeTopic
from commands.context import Context
from commands.delivery import forecast
from commands.rotation import views
from commands.rotation.commands import ConfirmTurn, DeclineTurn, SwapTurn
from commands.rotation.handlers.planning import mark_planned_turn_as_assigned, replanning
from commands.rotation.lookup import (
    get_member_available_for_turn,
    get_pool_member,
    is_callers_next_turn,
    list_members_available_for_turn,
)
from commands.rotation.notifications import make_cover_forecast
from commands.rotation.permissions import (
    require_can_accept_or_decline,
    require_can_receive_turn_in_swap,
    require_can_serve,
    require_can_swap,
    require_not_assigned,
)
from commands.rotation.rules.confirmation import (
    TurnOfferKind,
    find_turn_offer_kind,
    has_vacancy,
    list_replaceable_holders,
    needs_cover,
)
from commands.rotation.rules.plan import is_taking_part_in_rotation
from storage import audit
from storage.account import change_notices, notifications
from storage.audit_kinds import TurnAudit
from storage.rotation import rotations, turns
from storage.rotation.turns import AssigneeStatus, Turn, TurnAssignee, TurnStatus

router = CommandRouter(Turn)


_STATUS_AFTER_COVER: Final = {
    AssigneeStatus.AWAITING_CONFIRMATION: AssigneeStatus.TAKEN_OVER,
    AssigneeStatus.AWAY: AssigneeStatus.UNAVAILABLE,
    AssigneeStatus.STEPPING_DOWN: AssigneeStatus.HANDED_OVER,
}


def _is_offered_to_caller(ctx: Context, turn: Turn) -> bool:
    """Return whether the caller has been asked to take a turn, and has not answered."""
    number = ctx.membership.participant_number
    kind = find_turn_offer_kind(turn, number, ctx.now)
    if kind is not TurnOfferKind.OWN_TURN:
        return kind not in (None, TurnOfferKind.RECLAIM)
    holder = turn.find_holder(number)
    is_announced = turn.state not in (TurnStatus.PLANNED, TurnStatus.RUNNING)
    return is_announced and holder is not None and holder.state != AssigneeStatus.CONFIRMED


@router.command(guards={"turn": require_can_accept_or_decline}, is_implied_target=_is_offered_to_caller)
def confirm_turn(ctx: Context, command: ConfirmTurn) -> Reply:
    """Accept a turn: the caller's own, a proposed swap, one as the backup, or one declined earlier."""
    turn = command.turn
    kind = find_turn_offer_kind(turn, ctx.membership.participant_number, ctx.now)
    assert kind is not None, "the guard has checked this"
    if kind is TurnOfferKind.SWAP:
        return _accept_swap(ctx, turn)
    if kind is not TurnOfferKind.OWN_TURN:
        _take_over(ctx, turn, kind)
    elif (holder := turn.find_holder(ctx.membership.participant_number)) and holder.state != AssigneeStatus.CONFIRMED:
        if holder.state == AssigneeStatus.AWAY:
            text = Text(
                "You are away during this turn. To keep it, first end your absence with {command}.",
                command=Code("/member back"),
            )
            raise CommandError(text)
        audit.log_event(ctx, TurnAudit.ACCEPTED, turn)
        with replanning(ctx):
            mark_planned_turn_as_assigned(ctx, turn)
            turns.set_assignment_status(ctx.tx, holder.id, AssigneeStatus.CONFIRMED, ctx.now)
    if turn.state == TurnStatus.RUNNING:
        return Reply(views.render_takeover_confirmation(turn))
    summary = views.format_own_turn(turn)
    return Reply(
        (Paragraph(summary),) if ctx.is_undo else views.render_turn_confirmed(turn, ctx.now),
        summary_line=summary,
    )


def _take_over(ctx: Context, turn: Turn, kind: TurnOfferKind) -> None:
    """Give the turn to the caller, as its backup or after declining it, in a vacancy or in place of a holder."""
    number = ctx.membership.participant_number
    member = get_pool_member(ctx, turn.rotation_id, number)
    require_can_serve(ctx, turn, member)
    replaced = list_replaceable_holders(turn, ctx.now)[:1] if kind is TurnOfferKind.BACKUP else turn.holders[-1:]
    if has_vacancy(turn):
        replaced = []
    require_not_assigned(turn, member)
    audit.log_event(
        ctx, TurnAudit.TAKEN_OVER, turn, {"previous": [holder.participant for holder in replaced], "new": number}
    )
    with replanning(ctx):
        for former in replaced:
            status = _STATUS_AFTER_COVER[former.state] if kind is TurnOfferKind.BACKUP else AssigneeStatus.UNAVAILABLE
            turns.release_assignee(ctx.tx, former, status, ctx.now)
        turns.assign_turn(ctx.tx, turn, member.as_turn_holder, AssigneeStatus.CONFIRMED, ctx.now)


@router.command(guards={"turn": require_can_accept_or_decline}, is_implied_target=_is_offered_to_caller)
def decline_turn(ctx: Context, command: DeclineTurn) -> Reply:
    """Decline a turn, a request to take over as the backup, or a proposed swap.

    The backup is asked to take a declined turn. The holder of a running turn keeps it until somebody accepts.
    """
    tx = ctx.tx
    turn = command.turn
    kind = find_turn_offer_kind(turn, ctx.membership.participant_number, ctx.now)
    assert kind is not None, "the guard has checked this"
    number = ctx.membership.participant_number
    holder = turn.find_holder(number)
    if kind is TurnOfferKind.RECLAIM or (holder and holder.state == AssigneeStatus.STEPPING_DOWN):
        raise CommandError(Text("You have already declined this turn."))
    audit_kind = TurnAudit.SWAP_DECLINED if kind is TurnOfferKind.SWAP else TurnAudit.DECLINED
    audit_seq = audit.log_event(ctx, audit_kind, turn, reason=command.reason)
    with replanning(ctx):
        if kind is TurnOfferKind.SWAP:
            turns.cancel_swap_requests(tx, turn.id)
            requester = notifications.list_person_ids_for_participants(tx, turn.group_id, [turn.swap_requester_number])
            change_notices.add_change_notice(ctx, audit_seq, turn.role, requester, speed=Speed.AT_ONCE)
        elif holder and turn.state == TurnStatus.RUNNING:
            turns.set_assignment_status(tx, holder.id, AssigneeStatus.STEPPING_DOWN, ctx.now)
        elif holder:
            mark_planned_turn_as_assigned(ctx, turn)
            turns.release_assignee(tx, holder, AssigneeStatus.DECLINED, ctx.now)
        if turn.backup_number == number and needs_cover(turn, ctx.now):
            member = get_pool_member(ctx, turn.rotation_id, number)
            turns.assign_turn(tx, turn, member.as_turn_holder, AssigneeStatus.DECLINED_AS_BACKUP, ctx.now)
            turns.get_row_for_edit(tx, turn.id, ctx.now).backup_number = 0
    turn = turns.get_by_id(tx, turn.id)
    notified = () if kind is TurnOfferKind.SWAP else make_cover_forecast(ctx, turn).render()
    if holder:
        return Reply.from_parts(*views.render_turn_declined(turn, command.reason), *notified)
    return Reply.from_parts(views.format_swap_or_backup_declined(turn), *notified)


# Swaps


def _list_swappable(ctx: Context, turn: Turn) -> list[Turn]:
    """List the other turns of the same rotation that have not started."""
    all_turns = turns.list_for_rotation(ctx.tx, turn.rotation_id)
    return [other for other in all_turns if other.is_upcoming and other.starts_at > ctx.now and other.id != turn.id]


def customize_swap_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Offer only the members who can take the turn, with their own next turn if it is a swap."""
    turn = arguments.get("turn")
    if turn is None:
        return form
    rotation = rotations.get_by_id(ctx.tx, turn.rotation_id)
    available = list_members_available_for_turn(ctx, turn)
    names = {member.name for member in available if is_taking_part_in_rotation(rotation, member)}
    form = form.limit_people("who", names)
    if turn.state == TurnStatus.RUNNING:
        form = form.update_field("who", label=Text("Who?"))
        return replace(form.remove_fields("for"), title=Text("Hand over turn"), submit_label=Text("Send request"))
    if "who" in arguments:
        return form
    choices: dict[str, Suggestion] = {}
    for other in _list_swappable(ctx, turn):
        for holder in other.holders:
            if holder.name in names:
                label = Text("{name}, from {day}", name=holder.name, day=ShortDay(other.starts_at))
                choices.setdefault(holder.name, Suggestion(holder.name, label))

    def customize_field(field: FormField) -> FormField:
        if field.name != "who" or not choices:
            return field
        return FormField("who", field.label, FieldType.SELECT, required=True, choices=tuple(choices.values()))

    return form.map_fields(customize_field)


@router.command(
    guards={"turn": require_can_swap, "for": require_can_receive_turn_in_swap},
    suggestion_filters={"turn": is_callers_next_turn},
    customize_form=customize_swap_form,
)
def request_swap(ctx: Context, command: SwapTurn) -> Reply:
    """Ask another member to swap turns, or to take over a running one. The caller keeps it until they accept.

    Raises:
        CommandError: The turn is not the caller's or has ended, the other member cannot take it, the turn
            in exchange is unsuitable, or the same swap is already requested.
    """
    turn = command.turn
    member = get_member_available_for_turn(ctx, turn, command.who)
    if not is_taking_part_in_rotation(rotations.get_by_id(ctx.tx, turn.rotation_id), member):
        text = Text(
            "You cannot swap with {name}, who is not taking part in this rotation. However, a coordinator"
            " can assign your turn to them.",
            name=member.name,
        )
        decline_button = button_for(
            Text("Decline turn: {day}", day=ShortDay(turn.starts_at)), partial(DeclineTurn, turn=turn), turn.group_id
        )
        raise CommandError(text, buttons=(decline_button,))
    other = _find_return_turn(ctx, turn, member.participant_number, command.who, command.for_)
    offer = ctx.membership.participant_number, member.participant_number, other.id if other else None
    confirmation = Text("{name} has been asked to swap. You keep your turn until they accept.", name=member.name)
    if other is None:
        confirmation = Text(
            "{name} has been asked to take over. You keep your turn until they accept.", name=member.name
        )
    else:
        require_can_serve(ctx, other, get_pool_member(ctx, turn.rotation_id, ctx.membership.participant_number))
    require_change((turn.swap_requester_number, turn.swap_partner_number, turn.swap_turn_id), offer, confirmation)
    with replanning(ctx):
        row = turns.get_row_for_edit(ctx.tx, turn.id, ctx.now)
        row.swap_requester_number, row.swap_partner_number, row.swap_turn_id = offer
    planned = forecast.make_participant_forecast(
        ctx, [member.participant_number], deadline=turn.starts_at, invitee_topic=InviteeTopic.TURN
    )
    return Reply.from_parts(confirmation, *planned.render())


def _find_return_turn(ctx: Context, turn: Turn, number: int, who: PersonRef, requested: Turn | None) -> Turn | None:
    """Return the turn that the caller gets in exchange: the requested one, or the other member's next."""
    if requested is not None:
        if requested.rotation_id != turn.rotation_id:
            raise CommandError(
                Text(
                    "{turn} belongs to a different rotation. You can only swap turns within the same rotation.",
                    turn=requested.short_id,
                )
            )
        if requested.find_holder(number) is None:
            raise CommandError(Text("{name} is not assigned to that turn.", name=who.name))
        return requested
    if turn.state == TurnStatus.RUNNING:
        return None  # The rest of a turn is not worth a whole one.
    other_turns = (other for other in _list_swappable(ctx, turn) if other.find_holder(number))
    return next((other for other in other_turns if not other.find_holder(ctx.membership.participant_number)), None)


def _accept_swap(ctx: Context, turn: Turn) -> Reply:
    number = ctx.membership.participant_number
    requester = turn.swap_requester_number
    other = turns.get_by_id(ctx.tx, turn.swap_turn_id) if turn.swap_turn_id is not None else None
    their_assignment = turn.find_holder(requester)
    own_assignment = other.find_holder(number) if other else None
    if their_assignment is None or (other is not None and (own_assignment is None or ctx.now >= other.starts_at)):
        raise CommandError(
            Text("This swap is no longer possible, because the turns have changed since it was requested.")
        )
    audit.log_event(
        ctx, TurnAudit.SWAPPED, turn, {"previous": requester, "new": number, "for": other.short_id if other else ""}
    )
    with replanning(ctx):
        _hand_over(ctx, turn, their_assignment, number, AssigneeStatus.SWAPPED if other else AssigneeStatus.HANDED_OVER)
        if other is not None and own_assignment is not None:
            _hand_over(ctx, other, own_assignment, requester, AssigneeStatus.SWAPPED)
    if turn.state == TurnStatus.RUNNING:
        return Reply(views.render_takeover_confirmation(turn))
    return Reply.from_text(views.format_swap_confirmation(turn, other, their_assignment.name))


def _hand_over(ctx: Context, turn: Turn, holder: TurnAssignee, number: int, status: AssigneeStatus) -> None:
    member = get_pool_member(ctx, turn.rotation_id, number)
    require_can_serve(ctx, turn, member)
    require_not_assigned(turn, member)
    mark_planned_turn_as_assigned(ctx, turn)
    turns.release_assignee(ctx.tx, holder, status, ctx.now)
    turns.assign_turn(ctx.tx, turn, member.as_turn_holder, AssigneeStatus.CONFIRMED, ctx.now)
