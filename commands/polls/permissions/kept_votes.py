"""What is left to a voter who was removed or shut out: the poll's text, a ballot without a reason, and the result."""

from bot.errors import permission_denied_error
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.viewing import ShowPoll
from commands.polls.selectors.own_vote import find_own_voter
from storage.members import memberships
from storage.polls import polls
from storage.polls.polls import Poll


def has_kept_vote(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller has lost their access to the group, but kept their vote in a poll until its end."""
    voter = find_own_voter(ctx, poll) if ctx.membership_or_none is None and poll.keeps_removed_voters else None
    if voter is None or poll.ended_at is None:
        return voter is not None
    sent_away_at = memberships.get_member(ctx.tx, voter.membership_id).sent_away_at
    return sent_away_at is not None and sent_away_at <= poll.ended_at


def can_open_page_of_kept_vote(ctx: Context, path: str) -> bool:
    """Return whether a former member asks for the page of a poll in which they have kept their vote."""
    if path != ShowPoll.path or not ctx.is_web_page_request or ctx.group_or_none is None or ctx.person.id is None:
        return False
    key = ctx.request.arguments.get("poll", "").removeprefix(ENTITY_KEY_PREFIX)
    poll = polls.find_by_key(ctx.tx, ctx.group.id, key)
    return poll is not None and has_kept_vote(ctx, poll)


def sees_only_ballot(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller sees a poll only because they kept their vote, and so must not see its discussion."""
    is_outside = ctx.is_shut_out or ctx.sees_only_public_content
    return is_outside and not ctx.group.was_public_at(poll.began_at) and has_kept_vote(ctx, poll)


def require_can_give_reason(ctx: Context) -> None:
    """Check that a voter is still a member, because a reason would let them go on writing to the group.

    Raises:
        CommandError: They were removed or shut out.
    """
    if ctx.membership_or_none is None:
        raise permission_denied_error(
            Text(
                "Nothing was saved. You keep your vote in this poll, but only members can give a reason."
                " Please try again without one."
            )
        )
