"""Requests to swap that end without an answer. Every change to turns passes here, so whoever asked is always told."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from bot.domain.delivery_log import Speed
from bot.domain.members import GroupProfile, GroupStatus
from bot.i18n import Text
from bot.rendering.phrases import join_sentences
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.rotation.domain.confirmation import find_blocking_absence
from commands.rotation.domain.plan import RotationState
from commands.rotation.domain.roster import Roster, SwapRequest, find_swap_request
from commands.rotation.views import labels
from storage import audit
from storage.account import change_notices, notifications
from storage.audit_kinds import TurnAudit
from storage.rotation import turns
from storage.rotation.turns import Turn, TurnStatus


def end_lapsed_swaps(ctx: Context, group: GroupProfile, states: Sequence[RotationState], before: Roster) -> None:
    """End the requests that can no longer be accepted, and tell whoever made one that has ended unanswered."""
    caller = ctx.membership_or_none.participant_number if ctx.membership_or_none else None
    for state in states:
        for turn in state.turns:
            duty = before.duties_by_turn_id.get(turn.id)
            if duty is None or (request := duty.swap_request) is None:
                continue
            is_pending = find_swap_request(turn) == request
            reason = _find_obstacle(state, turn, request, ctx.now)
            if reason is None and is_pending:
                continue
            if is_pending:
                turns.end_swap_request(turn)
            has_answered = caller == request.partner_number and (reason is None or turn.find_holder(caller))
            if not (has_answered or caller == request.requester_number or ctx.is_undo):
                has_begun = turn.state == TurnStatus.RUNNING and not duty.serving_numbers
                begun = Text("The turn has begun, and it is yours.") if has_begun else None
                _report(replace(ctx, group_or_none=group), turn, request, reason or begun)


def _find_obstacle(state: RotationState, turn: Turn, request: SwapRequest, now: datetime) -> Text | None:
    """Say why a request cannot be accepted, if so. A notice outlives an erasure, so this names nobody."""
    if not turn.is_unfinished:
        return Text("The turn was called off.") if turn.is_called_off else Text("The turn is over.")
    if not turn.find_holder(request.requester_number):
        return Text("The turn is no longer yours.")
    partner = state.members_by_number.get(request.partner_number)
    if partner is None or not partner.is_taking_part:
        return Text("The member whom you asked no longer takes part in the rotation. You keep your turn.")
    if find_blocking_absence(partner, turn, now):
        return Text("The member whom you asked is away then. You keep your turn.")
    if request.return_turn_id is None:
        return None
    other = next((other for other in state.turns if other.id == request.return_turn_id), None)
    if other is None or not other.find_holder(request.partner_number):
        return Text("The member whom you asked no longer has the turn that you would get. You keep your turn.")
    return Text("The turn that you would get has begun. You keep your turn.") if now >= other.starts_at else None


def _report(ctx: Context, turn: Turn, request: SwapRequest, reason: Text | None) -> None:
    if ctx.group.status is GroupStatus.CLOSED:
        return
    why = reason or Text("One of the turns has changed since you asked. You keep your turn.")
    change_notices.add_change_notice(
        ctx,
        audit.log_event(ctx, TurnAudit.SWAP_LAPSED, turn, actor=None),
        turn.rotation.role,
        notifications.list_person_ids_for_participants(ctx.tx, turn.group_id, [request.requester_number]),
        headline=serialize_text(join_sentences(labels.format_which_turn(turn), why)),
        speed=Speed.AT_ONCE,
    )
