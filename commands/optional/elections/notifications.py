"""Inbox items about nominations."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from bot.blocks import Button
from bot.framework.inbox import InboxItem
from commands.common.context import Context
from commands.optional.elections import selectors, views
from storage import audit
from storage.members import memberships
from storage.offices import elections
from storage.offices.elections import CandidateStatus, Election
from storage.polls.binding_polls import get_latest_election_poll
from storage.session import UnitOfWork


def list_election_inbox_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield the caller's nominations and invitations to stand, from all their groups."""
    for election in elections.list_with_unexpired_terms_for_person(ctx.tx, ctx.person_id, ctx.now):
        yield from _list_nominations(ctx, election)
        yield from _list_calls_to_stand(ctx, election)


def _list_nominations(ctx: Context, election: Election) -> Iterator[InboxItem]:
    tx = ctx.tx
    poll = get_latest_election_poll(tx, election.id)
    if poll.purpose != elections.NOMINATION_BINDING_POLL_KIND or poll.ended_at is not None:
        return
    member = memberships.find_latest_for_person(tx, election.group_id, ctx.person_id)
    if not member or not member.is_active:
        return
    for candidate in elections.list_candidates(tx, election.id):
        if candidate.participant_number == member.participant_number and candidate.has_unanswered_nomination:
            seq = candidate.nomination_seq
            assert seq is not None, "they have been nominated"
            (entry,) = audit.list_non_ballot_entries_between(tx, election.group_id, seq - 1, seq + 1, 1)
            nominator = audit.get_participant_name(tx, election.group_id, entry.actor_number)
            reason = audit.find_personal_value(tx, election.group_id, seq, "reason") or ""
            item = views.render_nomination_inbox_item(poll, seq, nominator, reason)
            yield replace(item, sender_number=entry.actor_number)


def _list_calls_to_stand(ctx: Context, election: Election) -> Iterable[InboxItem]:
    """Invite the caller to stand while nominations are open, unless they have a higher role or were nominated."""
    tx = ctx.tx
    poll = get_latest_election_poll(tx, election.id)
    if poll.purpose != elections.NOMINATION_BINDING_POLL_KIND or poll.ended_at:
        return
    member = memberships.find_latest_for_person(tx, election.group_id, ctx.person_id)
    if member is None or not member.is_active or member.role.rank > election.role.rank:
        return
    own_candidate = selectors.find_candidate(elections.list_candidates(tx, election.id), member.participant_number)
    if own_candidate is None or (
        own_candidate.status == CandidateStatus.NOT_STANDING and not own_candidate.has_unanswered_nomination
    ):
        yield views.render_invitation_to_stand_for_election(poll)


def list_new_election_buttons(tx: UnitOfWork, group_id: int) -> list[Button]:
    """Offer to open an election."""
    return [views.make_new_election_button(group_id)]
