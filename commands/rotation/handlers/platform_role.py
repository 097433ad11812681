"""A role or user group of the platform moves with each turn: who facilitates has `@facilitator`."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import timedelta

from bot.addresses import ROLE, ChannelRef
from bot.blocks import Paragraph, make_button
from bot.errors import invalid_argument
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.i18n import Text, join_and
from bot.models.interactions import MessageContent, Reply
from bot.rendering.phrases import with_group_name
from commands.rotation.commands import CHECK_ROLE_JOB, Badge
from storage.account import linking
from storage.engine import dead_letters, outbox
from storage.groups import groups
from storage.members import people
from storage.rotation import rotations, turns
from storage.rotation.turns import TurnStatus
from storage.session import UnitOfWork

BADGE = "rota badge"
"""The kind of message that says who has the role. Its address is the role."""
TRIED = timedelta(minutes=1)
"""After which we know whether we may give it."""


def chosen(ctx: CommandContext[UnitOfWork], typed: tuple[str, ...]) -> tuple[str, str]:
    """The address and the name of a role that was typed; both empty for none. Raises CommandError."""
    if not typed:
        return "", ""
    role, where = ctx.request.known.user_groups.get(typed[0]), ctx.request.channel
    if role is None or not role.mark:
        raise invalid_argument("badge", Text("There is no role or user group {name} here.", name=typed[0]))
    return str(ChannelRef(where.platform, where.space, ROLE + role.mark)), role.name


def hand_on(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    """Turns have changed: who has them now has the roles."""
    for rota in rotations.list_rotations(ctx.tx, group_id):
        if not rota.badge:
            continue
        if not rota.ended:
            dead_letters.retry_dead_letters(ctx.tx, rota.badge, ctx.now)
            outbox.enqueue_card(ctx.tx, BADGE, rota.key, rota.badge, ctx.now)
            outbox.schedule_job(ctx.tx, CHECK_ROLE_JOB, rota.key, ctx.now + TRIED)
        outbox.refresh_cards(ctx.tx, BADGE, rota.key)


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


def again(ctx: CommandContext[UnitOfWork], command: Badge) -> Reply:
    """Somebody has allowed it meanwhile."""
    hand_on(ctx, ctx.group.id)
    return Reply.of(Text("I try to give {role} again.", role=command.rota.badge_name or command.rota.role))


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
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
