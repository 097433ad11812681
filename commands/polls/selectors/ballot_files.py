"""The ballots of a closed poll, for a recount."""

from __future__ import annotations

from bot.domain.polls.poll_rules import sum_roll_sizes
from commands.polls.domain.ballot_export import BallotExport, export_ballots
from commands.polls.selectors.outcome import get_outcome
from storage.polls import ballots, ties
from storage.polls.polls import Poll
from storage.polls.states import VoteVisibility
from storage.session import UnitOfWork

MAX_EXPORTED_VOTES = 100_000


def find_ballot_export(tx: UnitOfWork, poll: Poll) -> BallotExport | None:
    """Export a closed poll's ballots for a member, or return None if they cannot be recounted."""
    if poll.visibility == VoteVisibility.SECRET:
        result = get_outcome(tx, poll).result
        published_ballots = result.published_ballots if result else ()
        votes = [("", choice, number) for choice, number in published_ballots]
    else:
        named_votes = ballots.list_named_votes(tx, poll.id, 0, MAX_EXPORTED_VOTES)
        votes = [
            (f"{vote.name} [{vote.capacity}]" if vote.capacity else vote.name, vote.choice, 1) for vote in named_votes
        ]
    tie = ties.find_tie(tx, poll.id)
    sources = tie.draw_values if tie is not None else ()
    voters = sum_roll_sizes(poll.roll_sizes).eligible_count
    return export_ballots(poll.short_id, poll.question, poll.options, poll.rules, voters, votes, sources)
