"""Finding the polls, candidates and office holders of an election."""

from collections.abc import Iterable, Sequence
from datetime import datetime

from bot.domain.members import Role
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.common.offices import office_holders
from commands.common.offices.terms_of_office import is_same_title
from storage import audit_queries
from storage.members import memberships
from storage.members.memberships import Member
from storage.offices import elections, nominations
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.offices.nominations import Nomination
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def is_open_call(poll: Poll) -> bool:
    """Return whether a poll is a call for nominations whose vote has yet to open, even if its deadline has passed."""
    return poll.purpose == elections.NOMINATION_BINDING_POLL_KIND and poll.ended_at is None


def find_candidate(candidates: Iterable[Candidate], number: ParticipantNumber) -> Candidate | None:
    """Return a participant's entry among the candidates, or None."""
    return next((candidate for candidate in candidates if candidate.participant_number == number), None)


def find_own_candidacy(ctx: Context, candidates: Iterable[Candidate]) -> Candidate | None:
    """Return the caller's entry among the candidates, or None."""
    if ctx.membership_or_none is None:
        return None
    return find_candidate(candidates, ctx.membership.participant_number)


def find_own_pending_nomination(ctx: Context, call: Poll) -> Nomination | None:
    """Return the nomination that the caller has yet to answer, or None."""
    if ctx.membership_or_none is None:
        return None
    nomination = nominations.find_nomination(ctx.tx, call.id, ctx.membership.participant_number)
    return nomination if nomination and nomination.is_pending else None


def find_own_open_nomination(ctx: Context, call: Poll) -> Nomination | None:
    """Return the caller's pending nomination while they can still accept it, or None."""
    is_open = call.ended_at is None and ctx.now < call.closes_at
    return find_own_pending_nomination(ctx, call) if is_open else None


def get_nominator_and_reason(tx: UnitOfWork, nomination: Nomination) -> tuple[str, str]:
    """Return the name of whoever made a nomination, and what they wrote. Only the nominee may see them."""
    name = audit_queries.get_participant_name(tx, nomination.group_id, nominations.find_nominator(tx, nomination))
    return name, nominations.get_reason(tx, nomination)


def is_too_senior(member: Member, election: Election) -> bool:
    """Return whether a member's role is higher than the seat's. Anybody can stand for an office with a title."""
    return election.office_title is None and member.role.rank > election.role.rank


def would_give_up_office(member: Member, election: Election) -> bool:
    """Return whether winning would cost a member their title, or a higher role."""
    loses_title = member.office_title is not None and not is_same_title(member.office_title, election.office_title)
    return loses_title or member.role.rank > election.role.rank


def list_title_holders(ctx: Context, title: str | None) -> list[Member]:
    """List the current members who have a title, whatever their role."""
    return [
        each for each in memberships.list_with_title(ctx.tx, ctx.group.id) if is_same_title(each.office_title, title)
    ]


def get_role_for_title(ctx: Context, title: str) -> Role:
    """Return the role that a title alone stands for: its holders' highest, or else member."""
    roles = (member.role for member in list_title_holders(ctx, title))
    return max(roles, key=lambda role: role.rank, default=Role.MEMBER)


def list_elections_for_office(ctx: Context, election: Election) -> list[Election]:
    """List the stored elections with the same role and title, whose terms have not expired."""
    return [
        other
        for other in elections.list_with_unexpired_terms(ctx.tx, election.group_id, ctx.now)
        if other.role is election.role and is_same_title(other.office_title, election.office_title)
    ]


def count_unfilled_seats(election: Election, candidates: Iterable[Candidate]) -> int:
    """Count the seats to which an election has elected nobody."""
    return election.seat_count - sum(candidate.status == CandidateStatus.ELECTED for candidate in candidates)


def count_seats_to_repeat(tx: UnitOfWork, election: Election) -> int:
    """Count the seats that a repeat of an election offers: those that it left unfilled, or otherwise all."""
    return count_unfilled_seats(election, elections.list_candidates(tx, election.id)) or election.seat_count


def has_other_mandate(tx: UnitOfWork, member: Member, election: Election, handover_at: datetime) -> bool:
    """Return whether a vote has given a holder who was at stake another office or term, which spares them."""
    return member.mandate_poll_id is not None and not office_holders.is_term_at_stake(tx, member, election, handover_at)


def list_staying_holders(ctx: Context, election: Election, outgoing: Sequence[Member]) -> list[Member]:
    """List those who hold an election's office, or any coordinator's if it elects one, and whom it does not replace."""
    tx = ctx.tx
    if election.role is Role.COORDINATOR:
        holders = memberships.list_coordinators(tx, election.group_id)
    else:
        officers = (
            *memberships.list_with_title(tx, election.group_id),
            *memberships.list_with_term_end(tx, election.group_id),
            *memberships.list_with_role(tx, election.group_id, Role.FACILITATOR),
        )
        holders = [member for member in dict.fromkeys(officers) if office_holders.holds_office_of(tx, member, election)]
    return [member for member in holders if member not in outgoing]


def find_annulling_recall(tx: UnitOfWork, election: Election) -> Poll | None:
    """Return the recall that has annulled an election, or None if it stands."""
    return tx.get_one(Poll, election.annulling_poll_id) if election.annulling_poll_id else None


def list_outgoing_office_holders(tx: UnitOfWork, election: Election) -> list[Member]:
    """List the current holders whose terms end with the handover, as fixed when nominations opened."""
    numbers = (
        candidate.participant_number
        for candidate in elections.list_candidates(tx, election.id)
        if candidate.is_term_at_stake
    )
    members = (memberships.find_by_number(tx, election.group_id, number) for number in numbers)
    return [member for member in members if member and office_holders.holds_office_of(tx, member, election)]
