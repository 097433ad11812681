"""The caller's own part in a poll."""

from __future__ import annotations

from bot.domain.members import GroupStatus
from commands.common.context import Context
from commands.polls.models import CallerVote
from commands.polls.selectors import text_version
from commands.polls.selectors.choices import get_overall_choice
from commands.polls.selectors.own_voter import find_own_voter
from storage.members import memberships
from storage.polls import alternates, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import ExclusionReason


def get_caller_vote(ctx: Context, poll: Poll) -> CallerVote:
    """Return the caller's vote in a poll, with any recusal, alternate and edits since they voted."""
    voter = find_own_voter(ctx, poll)
    tx = ctx.tx
    if voter is None:
        non_voter = None if ctx.person.id is None else alternates.find_excluded_voter(tx, poll.id, ctx.person.id)
        if non_voter is None:
            return CallerVote(None, has_left=has_left_during_poll(ctx, poll))
        return CallerVote(
            None,
            is_recused=non_voter.exclusion == ExclusionReason.RECUSED,
            alternate_name=non_voter.alternate_name,
        )
    choice = voter.choice
    if voter.has_voted_secretly:
        choice = secret_ballots.read_own_choice(tx, poll.id, voter.membership_id, ctx.auth_level)
    if choice and poll.item_count:
        choice = get_overall_choice(tx, poll, voter.participant_number, choice)
    roll_alternates = alternates.list_roll_alternates(tx, poll.id) if voter.represented_participant_number else ()
    alternate_for = next(
        (
            alternate.represented_name
            for alternate in roll_alternates
            if alternate.participant_number == voter.participant_number
        ),
        "",
    )
    return CallerVote(
        choice,
        represented_member_name=alternate_for,
        edit_notices=text_version.describe_edits_since_vote(ctx, poll, voter),
    )


def has_left_during_poll(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller, who has no vote in a poll, lost it by leaving the group."""
    return (
        ctx.person.id is not None
        and ctx.group.status is not GroupStatus.FORMING  # Until then, anyone who joins can vote.
        and memberships.has_left_since(ctx.tx, poll.group_id, ctx.person.id, poll.opens_at)
    )
