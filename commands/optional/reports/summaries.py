"""Links to reports on the pinned card and in the weekly digest."""

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from bot.dates.timezones import to_local_date
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Link, Text
from commands.optional.reports import views
from commands.optional.reports.domain import ReportingPeriod
from storage.groups import groups
from storage.members import reachability
from storage.session import UnitOfWork

PINNED_REPORT_LINK_DURATION: Final = timedelta(days=31)
"""How long the pinned card links to a report."""


def list_pinned_card_report_links(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield the pinned card's link to last year's report, in January."""
    group = context.group
    year = ReportingPeriod.containing(to_local_date(context.now, group.timezone), 12, periods_ago=1)
    ended = year.get_end(group.timezone)
    if context.now < ended + PINNED_REPORT_LINK_DURATION and _existed_before(context, ended):
        label = Text("View {year} report", year=str(year))
        yield SummaryItem(ended, label, (views.make_report_button(group, year, label),))


def _existed_before(context: SummaryContext[UnitOfWork], instant: datetime) -> bool:
    return groups.get_group_row(context.tx, context.group.id).created_at < instant


def list_annual_report_digest_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a link to last year's report for the first weekly digest of a year.

    This serves members who see no pinned card. A private group has no public page, so each reader gets a
    personal link.
    """
    group = context.group
    web = context.registry.web
    year = ReportingPeriod.containing(to_local_date(context.now, group.timezone), 12, periods_ago=1)
    ended = year.get_end(group.timezone)
    label = Text("View {year} report", year=str(year))
    if web is None or context.since >= ended or not _existed_before(context, ended):
        return
    if group.public_from is not None and group.public_from < ended:
        link = Link(label, f"{web.url}/{group.slug}/{year}")
        yield SummaryItem(ended, Text("{link}", link=link), label=Text("Report"))
    elif context.person_id is not None and reachability.is_email_only(context.tx, context.person_id):
        yield SummaryItem(ended, label, short_id=str(year))
