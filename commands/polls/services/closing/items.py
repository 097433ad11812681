"""Counting a multipart poll. A large one takes several transactions, so that other commands need not wait."""

from __future__ import annotations

from commands.polls.selectors.batches import get_item_batch_size
from commands.polls.selectors.details import compute_result
from storage.objections import objections
from storage.objections.objections import PollObjections
from storage.polls import poll_items, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def tally_next_item_batch(tx: UnitOfWork, parent: Poll) -> bool:
    """Count and store the next batch of items, and return whether there were any.

    The items stay open until their parent closes.
    """
    # Items are synchronised at the end of a transaction, which may have changed their parent.
    tx.write_deferred()
    uncounted = poll_items.list_items_without_result(tx, parent.id, get_item_batch_size(parent))
    objection_summary = objections.summarize_objections(tx, parent.id) if uncounted else PollObjections()
    for item in uncounted:
        item.result = compute_result(tx, item, objection_summary.filter_by_item(item.id))
    return bool(uncounted)


def tally_parent_poll(tx: UnitOfWork, parent: Poll) -> bool:
    """Store the overall result of a large multipart poll. Return False if it already had one."""
    if not parent.result:
        polls.get_poll_row(tx, parent.id).result = compute_result(
            tx, parent, objections.summarize_objections(tx, parent.id)
        )
    return not parent.result
