"""The time between an election's result and its winners taking office, which is often none."""

from datetime import datetime
from typing import Final

from bot.domain.members import GroupProfile, Role
from bot.domain.polls.choices import parse_option_key
from bot.framework.events import MembersChanged
from commands.common.context import Context
from commands.common.offices import office_announcements, office_changes, office_holders
from commands.common.offices.terms_of_office import TERM_END_JOB, Office
from commands.optional.elections import domain, selectors
from commands.optional.elections.commands import ELECTION_GROUP_ENTITY_TYPE
from commands.polls.services.notices import refresh_poll_card
from storage import audit
from storage.audit_kinds import ElectionAudit
from storage.engine.scheduled_jobs import JobType, format_id_subject
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.offices import elections
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.polls import binding_polls, voter_rolls
from storage.polls.polls import Poll

SEAT_WINNERS_JOB: Final = JobType[GroupProfile](
    "election seat_winners", ELECTION_GROUP_ENTITY_TYPE, format_subject=format_id_subject, subject_table="group"
)
UNFILLED_SEAT_MESSAGE_KIND: Final = "unfilled seat"
"""The channel message that a winner will not take office. Its subject is the election and the audit entry."""


def get_handover_time(election: Election, now: datetime) -> datetime:
    """Return the earliest time from now on at which an election's winners can take office."""
    return max(now, election.starts_at or now)


def seat_due_winners(ctx: Context, just_ended: Poll | None = None) -> None:
    """Seat every winner whose day has come, and end the terms that they replace.

    The highest role comes first, so that a new coordinator frees the only one to take a lower office. Handovers are
    announced, except that of the vote which has just ended, whose result says it all.
    """
    for election in sorted(elections.list_awaiting_handover(ctx.tx, ctx.group.id), key=lambda each: -each.role.rank):
        poll = binding_polls.get_latest_election_poll(ctx.tx, election.id)
        if (due_at := get_handover_time(election, ctx.now)) > ctx.now:
            SEAT_WINNERS_JOB.schedule(ctx.tx, ctx.group, due_at)
        elif (entries := _hand_over(ctx, poll, election)) and poll is not just_ended:
            refresh_poll_card(ctx.tx, poll)
            for entry in entries:
                office_announcements.announce_change(ctx, entry)


def _hand_over(ctx: Context, poll: Poll, election: Election) -> list[int]:
    """Seat an election's waiting winners, and return the audit entries. Terms end when the first takes office."""
    candidates = elections.list_candidates(ctx.tx, election.id)
    winners = sorted(
        (each for each in candidates if each.status == CandidateStatus.ELECTED), key=lambda each: each.rank or 0
    )
    is_first = all(winner.is_waiting for winner in winners)
    entries = []
    changed = []
    for winner in [each for each in winners if each.is_waiting]:
        member = memberships.find_by_number(ctx.tx, election.group_id, winner.participant_number)
        if member is None or election.term_ends_at <= ctx.now:
            forfeit_seat(ctx, election, winner)
        elif _would_leave_no_coordinator(ctx, election, member):
            SEAT_WINNERS_JOB.schedule(ctx.tx, ctx.group, election.term_ends_at)
        else:
            winner.is_waiting = False
            entries.append(_award_seat(ctx, poll, election, member))
            changed.append(member.participant_number)
    if not changed:
        return []
    for member, candidate in _list_outgoing(ctx, poll, election, candidates) if is_first else ():
        changed.append(member.participant_number)
        if _end_term(ctx, election, member, candidate):
            role = memberships.get_membership_row(ctx.tx, member.id).role
            facts = {"participant": member.participant_number, **Office(role).audit_facts}
            entries.append(audit.log_event(ctx, ElectionAudit.TERM_ENDED, poll, facts, actor=None))
    ctx.emit_event(MembersChanged(tuple(changed)))
    return entries


def _keeps_higher_office(election: Election, member: Member) -> bool:
    """Return whether another vote has given the winner of a seat without a title a higher role."""
    return election.office_title is None and member.role.rank > election.role.rank and bool(member.mandate_poll_id)


def _would_leave_no_coordinator(ctx: Context, election: Election, member: Member) -> bool:
    keeps_role = Role.COORDINATOR in (election.role, member.mapped_role) or _keeps_higher_office(election, member)
    return not keeps_role and memberships.is_last_coordinator(ctx.tx, member)


def _award_seat(ctx: Context, poll: Poll, election: Election, member: Member) -> int:
    """Give a winner the office, and return the audit entry."""
    votes = (
        not member.is_staff
        or election.role is Role.MEMBER
        or voter_rolls.find_by_number(ctx.tx, poll.id, member.participant_number) is not None
    )
    office = Office(election.role, election.term_ends_at, votes, election.office_title)
    facts = {"participant": member.participant_number, **office.audit_facts}
    entry = audit.log_event(ctx, ElectionAudit.SEAT_ASSIGNED, poll, facts, actor=None)
    if not _keeps_higher_office(election, member):
        office_changes.change_office(ctx, member, office, poll)
    return entry


def list_defeated(ctx: Context, poll: Poll, election: Election) -> list[tuple[Member, Candidate]]:
    """List the holders at stake who have no new seat, with their current or last memberships.

    Left out are those who tied, and those to whom another vote has since given a different office or term.
    """
    tied = {parse_option_key(key) + 1 for key in (poll.result.tied_keys if poll.result else ())}
    defeated = []
    for candidate in elections.list_candidates(ctx.tx, election.id):
        if not candidate.is_term_at_stake or candidate.status == CandidateStatus.ELECTED:
            continue
        member = memberships.find_latest_by_number(ctx.tx, election.group_id, candidate.participant_number)
        assert member is not None, "a membership is never deleted"
        is_spared = selectors.has_other_mandate(ctx.tx, member, election, get_handover_time(election, ctx.now))
        if not is_spared and candidate.option_number not in tied:
            defeated.append((member, candidate))
    return defeated


def _list_outgoing(
    ctx: Context, poll: Poll, election: Election, candidates: list[Candidate]
) -> list[tuple[Member, Candidate | None]]:
    """List the defeated holders and, without a candidate's entry, the stand-ins who have come since the call."""
    outgoing: list[tuple[Member, Candidate | None]] = [*list_defeated(ctx, poll, election)]
    if election.office_title is None and election.starts_at is None:
        return outgoing
    settled = {
        each.participant_number
        for each in candidates
        if each.is_term_at_stake or each.status == CandidateStatus.ELECTED
    }
    call = binding_polls.list_for_election(ctx.tx, election.id)[0]
    is_short = (
        domain.is_short_nomination_period(call.opens_at, call.closes_at) and election.role is not Role.COORDINATOR
    )
    for member in office_holders.list_terms_at_stake(ctx.tx, election, ctx.now):
        # Such an election could not have been called against them.
        is_protected = is_short and office_holders.has_electoral_mandate(member, ctx.now)
        if member.participant_number not in settled and not is_protected:
            outgoing.append((member, None))
    return outgoing


def _end_term(ctx: Context, election: Election, member: Member, candidate: Candidate | None) -> bool:
    """End a term, and return whether the member still held it. A stand-in is not disqualified."""
    if candidate is None:
        return office_changes.end_term(ctx, member, election.role)
    if election.role is Role.MEMBER:
        candidate.has_term_ended = office_changes.end_term(ctx, member, election.role)
    elif candidate.option_number and not candidate.rank:  # The result has disqualified them already.
        candidate.has_term_ended = office_changes.remove_from_office(ctx, member, election.role)
    else:
        candidate.has_term_ended = office_changes.vote_out(ctx, member, election.role, election.term_ends_at)
    return candidate.has_term_ended


def forfeit_seat(ctx: Context, election: Election, winner: Candidate) -> None:
    """Leave a waiting winner's seat unfilled, and offer the group to reopen nominations."""
    winner.status = CandidateStatus.WITHDRAWN
    winner.is_waiting = False
    entry = _log_seat(ctx, ElectionAudit.SEAT_FORFEITED, election, winner)
    subject = f"{election.id}/{entry}"
    groups.broadcast_message(ctx.tx, election.group_id, UNFILLED_SEAT_MESSAGE_KIND, subject, ctx.now)
    office_announcements.notify_members_without_channel(ctx, [entry])
    TERM_END_JOB.schedule(ctx.tx, str(election.group_id), ctx.now)  # An expired term has no successor again.


def restore_seat(ctx: Context, election: Election, winner: Candidate) -> None:
    """Give a forfeited seat back, and tell the group."""
    winner.status = CandidateStatus.ELECTED
    winner.is_waiting = True
    office_announcements.announce_change(ctx, _log_seat(ctx, ElectionAudit.SEAT_RESTORED, election, winner))
    seat_due_winners(ctx)


def _log_seat(ctx: Context, kind: ElectionAudit, election: Election, winner: Candidate) -> int:
    poll = binding_polls.get_latest_election_poll(ctx.tx, election.id)
    refresh_poll_card(ctx.tx, poll)
    facts = {"participant": winner.participant_number, **Office(election.role, title=election.office_title).audit_facts}
    return audit.log_event(ctx, kind, poll, facts, actor=None)
