"""Putting the time that a scheduling poll has chosen into the members' calendars."""

from __future__ import annotations

from bot.domain.delivery_log import MAX_REMINDER_LEAD_TIME
from commands.common.context import Context
from commands.polls.domain.events import scheduled_meeting_hook
from commands.polls.domain.time_slots import parse_time_slot_option
from storage.account import delivery_log
from storage.polls.polls import Poll


def publish_chosen_time(ctx: Context, poll: Poll) -> None:
    """Create or move the event at a closed poll's time, and have every member notified and reminded.

    There is no event if no time in the future was selected, or if a meeting takes its place.
    """
    slot = poll.selected_slot
    find_meeting = ctx.registry.find_hook(scheduled_meeting_hook)
    if slot is None or parse_time_slot_option(slot) <= ctx.now or (find_meeting and find_meeting(ctx.tx, poll)):
        poll.event_starts_at = None
        return
    poll.event_starts_at = parse_time_slot_option(slot)
    mark_event_changed(ctx, poll)
    for due_at in sorted({ctx.now, max(ctx.now, poll.event_starts_at - MAX_REMINDER_LEAD_TIME)}):
        delivery_log.schedule_member_notification_planning(ctx.tx, poll.group_id, due_at)


def mark_event_changed(ctx: Context, poll: Poll) -> None:
    """Give a poll's event a new revision, which replaces the earlier one in calendars."""
    poll.event_revision += 1
    poll.event_updated_at = ctx.now
