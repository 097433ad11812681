"""Members who leave while a poll is open. Nobody waits for their vote. A vote that was given stays: else
who moderates the channel could remove votes."""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from itertools import product
from typing import Final

from bot.framework.context import CommandContext
from bot.framework.member_events import MemberDeactivated
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import get_roll, list_open_polls, roll_as_json
from commands.polls.handlers.voting import pending_voters
from commands.polls.rules.poll_rules import (
    PollRules,
    load_rules,
    roll_total,
    votes_needed,
    with_member,
    without_member,
)
from storage.members import memberships
from storage.polls import alternates, participation, polls, voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import OffReason
from storage.session import UnitOfWork

LEAST: Final = Fraction(2, 3)
"""So much of what a poll needed at its opening it needs in any case."""


def member_gone(ctx: CommandContext[UnitOfWork], event: MemberDeactivated) -> None:
    tx, number = ctx.tx, event.participant
    seat = memberships.find_by_number(tx, ctx.group.id, number)
    for poll in list_open_polls(tx, ctx.group.id):
        if poll.people and seat is not None and seat.lost_role:
            continue  # Others give and take platform roles, so the roll of a vote about an office ignores them.
        place = voter_rolls.by_number(tx, poll.id, number)
        seat_id = voter_rolls.seat_on_roll(tx, poll.id, number)
        if place is None or seat_id is None:
            continue
        is_awaited = participation.is_missing(tx, poll.id, number)
        roll = without_member(get_roll(poll), place.stakeholder, available=place.available)
        counts = not is_awaited or not _enough_left(tx, poll, sum(size.seats for size in roll))
        if not counts:
            polls.get_row(tx, poll.id).roll = roll_as_json(roll)
        seq = log_poll_event(ctx, poll, "poll.gone", None, {"participant": number})
        alternates.take_off(tx, poll.id, seat_id, OffReason.LEFT if counts else OffReason.GONE, seq)
        pending_voters.tell_asker_when_complete(ctx, poll)


def members_back(ctx: CommandContext[UnitOfWork], numbers: Sequence[int]) -> None:
    """Those of them who were gone can vote again, or change their vote."""
    tx = ctx.tx
    for poll, number in product(list_open_polls(tx, ctx.group.id), numbers):
        gone = alternates.gone(tx, poll.id, number)
        seat = memberships.find_by_number(tx, ctx.group.id, number) if gone else None
        if gone is None or seat is None or not seat.is_present:
            continue
        place = voter_rolls.by_number(tx, poll.id, number)
        now = polls.find_by_key(tx, poll.group_id, poll.key)
        assert place is not None, "a departed voter stays on the roll"
        assert now is not None, "a poll is never deleted"
        if gone.off == OffReason.GONE:
            roll = with_member(get_roll(now), place.stakeholder, available=place.available)
            polls.get_row(tx, poll.id).roll = roll_as_json(roll)
        alternates.let_vote(tx, poll.id, gone.seat_id)
        log_poll_event(ctx, poll, "poll.back", None, {"participant": number})


def _enough_left(tx: UnitOfWork, poll: Poll, seats: int) -> bool:
    """Whether a poll still needs two thirds of the votes that it needed at first, if so many can vote."""
    rules, roll = load_rules(poll.rules), roll_total(get_roll(poll))
    away, at_first = roll.seats - roll.available, roll.seats + alternates.how_many_gone(tx, poll.id)
    return _needed(rules, seats, away) >= LEAST * _needed(rules, at_first, away)


def _needed(rules: PollRules, seats: int, away: int) -> int:
    return max(min(seats, rules.turnout), votes_needed(rules.quorum, seats - away))
