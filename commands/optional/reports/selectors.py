"""Finding reporting periods."""

from __future__ import annotations

from bot.dates.timezones import to_local_date
from bot.errors import ParseError, invalid_argument_error, not_found_error
from bot.i18n import LongDate, Text
from commands.common.context import Context
from commands.optional.reports.domain import ReportingPeriod, parse_reporting_period
from storage.groups import groups


def get_reporting_period(ctx: Context, raw: str) -> ReportingPeriod:
    """Parse a reporting period in the group's time zone, and check that there is something to report.

    Raises:
        CommandError: The input is not understood, or the period is in the future, or it ended before the
            group's history that the caller can see.
    """
    timezone = ctx.group.timezone
    try:
        period = parse_reporting_period(raw, to_local_date(ctx.now, timezone))
    except ParseError as misread:
        raise invalid_argument_error("period", misread.text) from None
    if period.get_start(timezone) > ctx.now:
        raise invalid_argument_error(
            "period", Text("The period {period} has not started yet.", period=period.format_label(timezone))
        )
    if period.get_end(timezone) <= ctx.visible_since:
        raise not_found_error(Text("Page not found."))
    if period.get_end(timezone) <= (created_at := groups.get_group_row(ctx.tx, ctx.group.id).created_at):
        raise invalid_argument_error(
            "period",
            Text("This group was created on {day}. Choose a later period.", day=LongDate(created_at)),
        )
    return period
