"""The caller's entry on a poll's voter roll, with their ballot."""

from collections.abc import Iterable

from commands.common.context import Context
from storage.polls import voters
from storage.polls.polls import Poll
from storage.polls.voters import Voter


def find_own_voter(ctx: Context, poll: Poll) -> Voter | None:
    """Return the caller's part in a poll as it is now, or None if they cannot vote in it.

    For the poll that a command names, this sends no statement until the command has written.
    """
    return voters.find_for_person(ctx.tx, poll, ctx.person.id)


def get_own_voters(ctx: Context, polls: Iterable[Poll]) -> dict[int, Voter | None]:
    """Return the caller's part in each poll, by poll id. `find_own_voter` then needs no statement for them."""
    return voters.get_by_poll_id(ctx.tx, polls, ctx.person.id)
