"""Digest lines about memberships that have lapsed."""

from collections.abc import Iterable

from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Plural
from storage import audit_queries
from storage.audit_kinds import SyncAudit
from storage.session import UnitOfWork


def list_lapsed_membership_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a line for coordinators that counts the memberships which ended after a month of deactivation."""
    count = audit_queries.count_system_entries(
        context.tx, context.group.id, SyncAudit.MEMBERSHIP_EXPIRED, context.since
    )
    if context.is_for_coordinator and count:
        text = Plural(
            "{n} membership has lapsed because the member had no access to the group for a month.",
            "{n} memberships have lapsed because the members had no access to the group for a month.",
            n=count,
        )
        yield SummaryItem(context.until, text)
