"""Charter changes in digests."""

from __future__ import annotations

from collections.abc import Iterable

from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Text
from bot.rendering.phrases import format_charter_title
from storage.charters import charters
from storage.session import UnitOfWork


def list_charter_change_digest_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for each charter adopted since the period began, except the group's first."""
    for stored in charters.list_adopted(context.tx, context.group.id):
        if stored.version != 1 and stored.adopted_at is not None and stored.adopted_at > context.since:
            text = Text(
                "New decision rules: {charter}, version {version}.",
                charter=format_charter_title(stored.rules),
                version=stored.version or 0,
            )
            yield SummaryItem(stored.adopted_at, text)
