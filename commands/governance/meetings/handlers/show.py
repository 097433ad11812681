"""Shows a meeting: its agenda, what happens now, or its minutes. And finds those that people mean."""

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
"""Of the window on Slack. Who leads a meeting reads the channel beside it, so they get a message."""


def next_one(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """What `/meet` alone shows: the meeting that runs or comes next."""
    ahead = (
        meetings.list_upcoming(ctx.tx, ctx.group.id, 1) if ctx.group_or_none and not ctx.is_outside else []
    )
    return show(ctx, Show(meeting=ahead[0])) if ahead else None


def latest(ctx: CommandContext[UnitOfWork], command: Latest) -> Reply:
    for meeting in meetings.list_past(ctx.tx, ctx.group.id, 1, since=ctx.begins):
        return show(ctx, Show(meeting=meeting))
    raise CommandError(Text("There are no minutes yet. They come when a meeting ends."))


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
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
        own: Sequence[Button] = ()
        if is_member and meeting.approved_at is None:
            was_there = any(each.participant == ctx.membership.number for each in minutes.there)
            own = minutes_text.changes(meeting, was_there=was_there, strikes=bool(to_strike(ctx, meeting)))
        if ctx.is_page:
            return Reply(web_pages.of_minutes(ctx, minutes, own))
        return Reply(minutes.page(is_member=is_member, own=own), window=TITLE)
    if meeting.state == MeetingStatus.CANCELLED:
        again = (cards.plan_again(meeting),) if changes(ctx, meeting) else ()
        reason = agenda_items.why_changed(tx, meeting)
        shown = cards.cancelled_card(meeting, group.name, reason, *again, cards.all_meetings(meeting))
        return Reply(shown, window=TITLE)
    if meeting.state == MeetingStatus.RUNNING and is_chair(ctx, meeting):
        return Reply((*render_chair_controls(ctx, meeting), *_latest_notes(ctx, meeting)))
    if meeting.state == MeetingStatus.RUNNING:
        runs = read_running(tx, group, meeting)
        known = [agenda.as_known(ctx, each) for each in runs.topics]
        runs = replace(runs, topics=known, topic=agenda.as_known(ctx, runs.topic))
        return Reply((*runs.details(is_member=is_member), *_latest_notes(ctx, meeting)), window=TITLE)
    points = agenda.list_agenda_items(ctx.registry, tx, group, meeting, ctx.now)
    points = [replace(each, words=agenda.words_for(ctx, each)) for each in points]
    may_change, own_number = changes(ctx, meeting), ctx.membership.number if is_member else None
    removes = any(each.topic and (may_change or each.topic.raised_by == own_number) for each in points)
    shown = make_agenda_view(tx, group, meeting, points).details(
        is_member=is_member, changes=may_change, removes=removes
    )
    return Reply(shown, window=TITLE)


def _latest_notes(ctx: CommandContext[UnitOfWork], meeting: Meeting) -> tuple[Block, ...]:
    """Show members the last notes, which can be corrected while everybody is there."""
    if ctx.membership_or_none is None:
        return ()
    struck = struck_notes(ctx.tx, meeting)
    notes = [(n, each) for n, each in enumerate(notes_of(ctx.tx, meeting), 1) if each.seq not in struck]
    said = [Text("{n}. {topic}", n=n, topic=each.text[:TOPIC]) for n, each in notes[-LAST_NOTES:]]
    if not said:
        return ()
    strike = cards.button(meeting, Text("Strike note"), "meeting strike")
    shown = Paragraph(join_lines(Text("{title}", title=Bold(Text("Latest notes"))), *said))
    return (shown, ButtonRow((strike,))) if to_strike(ctx, meeting) else (shown,)


def list_meetings(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    tx, group, skip = ctx.tx, ctx.group, (command.page - 1) * ON_PAGE
    ahead = meetings.list_upcoming(tx, group.id, ON_PAGE) if command.page == 1 else []
    ahead = [each for each in ahead if each.planned_at >= ctx.begins]
    over = meetings.list_past(tx, group.id, ON_PAGE + 1, skip, ctx.begins)
    cancelled = meetings.cancelled(tx, group.id, ON_PAGE + 1, skip, ctx.begins)
    following = None
    if max(len(over), len(cancelled)) > ON_PAGE:
        following = make_next_page_button(Text("Earlier meetings"), List.path, group.id, command.page)
    return Reply(
        cards.listed(
            group,
            ahead,
            over[:ON_PAGE],
            cancelled[:ON_PAGE],
            on_page=partial(web_pages.entry, ctx) if ctx.is_page else None,
            following=following,
        )
    )
