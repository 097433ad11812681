"""Moving a poll that has not opened yet."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from bot.models.audit_chain import AuditValue, format_timestamp
from commands.context import Context
from commands.polls.models import OPEN_POLL_JOB
from commands.polls.services.audit_log import log_poll_event
from storage.polls import poll_items, polls
from storage.polls.polls import Poll


def move_scheduled_poll(
    ctx: Context, poll: Poll, opens_at: datetime, closes_at: datetime, extra_facts: Mapping[str, AuditValue]
) -> int:
    """Give a scheduled poll new times, and return the sequence number of the audit entry."""
    polls.update_poll(ctx.tx, poll.id, opens_at=opens_at, closes_at=closes_at)
    poll_items.copy_parent_state_to_items(ctx.tx, poll.id)
    OPEN_POLL_JOB.cancel(ctx.tx, poll)
    OPEN_POLL_JOB.schedule(ctx.tx, poll, opens_at)
    facts = {"opens": format_timestamp(opens_at), "closes": format_timestamp(closes_at), **extra_facts}
    return log_poll_event(ctx, poll, "poll.rescheduled", ctx.membership.participant_number, facts)
