"""The list of the items of a multipart poll."""

from __future__ import annotations

from bot.blocks import Block
from commands.common.context import Context
from commands.polls.selectors.outcome import get_item_outcomes
from commands.polls.views import items as views
from storage.polls import polls
from storage.polls.polls import Poll


def render_item_list(ctx: Context, parent: Poll, page: int) -> tuple[Block, ...]:
    """Render one page of a poll's items. The result is empty beyond the last page."""
    tx = ctx.tx
    start = (page - 1) * views.ITEMS_PER_PAGE
    items = polls.list_poll_items(tx, parent.id)
    labels = {number: outcome.label for number, outcome in get_item_outcomes(tx, parent).items()}
    page_items = [(item, labels.get(item.item_number)) for item in items[start : start + views.ITEMS_PER_PAGE]]
    if not page_items:
        return ()
    return views.render_item_page(parent, page_items, page, has_more=len(items) > start + views.ITEMS_PER_PAGE)
