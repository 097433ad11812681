"""Minutes for members without a chat: they come by e-mail, like a result."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from bot.blocks import Paragraph
from bot.framework.email_updates import EmailUpdate
from bot.framework.summaries import SummaryContext, SummarySection
from bot.i18n import Text
from commands.governance.meetings.handlers.minutes import read_minutes
from commands.governance.meetings.views import minutes_text
from storage.meetings import meetings
from storage.session import UnitOfWork

MOST: Final = 7
"""Meetings of one week."""


def minutes(context: SummaryContext[UnitOfWork]) -> Iterator[EmailUpdate]:
    """Decisions and actions stand in the e-mail. Who was there stands on the page."""
    tx, group = context.tx, context.group
    for meeting in reversed(meetings.list_past(tx, group.id, MOST)):
        if meeting.ended_at is None or meeting.ended_at <= context.since:
            continue
        whole = read_minutes(context.registry, tx, meeting)
        if not whole.is_empty:
            yield EmailUpdate(
                key=f"minutes {meeting.key}",
                at=meeting.ended_at,
                title=Text("Minutes: {meeting}", meeting=whole.title()),
                subject=Text("Minutes: {meeting}", meeting=whole.title()),
                gist=Text("Minutes"),
                blocks=(Paragraph(whole.in_short()), *map(Paragraph, whole.results())),
                button=minutes_text.read(meeting),
                group=group.id,
                short=meeting.short,
                brief=whole.in_short(),
                section=SummarySection.MINUTES,
                asks=True,
            )
