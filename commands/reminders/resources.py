"""The queries that serve reminders to pages and to the API."""

from collections.abc import Iterator
from datetime import timedelta
from functools import partial

from bot.blocks import Button, ButtonStyle
from bot.domain.schemas import PAGE_SIZE, Action, CursorPage, Filters, make_series_details
from bot.framework.calls import button_for
from bot.framework.permissions import list_allowed_actions, list_unavailable_actions
from bot.framework.resources import Mutation, Query
from bot.i18n import Text
from commands.common.context import Context
from commands.reminders import commands, permissions, schemas, views
from commands.reminders.selectors import finding
from storage import reminders
from storage.members.references import get_person_refs

MAX_REMINDERS_IN_SCHEDULE = 200
DUE_DISPLAY_PERIOD = timedelta(weeks=1)
"""How long the schedule shows a reminder that was sent and is not done."""


def list_reminders(ctx: Context, command: commands.ListReminders, filters: Filters) -> CursorPage[schemas.Reminder]:
    """List the group's upcoming reminders and those by or for the caller, newest first."""
    rows = reminders.list_newest_upcoming(
        ctx.tx, ctx.group.id, ctx.membership.participant_number, filters.cursor, PAGE_SIZE + 1
    )
    return CursorPage[schemas.Reminder].from_items(
        [_to_schema(ctx, row) for row in rows], lambda item: item.id.removeprefix("N-"), PAGE_SIZE
    )


def get_reminder(ctx: Context, command: commands.ListReminders, key: schemas.ReminderKey) -> schemas.Reminder:
    """Get a reminder. Other members' personal reminders are not found."""
    return _to_schema(ctx, finding.get_reminder(ctx, key.reminder, is_key=False))


def get_reminder_schedule(
    ctx: Context, command: commands.ListReminders, filters: schemas.ReminderScheduleFilters
) -> schemas.ReminderSchedule:
    """Get the caller's due and upcoming reminders. Other members' personal reminders are never included."""
    participant = ctx.membership.participant_number
    due = {row.id: row for row in reminders.list_due(ctx.tx, ctx.group.id, participant, ctx.now - DUE_DISPLAY_PERIOD)}
    upcoming = reminders.list_upcoming(ctx.tx, ctx.group.id, participant, MAX_REMINDERS_IN_SCHEDULE + 1)
    rows = [*due.values(), *(row for row in upcoming[:MAX_REMINDERS_IN_SCHEDULE] if row.id not in due)]
    by_view: dict[schemas.ScheduleView, list[reminders.Reminder]] = {
        "all": rows,
        "mine": [row for row in rows if not row.is_for_group],
        "group": [row for row in rows if row.is_for_group],
        "repeating": [row for row in rows if row.series],
    }
    authors = get_person_refs(ctx, {row.author_number for row in rows})
    forms = list_allowed_actions(ctx, [button_for(Text("New reminder"), commands.AddReminder)])
    return schemas.ReminderSchedule(
        items=[
            schemas.ScheduledReminder(
                **dict(_to_schema(ctx, row)),
                author=authors[row.author_number],
                sent_at=row.fired_at if row.id in due else None,
                recurrence_label=ctx.localize(views.format_schedule(row, ctx.now)) if row.series else None,
                responses=list_allowed_actions(ctx, _list_response_buttons(row)) if row.id in due else [],
                actions=_list_actions(ctx, row) if row.due_at else [],
            )
            for row in by_view[filters.view]
        ],
        counts={view: len(listed) for view, listed in by_view.items()},
        is_complete=len(upcoming) <= MAX_REMINDERS_IN_SCHEDULE,
        form=forms[0] if forms else None,
    )


def _list_response_buttons(row: reminders.Reminder) -> Iterator[Button]:
    if row.is_personal:
        yield button_for(Text("Snooze"), partial(commands.SnoozeReminder, reminder=row), row.group_id)
        yield button_for(
            Text("Mark as done"), partial(commands.CompleteReminder, reminder=row, sent=True), row.group_id
        )
    else:
        yield button_for(Text("Mark as done"), partial(commands.DismissReminder, reminder=row), row.group_id)


def _list_actions(ctx: Context, row: reminders.Reminder) -> list[Action]:
    actions = list_allowed_actions(ctx, _list_buttons(ctx, row))
    return actions + list_unavailable_actions(ctx, row, [commands.EditReminder], actions)


def _list_buttons(ctx: Context, row: reminders.Reminder) -> Iterator[Button]:
    if permissions.can_edit(ctx, row):
        yield views.make_edit_button(row)
        yield button_for(Text("Snooze"), partial(commands.SnoozeReminder, reminder=row), row.group_id)
        yield button_for(
            Text("Stop"), partial(commands.CancelReminder, reminder=row), row.group_id, style=ButtonStyle.DANGER
        )
    else:
        yield from views.make_recipient_buttons(row, can_cancel=permissions.can_cancel(ctx, row))


def _to_schema(ctx: Context, row: reminders.Reminder) -> schemas.Reminder:
    return schemas.Reminder(
        id=row.short_id,
        text=row.text,
        message_url=row.message_url,
        is_for_group=row.is_for_group,
        recipients=ctx.localize(views.describe_recipients(row)) if row.is_for_others else None,
        series=make_series_details(row.series) if row.series else None,
        timezone=row.timezone,
        due_at=row.due_at,
    )


RESOURCES = (
    Query("reminders", commands.ListReminders, list_reminders, Filters),
    Query("reminders/schedule", commands.ListReminders, get_reminder_schedule, schemas.ReminderScheduleFilters),
    Query("reminders/{reminder}", commands.ListReminders, get_reminder, schemas.ReminderKey),
    Mutation("reminders", commands.AddReminder, returns="reminders/{reminder}"),
    Mutation("reminders/{reminder}/edit", commands.EditReminder, returns="reminders/{reminder}"),
    Mutation("reminders/{reminder}/snooze", commands.SnoozeReminder, returns="reminders/{reminder}"),
    Mutation("reminders/{reminder}/done", commands.CompleteReminder, returns="reminders/{reminder}"),
    Mutation("reminders/{reminder}/dismiss", commands.DismissReminder, returns="reminders/{reminder}"),
    Mutation("reminders/{reminder}/mute", commands.MuteReminder, returns="reminders/{reminder}"),
    Mutation("reminders/{reminder}/cancel", commands.CancelReminder, returns="reminders/{reminder}"),
)
