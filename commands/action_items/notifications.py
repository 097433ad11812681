"""Inbox items and change notices for action items."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.models.delivery_log import MAX_PLANNED, NEW_WINDOW
from commands.action_items import views
from commands.action_items.rules import NEAR
from storage import action_items
from storage.account import change_notices, notifications
from storage.action_items import ActionView, Status
from storage.groups import groups
from storage.members import memberships
from storage.session import UnitOfWork

MOST = 10


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield the caller's overdue, soon due and newly assigned action items from all their groups.

    The notification planner gets all their open items instead.
    """
    if ctx.person.id is None:
        return
    now = ctx.now
    new_since, limit = (now - NEW_WINDOW, MAX_PLANNED) if ctx.is_planning else (now - NEAR, MOST)
    for item in action_items.for_person(
        ctx.tx, ctx.person.id, Status.OPEN, now + NEAR, new_since, limit, ctx.is_planning
    ):
        yield views.need(item, now, groups.get_other_group_name(ctx.tx, ctx.group_or_none, item.group_id))


def notify_assignees(ctx: CommandContext[UnitOfWork], seq: int, action: ActionView) -> None:
    """Tell the assignees that someone else has closed or rescheduled their item. Undo sends no notice."""
    if not ctx.is_undo:
        change_notices.add_change_notice(ctx, seq, action.text, action_items.persons(ctx.tx, action.id))


def warn_about_unreached(ctx: CommandContext[UnitOfWork], action: ActionView) -> tuple[Block, ...]:
    """Render notes on the assignees, other than the caller, who will not get a private message."""
    others = (
        person_id for person_id in action_items.persons(ctx.tx, action.id) if person_id != ctx.person.id
    )
    unreachable, away = [], []
    for settings in filter(None, (notifications.find_settings(ctx.tx, person_id) for person_id in others)):
        if until := dict(memberships.absences(ctx.tx, settings.person_id, ctx.now)).get(action.group_id):
            away.append((settings.name, until))
        elif not settings.takes(ctx.now):
            unreachable.append(settings)
    has_channel = bool(unreachable) and bool(groups.list_channel_addresses(ctx.tx, action.group_id))
    joined = [settings for settings in unreachable if settings.account is not None]
    return views.render_unreached(
        away=away,
        not_joined=[settings.name for settings in unreachable if settings.account is None],
        in_channel=[settings.name for settings in joined if has_channel and not settings.by_mail],
        in_inbox=[settings.name for settings in joined if settings.by_mail or not has_channel],
    )
