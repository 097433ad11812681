"""Finding the polls, candidates and office holders of an election."""

from __future__ import annotations

from collections.abc import Iterable

from bot.ids import ParticipantNumber
from commands.common.context import Context
from storage.members import memberships
from storage.offices import elections
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def find_candidate(candidates: Iterable[Candidate], number: ParticipantNumber) -> Candidate | None:
    """Return a participant's entry among the candidates, or None."""
    return next((candidate for candidate in candidates if candidate.participant_number == number), None)


def find_own_candidacy(ctx: Context, candidates: Iterable[Candidate]) -> Candidate | None:
    """Return the caller's entry among the candidates, or None."""
    if ctx.membership_or_none is None:
        return None
    return find_candidate(candidates, ctx.membership.participant_number)


def list_outgoing_office_holders(tx: UnitOfWork, election: Election) -> list[memberships.Member]:
    """List the current holders whose terms end with the result, as fixed when nominations opened."""
    numbers = (
        candidate.participant_number
        for candidate in elections.list_candidates(tx, election.id)
        if candidate.is_term_at_stake
    )
    members = (memberships.find_by_number(tx, election.group_id, number) for number in numbers)
    return [member for member in members if member is not None and member.role is election.role]


def find_own_seat_offer(ctx: Context, poll: Poll) -> Candidate | None:
    """Return the caller's candidacy if they have been offered a vacant seat of this election."""
    if (
        poll.purpose != elections.ELECTION_BINDING_POLL_KIND
        or elections.get_for_poll(ctx.tx, poll).term_ends_at <= ctx.now
    ):
        return None
    candidate = find_own_candidacy(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return candidate if candidate is not None and candidate.status == CandidateStatus.OFFERED_VACANCY else None


def list_winners_who_vacated_seat(
    tx: UnitOfWork, election: Election, candidates: Iterable[Candidate]
) -> list[Candidate]:
    """List the winners who have vacated their seat.

    Anyone who has only left the channel may return, and keeps their seat.
    """
    held = (
        (candidate, memberships.find_by_number(tx, election.group_id, candidate.participant_number))
        for candidate in candidates
        if candidate.has_seat
    )
    return [candidate for candidate, member in held if member is None or member.mandate_poll_id is None]


def is_poll_open_or_offering_caller_a_seat(ctx: Context, poll: Poll) -> bool:
    """Return whether a poll is worth suggesting: it is open, or has a vacant seat on offer to the caller."""
    return poll.ended_at is None or find_own_seat_offer(ctx, poll) is not None
