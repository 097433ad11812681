"""Showing who holds the next turns, and explaining the order."""

from collections.abc import Iterator, Sequence
from functools import partial

from bot.blocks import Block, Button
from bot.contracts.interactions import Reply
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.rotation import permissions
from commands.rotation.commands import OverrideTurn, RotationSection, ShowRotation
from commands.rotation.domain.confirmation import TurnOfferKind, find_turn_offer_kind
from commands.rotation.domain.plan import RotationState
from commands.rotation.domain.standing import TurnStanding, get_standing
from commands.rotation.selectors import plans
from commands.rotation.views import double_roles, labels, overview
from commands.rotation.views.standing import format_standing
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
    if not active:
        return overview.render_no_rotation(ctx.group.id, is_coordinator=ctx.is_coordinator)
    states = plans.load_active_states(ctx)
    next_turns = plans.find_own_next_turns(ctx, states)
    shown = [state for state in states if state.rotation in active] or plans.load_states(ctx, ctx.group, active)
    unfinished = [turn for state in states for turn in state.turns if turn.is_unfinished]

    def render_double_roles(rotation: Rotation) -> tuple[Block, ...]:
        # Among several rotations, only the newer of two has the warning.
        compared = [turn for turn in unfinished if target or turn.rotation.number <= rotation.number]
        return double_roles.render_warning(plans.explain_double_roles(ctx, rotation, compared))

    return Reply.from_parts(
        overview.render_rotation(
            state,
            counts,
            _list_buttons(ctx, state),
            plans.describe_schedule(ctx, state.rotation),
            plans.explain_vacancies(ctx, state) or ([] if ctx.is_outsider else overview.list_undeclared(state)),
            warning=render_double_roles(state.rotation),
            next_turn=next_turns.get(state.rotation.key),
            standings=_get_standings(ctx, state.turns),
        )
        for state, counts in zip(shown, plans.count_served_turns(ctx, shown), strict=True)
    )


def _get_standings(ctx: Context, listed: Sequence[Turn]) -> dict[int, TurnStanding]:
    return {turn.id: get_standing(turn, ctx.now, public=ctx.is_outsider) for turn in listed}


def _list_buttons(ctx: Context, state: RotationState) -> list[Button]:
    """List what the caller can do about a rotation, beginning with any turn that they can take."""
    rotation = state.rotation
    shown = overview.list_shown_turns(state)
    buttons = [labels.make_volunteer_button(turn) for turn in shown if permissions.can_volunteer(ctx, turn, state)]
    buttons += _list_buttons_for_next_duty(ctx, shown)
    buttons.append(labels.make_explain_button(rotation.group_id, Text("Explain turn order"), rotation.key))
    if (is_opted_out := plans.find_opt_out(ctx, rotation)) is not None:
        buttons.append(labels.make_opt_out_button(rotation, rejoin=is_opted_out))
    if ctx.is_coordinator and not rotation.has_ended:
        buttons.append(labels.make_edit_button(rotation))
        if shown:
            buttons.append(button_for(Text("Assign turn"), partial(OverrideTurn, turn=shown[0]), rotation.group_id))
            buttons.append(labels.make_skip_button(rotation))
        buttons.append(labels.make_end_button(rotation))
    return buttons


def _list_buttons_for_next_duty(ctx: Context, remaining: Sequence[Turn]) -> Iterator[Button]:
    if ctx.membership_or_none is None:
        return
    number = ctx.membership.participant_number
    for turn in remaining:
        if find_turn_offer_kind(turn, number, ctx.now) not in (None, TurnOfferKind.RECLAIM):
            yield from labels.list_own_turn_buttons(turn, number, ctx.now, names_day=True)
            return
        if turn.find_volunteer(number) and passes_guard(permissions.require_can_accept, ctx, turn):
            yield labels.make_keep_button(turn)


def _explain_turn_order(ctx: Context, target: Rotation | Turn) -> Reply:
    """Explain a rotation's order with each stakeholder group's turns so far.

    For a single turn, also explain how its holders were chosen.
    """
    turn = target if isinstance(target, Turn) else None
    state, next_turn = plans.load_state_with_next_turn(ctx, target.rotation if isinstance(target, Turn) else target)
    own_buttons = _list_buttons_for_next_duty(ctx, [turn, *state.turns] if turn else state.turns)
    explanation = plans.explain_order(ctx, state)
    explanation += (
        Text("{text} Backup: {backup}.", text=labels.format_turn(first), backup=first.backup.name)
        for first in overview.list_shown_turns(state)[:1]
        if first.backup and not ctx.sees_only_public_content
    )
    if next_turn:
        explanation.append(labels.format_next_turn(next_turn))
    if turn and (note := format_standing(turn, get_standing(turn, ctx.now, public=ctx.is_outsider))):
        explanation.insert(0, note)
    if turn:
        override_reason = "" if ctx.sees_only_public_content else plans.get_override_reason(ctx.tx, turn)
        explanation.insert(0, overview.explain_choice_of_holders(turn, override_reason))
    schedule = plans.describe_schedule(ctx, state.rotation)
    standings = _get_standings(ctx, [*state.turns, turn] if turn else state.turns)
    blocks = overview.render_order_explanation(
        state.rotation,
        state.upcoming_turns[:TURNS_SHOWN_IN_ORDER_EXPLANATION],
        plans.count_served_turns(ctx, [state])[0],
        explanation,
        schedule,
        list(own_buttons),
        standings,
    )
    if turn:
        return Reply(blocks, list_item=overview.make_turn_list_item(turn, standings[turn.id]))
    return Reply(blocks, list_item=overview.make_rotation_list_item(state.rotation, schedule))
