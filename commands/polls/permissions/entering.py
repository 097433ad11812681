"""In which polls a facilitator can enter other members' votes."""

from bot.errors import permission_denied_error
from bot.framework.feature import passes_guard
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.permissions import require_poll_open
from storage.polls import voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import VoteVisibility


def require_takes_entered_votes(ctx: Context, poll: Poll) -> None:
    """Check that the caller is a facilitator, and that the poll is open and of a kind that takes entered votes.

    Raises:
        CommandError: One of these is not so.
    """
    if poll.collects_answers:
        raise permission_denied_error(Text("An answer is shown as its author’s own words, so only they can post it."))
    if ctx.membership_or_none is None or not ctx.membership.can_facilitate:
        raise permission_denied_error(Text("Only facilitators can enter a vote on another member’s behalf."))
    require_poll_open(poll, ctx.now)
    require_not_personal_ballot(poll)


def require_not_personal_ballot(poll: Poll) -> None:
    """Check that a poll is of a kind in which a vote can be entered, whoever asks.

    Raises:
        CommandError: It is a secret ballot, or a vote on an office or on the rules.
    """
    if poll.visibility == VoteVisibility.SECRET:
        raise permission_denied_error(Text("This is a secret ballot, so members must cast their own votes."))
    if poll.participant_numbers:
        raise permission_denied_error(Text("In an election or recall, members must cast their own votes."))
    if poll.has_record_date:
        raise permission_denied_error(Text("In a vote on the decision rules, members must cast their own votes."))


def can_enter_any_vote(ctx: Context, poll: Poll) -> bool:
    """Return whether a poll takes entered votes from the caller, and has a voter whose vote can be entered."""
    return passes_guard(require_takes_entered_votes, ctx, poll) and voter_rolls.has_entry_without_chat(ctx.tx, poll.id)
