"""Members who leave or return while a poll is open.

The poll no longer waits for their vote. A vote that they already cast still counts, because a channel's
moderator could otherwise remove votes.
"""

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
"""The share of its original quorum that a poll needs however many voters leave."""


def member_gone(ctx: CommandContext[UnitOfWork], event: MemberDeactivated) -> None:
    """Stop waiting for a deactivated member in every open poll.

    If they have not voted, the roll shrinks too, unless that would lower the quorum too far.
    """
    tx, number = ctx.tx, event.participant
    membership = memberships.find_by_number(tx, ctx.group.id, number)
    for poll in list_open_polls(tx, ctx.group.id):
        if poll.people and membership is not None and membership.lost_role:
            continue  # Others give and take platform roles, so the roll of a vote about an office ignores them.
        roll_entry = voter_rolls.by_number(tx, poll.id, number)
        membership_id = voter_rolls.seat_on_roll(tx, poll.id, number)
        if roll_entry is None or membership_id is None:
            continue
        is_awaited = participation.is_missing(tx, poll.id, number)
        roll = without_member(get_roll(poll), roll_entry.stakeholder, available=roll_entry.available)
        still_counts = not is_awaited or not _enough_left(tx, poll, sum(size.seats for size in roll))
        if not still_counts:
            polls.get_row(tx, poll.id).roll = roll_as_json(roll)
        seq = log_poll_event(ctx, poll, "poll.gone", None, {"participant": number})
        alternates.take_off(
            tx, poll.id, membership_id, OffReason.LEFT if still_counts else OffReason.GONE, seq
        )
        pending_voters.tell_asker_when_complete(ctx, poll)


def members_back(ctx: CommandContext[UnitOfWork], numbers: Sequence[int]) -> None:
    """Let participants who left and came back vote, or change their vote, in the open polls."""
    tx = ctx.tx
    for poll, number in product(list_open_polls(tx, ctx.group.id), numbers):
        departed = alternates.gone(tx, poll.id, number)
        membership = memberships.find_by_number(tx, ctx.group.id, number) if departed else None
        if departed is None or membership is None or not membership.is_present:
            continue
        roll_entry = voter_rolls.by_number(tx, poll.id, number)
        current = polls.find_by_key(tx, poll.group_id, poll.key)
        assert roll_entry is not None, "a departed voter stays on the roll"
        assert current is not None, "a poll is never deleted"
        if departed.off == OffReason.GONE:
            roll = with_member(get_roll(current), roll_entry.stakeholder, available=roll_entry.available)
            polls.get_row(tx, poll.id).roll = roll_as_json(roll)
        alternates.let_vote(tx, poll.id, departed.seat_id)
        log_poll_event(ctx, poll, "poll.back", None, {"participant": number})


def _enough_left(tx: UnitOfWork, poll: Poll, seats: int) -> bool:
    """Return whether a poll with this many voters still needs two thirds of its original quorum."""
    rules, roll = load_rules(poll.rules), roll_total(get_roll(poll))
    away, original_voters = roll.seats - roll.available, roll.seats + alternates.how_many_gone(tx, poll.id)
    return _needed(rules, seats, away) >= LEAST * _needed(rules, original_voters, away)


def _needed(rules: PollRules, seats: int, away: int) -> int:
    return max(min(seats, rules.turnout), votes_needed(rules.quorum, seats - away))
