"""Showing who holds the next turns, and explaining the order."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Block, Button
from bot.contracts.interactions import Reply
from bot.domain.members import Role
from bot.framework.router import CommandRouter
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.rotation.commands import RotationSection, ShowRotation
from commands.rotation.domain.confirmation import TurnOfferKind, find_turn_offer_kind
from commands.rotation.selectors import plans
from commands.rotation.views import labels, overview
from storage.rotation import rotations
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn

router = CommandRouter()


TURNS_SHOWN_IN_ORDER_EXPLANATION = 6
"""The number of upcoming turns that the explanation of the order lists."""


@router.command()
def show_rotation(ctx: Context, command: ShowRotation) -> Reply:
    """Show the current and next holders of one rotation, or of all active ones.

    The order is explained instead if that section or a single turn is asked for.
    """
    target = command.rotation
    if isinstance(target, Turn):
        return _explain_turn_order(ctx, target)
    active = [target] if target else rotations.list_active(ctx.tx, ctx.group.id)
    if command.section is RotationSection.ORDER and len(active) == 1:
        return _explain_turn_order(ctx, active[0])
    is_coordinator = ctx.membership_or_none is not None and ctx.membership.effective_role is Role.COORDINATOR
    if not active:
        return overview.render_no_rotation(ctx.group.id, is_coordinator=is_coordinator)
    next_turns = plans.find_own_next_turns(ctx, plans.load_active_states(ctx))
    blocks: list[Block] = []
    for rotation in active:
        remaining = plans.list_remaining_turns(ctx.tx, rotation)[: overview.MAX_TURNS_SHOWN]
        blocks += overview.render_rotation(
            rotation,
            remaining,
            _list_buttons_for_next_duty(ctx, remaining),
            plans.describe_schedule(ctx, rotation),
            next_turn=next_turns.get(rotation.key),
            is_opted_out=plans.find_opt_out(ctx, rotation),
            shows_cover=not ctx.is_outsider,
            is_coordinator=is_coordinator,
        )
    return Reply(tuple(blocks))


def _list_buttons_for_next_duty(ctx: Context, remaining: Sequence[Turn]) -> list[Button]:
    if ctx.membership_or_none is None:
        return []
    number = ctx.membership.participant_number
    for turn in remaining:
        if find_turn_offer_kind(turn, number, ctx.now) not in (None, TurnOfferKind.RECLAIM):
            label = (
                Text("Decline turn: {day}", day=ShortDay(turn.starts_at))
                if turn.is_upcoming
                else Text("Decline current turn")
            )
            return labels.list_own_turn_buttons(turn, number, ctx.now, label)
    return []


def _explain_turn_order(ctx: Context, target: Rotation | Turn) -> Reply:
    """Explain a rotation's order with each stakeholder group's turns so far.

    For a single turn, also explain how its holders were chosen.
    """
    turn = target if isinstance(target, Turn) else None
    state, next_turn = plans.load_state_with_next_turn(ctx, target.rotation if isinstance(target, Turn) else target)
    own_buttons = _list_buttons_for_next_duty(ctx, [turn, *state.turns] if turn else state.turns)
    explanation = plans.explain_order(ctx, state)
    if next_turn:
        explanation.append(labels.format_next_turn(next_turn))
    if turn:
        override_reason = "" if ctx.sees_only_public_content else plans.get_override_reason(ctx.tx, turn)
        explanation.insert(0, overview.explain_choice_of_holders(turn, override_reason))
    schedule = plans.describe_schedule(ctx, state.rotation)
    blocks = overview.render_order_explanation(
        state.rotation,
        state.upcoming_turns[:TURNS_SHOWN_IN_ORDER_EXPLANATION],
        plans.count_served_turns(ctx, state),
        explanation,
        schedule,
        own_buttons,
    )
    item = overview.make_turn_list_item(turn) if turn else overview.make_rotation_list_item(state.rotation, schedule)
    return Reply(blocks, list_item=item)
