"""The holidays, during which all of a group's series are paused."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import Block, ButtonRow
from bot.contracts.interactions import Reply
from bot.dates.series import (
    Breaks,
    list_remaining_breaks,
    merge_breaks,
    subtract_days,
)
from bot.dates.timezones import to_local_date
from bot.domain.audit_chain import AuditValue
from bot.domain.delivery_log import Speed
from bot.domain.notifications import MAX_HOLIDAY
from bot.errors import require_change
from bot.framework.events import GroupHolidayChanged
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.parse.series import parse_breaks, remove_breaks, require_break_limit
from bot.rendering.phrases import join_lines
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.community.groups.commands import PauseGroup, ResumeGroup
from commands.community.groups.holidays import (
    HOLIDAYS_CHANGED_MESSAGE,
    format_change,
    format_holidays,
    list_holidays,
    make_removal_buttons,
    schedule_reminder,
)
from storage.account import change_notices
from storage.audit import append_entry
from storage.audit_kinds import GroupAudit
from storage.engine import outbox
from storage.groups import groups
from storage.members import people

router = CommandRouter()

SHORT_NOTICE_DAYS = 7
"""A change this close is sent at once, or a weekly reader would hear of it after the holiday."""


@frozen
class HolidayChange:
    """What Undo needs to restore a group's holidays."""

    before: Breaks
    after: Breaks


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
    holidays = merge_breaks([*group.holidays, *parse_breaks(ctx, command.days, group.timezone, field="days")])
    require_break_limit(list_remaining_breaks(holidays, today), field="days")
    return _set_holidays(ctx, holidays)


@router.command()
def resume_group(ctx: Context, command: ResumeGroup) -> Reply:
    """Take days out of the group's holidays, or else remove the current or next one. A series' own breaks stay."""
    group = ctx.group
    return _set_holidays(ctx, remove_breaks(ctx, group.holidays, command.days, group.timezone, field="days"))


def _set_holidays(ctx: Context, holidays: Breaks) -> Reply:
    before = ctx.group.holidays
    require_change(before, holidays, format_holidays(list_holidays(ctx)))
    added = subtract_days(holidays, *before)
    days = added or subtract_days(before, *holidays)
    # Old holidays are forgotten. A recent one still counts towards the time for which notifications may wait.
    horizon = to_local_date(ctx.now, ctx.group.timezone) - 2 * MAX_HOLIDAY
    before = list_remaining_breaks(before, horizon)
    holidays = list_remaining_breaks(holidays, horizon)
    groups.get_group_row(ctx.tx, ctx.group.id).holidays = holidays
    facts: dict[str, AuditValue] = {
        "setting": "holiday",
        "value": "added" if added else "removed",
        "days": [period.serialize() for period in days],
    }
    actor = ctx.membership.participant_number
    seq = append_entry(ctx.tx, ctx.group.id, GroupAudit.SETTING_CHANGED, ctx.now, actor=actor, facts=facts)
    ctx = replace(ctx, group_or_none=replace(ctx.group, holidays=holidays))
    reports = ctx.emit_event(GroupHolidayChanged())
    schedule_reminder(ctx, ctx.group)

    lines = [*format_change(ctx, ctx.group, days, is_added=bool(added), has_titles=True), *reports]
    if added:
        lines.append(Text("Notifications wait for up to 14 days, unless a deadline comes first."))
    if list_holidays(ctx) != days:
        lines.append(format_holidays(list_holidays(ctx)))
    delivery = _announce_holiday(ctx, seq, days, is_added=bool(added))
    buttons = [*make_undo_buttons(ctx, PauseGroup, HolidayChange(before, holidays)), *make_removal_buttons(ctx)]
    return Reply.from_parts(*lines, *delivery, ButtonRow(buttons))


def _announce_holiday(ctx: Context, seq: int, days: Breaks, *, is_added: bool) -> tuple[Block, ...]:
    """Tell the channels and the members without a chat, and say when those members hear of it."""
    group = ctx.group
    for channel in groups.list_channel_addresses(ctx.tx, group.id):
        outbox.enqueue_message(ctx.tx, HOLIDAYS_CHANGED_MESSAGE, f"{group.id}/{seq}", channel, ctx.now)
    today = to_local_date(ctx.now, group.timezone)
    is_soon = any((period.first - today).days <= SHORT_NOTICE_DAYS for period in days + list_holidays(ctx))
    speed = Speed.AT_ONCE if is_soon else Speed.DAILY
    person_ids = people.list_email_only_person_ids(ctx.tx, group.id)
    headline = join_lines(*format_change(ctx, group, days, is_added=is_added, has_titles=False))
    change_notices.add_change_notice(ctx, seq, group.name, person_ids, headline=serialize_text(headline), speed=speed)
    return forecast.make_forecast(ctx, person_ids, speed, ignores_holiday=is_soon).render()
