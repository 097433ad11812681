"""Showing the agenda, and editing or removing its items."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from bot.blocks import Paragraph
from bot.errors import CommandError, FormRequired, invalid_argument, permission_denied, require_change
from bot.framework.context import CommandContext
from bot.framework.undo import make_undo_buttons, render_ended, undo_conflict_error
from bot.i18n import Code, Text, verbatim
from bot.models.interactions import Reply
from commands.governance.meetings.commands import (
    AddAgendaItem,
    Agenda,
    EditAgendaItem,
    RemoveAgendaItem,
    Show,
)
from commands.governance.meetings.handlers import agenda, show
from commands.governance.meetings.permissions import changes, may_remove
from commands.governance.meetings.views import cards
from storage import audit
from storage.account import change_notices, notifications
from storage.db.normalize import normalize_name
from storage.engine import outbox
from storage.meetings import agenda_items, meetings
from storage.meetings.agenda_items import AgendaItem, TopicRow
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.session import UnitOfWork


def show_agenda(ctx: CommandContext[UnitOfWork], command: Agenda) -> Reply:
    """Show the agenda of the given or next meeting. If text is given, open the form that adds it as an item."""
    meeting = command.meeting or next(iter(meetings.list_upcoming(ctx.tx, ctx.group.id, 1)), None)
    if meeting is None or meeting.planned_at < ctx.begins:
        raise CommandError(Text("No meeting is planned."))
    if command.text:
        raise FormRequired(AddAgendaItem.path, {"meeting": meeting.short, "text": command.text})
    return show.show(ctx, Show(meeting=meeting))


def _find_topic(ctx: CommandContext[UnitOfWork], meeting: Meeting, typed: str) -> AgendaItem | None:
    """Return an item that a member added, by its number on the agenda or by its full title."""
    entries = agenda.list_agenda_items(ctx.registry, ctx.tx, ctx.group, meeting, ctx.now)
    for number, entry in enumerate(entries, 1):
        if (
            entry.topic
            and entry.topic.raised_by
            and normalize_name(typed) in (str(number), normalize_name(entry.topic.text))
        ):
            return entry.topic
    return None


def _own_topic(ctx: CommandContext[UnitOfWork], meeting: Meeting, typed: str) -> AgendaItem:
    """Return an agenda item that the caller added, or any added item if they manage the meeting.

    Raises:
        CommandError: There is no such item, the caller may not change it, or the meeting has begun.
    """
    may_remove(ctx, meeting)
    item = _find_topic(ctx, meeting, typed)
    if item is None:
        text = Text("Nobody added a topic “{topic}” to this meeting.", topic=typed)
        raise CommandError(text, buttons=(cards.details(meeting),))
    if item.raised_by != ctx.membership.number and not changes(ctx, meeting):
        raise permission_denied(Text("Only {name} or a facilitator can change this.", name=item.name))
    return item


def edit(ctx: CommandContext[UnitOfWork], command: EditAgendaItem) -> Reply:
    """Change the text, duration or position of an agenda item.

    Only those who manage the meeting can reorder items. Business that features report keeps its position.
    """
    tx, meeting = ctx.tx, command.meeting
    item = _own_topic(ctx, meeting, command.topic)
    if not (command.text or command.minutes or command.place):
        raise invalid_argument(
            "text", Text("Say what changes, such as {example}.", example=Code("minutes:20"))
        )
    if command.place and not changes(ctx, meeting):
        raise permission_denied(Text("Only a facilitator or a coordinator can do this."))
    items = list(agenda_items.list_for_meeting(tx, meeting.id))
    others = [other for other in items if other.id != item.id]
    if command.text:
        agenda.must_fit(others, command.text)
    order = items
    if command.place:
        entries = agenda.list_agenda_items(ctx.registry, tx, ctx.group, meeting, ctx.now)
        preceding = [other for other in entries if not (other.topic and other.topic.id == item.id)][
            : command.place - 1
        ]
        position = sum(other.topic in others for other in preceding)
        order = [*others[:position], item, *others[position:]]
    minutes = command.minutes or item.minutes
    require_change((item.text, item.minutes, items), (command.text or item.text, minutes, order))
    seq = audit.log_event(ctx, "meeting.topic-edited", meeting, {"topic": item.text_seq}, text=command.text)
    row = tx.get_one(TopicRow, item.id)
    row.text_seq, row.minutes = seq if command.text else item.text_seq, minutes
    if command.place:
        for position, other in enumerate(order, -len(order)):  # Negative, because new items are added at 0.
            row = tx.get_one(TopicRow, other.id)
            row.place, row.meeting_id = position, meeting.id
    _show_change(ctx, meeting)
    tx.write_deferred()  # The item's text is read from the audit log.
    return Reply((Paragraph(Text("Topic changed")), *show.show(ctx, Show(meeting=meeting)).blocks))


def remove(ctx: CommandContext[UnitOfWork], command: RemoveAgendaItem) -> Reply:
    """Remove an item from the agenda, and notify the member who added it."""
    meeting = command.meeting
    item = _own_topic(ctx, meeting, command.topic)
    seq = audit.log_event(
        ctx, "meeting.topic-removed", meeting, {"topic": item.text_seq}, reason=command.reason
    )
    ctx.tx.delete(ctx.tx.get_one(TopicRow, item.id))
    _show_change(ctx, meeting)
    change_notices.add_change_notice(
        ctx, seq, item.text, notifications.list_person_ids(ctx.tx, meeting.group_id, [item.raised_by])
    )
    saved = item.model_dump(include={"meeting_id", "raised_by", "text_seq", "minutes"})
    undo = make_undo_buttons(ctx, RemoveAgendaItem, meeting=meeting.key, seq=seq, topic=saved)
    return Reply(render_ended(Text("Off the agenda:"), verbatim(item.text), command.reason, undo))


def put_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Put a removed item back on the agenda, if the meeting is still planned."""
    meeting = meetings.find_anywhere(ctx.tx, before["meeting"])
    if meeting is None or meeting.state != MeetingStatus.PLANNED:
        raise undo_conflict_error()
    text = audit.find_personal_value(ctx.tx, meeting.group_id, before["topic"]["text_seq"], "text") or ""
    agenda.must_fit(agenda_items.list_for_meeting(ctx.tx, meeting.id), text)
    ctx.tx.add(TopicRow(group_id=meeting.group_id, **before["topic"]))
    audit.log_event(ctx, "meeting.topic-restored", meeting, {"topic": before["topic"]["text_seq"]})
    _show_change(ctx, meeting)
    change_notices.retract_change_notice(ctx.tx, meeting.group_id, before["seq"], ctx.now)
    return Reply.of(Text("The topic is on the agenda again."))


def _show_change(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> None:
    meetings.refresh_card(ctx.tx, meeting)
    outbox.refresh_cards(ctx.tx, meetings.EVENT, meeting.key)
