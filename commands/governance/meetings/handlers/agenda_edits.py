"""Topics are added, changed, and taken off the agenda."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from bot.blocks import Paragraph
from bot.errors import Refusal, WindowNeeded, malformed, must_differ, not_allowed
from bot.framework.feature import Call
from bot.framework.undo import changed_since, ended, undo_step
from bot.i18n import Code, Text, verbatim
from bot.models.interactions import Reply
from commands.governance.meetings.commands import AddTopic, Agenda, EditTopic, RemoveTopic, Show
from commands.governance.meetings.handlers import agenda, show
from commands.governance.meetings.handlers.scheduling import changes
from commands.governance.meetings.views import cards
from storage import audit
from storage.account import change_notices, notifications
from storage.db.normalize import folded
from storage.engine import outbox
from storage.meetings import agenda_items, meetings
from storage.meetings.agenda_items import Topic, TopicRow
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.session import Session


def show_agenda(call: Call[Session], command: Agenda) -> Reply:
    """Of the next meeting. Words behind it are a new topic: its window opens."""
    meeting = command.meeting or next(iter(meetings.ahead(call.tx, call.group.id, 1)), None)
    if meeting is None or meeting.planned_at < call.begins:
        raise Refusal(Text("No meeting is planned."))
    if command.text:
        raise WindowNeeded(AddTopic.path, {"meeting": meeting.short, "text": command.text})
    return show.show(call, Show(meeting=meeting))


def _find_topic(call: Call[Session], meeting: Meeting, typed: str) -> Topic | None:
    """Return the topic that a member added, by its number on the agenda or by its full title."""
    points = agenda.points(call.registry, call.tx, call.group, meeting, call.at)
    for number, point in enumerate(points, 1):
        if point.topic and point.topic.raised_by and folded(typed) in (str(number), folded(point.topic.text)):
            return point.topic
    return None


def _own_topic(call: Call[Session], meeting: Meeting, typed: str) -> Topic:
    """Who added it can change it, and facilitators. Once the meeting has begun, topics keep their numbers. Raises
    Refusal."""
    may_remove(call, meeting)
    topic = _find_topic(call, meeting, typed)
    if topic is None:
        text = Text("Nobody added a topic “{topic}” to this meeting.", topic=typed)
        raise Refusal(text, buttons=(cards.details(meeting),))
    if topic.raised_by != call.seat.number and not changes(call, meeting):
        raise not_allowed(Text("Only {name} or a facilitator can change this.", name=topic.name))
    return topic


def edit(call: Call[Session], command: EditTopic) -> Reply:
    """Only facilitators change the order. What features bring to the agenda keeps its place."""
    tx, meeting = call.tx, command.meeting
    topic = _own_topic(call, meeting, command.topic)
    if not (command.text or command.minutes or command.place):
        raise malformed("text", Text("Say what changes, such as {example}.", example=Code("minutes:20")))
    if command.place and not changes(call, meeting):
        raise not_allowed(Text("Only a facilitator or a coordinator can do this."))
    known = list(agenda_items.of_meeting(tx, meeting.id))
    others = [each for each in known if each.id != topic.id]
    if command.text:
        agenda.must_fit(others, command.text)
    order = known
    if command.place:
        points = agenda.points(call.registry, tx, call.group, meeting, call.at)
        ahead = [each for each in points if not (each.topic and each.topic.id == topic.id)][
            : command.place - 1
        ]
        place = sum(each.topic in others for each in ahead)
        order = [*others[:place], topic, *others[place:]]
    minutes = command.minutes or topic.minutes
    must_differ((topic.text, topic.minutes, known), (command.text or topic.text, minutes, order))
    seq = audit.note(call, "meeting.topic-edited", meeting, {"topic": topic.text_seq}, text=command.text)
    row = tx.get_one(TopicRow, topic.id)
    row.text_seq, row.minutes = seq if command.text else topic.text_seq, minutes
    if command.place:
        for place, each in enumerate(order, -len(order)):  # Below 0, where new ones are added.
            row = tx.get_one(TopicRow, each.id)
            row.place, row.meeting_id = place, meeting.id
    _show_change(call, meeting)
    tx.write_deferred()  # Its words are read from the record.
    return Reply((Paragraph(Text("Topic changed")), *show.show(call, Show(meeting=meeting)).blocks))


def remove(call: Call[Session], command: RemoveTopic) -> Reply:
    meeting = command.meeting
    topic = _own_topic(call, meeting, command.topic)
    seq = audit.note(call, "meeting.topic-removed", meeting, {"topic": topic.text_seq}, reason=command.reason)
    call.tx.delete(call.tx.get_one(TopicRow, topic.id))
    _show_change(call, meeting)
    change_notices.tell(
        call, seq, topic.text, notifications.persons_of(call.tx, meeting.group_id, [topic.raised_by])
    )
    kept = topic.model_dump(include={"meeting_id", "raised_by", "text_seq", "minutes"})
    undo = undo_step(call, RemoveTopic, meeting=meeting.key, seq=seq, topic=kept)
    return Reply(ended(Text("Off the agenda:"), verbatim(topic.text), command.reason, undo))


def may_remove(call: Call[Session], meeting: Meeting) -> None:
    if meeting.state == MeetingStatus.RUNNING:
        raise Refusal(Text("This meeting has begun. A facilitator can skip the topic."))
    agenda.may_add(call, meeting)


def put_back(call: Call[Session], before: Mapping[str, Any]) -> Reply:
    meeting = meetings.find_anywhere(call.tx, before["meeting"])
    if meeting is None or meeting.state != MeetingStatus.PLANNED:
        raise changed_since()
    text = audit.opening(call.tx, meeting.group_id, before["topic"]["text_seq"], "text") or ""
    agenda.must_fit(agenda_items.of_meeting(call.tx, meeting.id), text)
    call.tx.add(TopicRow(group_id=meeting.group_id, **before["topic"]))
    audit.note(call, "meeting.topic-restored", meeting, {"topic": before["topic"]["text_seq"]})
    _show_change(call, meeting)
    change_notices.take_back(call.tx, meeting.group_id, before["seq"], call.at)
    return Reply.of(Text("The topic is on the agenda again."))


def _show_change(call: Call[Session], meeting: Meeting) -> None:
    meetings.refresh_card(call.tx, meeting)
    outbox.refresh_cards(call.tx, meetings.EVENT, meeting.key)
