"""Scheduling digests and making their issues."""

from collections.abc import Collection
from dataclasses import replace
from datetime import datetime, timedelta

from bot.dates.recurrence import Recurrence
from bot.dates.rule_changes import RuleChange, keep_time_of_day
from bot.dates.series import Series
from bot.dates.series_phrase import SeriesPhrase
from bot.dates.timezones import move_local_time
from bot.domain.delivery_log import DeliveryReason, NotificationKind
from bot.domain.members import GroupProfile
from bot.errors import invalid_argument_error, require_change
from bot.framework.summaries import SummaryContext
from bot.i18n import Text
from bot.ids import PersonId
from bot.parse.series import get_next_occurrence, make_series
from bot.ports.queues import QueuePriority
from commands.common.context import Context
from commands.digests.domain.periods import MAX_CLOCK_DIFFERENCE
from commands.digests.selectors.content import collect_digest, select_unreported_poll_keys
from commands.digests.selectors.schedules import (
    find_schedule,
    get_personal_schedule,
    get_reader_timezone,
    list_chat_channels,
    list_recipient_settings,
)
from storage import audit
from storage.account import delivery_log, planner_jobs
from storage.account.delivery_log import Notification
from storage.audit_kinds import DigestAudit
from storage.digests import schedules, subscriptions
from storage.digests.schedules import DigestIssue, DigestSchedule, ScheduleAudience
from storage.members import people

SENT_DIGEST_RETENTION_PERIOD = timedelta(days=366)
"""How long an issue stays in the archive."""


def find_series(ctx: Context, audience: ScheduleAudience) -> Series | None:
    """Return when an audience gets the digest, or None if it is turned off."""
    schedule = find_schedule(ctx.tx, ctx.group.id, audience)
    return schedule.series if schedule else None


def change_recurrence(ctx: Context, current: Series | None, recurrence: Recurrence) -> Series:
    """Return a series with the current breaks, whose intervals count from now. New days alone keep the hour.

    Raises:
        CommandError: The recurrence has no future date, or nothing would change.
    """
    timezone = ctx.group.timezone
    if current is not None:
        recurrence = Recurrence(keep_time_of_day(current.recurrence.parsed_rule, recurrence.parsed_rule).serialize())
    series = make_series(ctx, SeriesPhrase(recurrence), timezone, field="every")
    if current is None:
        return series
    require_change(
        (current.recurrence, current.find_next_by_rule(ctx.now, timezone)),
        (series.recurrence, series.find_next_by_rule(ctx.now, timezone)),
    )
    return RuleChange(current, replace(series, breaks=current.breaks), timezone).carry_over(ctx.now)


def set_series(ctx: Context, audience: ScheduleAudience, series: Series | None) -> DigestSchedule:
    """Change when an audience gets the digest. None turns it off.

    Raises:
        CommandError: The group has no channel to post in, the series has no future date, or nothing would change.
    """
    tx = ctx.tx
    group = ctx.group
    if series and audience is ScheduleAudience.CHANNEL and not list_chat_channels(tx, group.id):
        raise invalid_argument_error(
            "to", Text("This group has no chat channel. Add one first, in the group’s settings.")
        )
    schedule = find_schedule(tx, group.id, audience)
    require_change(schedule.series if schedule else None, series)
    if schedule is None:
        schedule = schedules.add_schedule(tx, ctx.generate_key(), group.id, audience, ctx.now)
        schedule.period_end = get_personal_schedule(tx, group.id).period_end
    schedule.series = series
    due_at = get_next_occurrence(series, ctx.now, group.timezone, group.holidays, field="every") if series else None
    set_due_time(ctx, schedule, due_at)
    plan_local_digests(ctx, schedule, group)
    facts = {"to": audience.value, "every": series.recurrence.rule if series else "never"}
    if series and series.breaks:
        facts["series"] = series.serialize()
    actor = ctx.membership.participant_number
    audit.append_entry(tx, group.id, DigestAudit.SCHEDULED, ctx.now, actor=actor, facts=facts)
    return schedule


def advance_schedule(ctx: Context, schedule: DigestSchedule, group: GroupProfile) -> None:
    """Make a digest due at its next occurrence, unless it is turned off."""
    if schedule.series is not None:
        set_due_time(ctx, schedule, schedule.series.find_next(ctx.now, group.timezone, group.holidays))


def set_due_time(ctx: Context, schedule: DigestSchedule, due_at: datetime | None) -> None:
    """Set when a digest is next sent, and replace its job. None means never.

    The job of a private digest first runs a day earlier, for readers to the east of the group.
    """
    schedule.due_at = due_at
    schedules.SEND_DIGEST_JOB.cancel(ctx.tx, schedule)
    if due_at is None:
        return
    if schedule.audience is ScheduleAudience.COORDINATORS and due_at - MAX_CLOCK_DIFFERENCE > ctx.now:
        due_at -= MAX_CLOCK_DIFFERENCE
    schedules.SEND_DIGEST_JOB.schedule(ctx.tx, schedule, due_at, QueuePriority.NORMAL)


def plan_local_digests(ctx: Context, schedule: DigestSchedule, group: GroupProfile) -> None:
    """Wake the planner of each reader in another time zone when their next digests are due."""
    if schedule.series is None or schedule.audience is not ScheduleAudience.COORDINATORS:
        return
    for recipient in list_recipient_settings(ctx.tx, group.id):
        timezone = get_reader_timezone(ctx.tx, schedule, group, recipient.person_id, ctx.now)
        if timezone != group.timezone and (due_at := schedule.series.find_next(ctx.now, timezone, group.holidays)):
            planner_jobs.schedule_notification_planning(ctx.tx, recipient.person_id, due_at)


def send_awaited_issues(ctx: Context, person_id: PersonId, old_timezone: str) -> None:
    """Give a reader who has returned to a group's clock the issue that was still to come on their old one."""
    tx = ctx.tx
    for schedule, issue in subscriptions.list_issues_for_person(tx, person_id, ctx.now - MAX_CLOCK_DIFFERENCE):
        group = people.get_group(tx, schedule.group_id)
        was_awaited = move_local_time(issue.period_end, group.timezone, old_timezone) > ctx.now
        is_on_groups_clock = get_reader_timezone(tx, schedule, group, person_id, ctx.now) == group.timezone
        if was_awaited and is_on_groups_clock and not delivery_log.has_entry(tx, person_id, issue.key):
            entry = Notification(
                person_id=person_id,
                group_id=group.id,
                kind=NotificationKind.DIGEST,
                entity_key=issue.key,
                send_at=ctx.now,
                reason=DeliveryReason.SCHEDULED,
            )
            delivery_log.save_notification(tx, entry, ctx.now)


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
