"""Handlers that show a meeting or list meetings."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Paragraph, Quote
from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.i18n import Bold, Text
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.optional.meetings.commands import (
    MAX_AGENDA_ITEM_LENGTH,
    ListMeetings,
    MinutesFormat,
    ShowLatestMinutes,
    ShowMeeting,
    StrikeMinuteNote,
)
from commands.optional.meetings.handlers import agenda
from commands.optional.meetings.handlers.agenda import make_agenda_view
from commands.optional.meetings.handlers.in_session import load_running_meeting_view, render_chair_controls
from commands.optional.meetings.handlers.minutes import (
    compile_visible_minutes,
    get_strike_entries_by_note_seq,
    has_proceedings,
    list_meeting_notes,
)
from commands.optional.meetings.handlers.notes import get_notes_caller_can_strike
from commands.optional.meetings.permissions import can_chair_meeting, can_manage_meeting
from commands.optional.meetings.views import cards, minutes_text
from storage.optional.meetings import agenda_items, meetings
from storage.optional.meetings.meetings import Meeting, MeetingStatus

router = CommandRouter()


MEETINGS_PER_PAGE = 20
MAX_RECENT_NOTES_SHOWN = 5
MODAL_TITLE = Text("Meeting")
"""The title of the modal on Slack. The chair gets a message instead, so as to see the channel beside it."""


def show_next_meeting(ctx: Context) -> Reply | None:
    """Show the current or next meeting for `/meet` without arguments, or return None if there is none."""
    upcoming = (
        meetings.list_upcoming(ctx.tx, ctx.group.id, 1)
        if ctx.group_or_none and not ctx.sees_only_public_content
        else []
    )
    return show_meeting(ctx, ShowMeeting(meeting=upcoming[0])) if upcoming else None


@router.command()
def show_latest_minutes(ctx: Context, command: ShowLatestMinutes) -> Reply:
    """Show the minutes of the most recent meeting."""
    for meeting in meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.visible_since):
        return show_meeting(ctx, ShowMeeting(meeting=meeting))
    raise CommandError(Text("There are no minutes yet. Minutes are created when a meeting is adjourned."))


@router.command()
def show_meeting(ctx: Context, command: ShowMeeting) -> Reply:
    """Show a meeting's agenda, current state, minutes or cancellation, depending on its status."""
    reply = _render_meeting(ctx, command)
    if command.section is MinutesFormat.TEXT:
        return reply
    return replace(reply, list_item=cards.render_list_item(command.meeting, ctx.group.name))


def list_correction_buttons(ctx: Context, minutes: minutes_text.MinutesView) -> Sequence[Button]:
    """List the caller's buttons for correcting unapproved minutes, and for saying that the meeting was not held."""
    meeting = minutes.meeting
    can_cancel = can_manage_meeting(ctx, meeting) and not has_proceedings(ctx.tx, minutes)
    cancel = (cards.make_cancel_button(meeting),) if can_cancel else ()
    if ctx.membership_or_none is None or meeting.approved_at is not None:
        return cancel
    was_present = any(
        attendee.participant_number == ctx.membership.participant_number for attendee in minutes.attendees
    )
    corrections = minutes_text.make_correction_buttons(
        meeting, was_present=was_present, can_strike=bool(get_notes_caller_can_strike(ctx, meeting))
    )
    return corrections + cancel


def can_change_agenda_items(ctx: Context, meeting: Meeting, entries: Sequence[agenda.AgendaEntry]) -> bool:
    """Return whether the caller may edit or remove any of a planned meeting's agenda items."""
    authors = {entry.stored_item.author_number for entry in entries if entry.stored_item}
    if not authors or ctx.membership_or_none is None:
        return False
    return ctx.membership.participant_number in authors or can_manage_meeting(ctx, meeting)


def _render_meeting(ctx: Context, command: ShowMeeting) -> Reply:
    tx = ctx.tx
    meeting = command.meeting
    group = ctx.group
    is_member = ctx.membership_or_none is not None
    if meeting.state == MeetingStatus.ENDED:
        minutes = compile_visible_minutes(ctx, meeting)
        if command.section is MinutesFormat.TEXT:
            return Reply((Quote(minutes.format_full_text(), is_copyable=True),), modal_title=MODAL_TITLE)
        edit_buttons = list_correction_buttons(ctx, minutes)
        return Reply(minutes.render_details(is_member=is_member, edit_buttons=edit_buttons), modal_title=MODAL_TITLE)
    if meeting.state == MeetingStatus.CANCELLED:
        again = (cards.make_schedule_again_button(meeting),) if can_manage_meeting(ctx, meeting) else ()
        reason = agenda_items.get_meeting_change_reason(tx, meeting)
        blocks = cards.render_canceled_card(
            meeting, group.name, reason, *again, cards.make_meeting_list_button(meeting)
        )
        return Reply(blocks, modal_title=MODAL_TITLE)
    if meeting.state == MeetingStatus.RUNNING and can_chair_meeting(ctx, meeting):
        return Reply((*render_chair_controls(ctx, meeting), *_render_recent_notes(ctx, meeting)))
    if meeting.state == MeetingStatus.RUNNING:
        session = load_running_meeting_view(tx, group, meeting)
        items = [agenda.redact_agenda_item_for_caller(ctx, item) for item in session.agenda_items]
        session = replace(
            session,
            agenda_items=items,
            current_item=agenda.redact_agenda_item_for_caller(ctx, session.current_item),
        )
        return Reply(
            (*session.render_details(is_member=is_member), *_render_recent_notes(ctx, meeting)),
            modal_title=MODAL_TITLE,
        )
    entries = agenda.list_agenda_entries(ctx.registry, tx, group, meeting, ctx.now)
    entries = [replace(entry, text=agenda.format_entry_or_hidden_placeholder(ctx, entry)) for entry in entries]
    can_manage = can_manage_meeting(ctx, meeting)
    can_remove = can_change_agenda_items(ctx, meeting, entries)
    blocks = make_agenda_view(tx, group, meeting, entries).render_details(
        is_member=is_member, can_manage=can_manage, can_remove=can_remove
    )
    return Reply(blocks, modal_title=MODAL_TITLE)


def format_recent_notes(ctx: Context, meeting: Meeting) -> list[Text]:
    """Format the latest notes for members, so that these can be corrected while everyone is present."""
    if ctx.membership_or_none is None:
        return []
    struck = get_strike_entries_by_note_seq(ctx.tx, meeting)
    notes = [(n, note) for n, note in enumerate(list_meeting_notes(ctx.tx, meeting), 1) if note.seq not in struck]
    return [
        Text("{n}. {topic}", n=n, topic=note.text[:MAX_AGENDA_ITEM_LENGTH])
        for n, note in notes[-MAX_RECENT_NOTES_SHOWN:]
    ]


def _render_recent_notes(ctx: Context, meeting: Meeting) -> tuple[Block, ...]:
    lines = format_recent_notes(ctx, meeting)
    if not lines:
        return ()
    strike = button_for(Text("Remove note"), partial(StrikeMinuteNote, meeting=meeting), meeting.group_id)
    paragraph = Paragraph(join_lines(Text("{title}", title=Bold(Text("Latest notes"))), *lines))
    return (paragraph, ButtonRow((strike,))) if get_notes_caller_can_strike(ctx, meeting) else (paragraph,)


@router.command()
def show_meeting_list(ctx: Context, command: ListMeetings) -> Reply:
    """Show a page of the group's upcoming, past and cancelled meetings."""
    tx = ctx.tx
    group = ctx.group
    offset = (command.page - 1) * MEETINGS_PER_PAGE
    upcoming = meetings.list_upcoming(tx, group.id, MEETINGS_PER_PAGE) if command.page == 1 else []
    upcoming = [meeting for meeting in upcoming if meeting.planned_at >= ctx.visible_since]
    past = meetings.list_past(tx, group.id, MEETINGS_PER_PAGE + 1, offset, ctx.visible_since)
    cancelled = meetings.list_cancelled(tx, group.id, MEETINGS_PER_PAGE + 1, offset, ctx.visible_since)
    next_page = None
    if max(len(past), len(cancelled)) > MEETINGS_PER_PAGE:
        next_page = button_for(Text("Earlier meetings"), partial(ListMeetings, page=command.page + 1), group.id)
    return Reply(
        cards.render_meeting_list(
            group,
            upcoming,
            past[:MEETINGS_PER_PAGE],
            cancelled[:MEETINGS_PER_PAGE],
            next_page=next_page,
        )
    )


def render_meeting_after_action_item(ctx: Context, meeting_key: str) -> tuple[Block, ...]:
    """Render the meeting from which an action item was added, so that the chair can continue."""
    meeting = meetings.find_by_key(ctx.tx, meeting_key)
    if meeting is None or meeting.group_id != ctx.group.id:
        return ()
    return show_meeting(ctx, ShowMeeting(meeting=meeting)).blocks
