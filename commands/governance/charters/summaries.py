"""Charter changes in digests."""

from __future__ import annotations

from collections.abc import Iterable

from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Text
from bot.models.charters import load_charter
from bot.rendering.phrases import rules_name
from storage.charters import charters
from storage.session import UnitOfWork


def decided(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for each charter adopted since the period began, except the group's first."""
    for stored in charters.history(context.tx, context.group.id):
        if stored.version != 1 and stored.adopted_at is not None and stored.adopted_at > context.since:
            text = Text(
                "New rules: {charter}, version {version}.",
                charter=rules_name(load_charter(stored.rules)),
                version=stored.version or 0,
            )
            yield SummaryItem(stored.adopted_at, text)
