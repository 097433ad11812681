"""One life for a whole and its parts. A large one has half a million votes: it is never read in one transaction, since
all other commands would wait."""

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
"""So many votes on parts are read in one transaction."""


def parts_at_once(whole: Poll) -> int:
    """How many of its parts can be counted in one transaction."""
    return max(1, VOTES_AT_ONCE // max(1, count_eligible(whole)))


def is_large(poll: Poll) -> bool:
    return poll.parts > parts_at_once(poll)


def follow(tx: UnitOfWork, whole_id: int) -> None:
    """The whole has another time, other rules or other voters, or somebody stepped aside from a part. Brings the parts
    up to date."""
    whole = polls.by_id(tx, whole_id)
    if whole is None or whole.ended_at is not None:
        return
    # People had less time to read an edited part, so it may need more votes. `parts.follow` overwrites its rules.
    edited = [
        (part, with_time(tx, part, get_rules(part), asked_at(part), whole.closes_at))
        for part in parts.edited(tx, whole_id)
    ]
    parts.follow(tx, whole_id)
    rules = get_rules(whole)
    for part, own in edited:
        if own.turnout > rules.turnout:
            part.rules = json.dumps(replace(rules, turnout=own.turnout, few=own.few).to_json())
    for part_id, aside in groupby(sorted(parts.aside(tx, whole_id)), lambda each: each.poll_id):
        sizes = {size.stakeholder: size for size in get_roll(whole)}
        for each in aside:
            size = sizes[each.stakeholder]
            sizes[each.stakeholder] = replace(
                size, seats=size.seats - each.seats, available=size.available - each.available
            )
        polls.get_row(tx, part_id).roll = roll_as_json(tuple(sizes.values()))


def check_who_finished(ctx: CommandContext[UnitOfWork], whole: Poll, after_seat: int | None = None) -> None:
    """A part was cancelled, or votes on it count again. So some people may have voted on all parts now. If they are
    many, timers look, each `after_seat` of the one before: the command has done enough."""
    tx, most = ctx.tx, VOTES_AT_ONCE // whole.parts
    seats = parts.unfinished(tx, whole.id, after_seat or 0, most)
    is_put_off = after_seat is None and len(seats) == most
    if seats and not is_put_off:
        parts.finish(tx, whole.id, get_rules(whole).assents, seats[0], seats[-1])
    if len(seats) == most:
        polls.get_row(tx, whole.id).checked_seat = 0 if is_put_off else seats[-1]
        # The running job may have the same due time as its successor.
        outbox.cancel_jobs(tx, CHECK_VOTERS_JOB, whole.key)
        outbox.schedule_job(tx, CHECK_VOTERS_JOB, whole.key, ctx.now)
