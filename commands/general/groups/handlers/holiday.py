"""The holiday, during which all of a group's series are paused."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import render_button_row
from bot.dates.series import (
    Breaks,
    describe_breaks,
    list_remaining_breaks,
    merge_breaks,
    subtract_days,
)
from bot.dates.timezones import to_local_date
from bot.errors import require_change
from bot.framework.events import GroupHolidayChanged
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.models.notifications import MAX_HOLIDAY
from bot.parse.series import parse_pause, remove_breaks, require_break_limit
from commands.context import Context
from commands.general.groups.commands import PauseGroup, ResumeGroup
from storage.audit import append_entry
from storage.audit_kinds import GroupAudit
from storage.groups import groups

router = CommandRouter()


@frozen
class HolidayChange:
    """What Undo needs to restore a group's holidays."""

    before: Breaks
    after: Breaks


def list_holidays(ctx: Context) -> Breaks:
    """List the group's holidays that are not over."""
    return list_remaining_breaks(ctx.group.holidays, to_local_date(ctx.now, ctx.group.timezone))


def format_holidays(holidays: Breaks) -> Text:
    """Say whether and when the group's series are paused."""
    if not holidays:
        return Text("The group has no holiday pause. Every series follows its own schedule.")
    return Text("Everything that repeats in the group is paused {period}.", period=describe_breaks(holidays))


def undo_holiday_change(ctx: Context, saved: HolidayChange) -> Reply:
    """Restore the previous holidays, or raise `CommandError` if they have been changed again."""
    if ctx.group.holidays != saved.after:
        raise undo_conflict_error()
    return _set_holidays(ctx, saved.before)


@router.command(undo=undo_holiday_change)
def pause_group(ctx: Context, command: PauseGroup) -> Reply:
    """Add a holiday to those of the group.

    Raises:
        CommandError: The days are invalid or have passed, or the group has too many holidays.
    """
    group = ctx.group
    today = to_local_date(ctx.now, group.timezone)
    holidays = merge_breaks([*group.holidays, parse_pause(ctx, command.days, group.timezone, field="days")])
    require_break_limit(list_remaining_breaks(holidays, today), field="days")
    return _set_holidays(ctx, holidays)


@router.command()
def resume_group(ctx: Context, command: ResumeGroup) -> Reply:
    """Take days out of the group's holidays, or else remove the current or next one. A series' own breaks stay."""
    group = ctx.group
    if command.days:
        return _set_holidays(ctx, remove_breaks(ctx, group.holidays, command.days, group.timezone, field="days"))
    return _set_holidays(ctx, subtract_days(group.holidays, *list_holidays(ctx)[:1]))


def _set_holidays(ctx: Context, holidays: Breaks) -> Reply:
    before = ctx.group.holidays
    require_change(before, holidays, format_holidays(list_holidays(ctx)))
    # A recent holiday still counts towards the time for which notifications may wait.
    holidays = list_remaining_breaks(holidays, to_local_date(ctx.now, ctx.group.timezone) - 2 * MAX_HOLIDAY)
    groups.get_group_row(ctx.tx, ctx.group.id).holidays = holidays
    facts = {"setting": "holiday", "value": ", ".join(days.serialize() for days in holidays)}
    actor = ctx.membership.participant_number
    append_entry(ctx.tx, ctx.group.id, GroupAudit.SETTING_CHANGED, ctx.now, actor=actor, facts=facts)
    ctx = replace(ctx, group_or_none=replace(ctx.group, holidays=holidays))
    lines = [format_holidays(list_holidays(ctx)), *ctx.emit_event(GroupHolidayChanged())]
    return Reply.from_parts(
        *lines, *render_button_row(make_undo_buttons(ctx, PauseGroup, HolidayChange(before, holidays)))
    )
