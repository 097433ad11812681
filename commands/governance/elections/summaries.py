"""Terms of office on the pinned card and the group's page."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block, FieldList
from bot.framework.context import CommandContext
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.models.members import GroupStatus
from bot.rendering.phrases import join_lines
from bot.rendering.role_labels import terms_ended
from commands.governance.elections import views
from storage.groups import seat_limits
from storage.members import memberships, terms_of_office
from storage.session import UnitOfWork


def on_pinned_card(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a pinned-card line if any terms of office have expired."""
    if expired := terms_of_office.over(context.tx, context.group.id, context.now):
        yield SummaryItem(context.now, terms_ended(member.term_until for member in expired))


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Render the coordinators, expired terms and free seats for the group's page."""
    tx, group = ctx.tx, ctx.group
    if group.stage is GroupStatus.CLOSED:
        return ()
    rows: list[tuple[LazyText, LazyText]] = []
    if coordinators := memberships.list_coordinators(tx, group.id):
        rows.append((Text("Who coordinates"), join_lines(*map(views.holder, coordinators))))
    if expired := terms_of_office.over(tx, group.id, ctx.now):
        rows.append(
            (Text("Terms", context="of office"), terms_ended(member.term_until for member in expired))
        )
    rows += ((Text("Places"), free) for free in seat_limits.free(tx, group.id, ctx.now))
    return (FieldList(tuple(rows)),) if rows else ()
