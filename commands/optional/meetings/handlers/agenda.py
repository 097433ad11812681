"""Compiling the agenda, and adding items to it.

The agenda consists of the items that members add and the business that other features report. It is frozen
when the meeting begins.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from typing import Final

from bot.contracts.interactions import Reply
from bot.domain.members import GroupProfile
from bot.errors import CommandError, invalid_argument_error
from bot.framework import visibility
from bot.framework.registry import Registry
from bot.framework.router import CommandRouter
from bot.framework.summaries import SummaryContext, SummarySection
from bot.frozen import frozen
from bot.i18n import LazyText, Text
from bot.rendering.phrases import format_text_or_erased_placeholder
from commands.common.context import Context
from commands.optional.meetings.commands import AddAgendaItem
from commands.optional.meetings.domain.timing import ANNOUNCEMENT_LEAD_TIME, find_next_series_start
from commands.optional.meetings.permissions import is_in_session, require_can_add_item
from commands.optional.meetings.selectors import list_facilitator_names
from commands.optional.meetings.views import cards
from storage import audit
from storage.engine import outbox
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting
from storage.session import UnitOfWork

router = CommandRouter(Meeting)


MAX_AGENDA_ITEMS: Final = 25
"""The number of items that members can add to one meeting."""
MAX_UNFINISHED_BUSINESS_LOOKBACK: Final = timedelta(days=30)
"""How far back features look for unsettled business, if there has been no meeting since."""


@frozen
class AgendaEntry:
    """An entry of the agenda: a stored item, or business that another feature reports."""

    text: LazyText
    stored_item: AgendaItem | None = None
    suggested_item_title: str = ""
    related_short_ids: tuple[str, ...] = ()
    status: LazyText | None = None
    """What a feature reports about suggested business."""

    @property
    def display_title(self) -> LazyText:
        """The entry's title, without its author or status."""
        return (
            cards.format_item_title(self.stored_item)
            if self.stored_item
            else format_text_or_erased_placeholder(self.suggested_item_title)
        )


def list_agenda_entries(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: GroupProfile, meeting: Meeting, now: datetime
) -> list[AgendaEntry]:
    """List the meeting's current agenda in order, without the final item for any other business.

    Until the meeting begins, it consists of items carried over, items that members added and business that
    other features report, each entity only once. Afterwards it is the stored agenda.
    """
    if meeting.began_at is not None:
        items = (item for item in agenda_items.list_for_meeting(tx, meeting.id) if not item.is_other_business)
        return [AgendaEntry(cards.format_agenda_item(item), item) for item in items]
    context = _make_summary_context(registry, tx, group, meeting, now)
    entries = [
        *_make_entries(agenda_items.list_carried_over(tx, group.id)),
        *_list_reported_business(registry, context, SummarySection.AGENDA_ITEMS),
        *_make_entries(agenda_items.list_for_meeting(tx, meeting.id)),
        *_list_reported_business(registry, context, SummarySection.OPEN),
    ]
    first_entries = {entry.related_short_ids or index: entry for index, entry in reversed([*enumerate(entries)])}
    return [entry for index, entry in enumerate(entries) if first_entries[entry.related_short_ids or index] is entry]


def is_agenda_empty(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: GroupProfile, meeting: Meeting, now: datetime
) -> bool:
    """Return whether a planned meeting has no agenda items.

    The inbox calls this, so it stops at the first item.
    """
    if agenda_items.list_for_meeting(tx, meeting.id):
        return False
    context = _make_summary_context(registry, tx, group, meeting, now)
    reported = (
        entry
        for section in (SummarySection.OPEN, SummarySection.AGENDA_ITEMS)
        for entry in _list_reported_business(registry, context, section)
    )
    return next(reported, None) is None and not agenda_items.list_carried_over(tx, group.id)


def _make_summary_context(
    registry: Registry[UnitOfWork], tx: UnitOfWork, group: GroupProfile, meeting: Meeting, now: datetime
) -> SummaryContext[UnitOfWork]:
    since = max(
        [
            now - MAX_UNFINISHED_BUSINESS_LOOKBACK,
            *(previous.starts_at for previous in meetings.list_past(tx, group.id, 1)),
        ]
    )
    until = find_next_series_start(meeting, group, meeting.starts_at) or meeting.starts_at + ANNOUNCEMENT_LEAD_TIME
    return SummaryContext(
        registry=registry, tx=tx, now=now, group=group, since=since, until=until, is_for_coordinator=False
    )


def is_item_visible(ctx: Context, short_ids: Sequence[str], added_at: datetime | None) -> bool:
    """Return whether the caller may see an agenda item.

    An item about entities is visible if they all are. Otherwise it depends on when the item was added,
    which may have been for an earlier meeting.
    """
    if short_ids:
        return all(visibility.is_short_id_visible(ctx, short_id) for short_id in short_ids)
    return added_at is None or added_at >= ctx.visible_since


def redact_agenda_item_for_caller(ctx: Context, item: AgendaItem) -> AgendaItem:
    """Return an agenda item as the caller may see it. A hidden item keeps only its number."""
    if is_item_visible(ctx, item.short_ids, item.added_at):
        return item
    return item.make_redacted_copy()


def format_entry_or_hidden_placeholder(ctx: Context, entry: AgendaEntry) -> LazyText:
    """Return an agenda entry's text, or a placeholder if the caller may not see it."""
    added_at = entry.stored_item.added_at if entry.stored_item else None
    return (
        entry.text if is_item_visible(ctx, entry.related_short_ids, added_at) else cards.HIDDEN_AGENDA_ITEM_PLACEHOLDER
    )


def _make_entries(items: Iterable[AgendaItem]) -> Iterator[AgendaEntry]:
    for item in items:
        yield AgendaEntry(cards.format_agenda_item(item), item)


def _list_reported_business(
    registry: Registry[UnitOfWork], context: SummaryContext[UnitOfWork], section: SummarySection
) -> Iterator[AgendaEntry]:
    """Yield the business that features report, except what can wait until the following meeting."""
    for item in registry.list_summary_items(section, context):
        if item.agenda_short_ids and item.timestamp <= context.until:
            yield AgendaEntry(
                cards.format_suggested_agenda_item(item),
                suggested_item_title=item.title,
                related_short_ids=item.agenda_short_ids,
                status=item.text,
            )


def store_agenda_at_meeting_start(ctx: Context, group: GroupProfile, meeting: Meeting) -> None:
    """Store and number the agenda as the meeting begins, and take up its first item.

    A final item for any other business is added.
    """
    tx = ctx.tx
    position = 0
    for position, entry in enumerate(list_agenda_entries(ctx.registry, tx, group, meeting, ctx.now), 1):
        if entry.stored_item is not None:
            row = entry.stored_item
        else:
            row = AgendaItem(
                group_id=group.id,
                meeting_id=meeting.id,
                title=entry.suggested_item_title,
                short_ids=entry.related_short_ids,
            )
        row.position = position
        row.meeting_id = meeting.id
        tx.add(row)
    tx.add(AgendaItem(group_id=group.id, meeting_id=meeting.id, position=position + 1))
    first, *_ = agenda_items.list_for_meeting(tx, meeting.id)
    first.taken_up_at = ctx.now


def find_current_agenda_item(items: Sequence[AgendaItem]) -> AgendaItem | None:
    """Return the agenda item that was taken up last, or None if none has been."""
    taken = [item for item in items if item.taken_up_at is not None]
    return max(taken, key=lambda item: (item.taken_up_at, item.position), default=None)


def validate_new_item(items: Sequence[AgendaItem], text: str) -> None:
    """Check that the agenda is not full and has no item with the same text."""
    if sum(item.author_number is not None for item in items) >= MAX_AGENDA_ITEMS:
        raise CommandError(
            Text(
                "The agenda has reached the limit of {maximum} items. Schedule another meeting for further items.",
                maximum=MAX_AGENDA_ITEMS,
            )
        )
    if any(item.text.casefold() == text.casefold() for item in items):
        raise invalid_argument_error("text", Text("“{topic}” is already on the agenda.", topic=text))


@router.command(guards={"meeting": require_can_add_item}, is_implied_target=is_in_session)
def add_agenda_item(ctx: Context, command: AddAgendaItem) -> Reply:
    """Add an item to the agenda.

    During the meeting it goes before any other business, unless that has already been taken up.
    """
    tx = ctx.tx
    meeting = command.meeting
    items = agenda_items.list_for_meeting(tx, meeting.id)
    validate_new_item(items, command.text)
    position = 0
    other_business = next((item for item in items if item.is_other_business), None)
    if other_business is not None and other_business.taken_up_at is not None:
        # Notes on any other business keep their position.
        position = items[-1].position + 1
    elif other_business is not None:
        position = other_business.position
        other_business.position = position + 1
    seq = audit.log_event(ctx, MeetingAudit.AGENDA_ITEM_ADDED, meeting, text=command.text)
    tx.add(
        AgendaItem(
            group_id=meeting.group_id,
            meeting_id=meeting.id,
            position=position,
            author_number=ctx.membership.participant_number,
            text_seq=seq,
            duration_minutes=command.minutes or None,
        )
    )
    meetings.refresh_card(tx, meeting)
    outbox.refresh_cards(tx, meetings.SERVER_EVENT_MESSAGE_KIND, meeting.key)
    return Reply(cards.render_agenda_item_added_confirmation(command.text))


def make_agenda_view(
    tx: UnitOfWork, group: GroupProfile, meeting: Meeting, entries: Sequence[AgendaEntry]
) -> cards.PlannedMeetingView:
    """Collect everything that is shown about a planned meeting."""
    return cards.PlannedMeetingView(
        meeting=meeting,
        group_name=group.name,
        agenda_item_texts=[entry.text for entry in entries],
        total_agenda_item_minutes=sum(
            entry.stored_item.duration_minutes or 0 for entry in entries if entry.stored_item
        ),
        facilitator_names=list_facilitator_names(tx, meeting),
        rsvps=meetings.list_attendance(tx, meeting.id),
        change_reason=agenda_items.get_meeting_change_reason(tx, meeting),
    )
