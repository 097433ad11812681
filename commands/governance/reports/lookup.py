"""Finding reporting periods, submitted reports, the report schedule and its recipient."""

from __future__ import annotations

import json
from datetime import datetime
from typing import Final

from bot.dates.timezones import to_local_date
from bot.errors import ParseError, invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.i18n import LongDate, Text
from bot.models.members import Group, GroupStatus
from commands.governance.reports.commands import Every
from commands.governance.reports.rules import ReportingPeriod, read_period
from commands.governance.reports.views import Written
from storage import reports
from storage.digests import schedules
from storage.digests.schedules import Digest
from storage.groups import groups
from storage.members import memberships
from storage.session import UnitOfWork

AUDIENCE: Final = "report"
"""The `audience` that marks the report schedule among a group's digest schedules."""
RULES: Final = {Every.NEVER: "", Every.QUARTER: "FREQ=MONTHLY;INTERVAL=3", Every.YEAR: "FREQ=YEARLY"}
"""Reports follow the calendar, as at Apache: submitting January's in February does not postpone April's."""


def period_of(ctx: CommandContext[UnitOfWork], typed: str) -> ReportingPeriod:
    """Parse a reporting period in the group's time zone, and check that there is something to report.

    Raises:
        CommandError: The input is not understood, or the period is in the future, or it ended before the
            group's history that the caller can see.
    """
    timezone = ctx.group.zone
    try:
        period = read_period(typed, to_local_date(ctx.now, timezone))
    except ParseError as misread:
        raise invalid_argument("period", misread.text) from None
    if period.begins(timezone) > ctx.now:
        raise invalid_argument("period", Text("{period} has not begun.", period=period.words(timezone)))
    if period.ends(timezone) <= ctx.begins:
        raise not_found(Text("There is no such page."))
    if period.ends(timezone) <= (created_at := groups.get_row(ctx.tx, ctx.group.id).created_at):
        raise invalid_argument(
            "period", Text("This group began on {day}. Choose a later time.", day=LongDate(created_at))
        )
    return period


def written(tx: UnitOfWork, group_id: int, sent: reports.Sent) -> Written:
    """Build a submitted report from its audit entry, with its period, author and answers."""
    period = read_period(json.loads(sent.body)["facts"]["period"], sent.at.date())
    membership = memberships.find_latest_by_number(tx, group_id, sent.by)
    return Written(period, sent.at, membership.name if membership else "", json.loads(sent.answers or "[]"))


def find_report_schedule(tx: UnitOfWork, group_id: int) -> Digest | None:
    """Return the group's report schedule, or None if it has never been set up."""
    return next(
        (schedule for schedule in schedules.of_group(tx, group_id) if schedule.audience == AUDIENCE), None
    )


def get_current_period(rule: str, at: datetime, zone: str) -> ReportingPeriod:
    """Return the calendar year containing `now` if the recurrence rule is yearly, or else the quarter."""
    return ReportingPeriod.of_months(to_local_date(at, zone), 12 if rule == RULES[Every.YEAR] else 3)


def find_overdue_period(settings: Digest | None, zone: str) -> ReportingPeriod | None:
    """Return the period for which a report is due, or None. Missed periods are merged into one."""
    if settings is None or settings.told_from >= settings.told_at:
        return None
    return ReportingPeriod(
        to_local_date(settings.told_from, zone), to_local_date(settings.told_at - datetime.resolution, zone)
    )


def find_recipient_group(tx: UnitOfWork, receiver: str) -> Group | None:
    """Return the group that receives reports, or None if it is closed or the recipient is not a group."""
    group = groups.by_key(tx, receiver) if receiver and "@" not in receiver else None
    return group if group is not None and group.stage is not GroupStatus.CLOSED else None


def get_recipient_name(tx: UnitOfWork, receiver: str) -> str:
    """Return the recipient's group name or email address, or "" if there is none or the group is closed."""
    group = find_recipient_group(tx, receiver)
    return group.name if group else receiver if "@" in receiver else ""
