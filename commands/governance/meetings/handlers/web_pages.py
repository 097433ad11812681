"""Meetings on the web: their minutes as a page, and their lines in lists."""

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
    """One that is over stands for its minutes. `in_full`: with what came of it, which long lists cannot afford."""
    listed = replace(cards.entry(meeting, ctx.group.name), on=meeting.starts_at, kind=Text("Meeting"))
    if meeting.state != MeetingStatus.ENDED:
        return listed
    day = day_and_year(meeting.starts_at.astimezone(get_timezone(ctx.group.zone)), ctx.locale.language)
    title = Text("Minutes of {day}", day=day)
    if meeting.about:
        title = Text("{about}: minutes of {day}", about=meeting.about, day=day)
    approved = Text("Approved.") if meeting.approved_at else Text("Not approved yet.")
    return replace(listed, title=title, text=minutes_for(ctx, meeting).in_short() if in_full else approved)


def of_minutes(ctx: CommandContext[UnitOfWork], minutes: Minutes, own: Sequence[Button]) -> tuple[Block, ...]:
    """What was decided and what is to do, each topic, and who was there. `own`: what this reader can change."""
    shown = minutes.page(is_member=ctx.membership_or_none is not None, own=own)
    if minutes.is_empty:
        return shown
    *_, buttons, approved = shown
    _, *parts, people = minutes.parts()
    return (
        Heading(entry(ctx, minutes.meeting).title),
        approved,
        *(block for part in parts for block in _section(part)),
        Heading(Text("Who was there")),
        Paragraph(people),
        buttons,
    )


def _section(part: LazyText) -> Iterator[Block]:
    """Approved minutes are kept as text, in which a first line in bold is a title."""
    first, *others = split_lines(part)
    if not any(isinstance(arg, Bold) for arg in first.args.values()):
        yield Paragraph(part)
        return
    yield Heading(first)
    if others:
        yield Paragraph(join_lines(*others))


def form(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """For a new one. On the web it names the clock, and how many are told."""
    if not ctx.tx.capabilities.get(ctx.request.channel).has_pages:
        return window
    submit = Plural(
        "Invite {n} person", "Invite {n} people", n=memberships.count_members(ctx.tx, ctx.group.id)
    )
    return replace(with_clock(ctx, window), submit=submit)


def with_clock(ctx: CommandContext[UnitOfWork], window: Form) -> Form:
    """On the web, the field for the time names its clock."""

    def named(field: FormField) -> FormField:
        is_asked = field.name == "when" and ctx.tx.capabilities.get(ctx.request.channel).has_pages
        return replace(field, hint=on_the_clock(field.hint, ctx.locale.zone)) if is_asked else field

    return window.map_fields(named)
