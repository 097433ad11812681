"""Putting the items of a meeting on its series' list, and deciding what becomes of that list."""

from dataclasses import replace
from typing import Final

from bot.framework.events import ParticipantErasing
from bot.i18n import Text
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.optional.meetings.domain import agenda_lists
from commands.optional.meetings.selectors.agenda_lists import (
    find_successor,
    list_left_by_cancelling,
    list_planned,
    list_waiting_in_series,
)
from storage import audit, audit_queries
from storage.account import change_notices
from storage.audit_kinds import MemberAudit
from storage.engine import outbox
from storage.members import memberships, people
from storage.optional.audit_kinds import MeetingAudit
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting
from storage.services import contributions
from storage.session import UnitOfWork

_ITEMS_ERASED: Final = Text(
    "The erased data included standing or postponed agenda items. Check the next agenda, and add again whatever you"
    " still need."
)


def release_items(tx: UnitOfWork, meeting: Meeting) -> None:
    """Put the items of a meeting that is being cancelled on the list."""
    items = list_left_by_cancelling(tx, meeting, ends_series=False)
    for item in items:
        if meeting.began_at:
            tx.add(item.make_copy(from_meeting=meeting))
        elif item.meeting_id:
            item.meeting_id = None
            item.from_meeting = meeting
    if items:
        refresh_agendas(tx, meeting.group_id)


def leave_items_not_reached(tx: UnitOfWork, meeting: Meeting) -> None:
    """Put copies of the items that an adjourned meeting has not reached on the list. Its minutes keep the originals."""
    items = agenda_lists.list_not_reached(agenda_items.list_for_meeting(tx, meeting.id))
    for item in items:
        tx.add(item.make_copy(from_meeting=meeting))
    if items:
        refresh_agendas(tx, meeting.group_id)


def settle_list(ctx: Context, meeting: Meeting, *, keeps_items: bool) -> None:
    """Remove the list of a series that has been cancelled with this meeting, or leave it to the next meeting.

    Standing items stay so only if another series has the same title.
    """
    assert meeting.template is not None
    successor = find_successor(ctx.tx, meeting.template)
    items = list_waiting_in_series(ctx.tx, meeting.template)
    for item in items:
        if not keeps_items:
            log_change(ctx, MeetingAudit.AGENDA_ITEM_REMOVED, meeting, item)
            ctx.tx.delete(item)
        elif item.is_standing:
            item.template = successor
            item.from_meeting = None if successor else meeting
    if items:
        refresh_agendas(ctx.tx, meeting.group_id)


def report_erased_items(ctx: Context, event: ParticipantErasing) -> None:
    """Tell the facilitators if waiting items leave the agendas, because their text is about to be erased."""
    tx, group_id = ctx.tx, event.group_id
    if not (waiting := agenda_items.list_waiting(tx, group_id)):
        return
    refresh_agendas(tx, group_id)
    values = contributions.iter_participant_values(tx, group_id, event.participant_number)
    erased_seqs = {value.seq for value in values if value.field == "text"}
    origins = [item.template or item.from_meeting for item in waiting if item.text_seq in erased_seqs]
    # A closed group has no entry, and nobody to tell.
    entry = audit_queries.find_latest_of_kind(tx, group_id, f"#{event.participant_number}", MemberAudit.ERASED)
    if not (origins and entry):
        return
    group = people.get_group(tx, group_id)
    change_notices.add_change_notice(
        replace(ctx, group_or_none=group),
        entry.seq,
        ", ".join(dict.fromkeys(origin.title or group.name for origin in origins if origin)),
        (member.person_id for member in memberships.list_facilitators(tx, group_id)),
        headline=serialize_text(_ITEMS_ERASED),
        includes_caller=True,
    )


def log_change(
    ctx: Context, kind: MeetingAudit, meeting: Meeting, item: AgendaItem, *, text: str = "", reason: str = ""
) -> int:
    """Log a change to an item that a member added, and return the number of the entry."""
    assert item.author_number is not None, "only added items can be changed"
    assert item.text_seq is not None
    facts = {"topic": item.text_seq, **audit.make_affected_facts(ctx, [item.author_number])}
    return audit.log_event(ctx, kind, meeting, facts, text=text, reason=reason)


def refresh_agendas(tx: UnitOfWork, group_id: int) -> None:
    """Queue an update of each planned meeting's cards and event, because any of them may show a waiting item."""
    for meeting in list_planned(tx, group_id):
        refresh_agenda(tx, meeting)


def refresh_agenda(tx: UnitOfWork, meeting: Meeting) -> None:
    """Queue an update of a meeting's cards and event."""
    meetings.refresh_card(tx, meeting)
    outbox.refresh_cards(tx, meetings.SERVER_EVENT_MESSAGE_KIND, meeting.key)
