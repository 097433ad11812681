"""Adding, editing, putting off and removing agenda items."""

import re
from collections.abc import Sequence
from typing import Final

from bot.errors import CommandError, invalid_argument_error, permission_denied_error, require_change
from bot.framework.params import get_edited_value
from bot.i18n import Text
from bot.parse.values import format_too_long
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import MAX_AGENDA_ITEM_LENGTH, AddAgendaItem, EditAgendaItem, RemoveAgendaItem
from commands.optional.meetings.selectors import agenda
from commands.optional.meetings.selectors.agenda_lists import find_series, list_written_items
from commands.optional.meetings.selectors.minutes import is_item_minuted
from commands.optional.meetings.services.agenda_lists import log_change, refresh_agenda, refresh_agendas
from commands.optional.meetings.views import cards
from storage import audit
from storage.account import change_notices, notifications
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting, MeetingTemplate

MAX_AGENDA_ITEMS: Final = 25
"""The number of items that members can add to one meeting."""
_MARKER: Final = re.compile(r"^(?:[-–—•·▪◦●○*+]|#+|\(?\d{1,2}(?:\.\d+)*[.)]|\(?[a-z][.)]) ")
_IMPLIED_ROW: Final = re.compile(r"(?i)\W*(?:agenda|aob|any other business|)\W*")
"""The rows of a pasted agenda that every agenda has anyway, and those without words."""


def add_agenda_items(ctx: Context, command: AddAgendaItem) -> list[str]:
    """Add an item for each row of a text. Rows that the agenda already has are skipped, unless all are.

    With `standing`, a row that the agenda has only this time becomes a standing item.

    Returns:
        Their titles.

    Raises:
        CommandError: The text has no new item, or an item does not fit on the agenda.
    """
    rows = [" ".join(row.split()) for row in command.text.split("\n" if "\n" in command.text else "|")]
    if len(rows) > 1:
        rows = [title for row in rows if not _IMPLIED_ROW.fullmatch(title := _MARKER.sub("", row))]
    if not rows:
        raise invalid_argument_error("text", Text("Enter at least one agenda item."))
    meeting = command.meeting
    template = _get_series(ctx, meeting) if command.standing else None
    items = list_written_items(ctx.tx, meeting)
    if template and meeting.began_at:
        items = [item for item in agenda_items.list_waiting(ctx.tx, meeting.group_id) if item.template is template]
    elif template:
        typed = {row.casefold() for row in rows}
        items = [item for item in items if item.is_standing or item.text.casefold() not in typed]
    known = {item.text.casefold() for item in items}
    titles = [*{row.casefold(): row for row in rows if row.casefold() not in known}.values()]
    for title in titles or rows:
        _validate_new_item(items, title, len(titles))
    for title in titles:
        _add_item(ctx, command, title, template)
    _refresh_cards(ctx, meeting)
    return titles


def _get_series(ctx: Context, meeting: Meeting) -> MeetingTemplate:
    """Return the series that keeps a meeting's standing items, or raise `CommandError`."""
    if template := find_series(ctx.tx, meeting):
        return template
    raise invalid_argument_error("standing", Text("This meeting does not repeat, so it has no standing items."))


def _add_item(ctx: Context, command: AddAgendaItem, title: str, template: MeetingTemplate | None) -> None:
    """Add an item to the agenda or, as a standing item, to a series. A call that has begun gets it too."""
    meeting = command.meeting
    item = AgendaItem(
        group_id=meeting.group_id,
        author_number=ctx.membership.participant_number,
        text_seq=audit.log_event(ctx, MeetingAudit.AGENDA_ITEM_ADDED, meeting, text=title),
        duration_minutes=command.minutes or None,
    )
    if template is None:
        _append_item(ctx, meeting, item)
        return
    same = [other for other in list_written_items(ctx.tx, meeting) if other.text.casefold() == title.casefold()]
    if meeting.began_at and not same:
        _append_item(ctx, meeting, item.make_copy(template=template))
    elif not meeting.began_at:
        for other in same:
            ctx.tx.delete(other)
    ctx.tx.add(item.make_copy(template=template))


def _append_item(ctx: Context, meeting: Meeting, item: AgendaItem) -> None:
    """Store an item as the last one before any other business, or after that if the minutes refer to it."""
    item.meeting_id = meeting.id
    if meeting.began_at:
        *others, last = agenda_items.list_for_meeting(ctx.tx, meeting.id)
        item.position = last.position + 1
        is_under_discussion = last.taken_up_at and not meeting.ended_at
        if last.is_other_business and not (is_under_discussion or is_item_minuted(ctx.tx, meeting, last)):
            item.position, last.position = last.position, item.position
        if meeting.ended_at and any(other.taken_up_at and other.position > 1 for other in (*others, last)):
            item.taken_up_at = meeting.began_at  # It would otherwise count as not reached.
    ctx.tx.add(item)


def edit_agenda_item(ctx: Context, command: EditAgendaItem) -> AgendaItem:
    """Change the text, duration or position of an agenda item, or whether it is standing.

    Only those who manage the meeting can reorder items. Standing items stay first, and business that features report
    keeps its position.

    Raises:
        CommandError: The caller may not make the change, the text is invalid, or the meeting has begun and the change
            is to more than the text and the duration.
        NothingChanged: All given values are the current ones.
    """
    meeting = command.meeting
    item = get_changeable_item(ctx, meeting, command.item)
    if command.position and not permissions.can_manage_meeting(ctx, meeting):
        raise permission_denied_error(Text("Only a facilitator or coordinator can do this."))
    if command.position and meeting.began_at:  # Notes refer to items by their position.
        raise invalid_argument_error("position", Text("Agenda items can be reordered only before the meeting."))
    is_standing = item.is_standing if command.standing is None else command.standing
    if is_standing != item.is_standing and meeting.began_at:
        raise invalid_argument_error("standing", Text("Change the standing items on the agenda of the next call."))
    items = list_written_items(ctx.tx, meeting)
    if command.text:
        _validate_new_item([other for other in items if other is not item], command.text, 0)
    peers = [other for other in items if other is item or other.is_standing == is_standing]
    order = _move_item(ctx, command, item, peers) if command.position else peers
    minutes = get_edited_value(command.minutes, item.duration_minutes)
    require_change(
        (item.text, item.duration_minutes, item.is_standing, [other.id for other in peers]),
        (command.text or item.text, minutes, is_standing, [other.id for other in order]),
    )
    seq = log_change(ctx, MeetingAudit.AGENDA_ITEM_EDITED, meeting, item, text=command.text)
    if command.text:
        item.text_seq = seq
    item.duration_minutes = minutes
    if is_standing != item.is_standing:
        item.template = _get_series(ctx, meeting) if is_standing else None
        item.meeting_id = None if is_standing else meeting.id
        item.from_meeting = None
        item.position = 0
    if command.position:
        for position, other in enumerate(order, -len(order)):  # Negative, because new items are added at 0.
            other.position = position
            other.meeting_id = None if is_standing else meeting.id
    _refresh_cards(ctx, meeting)
    return item


def _move_item(
    ctx: Context, command: EditAgendaItem, item: AgendaItem, peers: Sequence[AgendaItem]
) -> list[AgendaItem]:
    """Return the items among which one can move, with that one as near to the wanted position as it can be."""
    entries = agenda.list_agenda_entries(ctx.registry, ctx.tx, ctx.group, command.meeting, ctx.now)
    preceding = [entry.stored_item for entry in entries if entry.stored_item is not item][: command.position - 1]
    others = [other for other in peers if other is not item]
    index = sum(any(other is each for each in preceding) for other in others)
    return [*others[:index], item, *others[index:]]


def put_off_item(ctx: Context, meeting: Meeting, item: AgendaItem, target: Meeting | None) -> None:
    """Move an item to a later meeting. Once its own has begun, that keeps the item, and the later one gets a copy.

    Args:
        target: None for the series' list, which only a meeting that has begun can choose.

    Raises:
        CommandError: The item is standing and its meeting has not begun, it was put off before, or `target` is full.
    """
    tx = ctx.tx
    if item.put_off_at:
        raise CommandError(Text("“{topic}” has already been put off.", topic=item.text))
    if item.is_standing and not meeting.began_at:
        raise CommandError(Text("“{topic}” is a standing item, so the next call has it anyway.", topic=item.text))
    later_items = list_written_items(tx, target) if target else []
    moved: AgendaItem | None = item
    if meeting.began_at:
        item.put_off_at = ctx.now
        waiting = agenda_items.list_waiting(tx, meeting.group_id)
        left = (row for row in waiting if (row.from_meeting_id, row.text_seq) == (meeting.id, item.text_seq))
        moved = None if item.is_standing else next(left, None) or item.make_copy()
    others = [other for other in later_items if other is not moved]
    if moved and any(other.text.casefold() == item.text.casefold() for other in others):
        if moved.id:
            tx.delete(moved)
    elif moved:
        _validate_new_item(others, item.text, field="date")
        moved.from_meeting = meeting
        if target:
            moved.meeting_id = target.id
            moved.position = 0
        tx.add(moved)
    log_change(ctx, MeetingAudit.AGENDA_ITEM_PUT_OFF, meeting, item)
    _refresh_cards(ctx, meeting)


def remove_agenda_item(ctx: Context, command: RemoveAgendaItem) -> AgendaItem:
    """Remove an item from the agenda, and notify the member who added it.

    Raises:
        CommandError: The caller may not change it, or the minutes refer to it.
    """
    meeting = command.meeting
    item = get_changeable_item(ctx, meeting, command.item)
    if meeting.began_at and is_item_minuted(ctx.tx, meeting, item):
        raise CommandError(Text("The minutes refer to “{topic}”, so it can only be reworded.", topic=item.text))
    seq = log_change(ctx, MeetingAudit.AGENDA_ITEM_REMOVED, meeting, item, reason=command.reason)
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


def _validate_new_item(items: Sequence[AgendaItem], text: str, new_count: int = 1, *, field: str = "text") -> None:
    """Check that a title is short and new, and that the agenda has room for `new_count` more."""
    if len(text) > MAX_AGENDA_ITEM_LENGTH:
        raise invalid_argument_error("text", format_too_long(text, MAX_AGENDA_ITEM_LENGTH))
    if new_count and sum(item.author_number is not None for item in items) + new_count > MAX_AGENDA_ITEMS:
        raise invalid_argument_error(
            field,
            Text(
                "An agenda has a limit of {maximum} items. Schedule another meeting for further items.",
                maximum=MAX_AGENDA_ITEMS,
            ),
        )
    if any(item.text.casefold() == text.casefold() for item in items):
        raise invalid_argument_error("text", Text("“{topic}” is already on the agenda.", topic=text))


def get_changeable_item(ctx: Context, meeting: Meeting, reference: str) -> AgendaItem:
    """Return an agenda item that the caller added, or any added item if they manage the meeting.

    Raises:
        CommandError: There is no such item, or the caller may not change it.
    """
    item = agenda.find_written_item(ctx, meeting, reference)
    if item is None or item.author is None:
        text = Text(
            "No agenda item added by a member matches “{topic}”. Check the number or title on the agenda.",
            topic=reference,
        )
        raise CommandError(text, buttons=(cards.make_details_button(meeting),))
    if not permissions.can_change_item(ctx, meeting, item):
        raise permission_denied_error(
            Text("Only {name} or a facilitator can change this agenda item.", name=item.author.name)
        )
    return item


def _refresh_cards(ctx: Context, meeting: Meeting) -> None:
    if meeting.began_at:
        refresh_agenda(ctx.tx, meeting)
    refresh_agendas(ctx.tx, meeting.group_id)
