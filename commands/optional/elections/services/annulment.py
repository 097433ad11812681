"""Annulling the elections that a recalled coordinator could have packed."""

from bot.framework.events import MembersChanged
from bot.ids import ParticipantNumber
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.common.offices import office_announcements, office_changes, packed_elections
from commands.common.offices.terms_of_office import Office
from commands.governance.decisions.services.superseding import supersede_by_vote
from commands.optional.elections import views
from commands.optional.elections.services import handover
from commands.polls.services.closing.cancelling import end_as_canceled
from commands.polls.services.notices import refresh_poll_card
from storage import audit
from storage.audit_kinds import ElectionAudit
from storage.members import disqualifications, memberships
from storage.offices import elections
from storage.offices.elections import Election
from storage.polls import office_votes
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind


def annul_packed_elections(ctx: Context, recall: Poll) -> None:
    """Annul the running and recent elections whose voters differ from those of a recall that has passed."""
    roll = office_votes.get_stored_roll(ctx.tx, recall)
    for exposed in [*packed_elections.list_exposed_elections(ctx.tx, recall.group_id, roll, recall.opens_at, ctx.now)]:
        if exposed.has_other_voters:
            _annul_election(ctx, exposed.election, exposed.poll, recall)


def _annul_election(ctx: Context, election: Election, poll: Poll, recall: Poll) -> None:
    election.annulling_poll_id = recall.id
    facts = {"poll": recall.short_id, **Office(election.role, title=election.office_title).audit_facts}
    entry = audit.log_event(ctx, ElectionAudit.ANNULLED, poll, facts, actor=None)
    office_announcements.announce_change(ctx, entry)
    if poll.ended_at is None:
        reason = format_plain_text(views.format_annulment(recall), ctx.group.locale)
        end_as_canceled(ctx, poll, PollChangeKind.CANCELLED, reason)
    else:
        _undo_result(ctx, election, poll)
        supersede_by_vote(ctx, poll, recall)


def _undo_result(ctx: Context, election: Election, vote: Poll) -> None:
    """Take the places of waiting winners and the mandates of seated ones, and lift the bars on defeated holders."""
    tx = ctx.tx
    recalled = _list_recalled_since(ctx, vote)
    candidates = elections.list_candidates(tx, election.id)
    for candidate in candidates:
        member = memberships.find_latest_by_number(tx, election.group_id, candidate.participant_number)
        assert member is not None, "a membership is never deleted"
        if candidate.is_waiting:
            handover.forfeit_seat(ctx, election, candidate)
        elif candidate.is_term_at_stake and candidate.participant_number not in recalled:
            disqualifications.lift_disqualification(tx, election.group_id, member.person_id, election.role.value)
    # A mandate follows its holder into another membership when two accounts are linked.
    holders = memberships.list_with_mandate_from(tx, vote.id)
    for holder in holders:
        office_changes.end_mandate(ctx, holder)
    refresh_poll_card(tx, vote)
    if holders:
        ctx.emit_event(MembersChanged(tuple(holder.participant_number for holder in holders)))


def _list_recalled_since(ctx: Context, vote: Poll) -> set[ParticipantNumber | None]:
    """List who has been recalled since a vote opened, because that bar stays."""
    recalls = office_votes.list_passed_recalls(ctx.tx, vote.group_id, vote.opens_at)
    return {poll.get_motion().get_recall().holder_number for poll in recalls}
