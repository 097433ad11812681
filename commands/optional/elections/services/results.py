"""Opening an election's vote when nominations close, and seating the winners."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from bot.domain.members import Role
from bot.errors import CommandError
from bot.framework.events import MembersChanged, PollEndReason
from bot.i18n import LazyText, Plural, Text
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.common.offices import office_changes
from commands.common.offices.terms_of_office import Office
from commands.optional.elections import domain, selectors, views
from commands.optional.elections.services import candidacy
from commands.polls.domain.events import BindingPollEnded
from commands.polls.selectors.charter_limits import get_min_poll_duration
from commands.polls.services.opening.binding_polls import open_election_or_recall
from storage import audit
from storage.audit_kinds import ElectionAudit
from storage.members import memberships
from storage.offices import elections
from storage.offices.elections import Candidate, CandidateStatus, Election
from storage.polls import personnel, voter_rolls
from storage.polls.polls import Poll, PollMotion


def open_vote(ctx: Context, call: Poll, election: Election) -> None:
    """Open the vote: yes or no on a single candidate, approval if there is a seat for each, and otherwise a ranking.

    Raises:
        CommandError: There are no candidates, or the poll cannot be opened.
    """
    tx = ctx.tx
    standing = [candidate for candidate in elections.list_candidates(tx, election.id) if candidate.is_standing]
    if not standing:
        retry_button = views.make_repeat_election_button(call)
        raise CommandError(
            Text("There are no candidates. You can allow more time for nominations."), buttons=(retry_button,)
        )
    members = [
        member
        for candidate in standing
        if (member := memberships.find_by_number(tx, election.group_id, candidate.participant_number))
    ]
    shortest = get_min_poll_duration(tx, election.group_id, call)
    closes_at = domain.compute_vote_deadline(election.timezone, call.opens_at, call.closes_at, shortest, ctx.now)
    is_single = len(members) == 1
    question = views.format_single_candidate_question(
        [personnel.format_name_placeholder(members[0].participant_number)], election
    )
    try:
        open_election_or_recall(
            ctx,
            format_plain_text(question, ctx.group.locale) if is_single else call.question,
            purpose=elections.ELECTION_BINDING_POLL_KIND,
            motion=PollMotion(election_id=election.id),
            participants=[member.participant_number for member in members],
            names=() if is_single else [member.name for member in members],
            seats=min(election.seat_count, len(members)),
            nominations=call,
            duration=closes_at - ctx.now,
        )
    except CommandError as error:
        text = Text(
            "Voting could not be opened. {reason} Once this is resolved, reopen nominations.", reason=error.text
        )
        raise CommandError(text, buttons=(views.make_repeat_election_button(call),)) from error
    for option, (candidate, member) in enumerate(zip(standing, members, strict=True), 1):
        candidate.option_number = option
        candidate.organization, candidate.term_number = candidacy.get_affiliation_and_consecutive_term_count(
            member, election
        )


def apply_result(ctx: Context, event: BindingPollEnded, election: Election) -> None:
    """Seat the winners of the vote. A holder who is tied stays in office, and is not disqualified.

    If a vote with a quorum elects nobody, no term ends, but the holders whom it rejected are disqualified.

    Raises:
        CommandError: Nobody was elected, or a tie left seats undecided. Those who won outright stay seated.
    """
    candidates = elections.list_candidates(ctx.tx, election.id)
    by_option = {candidate.option_number - 1: candidate for candidate in candidates if candidate.option_number}
    tied = [by_option[index] for index in event.tied_indexes]
    at_stake = [candidate for candidate in candidates if candidate.is_term_at_stake and candidate not in tied]
    has_passed = event.end_reason is PollEndReason.PASSED
    if has_passed or event.winner_indexes:
        _seat_winners(ctx, event.poll, election, _get_winners(ctx, event, election, by_option), at_stake)
    elif event.is_quorate:
        _disqualify_rejected(ctx, election, at_stake)
    if has_passed:
        return
    text: LazyText = Text("No one was elected. You can reopen nominations.")
    if tied:
        text = Plural(
            "{n} seat is undecided. You can reopen nominations.",
            "{n} seats are undecided. You can reopen nominations.",
            n=selectors.count_unfilled_seats(election, candidates),
        )
    raise CommandError(text, buttons=(views.make_repeat_election_button(event.poll),))


def _seat_winners(
    ctx: Context, poll: Poll, election: Election, winners: Sequence[Candidate], at_stake: Sequence[Candidate]
) -> None:
    """Seat the winners, and end the terms at stake that they do not renew."""
    for rank, candidate in enumerate(winners, 1):
        _award_seat(ctx, poll, election, candidate)
        candidate.status = CandidateStatus.ELECTED
        candidate.rank = rank
    outgoing = [candidate for candidate in at_stake if candidate not in winners]
    for candidate in outgoing:
        _end_term(ctx, poll, election, candidate)
    ctx.emit_event(MembersChanged(tuple(candidate.participant_number for candidate in (*winners, *outgoing))))


def _get_winners(
    ctx: Context, event: BindingPollEnded, election: Election, by_option: Mapping[int, Candidate]
) -> list[Candidate]:
    """Return the winners, or raise `CommandError` if none of them can take office."""
    poll = event.poll
    standing = [candidate for candidate in by_option.values() if candidate.is_standing]
    winners = [by_option[index] for index in event.winner_indexes] if poll.options else standing
    if not any(candidate.is_standing for candidate in winners):
        text = Text("All candidates have withdrawn or left the group. You can reopen nominations.")
        raise CommandError(text, buttons=(views.make_repeat_election_button(poll),))
    if election.term_ends_at <= ctx.now:
        raise CommandError(
            Text("The term of office for this election has already ended. Start a new election."),
            buttons=(views.make_new_election_button(poll.group_id),),
        )
    return winners


def _award_seat(ctx: Context, poll: Poll, election: Election, candidate: Candidate) -> None:
    """Log a candidate's election, give them the seat's role unless theirs is higher, and notify them."""
    member = memberships.find_by_number(ctx.tx, election.group_id, candidate.participant_number)
    if member is None:
        return
    votes = (
        not member.is_staff
        or election.role is Role.MEMBER
        or voter_rolls.find_by_number(ctx.tx, poll.id, member.participant_number) is not None
    )
    office = Office(election.role, election.term_ends_at, votes)
    facts = {"participant": member.participant_number, **office.audit_facts}
    audit.log_event(ctx, ElectionAudit.SEAT_ASSIGNED, poll, facts, actor=None)
    if member.role.rank <= election.role.rank:
        office_changes.change_office(ctx, member, office, poll)


def _disqualify_rejected(ctx: Context, election: Election, at_stake: Sequence[Candidate]) -> None:
    """Disqualify the officers who stood and were not re-elected, so that no appointment renews them."""
    if not _is_for_officers(election):
        return
    for candidate in at_stake:
        member = memberships.find_latest_by_number(ctx.tx, election.group_id, candidate.participant_number)
        if candidate.option_number and member:
            office_changes.disqualify_member(ctx, member, election.role, election.term_ends_at)


def _is_for_officers(election: Election) -> bool:
    return election.role.rank > Role.MEMBER.rank


def _end_term(ctx: Context, poll: Poll, election: Election, candidate: Candidate) -> None:
    tx = ctx.tx
    member = memberships.find_latest_by_number(tx, election.group_id, candidate.participant_number)
    assert member is not None, "a membership is never deleted"
    if _is_for_officers(election):
        held_office = office_changes.vote_out(ctx, member, election.role, election.term_ends_at)
    else:
        held_office = office_changes.end_term(ctx, member, election.role)
    if held_office:
        candidate.has_term_ended = True
        office = Office(memberships.get_membership_row(tx, member.id).role)
        facts = {"participant": member.participant_number, **office.audit_facts}
        audit.log_event(ctx, ElectionAudit.TERM_ENDED, poll, facts, actor=None)
