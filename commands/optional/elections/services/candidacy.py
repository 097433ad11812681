"""Standing for election, nominating another member, declining and withdrawing."""

from collections.abc import Sequence

from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.params import Cleared, PersonRef, get_edited_value
from bot.framework.undo import undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import PersonId
from commands.common.context import Context
from commands.common.offices import terms_of_office
from commands.optional.elections import permissions, selectors
from commands.optional.elections.services import handover
from commands.polls.permissions import require_poll_open
from commands.polls.services.notices import refresh_poll_card
from commands.polls.views.labels import make_details_button
from storage import audit
from storage.account import notifications, planner_jobs
from storage.audit_kinds import ElectionAudit
from storage.members import disqualifications, memberships
from storage.offices import elections, nominations
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.offices.nominations import Nomination, NominationStatus
from storage.polls import polls
from storage.polls.binding_polls import get_latest_election_poll, list_for_election
from storage.polls.polls import Poll


def add_candidacy(ctx: Context, poll: Poll, statement: str | Cleared | None) -> None:
    """Make the caller a candidate, or update their statement if they already are one.

    It is refused if nominations are closed, the caller is not eligible, nothing would change, the ballot is
    full or the daily quota is used up.
    """
    tx = ctx.tx
    permissions.require_can_nominate(ctx, poll)
    election = elections.get_for_poll(tx, poll)
    member = memberships.get_member(tx, ctx.membership.id)
    permissions.require_eligible_candidate(ctx, poll, election, member)
    candidates = elections.list_candidates(tx, election.id)
    existing = selectors.find_own_candidacy(ctx, candidates)
    statement = get_edited_value(statement, existing.statement if existing else None) or ""
    organization, term = get_affiliation_and_consecutive_term_count(member, election)
    before = existing and (existing.status, existing.statement, existing.organization, existing.term_number)
    require_change(before, (CandidateStatus.STANDING, statement, organization, term))
    permissions.require_room_for_candidate_on_ballot(candidates, existing)
    permissions.require_nomination_quota(ctx)
    candidate = existing or elections.add_candidate(tx, election, member.participant_number, ctx.now)
    if candidate.status in (CandidateStatus.NOT_STANDING, CandidateStatus.DECLINED):
        candidate.entered_at = ctx.now
    candidate.status = CandidateStatus.STANDING
    candidate.statement = statement
    candidate.organization = organization
    candidate.term_number = term
    if nomination := nominations.find_nomination(tx, poll.id, member.participant_number):
        nomination.status = NominationStatus.ACCEPTED
    audit.log_event(
        ctx, ElectionAudit.CANDIDATE_ADDED, poll, {"participant": member.participant_number}, statement=statement
    )
    refresh_poll_card(tx, poll)


def nominate_member(ctx: Context, poll: Poll, person: PersonRef, reason: str) -> memberships.Member:
    """Nominate another member, who becomes a candidate only by accepting, and return them.

    Raises:
        CommandError: Nominations are not open, the person is ineligible or already nominated, or the caller is an
            observer or has used up their quota.
    """
    tx = ctx.tx
    permissions.require_nominations_open(ctx, poll)
    permissions.require_not_observer(ctx)
    member = memberships.find_member(tx, person.membership_id) if person.membership_id else None
    if member is None or not member.is_active:
        text = Text("{name} is not an active member. Choose someone else.", name=person.name)
        raise invalid_argument_error("who", text)
    election = elections.get_for_poll(tx, poll)
    nominee = selectors.find_candidate(elections.list_candidates_for_poll(tx, poll), member.participant_number)
    if nominee is not None and nominee.is_standing:
        raise CommandError(
            Text("{name} is already a candidate.", name=member.name),
            buttons=(make_details_button(poll),),
        )
    has_answered = nominee is not None and nominee.status != CandidateStatus.NOT_STANDING
    if has_answered or nominations.find_nomination(tx, poll.id, member.participant_number):
        text = Text("{name} has already been nominated. It is up to them whether to accept.", name=member.name)
        raise CommandError(text)
    permissions.require_eligible_candidate(ctx, poll, election, member)
    permissions.require_nomination_quota(ctx)
    seq = audit.log_event(ctx, ElectionAudit.NOMINATED, poll, actor=None)
    nominator = ctx.membership.participant_number
    nominations.add_nomination(tx, poll, member.participant_number, nominator, reason, seq=seq, now=ctx.now)
    planner_jobs.schedule_notification_planning(tx, member.person_id, ctx.now)
    return member


def decline_nomination(ctx: Context, poll: Poll, nomination: Nomination) -> Sequence[PersonId]:
    """Decline the caller's nomination, and return the people who are notified."""
    nomination.status = NominationStatus.DECLINED
    nomination.declined_at = ctx.now
    audit.log_event(ctx, ElectionAudit.NOMINATION_DECLINED, poll, actor=None)
    # Whoever nominated them may want to look for somebody else.
    nominator = nominations.find_nominator(ctx.tx, nomination)
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, [nominator] if nominator else [])
    planner_jobs.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
    return person_ids


@frozen
class Withdrawal:
    """The poll from which a candidate withdrew, and in which Undo reinstates them."""

    poll_key: str


def withdraw_candidate(ctx: Context, named_poll: Poll, candidate: Candidate) -> Poll:
    """Withdraw a candidate, and return the current poll. Votes for them pass to each voter's next choice."""
    tx = ctx.tx
    poll = get_latest_election_poll(tx, named_poll.get_motion().get_election_id())
    if candidate.is_waiting:
        handover.forfeit_seat(ctx, elections.get_for_poll(tx, poll), candidate)
        return poll
    candidate.status = CandidateStatus.WITHDRAWN
    audit.log_event(ctx, ElectionAudit.CANDIDATE_WITHDRAWN, poll, {"participant": candidate.participant_number})
    refresh_poll_card(tx, poll)
    return poll


def undo_withdrawal(ctx: Context, saved: Withdrawal) -> None:
    """Reinstate the caller's candidacy, as long as the same poll is open, or the seat that they had won.

    Members who voted in the meantime may have left the candidate out.

    Raises:
        CommandError: The candidacy is not withdrawn, the poll is no longer open, the caller is no longer eligible, or
            the ballot is full.
    """
    tx = ctx.tx
    poll = polls.get_by_key(tx, saved.poll_key)
    candidates = elections.list_candidates_for_poll(tx, poll)
    candidate = selectors.find_own_candidacy(ctx, candidates)
    if candidate is None or candidate.status != CandidateStatus.WITHDRAWN:
        raise undo_conflict_error()
    election = elections.get_for_poll(tx, poll)
    if candidate.rank:
        _require_seat_unclaimed(ctx, election)
        handover.restore_seat(ctx, election, candidate)
        return
    if not selectors.is_open_call(poll):
        require_poll_open(poll, ctx.now)
    call = list_for_election(tx, election.id)[0]
    permissions.require_eligible_candidate(ctx, call, election, memberships.get_member(tx, ctx.membership.id))
    permissions.require_room_for_candidate_on_ballot(candidates, candidate)
    candidate.status = CandidateStatus.STANDING
    audit.log_event(ctx, ElectionAudit.CANDIDATE_ADDED, poll, {"participant": candidate.participant_number})
    refresh_poll_card(tx, poll)


def _require_seat_unclaimed(ctx: Context, election: Election) -> None:
    """Check that the election stands and was not repeated, and that the caller was not recalled or stands elsewhere."""
    if election.annulling_poll_id:
        raise undo_conflict_error()
    is_reopened = any(other.id > election.id for other in selectors.list_elections_for_office(ctx, election))
    if is_reopened or disqualifications.find_end_time(ctx.tx, election.group_id, ctx.person_id, election.role, ctx.now):
        raise undo_conflict_error()
    permissions.require_no_other_candidacy(ctx, election)


def get_affiliation_and_consecutive_term_count(member: memberships.Member, election: Election) -> tuple[str, int]:
    """Return a candidate's organisation and which consecutive term they would serve, as shown to voters."""
    return member.affiliation, terms_of_office.get_next_term_number(member, election.role, election.office_title)
