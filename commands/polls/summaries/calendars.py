"""The events that polls contribute to calendar feeds."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from bot.i18n import Code, Text
from bot.models.calendar_event import CalendarEvent
from storage.polls import reporting
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def list_deadline_events(tx: UnitOfWork, group_id: int, since: datetime) -> Iterable[CalendarEvent]:
    """Yield a calendar event for each poll's deadline. Closing early moves it, and cancelling cancels it."""
    for poll, entry_count, changed_at in reporting.list_polls_closing_after(tx, group_id, since):
        closed_at = poll.ended_at if poll.state == PollStatus.CLOSED else None
        yield CalendarEvent(
            uid=poll.key,
            short_id=poll.short_id,
            sequence=entry_count - 1,
            title=Text("{poll} closes: {question}", poll=Code(poll.short_id), question=poll.question),
            starts_at=min(closed_at or poll.closes_at, poll.closes_at),
            updated_at=changed_at,
            created_at=poll.opens_at,
            is_canceled=poll.state == PollStatus.CANCELLED,
        )
