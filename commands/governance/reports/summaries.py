"""New."""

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
"""So long the pinned card leads to a report."""


def to_read(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """The newest report for a month: one that somebody wrote, or in January that of the last year."""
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
    """For the first *This week* of a year, where there is no pinned card. A private group has no page that everybody
    can open: there each reader gets a link of their own."""
    group, web = context.group, context.registry.web
    year = ReportingPeriod.of_months(to_local_date(context.now, group.zone), 12, back=1)
    ended, read = year.ends(group.zone), Text("Read {year}", year=str(year))
    if web is None or context.since >= ended or not _was_there(context, ended):
        return
    if group.public_from is not None and group.public_from < ended:
        link = Link(read, f"{web.url}/{group.address}/{year}")
        yield SummaryItem(ended, Text("{link}", link=link), label=Text("Report"))
    else:
        yield SummaryItem(ended, read, label=Text("Report"), short=str(year))
