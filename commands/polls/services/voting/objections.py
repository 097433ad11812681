"""Keeping the caller's vote in step with an objection that they raise or withdraw."""

from bot.blocks import Button
from bot.domain.polls.methods import NO, OBJECT
from commands.common.context import Context
from commands.polls.domain.ballots import list_choices
from commands.polls.domain.votes import Vote
from commands.polls.selectors.own_vote import find_own_voter
from commands.polls.selectors.seats import find_seat
from commands.polls.services.voting.ballot_box import remove_vote, store_vote
from commands.polls.services.voting.gate import issue_objection_paper
from commands.polls.views import labels
from storage.audit_kinds import BallotAudit
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def remove_caller_vote(ctx: Context, poll: Poll) -> None:
    """Withdraw the caller's vote in an open poll, without emitting `VoteChanged`."""
    voter = find_own_voter(ctx, poll)
    assert voter is not None, "the caller has voted"
    remove_vote(ctx, poll, voter, BallotAudit.WITHDRAWN)


def cast_objection_vote(ctx: Context, poll: Poll, reason: str) -> None:
    """Store the caller's vote as "object", without emitting `VoteChanged`.

    A colleague's vote stays, because the caller was not asked about it. The objection blocks all the same.

    Args:
        ctx: The objector's context.
        poll: An open poll. The caller must be on the roll.
    """
    voter = find_own_voter(ctx, poll)
    assert voter is not None, "only eligible voters can object"
    seat = find_seat(ctx.tx, poll, voter)
    if seat is None or (seat.delegation.can_cast(seat.own) and not seat.delegation.is_taken_for(seat.own)):
        store_vote(ctx, issue_objection_paper(poll, voter), Vote(OBJECT, reason))


def withdraw_objection_vote(ctx: Context, poll_key: str) -> tuple[Button, ...]:
    """Remove the caller's vote if it is "object", because they no longer object.

    Args:
        ctx: The objector's context.

    Returns:
        Buttons for voting again. Empty if the poll is not open, or the caller cannot vote or has cast another vote.
    """
    poll = polls.get_by_key(ctx.tx, poll_key)
    voter = find_own_voter(ctx, poll)
    if voter is None or poll.state != PollStatus.OPEN or ctx.now >= poll.closes_at:
        return ()
    if voter.choice == OBJECT:
        remove_vote(ctx, poll, voter, BallotAudit.WITHDRAWN)
    elif voter.has_voted:
        return ()
    if poll.text or poll.link or poll.version_number > 1:  # The confirmation does not show what is voted on.
        return (labels.make_read_button(poll),)
    opposing_choices = {OBJECT, NO}.intersection(poll.method.traits.fixed_choices)
    choices = list_choices(poll.rules) if opposing_choices else ()
    return tuple(
        labels.make_vote_button(poll, labels.format_button_label(poll.options, choice), choice=choice)
        for choice in choices
        if choice != OBJECT
    )
