"""Links to reports on the pinned card and in the weekly digest."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from bot.dates.timezones import to_local_date
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Link, Text
from commands.governance.reports import views
from commands.governance.reports.lookup import written
from commands.governance.reports.rules import ReportingPeriod
from storage import reports
from storage.groups import groups
from storage.session import UnitOfWork

FRESH: Final = timedelta(days=31)
"""How long the pinned card links to a report."""


def to_read(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield pinned-card links to a report submitted in the last month and, in January, to last year's."""
    tx, group = context.tx, context.group
    year = ReportingPeriod.of_months(to_local_date(context.now, group.zone), 12, back=1)
    ended = year.ends(group.zone)
    if sent := reports.sent(tx, group.id, context.now - FRESH, 1):
        report = written(tx, group.id, sent[0])
        yield SummaryItem(
            report.at,
            report.period.words(group.zone),
            (views.read(group, report.period, Text("Read report")),),
        )
        if report.period == year:
            return
    if context.now < ended + FRESH and _was_there(context, ended):
        label = Text("Read {year}", year=str(year))
        yield SummaryItem(ended, label, (views.read(group, year, label),))


def _was_there(context: SummaryContext[UnitOfWork], at: datetime) -> bool:
    return groups.get_row(context.tx, context.group.id).created_at < at


def last_year(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a link to last year's report for the first weekly digest of a year.

    This serves members who see no pinned card. A private group has no public page, so each reader gets a
    personal link.
    """
    group, web = context.group, context.registry.web
    year = ReportingPeriod.of_months(to_local_date(context.now, group.zone), 12, back=1)
    ended, label = year.ends(group.zone), Text("Read {year}", year=str(year))
    if web is None or context.since >= ended or not _was_there(context, ended):
        return
    if group.public_from is not None and group.public_from < ended:
        link = Link(label, f"{web.url}/{group.address}/{year}")
        yield SummaryItem(ended, Text("{link}", link=link), label=Text("Report"))
    else:
        yield SummaryItem(ended, label, label=Text("Report"), short=str(year))
