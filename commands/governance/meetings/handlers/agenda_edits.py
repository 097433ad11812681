"""Topics are added, changed, and taken off the agenda."""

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
    """Of the next meeting. Words behind it are a new topic: its window opens."""
    meeting = command.meeting or next(iter(meetings.list_upcoming(ctx.tx, ctx.group.id, 1)), None)
    if meeting is None or meeting.planned_at < ctx.begins:
        raise CommandError(Text("No meeting is planned."))
    if command.text:
        raise FormRequired(AddAgendaItem.path, {"meeting": meeting.short, "text": command.text})
    return show.show(ctx, Show(meeting=meeting))


def _find_topic(ctx: CommandContext[UnitOfWork], meeting: Meeting, typed: str) -> AgendaItem | None:
    """Return the topic that a member added, by its number on the agenda or by its full title."""
    points = agenda.list_agenda_items(ctx.registry, ctx.tx, ctx.group, meeting, ctx.now)
    for number, point in enumerate(points, 1):
        if (
            point.topic
            and point.topic.raised_by
            and normalize_name(typed) in (str(number), normalize_name(point.topic.text))
        ):
            return point.topic
    return None


def _own_topic(ctx: CommandContext[UnitOfWork], meeting: Meeting, typed: str) -> AgendaItem:
    """Who added it can change it, and facilitators. Once the meeting has begun, topics keep their numbers. Raises
    CommandError."""
    may_remove(ctx, meeting)
    topic = _find_topic(ctx, meeting, typed)
    if topic is None:
        text = Text("Nobody added a topic “{topic}” to this meeting.", topic=typed)
        raise CommandError(text, buttons=(cards.details(meeting),))
    if topic.raised_by != ctx.membership.number and not changes(ctx, meeting):
        raise permission_denied(Text("Only {name} or a facilitator can change this.", name=topic.name))
    return topic


def edit(ctx: CommandContext[UnitOfWork], command: EditAgendaItem) -> Reply:
    """Only facilitators change the order. What features bring to the agenda keeps its place."""
    tx, meeting = ctx.tx, command.meeting
    topic = _own_topic(ctx, meeting, command.topic)
    if not (command.text or command.minutes or command.place):
        raise invalid_argument(
            "text", Text("Say what changes, such as {example}.", example=Code("minutes:20"))
        )
    if command.place and not changes(ctx, meeting):
        raise permission_denied(Text("Only a facilitator or a coordinator can do this."))
    known = list(agenda_items.list_for_meeting(tx, meeting.id))
    others = [each for each in known if each.id != topic.id]
    if command.text:
        agenda.must_fit(others, command.text)
    order = known
    if command.place:
        points = agenda.list_agenda_items(ctx.registry, tx, ctx.group, meeting, ctx.now)
        ahead = [each for each in points if not (each.topic and each.topic.id == topic.id)][
            : command.place - 1
        ]
        place = sum(each.topic in others for each in ahead)
        order = [*others[:place], topic, *others[place:]]
    minutes = command.minutes or topic.minutes
    require_change((topic.text, topic.minutes, known), (command.text or topic.text, minutes, order))
    seq = audit.log_event(ctx, "meeting.topic-edited", meeting, {"topic": topic.text_seq}, text=command.text)
    row = tx.get_one(TopicRow, topic.id)
    row.text_seq, row.minutes = seq if command.text else topic.text_seq, minutes
    if command.place:
        for place, each in enumerate(order, -len(order)):  # Below 0, where new ones are added.
            row = tx.get_one(TopicRow, each.id)
            row.place, row.meeting_id = place, meeting.id
    _show_change(ctx, meeting)
    tx.write_deferred()  # Its words are read from the record.
    return Reply((Paragraph(Text("Topic changed")), *show.show(ctx, Show(meeting=meeting)).blocks))


def remove(ctx: CommandContext[UnitOfWork], command: RemoveAgendaItem) -> Reply:
    meeting = command.meeting
    topic = _own_topic(ctx, meeting, command.topic)
    seq = audit.log_event(
        ctx, "meeting.topic-removed", meeting, {"topic": topic.text_seq}, reason=command.reason
    )
    ctx.tx.delete(ctx.tx.get_one(TopicRow, topic.id))
    _show_change(ctx, meeting)
    change_notices.add_change_notice(
        ctx, seq, topic.text, notifications.list_person_ids(ctx.tx, meeting.group_id, [topic.raised_by])
    )
    kept = topic.model_dump(include={"meeting_id", "raised_by", "text_seq", "minutes"})
    undo = make_undo_buttons(ctx, RemoveAgendaItem, meeting=meeting.key, seq=seq, topic=kept)
    return Reply(render_ended(Text("Off the agenda:"), verbatim(topic.text), command.reason, undo))


def put_back(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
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
