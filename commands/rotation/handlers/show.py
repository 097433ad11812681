"""Showing who holds the next turns, and explaining the order."""

from __future__ import annotations

from collections import Counter

from bot.blocks import Block, Heading, Paragraph
from bot.framework.context import CommandContext
from bot.framework.feature import passes_guard
from bot.models.interactions import Reply
from bot.models.members import Role
from commands.rotation import views
from commands.rotation.commands import Next, Show
from commands.rotation.handlers.planning import RotationState, read_state, takes_part
from commands.rotation.permissions import may_swap
from storage import audit
from storage.groups import groups
from storage.rotation import pools, rotations, turns
from storage.rotation.rotations import Rotation
from storage.rotation.turns import AssigneeStatus, Turn, TurnStatus
from storage.session import UnitOfWork

SHOWN = 6
"""The number of upcoming turns that the explanation of the order lists."""


def _now_and_next(tx: UnitOfWork, rota: Rotation) -> list[Turn]:
    return [turn for turn in turns.of_rota(tx, rota.id) if turn.is_ahead or turn.state == TurnStatus.RUNNING]


def show_next(ctx: CommandContext[UnitOfWork], command: Next) -> Reply:
    """Show the current and next holders of one rotation, or of all active ones.

    On the web, a single rotation is shown with the explanation of its order instead.
    """
    active = [command.rota] if command.rota else rotations.list_active(ctx.tx, ctx.group.id)
    is_coordinator = ctx.membership_or_none is not None and ctx.membership.acts_as is Role.COORDINATOR
    if not active:
        return Reply(views.no_rotation(ctx.group.id, coordinates=is_coordinator))
    if ctx.is_page and len(active) == 1:
        return Reply(show(ctx, Show(rota=active[0])).blocks)
    blocks: list[Block] = []
    for rotation in active:
        remaining = _now_and_next(ctx.tx, rotation)[: views.NEXT]
        own_turns = (
            turn
            for turn in remaining
            if turn.is_ahead and ctx.membership_or_none and turn.holder(ctx.membership.number)
        )
        turn = next(own_turns, None)
        holder = turn.holder(ctx.membership.number) if turn else None
        is_asked = holder is not None and holder.state == AssigneeStatus.ASKED
        blocks += views.rotation(
            rotation, remaining, _out(ctx, rotation), turn, is_asked=is_asked, coordinates=is_coordinator
        )
    return Reply(tuple(blocks))


def _out(ctx: CommandContext[UnitOfWork], rota: Rotation) -> bool | None:
    """Return whether the caller has opted out, or None if they could not take part anyway."""
    if ctx.membership_or_none is None or rota.ended:
        return None
    member = pools.member(ctx.tx, rota, ctx.now, ctx.membership.number)
    return member.out if member is not None and (member.out or takes_part(rota, member)) else None


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Explain a rotation's order with each stakeholder group's turns so far.

    For a single turn, also explain how its holders were chosen.
    """
    tx, target = ctx.tx, command.rota
    if target is None:
        active = rotations.list_active(tx, ctx.group.id)
        if len(active) != 1:
            return show_next(ctx, Next())
        (target,) = active
    turn = target if isinstance(target, Turn) else None
    state = read_state(
        tx, rotations.get_by_id(tx, target.rota_id) if isinstance(target, Turn) else target, ctx.now
    )
    own_turn = None
    if ctx.membership_or_none is not None:
        own_turn = next(
            (candidate for candidate in state.ahead if passes_guard(may_swap, ctx, candidate)), None
        )
    explanation = views.why_these_holders(turn, "" if ctx.is_outside else _reason(tx, turn)) if turn else None
    blocks = views.order(
        state.rota, state.ahead[:SHOWN], _turns_had(ctx, state), explanation, own_turn, is_page=ctx.is_page
    )
    begun = (
        candidate for candidate in _now_and_next(tx, state.rota) if candidate.state == TurnStatus.RUNNING
    )
    if not ctx.is_page:
        return Reply(blocks)
    if (featured := turn or next(begun, None)) is not None:
        header = views.turn_entry(featured)
        blocks = Heading(header.title), Paragraph(header.text), *blocks
    return Reply(blocks, entry=views.turn_entry(turn) if turn else views.rota_entry(state.rota))


def _reason(tx: UnitOfWork, turn: Turn) -> str:
    """Return the reason for the latest override, or "". It may concern someone's health, so is never public."""
    entry = audit.latest_of_kind(tx, turn.group_id, turn.short, "turn.overridden")
    return (audit.find_personal_value(tx, turn.group_id, entry.seq, "reason") or "") if entry else ""


def _turns_had(ctx: CommandContext[UnitOfWork], state: RotationState) -> list[tuple[str, int]]:
    """Return the name and number of turns of each stakeholder group that takes part or has served."""
    counts = Counter(holder.stakeholder for turn in state.served for holder in turn.holders)
    active_ids = {member.stakeholder for member in state.taking_part}
    return [
        (stakeholder.name, counts[stakeholder.id])
        for stakeholder in groups.list_stakeholders(ctx.tx, ctx.group.id)
        if stakeholder.id in active_ids or counts[stakeholder.id]
    ]
