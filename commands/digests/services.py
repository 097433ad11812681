"""Scheduling digests and making their issues."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime, timedelta

from bot.dates.recurrence import Recurrence, fill_in_recurrence_day, find_first_occurrence, find_next_occurrence
from bot.errors import invalid_argument_error, require_change
from bot.framework.summaries import SummaryContext
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.members import GroupProfile
from bot.ports import QueuePriority
from commands.context import Context
from commands.digests.lookup import find_schedule, get_personal_schedule, list_chat_channels
from commands.digests.summaries import collect_digest, select_unreported_poll_keys
from storage import audit
from storage.audit_kinds import DigestAudit
from storage.digests import schedules
from storage.digests.schedules import DigestIssue, DigestSchedule, ScheduleAudience
from storage.session import UnitOfWork

SENT_DIGEST_RETENTION_PERIOD = timedelta(days=366)
"""How long an issue stays in the archive."""


@frozen
class ScheduleChange:
    """What Undo needs to restore a digest's schedule."""

    audience: ScheduleAudience
    old_recurrence: Recurrence | None
    old_starts_at: datetime | None
    new_recurrence: Recurrence | None


def undo_schedule_change(ctx: Context, change: ScheduleChange) -> DigestSchedule:
    """Restore a digest's schedule, in its former rhythm.

    Raises:
        CommandError: It has changed again, or the group no longer has a channel.
    """
    schedule = find_schedule(ctx.tx, ctx.group.id, change.audience)
    if schedule is None or schedule.recurrence != change.new_recurrence:
        raise undo_conflict_error()
    return set_recurrence(ctx, change.audience, change.old_recurrence, change.old_starts_at)


def set_recurrence(
    ctx: Context, audience: ScheduleAudience, recurrence: Recurrence | None, starts_at: datetime | None = None
) -> DigestSchedule:
    """Change when an audience gets the digest. None turns it off. Intervals count from `starts_at`, or from now.

    Raises:
        CommandError: The group has no channel to post in, the recurrence has no future date, or nothing would change.
    """
    tx = ctx.tx
    group = ctx.group
    due_at = None
    if recurrence is not None:
        if audience is ScheduleAudience.CHANNEL and not list_chat_channels(tx, group.id):
            raise invalid_argument_error(
                "to", Text("This group has no chat channel. Add one first, in the group’s settings.")
            )
        due_at = find_first_occurrence(recurrence, group.timezone, starts_at or ctx.now)
        if starts_at and due_at and due_at <= ctx.now:
            due_at = find_next_occurrence(recurrence, group.timezone, ctx.now, starts_at)
        if due_at is None:
            raise invalid_argument_error("every", Text("This schedule does not match any future date."))
        recurrence = fill_in_recurrence_day(recurrence, group.timezone, due_at)

    schedule = find_schedule(tx, group.id, audience)
    current = (schedule.recurrence, schedule.due_at) if schedule else (None, None)
    require_change(current, (recurrence, due_at))
    if schedule is None:
        schedule = schedules.add_schedule(tx, ctx.generate_key(), group.id, audience, ctx.now)
        schedule.period_end = get_personal_schedule(tx, group.id).period_end
    schedule.recurrence = recurrence
    schedule.starts_at = starts_at or ctx.now
    set_due_time(tx, schedule, due_at)
    audit.append_entry(
        tx,
        group.id,
        DigestAudit.SCHEDULED,
        ctx.now,
        actor=ctx.membership.participant_number,
        facts={"to": audience.value, "every": recurrence.rule if recurrence else "never"},
    )
    return schedule


def advance_schedule(ctx: Context, schedule: DigestSchedule, timezone: str) -> None:
    """Make a digest due at its next occurrence in a time zone, unless it is turned off."""
    if schedule.recurrence is not None:
        set_due_time(ctx.tx, schedule, find_next_occurrence(schedule.recurrence, timezone, ctx.now, schedule.starts_at))


def set_due_time(tx: UnitOfWork, schedule: DigestSchedule, due_at: datetime | None) -> None:
    """Set when a digest is next sent, and replace its job. None means never."""
    schedule.due_at = due_at
    schedules.SEND_DIGEST_JOB.cancel(tx, schedule)
    if due_at is not None:
        schedules.SEND_DIGEST_JOB.schedule(tx, schedule, due_at, QueuePriority.NORMAL)


def close_period(ctx: Context, schedule: DigestSchedule, group: GroupProfile) -> DigestIssue | None:
    """End a digest's period now, and store its issue. Return None if there is no news.

    Advance the schedule first, because what is due before the next issue counts as news.
    """
    tx = ctx.tx
    reported: Collection[str] = ()
    if previous := schedules.find_latest_issue(tx, schedule.id):
        reported = previous.result_poll_keys
    is_private = schedule.audience is ScheduleAudience.COORDINATORS
    reader = SummaryContext(
        registry=ctx.registry,
        tx=tx,
        now=ctx.now,
        group=group,
        since=schedule.period_end,
        until=schedule.due_at or ctx.now,
        is_for_coordinator=is_private,
        is_for_outsider=not is_private,
    )
    with tx.cache_reads():
        results = select_unreported_poll_keys(ctx.registry, tx, group, ctx.now, schedule.period_end, reported)
        content = collect_digest(reader, ctx.now, results)
    if not content.has_news:
        schedule.period_end = ctx.now
        return None
    schedules.purge_issues(tx, schedule.id, ctx.now - SENT_DIGEST_RETENTION_PERIOD)
    return schedules.add_digest_issue(tx, ctx.generate_key(), schedule, ctx.now, results)
