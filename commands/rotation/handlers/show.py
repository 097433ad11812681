"""Shows who facilitates, and why."""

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
"""Turns to come that are shown."""


def _now_and_next(tx: UnitOfWork, rota: Rotation) -> list[Turn]:
    return [turn for turn in turns.of_rota(tx, rota.id) if turn.is_ahead or turn.state == TurnStatus.RUNNING]


def show_next(ctx: CommandContext[UnitOfWork], command: Next) -> Reply:
    running = [command.rota] if command.rota else rotations.list_active(ctx.tx, ctx.group.id)
    coordinates = ctx.membership_or_none is not None and ctx.membership.acts_as is Role.COORDINATOR
    if not running:
        return Reply(views.no_rotation(ctx.group.id, coordinates=coordinates))
    if ctx.is_page and len(running) == 1:
        return Reply(show(ctx, Show(rota=running[0])).blocks)
    blocks: list[Block] = []
    for rota in running:
        coming = _now_and_next(ctx.tx, rota)[: views.NEXT]
        own = (
            turn
            for turn in coming
            if turn.is_ahead and ctx.membership_or_none and turn.holder(ctx.membership.number)
        )
        turn = next(own, None)
        holder = turn.holder(ctx.membership.number) if turn else None
        is_asked = holder is not None and holder.state == AssigneeStatus.ASKED
        blocks += views.rotation(
            rota, coming, _out(ctx, rota), turn, is_asked=is_asked, coordinates=coordinates
        )
    return Reply(tuple(blocks))


def _out(ctx: CommandContext[UnitOfWork], rota: Rotation) -> bool | None:
    """Whether the reader stays out of it; None for somebody who could not take part."""
    if ctx.membership_or_none is None or rota.ended:
        return None
    member = pools.member(ctx.tx, rota, ctx.now, ctx.membership.number)
    return member.out if member is not None and (member.out or takes_part(rota, member)) else None


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """The order, and the turns of each stakeholder group; of one turn also how it came to those who have it."""
    tx, wanted = ctx.tx, command.rota
    if wanted is None:
        running = rotations.list_active(tx, ctx.group.id)
        if len(running) != 1:
            return show_next(ctx, Next())
        (wanted,) = running
    turn = wanted if isinstance(wanted, Turn) else None
    state = read_state(
        tx, rotations.get_by_id(tx, wanted.rota_id) if isinstance(wanted, Turn) else wanted, ctx.now
    )
    own = None
    if ctx.membership_or_none is not None:
        own = next((each for each in state.ahead if passes_guard(may_swap, ctx, each)), None)
    came_to = views.why_these_holders(turn, "" if ctx.is_outside else _reason(tx, turn)) if turn else None
    blocks = views.order(
        state.rota, state.ahead[:SHOWN], _turns_had(ctx, state), came_to, own, is_page=ctx.is_page
    )
    begun = (each for each in _now_and_next(tx, state.rota) if each.state == TurnStatus.RUNNING)
    if not ctx.is_page:
        return Reply(blocks)
    if (about := turn or next(begun, None)) is not None:
        top = views.turn_entry(about)
        blocks = Heading(top.title), Paragraph(top.text), *blocks
    return Reply(blocks, entry=views.turn_entry(turn) if turn else views.rota_entry(state.rota))


def _reason(tx: UnitOfWork, turn: Turn) -> str:
    """Why a coordinator chose somebody, the last time. It may tell of somebody's health: not for the public."""
    entry = audit.latest_of_kind(tx, turn.group_id, turn.short, "turn.overridden")
    return (audit.find_personal_value(tx, turn.group_id, entry.seq, "reason") or "") if entry else ""


def _turns_had(ctx: CommandContext[UnitOfWork], state: RotationState) -> list[tuple[str, int]]:
    """The turns that each stakeholder group has had or has, in the order of the group; also of those that take part
    and have had none."""
    count = Counter(holder.stakeholder for slot in state.served for holder in slot.holders)
    taking_part = {member.stakeholder for member in state.taking_part}
    return [
        (each.name, count[each.id])
        for each in groups.list_stakeholders(ctx.tx, ctx.group.id)
        if each.id in taking_part or count[each.id]
    ]
