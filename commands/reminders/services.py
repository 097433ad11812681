"""Adding and changing reminders. Each change checks its quota, reschedules the job, and is logged if it is public."""

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Final

from bot.dates import DayBoundary
from bot.dates.parser import parse_datetime
from bot.dates.predicates import is_time_only
from bot.dates.recurrence import Recurrence
from bot.dates.rule_changes import RuleChange
from bot.dates.series import DayRange, Series
from bot.dates.series_phrase import SeriesPhrase
from bot.dates.timezones import get_timezone, to_local_date
from bot.domain.delivery_log import DeliveryReason, NotificationKind
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.i18n import Code, ShortDateTime, Text
from bot.parse.schedule import ParsedSchedule, parse_schedule
from bot.parse.series import (
    add_breaks,
    change_time_of_day,
    edit_series,
    get_next_occurrence,
    is_on_page,
    make_series,
    move_with_later_dates,
)
from bot.rendering.reply_json import serialize_text
from commands.common import moderation
from commands.common.context import Context
from commands.reminders import domain, permissions
from commands.reminders.commands import AddReminder, EditReminder, Repeat
from commands.reminders.domain import Audience
from commands.reminders.selectors import audiences, occurrences
from storage import audit, reminders
from storage.account import change_notices, delivery_log, notifications
from storage.account.delivery_log import Notification
from storage.audit_kinds import ReminderAudit
from storage.db.base import copy_row
from storage.db.short_ids import allocate_number
from storage.engine.scheduled_jobs import JobType
from storage.groups import groups
from storage.members.memberships import list_coordinators, list_participants
from storage.reminders import AudienceKind, Reminder, ReminderSnapshot
from storage.session import UnitOfWork

MAX_SNOOZE_DURATION = timedelta(days=366)
"""The longest time for which a reminder can be snoozed."""
FIRE_REMINDER_JOB: Final = JobType[Reminder]("reminder due", "reminder")


def add_reminder(ctx: Context, command: AddReminder) -> Reminder:
    """Store and schedule a reminder.

    Raises:
        CommandError: The caller lacks permission or quota, or the schedule is invalid.
    """
    timezone = ctx.group.timezone if command.to.kind is AudienceKind.GROUP else ctx.locale.timezone
    schedule = parse_schedule(ctx, command.when, timezone)
    if command.repeat is not Repeat.NEVER:
        if schedule.series is not None:
            raise invalid_argument_error("repeat", Text("Two schedules were given. Remove one of them."))
        schedule = parse_schedule(ctx, _format_repetition(ctx, schedule, command.repeat, timezone), timezone)
    reminder = Reminder(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=allocate_number(ctx.tx, ctx.group.id, "reminder"),
        author_number=ctx.membership.participant_number,
        text=command.text,
        message_url=ctx.request.platform_info.permalink or None,
        series=schedule.series,
        timezone=timezone,
        due_at=schedule.due_at,
    )
    _set_audience(ctx, reminder, command.to)
    _follow_owners_timezone(ctx, reminder)
    _authorize_alert(ctx, reminder)
    permissions.require_reminder_quota(ctx)
    permissions.require_can_remind_audience(ctx, reminder)
    if not reminder.is_personal and schedule.series is not None:
        permissions.require_at_most_daily(schedule.series)
        reminder.due_at = get_next_occurrence(schedule.series, ctx.now, timezone, ctx.group.holidays, field="when")

    ctx.tx.save(reminder)
    schedule_reminder(ctx, reminder)
    if reminder.is_for_others:
        update_recipients(ctx, reminder)
        audit.log_event(ctx, ReminderAudit.ADDRESSED, reminder)
    elif reminder.is_for_group:
        log_group_reminder(ctx, ReminderAudit.ADDED, reminder)
    return reminder


def _format_repetition(ctx: Context, once: ParsedSchedule, repeat: Repeat, timezone: str) -> str:
    """Spell out a series that begins at a single time. If that names a city, its days and its clock apply.

    So do the caller's, if it is another day for the group, whose working days and months would then not match.
    """
    locale = ctx.locale
    used = parse_datetime(
        once.text, now=ctx.now, timezone=locale.timezone, language=locale.language, boundary=DayBoundary.START
    ).timezone
    named = used if used != locale.timezone and "/" in used else ""  # A picker's time comes in UTC.
    is_other_day = to_local_date(once.due_at, locale.timezone) != to_local_date(once.due_at, timezone)
    if is_other_day and repeat in (Repeat.WEEKDAYS, Repeat.MONTHLY):
        named = named or locale.timezone
    first = once.due_at.astimezone(get_timezone(named or timezone))
    return f"{repeat} at {first:%H:%M} {named} starting {first:%Y-%m-%d}"


def schedule_reminder(ctx: Context, reminder: Reminder) -> None:
    """Schedule the job for `reminder.due_at`, replacing any earlier one, and update the delivery log.

    Call this after every change of the due time. If the due time is None, the job is only cancelled.
    """
    tx = ctx.tx
    FIRE_REMINDER_JOB.cancel(tx, reminder)
    if reminder.due_at is not None:
        FIRE_REMINDER_JOB.schedule(tx, reminder, reminder.due_at)
    held = delivery_log.find_held_notification(tx, reminder.key)
    if reminder.due_at is not None and not reminder.is_for_others:  # The planner logs it for each recipient.
        entry = make_log_entry(tx, reminder, reminder.due_at)
        delivery_log.save_notification(tx, replace(entry, id=held.id if held else None), ctx.now)
    elif held is not None:
        delivery_log.save_notification(tx, held.as_dropped(DeliveryReason.NOT_NEEDED), ctx.now)


def make_log_entry(tx: UnitOfWork, reminder: Reminder, due_at: datetime) -> Notification:
    """Return the delivery log's entry for a reminder that is held until `due_at`."""
    return Notification(
        person_id=notifications.find_participant_person_id(tx, reminder.group_id, reminder.author_number),
        group_id=reminder.group_id,
        kind=NotificationKind.REQUESTED,
        entity_key=reminder.key,
        short_id=reminder.short_id,
        send_at=due_at,
        reason=DeliveryReason.SCHEDULED,
    )


def _set_audience(ctx: Context, reminder: Reminder, audience: Audience) -> None:
    reminder.audience = audience.kind
    reminder.addressees = list_participants(ctx.tx, reminder.group_id, audience.addressee_numbers)
    reminder.stakeholder_id = audience.stakeholder_id
    reminder.rotation_id = audience.rotation_id
    reminder.alert = audience.alert


def _authorize_alert(ctx: Context, reminder: Reminder) -> None:
    """Let a reminder alert the caller's channel if they may, and otherwise none.

    Call this whenever somebody chooses its text, time or audience, so that nobody borrows its author's permission.
    """
    address = ctx.request.channel.without_thread
    is_allowed = (
        reminder.alert is not None
        and ctx.request.platform_info.can_alert_channel
        and address in groups.list_channel_addresses(ctx.tx, reminder.group_id)
    )
    reminder.alert_address = address if is_allowed else None


def update_recipients(ctx: Context, reminder: Reminder) -> None:
    """Store whom a reminder is addressed to now, so that they can see and stop it."""
    members = audiences.list_members(ctx.tx, reminder, ctx.now)
    reminders.set_recipients(reminder, {member.participant_number for member in members})


def edit_reminder(ctx: Context, command: EditReminder) -> None:
    """Change the given values of a reminder. The others stay, and so do a snooze and what was done in advance.

    Raises:
        CommandError: The caller lacks permission, the schedule is invalid, or the reminder would never be sent.
    """
    reminder = command.reminder
    if reminder.due_at is None:  # Restarting a reminder counts like adding one.
        permissions.require_reminder_quota(ctx)
    before = ReminderSnapshot.model_validate(reminder)
    edited = _make_edited_copy(ctx, command)
    _authorize_alert(ctx, edited)
    after = ReminderSnapshot.model_validate(edited)
    require_change(before, after)
    is_readdressed = command.to is not None and not command.to.is_audience_of(reminder)
    if is_readdressed:
        permissions.require_can_change_audience(ctx, reminder)
    if is_readdressed or before.due_at is None or (edited.is_for_others and after.due_at != before.due_at):
        _spend_audience_quota(ctx, edited)

    # The last date of a series for others may still be on its way to them, or waiting for their Done.
    is_moved = before.series is None or (reminder.is_personal and occurrences.is_new_time(ctx, command))
    after.apply_to(ctx.tx, reminder)
    if is_moved and after.due_at != before.due_at:  # It is no longer due, but upcoming.
        reminder.fired_at = None
    update_recipients(ctx, reminder)
    _save_change(ctx, reminder, before)


def _make_edited_copy(ctx: Context, command: EditReminder) -> Reminder:
    """Validate an edit by applying it to a copy that is never saved."""
    original = command.reminder
    edited = copy_row(original)
    edited.addressees = list(original.addressees)
    edited.text = command.text or original.text
    if command.to is not None:
        _set_audience(ctx, edited, command.to)
    is_new_time = occurrences.is_new_time(ctx, command)
    if command.ends_series:
        if is_new_time:
            edited.due_at = occurrences.parse_new_time(ctx, edited, command.new_time).due_at
            edited.snoozed_until = edited.completed_until = None
        edited.series = None
        command = replace(command, every=None)
    elif is_new_time:
        _apply_schedule(ctx, edited, command.when, moves_series=command.series)
    if isinstance(command.every, SeriesPhrase) and edited.series is None:
        edited.series = make_series(ctx, command.every, edited.timezone, field="every")

    if edited.series is not None:
        edited.series = edit_series(ctx, edited.series, command, edited.timezone)
        if original.series is not None:
            domain.keep_date_completed(edited, RuleChange(original.series, edited.series, edited.timezone), ctx.now)
        if not edited.is_personal:
            permissions.require_at_most_daily(edited.series)
        if (edited.series, edited.is_personal) != (original.series, original.is_personal):
            edited.due_at = domain.find_next_due_time(edited, ctx.group, ctx.now)
    elif command.edited_series_fields:
        example = Code(Text("every tuesday"))
        text = Text(
            "This reminder does not repeat. Change its date to a schedule first, such as {example}.", example=example
        )
        raise invalid_argument_error(command.edited_series_fields[0], text)
    if original.due_at is None and edited.due_at is None and ctx.is_edit_form and not is_new_time:
        # The form still shows the date that the reminder had, which may well lie ahead.
        raise invalid_argument_error("when", Text("This reminder has already ended."))
    if edited.due_at is None:
        raise invalid_argument_error("when", Text("This reminder would not be sent again. Enter a later date."))
    return edited


def _apply_schedule(ctx: Context, reminder: Reminder, text: str, *, moves_series: bool | None) -> None:
    """Apply a new time or recurrence. A single time never ends a series.

    Args:
        moves_series: Whether later dates follow a single time. With None, they follow only a time of day.

    Raises:
        CommandError: The text is invalid, or the series cannot move that way.
    """
    series = reminder.series
    if series is None:
        reminder.timezone = ctx.group.timezone if reminder.is_for_group else ctx.locale.timezone
    elif is_time_only(text) and moves_series is not False and _is_on_callers_clock(ctx, series, reminder):
        reminder.series = change_time_of_day(series, text, field="when")
        return
    schedule = occurrences.parse_new_time(ctx, reminder, text)
    if series is None:
        reminder.series = schedule.series
        reminder.due_at = schedule.due_at
        reminder.snoozed_until = reminder.completed_until = None
    elif schedule.series is not None:
        reminder.series = schedule.series
    elif moves_series or (moves_series is None and is_time_only(text)):
        old = reminder.due_at or ctx.now
        reminder.series = move_with_later_dates(series, old, schedule.due_at, reminder.timezone, ctx.now, field="when")
        reminder.due_at = schedule.due_at
        reminder.snoozed_until = reminder.completed_until = None
    else:
        _move_next_date(ctx, reminder, series, schedule.due_at)
    if schedule.series is not None:
        _follow_owners_timezone(ctx, reminder)


def _is_on_callers_clock(ctx: Context, series: Series, reminder: Reminder) -> bool:
    return (series.recurrence.parsed_rule.timezone or reminder.timezone) == ctx.locale.timezone


def _move_next_date(ctx: Context, reminder: Reminder, series: Series, due_at: datetime) -> None:
    """Replace the next occurrence by a snooze. That is silent until its end, so it must not pass the following one."""
    following = occurrences.find_following(ctx, reminder)
    if following is not None and due_at >= following:
        text = Text(
            "This reminder is sent again {time}. Choose an earlier time, or move the later ones too.",
            time=ShortDateTime(following),
        )
        raise invalid_argument_error("when", text, offers_edit=True)
    if reminder.due_at is not None and reminder.due_at != reminder.snoozed_until:
        reminder.completed_until = series.get_period_end(reminder.due_at, reminder.timezone)
    elif reminder.due_at is not None:
        reminder.completed_until = max(reminder.due_at, reminder.completed_until or ctx.now)
    reminder.snoozed_until = reminder.due_at = due_at


def _omit_next_date(ctx: Context, reminder: Reminder) -> None:
    """Leave out the next occurrence of a series, or raise `CommandError` if it has too many breaks."""
    series = reminder.series
    due_at = reminder.due_at
    assert series is not None
    assert due_at is not None
    timezone = reminder.timezone
    if due_at == reminder.snoozed_until or series.get_period_end(due_at, timezone) == due_at:  # Its day has others.
        reminder.completed_until = max(due_at, reminder.completed_until or due_at)
    else:
        day = series.get_day(due_at, timezone)
        reminder.series = add_breaks(series, [DayRange(day, day)], series.get_day(ctx.now, timezone), field="series")
    reminder.snoozed_until = None
    reminder.due_at = domain.find_next_due_time(reminder, ctx.group, due_at)


def _follow_owners_timezone(ctx: Context, reminder: Reminder) -> None:
    """Take the owner's zone out of the rule that a page has given a personal reminder, so that it moves with them.

    A page names the zone whoever is reminded, because the audience is chosen in the same form.
    """
    series = reminder.series
    if series is None or not (is_on_page(ctx) and reminder.is_personal):
        return
    rule = series.recurrence.parsed_rule
    if rule.timezone == ctx.locale.timezone:
        reminder.timezone = rule.timezone
        reminder.series = replace(series, recurrence=Recurrence(replace(rule, timezone="").serialize()))


def snooze_reminder(ctx: Context, reminder: Reminder, until: datetime) -> None:
    """Silence a reminder until a given time, and send it then.

    Raises:
        CommandError: The time is not within the next year, or the caller's quota is used up.
    """
    if not ctx.now < until <= ctx.now + MAX_SNOOZE_DURATION:
        raise invalid_argument_error("until", Text("Choose a time within the next year."))
    require_change(reminder.snooze_from, until)
    if reminder.is_for_others or reminder.due_at is None:
        _spend_audience_quota(ctx, reminder)
    before = ReminderSnapshot.model_validate(reminder)
    domain.mark_snoozed(reminder, until)
    _authorize_alert(ctx, reminder)
    _save_change(ctx, reminder, before)


def complete_reminder(ctx: Context, reminder: Reminder, *, was_sent: bool) -> None:
    """Mark one occurrence as done. If it had been sent, the due time stays."""
    before = ReminderSnapshot.model_validate(reminder)
    domain.mark_completed(
        reminder, ctx.group, ctx.now, was_sent=was_sent or domain.was_sent_recently(reminder, ctx.now)
    )
    if reminder.due_at != before.due_at:
        _save_change(ctx, reminder, before)


def cancel_reminder(ctx: Context, reminder: Reminder, reason: str) -> None:
    """End a reminder for everybody. The reason is recorded if the caller is not its author."""
    if reminder.author_number != ctx.membership.participant_number:
        _cancel_as_facilitator(ctx, reminder, reason)
        return
    before = ReminderSnapshot.model_validate(reminder)
    domain.mark_cancelled(reminder)
    _save_change(ctx, reminder, before)


def skip_next_date(ctx: Context, reminder: Reminder, reason: str) -> None:
    """Cancel one occurrence of a series that has a later one. Its author hears the reason that someone else gives."""
    before = ReminderSnapshot.model_validate(reminder)
    _omit_next_date(ctx, reminder)
    _save_change(ctx, reminder, before, "" if reminder.author_number == ctx.membership.participant_number else reason)


def cancel_automatically(ctx: Context, reminder: Reminder, headline: Text) -> int:
    """End a reminder by a rule, and return the audit entry's number. Coordinators get `headline` if it repeats."""
    seq = audit.log_event(ctx, ReminderAudit.CANCELLED, reminder, actor=None)
    if reminder.series is not None:
        person_ids = [member.person_id for member in list_coordinators(ctx.tx, reminder.group_id)]
        change_notices.add_change_notice(
            ctx, seq, reminder.short_id, person_ids, headline=serialize_text(headline), includes_caller=True
        )
    domain.mark_cancelled(reminder)
    schedule_reminder(ctx, reminder)
    return seq


def _spend_audience_quota(ctx: Context, reminder: Reminder) -> None:
    """Treat a change that can cause a further message like a new reminder."""
    permissions.require_can_remind_audience(ctx, reminder)
    if reminder.is_for_others:
        audit.log_event(ctx, ReminderAudit.ADDRESSED, reminder)


def _save_change(ctx: Context, reminder: Reminder, before: ReminderSnapshot, reason: str = "") -> None:
    """Reschedule a changed reminder, log the change, and tell its author if somebody else made it."""
    schedule_reminder(ctx, reminder)
    seq = _log_change(ctx, reminder, before, reason)
    if seq is not None:
        authors = notifications.list_person_ids_for_participants(ctx.tx, reminder.group_id, [reminder.author_number])
        change_notices.add_change_notice(ctx, seq, reminder.text, authors)


def _cancel_as_facilitator(ctx: Context, reminder: Reminder, reason: str) -> None:
    """Cancel somebody else's reminder on the record. It also leaves all inboxes."""
    if reminder.due_at is None and reminder.fired_at is None:
        raise CommandError(Text("This reminder has already ended."))
    domain.mark_cancelled(reminder)
    schedule_reminder(ctx, reminder)
    facts = audit.make_affected_facts(ctx, [reminder.author_number])
    moderation.record_hiding(
        ctx,
        ReminderAudit.CANCELLED,
        reminder,
        facts,
        author_number=reminder.author_number,
        title=reminder.text,
        reason=reason,
    )


def log_group_reminder(ctx: Context, kind: ReminderAudit, reminder: Reminder, reason: str = "") -> int:
    """Write an audit entry about a group reminder, and return its sequence number."""
    return audit.log_event(ctx, kind, reminder, audit.make_affected_facts(ctx, [reminder.author_number]), ruling=reason)


def _log_change(ctx: Context, reminder: Reminder, before: ReminderSnapshot, reason: str) -> int | None:
    """Log what a change means for the whole group. Other reminders are private, and return None."""
    was_upcoming = before.audience is AudienceKind.GROUP and before.due_at is not None
    if reminder.is_for_group and reminder.due_at is not None:
        return log_group_reminder(ctx, ReminderAudit.EDITED if was_upcoming else ReminderAudit.ADDED, reminder, reason)
    return log_group_reminder(ctx, ReminderAudit.CANCELLED, reminder) if was_upcoming else None
