"""Meetings on the web: list items, the minutes page and form hints."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.blocks import Block, Button, Heading, ListItem, Paragraph
from bot.dates.timezones import get_timezone
from bot.framework.context import CommandContext
from bot.i18n import Bold, LazyText, Plural, Text
from bot.i18n.catalog import day_and_year
from bot.models.interactions import Form, FormField
from bot.rendering.phrases import join_lines, on_the_clock, split_lines
from commands.governance.meetings.handlers.minutes import minutes_for
from commands.governance.meetings.views import cards
from commands.governance.meetings.views.minutes_text import Minutes
from storage.meetings.meetings import Meeting, MeetingStatus
from storage.members import memberships
from storage.session import UnitOfWork


def entry(ctx: CommandContext[UnitOfWork], meeting: Meeting, *, in_full: bool = False) -> ListItem:
    """Render a meeting as a list item for a page. An adjourned meeting is listed as its minutes.

    `with_results` adds attendance and results, which takes too long to compile for long lists.
    """
    item = replace(cards.entry(meeting, ctx.group.name), on=meeting.starts_at, kind=Text("Meeting"))
    if meeting.state != MeetingStatus.ENDED:
        return item
    day = day_and_year(meeting.starts_at.astimezone(get_timezone(ctx.group.zone)), ctx.locale.language)
    title = Text("Minutes of {day}", day=day)
    if meeting.about:
        title = Text("{about}: minutes of {day}", about=meeting.about, day=day)
    approved = Text("Approved.") if meeting.approved_at else Text("Not approved yet.")
    return replace(item, title=title, text=minutes_for(ctx, meeting).in_short() if in_full else approved)


def of_minutes(ctx: CommandContext[UnitOfWork], minutes: Minutes, own: Sequence[Button]) -> tuple[Block, ...]:
    """Render the minutes as a page with headings for results, agenda items and attendance."""
    blocks = minutes.page(is_member=ctx.membership_or_none is not None, own=own)
    if minutes.is_empty:
        return blocks
    *_, buttons, approved = blocks
    _, *parts, attendance = minutes.parts()
    return (
        Heading(entry(ctx, minutes.meeting).title),
        approved,
        *(block for part in parts for block in _section(part)),
        Heading(Text("Who was there")),
        Paragraph(attendance),
        buttons,
    )


def _section(part: LazyText) -> Iterator[Block]:
    """Render a part of the minutes. They are stored as text, in which a bold first line is a heading."""
    first, *others = split_lines(part)
    if not any(isinstance(arg, Bold) for arg in first.args.values()):
        yield Paragraph(part)
        return
    yield Heading(first)
    if others:
        yield Paragraph(join_lines(*others))


def form(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Add the time zone and the number of invitees to the scheduling form, on the web only."""
    if not ctx.tx.capabilities.get(ctx.request.channel).has_pages:
        return window
    submit = Plural(
        "Invite {n} person", "Invite {n} people", n=memberships.count_members(ctx.tx, ctx.group.id)
    )
    return replace(with_clock(ctx, window), submit=submit)


def with_clock(ctx: CommandContext[UnitOfWork], window: Form) -> Form:
    """Name the caller's time zone in the hint of the time field, on the web only."""

    def add_hint(field: FormField) -> FormField:
        needs_hint = field.name == "when" and ctx.tx.capabilities.get(ctx.request.channel).has_pages
        return replace(field, hint=on_the_clock(field.hint, ctx.locale.zone)) if needs_hint else field

    return window.map_fields(add_hint)
