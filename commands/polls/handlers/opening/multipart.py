"""Keeping the items of a multipart poll in step with their parent.

A large poll can have half a million votes. They are never read in one transaction, because all other
commands would have to wait.
"""

from __future__ import annotations

import json
from dataclasses import replace
from itertools import groupby
from typing import Final

from bot.framework.context import CommandContext
from commands.polls.handlers.details import count_eligible, get_roll, get_rules, roll_as_json
from commands.polls.handlers.voting.quorum import asked_at, with_time
from commands.polls.models import CHECK_VOTERS_JOB
from storage.engine import outbox
from storage.polls import parts, polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

VOTES_AT_ONCE: Final = 10_000
"""The number of votes on items that one transaction reads."""


def parts_at_once(whole: Poll) -> int:
    """Return how many items of a poll can be counted in one transaction."""
    return max(1, VOTES_AT_ONCE // max(1, count_eligible(whole)))


def is_large(poll: Poll) -> bool:
    """Return whether a poll has too many items and voters to be counted in one transaction."""
    return poll.parts > parts_at_once(poll)


def follow(tx: UnitOfWork, whole_id: int) -> None:
    """Update a poll's items after a change to its deadline, rules or roll, or a recusal from an item."""
    parent = polls.by_id(tx, whole_id)
    if parent is None or parent.ended_at is not None:
        return
    # Voters had less time to read an edited item, so it may need more votes. `sync_with_parent` overwrites
    # its rules.
    edited = [
        (item, with_time(tx, item, get_rules(item), asked_at(item), parent.closes_at))
        for item in parts.edited(tx, whole_id)
    ]
    parts.follow(tx, whole_id)
    rules = get_rules(parent)
    for item, item_rules in edited:
        if item_rules.turnout > rules.turnout:
            item.rules = json.dumps(replace(rules, turnout=item_rules.turnout, few=item_rules.few).to_json())
    for item_id, recusals in groupby(sorted(parts.aside(tx, whole_id)), lambda recusal: recusal.poll_id):
        sizes = {size.stakeholder: size for size in get_roll(parent)}
        for recusal in recusals:
            size = sizes[recusal.stakeholder]
            sizes[recusal.stakeholder] = replace(
                size, seats=size.seats - recusal.seats, available=size.available - recusal.available
            )
        polls.get_row(tx, item_id).roll = roll_as_json(tuple(sizes.values()))


def check_who_finished(ctx: CommandContext[UnitOfWork], whole: Poll, after_seat: int | None = None) -> None:
    """Mark the voters who have now voted on every item, after an item was cancelled or its votes count again.

    If there are many, a command leaves the work to jobs. Each job passes the `after_membership_id` at which
    the previous one stopped.
    """
    tx, limit = ctx.tx, VOTES_AT_ONCE // whole.parts
    membership_ids = parts.unfinished(tx, whole.id, after_seat or 0, limit)
    is_deferred = after_seat is None and len(membership_ids) == limit
    if membership_ids and not is_deferred:
        parts.finish(tx, whole.id, get_rules(whole).assents, membership_ids[0], membership_ids[-1])
    if len(membership_ids) == limit:
        polls.get_row(tx, whole.id).checked_seat = 0 if is_deferred else membership_ids[-1]
        # The running job may have the same due time as its successor.
        outbox.cancel_jobs(tx, CHECK_VOTERS_JOB, whole.key)
        outbox.schedule_job(tx, CHECK_VOTERS_JOB, whole.key, ctx.now)
