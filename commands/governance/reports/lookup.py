"""New."""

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
"""Of its row among the digests."""
RULES: Final = {Every.NEVER: "", Every.QUARTER: "FREQ=MONTHLY;INTERVAL=3", Every.YEAR: "FREQ=YEARLY"}
"""Reports follow the calendar. Who owes January and reports in February owes April again, as at Apache."""


def period_of(ctx: CommandContext[UnitOfWork], typed: str) -> ReportingPeriod:
    """Raises CommandError where there is nothing to report: it has not begun, or the reader knows of no group then."""
    zone = ctx.group.zone
    try:
        period = read_period(typed, to_local_date(ctx.now, zone))
    except ParseError as misread:
        raise invalid_argument("period", misread.text) from None
    if period.begins(zone) > ctx.now:
        raise invalid_argument("period", Text("{period} has not begun.", period=period.words(zone)))
    if period.ends(zone) <= ctx.begins:
        raise not_found(Text("There is no such page."))
    if period.ends(zone) <= (began := groups.get_row(ctx.tx, ctx.group.id).created_at):
        raise invalid_argument(
            "period", Text("This group began on {day}. Choose a later time.", day=LongDate(began))
        )
    return period


def written(tx: UnitOfWork, group_id: int, sent: reports.Sent) -> Written:
    period = read_period(json.loads(sent.body)["facts"]["period"], sent.at.date())
    seat = memberships.find_latest_by_number(tx, group_id, sent.by)
    return Written(period, sent.at, seat.name if seat else "", json.loads(sent.answers or "[]"))


def find_report_schedule(tx: UnitOfWork, group_id: int) -> Digest | None:
    return next((each for each in schedules.of_group(tx, group_id) if each.audience == AUDIENCE), None)


def get_current_period(rule: str, at: datetime, zone: str) -> ReportingPeriod:
    """The quarter or year in which a moment lies."""
    return ReportingPeriod.of_months(to_local_date(at, zone), 12 if rule == RULES[Every.YEAR] else 3)


def find_overdue_period(settings: Digest | None, zone: str) -> ReportingPeriod | None:
    """After two missed quarters, one report is owed for both."""
    if settings is None or settings.told_from >= settings.told_at:
        return None
    return ReportingPeriod(
        to_local_date(settings.told_from, zone), to_local_date(settings.told_at - datetime.resolution, zone)
    )


def find_recipient_group(tx: UnitOfWork, receiver: str) -> Group | None:
    group = groups.by_key(tx, receiver) if receiver and "@" not in receiver else None
    return group if group is not None and group.stage is not GroupStatus.CLOSED else None


def get_recipient_name(tx: UnitOfWork, receiver: str) -> str:
    """Empty where there is none, or that group is closed."""
    group = find_recipient_group(tx, receiver)
    return group.name if group else receiver if "@" in receiver else ""
