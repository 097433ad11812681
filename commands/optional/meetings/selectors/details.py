"""The details of a meeting as the caller may see them, with their buttons."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Paragraph, Quote
from bot.contracts.interactions import Reply, UserLocale
from bot.framework.calls import button_for
from bot.i18n import Bold, Text
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.optional.meetings import permissions
from commands.optional.meetings.commands import MAX_AGENDA_ITEM_LENGTH, MinutesFormat, StrikeMinuteNote
from commands.optional.meetings.selectors import agenda, in_session
from commands.optional.meetings.selectors.minutes import (
    compile_visible_minutes,
    get_notes_caller_can_strike,
    has_proceedings,
)
from commands.optional.meetings.selectors.write_up import get_standing_notes, is_written_up
from commands.optional.meetings.views import cards, minutes_text
from commands.optional.meetings.views.agenda import render_held_agenda, render_held_items
from commands.optional.meetings.views.minutes_text import MinutesView
from storage.optional.meetings import agenda_items
from storage.optional.meetings.meetings import Meeting, MeetingStatus

MAX_RECENT_NOTES_SHOWN = 5
MODAL_TITLE = Text("Meeting")
"""The title of the modal on Slack. The chair gets a message instead, so as to see the channel beside it."""


def describe_meeting(ctx: Context, meeting: Meeting, section: MinutesFormat | None = None) -> Reply:
    """Load what the caller may see of a meeting, and pass it to the view for its status."""
    reply = _render_meeting(ctx, meeting, section)
    if section is MinutesFormat.TEXT:
        return reply
    return replace(reply, list_item=cards.render_list_item(meeting, ctx.group.name))


def describe_held_agenda(ctx: Context, meeting: Meeting) -> Reply:
    """Load and render the agenda of an ended meeting, as the caller may see it."""
    items = agenda_items.list_for_meeting(ctx.tx, meeting.id)
    buttons = [minutes_text.make_read_minutes_button(meeting)]
    if any(permissions.can_put_off_item(ctx, meeting, item) for item in items):
        buttons.append(cards.make_put_off_button(meeting))
    visible = [agenda.redact_agenda_item_for_caller(ctx, item) for item in items]
    blocks = render_held_agenda(meeting, ctx.group.name, visible, buttons)
    return Reply(blocks, modal_title=MODAL_TITLE, list_item=cards.render_list_item(meeting, ctx.group.name))


def _render_meeting(ctx: Context, meeting: Meeting, section: MinutesFormat | None) -> Reply:
    tx = ctx.tx
    group = ctx.group
    is_member = ctx.membership_or_none is not None
    if meeting.state == MeetingStatus.ENDED:
        minutes = compile_visible_minutes(ctx, meeting)
        if section is MinutesFormat.TEXT:
            text = Quote(minutes.format_full_text(), is_copyable=True)
            return Reply((text,), locale=get_copy_locale(ctx, meeting), modal_title=MODAL_TITLE)
        edit_buttons = list_correction_buttons(ctx, minutes)
        *sections, buttons, status = minutes.render_details(is_member=is_member, edit_buttons=edit_buttons)
        unminuted = render_held_items(minutes.agenda_items) if minutes.is_empty else ()
        return Reply((*sections, *unminuted, buttons, status), modal_title=MODAL_TITLE)
    if meeting.state == MeetingStatus.CANCELLED:
        again = (cards.make_schedule_again_button(meeting),) if permissions.can_manage_meeting(ctx, meeting) else ()
        reason = agenda_items.get_meeting_change_reason(tx, meeting)
        blocks = cards.render_canceled_card(
            meeting, group.name, reason, *again, cards.make_meeting_list_button(meeting)
        )
        return Reply(blocks, modal_title=MODAL_TITLE)
    if meeting.state == MeetingStatus.RUNNING and permissions.can_chair_meeting(ctx, meeting):
        return Reply((*in_session.render_chair_controls(ctx, meeting), *_render_recent_notes(ctx, meeting)))
    if meeting.state == MeetingStatus.RUNNING:
        session = in_session.load_running_meeting_view(tx, group, meeting)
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
    can_manage = permissions.can_manage_meeting(ctx, meeting)
    can_remove = agenda.can_change_agenda_items(ctx, meeting, entries)
    blocks = agenda.make_agenda_view(tx, group, meeting, entries).render_details(
        is_member=is_member,
        can_manage=can_manage,
        can_remove=can_remove,
    )
    return Reply(blocks, modal_title=MODAL_TITLE)


def get_copy_locale(ctx: Context, meeting: Meeting) -> UserLocale:
    """Return the language and zone in which minutes are copied. Approved ones have the group's."""
    return replace(ctx.group.locale, now=ctx.now) if meeting.approved_at else ctx.locale


def list_correction_buttons(ctx: Context, minutes: MinutesView) -> Sequence[Button]:
    """List the caller's buttons for changing the minutes, and for saying that the meeting was not held."""
    meeting = minutes.meeting
    can_cancel = permissions.can_manage_meeting(ctx, meeting) and not has_proceedings(ctx.tx, minutes)
    cancel = (cards.make_cancel_button(meeting),) if can_cancel else ()
    if ctx.membership_or_none is None:
        return cancel
    was_present = any(
        attendee.participant_number == ctx.membership.participant_number for attendee in minutes.attendees
    )
    corrections = minutes_text.make_correction_buttons(
        meeting,
        is_written_up=is_written_up(ctx.tx, meeting),
        was_present=was_present,
        can_strike=bool(get_notes_caller_can_strike(ctx, meeting)),
        can_approve=not minutes.open_records,
    )
    can_edit = permissions.can_manage_meeting(ctx, meeting) and meeting.approved_at is None
    edit = (replace(cards.make_edit_button(meeting), label=Text("Edit meeting")),) if can_edit else ()
    return corrections + edit + cancel


def format_recent_notes(ctx: Context, meeting: Meeting) -> list[Text]:
    """Format the latest notes for members, so that these can be corrected while everyone is present."""
    if ctx.membership_or_none is None:
        return []
    notes = [*get_standing_notes(ctx.tx, meeting).items()]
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
