"""Adding, editing and removing agenda items."""

import re
from collections.abc import Sequence
from typing import Final

from bot.domain.audit_chain import AuditValue
from bot.errors import CommandError, invalid_argument_error, permission_denied_error, require_change
from bot.framework.params import get_edited_value
from bot.i18n import Text
from bot.parse.values import format_too_long
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import MAX_AGENDA_ITEM_LENGTH, AddAgendaItem, EditAgendaItem, RemoveAgendaItem
from commands.optional.meetings.selectors import agenda
from commands.optional.meetings.selectors.minutes import is_item_minuted
from commands.optional.meetings.views import cards
from storage import audit
from storage.account import change_notices, notifications
from storage.engine import outbox
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting

MAX_AGENDA_ITEMS: Final = 25
"""The number of items that members can add to one meeting."""
_MARKER: Final = re.compile(r"^(?:[-–—•·▪◦●○*+]|#+|\(?\d{1,2}(?:\.\d+)*[.)]|\(?[a-z][.)]) ")
_IMPLIED_ROW: Final = re.compile(r"(?i)\W*(?:agenda|aob|any other business|)\W*")
"""The rows of a pasted agenda that every agenda has anyway, and those without words."""


def add_agenda_items(ctx: Context, command: AddAgendaItem) -> list[int]:
    """Add an item for each row of a text. Rows that the agenda already has are skipped, unless all are.

    Returns:
        The numbers of their audit entries.

    Raises:
        CommandError: The text has no new item, or an item does not fit on the agenda.
    """
    rows = [" ".join(row.split()) for row in command.text.split("\n" if "\n" in command.text else "|")]
    if len(rows) > 1:
        rows = [title for row in rows if not _IMPLIED_ROW.fullmatch(title := _MARKER.sub("", row))]
    if not rows:
        raise invalid_argument_error("text", Text("Enter at least one agenda item."))
    items = agenda_items.list_for_meeting(ctx.tx, command.meeting.id)
    known = {item.text.casefold() for item in items}
    titles = {row.casefold(): row for row in rows if row.casefold() not in known}.values()
    for title in titles or rows:
        _validate_new_item(items, title, len(titles))
    return [_add_item(ctx, command, title) for title in titles]


def _add_item(ctx: Context, command: AddAgendaItem, title: str) -> int:
    """Add an item to the agenda, and return the number of its audit entry."""
    meeting = command.meeting
    seq = audit.log_event(ctx, MeetingAudit.AGENDA_ITEM_ADDED, meeting, text=title)
    item = AgendaItem(
        group_id=meeting.group_id,
        meeting_id=meeting.id,
        author_number=ctx.membership.participant_number,
        text_seq=seq,
        duration_minutes=command.minutes or None,
    )
    _append_item(ctx, meeting, item)
    return seq


def _append_item(ctx: Context, meeting: Meeting, item: AgendaItem) -> None:
    """Store an item as the last one before any other business, or after that if the minutes refer to it."""
    if meeting.began_at:
        *others, last = agenda_items.list_for_meeting(ctx.tx, meeting.id)
        item.position = last.position + 1
        is_under_discussion = last.taken_up_at and not meeting.ended_at
        if last.is_other_business and not (is_under_discussion or is_item_minuted(ctx.tx, meeting, last)):
            item.position, last.position = last.position, item.position
        if meeting.ended_at and any(other.taken_up_at and other.position > 1 for other in (*others, last)):
            item.taken_up_at = meeting.began_at  # It would otherwise count as not reached, and be carried over.
    ctx.tx.add(item)
    _refresh_cards(ctx, meeting)


def edit_agenda_item(ctx: Context, command: EditAgendaItem) -> None:
    """Change the text, duration or position of an agenda item.

    Only those who manage the meeting can reorder items. Business that features report keeps its position.

    Raises:
        CommandError: The caller may not make the change, the text is invalid, or the meeting has begun and a position
            is given.
        NothingChanged: All given values are the current ones.
    """
    tx = ctx.tx
    meeting = command.meeting
    item = _get_editable_item(ctx, meeting, command.item)
    if command.position and not permissions.can_manage_meeting(ctx, meeting):
        raise permission_denied_error(Text("Only a facilitator or coordinator can do this."))
    if command.position and meeting.began_at:  # Notes refer to items by their position.
        raise invalid_argument_error("position", Text("Agenda items can be reordered only before the meeting."))
    items = list(agenda_items.list_for_meeting(tx, meeting.id))
    others = [other for other in items if other.id != item.id]
    if command.text:
        _validate_new_item(others, command.text)
    order = items
    if command.position:
        entries = agenda.list_agenda_entries(ctx.registry, tx, ctx.group, meeting, ctx.now)
        preceding = [other for other in entries if not (other.stored_item and other.stored_item.id == item.id)][
            : command.position - 1
        ]
        position = sum(other.stored_item in others for other in preceding)
        order = [*others[:position], item, *others[position:]]
    minutes = get_edited_value(command.minutes, item.duration_minutes)
    require_change((item.text, item.duration_minutes, items), (command.text or item.text, minutes, order))
    seq = audit.log_event(
        ctx, MeetingAudit.AGENDA_ITEM_EDITED, meeting, _make_audit_facts(ctx, item), text=command.text
    )
    if command.text:
        item.text_seq = seq
    item.duration_minutes = minutes
    if command.position:
        for position, other in enumerate(order, -len(order)):  # Negative, because new items are added at 0.
            other.position = position
            other.meeting_id = meeting.id
    _refresh_cards(ctx, meeting)


def remove_agenda_item(ctx: Context, command: RemoveAgendaItem) -> AgendaItem:
    """Remove an item from the agenda, and notify the member who added it.

    Raises:
        CommandError: The caller may not change it, or the minutes refer to it.
    """
    meeting = command.meeting
    item = _get_editable_item(ctx, meeting, command.item)
    if meeting.began_at and is_item_minuted(ctx.tx, meeting, item):
        raise CommandError(Text("The minutes refer to “{topic}”, so it can only be reworded.", topic=item.text))
    seq = audit.log_event(
        ctx, MeetingAudit.AGENDA_ITEM_REMOVED, meeting, _make_audit_facts(ctx, item), reason=command.reason
    )
    assert item.author_number is not None, "only added items can be changed"
    ctx.tx.delete(item)
    _refresh_cards(ctx, meeting)
    change_notices.add_change_notice(
        ctx,
        seq,
        item.text,
        notifications.list_person_ids_for_participants(ctx.tx, meeting.group_id, [item.author_number]),
    )
    return item


def _validate_new_item(items: Sequence[AgendaItem], text: str, new_count: int = 1) -> None:
    """Check that a title is short and new, and that the agenda has room for `new_count` more."""
    if len(text) > MAX_AGENDA_ITEM_LENGTH:
        raise invalid_argument_error("text", format_too_long(text, MAX_AGENDA_ITEM_LENGTH))
    if sum(item.author_number is not None for item in items) + new_count > MAX_AGENDA_ITEMS:
        raise invalid_argument_error(
            "text",
            Text(
                "An agenda has a limit of {maximum} items. Schedule another meeting for further items.",
                maximum=MAX_AGENDA_ITEMS,
            ),
        )
    if any(item.text.casefold() == text.casefold() for item in items):
        raise invalid_argument_error("text", Text("“{topic}” is already on the agenda.", topic=text))


def _get_editable_item(ctx: Context, meeting: Meeting, reference: str) -> AgendaItem:
    """Return an agenda item that the caller added, or any added item if they manage the meeting.

    Raises:
        CommandError: There is no such item, or the caller may not change it.
    """
    item = _find_item(ctx, meeting, reference)
    if item is None or item.author is None:
        text = Text(
            "No agenda item added by a member matches “{topic}”. Check the number or title on the agenda.",
            topic=reference,
        )
        raise CommandError(text, buttons=(cards.make_details_button(meeting),))
    if item.author_number != ctx.membership.participant_number and not permissions.can_manage_meeting(ctx, meeting):
        raise permission_denied_error(
            Text("Only {name} or a facilitator can change this agenda item.", name=item.author.name)
        )
    return item


def _find_item(ctx: Context, meeting: Meeting, text: str) -> AgendaItem | None:
    """Return an item that a member added, by its number on the agenda, its full title or its key."""
    entries = agenda.list_agenda_entries(ctx.registry, ctx.tx, ctx.group, meeting, ctx.now)
    for number, entry in enumerate(entries, 1):
        item = entry.stored_item
        if item and item.author_number and agenda.is_named_by(item, str(number), text):
            return item
    return None


def _refresh_cards(ctx: Context, meeting: Meeting) -> None:
    meetings.refresh_card(ctx.tx, meeting)
    outbox.refresh_cards(ctx.tx, meetings.SERVER_EVENT_MESSAGE_KIND, meeting.key)


def _make_audit_facts(ctx: Context, item: AgendaItem) -> dict[str, AuditValue]:
    assert item.author_number is not None, "only added items can be changed"
    assert item.text_seq is not None
    return {"topic": item.text_seq, **audit.make_affected_facts(ctx, [item.author_number])}
