"""Terms of office on the pinned card and the group's page."""

from __future__ import annotations

from collections.abc import Iterable

from bot.domain.members import GroupStatus
from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.rendering.role_labels import format_ended_term_count
from commands.common.context import Context
from commands.common.offices import terms_of_office
from commands.governance.terms import views
from storage.members import memberships
from storage.session import UnitOfWork


def summarize_expired_terms(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line if any terms of office have expired."""
    if expired := terms_of_office.list_expired(context.tx, context.group.id, context.now):
        yield SummaryItem(context.now, format_ended_term_count(member.term_ends_at for member in expired))


def list_overview_sections(ctx: Context) -> Iterable[OverviewSection]:
    """Yield the coordinators and expired terms of a group that is not closed."""
    tx = ctx.tx
    group = ctx.group
    if group.status is GroupStatus.CLOSED:
        return
    term_ends = [member.term_ends_at for member in terms_of_office.list_expired(tx, group.id, ctx.now)]
    facts: list[tuple[Text, Iterable[LazyText]]] = [
        (Text("Coordinators"), map(views.format_office_holder, memberships.list_coordinators(tx, group.id))),
        (Text("Terms of office", context="of office"), [format_ended_term_count(term_ends)] if term_ends else []),
    ]
    for title, lines in facts:
        if entries := [OverviewEntry(text=ctx.localize(line)) for line in lines]:
            yield OverviewSection(title=ctx.localize(title), entries=entries, is_fact=True)
