"""Taking an erased member's time zone out of the action items that follow it."""

from dataclasses import replace

from bot.dates.recurrence import Recurrence
from bot.dates.series import Series
from bot.dates.timezones import get_timezone, is_end_of_day, move_local_time
from bot.ids import ParticipantNumber
from commands.action_items.services import recording
from commands.common.context import Context
from storage.account import notifications
from storage.action_items import action_items
from storage.action_items.tables import ActionItem
from storage.members import people


def forget_timezone(ctx: Context, participant: ParticipantNumber) -> None:
    """Move the due days that end in a participant's time zone to the same days in the group's.

    An item stays as it is if another of its assignees lives in that zone. A time of day does not move.
    """
    for item in action_items.list_with_own_timezone(ctx.tx, ctx.group.id, participant):
        series = item.series
        timezone = (series and series.recurrence.parsed_rule.timezone) or item.due_timezone
        if not timezone or timezone in (ctx.group.timezone, *_list_other_timezones(ctx, item, participant)):
            continue
        item.sqlmodel_update(item.get_due_day_in(ctx.group.timezone))
        if series is not None and not series.follows_timezone:
            _move_series(item, series, timezone, ctx.group.timezone)
        recording.reschedule_reminders_and_refresh_card(ctx, item)


def _list_other_timezones(ctx: Context, item: ActionItem, participant: ParticipantNumber) -> list[str]:
    others = set(item.assignee_numbers) - {participant}
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, item.group_id, others)
    return [person.timezone for person_id in person_ids if (person := people.find_person(ctx.tx, person_id))]


def _move_series(item: ActionItem, series: Series, old_timezone: str, timezone: str) -> None:
    """Let a series follow the group's zone. It keeps its days and, if it falls on them there too, its instants."""
    assert item.occurrence_at is not None
    rule = replace(series.recurrence.parsed_rule, timezone="")
    local = item.occurrence_at.astimezone(get_timezone(timezone))
    if is_end_of_day(item.occurrence_at, old_timezone) or local.date() != series.get_day(item.occurrence_at, timezone):
        item.occurrence_at = move_local_time(item.occurrence_at, old_timezone, timezone)
    else:
        rule = replace(rule, hours=(local.hour,), minute=local.minute)
    item.series = replace(series, recurrence=Recurrence(rule.serialize()))
