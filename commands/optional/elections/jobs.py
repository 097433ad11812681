"""Scheduled work for elections."""

from __future__ import annotations

from dataclasses import replace

from bot.domain.members import SEAT_OFFER_ACCEPTANCE_PERIOD, GroupProfile, GroupStatus
from commands.common.context import Context
from commands.common.offices.elections import get_latest_election_poll
from commands.optional.elections.services import vacancies
from storage import audit
from storage.audit_kinds import ElectionAudit
from storage.members import people
from storage.offices import elections
from storage.offices.elections import CandidateStatus


def expire_seat_offers(ctx: Context, group: GroupProfile) -> None:
    """Treat unanswered offers of a vacant seat as declined, and offer each seat to the next runner-up."""
    tx = ctx.tx
    people.lock_group(tx, group.id)
    ctx = replace(
        ctx,
        group_or_none=group,
        now=max(ctx.now, tx.get_last_audit_entry_time(people.get_group(tx, group.id))),
    )
    if group.status is GroupStatus.CLOSED:
        return
    for election in elections.list_with_unexpired_terms(tx, group.id, ctx.now):
        for candidate in elections.list_candidates(tx, election.id):
            if (
                candidate.status == CandidateStatus.OFFERED_VACANCY
                and candidate.offered_at
                and candidate.offered_at + SEAT_OFFER_ACCEPTANCE_PERIOD <= ctx.now
            ):
                candidate.status = CandidateStatus.DECLINED
                poll = get_latest_election_poll(tx, election.id)
                audit.log_event(
                    ctx, ElectionAudit.OFFER_EXPIRED, poll, {"participant": candidate.participant_number}, actor=None
                )
        vacancies.update_seat_offers(ctx, election)
