"""Showing who holds the next turns, and explaining the order."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from bot.blocks import Block, Button
from bot.framework.feature import passes_guard
from bot.framework.router import CommandRouter
from bot.i18n import LazyText, ShortDay, Text
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.context import Context
from commands.rotation import views
from commands.rotation.commands import RotationSection, ShowRotation
from commands.rotation.handlers.planning import load_rotation_state
from commands.rotation.permissions import require_can_swap
from commands.rotation.rules.confirmation import TurnOfferKind, find_turn_offer_kind
from commands.rotation.rules.plan import RotationState, is_taking_part_in_rotation
from storage import audit
from storage.audit_kinds import TurnAudit
from storage.groups import groups
from storage.rotation import pools, rotations, turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import Turn
from storage.session import UnitOfWork

router = CommandRouter()


TURNS_SHOWN_IN_ORDER_EXPLANATION = 6
"""The number of upcoming turns that the explanation of the order lists."""


def list_remaining_turns(tx: UnitOfWork, rotation: Rotation) -> list[Turn]:
    """List a rotation's running and upcoming turns, earliest first."""
    return [turn for turn in turns.list_unfinished(tx, rotation.group_id) if turn.rotation_id == rotation.id]


def describe_schedule(ctx: Context, rotation: Rotation) -> LazyText:
    """Describe when a rotation's turns start. The group's time zone is named if the caller has another."""
    timezone = ctx.group.timezone
    today = rotation.series.get_day(ctx.now, timezone)
    recurrence = rotation.series.describe(today, named_timezone="" if timezone == ctx.locale.timezone else timezone)
    text = Text("A new turn starts {recurrence}.", recurrence=recurrence)
    if ctx.group.holiday is not None and ctx.group.holiday.last >= today:
        return Text("{schedule} The group is paused {period}.", schedule=text, period=ctx.group.holiday.describe())
    return text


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
        return Reply(views.render_no_rotation(ctx.group.id, is_coordinator=is_coordinator))
    blocks: list[Block] = []
    for rotation in active:
        remaining = list_remaining_turns(ctx.tx, rotation)[: views.MAX_TURNS_SHOWN]
        blocks += views.render_rotation(
            rotation,
            remaining,
            _list_buttons_for_next_duty(ctx, remaining) if ctx.membership_or_none else (),
            describe_schedule(ctx, rotation),
            is_opted_out=find_opt_out(ctx, rotation),
            shows_cover=not ctx.is_outsider,
            is_coordinator=is_coordinator,
        )
    return Reply(tuple(blocks))


def _list_buttons_for_next_duty(ctx: Context, remaining: Sequence[Turn]) -> list[Button]:
    number = ctx.membership.participant_number
    for turn in remaining:
        if find_turn_offer_kind(turn, number, ctx.now) not in (None, TurnOfferKind.RECLAIM):
            label = (
                Text("Decline turn: {day}", day=ShortDay(turn.starts_at))
                if turn.is_upcoming
                else Text("Decline current turn")
            )
            return views.list_own_turn_buttons(turn, number, ctx.now, label)
    return []


def find_opt_out(ctx: Context, rotation: Rotation) -> bool | None:
    """Return whether the caller has opted out, or None if they could not take part anyway."""
    if ctx.membership_or_none is None or rotation.has_ended:
        return None
    member = pools.find_pool_member(ctx.tx, rotation, ctx.now, ctx.membership.participant_number)
    return (
        member.is_opted_out
        if member is not None and (member.is_opted_out or is_taking_part_in_rotation(rotation, member))
        else None
    )


def _explain_turn_order(ctx: Context, target: Rotation | Turn) -> Reply:
    """Explain a rotation's order with each stakeholder group's turns so far.

    For a single turn, also explain how its holders were chosen.
    """
    tx = ctx.tx
    turn = target if isinstance(target, Turn) else None
    state = load_rotation_state(
        tx, ctx.group, rotations.get_by_id(tx, target.rotation_id) if isinstance(target, Turn) else target, ctx.now
    )
    own_turn = None
    if ctx.membership_or_none is not None:
        own_turn = next(
            (candidate for candidate in state.upcoming_turns if passes_guard(require_can_swap, ctx, candidate)),
            None,
        )
    explanation = None
    if turn:
        override_reason = "" if ctx.sees_only_public_content else get_override_reason(tx, turn)
        explanation = views.explain_choice_of_holders(turn, override_reason)
    schedule = describe_schedule(ctx, state.rotation)
    blocks = views.render_order_explanation(
        state.rotation,
        state.upcoming_turns[:TURNS_SHOWN_IN_ORDER_EXPLANATION],
        _count_served_turns(ctx, state),
        [*([explanation] if explanation else []), *explain_order(ctx, state)],
        schedule,
        own_turn,
    )
    item = views.make_turn_list_item(turn) if turn else views.make_rotation_list_item(state.rotation, schedule)
    return Reply(blocks, list_item=item)


def explain_order(ctx: Context, state: RotationState) -> list[LazyText]:
    """List the rules that affect a rotation's order. Members also read who is left out for now, and why."""
    is_parallel = any(
        turn.rotation_id != state.rotation.id for turn in turns.list_unfinished(ctx.tx, state.rotation.group_id)
    )
    rules = views.list_order_rules(state, is_parallel=is_parallel)
    return (
        rules if ctx.is_outsider else [*rules, *views.list_availability_notes(state, is_coordinator=ctx.is_coordinator)]
    )


def get_override_reason(tx: UnitOfWork, turn: Turn) -> str:
    """Return the reason for the latest override or skip, or "". It may concern someone's health, so is not public."""
    kind = TurnAudit.SKIPPED if turn.is_called_off else TurnAudit.OVERRIDDEN
    entry = audit.find_latest_of_kind(tx, turn.group_id, turn.short_id, kind)
    return (audit.find_personal_value(tx, turn.group_id, entry.seq, "reason") or "") if entry else ""


def _count_served_turns(ctx: Context, state: RotationState) -> list[tuple[str, int]]:
    """Return the name and number of turns of each stakeholder group that takes part or has served."""
    counts = Counter(holder.stakeholder_id for turn in state.served_turns for holder in turn.holders)
    active_ids = {member.stakeholder_id for member in state.reachable_pool_members}
    return [
        (stakeholder.name, counts[stakeholder.id])
        for stakeholder in groups.list_stakeholders(ctx.tx, ctx.group.id)
        if stakeholder.id in active_ids or counts[stakeholder.id]
    ]
