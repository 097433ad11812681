"""What rotations tell people: what waits for them, who facilitates now, dates, and how turns are shared."""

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
BADGE = "rota badge"
"""The kind of message that says who has the role. Its address is the role."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """In all the person's groups."""
    if ctx.person.id is None:
        return
    for turn in turns.around(ctx.tx, ctx.person.id, ctx.now):
        own = memberships.find_latest(ctx.tx, turn.group_id, ctx.person.id)
        need = _need(ctx, turn, own) if own else None
        if need is not None:
            elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, turn.group_id)
            yield replace(need, text=with_group_name(elsewhere, need.text))


def _need(ctx: CommandContext[UnitOfWork], turn: Turn, own: Member) -> InboxItem | None:
    at, place, kind = ctx.now, turn.place(own.number), question(turn, own.number, ctx.now)
    if kind is Question.SWAP:
        return views.need_swap(turn, turns.get_by_id(ctx.tx, turn.swap_for) if turn.swap_for else None)
    if kind is Question.BACKUP:
        return views.need_backup(turn, without_answer(turn, at))
    if own.coordinates and (not turn.holders or (not turn.deputy and without_answer(turn, at))):
        return views.need_somebody(turn)
    if place is None:
        return None
    shown_until = place.since + DAY
    if place.state in (AssigneeStatus.TAKEN, AssigneeStatus.OVERRIDDEN):
        return (
            replace(views.need_nothing(turn), expires=shown_until)
            if at < shown_until and turn.holders
            else None
        )
    if not place.has_it:
        return None
    if turn.state == TurnStatus.RUNNING:
        # After downtime a turn begins late.
        shown_until = max(turn.starts_at, turn.changed_at, place.since) + DAY
        return replace(views.need_begun(turn), expires=shown_until) if at < shown_until else None
    if place.state == AssigneeStatus.ASKED:
        return replace(views.need_answer(turn), has_reminder=True)
    is_swapped = turn.former is not None and turn.former.state == AssigneeStatus.SWAPPED
    is_shown = (is_swapped and at < shown_until) or at >= day_before(turn.starts_at, 1, turn.zone)
    ready = replace(views.need_ready(turn), at_once=is_swapped, has_reminder=True)
    return ready if is_shown or ctx.is_planning else None


def list_role_failures(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For coordinators, until it is mended."""
    if ctx.person.id is None:
        return
    for mine in groups.list_for_person(ctx.tx, ctx.person.id):
        for each in rotations.refused_badges(ctx.tx, mine.id) if mine.coordinates else ():
            text = Text("I cannot give {role}. Move my role above it.", role=each.name)
            if scope := ctx.tx.capabilities.get(ChannelRef.parse(each.address)).role_scope:
                text = Text(
                    "I cannot give {role}. Allow me: {permissions}.", role=each.name, permissions=scope
                )
            elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, mine.id)
            again = make_button(Text("Try again"), "rota badge", mine.id, rota=each.key)
            shown = make_button(Text("Details"), "rota show", mine.id, rota=each.key)
            yield InboxItem(
                with_group_name(elsewhere, text), (again,), trouble=True, key=f"badge {each.key}", page=shown
            )


def given(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Who has the role now. None: the rotation is over, and nobody has it."""
    tx, rota = context.tx, rotations.by_key(context.tx, context.subject)
    if rota is None or rota.ended:
        return None
    place = ChannelRef.parse(rota.badge)
    running = (
        turn for turn in turns.in_state(tx, rota.group_id, TurnStatus.RUNNING) if turn.rota_id == rota.id
    )
    holders = [holder for turn in running for holder in turn.holders]
    accounts = (
        account
        for holder in holders
        for account in linking.of_participant(tx, rota.group_id, holder.participant)
    )
    bearers = tuple(
        each for each in accounts if each.platform == place.platform and each.space in ("", place.space)
    )
    names = join_and(*(holder.name for holder in holders)) if holders else Text("Nobody")
    text = Text("{role}: {names}", role=rota.badge_name, names=names)
    return MessageContent((Paragraph(text),), people.get_group(tx, rota.group_id).reader, bearers=bearers)


def posted(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    rota = rotations.by_key(context.tx, context.subject)
    if rota is None or not rota.draw_sources:
        return None
    return MessageContent(
        render_current_draw(context.tx, rota),
        people.get_group(context.tx, rota.group_id).reader,
        is_silent=True,
    )


def render_current_draw(tx: UnitOfWork, rota: Rotation) -> tuple[Block, ...]:
    """The draw with names; those that two people have, or nobody any more, with their numbers."""
    names = audit.names(tx, rota.group_id)
    called = [names.get(number, "") for number in numbers(rota.draw_pool)]
    pool = {
        number: name if name and called.count(name) == 1 else f"{name} #{number}".strip()
        for number, name in zip(numbers(rota.draw_pool), called, strict=True)
    }
    drawn = [pool.get(number, "") for number in numbers(rota.drawn)]
    together = [[pool[number] for number in numbers(line)] for line in split_lines(rota.draw_together)]
    limit = (views.draw_limit(rota.draw_limit, together),) if rota.draw_limit else ()
    shown = views.draw(
        rota.short, tuple(pool.values()), split_lines(rota.draw_sources), split_lines(rota.draw_values), drawn
    )
    return (*shown, *limit)


def tell_coordinators(ctx: CommandContext[UnitOfWork], turn: Turn) -> None:
    """Nobody has the turn: they can choose somebody."""
    delivery_log.wake_coordinators(ctx.tx, turn.group_id, ctx.now, urgent=turn.starts_at <= ctx.now)
