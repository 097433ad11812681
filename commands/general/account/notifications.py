"""The daily message, which carries a person's notifications from all their groups, and the timers that plan it.

People whom no private message reaches are named on the pinned card instead.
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
"""Stands in for somebody who has not joined yet, so that the log can say what they missed."""

MAX_CHANGES = 10
"""Changes by others that the inbox shows."""


# Planning


def on_members_changed(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    """Plan again for people who joined, or whose role or absence changed."""
    delivery_log.wake_participants(ctx.tx, ctx.group.id, event.participants, ctx.now)


def on_group_zone_changed(ctx: CommandContext[UnitOfWork], event: GroupZoneChanged) -> None:
    """Plan again for all members, because those without a time zone of their own follow the group's."""
    delivery_log.wake_members(ctx.tx, ctx.group.id, ctx.now)


def list_needs(
    registry: Registry[UnitOfWork], tx: UnitOfWork, now: datetime, box: NotificationSettings
) -> dict[str, InboxItem]:
    """Return what is pending for a person as the planner sees it, by key and most urgent first."""
    person = Person(box.person_id, box.name, box.reader.language, box.reader.zone)
    reader, group = replace(box.reader, now=now), _find_only_group(tx, box)
    return planner.index_needs(
        registry.waiting_for(tx, now, person, box.account or _NO_ACCOUNT, reader, group)
    )


def _find_only_group(tx: UnitOfWork, box: NotificationSettings) -> Group | None:
    """Return the person's group if they have only one. Items then need not name it."""
    memberships = groups.list_for_person(tx, box.person_id)
    return people.get_group(tx, memberships[0].id) if len(memberships) == 1 else None


# The message


def render_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a daily message from what is still pending. Return None if nothing is left before it is first sent."""
    tx = context.tx
    box = notifications.find_settings(tx, int(context.subject.partition("/")[0]))
    if box is None:
        return None
    items = [
        item for item in notifications.list_displayed(tx, box.person_id) if item.message == context.subject
    ]
    needs = list_needs(context.registry, tx, context.now, box)
    shown: list[InboxItem | Paragraph] = []
    for item in items:
        if (need := needs.get(item.thing)) is not None:
            shown.append(
                need.as_reminder if need.as_reminder and item.kind == NotificationKind.REMINDER else need
            )
        elif item.line:
            shown.extend(
                block for block in deserialize_reply(item.line).blocks if isinstance(block, Paragraph)
            )
    keys = {item.thing for item in items}
    recent = (
        email_updates.of_person(context.registry, tx, box, items[0].told_at) if keys - needs.keys() else []
    )
    updates = [update for update in recent if update.key in keys]
    if not (
        shown or updates or outbox.find_posted_card(tx, notifications.DAILY, context.subject, context.address)
    ):
        return None
    group = _find_only_group(tx, box)
    blocks = inbox.daily(shown, group.name if group else "", has_foot=box.is_first or box.by_mail)
    pending = [need for need in shown if isinstance(need, InboxItem)]
    view = MessageContent(
        blocks if shown or not updates else (),
        box.reader,
        push=inbox.push(shown),
        dates=tuple(need.date for need in pending if need.date is not None),
        asks_several=len(pending) > 1,
        is_silent=not any(need.buttons for need in pending),
        mentioned=frozenset((keys & needs.keys()) | {update.key for update in updates}),
    )
    return email_updates.added_to(tx, view, box, shown, updates) if box.by_mail else view


def on_button_pressed(ctx: CommandContext[UnitOfWork], event: ButtonPressed) -> None:
    """Shrink an item of the daily message to one line once the person has dealt with it."""
    tx, person_id = ctx.tx, ctx.person.id
    if person_id is None:
        return
    given = {name: value.removeprefix(KEY_MARK) for name, value in ctx.request.given.items()}
    keys = {*given.values(), f"{ctx.request.path} {given.get('group')}"}
    line = event.reply.brief or _find_first_line(event.reply)
    items = notifications.list_displayed(tx, person_id)
    for item in items:
        if line is not None and not keys.isdisjoint((item.thing, item.thing.partition(" ")[0])):
            notifications.set_line(tx, person_id, item.thing, serialize_reply(Reply((Paragraph(line),))))
    refresh_messages(tx, items)


def on_member_gone(ctx: CommandContext[UnitOfWork], event: MemberDeactivated) -> None:
    """Remove a group's items from the message of somebody who has left its channel."""
    tx, seat = ctx.tx, memberships.find_by_number(ctx.tx, ctx.group.id, event.participant)
    if seat is None:
        return
    items = notifications.list_displayed(tx, seat.person_id)
    for item in items:
        if item.line:  # A line does not say which group it is from.
            notifications.set_line(tx, seat.person_id, item.thing, "")
    refresh_messages(tx, items)


def refresh_messages(tx: UnitOfWork, items: Iterable[NotifiedItem]) -> None:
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
    """Somebody who wants messages and cannot have them."""
    if ctx.person.id is not None and notifications.is_refused(ctx.tx, ctx.person.id):
        yield inbox.unreached()


def changes(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """What others ended or moved, where it concerns this person."""
    window, limit = (NEW_WINDOW, MAX_PLANNED) if ctx.is_planning else (change_notices.SHOWN, MAX_CHANGES)
    for each in change_notices.of_person(ctx.tx, ctx.person.id or 0, ctx.now - window, limit):
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, each.group_id)
        group = make_button(Text("Show group"), "group show", each.group_id)
        page = each.subject if ctx.registry.shown_by(each.subject) else group
        yield inbox.change(each, ctx.registry.entries[each.kind], elsewhere, page)
