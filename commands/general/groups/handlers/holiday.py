"""The holiday, during which all of a group's series are paused."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import Paragraph, render_button_row
from bot.dates.series import DayRange
from bot.dates.timezones import to_local_date
from bot.errors import require_change
from bot.framework.calls import button_for
from bot.framework.events import GroupHolidayChanged
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.parse.series import parse_pause
from commands.context import Context
from commands.general.groups.commands import PauseGroup, ResumeGroup
from storage.audit import append_entry
from storage.audit_kinds import GroupAudit
from storage.groups import groups

router = CommandRouter()


@frozen
class HolidayChange:
    """What Undo needs to restore a holiday."""

    before: DayRange | None
    after: DayRange | None


def find_holiday(ctx: Context) -> DayRange | None:
    """Return the group's holiday, unless it is over."""
    holiday = ctx.group.holiday
    return holiday if holiday and holiday.last >= to_local_date(ctx.now, ctx.group.timezone) else None


def format_holiday(holiday: DayRange | None) -> Text:
    """Say whether and when the group's series are paused."""
    if holiday is None:
        return Text("The group has no holiday pause. Every series follows its own schedule.")
    return Text(
        "The group’s rotations and its repeating reminders, polls and meetings are paused {period}.",
        period=holiday.describe(),
    )


def undo_holiday_change(ctx: Context, saved: HolidayChange) -> Reply:
    """Restore the previous holiday, or raise `CommandError` if it has been changed again."""
    if ctx.group.holiday != saved.after:
        raise undo_conflict_error()
    return _set_holiday(ctx, saved.before)


@router.command(undo=undo_holiday_change)
def pause_group(ctx: Context, command: PauseGroup) -> Reply:
    """Set the group's holiday, in place of any other.

    Raises:
        CommandError: The days are invalid or have passed.
    """
    return _set_holiday(ctx, parse_pause(ctx, command.days, ctx.group.timezone, field="days"))


@router.command()
def resume_group(ctx: Context, command: ResumeGroup) -> Reply:
    """End or call off the group's holiday. A series' own pause continues."""
    return _set_holiday(ctx, None)


def _set_holiday(ctx: Context, holiday: DayRange | None) -> Reply:
    before = find_holiday(ctx)
    require_change(before, holiday, format_holiday(holiday))
    groups.get_group_row(ctx.tx, ctx.group.id).holiday = holiday
    facts = {"setting": "holiday", "value": holiday.serialize() if holiday else ""}
    actor = ctx.membership.participant_number
    append_entry(ctx.tx, ctx.group.id, GroupAudit.SETTING_CHANGED, ctx.now, actor=actor, facts=facts)
    ctx = replace(ctx, group_or_none=replace(ctx.group, holiday=holiday))
    lines = [format_holiday(holiday), *ctx.emit_event(GroupHolidayChanged())]

    buttons = make_undo_buttons(ctx, PauseGroup, HolidayChange(before, holiday))
    if holiday is not None:
        if before is not None:
            lines.append(Text("This replaces the pause {period}.", period=before.describe()))
        lines.append(Text("Personal reminders, open polls, due dates and digests are not affected."))
        lines.append(Text("Notifications wait for up to 14 days, unless a deadline comes first."))
        buttons += (button_for(Text("End the pause"), ResumeGroup, ctx.group.id),)
    paragraphs = tuple(map(Paragraph, lines))
    return Reply((*paragraphs, *render_button_row(buttons)))
