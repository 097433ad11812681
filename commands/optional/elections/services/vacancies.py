"""Seats that become vacant before the end of their term.

Each is offered to the runners-up in the voters' order, as at OpenSSF. Coordinators are informed and do not choose.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final

from bot.domain.members import SEAT_OFFER_ACCEPTANCE_PERIOD, GroupProfile
from bot.errors import CommandError
from bot.framework.events import MembersChanged
from bot.i18n import Text
from commands.common.context import Context
from commands.common.offices import office_announcements, office_changes, office_guards, office_holders, seat_limits
from commands.common.offices.elections import (
    get_latest_election_poll,
    list_affiliation_shortages,
    list_holders_counted_for_affiliation_limit,
)
from commands.optional.elections import domain, selectors, views
from commands.optional.elections.commands import ELECTION_JOB_GROUP_ENTITY_TYPE
from commands.optional.elections.services import results
from storage import audit
from storage.account import delivery_log
from storage.audit_kinds import ElectionAudit
from storage.engine.outbox import JobType, format_id_subject
from storage.members import memberships
from storage.members.memberships import Member
from storage.offices import elections
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.offices.seat_limits import SeatHolder
from storage.polls.polls import Poll

# The kind of a job is stored in the database, so changing it needs a migration.
EXPIRE_SEAT_OFFERS_JOB: Final = JobType[GroupProfile](
    "election expire_offers", ELECTION_JOB_GROUP_ENTITY_TYPE, format_subject=format_id_subject, subject_table="group"
)


def update_seat_offers(ctx: Context, election: Election) -> None:
    """Offer each vacant seat to a runner-up, and withdraw offers that no longer apply.

    Each new offer is logged, announced to the runner-up and the coordinators, and scheduled to expire.
    """
    tx = ctx.tx
    candidates = elections.list_candidates(tx, election.id)
    successors = _list_successors(
        ctx, election, candidates, len(selectors.list_winners_who_vacated_seat(tx, election, candidates))
    )
    for candidate in candidates:
        if candidate.status == CandidateStatus.OFFERED_VACANCY and candidate not in successors:
            candidate.status = CandidateStatus.STANDING
            candidate.offered_at = None
        elif candidate.status != CandidateStatus.OFFERED_VACANCY and candidate in successors:
            candidate.status = CandidateStatus.OFFERED_VACANCY
            candidate.offered_at = ctx.now
            poll = get_latest_election_poll(tx, election.id)
            audit.log_event(
                ctx, ElectionAudit.VACANCY_OFFERED, poll, {"participant": candidate.participant_number}, actor=None
            )
            EXPIRE_SEAT_OFFERS_JOB.schedule(tx, tx.get_group(election.group_id), ctx.now + SEAT_OFFER_ACCEPTANCE_PERIOD)
            delivery_log.schedule_participant_notification_planning(
                tx, election.group_id, [candidate.participant_number], ctx.now
            )
            delivery_log.schedule_coordinator_notification_planning(tx, election.group_id, ctx.now)


def accept_vacancy(ctx: Context, poll: Poll, candidate: Candidate) -> Election:
    """Give the caller the vacant seat for the rest of its term.

    Raises:
        CommandError: A seat limit has been reached since the offer was made, or the caller uses an API token.
    """
    office_guards.require_no_api_token(ctx)
    tx = ctx.tx
    election = elections.get_for_poll(tx, poll)
    candidates = elections.list_candidates(tx, election.id)
    leavers = selectors.list_winners_who_vacated_seat(tx, election, candidates)
    if candidate not in _list_successors(ctx, election, candidates, len(leavers)):
        text = Text(
            "You cannot take this seat, because a seat limit that applies to you has been reached since"
            " the offer was made."
        )
        raise CommandError(text, buttons=(views.make_decline_button(poll),))
    leaver = memberships.find_latest_by_number(tx, election.group_id, leavers[0].participant_number)
    if leaver is not None and leaver.ended_at is not None:
        office_changes.end_term(ctx, leaver, election.role)
    leavers[0].has_seat = False
    if entry := results.award_seat(ctx, poll, election, candidate, ElectionAudit.VACANCY_FILLED):
        office_announcements.announce_change(ctx, entry)
    candidate.status = CandidateStatus.FILLED_VACANCY
    candidate.has_seat = True
    ctx.emit_event(MembersChanged((candidate.participant_number,)))
    return election


def decline_vacancy(ctx: Context, poll: Poll, candidate: Candidate) -> None:
    """Decline a vacant seat, which is then offered to the next runner-up."""
    candidate.status = CandidateStatus.DECLINED
    audit.log_event(ctx, ElectionAudit.VACANCY_DECLINED, poll, {"participant": candidate.participant_number})
    update_seat_offers(ctx, elections.get_for_poll(ctx.tx, poll))


def _list_successors(ctx: Context, election: Election, candidates: Iterable[Candidate], limit: int) -> list[Candidate]:
    """List up to `limit` runners-up who can take a vacant seat now, in the order of their rank.

    Those who already have an offer come first, and ties go to the earlier candidate.
    """
    runners_up = (
        entry
        for entry in candidates
        if entry.rank and entry.status in (CandidateStatus.STANDING, CandidateStatus.OFFERED_VACANCY)
    )
    chosen: list[tuple[Candidate, Member]] = []
    for candidate in sorted(
        runners_up, key=lambda entry: (entry.status != CandidateStatus.OFFERED_VACANCY, entry.rank)
    ):
        if len(chosen) == limit:
            break
        member = memberships.find_by_number(ctx.tx, election.group_id, candidate.participant_number)
        if member is not None and _is_eligible(ctx, election, member, [other for _, other in chosen]):
            chosen.append((candidate, member))
    return [candidate for candidate, _ in chosen]


def _is_eligible(ctx: Context, election: Election, member: Member, others: Sequence[Member]) -> bool:
    """Return whether a runner-up can take a seat, given the `others` who are offered one."""
    has_seat = member.role is election.role and office_holders.has_electoral_mandate(member, ctx.now)
    if not member.is_active or has_seat or member.role.rank > election.role.rank:
        return False
    holders = (
        *list_holders_counted_for_affiliation_limit(ctx.tx, election, excluding=(member, *others)),
        *others,
    )
    if list_affiliation_shortages(election, holders, [member]):
        return False
    voting = [(voter, SeatHolder.from_member(voter)) for voter in (*others, member) if voter.can_vote]
    try:
        seat_limits.require_free_seats(
            ctx.tx, election.group_id, domain.get_time_for_counting_free_seats(election, ctx.now), voting
        )
    except CommandError:
        return False
    return True
