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
    if over := terms_of_office.over(context.tx, context.group.id, context.now):
        yield SummaryItem(context.now, terms_ended(seat.term_until for seat in over))


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Who coordinates and until when, terms that are over, and free places."""
    tx, group = ctx.tx, ctx.group
    if group.stage is GroupStatus.CLOSED:
        return ()
    rows: list[tuple[LazyText, LazyText]] = []
    if coordinators := memberships.list_coordinators(tx, group.id):
        rows.append((Text("Who coordinates"), join_lines(*map(views.holder, coordinators))))
    if over := terms_of_office.over(tx, group.id, ctx.now):
        rows.append((Text("Terms", context="of office"), terms_ended(seat.term_until for seat in over)))
    rows += ((Text("Places"), free) for free in seat_limits.free(tx, group.id, ctx.now))
    return (FieldList(tuple(rows)),) if rows else ()
