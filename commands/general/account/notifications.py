"""The daily message, which carries a person's notifications from all their groups.

`handlers/planner.py` decides when it is sent. This module collects the pending items, renders the message
and keeps it up to date. People whom no direct message reaches are mentioned on the pinned card instead
(`summaries.py`).
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime

from bot.addresses import AccountRef
from bot.blocks import Paragraph, StatusLine, make_button
from bot.framework.context import CommandContext, MessageContext
from bot.framework.events import ButtonPressed, GroupZoneChanged, MembersChanged
from bot.framework.inbox import InboxItem
from bot.framework.member_events import MemberDeactivated
from bot.framework.payloads import KEY_MARK
from bot.framework.registry import Registry
from bot.i18n import LazyText, Text
from bot.models.delivery_log import MAX_PLANNED, NEW_WINDOW, NotificationKind
from bot.models.interactions import MessageContent, Reply
from bot.models.members import Group, Person
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from commands.general.account.handlers import email_updates, planner
from commands.general.account.views import inbox
from storage.account import change_notices, delivery_log, notifications
from storage.account.notifications import NotificationSettings, NotifiedItem
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, people
from storage.session import UnitOfWork

_NO_ACCOUNT = AccountRef.for_email("")
"""A placeholder for a person who has no account yet, so that the delivery log can say what they missed."""

MAX_CHANGES = 10
"""Notices of changes by other people that the inbox shows."""


# Planning


def on_members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    """Run the planner again for people who joined, or whose role or absence changed."""
    delivery_log.wake_participants(ctx.tx, ctx.group.id, event.participants, ctx.now)


def on_group_zone_changed(ctx: CommandContext[UnitOfWork], event: GroupZoneChanged) -> None:
    """Run the planner again for all members, because those without their own time zone follow the group's."""
    delivery_log.wake_members(ctx.tx, ctx.group.id, ctx.now)


def list_needs(
    registry: Registry[UnitOfWork], tx: UnitOfWork, now: datetime, box: NotificationSettings
) -> dict[str, InboxItem]:
    """Return a person's pending items from all features, by planning key and most urgent first."""
    person = Person(box.person_id, box.name, box.reader.language, box.reader.zone)
    locale, group = replace(box.reader, now=now), _find_only_group(tx, box)
    return planner.index_needs(
        registry.waiting_for(tx, now, person, box.account or _NO_ACCOUNT, locale, group)
    )


def _find_only_group(tx: UnitOfWork, box: NotificationSettings) -> Group | None:
    """Return the person's group if they have only one. Items then need not name it."""
    own_groups = groups.list_for_person(tx, box.person_id)
    return people.get_group(tx, own_groups[0].id) if len(own_groups) == 1 else None


# The message


def render_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a daily message from the items that are still pending.

    Returns:
        None if nothing is left and the message has not been sent yet.
    """
    tx = context.tx
    settings = notifications.find_settings(tx, int(context.subject.partition("/")[0]))
    if settings is None:
        return None
    items = [
        item
        for item in notifications.list_displayed(tx, settings.person_id)
        if item.message == context.subject
    ]
    pending_by_key = list_needs(context.registry, tx, context.now, settings)
    shown: list[InboxItem | Paragraph] = []
    for item in items:
        if (pending_item := pending_by_key.get(item.thing)) is not None:
            shown.append(
                pending_item.as_reminder
                if pending_item.as_reminder and item.kind == NotificationKind.REMINDER
                else pending_item
            )
        elif item.line:
            shown.extend(
                block for block in deserialize_reply(item.line).blocks if isinstance(block, Paragraph)
            )
    keys = {item.thing for item in items}
    recent = (
        email_updates.of_person(context.registry, tx, settings, items[0].told_at)
        if keys - pending_by_key.keys()
        else []
    )
    updates = [update for update in recent if update.key in keys]
    if not (
        shown or updates or outbox.find_posted_card(tx, notifications.DAILY, context.subject, context.address)
    ):
        return None
    group = _find_only_group(tx, settings)
    blocks = inbox.daily(shown, group.name if group else "", has_foot=settings.is_first or settings.by_mail)
    pending = [pending_item for pending_item in shown if isinstance(pending_item, InboxItem)]
    content = MessageContent(
        blocks if shown or not updates else (),
        settings.reader,
        push=inbox.push(shown),
        dates=tuple(pending_item.date for pending_item in pending if pending_item.date is not None),
        asks_several=len(pending) > 1,
        is_silent=not any(pending_item.buttons for pending_item in pending),
        mentioned=frozenset((keys & pending_by_key.keys()) | {update.key for update in updates}),
    )
    return email_updates.added_to(tx, content, settings, shown, updates) if settings.by_mail else content


def on_button_pressed(ctx: CommandContext[UnitOfWork], event: ButtonPressed) -> None:
    """Shrink an item of the daily message to one line once the person has dealt with it."""
    tx, person_id = ctx.tx, ctx.person.id
    if person_id is None:
        return
    arguments = {name: value.removeprefix(KEY_MARK) for name, value in ctx.request.given.items()}
    keys = {*arguments.values(), f"{ctx.request.path} {arguments.get('group')}"}
    line = event.reply.brief or _find_first_line(event.reply)
    items = notifications.list_displayed(tx, person_id)
    for item in items:
        if line is not None and not keys.isdisjoint((item.thing, item.thing.partition(" ")[0])):
            notifications.set_line(tx, person_id, item.thing, serialize_reply(Reply((Paragraph(line),))))
    refresh_messages(tx, items)


def on_member_gone(ctx: CommandContext[UnitOfWork], event: MemberDeactivated) -> None:
    """Remove a group's items from the daily message of a member who has left its channel."""
    tx, member = ctx.tx, memberships.find_by_number(ctx.tx, ctx.group.id, event.participant)
    if member is None:
        return
    items = notifications.list_displayed(tx, member.person_id)
    for item in items:
        if item.line:  # A line does not say which group it is from.
            notifications.set_line(tx, member.person_id, item.thing, "")
    refresh_messages(tx, items)


def refresh_messages(tx: UnitOfWork, items: Iterable[NotifiedItem]) -> None:
    """Queue an update of each daily message that shows one of the items."""
    for message in sorted({item.message for item in items}):
        outbox.refresh_cards(tx, notifications.DAILY, message)


def _find_first_line(reply: Reply) -> LazyText | None:
    for block in reply.instead or reply.blocks:
        if isinstance(block, Paragraph):
            return block.text
        if isinstance(block, StatusLine):
            return block.line
    return None


# Inbox items


def unreached(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield a warning if the caller wants direct messages but they cannot be delivered."""
    if ctx.person.id is not None and notifications.is_refused(ctx.tx, ctx.person.id):
        yield inbox.unreached()


def changes(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Yield an inbox item for each recent change by somebody else to something that concerns the caller."""
    period, limit = (NEW_WINDOW, MAX_PLANNED) if ctx.is_planning else (change_notices.SHOWN, MAX_CHANGES)
    for notice in change_notices.of_person(ctx.tx, ctx.person.id or 0, ctx.now - period, limit):
        group_name = groups.get_other_group_name(ctx.tx, ctx.group_or_none, notice.group_id)
        group_button = make_button(Text("Show group"), "group show", notice.group_id)
        page = notice.subject if ctx.registry.shown_by(notice.subject) else group_button
        yield inbox.change(notice, ctx.registry.entries[notice.kind], group_name, page)
