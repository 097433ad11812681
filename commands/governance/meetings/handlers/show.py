"""Handlers that show a meeting or list meetings."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Paragraph, Quote
from bot.errors import CommandError
from bot.framework.buttons import make_next_page_button
from bot.framework.context import CommandContext
from bot.i18n import Bold, Text
from bot.models.interactions import Reply
from bot.rendering.phrases import join_lines
from commands.governance.meetings.commands import TOPIC, Latest, List, Part, Show
from commands.governance.meetings.handlers import agenda, web_pages
from commands.governance.meetings.handlers.agenda import make_agenda_view
from commands.governance.meetings.handlers.in_session import read_running, render_chair_controls
from commands.governance.meetings.handlers.minutes import minutes_for, notes_of, struck_notes
from commands.governance.meetings.handlers.notes import to_strike
from commands.governance.meetings.permissions import changes, is_chair
from commands.governance.meetings.views import cards, minutes_text
from storage.meetings import agenda_items, meetings
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.session import UnitOfWork

ON_PAGE = 20
LAST_NOTES = 5
TITLE = Text("Meeting")
"""The title of the modal on Slack. The chair gets a message instead, so as to see the channel beside it."""


def next_one(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """Show the current or next meeting for `/meet` without arguments, or return None if there is none."""
    upcoming = (
        meetings.list_upcoming(ctx.tx, ctx.group.id, 1) if ctx.group_or_none and not ctx.is_outside else []
    )
    return show(ctx, Show(meeting=upcoming[0])) if upcoming else None


def latest(ctx: CommandContext[UnitOfWork], command: Latest) -> Reply:
    """Show the minutes of the most recent meeting."""
    for meeting in meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.begins):
        return show(ctx, Show(meeting=meeting))
    raise CommandError(Text("There are no minutes yet. They come when a meeting ends."))


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show a meeting's agenda, current state, minutes or cancellation, depending on its status."""
    reply = _shown(ctx, command)
    is_its_page = ctx.is_page and command.part is not Part.TEXT
    return replace(reply, entry=web_pages.entry(ctx, command.meeting)) if is_its_page else reply


def _shown(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    tx, meeting, group = ctx.tx, command.meeting, ctx.group
    is_member = ctx.membership_or_none is not None
    if meeting.state == MeetingStatus.ENDED:
        minutes = minutes_for(ctx, meeting)
        if command.part is Part.TEXT:
            return Reply((Quote(minutes.text(), copied=True),), window=TITLE)
        edit_buttons: Sequence[Button] = ()
        if is_member and meeting.approved_at is None:
            was_present = any(attendee.participant == ctx.membership.number for attendee in minutes.there)
            edit_buttons = minutes_text.changes(
                meeting, was_there=was_present, strikes=bool(to_strike(ctx, meeting))
            )
        if ctx.is_page:
            return Reply(web_pages.of_minutes(ctx, minutes, edit_buttons))
        return Reply(minutes.page(is_member=is_member, own=edit_buttons), window=TITLE)
    if meeting.state == MeetingStatus.CANCELLED:
        again = (cards.plan_again(meeting),) if changes(ctx, meeting) else ()
        reason = agenda_items.why_changed(tx, meeting)
        blocks = cards.cancelled_card(meeting, group.name, reason, *again, cards.all_meetings(meeting))
        return Reply(blocks, window=TITLE)
    if meeting.state == MeetingStatus.RUNNING and is_chair(ctx, meeting):
        return Reply((*render_chair_controls(ctx, meeting), *_latest_notes(ctx, meeting)))
    if meeting.state == MeetingStatus.RUNNING:
        session = read_running(tx, group, meeting)
        items = [agenda.as_known(ctx, item) for item in session.topics]
        session = replace(session, topics=items, topic=agenda.as_known(ctx, session.topic))
        return Reply((*session.details(is_member=is_member), *_latest_notes(ctx, meeting)), window=TITLE)
    entries = agenda.list_agenda_items(ctx.registry, tx, group, meeting, ctx.now)
    entries = [replace(entry, words=agenda.words_for(ctx, entry)) for entry in entries]
    can_manage, own_number = changes(ctx, meeting), ctx.membership.number if is_member else None
    can_remove = any(entry.topic and (can_manage or entry.topic.raised_by == own_number) for entry in entries)
    blocks = make_agenda_view(tx, group, meeting, entries).details(
        is_member=is_member, changes=can_manage, removes=can_remove
    )
    return Reply(blocks, window=TITLE)


def _latest_notes(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> tuple[Block, ...]:
    """Show members the latest notes, so that these can be corrected while everyone is present."""
    if ctx.membership_or_none is None:
        return ()
    struck = struck_notes(ctx.tx, meeting)
    notes = [(n, note) for n, note in enumerate(notes_of(ctx.tx, meeting), 1) if note.seq not in struck]
    lines = [Text("{n}. {topic}", n=n, topic=note.text[:TOPIC]) for n, note in notes[-LAST_NOTES:]]
    if not lines:
        return ()
    strike = cards.button(meeting, Text("Strike note"), "meeting strike")
    paragraph = Paragraph(join_lines(Text("{title}", title=Bold(Text("Latest notes"))), *lines))
    return (paragraph, ButtonRow((strike,))) if to_strike(ctx, meeting) else (paragraph,)


def list_meetings(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """Show a page of the group's upcoming, past and cancelled meetings."""
    tx, group, offset = ctx.tx, ctx.group, (command.page - 1) * ON_PAGE
    upcoming = meetings.list_upcoming(tx, group.id, ON_PAGE) if command.page == 1 else []
    upcoming = [meeting for meeting in upcoming if meeting.planned_at >= ctx.begins]
    past = meetings.list_past(tx, group.id, ON_PAGE + 1, offset, ctx.begins)
    cancelled = meetings.cancelled(tx, group.id, ON_PAGE + 1, offset, ctx.begins)
    next_page = None
    if max(len(past), len(cancelled)) > ON_PAGE:
        next_page = make_next_page_button(Text("Earlier meetings"), List.path, group.id, command.page)
    return Reply(
        cards.listed(
            group,
            upcoming,
            past[:ON_PAGE],
            cancelled[:ON_PAGE],
            on_page=partial(web_pages.entry, ctx) if ctx.is_page else None,
            following=next_page,
        )
    )
