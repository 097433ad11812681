"""What actions tell people: their card, what waits for them, digests and calendars."""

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
    """In all the person's groups: what is late, due soon, or new to them. The planner sees all that are open."""
    if ctx.person.id is None:
        return
    at = ctx.now
    new_since, limit = (at - NEW_WINDOW, MAX_PLANNED) if ctx.is_planning else (at - NEAR, MOST)
    for action in action_items.for_person(
        ctx.tx, ctx.person.id, Status.OPEN, at + NEAR, new_since, limit, ctx.is_planning
    ):
        yield views.need(action, at, groups.get_other_group_name(ctx.tx, ctx.group_or_none, action.group_id))


def notify_assignees(ctx: CommandContext[UnitOfWork], seq: int, action: ActionView) -> None:
    """Somebody else has ended or moved what they have to do."""
    if not ctx.is_undo:
        change_notices.add_change_notice(ctx, seq, action.text, action_items.persons(ctx.tx, action.id))


def warn_about_unreached(ctx: CommandContext[UnitOfWork], action: ActionView) -> tuple[Block, ...]:
    """Say which of the other assignees get no private message, and how they hear of it instead."""
    others = (person for person in action_items.persons(ctx.tx, action.id) if person != ctx.person.id)
    boxes, away = [], []
    for box in filter(None, (notifications.find_settings(ctx.tx, person) for person in others)):
        if until := dict(memberships.absences(ctx.tx, box.person_id, ctx.now)).get(action.group_id):
            away.append((box.name, until))
        elif not box.takes(ctx.now):
            boxes.append(box)
    has_channel = bool(boxes) and bool(groups.list_channel_addresses(ctx.tx, action.group_id))
    joined = [box for box in boxes if box.account is not None]
    return views.render_unreached(
        away=away,
        not_joined=[box.name for box in boxes if box.account is None],
        in_channel=[box.name for box in joined if has_channel and not box.by_mail],
        in_inbox=[box.name for box in joined if box.by_mail or not has_channel],
    )
