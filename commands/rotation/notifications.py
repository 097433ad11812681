"""Inbox items and outbox messages for rotations."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from bot.addresses import ChannelRef
from bot.blocks import Block, Paragraph, make_button
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.i18n import Text, join_and
from bot.models.interactions import MessageContent
from bot.rendering.phrases import with_group_name
from commands.rotation import views
from commands.rotation.rules.confirmation import (
    DAY,
    Question,
    day_before,
    question,
    without_answer,
)
from commands.rotation.rules.draw import split_lines
from storage import audit
from storage.account import delivery_log, linking
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.rotation import rotations, turns
from storage.rotation.rotations import Rotation, numbers
from storage.rotation.turns import AssigneeStatus, Turn, TurnStatus
from storage.session import UnitOfWork

DRAW_MESSAGE = "rota draw"
"""The kind of the message that announces a draw or its result."""
BADGE = "rota badge"
"""The kind of the message that sets who has a platform role. Its address is the role."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield the caller's inbox items about turns, from all their groups."""
    if ctx.person.id is None:
        return
    for turn in turns.around(ctx.tx, ctx.person.id, ctx.now):
        member = memberships.find_latest(ctx.tx, turn.group_id, ctx.person.id)
        item = _need(ctx, turn, member) if member else None
        if item is not None:
            group_name = groups.get_other_group_name(ctx.tx, ctx.group_or_none, turn.group_id)
            yield replace(item, text=with_group_name(group_name, item.text))


def _need(ctx: CommandContext[UnitOfWork], turn: Turn, own: Member) -> InboxItem | None:
    """Return what a member needs to answer or know about a turn, if anything."""
    now, assignment, kind = ctx.now, turn.place(own.number), question(turn, own.number, ctx.now)
    if kind is Question.SWAP:
        return views.need_swap(turn, turns.get_by_id(ctx.tx, turn.swap_for) if turn.swap_for else None)
    if kind is Question.BACKUP:
        return views.need_backup(turn, without_answer(turn, now))
    if own.coordinates and (not turn.holders or (not turn.deputy and without_answer(turn, now))):
        return views.need_somebody(turn)
    if assignment is None:
        return None
    expires_at = assignment.since + DAY
    if assignment.state in (AssigneeStatus.TAKEN, AssigneeStatus.OVERRIDDEN):
        return (
            replace(views.need_nothing(turn), expires=expires_at)
            if now < expires_at and turn.holders
            else None
        )
    if not assignment.has_it:
        return None
    if turn.state == TurnStatus.RUNNING:
        # After downtime, a turn may have started later than planned.
        expires_at = max(turn.starts_at, turn.changed_at, assignment.since) + DAY
        return replace(views.need_begun(turn), expires=expires_at) if now < expires_at else None
    if assignment.state == AssigneeStatus.ASKED:
        return replace(views.need_answer(turn), has_reminder=True)
    is_swapped = turn.former is not None and turn.former.state == AssigneeStatus.SWAPPED
    is_shown = (is_swapped and now < expires_at) or now >= day_before(turn.starts_at, 1, turn.zone)
    ready = replace(views.need_ready(turn), at_once=is_swapped, has_reminder=True)
    return ready if is_shown or ctx.is_planning else None


def list_role_failures(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield a coordinator's inbox item for each platform role that the bot is not allowed to assign."""
    if ctx.person.id is None:
        return
    for group in groups.list_for_person(ctx.tx, ctx.person.id):
        for failure in rotations.refused_badges(ctx.tx, group.id) if group.coordinates else ():
            text = Text("I cannot give {role}. Move my role above it.", role=failure.name)
            if scope := ctx.tx.capabilities.get(ChannelRef.parse(failure.address)).role_scope:
                text = Text(
                    "I cannot give {role}. Allow me: {permissions}.", role=failure.name, permissions=scope
                )
            group_name = groups.get_other_group_name(ctx.tx, ctx.group_or_none, group.id)
            retry = make_button(Text("Try again"), "rota badge", group.id, rota=failure.key)
            details = make_button(Text("Details"), "rota show", group.id, rota=failure.key)
            yield InboxItem(
                with_group_name(group_name, text),
                (retry,),
                trouble=True,
                key=f"badge {failure.key}",
                page=details,
            )


def given(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Build the message that gives a rotation's platform role to the current holders.

    Returns:
        The content, or None if the rotation has ended and nobody should have the role.
    """
    tx, rotation = context.tx, rotations.by_key(context.tx, context.subject)
    if rotation is None or rotation.ended:
        return None
    role_address = ChannelRef.parse(rotation.badge)
    running = (
        turn
        for turn in turns.in_state(tx, rotation.group_id, TurnStatus.RUNNING)
        if turn.rota_id == rotation.id
    )
    holders = [holder for turn in running for holder in turn.holders]
    accounts = (
        account
        for holder in holders
        for account in linking.of_participant(tx, rotation.group_id, holder.participant)
    )
    role_accounts = tuple(
        account
        for account in accounts
        if account.platform == role_address.platform and account.space in ("", role_address.space)
    )
    names = join_and(*(holder.name for holder in holders)) if holders else Text("Nobody")
    text = Text("{role}: {names}", role=rotation.badge_name, names=names)
    return MessageContent(
        (Paragraph(text),), people.get_group(tx, rotation.group_id).reader, bearers=role_accounts
    )


def posted(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the channel message about a rotation's latest draw, or return None if there is no draw."""
    rotation = rotations.by_key(context.tx, context.subject)
    if rotation is None or not rotation.draw_sources:
        return None
    return MessageContent(
        render_current_draw(context.tx, rotation),
        people.get_group(context.tx, rotation.group_id).reader,
        is_silent=True,
    )


def render_current_draw(tx: UnitOfWork, rota: Rotation) -> tuple[Block, ...]:
    """Render a rotation's announced or completed draw, with the participants' names.

    A participant's number is added if their name is not unique or has been erased.
    """
    names = audit.names(tx, rota.group_id)
    pool_names = [names.get(number, "") for number in numbers(rota.draw_pool)]
    pool = {
        number: name if name and pool_names.count(name) == 1 else f"{name} #{number}".strip()
        for number, name in zip(numbers(rota.draw_pool), pool_names, strict=True)
    }
    drawn = [pool.get(number, "") for number in numbers(rota.drawn)]
    affiliations = [[pool[number] for number in numbers(line)] for line in split_lines(rota.draw_together)]
    limit = (views.draw_limit(rota.draw_limit, affiliations),) if rota.draw_limit else ()
    blocks = views.draw(
        rota.short, tuple(pool.values()), split_lines(rota.draw_sources), split_lines(rota.draw_values), drawn
    )
    return (*blocks, *limit)


def tell_coordinators(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Notify the coordinators that a turn needs a holder, urgently if it has already started."""
    delivery_log.wake_coordinators(ctx.tx, turn.group_id, ctx.now, urgent=turn.starts_at <= ctx.now)
